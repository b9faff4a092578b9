package sip

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

func TestDescribe(t *testing.T) {
	own := func(number string) bool { return strings.HasPrefix(number, "+4930") }
	is := func(want string) func(string) bool { return func(number string) bool { return number == want } }
	pbx := Config{User: "620", OwnNumber: own, MainNumber: is("+49300"), Listed: is("0897")}
	for name, test := range map[string]struct {
		cfg          Config
		uri, headers string
		want         modem.Ring
	}{
		"plain": {Config{}, "sip:222@x", `From: "Ward <7>" <sip:111@x>|To: <sip:333@x>`, modem.Ring{Caller: "111", Name: "Ward <7>", Called: "222"}},
		"account in the URI": {Config{User: "900"}, "sip:900@x", "From: sip:111@x;tag=1|To: <sip:222@x>",
			modem.Ring{Caller: "111", Called: "222"}},
		"main number in the URI": {Config{User: "+49300", OwnNumber: own}, "sip:+49300@x", "From: <sip:1@x>|To: <sip:+493017@x>",
			modem.Ring{Caller: "1", Called: "+493017"}},
		"forwarded": {Config{User: "+49300", OwnNumber: own}, "sip:+49300@x", "From: <sip:1@x>|To: <sip:+4940@x>",
			modem.Ring{Caller: "1", Called: "+49300"}},
		"a call to the account":   {pbx, "sip:620@x", "From: <sip:1@x>|To: <sip:620@x>", modem.Ring{Caller: "1"}},
		"an account with a rule":  {Config{User: "620", MainNumber: is("+49300"), Listed: is("620")}, "sip:620@x", "From: <sip:1@x>", modem.Ring{Caller: "1", Called: "620"}},
		"an owner's number in To": {pbx, "sip:+49300@x", "From: <sip:1@x>|To: <sip:0897@x>", modem.Ring{Caller: "1", Called: "0897"}},
		"own number in Diversion": {pbx, "sip:620@x", "From: <sip:1@x>|To: <sip:+49300@x>|Diversion: <sip:+49307@x>", modem.Ring{Caller: "1", Called: "+49307"}},
		"diverted to a colleague": {pbx, "sip:0897@x", "From: <sip:1@x>|Diversion: <sip:+49307@x>", modem.Ring{Caller: "1", Called: "0897"}},
		"diverted by a stranger":  {pbx, "sip:620@x", "From: <sip:1@x>|Diversion: <sip:+4940@x>", modem.Ring{Caller: "1"}},
		"own number first": {Config{OwnNumber: own}, "sip:5@x", "From: <sip:1@x>|To: <sip:+49302@x>|P-Called-Party-ID: <sip:6@x>",
			modem.Ring{Caller: "1", Called: "+49302"}},
		"configured header": {Config{CalledHeader: To}, "sip:5@x", "From: <sip:1@x>|To: <sip:6@x>", modem.Ring{Caller: "1", Called: "6"}},
		"any header, in any case": {Config{CalledHeader: "p-preferred-identity"}, "sip:5@x", "From: <sip:1@x>|To: <sip:6@x>|P-Preferred-Identity: <tel:7>",
			modem.Ring{Caller: "1", Called: "7"}},
		"bare number": {Config{CalledHeader: "X-DID"}, "sip:5@x", "From: <sip:1@x>|X-DID: +49 30 7;a=b", modem.Ring{Caller: "1", Called: "+49307"}},
		"diverted twice": {Config{CalledHeader: "Diversion", OwnNumber: own}, "sip:5@x",
			`From: <sip:1@x>|Diversion: <sip:8@x>|Diversion: "a, +49301" <sip:9@x>;reason=busy, <sip:+49307@x>`, modem.Ring{Caller: "1", Called: "+49307"}},
		"not diverted":              {Config{CalledHeader: "Diversion", OwnNumber: own}, "sip:5@x", "From: <sip:1@x>|To: <sip:+49307@x>", modem.Ring{Caller: "1", Called: "+49307"}},
		"configured header missing": {Config{CalledHeader: CalledParty, OwnNumber: own}, "sip:5@x", "From: <sip:1@x>|To: <sip:6@x>", modem.Ring{Caller: "1"}},
		"tel and escapes": {Config{}, "sip:%2B49302;npdi@x;user=phone", "From: <tel:+49-40-1;phone-context=x>|To: <tel:1>",
			modem.Ring{Caller: "+49401", Called: "+49302"}},
		"asserted": {Config{}, "sip:fax@x", "From: <sip:pbx@x>|To: <sip:10.0.0.1>|P-Asserted-Identity: <tel:111>", modem.Ring{Caller: "111"}},
		"withheld": {Config{}, "sip:2@x", `From: "Anonymous" <sip:anonymous@x>|To: <sip:2@x>|P-Asserted-Identity: <tel:111>|Privacy: id`,
			modem.Ring{Called: "2"}},
	} {
		m, err := sipgo.ParseMessage([]byte("INVITE " + test.uri + " SIP/2.0\r\n" + strings.ReplaceAll(test.headers, "|", "\r\n") + "\r\n\r\n"))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := test.cfg.describe(m.(*sipgo.Request)); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestRing(t *testing.T) {
	ringing := func(t *testing.T, n *network) (*Channel, *carrier) {
		ch, c := setUp(t, n, Config{})
		c.send("INVITE", 1, audioSDP)
		if ring, err := ch.WaitRing(t.Context()); err != nil || ring != (modem.Ring{Caller: "030111", Name: "Ward 7", Called: "030222"}) {
			t.Fatal(ring, err)
		}
		return ch, c
	}
	simulate(t, "no channel", func(t *testing.T, n *network) {
		_, c := setUp(t, n, Config{})
		c.send("INVITE", 1, audioSDP)
		c.expect("486")
	})
	simulate(t, "no channel, but another node", func(t *testing.T, n *network) {
		_, c := setUp(t, n, Config{NoChannel: func() Refusal { return Unavailable }})
		c.send("INVITE", 1, audioSDP)
		c.expect("503")
	})
	simulate(t, "refused", func(t *testing.T, n *network) {
		ch, c := ringing(t, n)
		ch.Refuse(Closed)
		c.expect("480")
	})
	simulate(t, "cancelled", func(t *testing.T, n *network) {
		ch, c := ringing(t, n)
		c.send("CANCEL", 1)
		c.expect("200", "CANCEL")
		c.expect("487")
		_, err := ch.Answer(t.Context())
		wantStatus(t, asStatus(err), status.LineDropped)
	})
	simulate(t, "passed on by Dial", func(t *testing.T, n *network) {
		ch, c := ringing(t, n)
		dialled := dial(t.Context(), ch)
		c.reply(c.expect("INVITE"), "486 Busy Here")
		c.expect("ACK")
		wantStatus(t, dialled(), status.Busy)
		_, err := answer(t.Context(), ch.trunk.Channel())()
		wantStatus(t, err, status.OK)
	})
	simulate(t, "trunk closes", func(t *testing.T, n *network) {
		ch, c := ringing(t, n)
		ch.trunk.Close()
		c.expect("503")
		if _, err := ch.WaitRing(t.Context()); err != ErrClosed {
			t.Errorf("WaitRing: %v", err)
		}
	})
	simulate(t, "only from the trunk", func(t *testing.T, n *network) {
		setUp(t, n, Config{Allow: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}})
		stranger, allowed := n.carrier(t, netip.MustParseAddrPort("203.0.113.1:5060")), n.carrier(t, netip.MustParseAddrPort("198.51.100.1:5060"))
		stranger.send("INVITE", 1, audioSDP)
		stranger.quiet(time.Minute)
		allowed.send("INVITE", 1, audioSDP)
		allowed.expect("486")
	})
}

func TestAnswer(t *testing.T) {
	simulate(t, "multipart", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		answer(t.Context(), ch)
		c.send("INVITE", 1, "Content-Type: multipart/mixed;boundary=b",
			"--b\r\nContent-Type: application/x-q931\r\n\r\n\x08\x02\x00\r\n--b\r\nContent-Type: application/sdp\r\n\r\n"+audioSDP+"\r\n--b--\r\n")
		c.expect("200", "m=audio 10000 RTP/AVP 8\r\n", "a=silenceSupp:off")
	})
	simulate(t, "no offer", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		result := answer(t.Context(), ch)
		c.send("INVITE", 1)
		c.expect("200", "m=audio 10000 RTP/AVP 8 0 101")
		c.send("ACK", 1, audioSDP)
		_, err := result()
		wantStatus(t, err, status.OK)
		media := n.carrier(t, netip.MustParseAddrPort("192.0.2.2:4000"))
		if packet := media.next(time.Second, true); len(packet) != 172 {
			t.Errorf("no audio is sent: %q", packet)
		}
	})
	simulate(t, "no codec", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		result := answer(t.Context(), ch)
		c.send("INVITE", 1, sdpHead+"m=audio 4000 RTP/AVP 18\r\n")
		c.expect("488")
		_, err := result()
		wantStatus(t, err, status.NoCodec)
	})
	simulate(t, "no ACK", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		answer(t.Context(), ch)
		c.send("INVITE", 1, audioSDP)
		ok, began := c.expect("200"), time.Now()
		for _, due := range []time.Duration{500, 1500, 3500, 7500, 11500} {
			if m := c.next(time.Minute, true); m != ok || time.Since(began) != due*time.Millisecond {
				t.Fatalf("after %v:\n%s", time.Since(began), m)
			}
		}
		c.expect("BYE")
	})
	simulate(t, "re-INVITE overtakes ACK", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		result := answer(t.Context(), ch)
		c.send("INVITE", 1, audioSDP)
		c.expect("200")
		c.send("INVITE", 2, imageSDP)
		second := c.expect("200", "m=image")
		c.send("ACK", 1)
		if m := c.next(time.Second, true); m != second {
			t.Fatalf("want the second 200 again, got:\n%s", m)
		}
		c.send("ACK", 2)
		c.quiet(time.Minute)
		result()
		wantCall(t, ch, true)
	})
	simulate(t, "other requests", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{Mode: G711})
		for i, test := range [][3]string{
			{"OPTIONS", "", "200"}, {"INFO", "", "200"}, {"UPDATE", "", "200"}, {"REFER", "", "405"},
			{"UPDATE", "Require: precondition", "420"}, {"CANCEL", "", "481"},
		} {
			c.send(test[0], 10+i, test[1])
			c.expect(test[2])
		}
		c.send("UPDATE", 5, audioSDP)
		c.expect("500")
		wantCall(t, ch, false)
	})
}

func TestSwitch(t *testing.T) {
	simulate(t, "the called side asks during CED, through a challenge", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{User: "acct", Password: "secret"})
		c.reply(c.after(time.Second, time.Second, "INVITE", "m=image 10000 udptl t38", " 2 IN IP4"), "401 Who", "WWW"+challenge)
		c.expect("ACK")
		invite := c.expect("INVITE")
		c.verify(invite, "Authorization", "acct")
		c.reply(invite, "200 OK", imageSDP)
		c.expect("ACK")
		wantCall(t, ch, true)
	})
	simulate(t, "the caller leaves it to the peer", func(t *testing.T, n *network) {
		ch, c := outgoing(t, n, Config{})
		c.quiet(36 * time.Second)
		c.send("INVITE", 1, sdpHead+"m=audio 0 RTP/AVP 8\r\nm=image 4002 udptl t38\r\n")
		c.expect("200", "m=audio 0 RTP/AVP 8\r\nm=image 10000 udptl t38\r\n")
		wantCall(t, ch, true)
	})
	for _, refusal := range []string{"488 Not Acceptable Here", "415 Unsupported Media Type", "606 Not Acceptable", "500 Oops"} {
		simulate(t, refusal, func(t *testing.T, n *network) {
			ch, c := answered(t, n, Config{})
			c.reply(c.expect("INVITE"), refusal)
			c.expect("ACK")
			c.send("INVITE", 2)
			c.expect("200", "m=audio 10000 RTP/AVP 8\r\n")
			c.send("ACK", 2, audioSDP)
			c.quiet(time.Minute)
			wantCall(t, ch, false)
		})
	}
	simulate(t, "481 ends the call", func(t *testing.T, n *network) {
		_, c := answered(t, n, Config{})
		c.reply(c.expect("INVITE"), "481 Gone")
		c.expect("ACK")
		c.expect("BYE")
	})
	simulate(t, "200 without an image", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{})
		c.reply(c.expect("INVITE"), "200 OK", sdpHead+"m=image 0 udptl t38\r\n")
		c.expect("ACK")
		c.reply(c.expect("INVITE", "m=audio"), "200 OK", audioSDP)
		c.expect("ACK")
		wantCall(t, ch, false)
	})
	glare := func(t *testing.T, n *network) (*Channel, *carrier) {
		ch, c := answered(t, n, Config{})
		ours := c.expect("INVITE")
		c.send("INVITE", 2, audioSDP)
		c.expect("491")
		c.send("ACK", 2)
		c.reply(ours, "491 Request Pending")
		c.expect("ACK")
		return ch, c
	}
	simulate(t, "glare, then ours", func(t *testing.T, n *network) {
		ch, c := glare(t, n)
		c.reply(c.after(0, 2*time.Second, "INVITE", "m=image"), "200 OK", imageSDP)
		wantCall(t, ch, true)
	})
	simulate(t, "glare, then theirs", func(t *testing.T, n *network) {
		ch, c := glare(t, n)
		c.send("INVITE", 3, imageSDP)
		c.expect("200", "m=image")
		c.send("ACK", 3)
		c.quiet(time.Minute)
		wantCall(t, ch, true)
	})
	simulate(t, "G.711 only", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{Mode: G711})
		c.quiet(10 * time.Second)
		c.send("INVITE", 2, imageSDP)
		c.expect("488")
		wantCall(t, ch, false)
	})
}

func TestSessionTimer(t *testing.T) {
	simulate(t, "422, then refreshes by UPDATE", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{SessionExpiry: 90 * time.Second})
		result := dial(t.Context(), ch)
		c.reply(c.expect("INVITE", "Session-Expires: 90\r\n"), "422 Too Small", "Min-SE: 120")
		c.expect("ACK")
		c.reply(c.expect("INVITE", "Session-Expires: 120", "Min-SE: 120"), "200 OK", "Session-Expires: 120;refresher=uac", "Allow: UPDATE", audioSDP)
		c.expect("ACK")
		wantStatus(t, result(), status.OK)
		c.reply(c.after(time.Minute, time.Minute, "UPDATE", "Session-Expires: 120;refresher=uac"), "200 OK", "x: 120;refresher=uac")
		c.reply(c.after(time.Minute, time.Minute, "UPDATE"), "481 Gone")
		c.expect("BYE")
	})
	simulate(t, "a refresh by re-INVITE keeps T.38", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{}, "Session-Expires: 100")
		first := c.expect("INVITE")
		c.reply(first, "200 OK", "Session-Expires: 100;refresher=uac", imageSDP)
		c.expect("ACK")
		_, offer, _ := strings.Cut(string(first), "\r\n\r\n")
		c.reply(c.after(50*time.Second, 50*time.Second, "INVITE", offer), "200 OK", imageSDP)
		wantCall(t, ch, true)
	})
	simulate(t, "the peer refreshes, then dies", func(t *testing.T, n *network) {
		ch, c := answered(t, n, Config{Mode: G711}, "Supported: timer", "Session-Expires: 90")
		c.quiet(45 * time.Second)
		c.send("UPDATE", 2, "Supported: timer", "Session-Expires: 30")
		c.expect("422", "Min-SE: 90")
		c.send("UPDATE", 3, "Supported: timer", "Session-Expires: 90")
		c.expect("200", "Require: timer", "Session-Expires: 90;refresher=uac")
		c.after(time.Minute, time.Minute, "BYE")
		if err := context.Cause(ch.call.ctx); err != errSessionExpired {
			t.Errorf("ended by: %v", err)
		}
	})
}

func TestTransactionLimit(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		_, c := setUp(t, n, Config{})
		for seq := range maxTransactions {
			c.send("OPTIONS", seq)
			c.expect("200")
		}
		c.send("OPTIONS", maxTransactions)
		c.expect("503")
		c.quiet(transactionTimeout + time.Second)
		c.send("OPTIONS", maxTransactions+1)
		c.expect("200")
	})
}

// FuzzMessage sends arbitrary bytes to a trunk in a call. $C, $F and $T stand for the Call-ID,
// From and To of that call.
func FuzzMessage(f *testing.F) {
	const head = " SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.2;branch=z9hG4bKf;rport\r\nCall-ID: $C\r\nFrom: $F\r\n"
	for _, seed := range []string{
		"INVITE sip:1@x;user=phone?a=b" + head + "To: $T\r\nCSeq: 2 INVITE\r\nContact: <sip:[::1]:5;transport=udp>\r\nx: 99;refresher=uas\r\n\r\n" + imageSDP,
		"INVITE tel:1" + head + "To: \"a\\\"\" <tel:2>\r\ni: new\r\nCSeq: 1 INVITE\r\nRecord-Route: <sip:a;lr>,<sip:b>\r\nk: timer\r\n\r\n",
		"BYE sip:x" + head + "To: $T\r\nCSeq: 3 BYE\r\nReason: Q.850;cause=16\r\n\r\n",
		"ACK sip:x" + head + "To: $T\r\n\r\n",
		"CANCEL sip:x" + head + "CSeq: 1 CANCEL\r\n\r\n",
		"SIP/2.0 200 OK\r\nCSeq: 1 INVITE\r\nContent-Length: 4000000000\r\n\r\n",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, message string) {
		simulate(t, "", func(t *testing.T, n *network) {
			ch, c := answered(t, n, Config{Mode: G711})
			answer(t.Context(), ch.trunk.Channel())
			c.socket.WriteToUDPAddrPort([]byte(strings.NewReplacer("$C", c.callID, "$F", c.from, "$T", c.to).Replace(message)), trunkAddr)
			for c.next(20*time.Millisecond, false) != "" {
			}
			c.newCall()
			c.send("OPTIONS", 1)
			c.expect("200", "OPTIONS")
		})
	})
}
