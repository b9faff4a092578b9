package objectstore

import (
	"bytes"
	"context"
	"encoding/hex"
	"path"
	"slices"
	"strings"
)

// Limits of one Listing, which keep it below 30 MB.
const maxListed, maxForeign = 1 << 19, 10_000

// Listing is a part of a folder's objects. Names cannot be turned into hashes, so the caller claims
// all the documents that it knows in each part.
type Listing struct {
	folder      Folder
	after, last string // the range of names that this part covers
	objects     []listed
	foreign     []string // names that no document can have
}

type listed struct {
	id                [32]byte
	readable, claimed bool
}

// List passes the folder's objects to use, in parts. It omits markers, whose names are capitals.
func (f Folder) List(ctx context.Context, use func(*Listing) error) error {
	l := &Listing{folder: f, objects: make([]listed, 0, maxListed)} // growing it would triple the peak
	flush := func(last string) error {
		slices.SortFunc(l.objects, func(a, b listed) int { return bytes.Compare(a.id[:], b.id[:]) }) // not every store sorts
		l.last = last
		defer func() { l.after, l.objects, l.foreign = last, l.objects[:0], nil }()
		return use(l)
	}
	err := f.Bucket.List(ctx, f.Name+"/", func(name string, readable bool) error {
		if id, _ := hex.DecodeString(path.Base(name)); len(id) == 32 && f.pathOf(id) == name {
			l.objects = append(l.objects, listed{id: [32]byte(id), readable: readable})
		} else if !strings.HasSuffix(name, "/") && strings.TrimRight(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != f.Name+"/" {
			l.foreign = append(l.foreign, name)
		}
		if len(l.objects) < maxListed && len(l.foreign) < maxForeign {
			return nil
		}
		return flush(name)
	})
	if err != nil {
		return err
	}
	return flush("\xff")
}

// Claim accounts for a document's object. found is true for the first claim of a listed object, and
// missing if this part should have a readable object but has none.
func (l *Listing) Claim(hash string) (found, missing bool) {
	id := l.folder.derive("name", hash)
	i, ok := slices.BinarySearchFunc(l.objects, id, func(o listed, id []byte) int { return bytes.Compare(o.id[:], id) })
	if !ok {
		name := l.folder.pathOf(id)
		return false, l.after < name && name <= l.last
	}
	o := &l.objects[i]
	found, o.claimed = !o.claimed, true
	return found, !o.readable
}

// Unclaimed yields the names of the objects that nobody has claimed.
func (l *Listing) Unclaimed(yield func(string) bool) {
	for i := range l.objects {
		if o := &l.objects[i]; !o.claimed && !yield(l.folder.pathOf(o.id[:])) {
			return
		}
	}
	slices.Values(l.foreign)(yield)
}
