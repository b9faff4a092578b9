package sim

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (w *world) newDocument(pages int) *document {
	d := &document{pages: w.newPages(pages), stored: time.Now()}
	w.documents = append(w.documents, d)
	return d
}

// newRequest gives a document a new number, whose machine expects each page once.
func (w *world) newRequest(owner *person, doc *document, m machine) *request {
	w.mu.Lock()
	r := &request{number: fmt.Sprintf("040555%04d", len(w.requests)+1), owner: owner, doc: doc, machine: m, jobs: 1, allowed: map[mark]int{}, arrived: map[mark]int{}}
	w.requests[r.number] = r
	w.mu.Unlock()
	w.allow(r, doc.pages)
	return r
}

// allow lets each of the pages arrive once more.
func (w *world) allow(r *request, pages marks) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range pages {
		r.allowed[m]++
	}
	r.stopped = false
}

func (w *world) forbid(r *request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.stopped = true
}

// submit makes the request that creates the job of r.
func (s *session) submit(r *request, what string, request func(context.Context) error) *write {
	c := s.act(fmt.Sprintf("%s to %s", what, r.number), request)
	if r.job.change(c, "add", false); c == nil {
		s.w.forbid(r)
	}
	return c
}

func (w *world) send(s step) {
	v := w.lookAround(s)
	if v == nil {
		return
	}
	u := v.as(pick(v.people, s.who))
	if u == nil {
		return
	}
	doc := w.newDocument(1 + s.how%3)
	r := w.newRequest(u.person, doc, pick([]machine{answers, unreachable, answers, busyOnce, hangsUpOnce}, s.how))
	text := textMarker + r.number
	o, what, file := fax.Order{Number: r.number, Title: "Title" + text, Labels: []string{"Label" + text}, Effort: &fax.Effort{Tries: 1 + s.which%2}}, "sends a fax", doc.pages.tiff()
	o.ExpectAnswer = s.who%3 != 0
	if s.how%2 == 0 {
		o.NotBefore, what = fax.At(time.Now().Add(time.Minute)), "schedules a fax"
	}
	if !w.wholeSince.IsZero() { // a node without a quorum refuses keys
		o.Key = "Key" + text
	}
	if s.which != 3 {
		u.submit(r, what, func(ctx context.Context) error {
			_, err := u.Submit(ctx, o, bytes.NewReader(file), int64(len(file)), nil)
			return err
		})
		return
	}
	other := w.newRequest(u.person, doc, answers)
	c := u.submit(r, what+" to "+other.number+" and", func(ctx context.Context) error {
		_, err := u.SubmitTo(ctx, o, []fax.Recipient{{Number: r.number}, {Number: other.number}},
			[]clientlib.Document{{Content: bytes.NewReader(file), Size: int64(len(file))}}, clientlib.Progress{})
		return err
	})
	if other.job.change(c, "add", false); c == nil {
		w.forbid(other)
	}
}

func (w *world) saveDraft(s step) {
	v := w.lookAround(s)
	if v == nil {
		return
	}
	u := v.as(pick(v.people, s.who))
	if u == nil {
		return
	}
	d := &draft{id: fmt.Sprintf("draft-%016d", len(w.drafts)+1), owner: u.person, doc: w.newDocument(1)}
	w.drafts = append(w.drafts, d)
	d.change(u.act(fmt.Sprint("saves draft ", len(w.drafts)), func(context.Context) error {
		_, err := u.web("/draft", url.Values{"draft": {d.id}, "file": {string(d.doc.pages.tiff())}})
		return err
	}), "add", false)
}

// findDraft opens a recent draft as its owner.
func (w *world) findDraft(s step) (u *session, d *draft, form url.Values, name string) {
	v := w.lookAround(s)
	if v == nil || len(w.drafts) == 0 {
		return nil, nil, nil, ""
	}
	d = recent(w.drafts, s.which/3)
	if u = v.as(d.owner); u == nil {
		return nil, nil, nil, ""
	}
	return u, d, u.openDraft(d.id), fmt.Sprint("draft ", slices.Index(w.drafts, d)+1)
}

func (w *world) sendDraft(s step) {
	u, d, form, name := w.findDraft(s)
	if form == nil {
		return
	}
	r := w.newRequest(u.person, d.doc, answers)
	form.Set("to", r.number)
	d.change(u.submit(r, "sends "+name, func(context.Context) error {
		form.Set("tell", "1")
		_, err := u.web("/new", form)
		if fax.KindOf(err) == fax.Apart {
			form.Del("tell")
			_, err = u.web("/new", form)
		}
		return err
	}), "remove", true) // the draft is discarded by a second request, which may fail
}

func (w *world) discardDraft(s step) {
	if u, d, form, name := w.findDraft(s); form != nil {
		d.change(u.act("discards "+name, func(context.Context) error {
			_, err := u.web("/drafts/discard", url.Values{"draft": {d.id}})
			return err
		}), "remove", false)
	}
}

// findJob returns a recent job that suits an action, and the session of its owner.
func (w *world) findJob(s step, suits func(fax.Job) bool) (*session, fax.Job, *request) {
	v := w.lookAround(s)
	if v == nil {
		return nil, fax.Job{}, nil
	}
	_, jobs, _ := v.list(fax.Query{})
	jobs = slices.DeleteFunc(jobs, func(j fax.Job) bool {
		r := w.requestTo(j.Number)
		return r == nil || r.owner == admin || j.Tally != nil || !suits(j)
	})
	if len(jobs) == 0 {
		return nil, fax.Job{}, nil
	}
	j := recent(jobs, s.which)
	r := w.requestTo(j.Number)
	return v.as(r.owner), j, r
}

func waits(j fax.Job) bool { return j.State == fax.Queued || j.State == fax.Held }
func ended(j fax.Job) bool { return j.State.Ended() }

func (w *world) change(s step) {
	u, j, old := w.findJob(s, waits)
	if u == nil {
		return
	}
	r := w.newRequest(u.person, old.doc, answers)
	r.held = old.held
	c := u.submit(r, "redirects the fax for "+old.number, func(ctx context.Context) error {
		_, err := u.ChangeJob(ctx, j.ID, fax.JobChange{Number: r.number})
		return err
	})
	if old.job.change(c, "remove", old.jobs > 1); c != nil && c.sure && old.jobs == 1 {
		w.forbid(old)
	}
	if c != nil {
		r.job.all = append(r.job.all, old.job.all...)
	}
}

// remaining returns the pages that the job does not show as confirmed.
func remaining(j fax.Job, r *request) marks {
	return r.doc.pages[max(len(r.doc.pages)-len(j.RemainingPages()), 0):]
}

func (w *world) resend(s step) {
	u, j, old := w.findJob(s, ended)
	if u == nil {
		return
	}
	resend := func(number string) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := u.Resend(ctx, j.ID, fax.Order{ID: clientlib.NewID(), Number: number, Effort: &fax.Effort{Tries: 1}})
			return err
		}
	}
	if j.State == fax.Done || s.how%2 == 0 {
		r := w.newRequest(u.person, old.doc, answers)
		r.resend = true
		r.partial = old.jobs > 1 || old.partial
		u.submit(r, "resends the fax for "+old.number, resend(r.number))
		return
	}
	w.allow(old, remaining(j, old))
	w.mu.Lock()
	old.deadline = time.Time{}
	w.mu.Unlock()
	old.jobs++
	old.job.change(u.act("resends the fax for "+old.number, resend("")), "add", false)
}

// direct cancels, holds or resumes a job.
func (w *world) direct(s step) {
	u, j, r := w.findJob(s, func(j fax.Job) bool { return !ended(j) })
	if u == nil {
		return
	}
	state, verb := fax.Cancelled, "cancels"
	if j.State == fax.Held && s.how%3 != 0 {
		state, verb = fax.Queued, "resumes"
		if w.allow(r, nil); !r.held || j.Reason != "" { // the cluster may have warned of a duplicate
			w.allow(r, remaining(j, r))
		}
	} else if s.how%2 == 0 {
		state, verb, r.held = fax.Held, "holds", true
	}
	r.cancelled = r.cancelled || state == fax.Cancelled
	var after fax.Job
	c := u.act(verb+" the fax for "+r.number, func(ctx context.Context) (err error) {
		after, err = u.Direct(ctx, j.ID, state)
		return err
	})
	if c != nil && c.sure && state != fax.Queued && after.State == state && after.CancelWarning() == "" && r.jobs == 1 {
		w.forbid(r)
	}
}

func (w *world) deleteSent(s step) {
	u, j, r := w.findJob(s, ended)
	if u == nil {
		return
	}
	c := u.act("deletes the fax for "+r.number, func(ctx context.Context) error {
		_, err := u.Delete(ctx, j.ID, false)
		return err
	})
	r.job.change(c, "remove", r.jobs > 1)
}
