package dispatch

import (
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Many machines print a page and reject it all the same. A rejected page is therefore sent
// a limited number of times, counted over all calls of the fax, and then skipped. A fax
// with a skipped page fails once its other pages are confirmed, and is not retried.

var (
	errTooManyRejected = errors.New("the receiver has rejected too many pages")
	errEndRejected     = errors.New("the receiver has rejected the last page of a fax, so the next fax gets its own call")
)

// pageSends returns how many times a rejected page may be sent in total.
func (d *Dispatch) pageSends(c *call) int {
	switch {
	case c.job.Tries <= 1 && len(c.job.Rejected) == 0 && c.check.known.Advise(time.Now()).GiveUp:
		return 1 // earlier faxes have shown that the station rejects every page
	case d.cfg.PageSends != nil:
		return d.cfg.PageSends()
	}
	return agreed.RejectedPageSends.In(nil)
}

// reject writes the rejection of a page to the journal before the call continues, and
// reports whether to skip the page.
func (d *Dispatch) reject(c *call, page int) (skip bool, err error) {
	j := c.progress()
	skip = j.RejectPage(page, d.pageSends(c))
	c.mu.Lock()
	c.asked = false // the receiver has responded
	c.mu.Unlock()
	err = d.advance(c, &j, nil)
	d.cfg.Log.Warn("page rejected", "job", j.ID, "page", page+1, "skipped", skip, "err", err)
	if err == nil && len(j.SkippedPages()) >= fax.MaxRejectedPages {
		err = errTooManyRejected
	}
	return skip, err
}

// onlyRejectedLeft reports whether j must fail because the receiver rejected pages: only
// rejected pages remain, or fax.MaxRejectedPages were skipped.
func onlyRejectedLeft(j *fax.Job) bool {
	skipped := len(j.SkippedPages())
	return skipped > 0 && j.Confirmed+skipped >= j.Fax.Pages || skipped >= fax.MaxRejectedPages
}

// rejection returns a sentence that lists a job's rejected pages, or "".
func rejection(j *fax.Job) string {
	if pages := j.RejectedText(); pages != "" {
		return "The receiver rejected " + pages + "."
	}
	return ""
}

// failRejected fills in f to fail a job because of its rejected pages.
func failRejected(f *ledger.Finish, j *fax.Job, p queue.Policy, got queue.Reach) {
	next := p.After(j, status.PageRejected, got, f.At)
	f.State, f.Status, f.Calls = fax.Undone, int(status.PageRejected), &next.Calls
	f.Reason = rejection(j)
	if j.Confirmed+len(j.Rejected) < j.Fax.Pages {
		f.Reason += " The remaining pages were not sent."
	} else if j.Confirmed > 0 {
		f.Reason += " The receiver confirmed all other pages."
	}
	f.Reason += fmt.Sprintf(" Some machines print the pages that they reject: ask the receiver. To send the unconfirmed pages again: faxmesh resend %s", j.ID)
}

// rejected records that the receiver rejected a page, and reports whether to skip it.
func (p *sharedCall) rejected(page int) (skip bool, err error) {
	g, own := p.of(page)
	if skip, err = p.d.reject(g.call, own); !skip {
		return false, err
	}
	if next, _ := p.of(page + 1); next != g && err == nil { // its first page would pass for the repetition
		p.mu.Lock()
		p.cut, err = true, errEndRejected
		p.mu.Unlock()
	}
	p.passed(g, page, err)
	return skip, err
}

// passed runs after a page of the current fax was confirmed or skipped. If that fax has pages
// left, the call's deadline is shortened. Otherwise, if another fax follows and callErr is
// nil, the current fax is reported as sent.
func (p *sharedCall) passed(current *callFax, page int, callErr error) {
	if left := current.at + len(current.todo) - page - 1; left > 0 {
		p.shorten(left)
	} else if callErr == nil && page+1 < p.Len() {
		next, _ := p.of(page + 1)
		p.hook(next)
		p.sendResult(current, faxResult{rep: modem.Report{Status: status.OK, Remote: p.station, Pages: current.confirmed() - current.job.Confirmed, Duration: time.Second}})
	}
}
