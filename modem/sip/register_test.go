package sip

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

var account = Config{User: "acct", Password: "secret", Register: true, NoPing: true}

func wantState(t *testing.T, trunk *Trunk, up, registered bool, cause string) {
	t.Helper()
	if s := trunk.State(); s.Up != up || s.Registered != registered || !strings.Contains(fmt.Sprint(s.Err), cause) {
		t.Fatalf("state: %+v", s)
	}
}

func TestRegister(t *testing.T) {
	simulate(t, "423, challenge, refresh and removal", func(t *testing.T, n *network) {
		c, trunk := n.carrier(t, carrierAddr), n.open(t, account)
		c.reply(c.expect("REGISTER sip:192.0.2.2 ", "Expires: 300", "To: <sip:acct@192.0.2.2>"), "423 Too Brief", "Min-Expires: 600")
		c.reply(c.expect("REGISTER", "Expires: 600"), "401 Who", "WWW"+challenge)
		first := c.expect("REGISTER", "Contact: <sip:acct@192.0.2.1:5060>")
		c.verify(first, "Authorization", "acct")
		c.reply(first, "200 OK", "Contact: <sip:acct@192.0.2.9:5060>;expires=20, <sip:acct@192.0.2.1:5060>;expires=480")
		wantState(t, trunk, true, true, "")
		c.reply(c.after(4*time.Minute, 4*time.Minute, "REGISTER", "Expires: 600", first.get("Call-ID")), "200 OK")
		go trunk.Close()
		c.reply(c.expect("REGISTER", "Contact: <sip:acct@192.0.2.1:5060>", "Expires: 0"), "200 OK")
	})
	simulate(t, "403 for a while", func(t *testing.T, n *network) {
		var states []State
		cfg := account
		cfg.OnState = func(s State) { states = append(states, s) }
		c, trunk := n.carrier(t, carrierAddr), n.open(t, cfg)
		for _, pause := range []time.Duration{0, 30, 60, 120, 240, 480, 600} {
			c.reply(c.after(pause*time.Second, pause*time.Second, "REGISTER"), "403 Forbidden")
			if pause == 0 { // one query for other contacts
				c.reply(c.expect("REGISTER"), "403 Forbidden")
			}
			wantState(t, trunk, false, false, "mediasec")
		}
		c.reply(c.expect("REGISTER"), "200 OK")
		if len(states) != 2 || !states[1].Up {
			t.Errorf("reported: %v", states)
		}
	})
	simulate(t, "a wrong password is tried once", func(t *testing.T, n *network) {
		c, trunk := n.carrier(t, carrierAddr), n.open(t, account)
		for range 2 {
			c.reply(c.expect("REGISTER"), "401 Who", "WWW"+challenge)
		}
		c.quiet(29 * time.Second)
		wantState(t, trunk, false, false, "check the password")
	})
	simulate(t, "standby", func(t *testing.T, n *network) {
		cfg := account
		cfg.Standby = true
		c, trunk := n.carrier(t, carrierAddr), n.open(t, cfg)
		c.quiet(time.Minute)
		wantState(t, trunk, true, false, "")
		trunk.SetStandby(false)
		c.reply(c.after(0, 0, "REGISTER"), "200 OK")
		wantState(t, trunk, true, true, "")
		trunk.SetStandby(true)
		c.reply(c.after(0, 0, "REGISTER", "Expires: 0"), "200 OK")
		c.quiet(time.Hour)
		wantState(t, trunk, true, false, "")
	})
	simulate(t, "stays with a registrar until it dies", func(t *testing.T, n *network) {
		second := netip.MustParseAddrPort("192.0.2.3:5060")
		cfg := account
		cfg.Standby, cfg.NoPing, cfg.Expiry = true, false, time.Hour
		cfg.Server = twoServers
		a, b, trunk := n.carrier(t, carrierAddr), n.carrier(t, second), n.open(t, cfg)
		a.reply(a.expect("OPTIONS"), "200 OK")
		trunk.SetStandby(false)
		a.reply(a.expect("REGISTER"), "200 OK")
		a.reply(a.expect("OPTIONS"), "405 No")
		b.reply(b.after(pingInterval, time.Minute, "REGISTER"), "200 OK")
		if s := trunk.State(); s.Server != "192.0.2.3:5060 (UDP)" || !s.Registered || trunk.servers[0].addr != second {
			t.Errorf("state: %+v", s)
		}
	})
	simulate(t, "without registration", func(t *testing.T, n *network) {
		c, trunk := n.carrier(t, carrierAddr), n.open(t, Config{})
		c.reply(c.expect("OPTIONS"), "404 Not Found")
		wantState(t, trunk, true, false, "")
		c.expect("OPTIONS")
		ping := c.expect("OPTIONS")
		wantState(t, trunk, false, false, "firewall")
		c.reply(ping, "200 OK")
		wantState(t, trunk, true, false, "")
	})
}

func TestDiagnoseInUse(t *testing.T) {
	diagnose := func(t *testing.T, trunk *Trunk) <-chan string {
		done := make(chan string, 1)
		go func() { done <- fmt.Sprint(trunk.Diagnose(t.Context())) }()
		return done
	}
	simulate(t, "the registration stays", func(t *testing.T, n *network) {
		c, trunk := n.carrier(t, carrierAddr), n.open(t, account)
		c.reply(c.expect("REGISTER"), "200 OK")
		done := diagnose(t, trunk)
		c.reply(c.expect("REGISTER", "Expires: 300", "Contact: <sip:acct@192.0.2.1:5060>"), "200 OK")
		if got := <-done; !strings.Contains(got, "registration true") {
			t.Error(got)
		}
		c.reply(c.after(2*time.Minute, 3*time.Minute, "REGISTER", "Expires: 300"), "200 OK")
	})
	simulate(t, "success ends the backoff", func(t *testing.T, n *network) {
		c, trunk := n.carrier(t, carrierAddr), n.open(t, account)
		c.reply(c.expect("REGISTER"), "404 Not Found")
		diagnose(t, trunk)
		for _, expires := range []string{"300", "0", "300"} {
			c.reply(c.after(0, time.Second, "REGISTER", "Expires: "+expires), "200 OK")
		}
		wantState(t, trunk, true, true, "")
	})
	simulate(t, "silence", func(t *testing.T, n *network) {
		n.carrier(t, carrierAddr)
		if got := <-diagnose(t, n.open(t, account)); !strings.Contains(got, "server false the SIP server 192.0.2.2 does not respond") {
			t.Error(got)
		}
	})
}

func TestDiagnose(t *testing.T) {
	behindNAT := func(m text) text {
		return text(strings.Replace(string(m), ";rport", ";rport=1;received=198.51.100.7", 1))
	}
	for name, test := range map[string]struct {
		cfg    Config
		script func(*carrier)
		want   string // the topic and part of the text of the only failure
	}{
		"good": {account, func(c *carrier) {
			c.reply(c.expect("REGISTER"), "200 OK")
			c.reply(c.expect("REGISTER", "Expires: 0"), "200 OK")
		}, ""},
		"settings": {Config{Server: "sip:host"}, func(*carrier) {}, "settings: host or host:port"},
		"firewall": {account, func(*carrier) {}, "server: firewall"},
		"password": {account, func(c *carrier) { c.reply(c.expect("REGISTER"), "401 Who") }, "registration: password"},
		"NAT": {Config{}, func(c *carrier) {
			c.reply(c.expect("OPTIONS"), "200 OK")
			c.reply(behindNAT(c.expect("OPTIONS")), "200 OK")
		}, "NAT: advertise 198.51.100.7"},
		"wrong advertised address": {Config{User: "fax", Register: true, NoPing: true, Advertise: netip.MustParseAddr("10.0.0.77")}, func(c *carrier) {
			c.reply(behindNAT(c.expect("REGISTER")), "200 OK")
			c.reply(c.expect("REGISTER", "Expires: 0"), "200 OK")
		}, "NAT: advertise 198.51.100.7"},
		"codec": {Config{}, func(c *carrier) {
			c.reply(c.expect("OPTIONS"), "200 OK")
			c.reply(c.expect("OPTIONS"), "200 OK", sdpHead+"m=audio 0 RTP/AVP 18\r\n")
		}, "codecs: enable PCMA"},
	} {
		simulate(t, name, func(t *testing.T, n *network) {
			c, done := n.carrier(t, carrierAddr), make(chan []Finding, 1)
			go func() { done <- Diagnose(t.Context(), n.attach(test.cfg)) }()
			test.script(c)
			topic, part, _ := strings.Cut(test.want, ": ")
			findings, failed := <-done, ""
			for _, f := range findings {
				if !f.OK && strings.Contains(f.Text, part) {
					failed += f.Topic
				} else if !f.OK {
					t.Errorf("unexpected: %+v", f)
				}
			}
			if failed != topic {
				t.Errorf("got %+v", findings)
			}
		})
	}
}

// nameServer serves the given records on loopback.
func nameServer(t *testing.T, zone ...string) netip.AddrPort {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	started := make(chan struct{})
	server := &dns.Server{PacketConn: conn, NotifyStartedFunc: func() { close(started) }, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		reply.Authoritative = true
		for _, record := range zone {
			if rr, err := dns.NewRR(record); err != nil {
				t.Error(err)
			} else if q := query.Question[0]; rr.Header().Name == q.Name && rr.Header().Rrtype == q.Qtype {
				reply.Answer = append(reply.Answer, rr)
			}
		}
		w.WriteMsg(reply)
	})}
	go server.ActivateAndServe()
	<-started
	t.Cleanup(func() { server.Shutdown() })
	return addrPort(conn.LocalAddr().String())
}

func TestResolve(t *testing.T) {
	servers := []netip.AddrPort{nameServer(t,
		"a.test. A 192.0.2.1", "b.test. A 192.0.2.2",
		"_sip._udp.srv.test. SRV 20 0 5070 b.test.", "_sip._udp.srv.test. SRV 10 0 5060 a.test.",
		"_sip._udp.srv.test. SRV 15 0 5060 gone.test.", "_sips._tcp.srv.test. SRV 10 0 5061 a.test.",
		`naptr.test. NAPTR 20 0 "s" "SIP+D2U" "" _sip._udp.srv.test.`, `naptr.test. NAPTR 10 0 "s" "SIPS+D2T" "" _sips._tcp.srv.test.`,
		`naptr.test. NAPTR 5 0 "s" "SIP+D2S" "" _sip._sctp.srv.test.`,
	)}
	for _, test := range []struct {
		server    string
		transport Transport
		want      string
	}{
		{"srv.test", UDP, "[192.0.2.1:5060 (UDP) 192.0.2.2:5070 (UDP)]"},
		{"srv.test", TLS, "[192.0.2.1:5061 (TLS)]"},
		{"srv.test", "", "[192.0.2.1:5060 (UDP) 192.0.2.2:5070 (UDP) 192.0.2.1:5061 (TLS)]"},
		{"naptr.test", "", "[192.0.2.1:5061 (TLS) 192.0.2.1:5060 (UDP) 192.0.2.2:5070 (UDP)]"},
		{"b.test:7000, gone.test.:1, a.test, 192.0.2.1", UDP, "[192.0.2.2:7000 (UDP) 192.0.2.1:5060 (UDP)]"},
		{"a.test", TLS, "[192.0.2.1:5061 (TLS)]"},
		{"b.test:7000", "", "[192.0.2.2:7000 (UDP)]"},
		{"[2001:db8::1]:7000", TCP, "[[2001:db8::1]:7000 (TCP)]"},
		{"srv.test:5060", UDP, "[]"},
	} {
		hops, _, err := resolve(t.Context(), &Config{Server: test.server, Transport: test.transport, DNS: servers})
		if got := fmt.Sprint(hops); got != test.want || (err != nil) != (got == "[]") {
			t.Errorf("%s over %q: got %s, %v", test.server, test.transport, got, err)
		}
	}
}

func TestProbeRefusesAPasswordWithoutAUser(t *testing.T) {
	if f := Probe(t.Context(), Config{Password: "secret"})[0]; f.OK || !strings.Contains(f.Text, "no user name") {
		t.Errorf("got %+v", f)
	}
}
