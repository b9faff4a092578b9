package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// dsnKinds maps the events that end a job to those of its delivery status notification.
var dsnKinds = map[fax.EventKind]fax.EventKind{
	fax.EventSent: fax.EventDSNDelivered, fax.EventFailed: fax.EventDSNFailed, fax.EventCancelled: fax.EventDSNFailed,
}

// dsn returns the request for a notification about j, or nil. j may be nil. The request lapses when
// a successor takes over the job, because its address is the leaver's.
func (j *jobRecord) dsn() *fax.DSN {
	if j == nil || j.Request == nil || len(j.Formers) > 0 {
		return nil
	}
	return j.Request.DSN
}

// enqueueDSN queues the notification that the sender of j has requested for e, and returns its
// address, or "" if there is none.
func (d *delta) enqueueDSN(j *jobRecord, e fax.Event) (address string) {
	request := j.dsn()
	if e.Kind = dsnKinds[e.Kind]; len(request.For(e.Kind)) == 0 {
		return ""
	}
	d.enqueue(fax.Target{Kind: fax.KindMail, Address: request.To}, e)
	return request.To
}

// DSN returns a job's request for a delivery status notification. It is nil if there is none, or the
// job has been deleted.
func (l *Ledger) DSN(job string) (*fax.DSN, error) {
	return query(l.view, func(d *delta) *fax.DSN { return load[jobRecord](d, inJobs, job).dsn() })
}
