package web

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// fakeOutbox delays faxes, and records which are undone.
type fakeOutbox struct {
	undone []string
}

func (o *fakeOutbox) desk() *fakeDesk {
	return &fakeDesk{on: overrides{
		Resend:     o.Resend,
		Unsend:     o.Unsend,
		SubmitTold: o.SubmitTold,
		Delete:     o.Delete,
	}}
}

func (*fakeOutbox) Resend(_ context.Context, id string, o fax.Order) (fax.Job, error) {
	return fax.Job{ID: "again-" + id, Number: "0302", State: fax.Queued, NotBefore: fax.At(time.Now().Add(o.Delay))}, nil
}

func (o *fakeOutbox) Unsend(_ context.Context, id string, _ *fax.Draft) error {
	if slices.Contains(o.undone, id) {
		return fax.Errorf(fax.NotFound, "there is no job %q", id)
	}
	o.undone = append(o.undone, id)
	return nil
}

// Every page of the session offers Undo while the fax waits, as a form that needs no script.
func TestUndoOffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &fakeOutbox{}
		s := New(Config{Desk: fakeLogin{o.desk()}, Scratch: t.TempDir(), NewID: func() string { return "id" }, SendDelay: 10 * time.Second})
		defer s.Close()
		b := &browser{t: t, handler: s.Handler()}
		b.signIn()
		wantOffer := func(id string, milliseconds int) {
			t.Helper()
			page, want := b.get("/new").Body.String(), fmt.Sprintf(`action="/fax/%s/unsend" data-for="%d"`, id, milliseconds)
			if id == "" && strings.Contains(page, "unsend") || id != "" && !strings.Contains(page, want) {
				t.Errorf("want an offer for %q of %d ms:\n%s", id, milliseconds, page)
			}
		}
		wantOffer("", 0)
		b.post("/fax/a/resend", url.Values{})
		wantOffer("again-a", 10000)
		time.Sleep(5 * time.Second)
		b.post("/fax/b/resend", url.Values{})
		wantOffer("again-b", 10000)
		for _, want := range []int{http.StatusSeeOther, http.StatusNotFound} {
			if w := b.post("/fax/again-b/unsend", url.Values{}); w.Code != want || len(o.undone) != 1 {
				t.Errorf("undo: status %d, want %d; undone %q", w.Code, want, o.undone)
			}
		}
		wantOffer("again-a", 7000)
		time.Sleep(7 * time.Second)
		wantOffer("", 0)
	})
}

// A server that has restarted since it offered Undo still stops the fax.
func TestUndoAfterRestart(t *testing.T) {
	o := &fakeOutbox{}
	if w := signedInAt(t, fakeLogin{o.desk()}).post("/fax/a/unsend", url.Values{}); w.Code != http.StatusSeeOther || len(o.undone) != 1 {
		t.Errorf("status %d; undone %q", w.Code, o.undone)
	}
}

func TestStopWarnsOfIsland(t *testing.T) {
	d := &fakeDesk{}
	d.on.Direct = func(_ context.Context, id string, to fax.State) (fax.Job, error) {
		return fax.Job{ID: id, State: to, Asked: []string{"south"}}, nil
	}
	b := signedInAt(t, fakeLogin{d})
	if w := b.post("/fax/a/stop", url.Values{}); !strings.Contains(w.Body.String(), "may still go out: it was first submitted to the server south") {
		t.Errorf("stop: status %d: %s", w.Code, w.Body)
	}
	if w := b.post("/fax/a/hold", url.Values{}); w.Code != http.StatusSeeOther {
		t.Errorf("hold: status %d", w.Code)
	}
}

func (o *fakeOutbox) SubmitTold(ctx context.Context, order fax.Order, _ func(int, int)) (fax.Job, error) {
	return o.Resend(ctx, order.Original, order)
}

func (*fakeOutbox) Delete(context.Context, string, bool) (d fax.Deletion, err error) { return d, nil }

func TestUndoOfReplyOpensViewer(t *testing.T) {
	o := &fakeOutbox{}
	s := New(Config{Desk: fakeLogin{o.desk()}, Scratch: t.TempDir(), NewID: func() string { return "id" }, SendDelay: time.Hour})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	b.postMultipart("/new", fields("original=in1&to=0302"))
	equal(t, b.post("/fax/again-in1/unsend", url.Values{}).Header().Get("Location"), fillURL("in1", "id")+"&undone=1")
}
