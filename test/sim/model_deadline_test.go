package sim

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelDeadline lets held faxes miss their deadline, in a healthy cluster and while a site is
// cut off. In random stories, a fax is seldom still waiting at its deadline.
func TestModelDeadline(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	miss := &action{do: (*world).missDeadline}
	r := play(t, layouts[0], []step{{action: miss}, {action: &action{do: (*world).cutSite}, where: 1, how: 1}, {action: miss, where: 1}})
	if len(r.faults) > 0 || !r.commands["Expire"] {
		t.Errorf("faults: %v; a fax has expired: %t\n%s", r.faults, r.commands["Expire"], r)
	}
}

// missDeadline holds a scheduled fax until after its deadline.
func (w *world) missDeadline(s step) {
	u, err := w.login(w.employed[accountNames[0]], pick(w.hosts, s.where))
	w.must("log in", err)
	r, now := w.newRequest(u.person, w.newDocument(1), answers), time.Now()
	o := fax.Order{Number: r.number, NotBefore: fax.At(now.Add(time.Minute)), Effort: &fax.Effort{Before: fax.At(now.Add(2 * time.Minute))}}
	file := r.doc.pages.tiff()
	var j fax.Job
	u.submit(r, "holds a fax with a deadline", func(ctx context.Context) error {
		if j, err = u.Submit(ctx, o, bytes.NewReader(file), int64(len(file)), nil); err == nil {
			_, err = u.Direct(ctx, j.ID, fax.Held)
		}
		return err
	})
	w.must("hold a fax", err)
	r.held = true
	w.forbid(r)
	time.Sleep(3 * time.Minute)
	j, err = u.Job(w.within(), j.ID)
	w.must("look up a fax", err)
	if j.State != fax.Undone {
		w.fault(takesEffect, "the fax for %s is %s after its deadline", r.number, j.State)
	}
}
