package search

import (
	"cmp"
	"fmt"
	"sort"
	"strings"
	"unsafe"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Fax holds the searchable attributes of a fax.
type Fax struct {
	fax.Place
	Number     string   // the remote party's number
	Numbers    []string // further numbers, and the remote station ID
	Texts      []string
	Unassigned bool
	Text       TextKey
	// Summary, if not empty, is the result of Summarize and replaces the five fields above.
	Summary string
}

// Summarize returns the searchable attributes of f in a compact form that can be stored and
// is quick to index: a flag for Unassigned, the remote number's digits, and the other text. If
// the fax has a Text, the flag is in upper case and the key follows it.
func Summarize(f Fax) string {
	flag := "a"
	if f.Unassigned {
		flag = "u"
	}
	if f.Text != 0 {
		flag = fmt.Sprintf("%s%0*x", strings.ToUpper(flag), textKeyLen, uint64(f.Text))
	}
	return flag + textOf(f)
}

// Compare orders positions in a fax list from oldest to newest.
func Compare(a, b fax.Place) int {
	if a.At != b.At {
		return cmp.Compare(a.At, b.At)
	}
	return cmp.Compare(a.ID, b.ID)
}

// bigrams is a Bloom filter of the byte pairs in a text. An entry that lacks one of a
// word's bits cannot contain the word, so its text need not be scanned.
type bigrams [4]uint64

func bigramsOf(text string) (p bigrams) {
	for i := 1; i < len(text); i++ {
		bit := (uint32(text[i-1])<<8 | uint32(text[i])) * 0x9e3779b1 >> 24
		p[bit/64] |= 1 << (bit % 64)
	}
	return p
}

func (p *bigrams) has(q *bigrams) bool { return q[0]&^p[0]|q[1]&^p[1]|q[2]&^p[2]|q[3]&^p[3] == 0 }

// entry is the index entry of one fax. It has no pointers, so the garbage collector need
// not scan millions of entries.
type entry struct {
	bigrams       bigrams
	at            fax.Millis
	number        uint64 // hashed by numberKey
	pages         TextKey
	id, text, end uint32 // offsets into the block's text
	unassigned    bool
}

// block holds the index entries for one time range of a fax list, newest first. It is
// immutable.
type block struct {
	entries []entry
	text    string
}

func newBlock(faxes []Fax) *block {
	entries := make([]entry, len(faxes))
	size := 0
	for i := range faxes {
		f := &faxes[i]
		if f.Summary == "" {
			f.Summary = Summarize(*f)
		}
		size += len(f.ID) + len(f.Summary) - 1
	}
	var all strings.Builder
	all.Grow(size)
	for i := range faxes {
		f := &faxes[i]
		flag, text, pages := f.Summary[0], f.Summary[1:], TextKey(0)
		if flag == 'A' || flag == 'U' {
			pages, text = TextKeyOf(text), text[textKeyLen:]
		}
		number, _, _ := strings.Cut(text, "\n")
		begin := all.Len()
		all.WriteString(f.ID)
		all.WriteString(text)
		entries[i] = entry{bigramsOf(text), f.At, numberKey(strings.TrimLeft(number, "0")), pages, uint32(begin), uint32(begin + len(f.ID)), uint32(all.Len()), flag == 'u' || flag == 'U'}
	}
	return &block{entries, all.String()}
}

// textOf returns a fax's searchable text, one line per attribute. The first line, which may
// be empty, has the digits of the remote number.
func textOf(f Fax) string {
	var b strings.Builder
	line := func(text string) {
		if text != "" {
			b.WriteString(text)
			b.WriteByte('\n')
		}
	}
	b.WriteString(digitsOf(f.Number) + "\n")
	for _, n := range f.Numbers {
		if digits := digitsOf(n); !strings.Contains(b.String(), digits) {
			line(digits)
		}
		if !numeric(n) {
			line(normalize(n))
		}
	}
	for _, t := range f.Texts {
		line(normalize(t))
	}
	return b.String()
}

func (d *block) size() int {
	if d == nil {
		return 0
	}
	return len(d.entries)*int(unsafe.Sizeof(entry{})) + len(d.text)
}

func (d *block) place(i int) fax.Place {
	c := &d.entries[i]
	return fax.Place{At: c.at, ID: d.text[c.id:c.text]}
}

// find appends the matching faxes in span s to the given slice, until the slice has limit
// elements.
func (d *block) find(found []fax.Place, q *Query, s Span, limit int) []fax.Place {
	older := func(than fax.Place) int {
		return sort.Search(len(d.entries), func(i int) bool { return Compare(d.place(i), than) < 0 })
	}
	for i, end := older(s.Before), older(s.From); i < end && len(found) < limit; i++ {
		if c := &d.entries[i]; q.matches(c, d.text[c.text:c.end]) {
			found = append(found, d.place(i))
		}
	}
	return found
}
