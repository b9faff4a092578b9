package bookmirror

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Changes applied before a failure are returned, for the activity record.
func TestInBatches(t *testing.T) {
	entry := &fax.Entry{}
	changes := append(slices.Repeat([]fax.EntryChange{{Now: entry}}, mirrorBatch-2),
		fax.EntryChange{Was: entry}, fax.EntryChange{Was: entry, Now: entry}, fax.EntryChange{Now: entry})
	full := errors.New("the disk is full")
	done, err := inBatches(t.Context(), changes, func(part []fax.EntryChange) error {
		if len(part) < mirrorBatch {
			return full
		}
		return nil
	})
	added, changed, removed := countChanges(done)
	if !errors.Is(err, full) || added != mirrorBatch-2 || changed != 1 || removed != 1 {
		t.Errorf("%d added, %d changed, %d removed, %v", added, changed, removed, err)
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if done, err := inBatches(gone, changes, func([]fax.EntryChange) error { return nil }); len(done) > 0 || err == nil {
		t.Errorf("a node that stops makes %d changes, %v", len(done), err)
	}
}

func TestMirrorUsesCountries(t *testing.T) {
	all := []intake.NationalNumber{{Number: "0316 700001", Country: "AT"}, {Number: "030 5550102", Country: "DE"}, {Number: "4711", Country: "DE"}, {Number: "4711", Country: "AT"}}
	if err := (&Directory{country: "DE"}).convert(all); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"+43316700001", "+49305550102", "4711", "4711"} {
		if all[i].Number != want || (all[i].Problem != "") != (i == 3) {
			t.Errorf("got %+v, want %s", all[i], want)
		}
	}
}

func TestLocalNumbersOfTheDirectory(t *testing.T) {
	entry := func(number string) fax.Entry {
		return fax.Entry{UID: "weber", Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}
	}
	areas := numbering.Areas{{Country: "DE", Area: "30"}, {Country: "DE", Area: "89"}}
	for _, c := range []struct {
		areas        int
		stored, want string
	}{
		{1, "5550102", "+49305550102"},
		{2, "+49305550102", "+49305550102"},
		{2, "+49305550199", "5550102"},
	} {
		items := []intake.Item{{Entry: entry("5550102")}}
		addAreas(items, []fax.Entry{entry(c.stored)}, areas[:c.areas])
		if got := items[0].Entry.Numbers[0].Number; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
