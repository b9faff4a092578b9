package sip

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/status"
)

// registrar holds one contact for the account, as Asterisk does with max_contacts=1.
type registrar struct {
	replaces bool // a new contact removes the existing one
	single   bool // a request may name only one contact

	mu                sync.Mutex
	contacts          map[string]time.Time // expiry by address
	accepted, refused int
}

var contactHeader = regexp.MustCompile(`Contact: <sip:acct@(.*):5060>(;expires=0)?`)

func (r *registrar) serve(s *socket) {
	for b := make([]byte, 4096); ; {
		n, from, err := s.ReadFromUDPAddrPort(b)
		if err != nil {
			return
		}
		req := text(b[:n])
		res := "SIP/2.0 " + r.update(req) + "\r\n"
		for _, name := range []string{"Via", "From", "To", "Call-ID", "CSeq"} {
			res += name + ": " + req.get(name) + "\r\n"
		}
		for _, host := range r.bound() {
			res += "Contact: <sip:acct@" + host + ":5060>\r\n"
		}
		s.WriteToUDPAddrPort([]byte(res+"Content-Length: 0\r\n\r\n"), from)
	}
}

func (r *registrar) update(req text) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.contacts, func(_ string, expiry time.Time) bool { return time.Now().After(expiry) })
	next, named := maps.Clone(r.contacts), contactHeader.FindAllStringSubmatch(string(req), -1)
	for _, m := range named {
		if m[2] != "" || req.get("Expires") == "0" {
			delete(next, m[1])
			continue
		} else if r.replaces {
			clear(next)
		}
		next[m[1]] = time.Now().Add(seconds(req.get("Expires")))
	}
	if len(next) > 1 || r.single && len(named) > 1 {
		r.refused++
		return "403 Forbidden"
	}
	r.contacts, r.accepted = next, r.accepted+min(len(named), 1)
	return "200 OK"
}

func (r *registrar) bound() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.contacts))
}

func copyContacts(to, from Memory) {
	for contact, state := range from.Recall(topicContact) {
		to.Learn(topicContact, contact, state, time.Hour)
	}
}

func TestTwoHolders(t *testing.T) {
	for _, habit := range []string{"refuses", "replaces", "single"} {
		for _, end := range []string{"the first remains", "the second remains", "the second dies"} {
			simulate(t, habit+"/"+end, func(t *testing.T, n *network) {
				r := &registrar{replaces: habit == "replaces", single: habit == "single", contacts: map[string]time.Time{}}
				go r.serve(n.carrier(t, carrierAddr).socket)
				holds := func(trunk *Trunk, after time.Duration) {
					t.Helper()
					time.Sleep(after)
					if got := r.bound(); !slices.Equal(got, []string{trunk.Addr().Addr().String()}) || !trunk.State().Registered {
						t.Fatalf("the server holds %v; %v is %+v", got, trunk.Addr(), trunk.State())
					}
				}
				first := n.open(t, account)
				holds(first, 11*time.Second)
				cfg := account
				cfg.Listen, cfg.Memory = netip.MustParseAddrPort("192.0.2.9:5060"), newPrivateMemory()
				copyContacts(cfg.Memory, first.cfg.Memory)
				second := n.open(t, cfg)
				holds(second, time.Second)

				time.Sleep(21 * time.Minute)
				synctest.Wait()
				if r.refused > 4 || r.accepted > 18 { // each side refreshes nine times
					t.Errorf("%d registrations were accepted and %d refused", r.accepted, r.refused)
				}
				if err := first.State().Err; !r.replaces && (!errors.Is(err, ErrUnregistered) || !strings.Contains(err.Error(), "registered at 192.0.2.9")) {
					t.Errorf("the displaced side reports %v", err)
				}
				switch end {
				case "the second dies":
					second.endpoint.closeSockets()
					holds(first, first.cfg.Expiry)
					return
				case "the second remains":
					first, second = second, first
				}
				second.SetStandby(true)
				synctest.Wait()
				copyContacts(first.cfg.Memory, second.cfg.Memory)
				holds(first, 3*time.Second)
			})
		}
	}
}

func TestPublicAddress(t *testing.T) {
	from := func(host string, m text) text {
		return text(strings.Replace(string(m), ";rport", ";rport=7000;received="+host, 1))
	}
	const listed = "Contact: <sip:acct@somewhere>"
	simulate(t, "is announced and followed", func(t *testing.T, n *network) {
		cfg := account
		cfg.NoPing, cfg.Mode = false, G711
		c, trunk := n.carrier(t, carrierAddr), n.open(t, cfg)
		old := trunkAddr.String()
		for i, host := range []string{"198.51.100.7", "198.51.100.8"} {
			if i > 0 {
				c.reply(from(host, c.expect("OPTIONS")), "200 OK")
			}
			c.reply(from(host, c.after(0, firstRetry, "REGISTER", old)), "200 OK", listed)
			c.reply(from(host, c.after(0, 0, "REGISTER", "UDP 192.0.2.1:5060", "<sip:acct@"+host+":7000>\r\n", old+">;expires=0")), "200 OK", listed)
			c.reply(from(host, c.expect("OPTIONS")), "200 OK")
			old = host + ":7000"
			dial(t.Context(), trunk.Channel())
			c.reply(c.expect("INVITE", old, "c=IN IP4 "+host), "486 Busy Here")
			c.expect("ACK")
		}
		c.newCall()
		answer(t.Context(), trunk.Channel())
		c.send("INVITE", 1, audioSDP)
		c.expect("200", old, "c=IN IP4 198.51.100.8")
	})
	for advertise, want := range map[netip.Addr]string{{}: "198.51.100.7", netip.MustParseAddr("203.0.113.1"): "203.0.113.1"} {
		simulate(t, "after a restart/"+want, func(t *testing.T, n *network) {
			cfg := account
			cfg.Advertise, cfg.Memory = advertise, newPrivateMemory()
			cfg.Memory.Learn(topicAddress, "", "198.51.100.7", time.Hour)
			_, c := setUp(t, n, cfg)
			c.expect("REGISTER", "<sip:acct@"+want+":5060>")
		})
	}
	for _, host := range []string{"10.0.0.1", "127.0.0.1", "0.0.0.0", "2001:db8::1", "nonsense"} {
		simulate(t, "is not "+host, func(t *testing.T, n *network) {
			_, c := setUp(t, n, account)
			c.reply(from(host, c.expect("REGISTER")), "200 OK")
			c.quiet(time.Minute)
		})
	}
}

func TestOneCallTriesFrom(t *testing.T) {
	for refusal, progress := range map[string]string{"407 Who": "100 Trying", "403 Forbidden": "180 Ringing", "": "180 Ringing"} {
		simulate(t, fmt.Sprint("refused with ", refusal), func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{User: "acct", Password: "secret", CallerID: "222"})
			const calls = 6
			for range calls {
				dial(t.Context(), ch.trunk.Channel())
			}
			form := "From: <sip:222@"
			if refusal != "" {
				for _, response := range []string{"407 Who", refusal} {
					c.reply(c.expect("INVITE", form), response, "Proxy"+challenge)
					c.expect("ACK")
				}
				form = "From: <sip:acct@"
			}
			for range calls {
				c.reply(c.after(0, 0, "INVITE", form), progress)
			}
		})
	}
	simulate(t, "100 Trying before a rejection", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{User: "acct", Password: "secret", CallerID: "222"})
		result := dial(t.Context(), ch)
		for range 4 {
			invite := c.expect("INVITE")
			c.reply(invite, "100 Trying")
			c.reply(invite, "407 Who", "Proxy"+challenge)
			c.expect("ACK")
		}
		wantStatus(t, result(), status.TrunkRefused)
		if got := ch.trunk.cfg.Memory.Recall(topicFrom); len(got) > 0 {
			t.Errorf("learned %v", got)
		}
	})
}

func TestNewTrunkStartsWithTheAccount(t *testing.T) {
	// A call lists its INVITEs, each with the user in From and the responses.
	for name, calls := range map[string][]string{
		"only ringing confirms": {"acct:486", "acct:403 222:403", "acct:403 222:486", "acct:403 222:183,403",
			"acct:403 222:180,486", "222:486"},
		"100 before the refusal":   {"acct:100,400 222:486", "acct:100,403 222:180,486", "222:100,403"},
		"the account is confirmed": {"acct:404", "acct:180,486", "acct:100,403"},
		"one failed login":         {"acct:100,403 222:401", "acct:100,403"},
	} {
		simulate(t, name, func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{User: "acct", Password: "secret", CallerID: "222"})
			for _, call := range calls {
				PreferAccountInFrom(ch.trunk.cfg.Memory)
				result := dial(t.Context(), ch)
				for _, attempt := range strings.Fields(call) {
					user, codes, _ := strings.Cut(attempt, ":")
					invite := c.expect("INVITE", "From: <sip:"+user+"@")
					for code := range strings.SplitSeq(codes, ",") {
						c.reply(invite, code+" No")
					}
					c.expect("ACK")
				}
				c.quiet(time.Second)
				if err := result(); strings.Contains(err.Error(), "401") {
					t.Errorf("the second form hides the refusal: %v", err)
				}
			}
		})
	}
}

func TestChosenFromAndPrefix(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		ch, c := setUp(t, n, Config{User: "acct", CallerID: "222", CallerIDHeader: Asserted})
		ch.SetOptions(CallOptions{From: NumberInFrom})
		go ch.Dial(t.Context(), "1234*+4930111")
		c.reply(c.expect("INVITE sip:1234*+4930111@", "From: <sip:222@"), "403 Forbidden")
		c.expect("ACK")
		c.quiet(time.Minute)
	})
}

func TestRouterChangesPorts(t *testing.T) {
	for _, c := range []struct {
		advertise   netip.Addr
		port        string
		ok, warning bool
	}{
		{netip.Addr{}, "5060", true, false},
		{netip.Addr{}, "7000", true, true},
		{trunkAddr.Addr(), "7000", true, false},
		{trunkAddr.Addr(), "5060", false, false},
	} {
		res := sipgo.NewResponse(200, "OK")
		res.AppendHeader(header("Via", "SIP/2.0/UDP %v;received=198.51.100.7;rport=%s", trunkAddr, c.port))
		f := checkNAT(trunkAddr, hop{UDP, carrierAddr}, res, &Config{Register: true, Listen: trunkAddr, Advertise: c.advertise})
		if f.OK != c.ok || f.Warning != c.warning || strings.Contains(f.Text, "ADVERTISE=192.0.2.1") != c.warning {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}
