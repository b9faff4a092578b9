package search

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var (
	berlin = time.FixedZone("", 3600)
	clerk  = Asker{Now: time.Date(2026, 3, 5, 9, 0, 0, 0, berlin), Home: []string{"+49", "+4930"}, Named: func(word string) ([]string, error) {
		return map[string][]string{"local": {"5550102"}, "national": {"305550102"}, "whole": {"49305550102"}, "abroad": {"45305550102"}}[word], nil
	}}
	always = Span{Before: End}
)

func query(t testing.TB, words string) Query {
	t.Helper()
	q, err := Parse(fax.Search{Words: words}, clerk)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func TestMatching(t *testing.T) {
	for _, number := range []string{"+49 30 5550102", "030/555 01 02", "0049305550102"} {
		d := newBlock([]Fax{{
			Place:  fax.Place{At: fax.At(time.Date(2026, 3, 4, 0, 30, 0, 0, berlin)), ID: "zzz"},
			Number: number, Numbers: []string{"Ward 7"}, Texts: []string{"Straßen-Apotheke Łódź", "Born 17.08.1951,\ncase 4711/26", "Больница", "東京病院"},
		}})
		for want, all := range map[bool][]string{
			true: {
				"", "apotheke", "STRASSEN lodz", "Łódź, Apotheke", `"ward"`, "больница", "病院", "4711/26", "17.08.1951",
				"0102", "030 555", "+49 30 555", "555 0102", "555-0102", "030 5550102", "+49 30 5550102", "+49 (0)30 555 01 02", "0049 30 5550102", "(030)\u00a05550102", "030 5550-10",
				"yesterday", "2026-03-04", "4.3.2026", "04.03.26", "4.3.", "3/4/2026", "4/3/2026", "4 March", "Mar 4, 2026", "march", "2026-03", "030 5550102 4 March ward",
				"local", "national", "whole apotheke",
			},
			false: {
				"court", "apotheke court", "zzz", "lodzborn", "5550103", "040 5550102", "+45 30 5550102", "0501", "000102",
				"today", "2026-03-03", "4 March 2025", "december", "29 feb", "abroad",
			},
		} {
			for _, words := range all {
				q := query(t, words)
				if got := len(d.find(nil, &q, always, 1)) == 1; got != want {
					t.Errorf("%q finds the fax from %s: %v", words, number, got)
				}
			}
		}
	}
}

func TestLongSearchesAreRefused(t *testing.T) {
	for _, words := range []string{strings.Repeat("a", maxQueryLen+1), strings.Repeat("a ", maxTerms+1)} {
		if _, err := Parse(fax.Search{Words: words}, clerk); fax.KindOf(err) != fax.Invalid {
			t.Errorf("%.20q: %v", words, err)
		}
	}
}

// cabinet is a Source together with its index, which uses small segments.
type cabinet struct {
	*Index
	faxes  map[string]map[fax.Place]string
	reads  int
	during func() // called after a read, before the index gets the result
}

func newCabinet() *cabinet {
	c := &cabinet{faxes: map[string]map[fax.Place]string{"a": {}, "b": {}}, during: func() {}}
	c.Index = NewIndex(func(list string, s Span, limit int) (faxes []Fax, _ error) {
		c.reads++
		for _, p := range c.scan([]string{list}, "", s, limit) {
			faxes = append(faxes, Fax{Place: p, Texts: []string{c.faxes[list][p]}})
		}
		c.during()
		return faxes, nil
	})
	c.segmentEntries = 4
	return c
}

// put stores a fax, or deletes it if text is empty.
func (c *cabinet) put(list string, p fax.Place, text string) {
	if c.faxes[list][p] = text; text == "" {
		delete(c.faxes[list], p)
	}
	c.Changed(list, p)
}

// scan searches without an index.
func (c *cabinet) scan(lists []string, word string, s Span, limit int) (all []fax.Place) {
	for _, list := range lists {
		for p, text := range c.faxes[list] {
			if strings.Contains(text, word) && Compare(s.From, p) <= 0 && Compare(p, s.Before) < 0 {
				all = append(all, p)
			}
		}
	}
	slices.SortFunc(all, func(a, b fax.Place) int { return Compare(b, a) })
	all = slices.Compact(all)
	return all[:min(len(all), limit)]
}

// The index gives the same results as a linear scan, under any changes and memory limit.
func TestIndexFindsAll(t *testing.T) {
	for seed, room := range []int{0, 600, 4000, maxBytes} {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		c := newCabinet()
		c.maxBytes = room
		words, lists := []string{"", "court", "ward", "court ward"}, []string{"a", "b"}
		place := func() fax.Place { return fax.Place{At: fax.Millis(r.IntN(40)), ID: fmt.Sprint(r.IntN(3))} }
		change := func() { c.put(lists[r.IntN(2)], place(), words[r.IntN(4)]) }
		for step := range 800 {
			if change(); r.IntN(50) == 0 {
				c.Forget()
			}
			s, word, in, limit := always, words[r.IntN(3)], lists[r.IntN(2):], 1+r.IntN(60)
			if r.IntN(2) == 0 {
				s = Span{place(), place()}
			}
			disturbed := r.IntN(4) == 0
			if c.during = func() {}; disturbed {
				c.during = change
			}
			got, err := c.Find(t.Context(), in, query(t, word), s, limit)
			if want := c.scan(in, word, s, limit); err != nil || !disturbed && !slices.Equal(got, want) || c.bytes > room || c.bytes < 0 {
				t.Fatalf("room %d, step %d: %v, %v with %d bytes; want %v", room, step, got, err, c.bytes, want)
			}
		}
	}
}

func TestPreload(t *testing.T) {
	for _, tt := range []struct {
		maxBytes  int
		wantReads bool // in the search that follows
	}{{maxBytes, false}, {20_000, true}} {
		c := newCabinet()
		c.maxBytes = tt.maxBytes
		for i := range 400 {
			c.put("a", fax.Place{At: fax.Millis(i)}, "ward")
		}
		if err := c.Preload(t.Context(), "a"); err != nil || c.bytes > tt.maxBytes*6/10 {
			t.Errorf("limit %d: Preload returned %v and holds %d bytes", tt.maxBytes, err, c.bytes)
		}
		c.reads = 0
		found, err := c.Find(t.Context(), []string{"a"}, query(t, "ward"), always, 1000)
		if err != nil || len(found) != 400 || c.reads > 0 != tt.wantReads {
			t.Errorf("limit %d: found %d faxes with %d reads, %v", tt.maxBytes, len(found), c.reads, err)
		}
	}
}

func TestOnlyWhatIsNeededIsRead(t *testing.T) {
	c := newCabinet()
	for i := range 400 {
		c.put("a", fax.Place{At: fax.Millis(i)}, "ward")
	}
	reads := func(what, word string, s Span, most int) {
		t.Helper()
		c.reads = 0
		if _, err := c.Find(t.Context(), []string{"a"}, query(t, word), s, 3); err != nil || c.reads > most {
			t.Errorf("%s: %d reads, %v; want at most %d", what, c.reads, err, most)
		}
	}
	reads("new faxes", "ward", always, 1)
	reads("old faxes", "ward", Span{Before: fax.Place{At: 100}}, 2)
	reads("all faxes", "court", always, 50)
	reads("all faxes again", "court", always, 0)
	c.put("a", fax.Place{At: 200}, "court")
	reads("after a change", "court", always, 1)

	c.Forget()
	ctx, leave := context.WithCancel(t.Context())
	c.during, c.reads = leave, 0
	if _, err := c.Find(ctx, []string{"a"}, query(t, "court"), always, 3); !errors.Is(err, context.Canceled) || c.reads != 1 {
		t.Errorf("a search that nobody waits for: %d reads, %v", c.reads, err)
	}
}

// Searching for a fax's title always finds the fax.
func FuzzParse(f *testing.F) {
	for _, title := range []string{"Łódź", "+49 (0)30 555", "29 feb", "4.3. ward", "Order 104 - 5", "04 ( ) 5"} {
		f.Add(title)
	}
	f.Fuzz(func(t *testing.T, title string) {
		q, err := Parse(fax.Search{Words: title}, clerk)
		if err == nil && len(newBlock([]Fax{{Texts: []string{title}}}).find(nil, &q, always, 1)) == 0 {
			t.Errorf("%q does not find itself", title)
		}
	})
}
