package dispatch

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/queue"
)

// onHook is the pause before a line redials a number. Exchanges and fax machines need a
// moment to notice that the last call has ended.
const onHook = 5 * time.Second

// sharedCall is one call that carries several faxes to one number in sequence. Each fax is
// a separate attempt with its own lease, journal records and result. The first fax starts
// the call, and others join while it is in progress.
type sharedCall struct {
	d      *Dispatch
	name   string // key in Dispatch.shared
	cancel context.CancelCauseFunc

	mu      sync.Mutex
	faxes   []*callFax // faxes whose pages were given to the modem, in order
	waiting []*callFax
	station string // ID of the station that answered
	picked  bool   // a station has answered, so station is valid even if it is empty
	alone   bool   // the station accepts only one document per call
	cut     bool   // the call was ended to keep two faxes apart
	until   time.Time
	limit   *time.Timer
}

// callFax is a fax that is sent, or waits to be sent, in a sharedCall.
type callFax struct {
	*call
	ctx      context.Context
	number   string
	callerID string
	senderID string
	doc      modem.Pages        // without page headers
	open     func() modem.Pages // called when its turn comes, because the page headers show the time
	pages    modem.Pages
	todo     []int       // indexes of the pages to send
	at       int         // index of its first page within the call
	unhook   func() bool // stops its cancellation from ending the call
	finished bool        // its result has been sent
	result   chan faxResult
}

// faxResult is the result of a call for one fax.
type faxResult struct {
	rep   modem.Report
	cause error
	again bool // the fax was not sent and needs its own call; only rep.Known is set
}

// gather assigns queued faxes to lines that are already calling the same number. It skips
// lines on unresponsive nodes.
func (d *Dispatch) gather(ctx context.Context, running []fax.Job, all []fax.LineState) error {
	there := make(map[string]bool)
	for _, l := range d.led.suspects.responsive(time.Since(d.opened), all) {
		there[l.Node] = true
	}
	may := func(j *fax.Job) bool {
		return there[j.Last.Node] && (d.cfg.Together == nil || d.cfg.Together(j.Called())) &&
			!d.expect(j).known.Advise(time.Now()).Alone
	}
	for _, a := range d.led.jobs.waiting.Together(running, may) {
		if err := d.lease(ctx, a); err != nil {
			return err
		}
	}
	return nil
}

// sendFax sends a fax, either in a call already in progress to its number or in a new call.
func (d *Dispatch) sendFax(g *callFax) (modem.Report, error) {
	if g.callerID = g.job.CallerID; d.cfg.CallerID != nil {
		g.callerID = d.cfg.CallerID(g.job.Last.Line, &g.job)
	}
	g.senderID = g.job.SenderID
	if d.cfg.StationID != nil {
		g.senderID = d.cfg.StationID(g.job.Last.Line, &g.job)
	}
	for {
		var late <-chan time.Time
		if before := g.job.Effort.Deadline(); before != 0 {
			left := time.Until(before.Time())
			if left <= 0 { // as after a restart with an assigned job; the timer does not stop a call that this fax starts
				return modem.Report{Status: status.Aborted, Err: errLate}, errLate
			}
			timer := time.NewTimer(left)
			defer timer.Stop()
			late = timer.C
		}
		p, ours := d.join(g)
		if ours {
			d.done.Go(p.run)
		}
		var got faxResult
		select {
		case got = <-g.result:
		case <-late:
			if p.leave(g) {
				return modem.Report{Status: status.Aborted, Err: errLate}, errLate
			}
			got = <-g.result
		case <-g.ctx.Done():
			if p.leave(g) {
				return modem.Report{Status: status.Aborted, Err: context.Cause(g.ctx)}, context.Cause(g.ctx)
			}
			got = <-g.result
		}
		if !got.again {
			return got.rep, got.cause
		}
		if d.cfg.Drained(g.job.Last.Line) {
			return modem.Report{Status: status.Glare, Err: lines.ErrDrained}, nil
		}
		if g.check = d.expect(&g.job); got.rep.Known != (station.Known{}) {
			g.check.known = got.rep.Known
		}
		if pause.For(g.ctx, onHook) != nil || !g.fresh() {
			return modem.Report{Status: status.Aborted, Err: context.Cause(g.ctx)}, context.Cause(g.ctx)
		}
	}
}

// renewed records when c's lease was last renewed. A renewal without quorum is ignored, because
// it cannot stop other nodes from dialling. The exception is a job j that was submitted without
// quorum, since the other nodes do not have it.
func (c *call) renewed(renewedAt time.Time, j *fax.Job, noQuorum bool) {
	if noQuorum && (j == nil || j.Alone == "") {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leased = renewedAt
}

// fresh reports whether g's lease is still valid and g has not been cancelled.
func (g *callFax) fresh() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return time.Since(g.leased) < queue.Lease && g.ctx.Err() == nil
}

// join adds the fax g to the call in progress to its number. If there is no such call, it
// creates one and returns true; the new call must then be dialled.
func (d *Dispatch) join(g *callFax) (p *sharedCall, ours bool) {
	name := g.job.Last.Line + " " + g.number
	d.mu.Lock()
	defer d.mu.Unlock()
	if p = d.shared[name]; p != nil {
		p.mu.Lock()
		p.waiting = append(p.waiting, g)
		p.mu.Unlock()
		return p, false
	}
	g.at, g.pages = g.job.Confirmed, g.open()
	p = &sharedCall{d: d, name: name, faxes: []*callFax{g}, alone: g.check.known.Advise(time.Now()).Alone}
	d.shared[name] = p
	return p, true
}

// leave removes a waiting fax from the call. It returns false if the fax is no longer
// waiting.
func (p *sharedCall) leave(g *callFax) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, w := range p.waiting {
		if w == g {
			p.waiting = append(p.waiting[:i:i], p.waiting[i+1:]...)
			return true
		}
	}
	return false
}

func (p *sharedCall) run() {
	g := p.faxes[0]
	calling, cancel := context.WithCancelCause(context.WithoutCancel(g.ctx))
	defer cancel(nil)
	p.mu.Lock()
	p.cancel = cancel
	p.limit = time.AfterFunc(p.lastsLocked(g), func() { cancel(errTooLong) })
	p.mu.Unlock()
	defer p.limit.Stop()
	p.hook(g)
	out := modem.Outgoing{
		Number: g.number, Subaddress: g.job.Subaddress, Station: g.senderID, CallerID: g.callerID, Pages: p, First: g.at,
		Asking: p.asking, Confirmed: p.confirmed, Rejected: p.rejected, Answered: p.answered, Stage: p.stage, Known: g.check.known,
	}
	rep := p.d.cfg.Dial(calling, g.job.Last.Line, g.job.ID, out)
	p.end(rep, context.Cause(calling))
}

// hook arranges for the call to end if g, the fax being sent, is cancelled.
func (p *sharedCall) hook(g *callFax) {
	g.unhook = context.AfterFunc(g.ctx, func() { p.cancel(context.Cause(g.ctx)) })
}

// lastsLocked resets the call's deadline to allow for the remaining pages of the fax g, and
// returns the new timeout. The leader assumes that the call is over after that time.
func (p *sharedCall) lastsLocked(g *callFax) time.Duration {
	longest := queue.LongestCall(len(g.todo))
	p.until = time.Now().Add(longest)
	return longest
}

// shorten moves the call's deadline earlier to match pagesLeft. The leader computes the same
// timeout and then reassigns the job, so a partitioned node must hang up by then.
func (p *sharedCall) shorten(pagesLeft int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	longest := queue.LongestCall(pagesLeft)
	if until := time.Now().Add(longest); until.Before(p.until) {
		p.until = until
		p.limit.Reset(longest)
	}
}

// Len returns the number of pages in the call so far.
func (p *sharedCall) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lenLocked()
}

func (p *sharedCall) lenLocked() int {
	last := p.faxes[len(p.faxes)-1]
	return last.at + len(last.todo)
}

// of returns the fax that a page of the call belongs to, and the page's index in that fax.
func (p *sharedCall) of(page int) (g *callFax, own int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, next := range p.faxes {
		if g == nil || next.at <= page {
			g = next
		}
	}
	if i := page - g.at; i >= 0 && i < len(g.todo) {
		return g, g.todo[i]
	}
	return g, page
}

// Page implements modem.Pages.
func (p *sharedCall) Page(i int) (modem.Page, error) {
	g, own := p.of(i)
	page, err := g.pages.Page(own)
	page.Separate = i == g.at && g != p.faxes[0]
	return page, err
}

// answered returns an error if the machine with this stationID must not get the call's first
// fax. Grow checks the later faxes.
func (p *sharedCall) answered(stationID string) error {
	p.mu.Lock()
	p.station, p.picked = stationID, true
	p.mu.Unlock()
	return p.faxes[0].check.answered(stationID)
}

// asking runs before the remote station is asked to confirm a page. For the last page of a
// fax, it records that the fax may have arrived.
func (p *sharedCall) asking(page int) error {
	if g, _ := p.of(page); page+1 == g.at+len(g.todo) {
		return p.d.asking(g.call)
	}
	return nil
}

// confirmed records a confirmed page. Once its last page is confirmed, a fax counts as sent
// however the call ends.
func (p *sharedCall) confirmed(page int) error {
	g, own := p.of(page)
	p.mu.Lock()
	station, answered := p.station, p.picked
	p.mu.Unlock()
	incomplete := g.confirmed()+1 < g.pages.Len()
	if answered {
		g.proof.answeredBy(station, incomplete)
	}
	err := p.d.confirm(g.call, own)
	if answered && incomplete { // a complete fax is recorded when its call ends
		p.d.recognize(g.check, station)
	}
	p.passed(g, page, err)
	return err
}

func (p *sharedCall) stage(s modem.Stage) {
	p.mu.Lock()
	g := p.faxes[len(p.faxes)-1]
	for _, next := range p.faxes {
		if !next.finished {
			g = next
			break
		}
	}
	p.mu.Unlock()
	if i := s.Page - g.at; i >= 0 && i < len(g.todo) {
		s.Page = g.todo[i]
	}
	p.d.stage(g.call, s)
}

// sendResult reports a result for the fax g, unless it already has one.
func (p *sharedCall) sendResult(g *callFax, result faxResult) {
	p.mu.Lock()
	known := g.finished
	g.finished = !result.again
	p.mu.Unlock()
	if !known {
		if g.unhook != nil {
			g.unhook()
		}
		g.result <- result
	}
}

// end reports results for the unsent faxes when the call ends. The fax in progress gets the
// call's status. So do the waiting faxes if another call would fail in the same way; otherwise
// they are dialled separately.
func (p *sharedCall) end(rep modem.Report, cause error) {
	p.d.mu.Lock()
	delete(p.d.shared, p.name)
	p.d.mu.Unlock()
	p.mu.Lock()
	faxes, waiting, cut := p.faxes, p.waiting, p.cut
	p.waiting = nil
	p.mu.Unlock()
	for _, g := range faxes[1:] {
		if p.d.cfg.KeepTranscript != nil {
			p.d.cfg.KeepTranscript(g.job.ID, rep.Transcript)
		}
	}
	var unsent []*callFax
	for _, g := range faxes {
		if !g.finished {
			unsent = append(unsent, g)
		}
	}
	parted := !p.alone && rep.Known.Advise(time.Now()).Alone // the station hung up between two faxes
	began := unsent[0].confirmed() > unsent[0].job.Confirmed // regardless of the modem's report
	if g := unsent[0]; g == faxes[0] || !parted || began {
		own := rep
		own.Converted = nil
		for _, c := range rep.Converted {
			if of, _ := p.of(c.Page); of == g {
				own.Converted = append(own.Converted, c)
			}
		}
		p.sendResult(g, faxResult{rep: own, cause: g.cause(cause)})
		unsent = unsent[1:]
	}
	rep.Converted, rep.Pages = nil, 0
	if parted {
		p.d.learn(faxes[0].check, rep, ledger.Finish{At: fax.At(time.Now())})
	}
	for _, g := range append(unsent, waiting...) {
		if parted || cut || !appliesToNumber(rep.Status) {
			p.sendResult(g, faxResult{again: true, rep: modem.Report{Known: rep.Known}})
			continue
		}
		_ = g.check.answered(p.station) // each fax records the unexpected station itself
		p.sendResult(g, faxResult{rep: rep, cause: g.cause(cause)})
	}
}

// cause returns the reason for a local hang-up: cancellation of the fax g, or a timeout in
// callErr. Otherwise it returns nil.
func (g *callFax) cause(callErr error) error {
	if g.ctx.Err() == nil && callErr != errTooLong {
		return nil
	}
	return cmp.Or(context.Cause(g.ctx), callErr)
}

// appliesToNumber reports whether any fax to the same number would have ended with this
// status.
func appliesToNumber(code status.Code) bool {
	return code.Kind() == status.Temporary && code != status.PageRejected || code == status.UnknownNo || code == status.OtherStation
}
