// Package lines runs the telephone lines of one node. Each modem has a goroutine that waits
// for a ring or a request to dial.
//
// A received page is written to the spool on disk before it is confirmed or rejected to the
// sender. The partial page of a dropped call is stored too. After the call the pages are
// passed to Config.Deliver, and are removed from the spool only when it succeeds. Faxes
// left in the spool by a crash are delivered at the next start.
package lines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Limits and timeouts.
const (
	MaxLines              = 64     // modems and trunks per node
	MaxChannels           = 1000   // channels of all trunks of a node
	MaxSpooled            = 10_000 // received faxes awaiting delivery
	MaxTranscripts        = 2000   // stored call logs, unless the node has channels for more
	transcriptsPerChannel = 50
	reservePerChannel     = 128 << 10        // bytes of reserved disk space: more than a typical page
	MaxTranscript         = 1 << 20          // bytes per call log
	LongestReceive        = 4 * time.Hour    // timeout for an incoming call
	Patience              = 3 * time.Second  // how long Dial waits for a line to become free
	ResetTimeout          = 30 * time.Second // timeout for one modem reset
	reviveFirst           = time.Second      // initial backoff between resets of a failed line
	reviveMax             = 5 * time.Minute  // maximum backoff
	maxFaults             = 3                // consecutive modem failures before an alarm
	maxAlarms             = 64               // alarms waiting to be recorded
	deliverFirst          = 200 * time.Millisecond
	deliverMax            = time.Minute
)

// Line states, as in fax.LineState.
const (
	Free       = "free"
	AnswerOnly = "answer-only" // idle, but not allowed to dial now
	Ringing    = "ringing"
	Receiving  = "receiving"
	Sending    = "sending"
	Down       = "down"
)

// Line is a modem with its name and settings.
type Line struct {
	Name   string
	Number string // telephone number, for display and routing
	Kind   string // TYPE in the settings, such as "class1"
	Duty   Duty
	Modem  modem.Modem
	// Station replaces Config.Station in outgoing calls, unless it is empty.
	Station string
	// OnTrunk marks a channel that does not dial until SetTrunk reports its trunk as working.
	OnTrunk bool
}

// Heard is implemented by a modem that records when the device last sent data to the host.
// The zero time means never.
type Heard interface{ Heard() time.Time }

// Config configures Open. All fields are required except Alarm, MayAnswer, MayAnswerOn, Called, Ended,
// Incoming, Record and Seal.
type Config struct {
	Node    string
	Station string // local station ID (TSI, CSI)
	Dir     string // directory for the spool and call logs
	Lines   []Line
	NewID   func() string // returns an ID for a received fax
	Publish func(fax.LineState)
	// Alarm records a. It is retried with backoff until it returns nil. May be nil.
	Alarm func(ctx context.Context, a Alarm) error
	// Seal encrypts the spool. Nil means no encryption.
	Seal Sealer
	// Deliver stores a received fax in the cluster. f is complete except for its document.
	// Deliver is retried with backoff until it returns nil, and must be idempotent.
	Deliver func(ctx context.Context, f fax.ReceivedFax, pages modem.Pages) error
	// MayAnswer returns an error if a ringing call must not be answered. It is called after
	// Publish has reported the ring. May be nil.
	MayAnswer func() error
	// MayAnswerOn is like MayAnswer, for a call on the named channel, which is refused as busy.
	// May be nil.
	MayAnswerOn func(channel string) error
	// Called is called after each call with its direction, "out" or "in", and its outcome.
	// May be nil.
	Called func(direction, outcome string)
	// Ended is called after each call, answered or not, with its log. The call may lack
	// an ID. May be nil.
	Ended func(c calls.Call, log string)
	// Incoming is called after each incoming call, before Ended and Deliver, with the ID of its first fax
	// or "" if it was not answered. It reports whether the call was for a test page. May be nil.
	Incoming func(id string, ring modem.Ring, rep modem.Report) (test bool)
	// Record is called before each call on a trunk, and returns nil functions unless the call is to
	// be recorded. end gets the finished call and the IDs of its faxes. May be nil.
	Record func(calls.Call) (tap func(modem.Packet), end func(calls.Call, []string))
	Log    *slog.Logger
}

// Lines is the set of a node's running lines.
type Lines struct {
	cfg         Config
	spool       *spool
	transcripts *transcripts
	stats       *callStats
	set         atomic.Pointer[lineSet]
	running     context.Context // ends with Close
	cancel      context.CancelFunc
	done        sync.WaitGroup
	wake        chan struct{} // signalled when the spool has a fax to deliver
	alarms      chan Alarm

	changing   sync.Mutex // serializes changes to set and drainedFile
	allDrained bool       // drainedFile lists allLines; guarded by changing
	quiesced   bool
}

// Open takes ownership of the modems in cfg and starts answering calls. Faxes left by a
// crash are delivered first.
func Open(cfg Config) (*Lines, error) {
	if cfg.Seal == nil {
		cfg.Seal = plaintext{}
	}
	spool, err := openSpool(filepath.Join(cfg.Dir, "spool"), cfg.Seal)
	if err != nil {
		return nil, fmt.Errorf("cannot open the spool directory for received faxes: %w", err)
	}
	past, err := openTranscripts(filepath.Join(cfg.Dir, "calls"))
	if err != nil {
		return nil, fmt.Errorf("cannot open the directory of call logs: %w", err)
	}
	fares, err := openCallStats(past.dir)
	if err != nil {
		cfg.Log.Warn("cannot read the lines' call statistics; counting restarts from zero", "err", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &Lines{cfg: cfg, spool: spool, transcripts: past, stats: fares, cancel: cancel,
		running: ctx, wake: make(chan struct{}, 1), alarms: make(chan Alarm, maxAlarms)}
	if s.cfg.Alarm == nil {
		s.cfg.Alarm = func(context.Context, Alarm) error { return nil }
	}
	if s.cfg.MayAnswer == nil {
		s.cfg.MayAnswer = func() error { return nil }
	}
	if s.cfg.Incoming == nil {
		s.cfg.Incoming = func(string, modem.Ring, modem.Report) bool { return false }
	}
	if s.cfg.MayAnswerOn == nil {
		s.cfg.MayAnswerOn = func(string) error { return nil }
	}
	s.set.Store(&lineSet{map[string]*line{}, map[string]*trunk{}})
	if err := s.Add(cfg.Lines); err != nil {
		cancel()
		return nil, err
	}
	s.done.Go(func() { s.deliver(ctx) })
	s.done.Go(func() { s.record(ctx) })
	s.done.Go(func() { s.expireStats(ctx) })
	return s, nil
}

func checkCount(all []Line) error {
	lines, channels := make(map[string]bool), 0
	for _, l := range all {
		name, number := fax.SplitChannel(l.Name)
		if lines[name] = true; number > 0 {
			channels++
		}
	}
	if count := max(len(lines), len(all)-channels); count > MaxLines {
		return fmt.Errorf("%d lines are configured; the maximum per node is %d", count, MaxLines)
	}
	if channels > MaxChannels {
		return fmt.Errorf("the lines have %d channels; the maximum per node is %d", channels, MaxChannels)
	}
	return nil
}

// Close ends calls in progress, waits for the lines to stop and closes the modems.
func (s *Lines) Close() {
	s.cancel()
	s.done.Wait()
}

// Undelivered returns the number of received faxes that exist only on this node, including
// those still arriving.
func (s *Lines) Undelivered() int { return s.spool.held() }

// States returns the current state of each line.
func (s *Lines) States() []fax.LineState {
	var out []fax.LineState
	for _, l := range s.lines() {
		out = append(out, l.snapshot())
	}
	return out
}

// Dial makes a call for job on the named line. If the line does not become free within
// Patience, the status is status.Glare: a call came in first. Cancelling ctx or calling
// Close ends the call with status.Aborted. A call with a modem.Trial has no job, and is made
// even on standby and outside the hours for sending.
func (s *Lines) Dial(ctx context.Context, name, job string, out modem.Outgoing) modem.Report {
	l := s.lines()[name]
	if l == nil {
		return modem.Report{Status: status.ModemFailure, Err: fmt.Errorf("this node has no line %q", name)}
	}
	out.Station = cmp.Or(out.Station, l.Station, s.cfg.Station)
	d := dialRequest{ctx: ctx, job: job, out: out, report: make(chan modem.Report, 1)}
	patience := time.NewTimer(Patience)
	defer patience.Stop()
	select {
	case l.dial <- d:
		return <-d.report
	case <-patience.C:
		return modem.Report{Status: status.Glare, Err: fmt.Errorf("line %s is not free: its state is %s", name, l.snapshot().State)}
	case <-ctx.Done():
		return modem.Report{Status: status.Aborted, Err: context.Cause(ctx)}
	}
}

// Transcript returns the T.30 call log of the received fax or job with the given ID. A
// job's log covers its last answered call and any later calls. The result is false if there
// is no log or it has expired.
func (s *Lines) Transcript(id string) (string, bool) { return s.transcripts.read(id) }

// KeepTranscript stores callLog for a job that was sent in one call with other jobs.
func (s *Lines) KeepTranscript(job, callLog string) { s.transcripts.write(job, callLog, s.cfg.Log) }

// signal wakes the goroutine that waits on c, unless a signal is pending.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// deliver passes spooled faxes to Config.Deliver, oldest first, and retries with backoff.
func (s *Lines) deliver(ctx context.Context) {
	pause := deliverFirst
	for {
		wait := time.Duration(-1)
		for _, id := range s.spool.ready() {
			if err := s.deliverOne(ctx, id); err != nil && ctx.Err() == nil {
				s.cfg.Log.Warn("cannot deliver a received fax from the spool; will retry", "fax", id, "after", pause, "err", err)
				wait = pause
			}
		}
		var again <-chan time.Time
		if wait >= 0 {
			again, pause = time.After(wait), min(2*pause, deliverMax)
		} else {
			pause = deliverFirst
		}
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-again:
		}
	}
}

func (s *Lines) deliverOne(ctx context.Context, id string) error {
	f, pages, err := s.spool.load(id)
	switch {
	case errors.Is(err, errEmpty):
		return s.spool.remove(id)
	case errors.Is(err, errDamaged):
		s.cfg.Log.Error("a received fax in the spool is damaged; it will not be delivered, and its files are kept for inspection", "fax", id, "err", err)
		return s.spool.setAside(id)
	case err != nil:
		return err
	}
	if err := s.cfg.Deliver(ctx, f, pages); err != nil {
		return fmt.Errorf("deliver: %w", err)
	}
	return s.spool.remove(id)
}
