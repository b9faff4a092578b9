package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on join tokens.
const (
	MaxTokens = 1000 // unexpired tokens, including revoked ones
	tokenID   = 8    // length of the hash prefix that serves as a token's id
	maxOrigin = 80   // bytes of a joining node's address
)

// RevokeToken revokes a join token by id, or fails with NotFound. The token stays listed as
// revoked until it expires.
type RevokeToken struct {
	ID   string     `msgpack:"i"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

// tokenRecord is the stored form of a join token, keyed by the SHA-256 of its secret.
type tokenRecord struct {
	Hash  string        `msgpack:"h"`
	Token fax.JoinToken `msgpack:"k"`
}

func (c PutToken) apply(d *delta) (*fax.Job, error) {
	if err := checkDigest("token", c.Hash); err != nil {
		return nil, err
	}
	if c.Uses < 1 || c.Uses > fax.MaxJoins {
		return nil, fax.Errorf(fax.Invalid, "a join token must allow 1 to %d nodes, not %d", fax.MaxJoins, c.Uses)
	}
	if c.Expires <= c.At {
		return nil, fax.Errorf(fax.Invalid, "the join token's expiry is in the past; check the clock")
	}
	made := fax.JoinToken{ID: c.Hash[:tokenID], Made: c.At, By: who(c.By, c.Node), Node: c.Node, Expires: c.Expires, Uses: c.Uses}
	kept := 0
	var revoked []string
	for _, t := range all[tokenRecord](d, inTokens) {
		switch {
		case t.Hash == c.Hash && t.Token.Expires == c.Expires && t.Token.Uses == c.Uses:
			return nil, nil // repeated command
		case t.Token.Expires <= c.At:
			d.delete(inTokens, t.Hash)
			continue
		case t.Token.ID == made.ID:
			return nil, fax.Errorf(fax.Exists, "a join token with this id already exists; create another")
		case t.Token.Revoked != 0:
			revoked = append(revoked, t.Hash)
		}
		kept++
	}
	if kept >= MaxTokens {
		for _, hash := range revoked { // the activity record keeps their history
			d.delete(inTokens, hash)
		}
		kept -= len(revoked)
	}
	if kept >= MaxTokens {
		return nil, fax.Errorf(fax.Busy, "the limit of %d join tokens is reached; revoke some, or let some expire", kept)
	}
	d.store(inTokens, c.Hash, tokenRecord{Hash: c.Hash, Token: made})
	d.record(fax.Activity{At: c.At, Who: made.By, Node: c.Node, What: "add-token", Object: made.ID,
		Detail: fmt.Sprintf("for %d nodes until %s", c.Uses, c.Expires.Time().Format("2006-01-02 15:04 MST"))})
	return nil, nil
}

func (c SpendToken) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	if err := checkDigest("fingerprint", c.Fingerprint); err != nil {
		return nil, err
	}
	r := load[tokenRecord](d, inTokens, c.Hash)
	if r == nil {
		return nil, fax.Errorf(fax.NotFound, "the join token is unknown; create one with: faxmesh admin token")
	}
	t := &r.Token
	again := slices.ContainsFunc(t.Joins, func(j fax.Join) bool { return j.Node == c.Node })
	switch why := t.Void(c.At); {
	case why == fax.TokenRevoked:
		return nil, fax.Errorf(fax.NotAllowed, "the join token was revoked by %s; ask for another", t.RevokedBy)
	case why == fax.TokenExpired:
		return nil, fax.Errorf(fax.NotAllowed, "the join token has expired; create another")
	case why == fax.TokenUsedUp && !again:
		return nil, fax.Errorf(fax.NotAllowed, "the join token is used up; create another")
	}
	// Check the name after the token, so that only token holders learn which names are
	// taken, and before a use is consumed.
	if err := d.checkIdentity(load[fax.Node](d, inNodes, c.Node), c.Node, c.Fingerprint, ""); err != nil {
		return nil, err
	}
	if again {
		return nil, nil
	}
	from := clip(c.From, maxOrigin)
	t.Joins = append(t.Joins, fax.Join{Node: c.Node, From: from, At: c.At})
	d.store(inTokens, c.Hash, *r)
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "spend-token", Object: t.ID,
		Detail: fmt.Sprintf("from %s; %d of %d uses", from, len(t.Joins), t.Uses)})
	return nil, nil
}

func (c RevokeToken) apply(d *delta) (*fax.Job, error) {
	for _, r := range all[tokenRecord](d, inTokens) {
		switch {
		case r.Token.ID != c.ID:
		case r.Token.Revoked != 0:
			return nil, nil // already revoked
		default:
			d.revokeToken(r, who(c.By, c.Node), c.At)
			d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "revoke-token", Object: c.ID,
				Detail: fmt.Sprintf("of %s; %d of %d uses", r.Token.By, len(r.Token.Joins), r.Token.Uses)})
			return nil, nil
		}
	}
	return nil, fax.Errorf(fax.NotFound, "there is no join token %.80q; list them with: faxmesh admin tokens", c.ID)
}

func (d *delta) revokeToken(r tokenRecord, by string, at fax.Millis) {
	r.Token.Revoked, r.Token.RevokedBy = max(at, 1), by
	d.store(inTokens, r.Hash, r)
}

// revokeTokensOf revokes the join tokens that a removed node created, because that node
// knows their secrets.
func (d *delta) revokeTokensOf(node, by string, at fax.Millis) {
	for _, r := range all[tokenRecord](d, inTokens) {
		if r.Token.Node == node && r.Token.Revoked == 0 {
			d.revokeToken(r, by, at)
		}
	}
}

// JoinTokens returns the join tokens, newest first. Some may have expired.
func (l *Ledger) JoinTokens() ([]fax.JoinToken, error) {
	records, err := readAll[tokenRecord](l, inTokens)
	if err != nil {
		return nil, err
	}
	tokens := make([]fax.JoinToken, 0, len(records))
	for _, r := range records {
		tokens = append(tokens, r.Token)
	}
	slices.SortStableFunc(tokens, func(a, b fax.JoinToken) int { return cmp.Compare(b.Made, a.Made) })
	return tokens, nil
}

// TokenID returns the ID of the join token with the given hash.
func TokenID(hash string) string { return hash[:tokenID] }

// TokenHash returns the hash of the join token with the given ID, or "" if there is none. The hash
// admits no node.
func (l *Ledger) TokenHash(id string) (string, error) {
	if len(id) != tokenID { // the ID comes from a peer that is not authenticated
		return "", fax.Errorf(fax.Invalid, "the ID of a join token has %d characters", tokenID)
	}
	records, err := readAll[tokenRecord](l, inTokens)
	if i := slices.IndexFunc(records, func(r tokenRecord) bool { return r.Token.ID == id }); i >= 0 {
		return records[i].Hash, nil
	}
	return "", err
}
