package sip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Channel carries one call at a time on a Trunk. It implements modem.Phone and, like a modem,
// is used by one goroutine at a time.
type Channel struct {
	trunk   *Trunk
	options CallOptions
	ring    *ring // returned by WaitRing, and neither answered nor refused
	call    *call // the current or last call
}

var _ interface {
	modem.Phone
	line.Remarked
} = (*Channel)(nil)

// CallOptions override the Config for one call.
type CallOptions struct {
	// Mode, unless it is Auto, replaces Config.Mode.
	Mode Mode
	// CallerID, if it is a telephone number, replaces Config.CallerID.
	CallerID string
	// From, if set, is the only form that the call tries, whatever the Config. The call teaches nothing about it.
	From FromForm
}

// CallInfo describes a call.
type CallInfo struct {
	// T38 reports whether the fax used T.38 rather than G.711, even if the peer returned to audio
	// before it hung up.
	T38 bool
	// T38Failed reports whether the fax was left with G.711 by an attempt at T.38: the peer
	// returned to audio, or the training never took place after T.38 had been offered to it.
	T38Failed bool
	// Trained reports whether fax signals passed in both directions.
	Trained bool
	// Response is the final SIP response to the first INVITE, or 0 if there was none.
	Response int
	// From is the form that an outgoing call tried last.
	From FromForm
	// The numbers of media packets in both modes. Lost excludes Recovered.
	Sent, Received, Lost, Recovered int
	// Jitter is the highest interarrival jitter of the audio.
	Jitter time.Duration
}

// Channel returns a new Channel. An idle Channel holds no resources, and the Trunk does not
// limit their number.
func (t *Trunk) Channel() *Channel { return &Channel{trunk: t} }

// SetOptions sets the options for the next Dial or Answer.
func (ch *Channel) SetOptions(opt CallOptions) { ch.options = opt }

// begin forgets the last call and returns the options for the next.
func (ch *Channel) begin() CallOptions {
	if ch.call != nil {
		ch.call.hangUp(errHungUp)
	}
	opt := ch.options
	opt.Mode = cmp.Or(opt.Mode, ch.trunk.cfg.Mode)
	ch.call, ch.options = nil, CallOptions{}
	return opt
}

// Dial calls number and returns when the call is answered. The number is sent as given, without
// visual separators. Its part from the first comma on is dialled after the answer, with a pause of two
// seconds for each comma. An incoming call that rings on the Channel is passed to another.
func (ch *Channel) Dial(ctx context.Context, number string) (line.Line, error) {
	if r := ch.ring; r != nil {
		ch.ring = nil
		ch.trunk.spawn(r.offer)
	}
	d, err := ch.trunk.newOutgoing(number, ch.begin())
	if err != nil {
		return nil, err
	}
	ch.call = d.call
	if err := d.dial(ctx); err != nil {
		return nil, err
	}
	return d.media, nil
}

// WaitRing waits for an incoming call, which must then be answered or refused. An earlier one
// that is still ringing is refused as Unavailable.
func (ch *Channel) WaitRing(ctx context.Context) (modem.Ring, error) {
	ch.Refuse(Unavailable)
	if ctx.Err() != nil {
		return modem.Ring{}, ctx.Err()
	}
	select {
	case ch.ring = <-ch.trunk.rings:
		return ch.trunk.cfg.describe(ch.ring.Request), nil
	case <-ctx.Done():
		return modem.Ring{}, ctx.Err()
	case <-ch.trunk.closing.Done():
		return modem.Ring{}, ErrClosed
	}
}

// Refuse rejects the call that WaitRing returned. It does nothing if none is ringing.
func (ch *Channel) Refuse(reason Refusal) {
	if ch.ring != nil {
		ch.ring.refuse(reason)
		ch.ring = nil
	}
}

// Answer accepts the call that WaitRing returned.
func (ch *Channel) Answer(ctx context.Context) (_ line.Line, err error) {
	r, opt := ch.ring, ch.begin()
	if r == nil {
		return nil, &status.Error{Code: status.LineDropped, Cause: errors.New("no call is ringing")}
	}
	ch.ring = nil
	if ch.call, err = r.answer(ctx, opt.Mode); err != nil {
		return nil, err
	}
	return ch.call.media, nil
}

// HangUp ends the call. It waits a few seconds for the response to BYE, so that the next call
// does not exceed the carrier's limit on concurrent calls. After that the Trunk keeps
// retransmitting the BYE in the background.
func (ch *Channel) HangUp(ctx context.Context) error {
	if c := ch.call; c != nil {
		c.hangUp(errHungUp)
		select {
		case <-c.released:
		case <-time.After(closeTimeout):
		case <-ctx.Done():
		}
	}
	return nil
}

// Reset ends any call. It fails only if the Trunk is closed.
func (ch *Channel) Reset(ctx context.Context) error {
	ch.Refuse(Unavailable)
	ch.HangUp(ctx)
	return context.Cause(ch.trunk.closing)
}

// Close ends any call. The Trunk stays open.
func (ch *Channel) Close() error {
	ch.Refuse(Unavailable)
	if ch.call != nil {
		ch.call.hangUp(errHungUp)
	}
	return nil
}

// Remarks implements line.Remarked. It returns the SIP and media events of the last call.
func (ch *Channel) Remarks() []line.Remark {
	if ch.call == nil {
		return nil
	}
	return ch.call.media.Remarks()
}

// LastCall describes the current or last call.
func (ch *Channel) LastCall() CallInfo {
	c := ch.call
	if c == nil {
		return CallInfo{}
	}
	s := c.media.Status()
	c.mu.Lock()
	defer c.mu.Unlock()
	return CallInfo{
		T38: s.FaxInT38, T38Failed: !s.FaxInT38 && (s.LeftT38 || c.askedT38 && !s.Trained()),
		Trained: s.Trained(), Response: c.response, From: c.from, Jitter: s.Audio.Jitter, Recovered: s.Image.Recovered,
		Sent: s.Audio.Sent + s.Image.Sent, Received: s.Audio.Received + s.Image.Received, Lost: s.Audio.Lost + s.Image.Lost,
	}
}

// Explain adds the SIP or media cause of a failure to r, the report of the last call, and to its
// transcript. If no fax signal arrived, the status becomes status.T38Silent, status.NoMedia or
// status.NoCarrier, and the error gives the packet counts. If a SIP failure ended the call or
// the audio stopped, only the error changes. Explain also sets r.SIP.
func (ch *Channel) Explain(r modem.Report) modem.Report {
	c := ch.call
	if c == nil {
		return r
	}
	info := ch.LastCall()
	c.mu.Lock()
	r.SIP = modem.SIPCall{CallID: c.dialog.CallID, From: string(info.From), Response: info.Response, T38: info.T38}
	c.mu.Unlock()
	if r.Duration == 0 || r.Status == status.OK {
		return r
	}
	s, reason := c.media.Status(), context.Cause(c.ctx)
	if r.Status == status.LineDropped && reason != nil && reason != errHungUp && reason != errPeerHungUp {
		r.Err = reason
	} else if code := refine(r.Status, s, !c.calling && mayBeVoice(s, r.Duration)); code != r.Status {
		r.Status, r.Err = code, errors.New(s.Problem)
		if code == status.NoMedia {
			r.Err = fmt.Errorf("%w; %s", r.Err, ch.trunk.mediaRemedy())
		}
	} else if s.Stalled() {
		stall := fmt.Errorf("no audio arrived for the last %.0f seconds; check the network and the firewall", s.Idle.Seconds())
		if r.Err != nil {
			stall = fmt.Errorf("%w; %w", r.Err, stall)
		}
		r.Err = stall
	} else {
		return r
	}
	r.Transcript += fmt.Sprintf("%9.3f | outcome: %v: %v\n", r.Duration.Seconds(), r.Status, r.Err)
	return r
}
