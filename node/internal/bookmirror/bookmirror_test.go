package bookmirror

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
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
