package ledger

import (
	"bytes"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestGossipKeyRotation(t *testing.T) {
	l := fresh(t)
	is := func(want Ring) {
		t.Helper()
		r, err := l.Ring()
		if err != nil || len(r.Keys) != len(want.Keys) || r.InUse != want.InUse || r.Asked != want.Asked {
			t.Fatalf("%+v, %v; want %+v", r, err, want)
		}
		for i, k := range want.Keys {
			if r.Keys[i].Serial != k.Serial {
				t.Errorf("%+v; want %+v", r, want)
			}
		}
	}
	salt := bytes.Repeat([]byte{7}, SaltLen)
	first, both, second := []GossipKey{{}}, []GossipKey{{}, {Serial: 1}}, []GossipKey{{Serial: 1}}
	is(Ring{Keys: first})
	for _, c := range []TurnKeys{{Turn: UseTurn}, {Turn: DropTurn}, {Turn: UseTurn, Serial: 1}, {Turn: DropTurn, Serial: 1}, {Turn: AddTurn, Serial: 2, Salt: salt}} {
		refused(t, l, fax.Conflict, c)
	}
	for _, c := range []TurnKeys{{}, {Turn: DropTurn + 1}, {Turn: AddTurn, Serial: 1, Salt: salt[1:]}} {
		refused(t, l, fax.Invalid, c)
	}
	must(t, l, TurnKeys{Turn: AskTurn})
	must(t, l, TurnKeys{Turn: AskTurn})
	is(Ring{Keys: first, Asked: true})
	must(t, l, TurnKeys{Turn: AddTurn, Serial: 1, Salt: salt})
	is(Ring{Keys: both})
	refused(t, l, fax.Conflict, TurnKeys{Turn: DropTurn, Serial: 1})
	refused(t, l, fax.Conflict, TurnKeys{Turn: AddTurn, Serial: 2, Salt: salt})
	must(t, l, TurnKeys{Turn: UseTurn, Serial: 1})
	refused(t, l, fax.Conflict, TurnKeys{Turn: UseTurn, Serial: 1})
	refused(t, l, fax.Conflict, TurnKeys{Turn: DropTurn, Serial: 1})
	is(Ring{Keys: both, InUse: 1})
	// A node removed now knows both keys, so another rotation is requested.
	must(t, l, member("north", 1))
	must(t, l, member("south", 2))
	must(t, l, DropNode{Name: "south", At: 3})
	is(Ring{Keys: both, InUse: 1, Asked: true})
	must(t, l, TurnKeys{Turn: DropTurn})
	is(Ring{Keys: second, InUse: 1, Asked: true})
	r, err := l.Ring()
	if index, _ := l.Applied(); err != nil || r.Index != index || !bytes.Equal(r.Keys[0].Salt, salt) {
		t.Errorf("%+v at %d, %v", r, index, err)
	}
}

func TestTrustRotation(t *testing.T) {
	l := fresh(t)
	is := func(inUse uint64, asked bool, serials ...uint64) Trust {
		t.Helper()
		got, err := l.Trust()
		if err != nil || got.InUse != inUse || got.Asked != asked || len(got.Generations) != len(serials) {
			t.Fatalf("%+v, %v; want %v, %d in use, asked %v", got, err, serials, inUse, asked)
		}
		for i, g := range got.Generations {
			if g.Serial != serials[i] {
				t.Errorf("%+v; want %v", got, serials)
			}
		}
		return got
	}
	salt, cert := bytes.Repeat([]byte{7}, SaltLen), []byte("certificate")
	add := func(serial uint64) TurnTrust {
		return TurnTrust{Turn: AddTurn, Serial: serial, Salt: salt, Authority: cert, At: 5}
	}
	is(0, false, 0)
	for _, c := range []TurnTrust{{Turn: UseTurn}, {Turn: UseTurn, Serial: 1}, {Turn: DropTurn}, add(2)} {
		refused(t, l, fax.Conflict, c)
	}
	for _, c := range []TurnTrust{{}, {Turn: DropTurn + 1}, {Turn: AddTurn, Serial: 1, Salt: salt[1:], Authority: cert}, {Turn: AddTurn, Serial: 1, Salt: salt},
		{Turn: AddTurn, Serial: 1, Salt: salt, Authority: make([]byte, MaxAuthority+1)}} {
		refused(t, l, fax.Invalid, c)
	}
	must(t, l, TurnTrust{Turn: AskTurn})
	must(t, l, TurnTrust{Turn: AskTurn})
	is(0, true, 0)
	must(t, l, add(1))
	is(0, false, 0, 1)
	refused(t, l, fax.Conflict, add(2)) // only one unused generation is allowed
	refused(t, l, fax.Conflict, TurnTrust{Turn: DropTurn})
	must(t, l, TurnTrust{Turn: UseTurn, Serial: 1, At: 9})
	if got := is(1, false, 0, 1); got.Generations[0].Ended != 9 || got.Generations[1].Ended != 0 || got.Generations[0].Void {
		t.Errorf("%+v", got)
	}
	refused(t, l, fax.Conflict, TurnTrust{Turn: DropTurn, Serial: 1})

	// A removed node knows both generations and the secret of its join token.
	must(t, l, member("north", 1))
	must(t, l, member("south", 2))
	mine, theirs := strings.Repeat("a1", 32), strings.Repeat("b2", 32)
	must(t, l, PutToken{Hash: mine, Node: "north", Uses: 1, Expires: 1000, At: 1})
	must(t, l, PutToken{Hash: theirs, Node: "south", Uses: 1, Expires: 1000, At: 1})
	must(t, l, DropNode{Name: "south", At: 3})
	if got := is(1, true, 0, 1); !got.Generations[0].Void || !got.Generations[1].Void {
		t.Errorf("%+v", got)
	}
	refused(t, l, fax.NotAllowed, SpendToken{Hash: theirs, Node: "west", Fingerprint: strings.Repeat("c3", 32), At: 4})
	must(t, l, SpendToken{Hash: mine, Node: "west", Fingerprint: strings.Repeat("c3", 32), At: 4})

	must(t, l, add(2))
	must(t, l, TurnTrust{Turn: UseTurn, Serial: 2, At: 20})
	must(t, l, TurnTrust{Turn: DropTurn, Serial: 0})
	got := is(2, false, 1, 2)
	if g, ok := got.Find(1); !ok || !g.Void || g.Ended != 20 {
		t.Errorf("%+v", got)
	}
	if g, ok := got.Find(2); !ok || g.Void || !bytes.Equal(g.Salt, salt) || !bytes.Equal(g.Authority, cert) {
		t.Errorf("%+v", got)
	}
	if index, _ := l.Applied(); got.Index != index {
		t.Errorf("index %d, the last entry is %d", got.Index, index)
	}
	for n := uint64(3); n < MaxGenerations+1; n++ {
		must(t, l, add(n))
		must(t, l, TurnTrust{Turn: UseTurn, Serial: n, At: 30})
	}
	refused(t, l, fax.Conflict, add(MaxGenerations+1))
}
