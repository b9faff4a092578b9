package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// JobCover describes the cover page of a job, so that it can be drawn again with a corrected number.
type JobCover struct {
	Text *fax.Cover `msgpack:"t,omitempty"` // nil if the job has no cover page of its own
	Body int        `msgpack:"b,omitempty"` // the number of pages after the cover
	// Names is set only within a SubmitOrder, whose jobs each get the name and company of their recipient.
	Names []fax.Recipient `msgpack:"n,omitempty"`
}

// JobCover returns the description of a job's cover page, or nil if none was stored.
func (l *Ledger) JobCover(id string) (*JobCover, error) {
	j, err := read[jobRecord](l, inJobs, id, "job", id)
	return j.Request.cover(), err
}

func (r *Request) cover() *JobCover {
	if r == nil {
		return nil
	}
	return r.Cover
}

func (r Request) withCover(c *JobCover) *Request {
	r.Cover = c
	return &r
}

// forLeg returns the request of an order as job i stores it.
func (r *Request) forLeg(i int) *Request {
	c := r.cover()
	if c == nil || c.Text == nil || i >= len(c.Names) {
		return r
	}
	text := *c.Text
	text.ToName, text.ToCompany = c.Names[i].Name, c.Names[i].Company
	return r.withCover(&JobCover{Text: &text, Body: c.Body})
}

// inheritCover gives c the cover of the job old, which may be nil, if c repeats its pages.
func (c *Submit) inheritCover(old *jobRecord) {
	if old != nil && old.Fax.Hash == c.Job.Fax.Hash && c.Request != nil && c.Request.Cover == nil {
		c.Request = c.Request.withCover(old.Request.cover())
	}
}
