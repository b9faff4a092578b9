package disclosure

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRepeatsAreOneEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		r := Recorder{Store: func(a fax.Activity) error {
			got = append(got, a.What+" "+a.Object+a.Detail)
			return nil
		}}
		for i, c := range []struct {
			after       time.Duration
			who         string
			how         Way
			faxes, want string
		}{
			{0, "ann", Viewed, "a", "view a"},
			{9 * time.Minute, "ann", Viewed, "a", ""},
			{0, "bob", Viewed, "a", "view a"},
			{time.Minute, "ann", Viewed, "a", "view a"},
			{0, "ann", Downloaded(""), "a", "download a"},
			{0, "ann", Downloaded(""), "a", "download a"},
			{0, "ann", Listed, "a b c", "list b c"},
			{0, "ann", Found, "c d", "search c d"},
			{time.Hour, "ann", Listed, "b d", ""},
			{7 * time.Hour, "ann", Listed, "b d", "list b d"},
			{0, "ann", Delivered("mail", "x", "1"), "a", "hand-out amail x"},
			{120 * time.Hour, "ann", Delivered("mail", "x", "1"), "a", ""},
			{0, "ann", Delivered("mail", "x", "2"), "a", "hand-out amail x"},
		} {
			time.Sleep(c.after)
			var err error
			if got = nil; c.how == Listed || c.how == Found {
				_, err = r.RecordListing(fax.Account{Name: c.who}, c.how, strings.Fields(c.faxes), 100)
			} else {
				err = r.Record(fax.Account{Name: c.who}, c.how, c.faxes)
			}
			if err != nil || strings.Join(got, "; ") != c.want {
				t.Errorf("step %d records %q, %v; want %q", i, got, err, c.want)
			}
		}
	})
}

// A browser requests the pages of a fax at the same time.
func TestNoViewProceedsUnrecorded(t *testing.T) {
	calls := 0
	r := Recorder{Store: func(fax.Activity) error {
		if calls++; calls <= 3 {
			return errors.New("disk full")
		}
		return nil
	}}
	results := make([]error, 8)
	var pages sync.WaitGroup
	for i := range results {
		pages.Go(func() { results[i] = r.Record(fax.Account{Name: "ann"}, Viewed, "a") })
	}
	pages.Wait()
	if refused := slices.DeleteFunc(results, func(err error) bool { return err == nil }); len(refused) != 3 || calls != 4 {
		t.Errorf("%d attempts to store, and the refusals %v; want 4, and 3 refusals", calls, refused)
	}
}
