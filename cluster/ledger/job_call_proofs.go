package ledger

import (
	"crypto/sha256"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxProved is the maximum number of pages in one PutProof.
const MaxProved = 400

// PutProof stores a node's evidence of a call, for the fax's receipt. A long call is
// reported in several commands, each of which replaces the call's summary. PutProof is
// idempotent and does nothing if the job was deleted.
type PutProof struct {
	Job   string    `msgpack:"j"`
	Proof fax.Proof `msgpack:"p"`
}

func (c PutProof) apply(d *delta) (*fax.Job, error) {
	j := load[jobRecord](d, inJobs, c.Job)
	if j == nil {
		return nil, nil
	}
	p := c.Proof
	if p.Attempt < 1 || p.Attempt > j.Tries {
		return nil, fax.Errorf(fax.Conflict, "job %s had %d attempts; there is no attempt %d", c.Job, j.Tries, p.Attempt)
	}
	if err := fax.CheckName("node", p.Node); err != nil {
		return nil, err
	}
	if p.First < 0 || len(p.Pages) > MaxProved || p.First+len(p.Pages) > j.Fax.Pages {
		return nil, fax.RewordedErrorf(fax.Invalid, "job %s has %d pages; cannot confirm %d pages after page %d", c.Job, j.Fax.Pages, len(p.Pages), p.First)
	}
	for _, page := range p.Pages {
		if n := len(page.Sum); n != 0 && n != sha256.Size {
			return nil, fax.RewordedErrorf(fax.Invalid, "a page's SHA-256 must be 32 bytes long, not %d", len(page.Sum))
		}
	}
	p.From = clip(p.From, fax.MaxTitle)
	p.Line, p.Dialled = clip(p.Line, fax.MaxName), clip(p.Dialled, fax.MaxNumber)
	p.Reason, p.Remote, p.Details = clip(p.Reason, fax.MaxReason), clip(p.Remote, fax.MaxName), clip(p.Details, fax.MaxTitle)
	d.store(inProofs, proofKey(c.Job)+number64(uint64(p.Attempt))+number64(uint64(p.First)), p)
	return nil, nil
}

func proofKey(job string) string { return job + "\x00" }

func (d *delta) dropProofs(job string) {
	for _, key := range d.keys(inProofs, proofKey(job)) {
		d.delete(inProofs, key)
	}
}

// inheritProofs copies the records of confirmed pages from srcJob to its resend, dstJob, as
// attempt 0.
func (d *delta) inheritProofs(srcJob, dstJob string) {
	for _, key := range d.keys(inProofs, proofKey(srcJob)) {
		if p := load[fax.Proof](d, inProofs, key); p != nil && len(p.Pages) > 0 {
			p.Attempt = 0
			d.store(inProofs, proofKey(dstJob)+number64(0)+number64(uint64(p.First)), *p)
		}
	}
}

// Proofs returns the transmission record of each call of a job, oldest first. Calls made by
// older releases have none. If the job is a resend, attempt 0 holds the pages confirmed
// before.
func (l *Ledger) Proofs(job string) (calls []fax.Proof, err error) {
	err = l.view(func(st state) error {
		return each(st, inProofs, proofKey(job), func(p fax.Proof) bool {
			if last := len(calls) - 1; last >= 0 && calls[last].Attempt == p.Attempt {
				calls[last] = mergeProof(calls[last], p)
			} else {
				calls = append(calls, p)
			}
			return true
		})
	})
	return calls, err
}

// mergeProof adds a partial report to a call's transmission record. Reports may overlap,
// because a restarted node reports all pages again.
func mergeProof(call, part fax.Proof) fax.Proof {
	first, pages := call.First, call.Pages
	known := first + len(pages)
	if part.First > known { // a part is missing; leave its pages blank
		pages = append(pages, make([]fax.ProvedPage, part.First-known)...)
	}
	if part.First+len(part.Pages) > known {
		pages = append(pages[:part.First-first:part.First-first], part.Pages...)
	}
	if call.Ended == 0 || part.Ended > 0 {
		call = part
	}
	call.First, call.Pages = first, pages
	return call
}
