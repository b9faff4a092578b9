package sip

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
	"github.com/faxmesh/faxmesh/modem/sip/internal/sdp"
	"github.com/faxmesh/faxmesh/modem/t38"
)

// byeGrace is how long media is still received after the peer's BYE, which can overtake the
// last signal.
const byeGrace = 300 * time.Millisecond

var (
	errHungUp     = errors.New("the call was ended locally")
	errPeerHungUp = errors.New("the peer ended the call")
)

// call is one call: its dialog and its media.
type call struct {
	trunk   *Trunk
	media   *media.Session
	calling bool
	mode    Mode
	from    FromForm // of an outgoing call

	// ctx ends with the call, with the reason as its cause.
	ctx    context.Context
	cancel context.CancelCauseFunc
	// released is closed when the call has ended and its BYE, if any, is complete.
	released chan struct{}
	// confirmed is closed when the first INVITE has been acknowledged, or never will be.
	confirmed chan struct{}
	// journalMu orders the calls of the Journal.
	journalMu sync.Mutex

	mu         sync.Mutex
	dialog     Dialog
	answered   bool
	negotiator *sdp.Negotiator
	streams    media.Streams
	remoteSeq  uint32
	// offering is not nil while a local offer awaits its answer, and is then closed.
	offering chan struct{}
	// acks receives the SDP, if any, of the ACK for each unacknowledged 2xx, by CSeq.
	acks       map[uint32]chan []byte
	peerOffers bool        // the peer has sent an offer of T.38
	askedT38   bool        // this side has sent one in a re-INVITE
	removal    *time.Timer // runs while the peer has removed all streams
	timer      sessionTimer
	response   int // the final response to the first INVITE
	// Of an outgoing call: whether the called telephone may have rung, and the SDP of
	// provisional responses by tag.
	rang  bool
	early map[string][]byte
}

// newCall creates the call for dialog d. It reserves a media port and registers the call with t,
// so that incoming requests find it.
func (t *Trunk) newCall(d Dialog, calling bool, mode Mode) (*call, error) {
	session, err := t.ports.Open(calling)
	if err != nil {
		return nil, err
	}
	c := &call{
		trunk: t, media: session, calling: calling, mode: mode, dialog: d, acks: map[uint32]chan []byte{}, early: map[string][]byte{},
		released: make(chan struct{}), confirmed: make(chan struct{}),
		timer: sessionTimer{interval: t.cfg.SessionExpiry, minimum: minSessionExpiry, changed: make(chan struct{}, 1)},
	}
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closing.Err() != nil {
		session.Close()
		return nil, ErrClosed
	}
	t.calls[d.ID()] = c
	return c, nil
}

func (t *Trunk) forget(id string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.calls, id)
}

// newNegotiator returns a Negotiator for media that is received at the given address.
func (c *call) newNegotiator(addr netip.Addr) *sdp.Negotiator {
	cfg := &c.trunk.cfg
	params := t38.Params{Version: cfg.T38Version, Depth: cfg.Redundancy, MaxDatagram: cfg.MaxDatagram}
	if cfg.FEC {
		params.Recovery = t38.FEC
	}
	policy := sdp.Policy{PreferPCMU: cfg.PreferPCMU, OfferSRTP: cfg.SRTP != SRTPAccept, RequireSRTP: cfg.SRTP == SRTPRequire, T38: params, MaxBitRate: cfg.MaxBitRate, LocalAddr: cfg.mediaAddr}
	return sdp.NewNegotiator(policy, netip.AddrPortFrom(addr, c.media.Port()))
}

// next advances the call's CSeq and returns a copy of its dialog for building a request.
func (c *call) next() Dialog {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.dialog.next()
}

// do sends a request in the call's dialog.
func (c *call) do(ctx context.Context, r request) (*sipgo.Response, error) {
	r.next, r.logf = c.next, c.media.Remarkf
	return c.trunk.do(ctx, r)
}

// save writes the dialog to the Journal, unless the call has ended.
func (c *call) save() {
	c.journalMu.Lock()
	defer c.journalMu.Unlock()
	c.mu.Lock()
	d := c.dialog
	c.mu.Unlock()
	if journal := c.trunk.cfg.Journal; journal != nil && c.ctx.Err() == nil {
		journal.Save(d)
	}
}

// retarget sends future requests to the Contact address in the peer's message m. It saves the
// dialog if the address has changed.
func (c *call) retarget(m sipgo.Message) {
	c.mu.Lock()
	old := c.dialog.Target
	c.dialog.retarget(m)
	changed := c.dialog.Target != old
	c.mu.Unlock()
	if changed {
		c.save()
	}
}

// run starts the media and the background work of an answered call.
func (c *call) run() {
	if c.trunk.cfg.allowsT38(c.mode) {
		moment, done := c.media.PlanSwitch()
		c.trunk.spawn(func() {
			defer done()
			c.switchToT38(moment)
		})
	}
	c.media.Start()
	c.trunk.spawn(c.keepSession)
}

// hangUp ends the call for the given reason, with BYE if it was answered.
func (c *call) hangUp(reason error) {
	c.end(reason, true)
	c.media.Close()
}

// signallingFailed hangs up after a failed refresh or renegotiation, unless a fax is in progress.
// Its media may still flow, and the timers of T.30 end the call if it does not.
func (c *call) signallingFailed(err error) {
	if c.ctx.Err() == nil && c.media.Status().Running() {
		c.media.Remarkf("SIP: %v; the fax in progress continues", err)
		return
	}
	c.hangUp(err)
}

// end ends the call; further calls do nothing. If bye is true and the call was answered, it
// sends BYE in the background.
func (c *call) end(reason error, bye bool) {
	c.mu.Lock()
	first, answered, id := c.ctx.Err() == nil, c.answered, c.dialog.ID()
	c.cancel(reason)
	c.mu.Unlock()
	if !first {
		return
	}
	if !errors.Is(reason, errHungUp) {
		c.media.Remarkf("SIP: %v", reason)
	}
	t := c.trunk
	release := func() {
		defer close(c.released)
		defer t.forget(id)
		if !answered {
			return
		}
		if bye {
			select {
			case <-c.confirmed: // BYE must not overtake the ACK (RFC 3261 section 15)
			case <-t.closing.Done():
			}
			if _, err := c.do(t.ctx, request{method: sipgo.BYE}); err != nil && t.ctx.Err() != nil {
				return // the Dialog stays in the Journal for the next start
			}
		}
		if t.cfg.Journal != nil {
			c.journalMu.Lock()
			defer c.journalMu.Unlock()
			t.cfg.Journal.Forget(id)
		}
	}
	if !answered || !t.spawnEnding(release) {
		release()
	}
}

// endedByPeer ends the call after the peer's BYE.
func (c *call) endedByPeer() {
	c.end(errPeerHungUp, false)
	time.AfterFunc(byeGrace, c.media.Close)
}
