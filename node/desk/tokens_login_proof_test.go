package desk

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/test/ground"
)

// elsewhere is a client's new address.
var elsewhere = netip.MustParseAddrPort("192.0.2.66:4000")

// keyOf derives a key pair from a name.
func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func publicKeyOf(name string) []byte { return keyOf(name).Public().(ed25519.PublicKey) }

// members adds nodes to the ledger, each with its own key.
func members(t *testing.T, w *testCluster, desks ...*Desk) {
	t.Helper()
	for _, d := range desks {
		own := keyOf(d.office.Node)
		d.tokens.Certificate = func() tls.Certificate { return tls.Certificate{PrivateKey: own} }
		der, err := x509.MarshalPKIXPublicKey(own.Public())
		if err != nil {
			t.Fatal(err)
		}
		sum := sha256.Sum256(der)
		member := fax.Node{Name: d.office.Node, PeerAddr: d.office.Node + ":7487", Fingerprint: hex.EncodeToString(sum[:]), Knows: ledger.Newest}
		w.must(ledger.PutNode{Node: member})
	}
}

// remove removes a node and waits until tokens of its key are valid only with a login
// proof.
func (w *testCluster) remove(node string) {
	w.must(ledger.DropNode{Name: node, By: "admin", At: now()})
	w.keys.removed(now())
	time.Sleep(2 * keyPollInterval)
	w.keys.rotate(true)
	time.Sleep(tokens.RemovedGrace + 2*keyPollInterval)
}

// A node is removed while no client is connected. Sessions whose password another node
// checked continue; tokens that the removed node has forged or seen are useless to it.
func TestLoginProofs(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	type place struct {
		t            *testing.T
		w            *testCluster
		north, south *Desk // south is removed
	}
	enter := func(p place, d *Desk, l fax.Login) fax.Session {
		p.t.Helper()
		l.Client = "test"
		if !l.Remote.IsValid() {
			l.Remote = from
		}
		s, err := d.login(p.t.Context(), l)
		if err != nil {
			p.t.Fatal(err)
		}
		return s
	}
	typed := func(p place, d *Desk) fax.Session {
		p.t.Helper()
		return enter(p, d, fax.Login{Account: "clerk", Password: password, Holder: publicKeyOf("clerk")})
	}
	again := func(p place, d *Desk, token string) fax.Session {
		p.t.Helper()
		return enter(p, d, fax.Login{Token: token, Holder: publicKeyOf("clerk")})
	}
	// forged returns a modified token, signed with the key that all nodes hold.
	forged := func(p place, s string, change func(*tokens.Token)) string {
		p.t.Helper()
		was, _, _, err := tokens.Read(s)
		if err != nil {
			p.t.Fatal(err)
		}
		change(&was)
		text, err := was.Sign(key(was.Generation))
		if err != nil {
			p.t.Fatal(err)
		}
		return text
	}
	// sealed is like forged but adds a login proof by the removed node.
	sealed := func(p place, s string, change func(*tokens.Token)) string {
		return forged(p, s, func(f *tokens.Token) {
			change(f)
			var err error
			if *f, err = p.south.tokens.WithReceipt(*f, nil); err != nil {
				p.t.Fatal(err)
			}
		})
	}
	epoch := func(p place, account string) uint64 {
		a, _, err := p.w.ledger.Account(account)
		if err != nil {
			p.t.Fatal(err)
		}
		return a.Epoch
	}
	asIs := func(*tokens.Token) {}
	for name, c := range map[string]struct {
		before func(place) string // the token presented after the removal
		after  func(place)
		holder string // owner of the key used to authenticate; "": the clerk
		goesOn bool
	}{
		"typed at another server":                  {before: func(p place) string { return typed(p, p.north).Token }, goesOn: true},
		"renewed by the removed one since":         {before: func(p place) string { return again(p, p.south, typed(p, p.north).Token).Token }, goesOn: true},
		"typed at the removed server":              {before: func(p place) string { return typed(p, p.south).Token }},
		"and renewed by another since":             {before: func(p place) string { return again(p, p.north, typed(p, p.south).Token).Token }},
		"a token that the removed server has seen": {before: func(p place) string { return typed(p, p.north).Token }, holder: "thief"},
		"by a client that proves nothing":          {before: func(p place) string { return typed(p, p.north).Token }, holder: "nobody"},
		"made by the removed server": {before: func(p place) string {
			return sealed(p, typed(p, p.north).Token, func(f *tokens.Token) {
				f.Account, f.Epoch, f.Session, f.Holder = "admin", epoch(p, "admin"), "forged", publicKeyOf("thief")
			})
		}, holder: "thief"},
		"made by it and renewed by another": {before: func(p place) string {
			made := sealed(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Session, f.Holder = "forged", publicKeyOf("thief") })
			return enter(p, p.north, fax.Login{Token: made, Holder: publicKeyOf("thief")}).Token
		}, holder: "thief"},
		"a true receipt for another key": {before: func(p place) string {
			return forged(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Holder = publicKeyOf("thief") })
		}, holder: "thief"},
		"for another account": {before: func(p place) string {
			return forged(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Account, f.Epoch = "other", epoch(p, "other") })
		}},
		"for another session": {before: func(p place) string {
			return forged(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Session = "forged" })
		}},
		"for the account after its password has changed": {before: func(p place) string {
			s := typed(p, p.north).Token
			p.w.must(ledger.EndTokens{Account: "clerk", By: "admin", Node: "north", At: now()})
			return forged(p, s, func(f *tokens.Token) { f.Epoch = epoch(p, "clerk") })
		}},
		"for longer": {before: func(p place) string {
			return forged(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Expires += 1000; f.Receipt.Until += 1000 })
		}},
		"without a receipt, as of an older server": {before: func(p place) string {
			return forged(p, typed(p, p.north).Token, func(f *tokens.Token) { f.Holder, f.Receipt = nil, nil })
		}},
		"logged out": {before: func(p place) string {
			s := typed(p, p.north)
			if err := p.north.VisitOf(s).Logout(p.t.Context()); err != nil {
				p.t.Fatal(err)
			}
			return s.Token
		}},
		"logged out since": {before: func(p place) string { return typed(p, p.north).Token }, after: func(p place) {
			p.w.must(ledger.EndTokens{Account: "clerk", By: "admin", Node: "north", At: now()})
		}},
		"run out": {before: func(p place) string { return typed(p, p.north).Token }, after: func(place) { time.Sleep(tokens.Life) }},
		"run out, and made to last by the removed server": {before: func(p place) string {
			s := typed(p, p.north).Token
			time.Sleep(tokens.Life)
			return forged(p, s, func(f *tokens.Token) { f.Expires = now() + fax.Millis(tokens.Life.Milliseconds()) })
		}},
		"kept alive at the server where it was typed": {before: func(p place) string {
			s := typed(p, p.north).Token
			time.Sleep(tokens.Life - time.Hour)
			s = again(p, p.north, s).Token
			time.Sleep(tokens.Life - time.Hour)
			return forged(p, s, asIs)
		}, goesOn: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				north, south, w, _ := setUpWithPolicy(t, Seating{})
				defer north.Close()
				defer south.Close()
				members(t, w, north, south)
				p := place{t, w, north, south}
				shown := c.before(p)
				if len(shown) > tokens.MaxSize {
					t.Errorf("the token has %d bytes", len(shown))
				}
				w.remove("south")
				if c.after != nil {
					c.after(p)
				}
				l := fax.Login{Token: shown, Remote: elsewhere, Client: "test", Holder: publicKeyOf("clerk")}
				switch c.holder {
				case "":
				case "nobody":
					l.Holder = nil
				default:
					l.Holder = publicKeyOf(c.holder)
				}
				s, err := north.login(t.Context(), l)
				if !c.goesOn {
					wantKind(t, name, err, fax.BadLogin)
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				if _, err := north.VisitOf(s).Jobs(t.Context(), fax.JobFilter{}); err != nil {
					t.Error(err)
				}
				if next, _, _, err := tokens.Read(s.Token); err != nil || next.Generation != 1 || next.Receipt == nil {
					t.Errorf("the next token is %+v, %v", next, err)
				}
			})
		})
	}
}

// A token with a login proof opens connections during a removal, and they survive it,
// unless the proof is by the removed node.
func TestLoginProofsDuringRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{})
		defer north.Close()
		defer south.Close()
		members(t, w, north, south)
		open := func(at *Desk, who string) *client {
			t.Helper()
			first, err := at.login(t.Context(), fax.Login{Account: who, Password: password, Remote: from, Holder: publicKeyOf(who)})
			if err != nil {
				t.Fatal(err)
			}
			s, err := north.login(t.Context(), fax.Login{Token: first.Token, Remote: elsewhere, Holder: publicKeyOf(who)})
			if err != nil {
				t.Fatal(err)
			}
			return connect(north, s)
		}
		removed := now()
		time.Sleep(time.Second) // north has not seen the removal yet
		honest, doubtful := open(north, "clerk"), open(south, "other")
		w.must(ledger.DropNode{Name: "south", By: "admin", At: now()})
		w.keys.removed(removed)
		time.Sleep(2 * keyPollInterval)
		w.keys.rotate(true)
		time.Sleep(2 * keyPollInterval)
		if why := doubtful.endReason(); !strings.Contains(why, "password") {
			t.Errorf("whose password the removed server alone has checked is told %q", why)
		}
		if why := honest.endReason(); why != "" || len(honest.warnings()) != 1 {
			t.Errorf("whose password another server has checked is told %q, %+v", why, honest.warnings())
		}
		time.Sleep(2 * tokens.RemovedGrace) // the client was slow
		if _, err := north.VisitOf(honest.session).Renew(t.Context(), ""); err != nil {
			t.Error(err)
		}
	})
}
