package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelImport imports a growing archive again and again, between the steps of a story.
func TestModelImport(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	var old oldServer
	var story []step
	for n, do := range []func(*world, step){
		(*world).receive, (*world).comment, (*world).deleteReceived, (*world).deleteSent, (*world).forward, (*world).split,
		(*world).cutSite, (*world).putAway, (*world).deleteReceived, (*world).pry, (*world).mend, (*world).replaceAccount, (*world).leave,
		(*world).crashNode, (*world).restartNode, (*world).loseSite, (*world).backUpAndRestore, (*world).searchText,
	} {
		for _, do := range []func(*world, step){do, old.importAll} {
			story = append(story, step{action: &action{do: do}, who: n, where: n, how: n, pause: 10 * time.Second})
		}
	}
	r := play(t, layouts[0], story)
	if *storyFlag {
		t.Logf("\n%s", r)
	}
	if len(r.faults) > 0 || old.deleted == 0 {
		t.Errorf("faults: %v; deleted faxes were skipped %d times\n%s", r.faults, old.deleted, r)
	}
}

// An oldServer holds the archive that a story imports.
type oldServer struct {
	faxes   []oldFax
	deleted int // how often an import has skipped a deleted fax
}

type oldFax struct {
	fax.Import
	pages marks
	first *write
}

func (f oldFax) importAs(ctx context.Context, u *session) (fax.ImportOutcome, error) {
	file := f.pages.tiff()
	_, outcome, err := u.ImportFax(ctx, f.Import, io.NewSectionReader(bytes.NewReader(file), 0, int64(len(file))))
	return outcome, err
}

// importAll repeats the earlier imports, and adds a received and an outgoing fax. The oracle reports
// any call, mail or file that they cause.
func (o *oldServer) importAll(w *world, s step) {
	v := w.lookAround(s)
	if v == nil {
		return
	}
	for _, f := range o.faxes {
		if outcome, _ := f.importAs(w.within(), v.session); outcome == fax.ImportDeleted {
			o.deleted++
		} else if outcome == fax.ImportNew && f.first.sure && !f.first.undone {
			w.fault(takesEffect, "%s was imported a second time", f.Key)
		}
	}
	add := func(m fax.Import, pages marks) *write {
		m.Origin, m.At = m.Key, fax.At(time.Now().AddDate(-1, 0, 0))
		f := oldFax{Import: m, pages: pages}
		if f.first = v.act("imports "+m.Key, func(ctx context.Context) error { _, err := f.importAs(ctx, v.session); return err }); f.first != nil {
			o.faxes = append(o.faxes, f)
		}
		return f.first
	}
	sender, to := pick(v.people, s.who), v.holders[pick(v.departments, s.how).Name]
	r := w.newRequest(sender, w.newDocument(1), answers)
	w.mu.Lock()
	r.stopped = true
	w.mu.Unlock()
	r.job.change(add(fax.Import{Key: "the fax to " + r.number, Drawer: fax.Failed, Fault: "busy", To: r.number, Accounts: []string{sender.name}}, r.doc.pages), "add", false)

	n, pages, state := len(w.arrivals)+1, w.newPages(2), pick([]states{open, done}, s.how)
	a := &arrival{name: fmt.Sprint("fax ", n), caller: fmt.Sprintf("089777%04d", n), to: &person{name: "no rule"}, offered: pages, closed: state == done,
		document: document{pages: pages, stored: time.Now()}, comments: map[string]*fact{}}
	a.call = add(fax.Import{Key: a.name, Drawer: fax.Received, From: a.caller, To: to.number, Departments: []string{to.name}, Open: state == open, Note: "an old note"}, pages)
	if a.call != nil {
		w.arrivals, w.documents = append(w.arrivals, a), append(w.documents, &a.document)
		a.cabinets = map[*person]*fact{admin: {may: state, all: []*write{a.call}}, to: {may: state, all: []*write{a.call}}}
	}
}
