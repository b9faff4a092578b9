package search

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"math"
	"os"
	"slices"
	"sort"
	"sync/atomic"
)

// A text file is an immutable inverted index of some texts:
//
//	blocks     entries in the order of their terms; each is two fields: the term and its postings
//	directory  a field with the keys of the texts, then each block's first term (a field) and size
//	file key   encrypted by the node's Sealer
//	footer     the sizes of the directory and of the file key, as two uint32
//
// A field is a uvarint length and that many bytes. Postings are the ascending positions of texts in
// the directory, as uvarint differences. The blocks and the directory are encrypted with AES-GCM
// under the random file key, with their offsets as nonces.

const (
	blockSize  = 2 << 10 // a block ends with the entry that reaches this size
	footerSize = 8
)

var errDamaged = errors.New("the file is damaged")

// textFile is the directory of a text file.
type textFile struct {
	path     string
	size     int64
	cipher   cipher.AEAD
	keys     []TextKey
	ordinals []uint32 // by position in keys; see TextIndex.ordinals
	firsts   []string // the first term of each block
	offsets  []int64  // of each block, and of the end of the last one
	damaged  atomic.Bool
}

func newCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

func nonceAt(offset int64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 4, 12), uint64(offset))
}

func appendField(b, field []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(field))), field...)
}

// cutField splits off the first field of b, which must have been authenticated.
func cutField(b []byte) (field, rest []byte) {
	if len(b) > 0 && b[0] < 0x80 { // most fields are short
		return b[1 : 1+b[0]], b[1+b[0]:]
	}
	size, n := binary.Uvarint(b)
	return b[n : n+int(size)], b[n+int(size):]
}

// appendPostings decodes postings and appends their positions to list.
func appendPostings(list []uint32, postings []byte) []uint32 {
	for position := uint32(0); len(postings) > 0; {
		step, n := binary.Uvarint(postings)
		position, postings = position+uint32(step), postings[n:]
		list = append(list, position)
	}
	return list
}

// fileBuilder encodes a text file.
type fileBuilder struct {
	key                              []byte
	cipher                           cipher.AEAD
	file, block, directory, postings []byte
}

func newFileBuilder(keys []TextKey) (b *fileBuilder, err error) {
	b = &fileBuilder{key: make([]byte, 32)}
	rand.Read(b.key)
	var list []byte
	for _, k := range keys {
		list = binary.BigEndian.AppendUint64(list, uint64(k))
	}
	b.directory = appendField(nil, list)
	b.cipher, err = newCipher(b.key)
	return b, err
}

// add appends an entry. Terms and positions must ascend.
func (b *fileBuilder) add(term []byte, positions []uint32) {
	if len(b.block) == 0 {
		b.directory = appendField(b.directory, term)
	}
	b.postings = b.postings[:0]
	last := uint32(0)
	for _, p := range positions {
		b.postings, last = binary.AppendUvarint(b.postings, uint64(p-last)), p
	}
	if b.block = appendField(appendField(b.block, term), b.postings); len(b.block) >= blockSize {
		b.endBlock()
	}
}

func (b *fileBuilder) endBlock() {
	if len(b.block) > 0 {
		b.directory = binary.AppendUvarint(b.directory, uint64(b.encrypt(b.block)))
		b.block = b.block[:0]
	}
}

func (b *fileBuilder) encrypt(plain []byte) (size int) {
	b.file = append(b.file, b.cipher.Seal(nil, nonceAt(int64(len(b.file))), plain, nil)...)
	return len(plain) + b.cipher.Overhead()
}

func (b *fileBuilder) finish(s Sealer) ([]byte, error) {
	b.endBlock()
	size := b.encrypt(b.directory)
	key, err := s.Sealed(b.key)
	file := binary.BigEndian.AppendUint32(append(b.file, key...), uint32(size))
	return binary.BigEndian.AppendUint32(file, uint32(len(key))), err
}

// readAt reads a range of file, into buffer if that is large enough.
func readAt(file *os.File, from, to int64, buffer []byte) ([]byte, error) {
	if from < 0 {
		return nil, errDamaged
	}
	b := slices.Grow(buffer[:0], int(to-from))[:to-from]
	_, err := file.ReadAt(b, from)
	return b, err
}

func (f *textFile) decrypt(file *os.File, from, to int64, buffer []byte) ([]byte, error) {
	b, err := readAt(file, from, to, buffer)
	if err == nil {
		b, err = f.cipher.Open(b[:0], nonceAt(from), b, nil)
	}
	if err != nil {
		f.damaged.Store(true)
		return nil, errors.Join(errDamaged, err)
	}
	return b, nil
}

// openTextFile reads the directory of a text file.
func openTextFile(path string, s Sealer) (*textFile, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	f := &textFile{path: path, size: info.Size(), offsets: []int64{0}}
	footer, err := readAt(file, f.size-footerSize, f.size, nil)
	if err != nil {
		return nil, err
	}
	keyAt := f.size - footerSize - int64(binary.BigEndian.Uint32(footer[4:]))
	key, err := readAt(file, keyAt, f.size-footerSize, nil)
	if err == nil {
		key, err = s.Opened(key)
	}
	if err == nil {
		f.cipher, err = newCipher(key)
	}
	if err != nil {
		return nil, err
	}
	directory, err := f.decrypt(file, keyAt-int64(binary.BigEndian.Uint32(footer)), keyAt, nil)
	if err != nil {
		return nil, err
	}
	keys, directory := cutField(directory)
	for ; len(keys) > 0; keys = keys[8:] {
		f.keys = append(f.keys, TextKey(binary.BigEndian.Uint64(keys)))
	}
	blocks := int(keyAt/blockSize) + 1 // at most
	f.firsts, f.offsets = make([]string, 0, blocks), slices.Grow(f.offsets, blocks)
	for all := string(directory); len(directory) > 0; { // the terms share one allocation
		first, rest := cutField(directory)
		size, n := binary.Uvarint(rest)
		end := len(all) - len(rest)
		f.firsts, f.offsets = append(f.firsts, all[end-len(first):end]), append(f.offsets, f.offsets[len(f.firsts)]+int64(size))
		directory = rest[n:]
	}
	return f, nil
}

// cursor iterates over the entries of a text file.
type cursor struct {
	*textFile
	file           *os.File
	block          int    // the next one to read
	buffer, rest   []byte // the current block, and its unread part
	term, postings []byte // the current entry, valid until the cursor moves; term is nil at the end and after an error
	err            error
}

// openCursor returns a cursor that must be positioned with seek. The caller closes its file.
func (f *textFile) openCursor() (*cursor, error) {
	file, err := os.Open(f.path)
	if errors.Is(err, os.ErrNotExist) {
		f.damaged.Store(true)
	}
	return &cursor{textFile: f, file: file}, err
}

// seek moves to the first entry whose term is not less than the given one.
func (c *cursor) seek(term string) {
	c.block, c.rest = max(0, sort.SearchStrings(c.firsts, term)-1), nil
	c.next()
	c.skipTo([]byte(term))
}

// advance is like seek for a term after the current one. It reads no block twice.
func (c *cursor) advance(term []byte) {
	if c.block < len(c.firsts) && c.firsts[c.block] <= string(term) {
		c.seek(string(term))
		return
	}
	c.skipTo(term)
}

// skipTo reads on to the first entry whose term is not less than the given one.
func (c *cursor) skipTo(term []byte) {
	for c.term != nil && bytes.Compare(c.term, term) < 0 {
		c.rest = c.rest[lengthBefore(c.rest, term):]
		c.next()
	}
}

// lengthBefore returns the length of the entries at the start of block whose terms are less than term.
// A lookup spends most of its time here, so it compares only eight bytes, and stops early at an entry
// that needs more or has a long field.
func lengthBefore(block, term []byte) (n int) {
	var head [8]byte
	copy(head[:], term)
	wanted := binary.BigEndian.Uint64(head[:])
	for n+len(head) < len(block) && block[n] < 0x80 {
		size := int(block[n])
		got := binary.BigEndian.Uint64(block[n+1:]) &^ (math.MaxUint64 >> (8 * uint(size)))
		postings := int(block[n+1+size])
		if got >= wanted || postings >= 0x80 {
			break
		}
		n += 1 + size + 1 + postings
	}
	return n
}

func (c *cursor) next() {
	if c.term = nil; len(c.rest) == 0 && c.block < len(c.firsts) && c.err == nil {
		c.buffer, c.err = c.decrypt(c.file, c.offsets[c.block], c.offsets[c.block+1], c.buffer)
		c.rest = c.buffer
		c.block++
	}
	if len(c.rest) > 0 {
		c.term, c.rest = cutField(c.rest)
		c.postings, c.rest = cutField(c.rest)
	}
}

// mergeFiles encodes the union of text files without the texts in omit. It returns nil if no text is left.
func mergeFiles(files []*textFile, omit map[TextKey]bool) (b *fileBuilder, err error) {
	const omitted = ^uint32(0)
	var keys []TextKey
	cursors, moved := make([]*cursor, len(files)), make([][]uint32, len(files)) // moved maps old positions to new ones
	for i, f := range files {
		if cursors[i], err = f.openCursor(); err != nil {
			return nil, err
		}
		defer cursors[i].file.Close()
		cursors[i].seek("")
		for _, key := range f.keys {
			position := omitted
			if !omit[key] {
				position, keys = uint32(len(keys)), append(keys, key)
			}
			moved[i] = append(moved[i], position)
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	if b, err = newFileBuilder(keys); err != nil {
		return nil, err
	}
	for old, positions := []uint32(nil), []uint32(nil); ; positions = positions[:0] {
		var term []byte
		for _, c := range cursors {
			if c.err != nil {
				return nil, c.err
			}
			if c.term != nil && (term == nil || bytes.Compare(c.term, term) < 0) {
				term = c.term
			}
		}
		if term == nil {
			return b, nil
		}
		term = bytes.Clone(term)
		for i, c := range cursors {
			if !bytes.Equal(c.term, term) {
				continue
			}
			old = appendPostings(old[:0], c.postings)
			for _, p := range old {
				if moved[i][p] != omitted {
					positions = append(positions, moved[i][p])
				}
			}
			c.next()
		}
		if len(positions) > 0 {
			b.add(term, positions)
		}
	}
}
