package search

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (q *Query) finds(f Fax) bool {
	return len(newBlock([]Fax{f}).find(nil, q, Span{beginning, End}, 1)) > 0
}

func TestNotations(t *testing.T) {
	for _, c := range []struct{ page, exact, near, never string }{ // searches are separated by |
		{"Greta Mueller", "Müller|MUELLER greta|greta - mueller", "Muller|Muellre|Nueller", "Meier|-"},
		{"Jörg Müller-Løve", "Mueller|Muller|Joerg|loeve|müller-løve", "Miller", "Jonas"},
		{"Herr Miiller", "", "Müller|Mueller|Muller", "Möbius"},
		{"Ana Mufioz", "", "Muñoz|ana munoz", "Eva Muñoz"},
		{"born 24.03.1961", "24.3.1961|1961-03-24|3/24/61|24 March 1961|24. März 1961|March 24th, 1961|24031961|19610324", "24.8.1961|24.3.1962", "25.04.1961|24.3.2061"},
		{"DOB:1.12.61 ok", "01.12.1961|1 dec 61", "", "11.2.1961|12.1.1961"},
		{"le 1er février 1961", "1.2.1961", "", "2.1.1961"},
		{"03/04/1961", "1961-03-04|1961-04-03", "", ""},
		{"1961 年 3 月 24 日", "24.3.1961", "", ""},
		{"24.O3.196l", "", "24.3.1961|1961-03-24", ""},
		{"born 24.63.61", "", "24.3.1961", "25.3.1961"},
		{"born 24.03,61", "24.3.1961", "", ""},
		{"Mar 24, 7961", "", "24.3.1961", ""},
		{"195@-11-23", "", "23.11.1950", ""},
		{"Gro&mann-Weber", "Weber", "Großmann|Grossmann|Großmann-Weber", "Goldmann"},
		{"Maria Wei®", "", "Weiß|Weiss", "Weigand"},
		{"March 3 or 24 in 1961", "", "", "24 March 1961"},
		{"No. A 943 476 5919", "9434765919|943-476-5919|A9434765919|5919|943 4765919", "9434766919", "9434765012"},
		{"A9434765919", "A 943 476 5919", "", ""},
		{"Tel 030 / 555 - 1234", "0305551234|030/5551234", "", ""},
		{"12, 345", "", "", "12345"},
		{"H52.1 - Myopia", "H52.1 - Myopia|h52.1 ? myopia", "", ""},
	} {
		x := openTexts(t, t.TempDir())
		check(t, x.AddTexts(map[TextKey]Text{1: Text(c.page)}))
		for want, searches := range map[string]string{"exact": c.exact, "near": c.near, "": c.never} {
			for search := range strings.FieldsFuncSeq(searches, func(r rune) bool { return r == '|' }) {
				q, err := Parse(fax.Search{Words: search}, Asker{Texts: x})
				check(t, err)
				near, err := q.Near()
				check(t, err)
				got := ""
				for i, q := range append([]Query{q}, near...) {
					if q.finds(Fax{Text: 1}) {
						if got += []string{"exact", "near"}[min(i, 1)]; q.Snippet(Text(c.page)) == nil {
							t.Errorf("%q has no snippet in %q", search, c.page)
						}
					}
				}
				if got != want {
					t.Errorf("%q in %q: the match is %q, want %q", search, c.page, got, want)
				}
			}
		}
	}
}

func TestNotationsInComments(t *testing.T) {
	for search, comment := range map[string]string{"Müller": "for Mueller", "Mueller": "for Müller", "24.3.1961": "born 1961-03-24", "ward - 7": "ward 7"} {
		q, err := Parse(fax.Search{Words: search}, Asker{})
		if check(t, err); !q.finds(Fax{Texts: []string{comment}}) {
			t.Errorf("%q does not find %q", search, comment)
		}
	}
}

// Skipping through the files finds the same texts as testing every term.
func TestNearLookupSkipsNoMatch(t *testing.T) {
	r, x, texts := rand.New(rand.NewPCG(1, 2)), openTexts(t, t.TempDir()), map[TextKey]Text{}
	word := func() (w string) {
		for range 4 + r.IntN(3) {
			w += string("aeilmnruz"[r.IntN(9)])
		}
		return w
	}
	for _, size := range []int{4500, 500} {
		batch := map[TextKey]Text{}
		for range size {
			key := TextKey(len(texts) + 1)
			texts[key] = Text(word())
			batch[key] = texts[key]
		}
		check(t, x.AddTexts(batch))
	}
	if len(x.files) != 2 {
		t.Fatalf("the index has %d files, want 2 to scan in parallel", len(x.files))
	}
	for range 30 {
		term := word()
		sets, err := x.lookUpNear([]string{term})
		check(t, err)
		a := newAutomaton(term, 0, budgetOf(term))
		for key, text := range texts {
			if cost, _ := a.match([]byte(text), nil); sets[0].has(key) != (cost <= closeCost) || sets[1].has(key) != (closeCost < cost && cost < noMatch) {
				t.Fatalf("%s for %s costs %d, but the lookup disagrees", text, term, cost)
			}
		}
	}
}

func TestNearMatchesInLargeIndex(t *testing.T) {
	automata := automataOf([]string{"muller"}, fixedBytes(1<<30))
	for term, want := range map[string]bool{"miiller": true, "rnu1ler": true, "mulxer": true, "mu1xer": true, "xuller": false, "miilxer": false} {
		got := slices.ContainsFunc(automata, func(a *automaton) bool {
			cost, _ := a.match([]byte(term), nil)
			return cost < noMatch
		})
		if got != want {
			t.Errorf("%s is a near match: %v, want %v", term, got, want)
		}
	}
}

// Terms are short, or alike in their first eight bytes, and some have long postings.
func TestSeekAgreesWithSortedList(t *testing.T) {
	r, x, texts := rand.New(rand.NewPCG(1, 3)), openTexts(t, t.TempDir()), map[TextKey][]string{}
	word := func() (w string) {
		for range 1 + r.IntN(12) {
			w += string("ab"[r.IntN(2)])
		}
		return w
	}
	var terms []string
	for key := range TextKey(2000) {
		texts[key+1] = []string{word(), word(), "z"}
		terms = append(terms, texts[key+1]...)
	}
	slices.Sort(terms)
	check(t, x.Add(texts))
	check(t, eachFile(x.files, func(c *cursor) {
		for range 2000 {
			term := word()
			at, _ := slices.BinarySearch(terms, term)
			if c.seek(term); string(c.term) != terms[at] {
				t.Fatalf("seek(%s) stops at %s, want %s", term, c.term, terms[at])
			}
		}
	}))
}

func TestIndexOfOlderReleaseIsDropped(t *testing.T) {
	for _, suffix := range []string{".idx", ".v2.idx"} {
		x := openTexts(t, t.TempDir())
		check(t, x.Add(map[TextKey][]string{1: {"word"}}))
		check(t, os.Rename(textFiles(t, x)[0], filepath.Join(x.dir, fmt.Sprintf("%016x%s", 1, suffix))))
		x = openTexts(t, x.dir)
		if x.Has(1) || !slices.Equal(textFiles(t, x), nil) {
			t.Errorf("the index has the files %v", textFiles(t, x))
		}
	}
}
