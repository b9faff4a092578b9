package web

import (
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A fax from the web client is committed at once, with a send time a few seconds ahead. It therefore
// needs neither the browser nor this node to be sent. Until then, the pages of its session offer Undo.

const (
	undoMargin  = 2 * time.Second // added to Config.SendDelay, for loading the page that offers Undo
	maxUndoable = 8               // per session
)

// undoable is a fax that was submitted a moment ago.
type undoable struct {
	job   fax.Job
	until time.Time  // when Undo is no longer offered
	draft *fax.Draft // the form that Undo restores; nil for a resent or forwarded fax
}

// undoList holds the latest undoable faxes of a session, oldest first.
type undoList struct {
	mu   sync.Mutex
	list []undoable
}

// add appends u, unless a retry or another tab has already submitted the same fax.
func (l *undoList) add(u undoable) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.ContainsFunc(l.list, func(old undoable) bool { return old.job.ID == u.job.ID }) {
		l.list = append(l.list[max(0, len(l.list)+1-maxUndoable):], u)
	}
}

func (l *undoList) remove(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = slices.DeleteFunc(l.list, func(u undoable) bool { return u.job.ID == id })
}

// latest returns the newest fax that matches.
func (l *undoList) latest(matches func(undoable) bool) (_ undoable, found bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, u := range slices.Backward(l.list) {
		if matches(u) {
			return u, true
		}
	}
	return undoable{}, false
}

// sendDelay returns the value of fax.Order.Delay for faxes from the web client.
func (s *Server) sendDelay() time.Duration {
	if s.cfg.SendDelay == 0 {
		return 0
	}
	return s.cfg.SendDelay + undoMargin
}

// allowUndo makes the session's pages offer Undo for job j, which has just been submitted. draft may be nil.
func (r *request) allowUndo(j fax.Job, draft *fax.Draft) {
	if j.State == fax.Queued && j.Tries == 0 {
		r.visit.undoable.add(undoable{j, min(j.NotBefore, fax.At(time.Now().Add(r.sendDelay()))).Time(), draft})
	}
}

// undoOffer is the line with Undo at the foot of a page.
type undoOffer struct {
	Fax, Text    string
	Milliseconds int64 // for which the line is shown
}

// undoOffer returns the Undo notice for the newest fax that this session submitted and can still
// take back, or nil.
func (r *request) undoOffer() *undoOffer {
	now := time.Now()
	u, found := r.visit.undoable.latest(func(u undoable) bool { return u.until.After(now) })
	if !found {
		return nil
	}
	to := r.InlinePhone(u.job.Number)
	if u.job.Order != nil {
		to = r.T("%d recipient|%d recipients", u.job.Order.Of)
	}
	return &undoOffer{u.job.ID, r.T("The fax to %s is waiting to be sent.", to), min(u.until.Sub(now), r.cfg.SendDelay).Milliseconds()}
}

// unsendResponse tells static/page.js what happened.
type unsendResponse struct {
	Text  string `json:"text"`
	Draft string `json:"draft,omitempty"` // URL of the restored form
}

// unsend takes back a fax. A fax from the form "New fax" becomes a draft again, unless this node has
// restarted since and lost the form.
func (r *request) unsend() error {
	id := r.PathValue("id")
	u, _ := r.visit.undoable.latest(func(u undoable) bool { return u.job.ID == id })
	gone := fax.Errorf(fax.NotFound, "This fax can no longer be undone here. Look for it under Outgoing or Drafts.")
	err := r.visit.Unsend(r.Context(), id, u.draft)
	if u.draft == nil && fax.KindOf(err) == fax.NotFound { // for example, another tab has undone it
		return gone
	}
	if err == nil || fax.KindOf(err) == fax.Conflict {
		r.visit.undoable.remove(id)
	}
	if err != nil {
		return err
	}
	response, next := unsendResponse{Text: r.T("The fax was not sent.")}, r.back()
	if u.draft != nil {
		response.Draft = draftAddress(*u.draft) + "&undone=1"
		next = response.Draft
		if _, err := r.visit.Delete(r.Context(), id, false); err != nil { // it stays under Failed, as stopped
			r.cfg.Log.Info("cannot delete a fax that was undone", "fax", id, "err", err)
		}
	}
	if fromScript(r.Request) {
		return r.json(response)
	}
	http.Redirect(r.w, r.Request, next, http.StatusSeeOther)
	return nil
}

func draftURL(id string) string { return "/new?" + url.Values{"draft": {id}}.Encode() }
