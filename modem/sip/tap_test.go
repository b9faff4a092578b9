package sip

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// tapped collects the packets of a call.
type tapped struct {
	mu       sync.Mutex
	messages string
	media    map[string]map[string]bool // payloads, by source address
}

func (c *tapped) context(t *testing.T) context.Context {
	c.media = map[string]map[string]bool{}
	return modem.WithTap(t.Context(), func(p modem.Packet) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if bytes.Contains(p.Data, []byte("SIP/2.0")) {
			c.messages += string(p.Data)
			return
		}
		from := p.From.String()
		if c.media[from] == nil {
			c.media[from] = map[string]bool{}
		}
		c.media[from][string(p.Data[12:])] = true
	})
}

func (c *tapped) count(text string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Count(c.messages, text)
}

func TestTap(t *testing.T) {
	simulate(t, "SRTP is decrypted and its keys are removed", func(t *testing.T, n *network) {
		a, b := n.pair(t, Config{SRTP: SRTPRequire}, Config{})
		var caller, called tapped
		received := receive(called.context(t), b.Channel())
		send(caller.context(t), a.Channel(), "1")
		<-received
		received = receive(t.Context(), b.Channel())
		send(t.Context(), a.Channel(), "2")
		<-received
		for _, c := range []*tapped{&caller, &called} {
			if keys := c.count("inline:"); keys < 2 || c.count("inline:removed\r") != keys || c.count("INVITE sip:1@") != 1 || c.count("BYE sip") == 0 || c.count("sip:2@") > 0 {
				t.Error(c.messages)
			}
			if len(c.media) != 2 {
				t.Errorf("media from %d addresses", len(c.media))
			}
			for from, payloads := range c.media {
				if !payloads[strings.Repeat("\xd5", 160)] {
					t.Errorf("no plain silence from %s", from)
				}
			}
		}
	})
	simulate(t, "retransmissions are kept and digests removed", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{User: "acct", Password: "secret"})
		var got tapped
		result := dial(got.context(t), ch)
		first := c.expect("INVITE")
		time.Sleep(700 * time.Millisecond)
		c.reply(first, "407 Who", "Proxy"+challenge)
		c.expect("ACK")
		c.reply(c.expect("INVITE", "response="), "486 Busy Here")
		c.expect("ACK")
		wantStatus(t, result(), status.Busy)
		time.Sleep(time.Second)
		if got.count("INVITE sip") != 3 || got.count("ACK sip") != 2 || got.count("486 Busy") != 1 || got.count("Removed: Proxy-Authorization") == 0 || got.count("response=") > 0 {
			t.Error(got.messages)
		}
	})
	t.Run("TLS", func(t *testing.T) {
		cfg := Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort, Transport: TLS, TLS: selfSigned(t, "127.0.0.1"), NoPing: true, Mode: G711}
		called := openReal(t, cfg).Channel()
		cfg.Server = called.trunk.Addr().String()
		caller := openReal(t, cfg).Channel()
		var got tapped
		result := answer(got.context(t), called)
		eventually(t, "a call", func() bool { return dial(t.Context(), caller)().Code == status.OK })
		result()
		eventually(t, "both directions", func() bool { return got.count("200 OK") > 0 && got.count("ACK sip") > 0 })
	})
}

func TestRedact(t *testing.T) {
	for _, secret := range []string{
		"authorization : Digest a=b,\r\n\tresponse=SECRET", "Authentication-Info: rspauth=SECRET", "X-Carrier-Token: SECRET", "Contact: <sip:u:SECRET@host>",
		"\r\na=crypto:1 SUITE inline:SECRET|2^20;inline:SECRET", "\r\nk=clear:SECRET", "\r\na=key-mgmt:mikey SECRET",
	} {
		got := string(redact("ACK sip:1@host:5060 SIP/2.0\r\nl: 99\r\n" + secret + "\r\n\r\nkept"))
		_, body, _ := strings.Cut(got, "\r\n\r\n")
		if strings.Contains(got, "SECRET") || !strings.HasSuffix(got, "kept") || !strings.HasPrefix(got, fmt.Sprintf("ACK sip:1@host:5060 SIP/2.0\r\nl: %d\r\n", len(body))) {
			t.Errorf("%q", got)
		}
	}
}
