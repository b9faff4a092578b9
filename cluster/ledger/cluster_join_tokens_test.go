package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// tokensOf describes the join tokens.
func tokensOf(t *testing.T, l *Ledger, at fax.Millis) string {
	t.Helper()
	tokens, err := l.JoinTokens()
	if err != nil {
		t.Fatal(err)
	}
	var said []string
	for _, k := range tokens {
		var joins []string
		for _, j := range k.Joins {
			joins = append(joins, fmt.Sprintf("%s@%s", j.Node, j.From))
		}
		said = append(said, fmt.Sprintf("%s by %s: %d left, %q %v", k.ID, k.By, k.Left(), k.Void(at)+k.RevokedBy, joins))
	}
	return strings.Join(said, "; ")
}

// hashLike returns a hex SHA-256 with the given prefix.
func hashLike(begin string) string { return begin + strings.Repeat("0", 64-len(begin)) }

func TestTokenHash(t *testing.T) {
	l, hash := fresh(t), hashLike("aaaa0001")
	must(t, l, PutToken{Hash: hash, Expires: 100, Uses: 1, At: 10})
	for id, want := range map[string]string{"aaaa0001": hash, "aaaa0002": "", "aaaa": "", hash: ""} {
		if got, err := l.TokenHash(id); got != want || (err == nil) != (len(id) == tokenID) {
			t.Errorf("%q: got %q, %v", id, got, err)
		}
	}
}

func TestJoinTokenLifecycle(t *testing.T) {
	l := fresh(t)
	one, two := hashLike("aaaa0001"), hashLike("aaaa0002")
	must(t, l, PutToken{Hash: one, Expires: 100, Uses: 2, By: "admin", Node: "north", At: 10})
	must(t, l, PutToken{Hash: two, Expires: 200, Uses: 1, Node: "north", At: 11})
	refused(t, l, fax.Exists, PutToken{Hash: hashLike("aaaa00020"), Expires: 201, Uses: 1, At: 12})
	refused(t, l, fax.Exists, PutToken{Hash: "aaaa0002" + strings.Repeat("1", 56), Expires: 200, Uses: 1, At: 12}) // the ids would collide
	spend := func(hash, node string, at fax.Millis) SpendToken {
		return SpendToken{Hash: hash, Node: node, Fingerprint: hashOf(len(node)), From: "192.0.2.1:40" + fmt.Sprint(at), At: at}
	}
	must(t, l, spend(one, "south", 20))
	must(t, l, spend(one, "south", 21)) // retry after a lost response
	must(t, l, spend(two, "west", 22))
	refused(t, l, fax.NotAllowed, spend(two, "east", 23))
	must(t, l, spend(two, "west", 24)) // the node that used it up may retry
	if got, want := tokensOf(t, l, 25), `aaaa0002 by north: 0 left, "used up" [west@192.0.2.1:4022]; aaaa0001 by admin: 1 left, "" [south@192.0.2.1:4020]`; got != want {
		t.Errorf("%s, want %s", got, want)
	}

	refused(t, l, fax.NotFound, RevokeToken{ID: "aaaa0003", At: 30})
	refused(t, l, fax.NotFound, RevokeToken{ID: "aaaa", At: 30})
	refused(t, l, fax.NotFound, RevokeToken{At: 30})
	must(t, l, RevokeToken{ID: "aaaa0001", By: "admin", Node: "south", At: 30})
	before := dump(t, l, false)
	must(t, l, RevokeToken{ID: "aaaa0001", By: "other", Node: "south", At: 31})
	if dump(t, l, false) != before {
		t.Error("a token was revoked twice")
	}
	// A revoked token admits no node, not even on a retry.
	for i, node := range []string{"east", "south"} {
		r := refused(t, l, fax.NotAllowed, spend(one, node, fax.Millis(40+i)))
		if !strings.Contains(r.Err.Text, "revoked by admin") {
			t.Errorf("%s is told %q", node, r.Err.Text)
		}
	}
	must(t, l, PutToken{Hash: one, Expires: 100, Uses: 2, By: "admin", Node: "north", At: 10}) // a repeat leaves it revoked
	refused(t, l, fax.NotAllowed, spend(one, "east", 50))
	if got, want := tokensOf(t, l, 300), `aaaa0002 by north: 0 left, "expired" [west@192.0.2.1:4022]; aaaa0001 by admin: 1 left, "revokedadmin" [south@192.0.2.1:4020]`; got != want {
		t.Errorf("%s, want %s", got, want)
	}

	var told []string
	for a, err := range l.WholeActivity() {
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(a.What, "-token") {
			told = append(told, fmt.Sprintf("%s %s %s %s", a.Who, a.What, a.Object, a.Detail))
		}
	}
	want := []string{
		"admin add-token aaaa0001 for 2 nodes until 1970-01-01 00:00 UTC",
		"north add-token aaaa0002 for 1 nodes until 1970-01-01 00:00 UTC",
		"south spend-token aaaa0001 from 192.0.2.1:4020; 1 of 2 uses",
		"west spend-token aaaa0002 from 192.0.2.1:4022; 1 of 1 uses",
		"admin revoke-token aaaa0001 of admin; 1 of 2 uses",
	}
	if strings.Join(told, "\n") != strings.Join(want, "\n") {
		t.Errorf("on record:\n%s\nwant:\n%s", strings.Join(told, "\n"), strings.Join(want, "\n"))
	}

	must(t, l, PutToken{Hash: hashLike("bbbb0001"), Expires: 400, Uses: 1, Node: "north", At: 150}) // drops the expired token
	if got, want := tokensOf(t, l, 160), `bbbb0001 by north: 1 left, "" []; aaaa0002 by north: 0 left, "used up" [west@192.0.2.1:4022]`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// Revoked tokens do not count against the limit; used and unused ones do.
func TestLimitOfJoinTokens(t *testing.T) {
	l := fresh(t)
	put := func(i int) PutToken {
		return PutToken{Hash: hashLike(fmt.Sprintf("%08x", i)), Expires: 1000, Uses: 1, By: "admin", At: 1}
	}
	const byCommand = 10 // each command scans all tokens
	if err := l.update(func(st state) error {
		for i := range MaxTokens - byCommand {
			c := put(i)
			token, err := marshal(tokenRecord{Hash: c.Hash, Token: fax.JoinToken{ID: c.Hash[:tokenID], Made: c.At, Expires: c.Expires, Uses: c.Uses}})
			if err == nil {
				err = st.put(inTokens, []byte(c.Hash), token)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for i := range byCommand {
		must(t, l, put(MaxTokens-byCommand+i))
	}
	refused(t, l, fax.Busy, put(MaxTokens))
	for i := range 3 {
		must(t, l, RevokeToken{ID: put(i).Hash[:8], By: "admin", At: 2})
	}
	for i := range 3 {
		must(t, l, put(MaxTokens+i))
	}
	refused(t, l, fax.Busy, put(MaxTokens+3))
	tokens, err := l.JoinTokens()
	if err != nil || len(tokens) != MaxTokens {
		t.Errorf("%d tokens, %v", len(tokens), err)
	}
	refused(t, l, fax.NotFound, SpendToken{Hash: put(0).Hash, Node: "south", Fingerprint: hashOf(1), At: 3})
	refused(t, l, fax.Invalid, PutToken{Hash: hashOf(3), Expires: 10, Uses: fax.MaxJoins + 1, At: 1})
}

// The largest possible token can be stored and read.
func TestLargestJoinToken(t *testing.T) {
	l := fresh(t)
	hash := hashOf(1)
	must(t, l, PutToken{Hash: hash, Expires: 1 << 50, Uses: fax.MaxJoins, By: strings.Repeat("b", fax.MaxName), Node: "north", At: 1})
	for i := range fax.MaxJoins {
		must(t, l, SpendToken{Hash: hash, Node: fmt.Sprintf("%0*d", fax.MaxName, i), Fingerprint: hashOf(1000 + i), From: strings.Repeat("x", maxOrigin+i), At: 1 << 45})
	}
	refused(t, l, fax.NotAllowed, SpendToken{Hash: hash, Node: "more", Fingerprint: hashOf(2), At: 1 << 45})
	tokens, err := l.JoinTokens()
	if err != nil || len(tokens) != 1 || len(tokens[0].Joins) != fax.MaxJoins || len(tokens[0].Joins[fax.MaxJoins-1].From) != maxOrigin {
		t.Fatalf("%+v, %v", tokens, err)
	}
}
