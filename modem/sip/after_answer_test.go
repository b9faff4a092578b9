package sip

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/cmplx"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

func TestDialTimeout(t *testing.T) {
	for _, test := range []struct {
		timeout, greeting time.Duration
		want              status.Code
	}{
		{0, 55 * time.Second, status.OK},
		{0, 65 * time.Second, status.NoMedia},
		{2 * time.Minute, 110 * time.Second, status.OK},
		{30 * time.Second, 32 * time.Second, status.NoMedia},
	} {
		simulate(t, fmt.Sprint(test), func(t *testing.T, n *network) {
			began := time.Now()
			n.drop = func(to netip.AddrPort, _ []byte) bool { return to.Port() != 5060 && time.Since(began) < test.greeting }
			a, b := n.pair(t, Config{DialTimeout: test.timeout}, Config{Mode: G711})
			ch := b.Channel()
			go func() {
				answer(t.Context(), ch)()
				time.Sleep(test.greeting)
				<-lab.Connected{Line: ch.call.media, Release: func() { ch.Close() }}.Fax(t.Context(), nil, modem.Options{})
			}()
			if r := send(t.Context(), a.Channel(), "1"); r.Status != test.want {
				t.Errorf("got %v\n%s", r.Status, r.Transcript)
			}
		})
	}
}

func TestPostDialDigits(t *testing.T) {
	for sdp, want := range map[string]string{
		audioSDP: "200:[697 1477] 212:[697 1477] 324:[941 1209] 336:[1100]",
		sdpHead + "m=audio 4000 RTP/AVP 8 96\r\na=rtpmap:96 telephone-event/8000\r\n": "200:key 3 205:end 960 212:key 3 217:end 960 324:key 10 329:end 960 336:[1100]",
	} {
		simulate(t, "", func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{Mode: T38First})
			media := n.carrier(t, netip.AddrPortFrom(carrierAddr.Addr(), 4000)).socket
			go ch.Dial(t.Context(), "030 111,,33,*")
			c.reply(c.expect("INVITE sip:030111@", "m=audio"), "200 OK", sdp)
			c.expect("ACK")
			c.send("INVITE", 1, imageSDP)
			c.expect("488") // T.38 cannot carry the digits
			c.send("ACK", 1)
			var changes []string
			for tick, last := 0, ""; tick < 350; tick++ {
				sound := soundOf((<-media.in).data)
				if sound != last && sound != "[]" {
					changes = append(changes, fmt.Sprint(tick, ":", sound))
				}
				last = sound
			}
			if got := strings.Join(changes, " "); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
			c.send("INVITE", 2, imageSDP)
			c.expect("200")
			c.send("ACK", 2)
		})
	}
}

// soundOf describes the telephone event in an RTP packet, or lists its DTMF and CNG frequencies.
func soundOf(packet []byte) string {
	payload := packet[12:]
	if event := packet[1]&0x7F == 96; event && payload[1] >= 0x80 {
		return fmt.Sprint("end ", binary.BigEndian.Uint16(payload[2:]))
	} else if event {
		return fmt.Sprint("key ", payload[0])
	}
	samples := g711.ALaw.Decode(nil, payload)
	return fmt.Sprint(slices.DeleteFunc([]float64{697, 770, 852, 941, 1100, 1209, 1336, 1477}, func(hz float64) bool {
		var sum complex128
		for i, x := range samples {
			sum += cmplx.Rect(float64(x), 2*math.Pi*hz*float64(i)/8000)
		}
		return 2*cmplx.Abs(sum)/float64(len(samples)) < 3000
	}))
}
