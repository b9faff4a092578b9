package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"

	"go.etcd.io/bbolt"
)

// memtable holds the committed writes that may not be in the ledger's file yet. Once it is
// published it is immutable, so readers need no lock. Each batch changes a copy that shares
// the unchanged nodes.
type memtable struct {
	version  uint32 // counts the batches
	trees    map[string]*treeNode
	flushing bool // an earlier version is being stored, so the file may gain its keys

	record []byte // the writes of this version, for the write-ahead log; see replay
}

// treeNode is a node of a treap: a search tree by key, and a heap by priority.
type treeNode struct {
	key      []byte
	value    []byte // starts with overGone or overValue
	child    [2]*treeNode
	priority uint32 // random; it affects only the shape
	version  uint32 // of the memtable that may change the node in place; no child's is greater
	written  uint32 // version of the memtable that set the value
}

// edit returns a writable copy of m, which may be nil.
func (m *memtable) edit() *memtable {
	if m == nil {
		return &memtable{version: 1, trees: map[string]*treeNode{}}
	}
	return &memtable{version: m.version + 1, trees: maps.Clone(m.trees), record: make([]byte, 0, 4<<10)}
}

// isIn reports whether the file, as tx sees it, has all of m's batches.
func (m *memtable) isIn(tx *bbolt.Tx) bool {
	key := []byte(keyApplied)
	return Number(stored(tx, inMeta, key)) >= Number(untagged(m.trees[inMeta].get(key)))
}

// tree returns the root for a bucket, or nil. m may be nil.
func (m *memtable) tree(in string) *treeNode {
	if m == nil {
		return nil
	}
	return m.trees[in]
}

// put writes a value; nil deletes the key. A deleted key that is not in the file leaves no
// marker, because cursors would have to skip one for every short-lived key.
func (m *memtable) put(tx *bbolt.Tx, in string, key, value []byte) error {
	if value != nil && (len(key) == 0 || len(key) > bbolt.MaxKeySize) {
		return errors.New("the key is empty or too long") // the file would reject it too late
	}
	both := append(make([]byte, 0, len(key)+1+len(value)), key...)
	if value == nil {
		both = append(both, overGone)
	} else {
		both = append(append(both, overValue), value...)
	}
	key, tagged := both[:len(key):len(key)], both[len(key):]
	for _, field := range [...][]byte{[]byte(in), key, tagged} {
		m.record = append(binary.AppendUvarint(m.record, uint64(len(field))), field...)
	}
	if value == nil && !m.flushing && stored(tx, in, key) == nil {
		m.trees[in] = m.remove(m.trees[in], key)
	} else {
		m.trees[in] = m.insert(m.trees[in], key, tagged)
	}
	return nil
}

// replay repeats the writes in a record of the write-ahead log. Each is a bucket name, a key
// and a tagged value, all preceded by their lengths as varints.
func (m *memtable) replay(record []byte) error {
	for len(record) > 0 {
		var fields [3][]byte
		for i := range fields {
			n, size := binary.Uvarint(record)
			if size <= 0 || n > uint64(len(record)-size) || n == 0 && i != 1 {
				return errors.New("malformed record")
			}
			end := size + int(n)
			fields[i], record = record[size:end:end], record[end:]
		}
		in := string(fields[0])
		m.trees[in] = m.insert(m.trees[in], fields[1], fields[2])
	}
	return nil
}

// writeTo stores the writes of the versions after the given one in the file.
func (m *memtable) writeTo(tx *bbolt.Tx, after uint32) error {
	for _, in := range slices.Sorted(maps.Keys(m.trees)) {
		if _, err := tx.CreateBucketIfNotExists([]byte(in)); err != nil { // a later release may have written the log
			return err
		}
		if err := m.trees[in].writeTo(tx, in, after); err != nil {
			return err
		}
	}
	return nil
}

func (n *treeNode) writeTo(tx *bbolt.Tx, in string, after uint32) error {
	for ; n != nil && n.version > after; n = n.child[1] {
		err := n.child[0].writeTo(tx, in, after)
		if err == nil && n.written > after {
			err = store(tx, in, n.key, untagged(n.value))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// own returns n, or a copy if an earlier version shares n.
func (m *memtable) own(n *treeNode) *treeNode {
	if n.version != m.version {
		n = new(*n)
		n.version = m.version
	}
	return n
}

// insert returns the tree n with a new value for key.
func (m *memtable) insert(n *treeNode, key, value []byte) *treeNode {
	if n == nil {
		return &treeNode{key: key, value: value, priority: rand.Uint32(), version: m.version, written: m.version}
	}
	n = m.own(n)
	order := bytes.Compare(key, n.key)
	if order == 0 {
		n.value, n.written = value, m.version
		return n
	}
	side := max(order, 0)
	child := m.insert(n.child[side], key, value)
	if child.priority > n.priority { // rotate
		n.child[side], child.child[1-side] = child.child[1-side], n
		return child
	}
	n.child[side] = child
	return n
}

// remove returns the tree n without key.
func (m *memtable) remove(n *treeNode, key []byte) *treeNode {
	if n == nil {
		return nil
	}
	order := bytes.Compare(key, n.key)
	if order == 0 {
		return m.join(n.child[0], n.child[1])
	}
	n = m.own(n)
	n.child[max(order, 0)] = m.remove(n.child[max(order, 0)], key)
	return n
}

// join returns one tree with the keys of low and the greater keys of high.
func (m *memtable) join(low, high *treeNode) *treeNode {
	switch {
	case low == nil:
		return high
	case high == nil:
		return low
	case low.priority > high.priority:
		low = m.own(low)
		low.child[1] = m.join(low.child[1], high)
		return low
	}
	high = m.own(high)
	high.child[0] = m.join(low, high.child[0])
	return high
}

// get returns the tagged value of key, or nil.
func (n *treeNode) get(key []byte) []byte {
	for n != nil {
		order := bytes.Compare(key, n.key)
		if order == 0 {
			return n.value
		}
		n = n.child[max(order, 0)]
	}
	return nil
}

// treeCursor is a layerCursor for a tree. It returns tagged values.
type treeCursor struct {
	root *treeNode
	at   []byte // current key; nil past the end
}

// find moves to the first key for which match is true. match must be false for all keys before
// that one, and true for all after it. With side 1, the order is reversed.
func (c *treeCursor) find(side int, match func(key []byte) bool) (k, v []byte) {
	for n := c.root; n != nil; {
		if match(n.key) {
			k, v, n = n.key, n.value, n.child[side]
		} else {
			n = n.child[1-side]
		}
	}
	c.at = k
	return k, v
}

func (c *treeCursor) Seek(key []byte) (k, v []byte) {
	return c.find(0, func(k []byte) bool { return bytes.Compare(k, key) >= 0 })
}

func (c *treeCursor) Next() (k, v []byte) {
	return c.find(0, func(k []byte) bool { return c.at != nil && bytes.Compare(k, c.at) > 0 })
}

func (c *treeCursor) Prev() (k, v []byte) {
	return c.find(1, func(k []byte) bool { return c.at == nil || bytes.Compare(k, c.at) < 0 })
}

func (c *treeCursor) Last() (k, v []byte) { return c.find(1, func([]byte) bool { return true }) }
