package search

import (
	"cmp"
	"sort"
	"strings"
	"unsafe"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Fax is what a fax is found by.
type Fax struct {
	fax.Place
	Number     string   // of the other side
	Numbers    []string // others, and what a machine calls itself
	Texts      []string
	Unassigned bool
}

// Compare orders places: the older one is less.
func Compare(a, b fax.Place) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) }

// pairs has a bit for each two bytes that follow each other in a text. A card that lacks
// one of a word's does not have the word, and that is seen without reading it.
type pairs [4]uint64

func pairsOf(text string) (p pairs) {
	for i := 1; i < len(text); i++ {
		bit := (uint32(text[i-1])<<8 | uint32(text[i])) * 0x9e3779b1 >> 24
		p[bit/64] |= 1 << (bit % 64)
	}
	return p
}

func (p *pairs) has(q *pairs) bool { return q[0]&^p[0]|q[1]&^p[1]|q[2]&^p[2]|q[3]&^p[3] == 0 }

// card is a fax in a deck. It has no pointers: the garbage collector passes over millions
// of them.
type card struct {
	pairs         pairs
	at            fax.Millis
	number        uint64 // by numberKey
	id, text, end uint32 // where these are in the deck's text
	unassigned    bool
}

// deck is the cards of one box, the newest first. It never changes.
type deck struct {
	cards []card
	text  string
}

func deckOf(faxes []Fax) *deck {
	cards := make([]card, len(faxes))
	var all strings.Builder
	for i, f := range faxes {
		text := textOf(f)
		begin := all.Len()
		all.WriteString(f.ID)
		all.WriteString(text)
		cards[i] = card{pairsOf(text), f.At, numberKey(significant(f.Number)), uint32(begin), uint32(begin + len(f.ID)), uint32(all.Len()), f.Unassigned}
	}
	return &deck{cards, strings.Clone(all.String())} // without the builder's spare room
}

// textOf has a line for each thing that is known of a fax.
func textOf(f Fax) string {
	var b strings.Builder
	line := func(text string) {
		if text != "" {
			b.WriteString(text)
			b.WriteByte('\n')
		}
	}
	line(digitsOf(f.Number))
	for _, n := range f.Numbers {
		if digits := digitsOf(n); !strings.Contains(b.String(), digits) {
			line(digits)
		}
		if !numeric(n) {
			line(plain(n))
		}
	}
	for _, t := range f.Texts {
		line(plain(t))
	}
	return b.String()
}

// size is the bytes of memory that a deck takes.
func (d *deck) size() int {
	if d == nil {
		return 0
	}
	return len(d.cards)*int(unsafe.Sizeof(card{})) + len(d.text)
}

func (d *deck) place(i int) fax.Place {
	c := &d.cards[i]
	return fax.Place{At: c.at, ID: d.text[c.id:c.text]}
}

// find appends the faxes of a span that fit, until there are limit.
func (d *deck) find(found []fax.Place, q *Query, s Span, limit int) []fax.Place {
	older := func(than fax.Place) int {
		return sort.Search(len(d.cards), func(i int) bool { return Compare(d.place(i), than) < 0 })
	}
	for i, end := older(s.Before), older(s.From); i < end && len(found) < limit; i++ {
		if c := &d.cards[i]; q.fits(c, d.text[c.text:c.end]) {
			found = append(found, d.place(i))
		}
	}
	return found
}
