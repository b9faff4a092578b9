package intake

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// faxNumbers parses "1 2*", where * marks a preferred number.
func faxNumbers(s string) (all []fax.Reachable) {
	for _, n := range strings.Fields(s) {
		number, preferred := strings.CutSuffix(n, "*")
		all = append(all, fax.Reachable{Number: number, Kind: fax.FaxNumber, Preferred: preferred})
	}
	return all
}

func TestReplaceNumbers(t *testing.T) {
	for _, c := range [][3]string{ // old, given, want
		{"1", "9", "9"}, {"1 2", "9", "9 2"}, {"1 2", "1 9", "1 9"}, {"1 2", "2", "2"}, {"1 2", "1", "1 2"}, {"1", "9 1", "9 1"}, {"1 2", "2 1", "2 1"},
		{"1 2", "", "1 2"}, {"1 2*", "9", "9 1"}, {"1 2*", "1", "1 2*"}, {"1 2*", "2 1", "1 2*"}, {"1* 2", "1 2*", "1 2*"}, {"", "9 9", "9"},
	} {
		if got := ReplaceNumbers(faxNumbers(c[0]), faxNumbers(c[1])); !slices.Equal(got, faxNumbers(c[2])) {
			t.Errorf("%q updated with %q is %+v, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestNamesakes(t *testing.T) {
	entry := func(number, phone, town string) fax.Entry {
		e := numbered("Market Pharmacy", "", number)
		if phone != "" {
			e.Numbers = append(e.Numbers, fax.Reachable{Number: phone, Kind: fax.WorkNumber})
		}
		if town != "" {
			e.Kept = []string{"X-COLUMN-City:" + town}
		}
		return e
	}
	for name, c := range map[string]struct {
		have, in        fax.Entry
		policy          SameName
		changed, faults int
	}{
		"same phone":               {entry("0221 4440", "0221 4441000", ""), entry("0800 777", "+49 221 4441000", ""), SameNameAuto, 1, 0},
		"same area":                {entry("0221 4440", "", ""), entry("0221 9990", "", ""), SameNameAuto, 1, 1},
		"other area":               {entry("0221 4440", "", ""), entry("0228 4440", "", ""), SameNameAuto, 0, 1},
		"other phone":              {entry("0221 4440", "0221 4441", ""), entry("0221 9990", "0221 9991", ""), SameNameAuto, 0, 1},
		"central phone, two towns": {entry("0221 4440", "0800 1", "Köln"), entry("0221 9990", "0800 1", "Hürth"), SameNameAuto, 0, 1},
		"told to replace":          {entry("0221 4440", "", "Köln"), entry("0228 4440", "", "Bonn"), SameNameReplace, 1, 0},
		"told to add":              {entry("0221 4440", "", ""), entry("0221 9990", "", ""), SameNameAdd, 0, 0},
	} {
		c.have.ID = "e1"
		p := MakeWith([]fax.Entry{c.have}, nil, file(c.in), ids(), c.policy)
		if p.Changed != c.changed || p.Added != 1-c.changed || len(p.Faults) != c.faults {
			t.Errorf("%s: %+v", name, p)
		} else if now := p.Entries[0].Now; !slices.Equal(now.Numbers, c.in.Numbers) || !slices.Equal(now.Kept, c.in.Kept) {
			t.Errorf("%s: the entry is %+v", name, now)
		}
	}
}

// TestBranchesKeepTheirNumbers imports a shuffled list of namesakes in which some fax
// numbers have changed. Each branch must end with its own new number only.
func TestBranchesKeepTheirNumbers(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		want := map[string]string{} // fax by phone
		before, after := file(), file()
		for i := range 2 + r.IntN(6) {
			phone := fax.Reachable{Number: fmt.Sprint("069 70000", i), Kind: fax.WorkNumber}
			for _, f := range []*File{before, after} {
				want[phone.Number] = fmt.Sprint("069 8000", r.IntN(2), i)
				f.Items = append(f.Items, Item{Entry: fax.Entry{Name: "Chain", Numbers: append(faxNumbers("x"), phone)}})
				f.Items[i].Entry.Numbers[0].Number = want[phone.Number]
			}
		}
		r.Shuffle(len(after.Items), func(i, k int) { after.Items[i], after.Items[k] = after.Items[k], after.Items[i] })
		have := book(nil, Make(nil, nil, before, ids()))
		have = book(have, Make(have, nil, after, ids()))
		for _, e := range have {
			if len(have) != len(want) || len(e.Numbers) != 2 || e.Numbers[0].Number != want[e.Numbers[1].Number] {
				t.Fatalf("seed %d: %+v, want %v", seed, have, want)
			}
		}
	}
}

func TestCapacity(t *testing.T) {
	p := Plan{Added: 2, Groups: []fax.BookGroupChange{{Name: new(string), Add: make([]fax.Member, 2)}}}
	for _, c := range []struct {
		book fax.AddressBook
		fits bool
	}{{fax.AddressBook{Size: 19_995}, true}, {fax.AddressBook{Size: 19_996}, false}, {fax.AddressBook{Name: "All", Size: 19_996}, true}, {fax.AddressBook{Name: "All", Size: 249_996}, false}} {
		if err := p.CheckCapacity(c.book, nil); (err == nil) != c.fits {
			t.Errorf("%+v: %v", c.book, err)
		}
	}
}

func TestNoBreakSpace(t *testing.T) {
	if got := Make(nil, nil, file(numbered("Dr\u00a0Sample", "", "0691")), ids()).Entries[0].Now.Name; got != "Dr Sample" {
		t.Errorf("the name is %q", got)
	}
}

func TestWithdrawnNumbers(t *testing.T) {
	for _, c := range []struct {
		old, given string
		room       int
		want       string
	}{
		{"1", "", 0, "1"}, {"1", "", 1, ""}, {"1 2", "", 1, ""}, {"1 2", "9", 1, "9 2"}, {"1 2", "1", 2, "1"}, {"1* 2", "2", 2, "2"},
	} {
		in := file(fax.Entry{UID: "u", Name: "Holm", Numbers: faxNumbers(c.given)})
		in.Items[0].FaxRoom.Fax = c.room
		have := []fax.Entry{{ID: "e1", UID: "u", Name: "Holm", Numbers: faxNumbers(c.old)}}
		have = book(have, Make(have, nil, in, ids()))
		if again := Make(have, nil, in, ids()); !slices.Equal(have[0].Numbers, faxNumbers(c.want)) || again.Same != 1 {
			t.Errorf("%+v: got %+v, and then %+v", c, have[0].Numbers, again)
		}
	}
}

func TestRenamedEntry(t *testing.T) {
	entry := func(name, phone, faxes string) fax.Entry {
		return fax.Entry{Name: name, Numbers: append(faxNumbers(faxes), fax.Reachable{Number: phone, Kind: fax.WorkNumber})}
	}
	have := book(nil, Make(nil, nil, file(entry("Dr. Holm", "0405550100", "0405550101")), ids()))
	for _, c := range []struct {
		in   fax.Entry
		warn bool
	}{
		{entry("Ida Holm", "+49405550100", "0405550109"), true},
		{entry("Holm (closed)", "0405550100", ""), true},
		{entry("Ida Holm", "0405550100", "0405550101"), false},
		{entry("Ida Holm", "0895550100", "0895550109"), false},
		{entry("Dr. Berg", "0405550100", "0405550109"), false},
	} {
		p := Make(have, nil, file(c.in), ids())
		if warned := strings.Contains(fmt.Sprint(p.Faults), "keeps the fax number 0405550101"); warned != c.warn || p.Added != 1 || p.Changed != 0 {
			t.Errorf("%+v: %+v", c.in, p)
		}
	}
}

// TestMovedContact checks that groups cannot dial the old number of a contact that a new edition of the book
// has in another area, and that a namesake does not take its place in them.
func TestMovedContact(t *testing.T) {
	others := []fax.Entry{numbered("Lab", "", "089 5550102"), numbered("Ward", "", "089 5550103")}
	have := book(nil, Make(nil, nil, file(append(others, numbered("Dr. Holm", "", "040 5550101"))...), ids()))
	moved := numbered("Dr. Holm", "", "0221 5550109")
	edition := file(append(others, moved)...)
	p := Make(have, nil, edition, ids())
	emptied := slices.ContainsFunc(p.Entries, func(c fax.EntryChange) bool { return c.Was != nil && len(c.Now.Numbers) == 0 })
	if p.Added != 1 || p.Changed != 1 || !emptied {
		t.Errorf("a new edition: %+v, want a second entry, and the first without its number", p)
	}
	for name, p := range map[string]Plan{"another list": Make(have, nil, file(moved), ids()), "a declared namesake": MakeWith(have, nil, edition, ids(), SameNameAdd)} {
		if p.Changed != 0 || p.Added != 1 {
			t.Errorf("%s: %+v, want only a second entry", name, p)
		}
	}
}
