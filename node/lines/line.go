package lines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// line is one modem and the goroutine that owns it.
type line struct {
	Line
	owner *Lines
	log   *slog.Logger
	dial  chan dialRequest
	take  chan struct{} // requests to answer without a ring
	wake  chan struct{} // signalled when drained, stopping or trunk changes
	stop  func()        // ends run, and waits for it

	publishing sync.Mutex // keeps an older state from being published after a newer one
	removed    bool       // set by Remove; guarded by publishing

	mu    sync.Mutex
	state string
	job   string
	since fax.Millis
	fault string // cause and remedy, while the line is down

	active   *activeCall // nil between calls
	drained  bool        // set by Drain
	stopping bool        // set by Quiesce
	retired  bool        // set by Retire
	noSpace  bool        // pages cannot be stored
	trunk    TrunkState

	declined time.Time // when a ring was last left unanswered; owned by run
}

// dialRequest asks a line to make a call. The result is sent on report, which is buffered.
type dialRequest struct {
	ctx    context.Context
	job    string
	out    modem.Outgoing
	report chan modem.Report
}

var (
	errModem      = errors.New("the modem does not respond")
	errClosed     = errors.New("the line's USE or ANSWERHOURS setting does not allow it now")
	errNotServing = errors.New("the line is drained")
	errOffDuty    = errors.New("the line's USE or SENDHOURS setting does not allow outgoing calls now")
)

func (l *line) run(ctx context.Context) {
	defer func() {
		if err := l.Modem.Close(); err != nil {
			l.log.Warn("the modem did not close properly", "err", err)
		}
		l.enterWithFault(Down, "", cmp.Or(l.drainFault(), fax.FaultStopping))
	}()
	faults := 0 // consecutive modem failures
	for ctx.Err() == nil {
		var err error
		if l.drainFault() != "" {
			err = l.rest(ctx)
		} else {
			l.enterIdle(time.Now())
			err = l.serve(ctx)
		}
		if errors.Is(err, errNoSpace) {
			err = l.awaitSpace(ctx, err)
		}
		switch {
		case err == nil:
			faults = 0
		case ctx.Err() == nil:
			faults++
			l.revive(ctx, faults, err)
		}
	}
}

// serve waits for one incoming or outgoing call and handles it. An error means that the
// modem needs a reset.
func (l *line) serve(ctx context.Context) error {
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	type result struct {
		ring modem.Ring
		err  error
	}
	rung := make(chan result, 1)
	go func() {
		ring, err := l.Modem.WaitRing(waiting)
		rung <- result{ring, err}
	}()
	clock, stopClock := l.Duty.clock()
	defer stopClock()
	for {
		select {
		case now := <-clock:
			l.enterIdle(now)
			continue
		case r := <-rung:
			if r.err != nil {
				return fmt.Errorf("the modem failed while waiting for an incoming call: %w", r.err)
			}
			return l.answer(ctx, r.ring)
		case <-l.take:
			stop()
			r := <-rung
			if r.err != nil && !errors.Is(r.err, context.Canceled) {
				return fmt.Errorf("cannot stop the modem from waiting for incoming calls: %w", r.err)
			}
			return l.pickUp(ctx, r.ring)
		case d := <-l.dial:
			if l.offDuty(d) || l.trunkRefuses(d) {
				continue
			}
			stop()
			r := <-rung
			switch {
			case r.err == nil && l.OnTrunk: // Dial hands the call to an idle channel
			case r.err == nil: // a call came in at the same moment and takes precedence
				d.report <- modem.Report{Status: status.Glare}
				return l.answer(ctx, r.ring)
			case !errors.Is(r.err, context.Canceled):
				d.report <- modem.Report{Status: status.ModemFailure, Err: r.err}
				return fmt.Errorf("cannot stop the modem from waiting for incoming calls: %w", r.err)
			}
			return l.call(ctx, d)
		case <-l.wake:
			if l.drainFault() == "" {
				l.enterIdle(time.Now())
				continue
			}
		case <-ctx.Done():
		}
		stop()
		if r := <-rung; r.err == nil {
			l.decline(r.ring, modem.RefuseUnavailable, errNotServing)
		}
		return nil
	}
}

// call makes the requested outgoing call. Cancelling ctx or d.ctx ends it.
func (l *line) call(ctx context.Context, d dialRequest) error {
	calling, end, ok := l.beginCall(d.ctx)
	if !ok {
		l.refuseRing(modem.RefuseUnavailable)
		d.refuseDrained()
		return nil
	}
	defer end()
	l.enter(Sending, d.job)
	calling, cancel := context.WithCancel(calling)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	call := calls.Call{Direction: calls.Out, At: fax.At(time.Now()), Number: phone.Mask(d.out.Number), Fax: d.job, Proof: d.out.Trial != nil}
	calling, endRecording := l.record(calling, &call)
	if endRecording != nil { // no other fax may join, since the recording is deleted with this one
		d.out.Pages = struct{ modem.Pages }{d.out.Pages}
	}
	rep := Send(calling, l.Modem, d.out)
	if call = l.report(call, rep); endRecording != nil {
		endRecording(call, []string{d.job})
	}
	switch {
	case call.Proof: // the list of calls has its log
	case rep.Duration == 0: // keep the log of an earlier answered call, which is more useful
		l.owner.transcripts.add(d.job, rep.Transcript, l.log)
	default:
		l.owner.transcripts.write(d.job, rep.Transcript, l.log)
	}
	l.countCall(call, rep)
	d.report <- rep
	if rep.Status == status.ModemFailure {
		return errors.Join(errModem, rep.Err)
	}
	return nil
}

// answer answers a ringing call if the line's hours allow it.
func (l *line) answer(ctx context.Context, ring modem.Ring) error {
	if !l.Duty.answers(time.Now()) {
		l.log.Info("incoming call not answered: "+errClosed.Error(), "caller", ring.Caller)
		l.decline(ring, modem.RefuseClosed, errClosed)
		return nil
	}
	return l.receive(ctx, ring)
}

// receive answers a call and writes its pages to the spool as they arrive.
func (l *line) receive(ctx context.Context, ring modem.Ring) error {
	ctx, end, ok := l.beginCall(ctx)
	if !ok {
		l.log.Info("incoming call not answered: the line is drained", "caller", ring.Caller)
		l.decline(ring, modem.RefuseUnavailable, errNotServing)
		return nil
	}
	end = sync.OnceFunc(end)
	defer end()
	l.enter(Ringing, "")
	f := fax.ReceivedFax{
		ID: l.owner.cfg.NewID(), Node: l.owner.cfg.Node, Line: l.Name,
		Called: ring.Called, Caller: ring.Caller, Name: ring.Name, Ring: ring.Pattern, At: fax.At(time.Now()),
	}
	f.Called = cmp.Or(f.Called, l.Number)
	log := l.log.With("call", f.ID)
	log.Info("ringing", "caller", f.Caller, "name", ring.Name, "called", f.Called, "ring", ring.Pattern)
	if err := l.owner.cfg.MayAnswer(); err != nil {
		log.Warn("incoming call not answered", "err", err)
		end() // the report blocks if the cause is a hung disk, and a stop must not wait for that
		l.decline(ring, modem.RefuseUnavailable, err)
		return nil
	}
	if err := l.owner.cfg.MayAnswerOn(l.Name); err != nil {
		log.Warn("incoming call not answered", "err", err)
		l.decline(ring, modem.RefuseBusy, err)
		return nil
	}
	if err := l.owner.spool.reserve.Hold(); err != nil {
		log.Error("incoming call not answered: the disk is full; free some space", "err", err)
		l.decline(ring, modem.RefuseUnavailable, errNoSpace)
		return fmt.Errorf("%w: %w", errNoSpace, err)
	}
	in := documents{newID: l.owner.cfg.NewID, all: []*intake{l.owner.spool.intake(f)}}
	receiving, cancel := context.WithTimeout(ctx, LongestReceive)
	defer cancel()
	l.enter(Receiving, f.ID)
	call := calls.Call{ID: f.ID, Direction: calls.In, At: f.At, Number: f.Caller, Called: f.Called}
	receiving, endRecording := l.record(receiving, &call)
	rep := l.Modem.Receive(receiving, modem.Incoming{
		Station: l.owner.cfg.Station,
		Store: func(ctx context.Context, p modem.ReceivedPage) error {
			if err := in.store(ctx, p); err != nil {
				log.Error("a received page could not be stored; it is not confirmed to the sender", "page", p.Index+1, "err", err)
				return err
			}
			log.Info("page stored", "page", p.Index+1, "bad_rows", p.BadRows)
			return nil
		},
		Keep: func(ctx context.Context, p modem.ReceivedPage) error {
			if err := in.keep(ctx, p); err != nil {
				log.Error("cannot store a received page that was not confirmed to the sender", "page", p.Index+1, "err", err)
				return err
			}
			log.Warn("unconfirmed page stored", "page", p.Index+1, "rejected", p.Fault == modem.Rejected, "rows", p.Image.Height, "bad_rows", p.BadRows)
			return nil
		},
		Stage: func(s modem.Stage) { log.Debug("stage", "stage", s.Name, "detail", s.Detail) },
	})
	call.Proof = l.owner.cfg.Incoming(f.ID, ring, rep)
	for _, one := range in.all {
		if one.pages > 0 && !call.Proof { // other calls must not displace the logs of faxes
			call.Fax = f.ID
			l.owner.transcripts.write(one.fax.ID, rep.Transcript, log)
		}
	}
	if call = l.report(call, rep); endRecording != nil {
		endRecording(call, in.ids())
	}
	l.countCall(call, rep)
	pages, err := in.end(rep)
	if err != nil {
		log.Error("cannot record how the incoming call ended; the received fax will be delivered with an unknown result", "err", err)
	}
	log.Info("call ended", "status", rep.Status.String(), "pages", pages, "remote", rep.Remote, "err", rep.Err)
	if pages > 0 {
		signal(l.owner.wake)
	}
	if rep.Status == status.ModemFailure {
		return errors.Join(errModem, rep.Err)
	}
	return nil
}

func (l *line) enter(state, job string) { l.enterWithFault(state, job, "") }

func (l *line) enterWithFault(state, job, fault string) {
	l.mu.Lock()
	l.state, l.job, l.since, l.fault = state, job, fax.At(time.Now()), fault
	l.mu.Unlock()
	l.publish()
}

func (l *line) setFault(fault string) {
	l.mu.Lock()
	l.fault = fault
	l.mu.Unlock()
	l.publish()
}

func (l *line) publish() {
	l.publishing.Lock()
	defer l.publishing.Unlock()
	if !l.removed {
		l.owner.cfg.Publish(l.snapshot())
	}
}

func (l *line) snapshot() fax.LineState {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := fax.LineState{Node: l.owner.cfg.Node, Name: l.Name, Number: l.Number,
		State: l.state, Job: l.job, Kind: l.Kind, Since: l.since, Fault: l.fault}
	s.Reached, s.Failed = l.owner.stats.of(l.statsKey(), time.Now())
	if m, ok := l.Modem.(Heard); ok && l.state == Down && !m.Heard().IsZero() {
		s.Heard = fax.At(m.Heard())
	}
	return s
}

// Take makes the named line answer without a ring, for a user who has picked up a telephone
// on the same line and hears a fax machine. It returns when the modem is about to answer.
func (s *Lines) Take(ctx context.Context, name string) error {
	l := s.lines()[name]
	if l == nil {
		return fax.Errorf(fax.NotFound, "this node has no line %q", name)
	}
	if l.OnTrunk {
		return fax.Errorf(fax.Invalid, "line %s is a SIP trunk, which shares no call with a telephone", name)
	}
	if fault := l.drainFault(); fault != "" {
		return fax.Errorf(fax.Conflict, "line %s is %s", name, fault)
	}
	patience := time.NewTimer(Patience)
	defer patience.Stop()
	select {
	case l.take <- struct{}{}:
		return nil
	case <-patience.C:
		return fax.Errorf(fax.Conflict, "line %s is not free: its state is %s", name, l.snapshot().State)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// pickUp answers without waiting for a ring. ring holds any caller ID already received.
func (l *line) pickUp(ctx context.Context, ring modem.Ring) error {
	l.log.Info("answering a call that a user picked up on a telephone on the same line")
	return l.receive(ctx, ring)
}

// Send makes a call on m. Digits in braces in the number, such as a PIN, are secret: they
// are dialled, but masked in the report's call log and error.
func Send(ctx context.Context, m modem.Modem, out modem.Outgoing) modem.Report {
	marked := out.Number
	out.Number = phone.Unmark(marked)
	rep := m.Send(ctx, out)
	rep.Transcript = phone.Scrub(rep.Transcript, marked)
	if rep.Err != nil && phone.HasSecret(marked) {
		rep.Err = maskedError{rep.Err, phone.Scrub(rep.Err.Error(), marked)}
	}
	return rep
}

// maskedError is an error with the secret digits removed from its text.
type maskedError struct {
	cause error
	text  string
}

func (e maskedError) Error() string { return e.text }
func (e maskedError) Unwrap() error { return e.cause }
