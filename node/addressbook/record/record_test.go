package record

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// written returns the record that results from writing fields.
func written(key roaming.Key, fields map[string]string) roaming.Record {
	r := roaming.Record{Key: key, Cells: map[string]roaming.Cell{}}
	for name, value := range fields {
		r.Cells[name] = roaming.Cell{Value: value, Mark: roaming.Mark{Stamp: 5 << 16, Origin: roaming.Origin{Node: "north"}, Seq: 1}}
	}
	return r
}

func full() fax.Entry {
	return fax.Entry{ID: "e1", Name: "Anna Müller", Given: "Anna", Family: "Müller", Company: "Court", Department: "Registry", Title: "Clerk",
		Numbers: []fax.Reachable{{Number: "+49 30 1", Kind: fax.FaxNumber, Preferred: true}, {Number: "+49 30 2", Kind: fax.FaxNumber, Label: "ward"},
			{Number: "+49 30 1", Kind: fax.WorkNumber}, {Number: "*21# 5", Kind: fax.OtherNumber, Label: "pager"}},
		Mails: []fax.Mail{{Address: "Anna@example.org", Label: "work"}}, Categories: []string{"courts", "north"},
		Notes: "two\nlines", Favourite: true, UID: "urn:uuid:1", Kept: []string{"ADR:;;Street 1;;;;"}, Changed: 5}
}

func TestEntryRoundTrip(t *testing.T) {
	for _, e := range []fax.Entry{full(), {ID: "e2", Company: "Court", Changed: 5}, {ID: "e3", Numbers: []fax.Reachable{{Number: strings.Repeat("7", fax.MaxNumber), Kind: fax.FaxHome}}, Changed: 5}} {
		if err := e.Check(); err != nil {
			t.Fatal(err)
		}
		fields := Fields(&e)
		for name, value := range fields {
			if len(name) > roaming.MaxField || len(value) > roaming.MaxValue {
				t.Errorf("the field %s does not fit into a record", name)
			}
		}
		if got := Entry(written(Own("Anna").Entry(e.ID), fields)); !reflect.DeepEqual(got, e) {
			t.Errorf("%+v\ncomes back as %+v", e, got)
		}
	}
}

// An entry at all its limits fits in a record.
func TestLargestFits(t *testing.T) {
	e := full()
	for i := range fax.MaxNumbers {
		e.Numbers = append(e.Numbers[:i:i], fax.Reachable{Number: fmt.Sprint(1000 + i), Kind: fax.OtherNumber})
	}
	for i := range fax.MaxMails {
		e.Mails = append(e.Mails[:i:i], fax.Mail{Address: fmt.Sprintf("a%d@example.org", i)})
	}
	for i := range fax.MaxKept {
		e.Kept = append(e.Kept[:i:i], fmt.Sprintf("X-A:%d", i))
	}
	if err := e.Check(); err != nil {
		t.Fatal(err)
	}
	if n := len(Fields(&e)); n > roaming.MaxFields-4 {
		t.Errorf("%d fields leave no room for cleared ones", n)
	}
}

// Applying a diff preserves another user's concurrent changes.
func TestDiff(t *testing.T) {
	was, now, theirs := full(), full(), full()
	now.Company = "High Court"
	now.Numbers = now.Numbers[1:]
	now.Favourite = false
	theirs.Title = "Head clerk"
	theirs.Numbers = append(theirs.Numbers, fax.Reachable{Number: "0177 1", Kind: fax.MobileNumber})
	fields := Fields(&theirs)
	set := Diff(Fields(&was), Fields(&now))
	if len(set) != 4 { // including the order of the numbers
		t.Errorf("the difference is %q", set)
	}
	maps.Copy(fields, set)
	got := Entry(written(Own("Anna").Entry("e1"), fields))
	if got.Company != "High Court" || got.Title != "Head clerk" || got.Favourite || len(got.Numbers) != len(was.Numbers) ||
		slices.ContainsFunc(got.Numbers, func(r fax.Reachable) bool { return r.Number == "+49 30 1" && r.Kind == fax.FaxNumber }) ||
		!slices.ContainsFunc(got.Numbers, func(r fax.Reachable) bool { return r.Kind == fax.MobileNumber }) {
		t.Errorf("joined: %+v", got)
	}
	if set := Diff(Fields(&was), Fields(&was)); len(set) != 0 {
		t.Errorf("nothing differs, but %q", set)
	}
}

// If merged additions exceed a limit, every node shows the same subset.
func TestExcessItemsAreHidden(t *testing.T) {
	fields := map[string]string{fieldName: "x", "n/telex/5": "5" + separator + separator, fieldNotes: strings.Repeat("n", fax.MaxNotes)}
	for i := range 20 {
		fields[fmt.Sprintf("n/fax/%d", i)] = fmt.Sprint(i) + separator + separator
		fields[fmt.Sprintf("x/%d", i)] = fmt.Sprint("X-A:", i, strings.Repeat("x", 900))
	}
	e := Entry(written(Own("a").Entry("e1"), fields))
	if err := e.Check(); err != nil || len(e.Numbers) != fax.MaxNumbers || len(e.Kept) < 8 || e.Notes == "" {
		t.Errorf("%d numbers, %d kept lines, %v", len(e.Numbers), len(e.Kept), err)
	}
	order := strings.Fields("0 1 10 11 12 13 14 15 16 17 18 19 2 3 4 5 6 7 8 9") // by field name
	for i, r := range e.Numbers {
		if r.Number != order[i] {
			t.Errorf("number %d is %s, want %s", i, r.Number, order[i])
		}
	}
	for i, line := range e.Kept {
		if want := fields["x/"+order[i]]; line != want {
			t.Errorf("kept line %d is %.8q, want %.8q", i, line, want)
		}
	}
}

func TestKeys(t *testing.T) {
	b := SharedBook("b1")
	long := strings.Repeat("a", fax.MaxBookID)
	for _, c := range []struct {
		key          roaming.Key
		entry, group string
	}{{b.Entry("e1"), "e1", ""}, {b.Group("g1"), "", "g1"}, {b.Member("g1", "e1"), "e1", "g1"}, {b.Member(long, long), long, long}} {
		if entry, group := Split(c.key.ID); entry != c.entry || group != c.group || len(c.key.ID) > roaming.MaxID {
			t.Errorf("%s is %q, %q", c.key.ID, entry, group)
		}
	}
	if Own("anna") == SharedBook("anna") || Own("anna") == Profile("anna") {
		t.Error("books are told apart wrongly")
	}
}

func TestGroupsAndSettings(t *testing.T) {
	name := "Courts"
	g := Group(written(SharedBook("b1").Group("g1"), GroupFields(fax.BookGroupChange{ID: "g1", Name: &name, Notes: &name})))
	if g.ID != "g1" || g.Name != name || g.Notes != name {
		t.Errorf("%+v", g)
	}
	for _, m := range []fax.Member{{Entry: "e1", Number: "030"}, {Entry: "e2"}} {
		if got := Member(written(SharedBook("b1").Member("g1", m.Entry), MemberFields(m))); got != m {
			t.Errorf("%+v comes back as %+v", m, got)
		}
	}
	if s := Setting(written(Profile("anna").Setting("send.cover"), SettingFields("on"))); s.Key != "send.cover" || s.Value != "on" || s.Changed != 5 {
		t.Errorf("%+v", s)
	}
}
