package ledger

import (
	"crypto/sha256"
	"crypto/subtle"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// The chain hash shows that two nodes applied the same entries. The state digest shows that the
// entries had the same effect. It covers the head of the activity chain, and the set of keys in
// digestedBuckets: which accounts, rules and faxes exist, the state of each job, and who has which
// fax in which list. It omits values, whose encoding may differ between releases without harm.
//
// The digest depends on the state alone, so it does not matter whether a node got there by the
// log, a snapshot or an older release. The digest of the keys is updated with each write and
// stored with each batch. If an older release has applied entries since, Open computes it anew.

// keyKeyDigest, in inMeta, holds a u64 log index and the keyDigest at that index.
const keyKeyDigest = "keys1"

// digestedBuckets are the buckets whose keys every release must agree on. Changing the list or
// a key layout needs a new keyKeyDigest and a new field in position.Position.
var digestedBuckets = []bucket{inAccounts, inGroups, inDepartments, inMembers, inAPITokens, inNodes, inSettings, inPolicy,
	inBlocked, inPlan, inRoutes, inRouting, inWebhooks, inBooks, inJobs, inQueue, inReceived, inDrawers, inComments, inDrafts, inHolds}

// keyDigest is the XOR of the hashes of a set of keys. The zero value is the empty set.
type keyDigest [sha256.Size]byte

// toggle adds a key to the set, or removes it.
func (k *keyDigest) toggle(in bucket, key []byte) {
	sum := sha256.Sum256(slices.Concat([]byte(in), []byte{0}, key))
	subtle.XORBytes(k[:], k[:], sum[:])
}

// note updates k for a write that is about to be made. k may be nil.
func (k *keyDigest) note(st state, in bucket, key, value []byte) {
	if k != nil && slices.Contains(digestedBuckets, in) && (st.committed(in, key) == nil) != (value == nil) {
		k.toggle(in, key)
	}
}

// save stores k as the digest at the log index applied. k may be nil.
func (k *keyDigest) save(st state, applied uint64) error {
	if k == nil {
		return nil
	}
	return st.put(inMeta, []byte(keyKeyDigest), append([]byte(number64(applied)), k[:]...))
}

// clone returns a copy of k, which may be nil.
func (k *keyDigest) clone() *keyDigest {
	if k == nil {
		return nil
	}
	return new(*k)
}

// loadKeyDigest returns the digest of the keys at the log index applied.
func loadKeyDigest(st state, applied uint64) *keyDigest {
	if v := st.get(inMeta, []byte(keyKeyDigest)); len(v) == 8+sha256.Size && numberOr0(v[:8]) == applied {
		return new(keyDigest(v[8:]))
	}
	return scanKeyDigest(st)
}

func scanKeyDigest(st state) *keyDigest {
	k := new(keyDigest)
	for _, in := range digestedBuckets {
		c := st.cursor(in)
		for key, _ := c.Seek(nil); key != nil; key, _ = c.Next() {
			k.toggle(in, key)
		}
	}
	return k
}

// stateDigest combines k with the head of the activity chain. It returns zero if k is nil.
func (k *keyDigest) stateDigest(st state) (digest [sha256.Size]byte) {
	if k == nil {
		return digest
	}
	return sha256.Sum256(slices.Concat(k[:], st.get(inMeta, []byte(keyActivity))))
}

// openStateDigest sets l.keys for the newly opened st, and returns the state digest. A damaged
// file has neither, and still opens, so that the readable parts can be saved.
func (l *Ledger) openStateDigest(st state, applied uint64) (digest [sha256.Size]byte) {
	if err := durable.Intact(func() error {
		l.keys = loadKeyDigest(st, applied)
		digest = l.keys.stateDigest(st)
		return nil
	}); err != nil {
		l.keys = nil
		l.log.Warn("cannot compute the digest of the ledger; its state is not compared with other nodes", "err", err)
	}
	return digest
}

// StateAt returns the digest of the committed state at a recent log index. Nodes with the same
// chain hash at an index must have the same digest. ok is false if the digest is not known; see
// ChainAt.
func (l *Ledger) StateAt(index uint64) (digest [32]byte, ok bool) {
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	p := l.history[index%historyLength]
	return p.state, p.applied == index && p.state != [32]byte{}
}
