package search

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// noSeal stands for a node that does not encrypt its documents.
type noSeal struct{}

func (noSeal) Sealed(b []byte) ([]byte, error) { return b, nil }
func (noSeal) Opened(b []byte) ([]byte, error) { return b, nil }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openTexts(t *testing.T, dir string) *TextIndex {
	t.Helper()
	x, err := OpenTextIndex(dir, noSeal{})
	check(t, err)
	return x
}

func textFiles(t *testing.T, x *TextIndex) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(x.dir, "*"))
	check(t, err)
	return files
}

// textsWith returns the keys up to last of the faxes that a search finds.
func textsWith(t *testing.T, x *TextIndex, words string, last TextKey) (keys []TextKey) {
	t.Helper()
	q, err := Parse(fax.Search{Words: words}, Asker{Texts: x})
	check(t, err)
	for key := range last + 1 {
		b := newBlock([]Fax{{Texts: []string{"referral"}, Text: key}})
		if len(b.find(nil, &q, Span{beginning, End}, 1)) > 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

func TestWordsOnPages(t *testing.T) {
	words := strings.Fields("Patient: MÜLLER-Lüdenscheidt, Li-Wang DOB:12.03.1961 Tel. 030 555 1234 Donaudampfschifffahrtsgesellschaft 患者 田 中 太郎 様 saline solu- tion Wu- Meyer left - over")
	x := openTexts(t, t.TempDir())
	check(t, x.Add(map[TextKey][]string{1: words, 2: {"other", "中田"}}))
	for search, marked := range map[string]string{
		"muller": "MÜLLER-Lüdenscheidt,", "Lüden": "MÜLLER-Lüdenscheidt,", "müller-lüdenscheidt": "MÜLLER-Lüdenscheidt,", "li": "Li-Wang",
		"12.03.1961": "DOB:12.03.1961", "030 555 1234": "030 555 1234", "田中": "田 中", "referral patient": "Patient:",
		"solution": "solu- tion", "tion": "tion", "wu": "Wu-", "wu-meyer": "Wu- Meyer", "leftover": "",
		"Donaudampfschifffahrtsgesellschaft": "Donaudampfschifffahrtsgesellschaft",
		"uller":                              "", "pa": "", "13.03.1961": "", "patient other": "", "030 556": "", "?": "",
	} {
		found := slices.Equal(textsWith(t, x, search, 2), []TextKey{1})
		var got []string
		for i, hit := range Hits(search, words) {
			if hit != 0 {
				got = append(got, words[i])
			}
		}
		if found != (marked != "") || found && strings.Join(got, " ") != marked {
			t.Errorf("%q: found %v, marked %q, want %q", search, found, got, marked)
		}
	}
}

func TestStoredReading(t *testing.T) {
	r := &fax.Reading{OCR: true, Pages: []fax.PageReading{{}, {Words: []fax.PageWord{{Text: "a\nb", Box: fax.Box{X: 1}}}, Codes: []fax.Code{{Value: "K-4 7"}}}}}
	stored := EncodeReading(r)
	if got, err := DecodeReading(bytes.NewReader(stored)); err != nil || !reflect.DeepEqual(got, r) {
		t.Errorf("the reading is %+v, %v", got, err)
	}
	const want = "\na b K-4 7 \n"
	if got, err := DecodeText(bytes.NewReader(stored)); err != nil || got != want {
		t.Errorf("the text is %q, %v", got, err)
	}
	for size := range 4 + len(want) {
		if got, err := DecodeText(bytes.NewReader(stored[:size])); err == nil {
			t.Errorf("%d bytes decode to %q", size, got)
		}
	}
}

func TestPlainWordsHaveTheUsualTerms(t *testing.T) {
	terms := func(words ...string) (all []string) {
		eachTerm(words, func(term []byte, from []int) { all = append(all, fmt.Sprint(string(term), from)) })
		return all
	}
	for c := range rune(128) {
		word := strings.Repeat("Z9"+string(c), 10) + "a"
		if got, want := terms("田", word, "中", word), terms("田", word+".", "中", word+"."); !slices.Equal(got, want) {
			t.Errorf("%q has the terms %q, but with a full stop %q", word, got, want)
		}
	}
}

func TestSnippetOf(t *testing.T) {
	r := &fax.Reading{}
	for _, text := range []string{"Anna Berg", "a b c d Meyer, Anna e f g h i j k l m", "Anna Meyer"} {
		var p fax.PageReading
		for w := range strings.FieldsSeq(text) {
			p.Words = append(p.Words, fax.PageWord{Text: w})
		}
		r.Pages = append(r.Pages, p)
	}
	r.Pages[2].Codes = []fax.Code{{Value: "K-4471"}}
	for search, want := range map[string]string{"anna": "1 [Anna] Berg", "anna meyer": "2 b c d [Meyer, Anna] e f g h i j k l", "4471": "3 Anna Meyer [K-4471]", "zeta": ""} {
		got := ""
		if s := SnippetOf(TextOf(r), search); s != nil {
			got = fmt.Sprintf("%d %s[%s]%s", s.Page, s.Before, s.Match, s.After)
		}
		if got != want {
			t.Errorf("%q: %q, want %q", search, got, want)
		}
	}
}

// The index agrees with a plain map through additions, merges, removals, restarts, and crashes that
// leave the sources of a merge behind.
func TestTextIndexAgainstMap(t *testing.T) {
	r, dir := rand.New(rand.NewPCG(1, 2)), t.TempDir()
	x, want, last := openTexts(t, dir), map[TextKey][]string{}, TextKey(0)
	word := func() string { return fmt.Sprint("secret", r.IntN(1+r.IntN(9000))) }
	for range 40 {
		before := map[string][]byte{}
		for _, name := range textFiles(t, x) {
			before[name], _ = os.ReadFile(name)
			if bytes.Contains(before[name], []byte("secret")) {
				t.Fatalf("%s shows a word", name)
			}
		}
		batch := map[TextKey][]string{}
		for range 1 + r.IntN(5) {
			last++
			for batch[last] = nil; r.IntN(200) > 0; {
				batch[last] = append(batch[last], word())
			}
			want[last] = batch[last]
		}
		check(t, x.Add(batch))
		if r.IntN(4) == 0 {
			for name, data := range before {
				check(t, os.WriteFile(name, data, 0o600))
			}
			x = openTexts(t, dir)
		}
		gone := 1 + TextKey(r.IntN(int(last)))
		check(t, x.Remove(map[TextKey]bool{gone: true}))
		if delete(want, gone); len(openTexts(t, dir).Keys()) != len(want) || len(x.Keys()) != len(want) {
			t.Fatalf("the index does not hold exactly %d texts", len(want))
		}
		for range 5 {
			search := word()
			var keys []TextKey
			for key := range last + 1 {
				if slices.ContainsFunc(want[key], func(w string) bool { return strings.HasPrefix(w, search) }) {
					keys = append(keys, key)
				}
			}
			if got := textsWith(t, x, search, last); !slices.Equal(got, keys) {
				t.Fatalf("%s is in %v, want %v", search, got, keys)
			}
		}
	}
	if check(t, x.Remove(x.Keys())); len(textFiles(t, x)) > 0 {
		t.Errorf("an empty index has the files %v", textFiles(t, x))
	}
}

// Damage anywhere in a file is noticed, and the file's texts then count as missing.
func TestDamagedTextFile(t *testing.T) {
	x := openTexts(t, t.TempDir())
	check(t, x.Add(map[TextKey][]string{1: {"word"}}))
	name := textFiles(t, x)[0]
	intact, err := os.ReadFile(name)
	check(t, err)
	for i := range intact {
		data := bytes.Clone(intact)
		data[i] ^= 0x80
		check(t, os.WriteFile(name, data, 0o600))
		if x = openTexts(t, x.dir); x.Has(1) {
			if _, err := Parse(fax.Search{Words: "word"}, Asker{Texts: x}); fax.KindOf(err) != fax.Unavailable {
				t.Fatalf("byte %d: %v", i, err)
			}
			_, err := x.DropDamaged()
			check(t, err)
		}
		if x.Has(1) || len(textFiles(t, x)) > 0 {
			t.Fatalf("byte %d: the damaged file stays", i)
		}
	}
}

// countingSealer counts the files whose key is decrypted.
type countingSealer struct {
	noSeal
	opened *int
}

func (s countingSealer) Opened(data []byte) ([]byte, error) {
	*s.opened++
	return s.noSeal.Opened(data)
}

func TestTextIndexIsReadAtFirstUse(t *testing.T) {
	dir, opened := t.TempDir(), 0
	x, err := OpenTextIndex(dir, noSeal{})
	if err == nil {
		err = x.Add(map[TextKey][]string{7: {"ward"}})
	}
	if err == nil {
		x, err = OpenTextIndex(dir, countingSealer{opened: &opened})
	}
	if err != nil || opened != 0 {
		t.Fatalf("opening read %d files: %v", opened, err)
	}
	if set, err := x.lookUp("ward"); err != nil || !set.has(7) {
		t.Errorf("the first search does not find the text: %v", err)
	}
}
