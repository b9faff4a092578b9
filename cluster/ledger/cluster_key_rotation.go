package ledger

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Turn is a step of a key rotation. The ledger stores a salt for each key, never the key.
// Members derive the key from the salt and a secret that they received on joining. A
// removed node sees no new salts, so it cannot learn new keys.
type Turn int

// The steps of a rotation, in order. Each is taken after all reachable members have
// completed the previous one.
const (
	AskTurn  Turn = iota + 1 // request a new key
	AddTurn                  // accept the new key for decryption
	UseTurn                  // encrypt with the new key
	DropTurn                 // discard the old key
)

// SaltLen is the length of a key's salt in bytes.
const SaltLen = 32

// GossipKey identifies a gossip encryption key.
type GossipKey struct {
	Serial uint64 `msgpack:"s" json:"serial"`
	Salt   []byte `msgpack:"x" json:"salt"` // empty for the cluster's initial key
}

// Ring is the gossip keyring: one key, or two during a rotation.
type Ring struct {
	Keys  []GossipKey `msgpack:"k" json:"keys"` // oldest first
	InUse uint64      `msgpack:"u" json:"in_use"`
	Asked bool        `msgpack:"a" json:"asked"` // a rotation has been requested
	Index uint64      `msgpack:"i" json:"index"` // log index of the last change
}

// Whole returns r or, if r is empty, a keyring with the cluster's initial gossip key.
func (r Ring) Whole() Ring {
	if len(r.Keys) == 0 {
		r.Keys = []GossipKey{{}}
	}
	return r
}

func (r Ring) indexOf(serial uint64) int {
	return slices.IndexFunc(r.Keys, func(k GossipKey) bool { return k.Serial == serial })
}

func (c TurnKeys) apply(d *delta) (*fax.Job, error) {
	r := d.ring()
	at, last := r.indexOf(c.Serial), r.Keys[len(r.Keys)-1].Serial
	var what string
	switch {
	case c.Turn == AskTurn:
		if r.Asked {
			return nil, nil
		}
		what, r.Asked = "ask-keys", true
	case c.Turn == AddTurn:
		if len(c.Salt) != SaltLen {
			return nil, fax.Errorf(fax.Invalid, "the salt of a gossip key must be %d bytes long, not %d", SaltLen, len(c.Salt))
		}
		if len(r.Keys) > 1 || c.Serial != last+1 {
			return nil, fax.Errorf(fax.Conflict, "gossip key %d cannot be added after key %d: it must be the next key, and the previous rotation must be complete", c.Serial, last)
		}
		what, r.Asked = "add-keys", false
		r.Keys = append(r.Keys, GossipKey{c.Serial, c.Salt})
	case c.Turn < AskTurn || c.Turn > DropTurn:
		return nil, fax.Errorf(fax.Invalid, "invalid key rotation step %d", c.Turn)
	case at < 0 || r.InUse == c.Serial || c.Turn == DropTurn && c.Serial > r.InUse:
		return nil, fax.Errorf(fax.Conflict, "gossip key %d cannot be used or dropped at this step of the rotation", c.Serial)
	case c.Turn == UseTurn:
		what, r.InUse = "use-keys", c.Serial
	default:
		what = "drop-keys"
		r.Keys = slices.Delete(r.Keys, at, at+1)
	}
	d.storeRing(r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: "gossip", Detail: fmt.Sprintf("key %d", c.Serial)})
	return nil, nil
}

func (d *delta) ring() Ring {
	r := load[Ring](d, inMeta, keyRing)
	if r == nil {
		r = &Ring{}
	}
	return r.Whole()
}

func (d *delta) storeRing(r Ring) {
	r.Index = d.index
	d.store(inMeta, keyRing, r)
}

// requestRotation requests a new gossip key, because a removed node knows the current ones.
func (d *delta) requestRotation() {
	if r := d.ring(); !r.Asked {
		r.Asked = true
		d.storeRing(r)
	}
}

// Ring returns the gossip keyring.
func (l *Ledger) Ring() (r Ring, err error) {
	return query(l.view, (*delta).ring)
}

// Limits on Trust.
const (
	MaxAuthority   = 4 << 10 // bytes of a CA certificate
	MaxGenerations = 16      // at one time; the oldest must be dropped before another is added
)

// Generation is one version of the session signing key and the cluster's CA key. The keys
// are not in the ledger: members derive them from Salt and the secrets that they received
// on joining. A removed node does not learn later salts.
type Generation struct {
	Serial    uint64     `msgpack:"s" json:"serial"`
	Salt      []byte     `msgpack:"x" json:"salt"`      // empty for the initial generation
	Authority []byte     `msgpack:"c" json:"authority"` // CA certificate, DER; empty for the initial generation
	Ended     fax.Millis `msgpack:"e" json:"ended"`     // when its successor came into use; 0 if not yet
	Void      bool       `msgpack:"v" json:"void"`      // compromised: a node that knew it was removed
	Voided    fax.Millis `msgpack:"t" json:"voided"`    // when Void was first set
}

// Trust lists the valid versions (generations) of the session signing key and CA.
type Trust struct {
	Generations []Generation `msgpack:"g" json:"generations"` // oldest first
	InUse       uint64       `msgpack:"u" json:"in_use"`
	Asked       bool         `msgpack:"a" json:"asked"` // a rotation has been requested
	Index       uint64       `msgpack:"i" json:"index"` // log index of the last change
}

// Whole returns t or, if no key rotation is recorded yet, a Trust with the initial session key
// and CA.
func (t Trust) Whole() Trust {
	if len(t.Generations) == 0 {
		t.Generations = []Generation{{}}
	}
	return t
}

// Newest returns the most recently added version of the session key and CA.
func (t Trust) Newest() Generation {
	t = t.Whole()
	return t.Generations[len(t.Generations)-1]
}

// Find returns the version of the session key and CA with the given serial number.
func (t Trust) Find(serial uint64) (Generation, bool) {
	all := t.Whole().Generations
	at := slices.IndexFunc(all, func(g Generation) bool { return g.Serial == serial })
	if at < 0 {
		return Generation{}, false
	}
	return all[at], true
}

func (c TurnTrust) apply(d *delta) (*fax.Job, error) {
	t := d.trust()
	newest := t.Newest().Serial
	var what string
	switch c.Turn {
	case AskTurn:
		if t.Asked {
			return nil, nil
		}
		what, t.Asked = "ask-trust", true
	case AddTurn:
		if len(c.Salt) != SaltLen || len(c.Authority) == 0 || len(c.Authority) > MaxAuthority {
			return nil, fax.Errorf(fax.Invalid, "a new session key and CA need a salt of %d bytes and a certificate of at most %d bytes", SaltLen, MaxAuthority)
		}
		if t.InUse != newest || c.Serial != newest+1 || len(t.Generations) >= MaxGenerations {
			return nil, fax.Errorf(fax.Conflict, "key generation %d cannot be added after generation %d (%d generations exist)", c.Serial, newest, len(t.Generations))
		}
		what, t.Asked = "add-trust", false
		t.Generations = append(t.Generations, Generation{Serial: c.Serial, Salt: c.Salt, Authority: c.Authority})
	case UseTurn:
		if t.InUse == newest || c.Serial != newest {
			return nil, fax.Errorf(fax.Conflict, "key generation %d cannot be used at this step of the rotation", c.Serial)
		}
		what, t.InUse = "use-trust", newest
		t.Generations[len(t.Generations)-2].Ended = max(c.At, 1)
	case DropTurn:
		if t.Generations[0].Serial != c.Serial || t.Generations[0].Ended == 0 {
			return nil, fax.Errorf(fax.Conflict, "key generation %d cannot be dropped at this step of the rotation", c.Serial)
		}
		what = "drop-trust"
		t.Generations = slices.Delete(t.Generations, 0, 1)
	default:
		return nil, fax.Errorf(fax.Invalid, "invalid key rotation step %d", c.Turn)
	}
	d.storeTrust(t)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: "trust", Detail: fmt.Sprintf("generation %d", c.Serial)})
	return nil, nil
}

func (d *delta) trust() Trust {
	t := load[Trust](d, inMeta, keyTrust)
	if t == nil {
		t = &Trust{}
	}
	return t.Whole()
}

func (d *delta) storeTrust(t Trust) {
	t.Index = d.index
	d.store(inMeta, keyTrust, t)
}

// voidTrust marks all session and CA keys as compromised after a node was removed, and
// requests new ones.
func (d *delta) voidTrust(at fax.Millis) {
	t := d.trust()
	t.Asked = true
	for i := range t.Generations {
		if g := &t.Generations[i]; !g.Void {
			g.Void, g.Voided = true, max(at, 1)
		}
	}
	d.storeTrust(t)
}

// Trust returns the valid versions of the session key and CA.
func (l *Ledger) Trust() (t Trust, err error) {
	return query(l.view, (*delta).trust)
}
