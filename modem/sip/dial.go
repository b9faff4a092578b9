package sip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/status"
)

var errRingTimeout = errors.New("the call was not answered in time")

// dialer sends the first INVITE of a call.
type dialer struct {
	*call
	called     string
	cfg        *Config // for the current server
	callerID   string
	identity   []sipgo.Header
	registered bool // the trunk was registered when the call began

	proceeding bool // the current server has responded
	routed     bool // a server has sent a provisional response, so it may have passed the call on
	t38        bool // the offer is of T.38
	triedSRTP  bool // both plain RTP and SRTP have been offered to the current server
	trial      fromTrial
}

// newOutgoing prepares a call to number. Errors are *status.Error.
func (t *Trunk) newOutgoing(number string, opt CallOptions) (*dialer, error) {
	before, _, _ := strings.Cut(number, ",")
	called, ok := dialString(before)
	keys := separators.Replace(number[len(before):])
	if !ok || strings.Trim(keys, digits+"*#,") != "" {
		return nil, &status.Error{Code: status.UnknownNo, Cause: fmt.Errorf("%q cannot be dialled on a SIP trunk: use only digits, *, #, a leading + and commas for pauses", number)}
	}
	callerID, ok := dialString(opt.CallerID)
	if !ok {
		callerID, _ = dialString(t.cfg.CallerID)
	}
	c, err := t.newCall(newDialog("", "", ""), true, opt.Mode) // invite addresses the dialog
	if err != nil {
		return nil, &status.Error{Code: status.TrunkUnavailable, Cause: err}
	}
	c.media.Dial(keys, t.cfg.DialTimeout)
	c.from = opt.From
	return &dialer{call: c, called: called, callerID: callerID, registered: t.State().Registered}, nil
}

// dial returns when the call is answered or has failed. Errors are *status.Error.
func (d *dialer) dial(ctx context.Context) error {
	ringing, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(d.ctx, func() { cancel(context.Cause(d.ctx)) })()
	d.chooseFrom(ringing)
	defer d.trial.done()
	defer time.AfterFunc(d.trunk.cfg.RingTimeout, func() { cancel(errRingTimeout) }).Stop()

	d.beginOffer(func() []byte { return []byte{} }) // makes the peer's requests wait for establish
	congested := false
	res, _, err := d.trunk.failover(ringing, func(to hop, patience time.Duration) (*sipgo.Response, error) {
		res, err := d.invite(ringing, to, patience)
		if d.hasRung() || err != nil && d.proceeding { // another server would ring a second time
			return res, finalError{err}
		}
		if congested && err == nil && outcome(res, false) == status.TrunkRefused {
			return nil, errors.New(statusLine(res)) // the trunk may be unknown there, so the 503 is the result
		}
		congested = congested || err == nil && res.StatusCode == sipgo.StatusServiceUnavailable
		if congested && d.registered {
			d.trial.automatic = false
		}
		return res, err
	})
	d.trunk.recordResponse(d.called, res, d.hasRung())
	if err = d.establish(res, err); err != nil {
		if ctx.Err() != nil {
			err = &status.Error{Code: status.Aborted, Cause: ctx.Err(), Dialled: d.proceeding || d.hasRung()}
		}
		d.media.Remarkf("outcome: %v", err)
		d.hangUp(errHungUp)
		return err
	}
	// Asterisk 22 often loses the fax if the caller asks for T.38 during CED. FreePBX calls itself FPBX.
	if server := value(res, "Server"); strings.HasPrefix(server, "Asterisk") || strings.HasPrefix(server, "FPBX") {
		d.media.YieldSwitch()
	}
	d.save()
	d.run()
	return nil
}

// invite sends the INVITE to one server. It retries with a changed request if the server
// redirects it, demands a longer session interval, or rejects T.38, SRTP or the From header.
func (d *dialer) invite(ctx context.Context, to hop, patience time.Duration) (*sipgo.Response, error) {
	d.proceeding, d.triedSRTP = false, false
	local, err := d.trunk.announcedAddr(ctx, to)
	if err != nil {
		return nil, err
	}
	d.startTap(ctx, local)
	d.cfg = d.trunk.configFor(to)
	target, route := d.cfg.numberURI(d.called), d.trunk.routeVia(to)
	d.mu.Lock()
	d.dialog.via(to)
	d.dialog.Target, d.dialog.Remote, d.dialog.Route = target, "<"+target+">", route
	d.identify()
	d.negotiator = d.newNegotiator(local.Addr())
	d.t38 = d.mode == T38First && d.allowedModes().T38
	d.mu.Unlock()
	for attempt := 1; ; attempt++ {
		offer := d.negotiator.OfferAudio
		if d.t38 {
			offer = d.negotiator.OfferT38
		}
		res, err := d.do(ctx, request{
			method: sipgo.INVITE, headers: append(d.sessionHeaders(), d.identity...), body: offer(),
			patience: patience,
			provisional: func(res *sipgo.Response) {
				d.proceeding, d.routed = true, true
				d.learnFrom(res)
			},
		})
		if err != nil && ctx.Err() == nil {
			d.trunk.suspectServer()
		}
		if err != nil {
			return nil, err
		}
		d.mu.Lock()
		again := d.timer.tooShort(res) || d.redirect(res)
		switch {
		case again || res.IsSuccess():
		case refusesMedia(res):
			again = d.fallBack()
		default:
			again = d.retryFrom(res)
		}
		d.mu.Unlock()
		if !again || attempt == maxOffers {
			d.learnFrom(res)
			return d.trial.explains(res), nil
		}
	}
}

// identify sets the headers that name the caller. d.mu must be held.
func (d *dialer) identify() {
	from, headers := d.cfg.identity(d.callerID, d.from)
	d.dialog.Local, d.identity = from+";tag="+d.dialog.ID(), headers
}

// fallBack gives up T.38 for the next offer, or else changes between SRTP and plain RTP. It reports
// false if nothing is left to try. d.mu must be held.
func (d *dialer) fallBack() bool {
	switch {
	case d.t38:
		d.t38 = false
	case d.triedSRTP:
		return false
	case d.dialog.Transport == TLS && !d.rang && d.negotiator.AddSRTP():
		d.triedSRTP = true
		d.media.Remarkf("SIP: plain audio was refused, so SRTP is offered")
	case d.negotiator.DropSRTP():
		d.triedSRTP = true
		d.media.Remarkf("SIP: SRTP was refused, so plain audio is offered")
	default:
		return false
	}
	return true
}

// redirect follows a redirection in res by changing the target of the next INVITE, and reports
// whether it did. It accepts only the same number at one of the trunk's servers, because the
// sender has not chosen any other number, which may be blocked. d.mu must be held.
func (d *dialer) redirect(res *sipgo.Response) bool {
	if !oneOf(res.StatusCode, redirections...) {
		return false
	}
	for _, contact := range values(res, "Contact") {
		uri, err := addressURI(contact)
		if err != nil || numberIn(contact) != d.called {
			continue
		}
		if to, ok := d.trunk.trustedHop(uri, d.dialog.Transport); ok {
			d.dialog.via(to)
		} else if !strings.EqualFold(uri.Host, d.cfg.host()) {
			continue
		}
		uri.Headers = nil // not allowed in a Request-URI
		d.dialog.Target, d.proceeding = uri.String(), false
		return true
	}
	return false
}

// progress records a provisional (1xx) response. Early media is not played, because the call has
// not been answered.
func (c *call) progress(res *sipgo.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rang = c.rang || res.StatusCode > sipgo.StatusTrying
	if answer := description(res); answer != nil && len(c.early) < maxForks {
		c.early[tag(res, To)] = answer
	}
}

func (c *call) hasRung() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rang
}

// establish sets up the call from the final response to its INVITE, or returns why it failed. If
// the peer answered an offer of T.38 or optional SRTP without usable media, it falls back by
// re-INVITE. Asterisk accepts T.38 in the first INVITE with m=image 0.
func (d *dialer) establish(res *sipgo.Response, err error) error {
	if err = d.confirm(res, err); !errors.Is(err, errNoAgreement) {
		return err
	}
	d.save()
	for errors.Is(err, errNoAgreement) || err == nil {
		d.mu.Lock()
		agreed := d.streams.Audio != nil || d.streams.Image != nil
		again := !agreed && d.fallBack()
		d.mu.Unlock()
		if agreed {
			return nil
		} else if !again {
			break
		}
		err = d.reinvite(d.negotiator.OfferAudio)
	}
	return &status.Error{Code: status.NoCodec, Cause: cmp.Or(err, errNoAgreement), Dialled: true}
}

// confirm turns a 2xx response into the call's dialog and media.
func (d *dialer) confirm(res *sipgo.Response, err error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer close(d.confirmed)
	if d.offering != nil {
		defer d.endOffer()
	}
	switch {
	case err != nil && !d.proceeding:
		return &status.Error{Code: status.TrunkUnavailable, Cause: err}
	case errors.Is(err, errRingTimeout):
		return &status.Error{Code: status.NoAnswer, Cause: err, Dialled: true}
	case err != nil:
		return &status.Error{Code: status.LineDropped, Cause: err, Dialled: true}
	}
	if d.response = res.StatusCode; !res.IsSuccess() {
		return d.refusal(res)
	}
	d.dialog, d.answered = d.dialog.answeredBy(res), true
	if d.ctx.Err() != nil { // ended while the response was on its way, so no BYE was sent
		d.trunk.spawnEnding(func() { d.do(d.trunk.ctx, request{method: sipgo.BYE}) })
		return &status.Error{Code: status.LineDropped, Cause: context.Cause(d.ctx), Dialled: true}
	}
	d.timer.accepted(res)
	answer := description(res)
	if answer == nil {
		answer = d.early[tag(res, To)]
	}
	return d.acceptAnswer(answer)
}
