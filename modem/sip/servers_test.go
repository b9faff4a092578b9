package sip

import (
	"crypto/tls"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/status"
)

const twoServers = "192.0.2.2, 192.0.2.3"

var (
	backupAddr  = netip.MustParseAddrPort("192.0.2.3:5060")
	allowBackup = []netip.Prefix{netip.PrefixFrom(backupAddr.Addr(), 32)}
)

func TestSeveralServers(t *testing.T) {
	for response, want := range map[string]status.Code{"486 Busy Here": status.Busy, "403 Not Registered": status.TrunkUnavailable} {
		simulate(t, "503, then "+response, func(t *testing.T, n *network) {
			ch, primary := setUp(t, n, Config{Server: twoServers})
			backup, result := n.carrier(t, backupAddr), dial(t.Context(), ch)
			primary.reply(primary.expect("INVITE sip:030111@192.0.2.2 "), "503 Congestion")
			backup.reply(backup.expect("INVITE sip:030111@192.0.2.3 ", "To: <sip:030111@192.0.2.3>"), response)
			wantStatus(t, result(), want)
		})
	}
	simulate(t, "a test warns of the backup", func(t *testing.T, n *network) {
		cfg := account
		cfg.Server = twoServers
		backup := n.carrier(t, backupAddr)
		ch, primary := setUp(t, n, cfg)
		primary.reply(primary.expect("REGISTER"), "503 Down")
		backup.reply(backup.expect("REGISTER"), "200 OK")
		wantState(t, ch.trunk, true, true, "")
		findings := make(chan []Finding, 1)
		go func() { findings <- ch.trunk.Diagnose(t.Context()) }()
		backup.reply(backup.expect("REGISTER"), "200 OK")
		if got := fmt.Sprint(<-findings); !strings.Contains(got, "is a backup server") {
			t.Error(got)
		}
	})
	simulate(t, "the registration returns to the primary", func(t *testing.T, n *network) {
		cfg := account
		cfg.Server, cfg.Expiry = twoServers, 2*primaryInterval
		backup := n.carrier(t, backupAddr)
		ch, primary := setUp(t, n, cfg)
		for _, refusal := range []string{"503 Down", "403 Still Starting"} {
			primary.reply(primary.expect("REGISTER"), refusal)
			backup.reply(backup.after(0, 0, "REGISTER sip:192.0.2.3 "), "200 OK")
			wantState(t, ch.trunk, true, true, "")
		}
		primary.reply(primary.expect("REGISTER sip:192.0.2.2 "), "200 OK")
		dial(t.Context(), ch)
		primary.after(0, 0, "INVITE")
	})
}

func TestRegistrarRoutes(t *testing.T) {
	simulate(t, "redirection and Service-Route", func(t *testing.T, n *network) {
		cfg := account
		cfg.Allow = allowBackup
		other := n.carrier(t, backupAddr)
		ch, c := setUp(t, n, cfg)
		c.reply(c.expect("REGISTER"), "302 Moved", "Contact: <sip:192.0.2.3>")
		other.reply(other.expect("REGISTER"), "200 OK", "Service-Route: <sip:orig@192.0.2.8;lr>, <sip:192.0.2.9;lr>")
		dial(t.Context(), ch)
		other.reply(other.expect("INVITE", "Route: <sip:orig@192.0.2.8;lr>\r\nRoute: <sip:192.0.2.9;lr>"), "486 Busy Here")
		other.expect("ACK")
	})
	simulate(t, "redirection to an unknown address", func(t *testing.T, n *network) {
		other := n.carrier(t, backupAddr)
		ch, c := setUp(t, n, account)
		c.reply(c.expect("REGISTER"), "302 Moved", "Contact: <sip:192.0.2.3>")
		other.quiet(10 * time.Second)
		wantState(t, ch.trunk, false, false, "redirects to <sip:192.0.2.3>")
	})
}

func TestHostNameInRoute(t *testing.T) {
	for _, allow := range [][]netip.Prefix{nil, allowBackup} {
		simulate(t, fmt.Sprint(allow), func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{Allow: allow, simulatedHosts: map[string][]hop{"edge.test": {{UDP, backupAddr}}}})
			next := c
			if allow != nil {
				next = n.carrier(t, backupAddr)
			}
			dial(t.Context(), ch)
			c.reply(c.expect("INVITE"), "200 OK", "Record-Route: <sip:edge.test;lr>", audioSDP)
			next.expect("ACK")
		})
	}
}

func TestFallbackFromTLS(t *testing.T) {
	cfg := Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort, NoPing: true}
	plain := openReal(t, cfg)
	cfg.Transport, cfg.TLS = TLS, selfSigned(t, "127.0.0.1")
	dns := nameServer(t, "a.test. A 127.0.0.1",
		`c.test. NAPTR 10 0 "s" "SIPS+D2T" "" _sips._tcp.c.test.`,
		`c.test. NAPTR 20 0 "s" "SIP+D2T" "" _sip._tcp.c.test.`,
		fmt.Sprintf("_sips._tcp.c.test. SRV 1 0 %d a.test.", openReal(t, cfg).Addr().Port()),
		fmt.Sprintf("_sip._tcp.c.test. SRV 1 0 %d a.test.", plain.Addr().Port()))
	for _, c := range []struct {
		transport      Transport
		allow, reached bool
		failure        string
	}{
		{failure: "set the transport to tcp"},
		{allow: true, reached: true, failure: "not encrypted: the certificate"},
		{transport: TCP, reached: true},
	} {
		trunk, err := open(Config{Server: "c.test", Transport: c.transport, Listen: anyLoopbackPort, DNS: []netip.AddrPort{dns}})
		if err != nil {
			t.Fatal(err)
		}
		defer trunk.Close()
		if c.allow {
			trunk.AllowDowngrade(true)
		}
		findings := trunk.Diagnose(t.Context())
		last := findings[len(findings)-1]
		_, err = trunk.findServer(t.Context())
		if last.OK != (c.failure == "") || !strings.Contains(last.Text, c.failure) || (err == nil) != c.reached {
			t.Errorf("%+v: %+v, %v", c, findings, err)
		}
	}
}

func TestWorkingTLSOutlastsItsRecords(t *testing.T) {
	trunk, err := open(Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort})
	if err != nil {
		t.Fatal(err)
	}
	defer trunk.Close()
	secure := hop{TLS, carrierAddr}
	trunk.servers, trunk.tls.expected = []hop{secure}, true
	for i, want := range []Transport{TLS, TLS, UDP} { // while it works, after a failure, and with permission
		trunk.AllowDowngrade(i == 2)
		if got, _ := trunk.lookup(t.Context(), true); got[0].transport != want {
			t.Errorf("got %v, want %s", got, want)
		}
		trunk.noteTransport(secure, errNoResponse)
	}
}

func TestCertificateOfALaterServer(t *testing.T) {
	valid, misnamed := selfSigned(t, "127.0.0.1"), selfSigned(t, "127.0.0.3")
	for name, c := range map[string]struct{ server, client Config }{
		"valid":     {Config{TLS: valid}, Config{TLS: valid}},
		"misnamed":  {Config{TLS: misnamed}, Config{TLS: misnamed}},
		"untrusted": {Config{TLS: valid}, Config{TLS: misnamed}},
	} {
		server := openReal(t, Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort, Transport: TLS, TLS: c.server.TLS, NoPing: true})
		c.client.Server = "first.test, 127.0.0.1"
		conn, err := tls.Dial("tcp", server.Addr().String(), c.client.clientTLS())
		if err == nil {
			conn.Close()
		}
		if (err == nil) != (name == "valid") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
