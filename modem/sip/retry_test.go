package sip

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

func TestCauses(t *testing.T) {
	of := func(code int, header string, rang bool) status.Code {
		res := sipgo.NewResponse(code, "")
		name, value, _ := strings.Cut(header, ": ")
		res.AppendHeader(sipgo.NewHeader(name, value))
		return outcome(res, rang)
	}
	reason := func(cause int) string { return fmt.Sprint("Reason: Q.850;cause=", cause) }
	for _, test := range []struct {
		code   int
		header string
		rang   bool
		want   status.Code
	}{
		{480, reason(47), false, status.NetworkFailure},
		{486, reason(34), false, status.NetworkFailure},
		{503, reason(34), false, status.TrunkUnavailable},
		{403, reason(42), false, status.TrunkUnavailable},
		{503, reason(41), true, status.NetworkFailure},
		{503, reason(27), false, status.NetworkFailure},
		{486, reason(16), false, status.Busy},
		{404, reason(31), false, status.UnknownNo},
		{480, reason(52), false, status.TrunkRefused},
		{503, reason(88), false, status.NoCodec},
		{488, reason(127), false, status.NoCodec},
		{403, reason(21), false, status.Declined},
		{407, reason(21), false, status.TrunkRefused},
		{403, "X-Asterisk-HangupCauseCode: 21", false, status.Declined},
		{403, "Subject: none", true, status.Declined},
		{500, `Reason: q.850 ; cause = 017 ; text="a, b"`, false, status.Busy},
		{486, reason(300), false, status.Busy},
	} {
		if got := of(test.code, test.header, test.rang); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
	for cause := 32; cause < 128; cause++ { // none of these classes is about the number or its user
		for _, code := range []int{404, 480, 486} {
			if got := of(code, reason(cause), false); oneOf(got, status.UnknownNo, status.NoAnswer, status.Busy) {
				t.Errorf("%d with cause %d: %v", code, cause, got)
			}
		}
	}
}

func TestAccountInFrom(t *testing.T) {
	cfg := Config{User: "acct", Password: "secret", CallerID: "222"}
	const number, account, shown = "From: <sip:222@", "From: <sip:acct@", "P-Preferred-Identity: <sip:222@"
	// respond answers INVITEs with the given parts, one response each.
	respond := func(c *carrier, responses []string, parts ...string) {
		c.t.Helper()
		for _, response := range responses {
			c.reply(c.expect("INVITE", parts...), response, "Proxy"+challenge)
			c.expect("ACK")
		}
	}
	twice := []string{"407 Who", "407 Who"}
	simulate(t, "after a second challenge, and from then on", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, cfg)
		result := dial(t.Context(), ch)
		respond(c, twice, number)
		respond(c, []string{"407 Who", "486 Busy Here"}, account, shown, "P-Asserted-Identity: <sip:222@")
		wantStatus(t, result(), status.Busy)
		result = dial(t.Context(), ch)
		respond(c, []string{"486 Busy Here"}, account, shown)
		wantStatus(t, result(), status.Busy)
	})
	simulate(t, "after 403, for that call only", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, cfg)
		for range 2 {
			result := dial(t.Context(), ch)
			respond(c, []string{"403 Forbidden"}, number)
			respond(c, []string{"486 Busy Here"}, account, shown)
			wantStatus(t, result(), status.Busy)
		}
	})
	simulate(t, "a wrong password", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, cfg)
		result := dial(t.Context(), ch)
		respond(c, twice, number)
		respond(c, twice, account)
		if err := result(); err.Code != status.TrunkRefused || !strings.Contains(err.Error(), "check the password") || len(ch.trunk.cfg.Memory.Recall(topicFrom)) > 0 {
			t.Errorf("got %v", err)
		}
	})
	simulate(t, "a call that was routed is not repeated once the form is confirmed", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, cfg)
		ch.trunk.cfg.Memory.Learn(topicFrom, "", fromNumber, time.Hour)
		result := dial(t.Context(), ch)
		invite := c.expect("INVITE")
		c.reply(invite, "100 Trying")
		c.reply(invite, "403 Forbidden")
		if err := result(); !err.Dialled || !strings.Contains(err.Error(), "the called party may have rejected") {
			t.Errorf("got %+v", err)
		}
	})
}

func TestRegisteredTrunkDoesNotBlameThePassword(t *testing.T) {
	for _, code := range []int{401, 403, 407} {
		if advice := callRemedy(sipgo.NewResponse(code, ""), &Config{Password: "secret"}, true); strings.Contains(advice, "password") {
			t.Errorf("%d: %s", code, advice)
		}
	}
}

func TestSRTPFallback(t *testing.T) {
	const secure, plain = "m=audio 10000 RTP/SAVP", "m=audio 10000 RTP/AVP"
	for name, refusal := range map[string][]string{
		"488":          {"488 Not Acceptable Here"},
		"with a cause": {"488 Not Acceptable Here", "Reason: Q.850;cause=47"},
		"port 0":       {"200 OK", sdpHead + "m=audio 0 RTP/SAVP 8\r\n"},
	} {
		for mode, offers := range map[Mode][]string{Auto: {secure}, T38First: {"m=image", secure}} {
			simulate(t, fmt.Sprint(name, mode), func(t *testing.T, n *network) {
				ch, c := setUp(t, n, Config{SRTP: SRTPOffer, Mode: mode})
				result := dial(t.Context(), ch)
				for _, offer := range offers {
					c.reply(c.expect("INVITE", offer), refusal[0], refusal[1:]...)
					c.expect("ACK")
				}
				c.reply(c.expect("INVITE", plain), "200 OK", audioSDP)
				c.expect("ACK")
				wantStatus(t, result(), status.OK)
			})
		}
	}
	simulate(t, "required", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{SRTP: SRTPRequire})
		result := dial(t.Context(), ch)
		c.reply(c.expect("INVITE", secure), "488 Not Acceptable Here")
		if err := result(); err.Code != status.NoCodec || !strings.Contains(err.Error(), "SRTP") {
			t.Errorf("got %v", err)
		}
	})
	simulate(t, "an offer in a response", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{SRTP: SRTPOffer})
		result := answer(t.Context(), ch)
		c.send("INVITE", 1)
		c.expect("200", plain, "a=crypto:1 ")
		c.send("ACK", 1, audioSDP)
		_, err := result()
		wantStatus(t, err, status.OK)
	})
}

func TestWarnings(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		var log strings.Builder
		_, c := setUp(t, n, Config{SRTP: SRTPRequire, Log: slog.New(slog.NewTextHandler(&log, nil))})
		c.write("OPTIONS sip:x SIP/2.0\r\nAuthorization Digest response=hidden\r\n")
		if got := log.String(); !strings.Contains(got, keysInClear) || !strings.Contains(got, `start="OPTIONS sip:x SIP/2.0"`) || strings.Contains(got, "hidden") {
			t.Errorf("logged:\n%s", got)
		}
		c.write("OPTIONS sip:x SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.2;branch=z9hG4bK1\r\nFrom: <sip:a@x>;tag=1\r\nTo: <sip:x>\r\nCall-ID: 1\r\nCSeq: 0001 \t OPTIONS\r\n")
		c.expect("200")
	})
}

// The call log counts from the answer, so the setup has negative times and comes first.
func TestSetupTimes(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{})
		done := make(chan modem.Report, 1)
		go func() { done <- send(t.Context(), ch, "1") }()
		invite := c.expect("INVITE")
		c.reply(invite, "180 Ringing")
		time.Sleep(7 * time.Second)
		c.reply(invite, "200 OK", audioSDP)
		c.send("BYE", 1)
		synctest.Wait()
		if log := (<-done).Transcript; !strings.HasPrefix(log, "   -7.001 | SIP > INVITE") || !strings.Contains(log, "-0.001 | SIP < 200") {
			t.Errorf("call log:\n%s", log)
		}
	})
}
