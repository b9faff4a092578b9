package node

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// withEntryWithoutArea runs test in a cluster whose administrator has such an entry. North is in Berlin.
func withEntryWithoutArea(t *testing.T, otherArea string, test func(*testing.T, *testCluster, fax.Entry)) {
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		c.Cluster.Site, c.Place = name, numbering.Place{Country: "DE", Area: otherArea}
		if name == "north" {
			c.Place.Area = "30"
		}
	}}, func(t *testing.T, w *testCluster) {
		c := w.nodes["north"].cluster
		admin, _, err := c.Ledger().Account("admin")
		e := fax.Entry{ID: "weber", Name: "Dr Weber", Numbers: []fax.Reachable{{Number: "5550102", Kind: fax.FaxNumber}}}
		if err == nil {
			err = addressbook.New(c.Roaming(), c.Roaming().Edit).Edit(record.Own(admin.Roams()), []fax.EntryChange{{Now: &e}})
		}
		if err != nil {
			t.Fatal(err)
		}
		test(t, w, e)
	})
}

func TestEntryIsCompletedInOneArea(t *testing.T) {
	withEntryWithoutArea(t, "30", func(t *testing.T, w *testCluster, e fax.Entry) {
		admin := w.login("south", "admin")
		waitFor(t, "the entry has its area code", func() bool {
			all := must(admin.EntriesOf(t.Context(), "", []string{e.ID}))(t)
			return len(all) == 1 && len(all[0].Numbers) == 1 && all[0].Numbers[0].Number == "+49305550102"
		})
	})
}

// The absent node may be correcting the same number.
func TestEntryIsNotCompletedWhileANodeIsAbsent(t *testing.T) {
	withEntryWithoutArea(t, "30", func(t *testing.T, w *testCluster, _ fax.Entry) {
		w.stop("west")
		time.Sleep(time.Minute)
		c := w.nodes["north"].cluster
		admin, _, err := c.Ledger().Account("admin")
		books, book := addressbook.New(c.Roaming(), c.Roaming().Edit), record.Own(admin.Roams())
		e := fax.Entry{ID: "braun", Name: "Dr Braun", Numbers: []fax.Reachable{{Number: "5550103", Kind: fax.FaxNumber}}}
		w.succeeds(err, books.Edit(book, []fax.EntryChange{{Now: &e}}))
		number := func() string { return must(books.Some(book, []string{e.ID}))(t)[0].Numbers[0].Number }
		time.Sleep(2 * time.Minute)
		if got := number(); got != "5550103" {
			t.Errorf("the number became %s", got)
		}
		w.open("west")
		waitFor(t, "the entry has its area code", func() bool { return number() == "+49305550103" })
	})
}

func TestAlarmListsEntriesWithoutArea(t *testing.T) {
	withEntryWithoutArea(t, "89", func(t *testing.T, w *testCluster, e fax.Entry) {
		admin := w.login("north", "admin")
		source := fax.AlarmSource{Kind: fax.AlarmSettings, Subject: "address-books"}
		if text := awaitAlarm(t, admin, source, true).Text; !strings.Contains(text, "5550102 (admin)") || strings.Contains(text, e.Name) {
			t.Errorf("the alarm says %q", text)
		}
		held := must(admin.Submit(t.Context(), fax.Order{Number: "5550102"}, strings.NewReader("letter"), 6, nil))(t)
		if !held.NeedsArea() {
			t.Errorf("an unattended fax is %s", held.State)
		}
		now := e
		now.Numbers = []fax.Reachable{{Number: "030 5550102", Kind: fax.FaxNumber}}
		must(admin.EditBook(t.Context(), "", fax.EntryChange{Was: &e, Now: &now}))(t)
		awaitAlarm(t, admin, source, false)

		// The held fax still has the local number, which would get the area code of whoever releases it.
		if _, err := admin.Direct(t.Context(), held.ID, fax.Queued); fax.KindOf(err) != fax.Conflict {
			t.Errorf("resuming the fax returns %v", err)
		}
		if _, err := admin.ChangeJob(t.Context(), held.ID, fax.JobChange{Number: "5550102"}); fax.KindOf(err) != fax.Invalid {
			t.Errorf("repeating the local number returns %v", err)
		}
		if j := must(admin.ChangeJob(t.Context(), held.ID, fax.JobChange{Number: "030 5550102"}))(t); j.State != fax.Queued {
			t.Errorf("the corrected fax is %s: %s", j.State, j.Reason)
		}
	})
}
