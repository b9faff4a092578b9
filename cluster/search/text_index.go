package search

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// maxMerged limits the bytes of a merged text file, and so the cost of removing a text from it.
const maxMerged = 16 << 20

// textSuffix ends the names of text files, which are numbered in the order of their creation. It
// changes whenever the terms or captions do: a release deletes the files of others, and indexes their texts again.
const textSuffix = ".v3.idx"

// TextKey identifies the text of a fax. It is 0 for a fax without text.
type TextKey uint64

// TextKeyOf returns the key of the text that is stored in the document with the given hash.
func TextKeyOf(hash string) TextKey {
	key, _ := strconv.ParseUint(hash[:min(len(hash), textKeyLen)], 16, 64)
	return TextKey(key)
}

// textKeyLen is the length of a TextKey in hexadecimal.
const textKeyLen = 16

// Sealer encrypts and decrypts small secrets with the node's key.
type Sealer interface {
	Sealed(plaintext []byte) ([]byte, error)
	Opened(data []byte) ([]byte, error)
}

// TextIndex is an inverted index of the words on fax pages, in encrypted files. Only their
// directories are in memory. The index knows no rights: it only tells an Index which of the faxes in
// a user's lists contain a word. It is derived data, so a damaged file is dropped and indexed again.
//
// Searches may run concurrently with each other and with one caller of the other methods.
type TextIndex struct {
	dir    string
	sealer Sealer
	last   uint64 // number of the newest file

	found      []os.DirEntry // the files at the start
	loaded     sync.Once
	unreadable []string // files that load could not delete

	complete atomic.Bool

	mu    sync.RWMutex
	files []*textFile
	// ordinals numbers the texts, so that the result of a lookup is a bit set. Merging files keeps
	// the numbers, and none is used twice.
	ordinals map[TextKey]uint32
	homes    []*textFile // by ordinal: a file that has the text
}

// OpenTextIndex opens or creates the index in dir. Its files are read at the first use, so that a
// large index does not delay a node's start. Those that cannot be read are then deleted.
func OpenTextIndex(dir string, s Sealer) (*TextIndex, error) {
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	return &TextIndex{dir: dir, sealer: s, found: entries, ordinals: map[TextKey]uint32{}}, err
}

// load reads the files once. Every use of the index waits for it.
func (x *TextIndex) load() {
	x.loaded.Do(func() {
		for _, e := range x.found {
			path := filepath.Join(x.dir, e.Name())
			number, nameErr := strconv.ParseUint(strings.TrimSuffix(e.Name(), textSuffix), 16, 64)
			if nameErr == nil {
				x.last = number
			}
			if f, openErr := openTextFile(path, x.sealer); nameErr == nil && openErr == nil {
				x.insertLocked(len(x.files), f)
			} else if disk.Remove(path) != nil {
				x.unreadable = append(x.unreadable, path)
			}
		}
	})
}

func (x *TextIndex) insertLocked(at int, f *textFile) {
	for _, key := range f.keys {
		if _, ok := x.ordinals[key]; !ok { // after a crash, a text may be in a merged file and in its source
			x.ordinals[key] = uint32(len(x.homes))
			x.homes = append(x.homes, nil)
		}
		x.homes[x.ordinals[key]] = f
		f.ordinals = append(f.ordinals, x.ordinals[key])
	}
	x.files = slices.Insert(x.files, at, f)
}

// SetComplete records whether the index has every text that belongs in it. Initially it has not.
func (x *TextIndex) SetComplete(complete bool) { x.complete.Store(complete) }

// Incomplete reports whether searches may miss words on the pages of some faxes. x may be nil.
func (x *TextIndex) Incomplete() bool { return x != nil && !x.complete.Load() }

// Keys returns the set of indexed texts.
func (x *TextIndex) Keys() map[TextKey]bool {
	x.load()
	keys := make(map[TextKey]bool, len(x.ordinals))
	for key := range x.ordinals {
		keys[key] = true
	}
	return keys
}

// Has reports whether a text is indexed.
func (x *TextIndex) Has(key TextKey) bool {
	x.load()
	_, ok := x.ordinals[key]
	return ok
}

// Add indexes texts, each given as its words in reading order.
func (x *TextIndex) Add(texts map[TextKey][]string) error {
	joined := make(map[TextKey]Text, len(texts))
	for key, words := range texts {
		joined[key] = Text(strings.Join(words, " "))
	}
	return x.AddTexts(joined)
}

// AddTexts indexes texts.
func (x *TextIndex) AddTexts(texts map[TextKey]Text) error {
	x.load()
	keys := slices.Sorted(maps.Keys(texts))
	if len(keys) == 0 {
		return nil
	}
	postings := map[string]*[]uint32{}
	for i, key := range keys {
		c := texts[key].Caption()
		if c.Person != "" {
			postings[captionPrefix(key)+c.Person+"\n"+c.Heading] = &[]uint32{uint32(i)}
		}
		eachTerm(texts[key].Words(), func(term []byte, _ []int) {
			if list := postings[string(term)]; list == nil {
				postings[string(term)] = &[]uint32{uint32(i)}
			} else if (*list)[len(*list)-1] != uint32(i) {
				*list = append(*list, uint32(i))
			}
		})
	}
	b, err := newFileBuilder(keys)
	if err != nil {
		return err
	}
	for _, term := range slices.Sorted(maps.Keys(postings)) {
		b.add([]byte(term), *postings[term])
	}
	err = x.replace(len(x.files), len(x.files), b, nil)
	// Merge the newest files while they are of similar size, so that there are few small ones.
	from, size := len(x.files), int64(0)
	for from > 0 && (size == 0 || x.files[from-1].size <= min(2*size, maxMerged-size)) {
		from--
		size += x.files[from].size
	}
	if err != nil || from == len(x.files)-1 {
		return err
	}
	return x.rewrite(from, len(x.files), nil)
}

// Remove rewrites the files that hold any of the texts, so that nothing of them stays.
func (x *TextIndex) Remove(keys map[TextKey]bool) error {
	x.load()
	for i := len(x.files) - 1; i >= 0 && len(keys) > 0; i-- {
		if slices.ContainsFunc(x.files[i].keys, func(k TextKey) bool { return keys[k] }) {
			if err := x.rewrite(i, i+1, keys); err != nil {
				return err
			}
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for key := range keys {
		x.forgetLocked(key)
	}
	return nil
}

func (x *TextIndex) forgetLocked(key TextKey) {
	if n, ok := x.ordinals[key]; ok {
		x.homes[n] = nil
		delete(x.ordinals, key)
	}
}

// DropDamaged deletes the files that have proved to be damaged, and reports whether there were any.
// Their texts must be added again.
func (x *TextIndex) DropDamaged() (dropped bool, err error) {
	x.load()
	for ; len(x.unreadable) > 0; x.unreadable = x.unreadable[1:] {
		if err := disk.Remove(x.unreadable[0]); err != nil && !errors.Is(err, os.ErrNotExist) {
			return false, err
		}
	}
	for i := len(x.files) - 1; i >= 0 && err == nil; i-- {
		if f := x.files[i]; f.damaged.Load() {
			dropped, err = true, x.replace(i, i+1, nil, f.keys)
		}
	}
	return dropped, err
}

// rewrite merges x.files[from:to] into one file without the texts in omit.
func (x *TextIndex) rewrite(from, to int, omit map[TextKey]bool) error {
	b, err := mergeFiles(x.files[from:to], omit)
	if err != nil {
		return err
	}
	return x.replace(from, to, b, nil)
}

// replace writes the file in b, if any, deletes x.files[from:to], and forgets the texts in lost.
func (x *TextIndex) replace(from, to int, b *fileBuilder, lost []TextKey) (err error) {
	var f *textFile
	if b != nil {
		x.last++
		path := filepath.Join(x.dir, fmt.Sprintf("%016x%s", x.last, textSuffix))
		data, err := b.finish(x.sealer)
		if err == nil {
			err = durable.WriteFile(path, data, 0o600)
		}
		if err == nil {
			f, err = openTextFile(path, x.sealer)
		}
		if err != nil {
			_ = disk.Remove(path) // it rarely exists
			return err
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if f != nil {
		x.insertLocked(to, f)
	}
	for i := to - 1; i >= from; i-- {
		if err := disk.Remove(x.files[i].path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err // the file stays listed, so that Remove still reaches its texts
		}
		x.files = slices.Delete(x.files, i, i+1)
	}
	for _, key := range lost {
		x.forgetLocked(key)
	}
	return nil
}
