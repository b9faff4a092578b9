package ledger

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on members and rules.
const (
	maxAddr  = 260    // bytes of host:port
	MaxRules = 10_000 // applies separately to dial rules and routes
)

func (c PutNode) apply(d *delta) (*fax.Job, error) {
	n := c.Node
	if err := fax.CheckName("node", n.Name); err != nil {
		return nil, err
	}
	if err := checkDigest("fingerprint", n.Fingerprint); err != nil {
		return nil, err
	}
	if n.Next != "" {
		if err := checkDigest("next fingerprint", n.Next); err != nil {
			return nil, err
		}
	}
	if n.Knows < 0 || n.Knows > math.MaxUint16 {
		return nil, fax.Errorf(fax.Invalid, "node %q reports %d as the highest ledger command type that it supports, which is invalid", n.Name, n.Knows)
	}
	for _, addr := range []string{n.PeerAddr, n.ClientAddr} {
		if len(addr) > maxAddr || !utf8.ValidString(addr) {
			return nil, fax.Errorf(fax.Invalid, "address %.80q of node %q must be host:port of at most %d bytes", addr, n.Name, maxAddr)
		}
	}
	if n.Site != "" {
		if err := fax.CheckName("site", n.Site); err != nil {
			return nil, err
		}
	}
	old := load[fax.Node](d, inNodes, n.Name)
	if err := d.checkIdentity(old, n.Name, n.Fingerprint, n.Next); err != nil {
		return nil, err
	}
	what := "add-node"
	if old != nil {
		what = "move-node"
		n.Joined, n.Was = old.Joined, old.Was
		if n.Site == "" && d.has(inSites, fax.Fold(old.Site)) { // the node has missed a RenameSite
			n.Site = old.Site
		}
		if n.Fingerprint != old.Fingerprint {
			what, n.Was, n.Next = "renew-node", old.Fingerprint, ""
		}
		if n == *old {
			return nil, nil
		}
	} else {
		n.Was = ""
	}
	d.store(inNodes, n.Name, n)
	d.record(fax.Activity{At: c.Node.Joined, Who: n.Name, Node: n.Name, What: what, Object: n.Name,
		Detail: fmt.Sprintf("peers %s, clients %s", n.PeerAddr, n.ClientAddr)})
	switch {
	case old == nil:
		d.notifyByRight(fax.MayAdminister, nil, fax.Event{Kind: fax.EventJoined, Node: n.Name, At: c.Node.Joined,
			Text: fmt.Sprintf("it serves clients at %s", n.ClientAddr)})
	case n.Leaving && !old.Leaving:
		d.notifyByRight(fax.MayAdminister, nil, fax.Event{Kind: fax.EventLeaving, Node: n.Name, At: c.Node.Joined})
	}
	return nil, nil
}

// checkIdentity returns an error if old, the member registered under name, has a different
// key, or if either fingerprint was revoked.
func (d *delta) checkIdentity(old *fax.Node, name, fingerprint, nextFingerprint string) error {
	if old != nil && fingerprint != old.Fingerprint && fingerprint != old.Next {
		return fax.Errorf(fax.Conflict, "the name %q belongs to another node; choose another name, or remove that node first", name)
	}
	if d.has(inRemoved, fingerprint) || nextFingerprint != "" && d.has(inRemoved, nextFingerprint) {
		return fax.Errorf(fax.NotAllowed, "node %q was removed from the cluster and its certificate is revoked; join again in a new directory", name)
	}
	return nil
}

func (c PutDialRule) apply(d *delta) (*fax.Job, error) {
	rule := c.Rule
	if rule.Prefix != "" {
		if err := fax.CheckNumber(rule.Prefix); err != nil {
			return nil, err
		}
	}
	if load[fax.Node](d, inNodes, rule.Node) == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no node %q for the dial rule", rule.Node)
	}
	rule.Prefix = fax.Digits(rule.Prefix)
	old := load[fax.DialRule](d, inRules, ruleKey(rule.Prefix))
	switch {
	case old != nil && *old == rule:
		return nil, nil
	case old == nil && d.size(inRules, "") >= MaxRules:
		return nil, fax.Errorf(fax.Busy, "the limit of %d dial rules is reached; remove some", MaxRules)
	}
	d.store(inRules, ruleKey(rule.Prefix), rule)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-dial-rule", Object: rule.Prefix, Detail: rule.Node})
	return nil, nil
}

func (c DropDialRule) apply(d *delta) (*fax.Job, error) {
	prefix := fax.Digits(c.Prefix)
	if load[fax.DialRule](d, inRules, ruleKey(prefix)) == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no dial rule for %.80q", c.Prefix)
	}
	d.delete(inRules, ruleKey(prefix))
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-dial-rule", Object: prefix})
	return nil, nil
}

func (c PutRoute) apply(d *delta) (*fax.Job, error) {
	route := c.Route
	for _, number := range []string{route.Number, route.Caller} {
		if number == "" {
			continue
		}
		if err := fax.CheckNumber(number); err != nil {
			return nil, err
		}
	}
	if len(route.Accounts) > fax.MaxAssign {
		return nil, fax.Errorf(fax.TooLarge, "a route names %d accounts; at most %d are allowed", len(route.Accounts), fax.MaxAssign)
	}
	route.Number, route.Caller = fax.Digits(route.Number), fax.Digits(route.Caller)
	found, missing := d.lookupAccounts(route.Accounts)
	if missing != "" {
		return nil, fax.Errorf(fax.NotFound, "there is no account %q for the route", missing)
	}
	accounts := namesOf(found)
	route.Accounts = accounts
	old := load[fax.Route](d, inRoutes, routeKey(route))
	what := "set-route"
	switch {
	case old == nil && len(accounts) == 0:
		return nil, nil
	case len(accounts) == 0:
		what = "drop-route"
		d.delete(inRoutes, routeKey(route))
	case old == nil && d.size(inRoutes, "") >= MaxRules:
		return nil, fax.Errorf(fax.Busy, "the limit of %d routes is reached; remove some", MaxRules)
	case old != nil && route.Unconfirmed && !old.Unconfirmed: // an import never undoes a confirmation
		return nil, nil
	case old != nil && slices.Equal(old.Accounts, accounts) && old.Owned == route.Owned && old.Unconfirmed == route.Unconfirmed:
		return nil, nil
	default:
		d.store(inRoutes, routeKey(route), route)
	}
	d.record(stamp{c.By, c.Node, c.At}.entry(what, route.Number, ofCaller(route)+list(accounts)), found...)
	return nil, nil
}

// routeKey returns a route's key: the called number, followed by the caller if set.
func routeKey(r fax.Route) string {
	if r.Caller == "" {
		return ruleKey(r.Number)
	}
	return ruleKey(r.Number) + "<" + r.Caller
}

func ofCaller(r fax.Route) string {
	if r.Caller == "" {
		return ""
	}
	return "from " + r.Caller + " for "
}

// ruleKey returns the bbolt key for a telephone number. It adds a prefix, because the
// number may be empty and a key may not.
func ruleKey(number string) string { return "=" + number }

func checkDigest(what, s string) error {
	if raw, err := hex.DecodeString(s); err != nil || len(raw) != 32 || hex.EncodeToString(raw) != s {
		return fax.Errorf(fax.Invalid, "the %s %.80q is not a SHA-256 in lower-case hex", what, s)
	}
	return nil
}

// MaxRemoved is the maximum number of stored revocations. Beyond it, the oldest is dropped.
const MaxRemoved = 10_000

// Removed is a node that was removed from the cluster. Its certificate is revoked, so it
// can neither connect nor join again.
type Removed struct {
	Name        string     `msgpack:"n" json:"name"`
	Fingerprint string     `msgpack:"f" json:"fingerprint"`
	PeerAddr    string     `msgpack:"p" json:"peer_addr"` // last known address
	At          fax.Millis `msgpack:"t" json:"at"`
	By          string     `msgpack:"b" json:"by"`
	// Era is the number of the quorum recovery that removed the node, or 0 for a normal
	// removal.
	Era uint64 `msgpack:"e" json:"era"`
	// Merged is the time up to which the node had merged its changes, or 0; see ConfirmMerged.
	Merged fax.Millis `msgpack:"m,omitempty" json:"-"`

	// For Ledger.Origin; zero before Revision8.
	Site        string       `msgpack:"s,omitempty" json:"-"`
	Location    fax.Location `msgpack:"l,omitempty" json:"-"`
	OwnLocation bool         `msgpack:"o,omitempty" json:"-"` // another server of the site had a different one
}

func (c DropNode) apply(d *delta) (*fax.Job, error) {
	old := load[fax.Node](d, inNodes, c.Name)
	if old == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no node %q", c.Name)
	}
	if len(all[fax.Node](d, inNodes)) == 1 {
		return nil, fax.Errorf(fax.Conflict, "%q is the last node of the cluster and cannot be removed", c.Name)
	}
	if c.Hold {
		d.holdPossiblySent(c.Name, c.By, c.At)
	}
	rules := d.dropNode(*old, c.By, c.At, 0)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Name), Node: c.Name, What: "drop-node", Object: c.Name,
		Detail: fmt.Sprintf("%d dial rules with it", rules)})
	return nil, nil
}

// RecoverWith is like Recover, but the nodes in Keep remain members too.
type RecoverWith struct {
	Recover `msgpack:",inline"`
	Keep    []string `msgpack:"k"`
}

func (c Recover) apply(d *delta) (*fax.Job, error) { return RecoverWith{Recover: c}.apply(d) }

func (c RecoverWith) apply(d *delta) (*fax.Job, error) {
	if load[fax.Node](d, inNodes, c.Survivor) == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no node %q to recover the cluster on", c.Survivor)
	}
	era := d.number(inMeta, keyEra) + 1
	d.put(inMeta, keyEra, []byte(number64(era)))
	var gone []string
	for _, n := range all[fax.Node](d, inNodes) {
		if n.Name != c.Survivor && !slices.Contains(c.Keep, n.Name) {
			if c.Hold {
				d.holdPossiblySent(n.Name, c.Survivor, c.At)
			}
			d.dropNode(n, c.Survivor, c.At, era)
			gone = append(gone, n.Name)
		}
	}
	d.record(fax.Activity{At: c.At, Who: c.Survivor, Node: c.Survivor, What: "recover", Object: c.Survivor,
		Detail: fmt.Sprintf("the majority was lost; recovery %d goes on without %s", era, list(gone))})
	return nil, nil
}

// dropNode removes a member, revokes its certificate, releases its reserved jobs and deletes
// the dial rules that route calls to it. recovery is 0 for a normal removal. During a recovery
// from lost quorum, it is the sequence number of that recovery.
func (d *delta) dropNode(n fax.Node, actor string, at fax.Millis, recovery uint64) (deletedRules int) {
	return d.revoke(n, actor, at, recovery, true)
}

// revoke removes a member and revokes its certificate. Unless deleteRules is set, its dial
// rules remain for a new node with the same name.
func (d *delta) revoke(n fax.Node, actor string, at fax.Millis, recovery uint64, deleteRules bool) (deletedRules int) {
	for _, rule := range all[fax.DialRule](d, inRules) {
		if deleteRules && rule.Node == n.Name {
			d.delete(inRules, ruleKey(rule.Prefix))
			deletedRules++
		}
	}
	d.release(n.Name, 0)
	d.stopWaitingFor(n.Name, at)
	d.failPrints(n.Name, at)
	d.releaseDeliveries(n.Name, at)
	d.delete(inNodes, n.Name)
	d.delete(inOffices, n.Name)
	d.setTrunkLines(n.Name, nil)
	text := "removed by " + actor
	if recovery != 0 {
		text = "given up by the recovery at " + actor
	}
	d.notifyByRight(fax.MayAdminister, nil, fax.Event{Kind: fax.EventLeft, Node: n.Name, At: at, Text: clip(text, fax.MaxReason)})
	d.requestRotation()
	d.voidTrust(at)
	d.revokeTokensOf(n.Name, actor, at)
	r := Removed{Name: n.Name, PeerAddr: n.PeerAddr, At: at, By: actor, Era: recovery, Merged: d.takeConfirmation(n.Name)}
	if d.usesRevision8() {
		r.Site, r.Location = n.Site, n.Location
		r.OwnLocation = len(locationsAt(n.Site, append(all[fax.Node](d, inNodes), n))) > 1
	}
	revoked := []Removed{}
	for _, fingerprint := range []string{n.Fingerprint, n.Next, n.Was} {
		r.Fingerprint = fingerprint
		if fingerprint == n.Was {
			r.PeerAddr = "" // the node no longer presents its previous certificate
		}
		if fingerprint != "" {
			revoked = append(revoked, r)
		}
	}
	removed := all[Removed](d, inRemoved)
	slices.SortStableFunc(removed, func(a, b Removed) int { return cmp.Compare(a.At, b.At) })
	for _, first := range removed[:max(0, len(removed)+len(revoked)-MaxRemoved)] {
		d.delete(inRemoved, first.Fingerprint)
	}
	for _, r := range revoked {
		d.store(inRemoved, r.Fingerprint, r)
	}
	return deletedRules
}

// Removed returns the removed nodes in unspecified order.
func (l *Ledger) Removed() ([]Removed, error) { return readAll[Removed](l, inRemoved) }

// Revoked reports whether a certificate belongs to a removed node.
func (l *Ledger) Revoked(fingerprint string) (bool, error) {
	_, err := read[Removed](l, inRemoved, fingerprint, "removed node", fingerprint)
	if fax.KindOf(err) == fax.NotFound && err != nil {
		return false, nil
	}
	return err == nil, err
}
