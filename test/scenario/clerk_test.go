//go:build linux

package scenario

import (
	"bytes"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestClerkRoams has a clerk submit a fax at one site, find the same faxes, address book
// and settings at a second, and receive the first site's line events directly from a third.
func TestClerkRoams(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north", "100", "101")
	l.exchange(t, lineSpeed)
	south := l.join(t, north, "south", 1)
	west := l.join(t, north, "west", 2)
	ctx, cancel := requestContext(t)
	defer cancel()

	morning := north.login(t, "admin", adminPassword)
	early, err := morning.Submit(ctx, fax.Order{Number: "101", Title: "early"}, bytes.NewReader([]byte("good morning\n")), 13, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := morning.EditBook(ctx, "", fax.EntryChange{Now: &fax.Entry{ID: "court", Name: "Court", Numbers: []fax.Reachable{{Number: "0301234", Kind: fax.FaxNumber}}}}); err != nil {
		t.Fatal(err)
	}
	if err := morning.SetProfile(ctx, fax.Setting{Key: "send.resolution", Value: "fine"}); err != nil {
		t.Fatal(err)
	}

	noon := south.login(t, "admin", adminPassword)
	waitUntil(t, "south shows what the clerk did at north", readyTimeout, func() bool {
		job, err := noon.Job(ctx, early.ID)
		if err != nil || job.State != fax.Done {
			return false
		}
		inbox, err := noon.Inbox(ctx, 10)
		book, err2 := noon.Entries(ctx, "", "", 10)
		profile, err3 := noon.Profile(ctx)
		set := false
		for _, s := range profile {
			set = set || s.Key == "send.resolution" && s.Value == "fine"
		}
		return err == nil && err2 == nil && err3 == nil && len(inbox) == 1 && len(book) == 1 && book[0].Name == "Court" && set
	})

	listener, err := clientlib.Listen(settings.NotifyPort{})
	if err != nil {
		t.Fatal(err)
	}
	options := trustAny()
	options.Listener = listener
	evening, err := clientlib.Dial(ctx, []string{west.clientAddr}, options)
	if err != nil {
		t.Fatal(err)
	}
	defer evening.Close()
	if _, err := evening.Login(ctx, "admin", adminPassword); err != nil {
		t.Fatal(err)
	}
	late, err := noon.Submit(ctx, fax.Order{Number: "101", Title: "late"}, bytes.NewReader([]byte("good night\n")), 11, nil)
	if err != nil {
		t.Fatal(err)
	}
	timer := time.NewTimer(readyTimeout)
	defer timer.Stop()
	for {
		select {
		case d := <-evening.Events():
			if d.Event.Fax != late.ID || d.Event.Kind != fax.EventSent {
				continue
			}
			if d.Event.Node != "north" || d.Node != "north" || d.Via != clientlib.ViaCallback {
				t.Errorf("that the fax was sent is told by %s, %s, of node %s; want a callback of north", d.Node, d.Via, d.Event.Node)
			}
			return
		case <-timer.C:
			t.Fatal("nobody tells at west what north's line has done")
		}
	}
}
