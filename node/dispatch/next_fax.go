package dispatch

import "time"

// Grow appends the next waiting fax to the call. It implements modem.Growing.
func (p *sharedCall) Grow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	const lastPage = 10 * time.Minute // allowance for the page in progress
	if p.alone || time.Until(p.until) < lastPage || p.d.cfg.Drained(p.faxes[0].job.Last.Line) {
		return false
	}
	for i, g := range p.waiting {
		if !g.fresh() || g.callerID != p.faxes[0].callerID || g.senderID != p.faxes[0].senderID || g.check.answered(p.station) != nil {
			continue
		}
		if !boundarySurvives(p.faxes[len(p.faxes)-1], g) {
			return false
		}
		p.waiting = append(p.waiting[:i:i], p.waiting[i+1:]...)
		g.at, g.pages = p.lenLocked(), g.open()
		p.faxes = append(p.faxes, g)
		p.limit.Reset(p.lastsLocked(g))
		p.d.cfg.Log.Info("sending the fax in a call that is already connected to the same number", "job", g.job.ID, "as", p.faxes[0].job.ID)
		return true
	}
	return false
}

// boundarySurvives reports whether a receiver can tell where next begins after last. T.30 has one
// command, EOM, for both a new document and a new page format, so the format must stay the same.
func boundarySurvives(last, next *callFax) bool {
	if len(last.todo) == 0 || len(next.todo) == 0 {
		return false
	}
	a, errA := last.doc.Page(last.todo[len(last.todo)-1])
	b, errB := next.doc.Page(next.todo[0])
	return errA == nil && errB == nil && a.Resolution == b.Resolution && a.Image.Width == b.Image.Width
}
