package storage

import (
	"bytes"
)

// Cursor iterates over the keys of a bucket in a base layer, merged with the tagged changes in
// the layer over it. With an overlay it does not support Schema.Counters. A nil key marks the
// end. Returned slices are valid until the transaction ends.
type Cursor struct {
	base, over layerCursor // over is nil if there are no changes
	at         []byte      // current key; nil before the first call

	direction int // of the last move: 1 or -1
	// The records at which the layers stand: their first ones from at in that direction.
	baseKey, baseVal, overKey, overVal []byte
}

// layerCursor iterates over one layer: the file, the memtable or an overlay.
type layerCursor interface {
	Seek(key []byte) (k, v []byte)
	Next() (k, v []byte)
	Prev() (k, v []byte)
	Last() (k, v []byte)
}

// Cursor returns a cursor for a bucket.
func (t Tx) Cursor(in string) *Cursor {
	c := &Cursor{base: committedCursor(t.base, in)}
	if root := t.recent.tree(in); root != nil {
		c.over = &treeCursor{root: root}
	}
	if t.over != nil {
		c = &Cursor{base: c, over: t.over.Bucket([]byte(in)).Cursor()}
	}
	return c
}

func (c *Cursor) Seek(key []byte) (k, v []byte) {
	if c.over == nil {
		return c.base.Seek(key)
	}
	return c.place(1, func(l layerCursor) (k, v []byte) { return l.Seek(key) })
}

func (c *Cursor) Next() (k, v []byte) {
	switch {
	case c.over == nil:
		return c.base.Next()
	case c.at == nil:
		return nil, nil
	case c.direction < 0:
		return c.place(1, func(l layerCursor) (k, v []byte) { return after(l, c.at) })
	}
	c.pass(c.at)
	return c.merge()
}

func (c *Cursor) Prev() (k, v []byte) {
	switch {
	case c.over == nil:
		return c.base.Prev()
	case c.at == nil: // past the end
		return c.Last()
	case c.direction > 0:
		return c.place(-1, func(l layerCursor) (k, v []byte) { return before(l, c.at) })
	}
	c.pass(c.at)
	return c.merge()
}

func (c *Cursor) Last() (k, v []byte) {
	if c.over == nil {
		return c.base.Last()
	}
	return c.place(-1, layerCursor.Last)
}

// Before moves to the last record whose key is less than key.
func (c *Cursor) Before(key []byte) (k, v []byte) { return before(c, key) }

// place positions both layers with move, and returns the first record in the given direction.
func (c *Cursor) place(direction int, move func(layerCursor) (k, v []byte)) (k, v []byte) {
	c.direction = direction
	c.baseKey, c.baseVal = move(c.base)
	c.overKey, c.overVal = move(c.over)
	return c.merge()
}

// pass advances the layers that stand at key.
func (c *Cursor) pass(key []byte) {
	step := layerCursor.Next
	if c.direction < 0 {
		step = layerCursor.Prev
	}
	if bytes.Equal(c.baseKey, key) {
		c.baseKey, c.baseVal = step(c.base)
	}
	if bytes.Equal(c.overKey, key) {
		c.overKey, c.overVal = step(c.over)
	}
}

// merge moves the cursor to the record of the layer that comes first. The upper layer wins a
// tie. Deleted keys are skipped.
func (c *Cursor) merge() (k, v []byte) {
	for {
		switch {
		case c.overKey == nil || c.baseKey != nil && c.direction*bytes.Compare(c.baseKey, c.overKey) < 0:
			c.at = c.baseKey
			return c.baseKey, c.baseVal
		case c.overVal[0] == overValue:
			c.at = c.overKey
			return c.overKey, c.overVal[1:]
		}
		c.pass(c.overKey)
	}
}

func after(c layerCursor, key []byte) (k, v []byte) {
	k, v = c.Seek(key)
	if bytes.Equal(k, key) {
		return c.Next()
	}
	return k, v
}

func before(c layerCursor, key []byte) (k, v []byte) {
	if k, _ := c.Seek(key); k == nil {
		return c.Last()
	}
	return c.Prev()
}
