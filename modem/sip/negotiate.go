package sip

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
	"github.com/faxmesh/faxmesh/modem/sip/internal/sdp"
)

const (
	// calledSwitchDelay makes the called side ask for T.38 during CED.
	calledSwitchDelay = time.Second
	// maxOffers limits how often an INVITE is sent again in a changed form, or after 491.
	maxOffers = 6
	// removalGrace is how long a call without streams waits for new ones. Asterisk's gateway removes
	// them when its caller has hung up.
	removalGrace = 3 * time.Second
)

// errNoAgreement marks an offer that the peer accepted with an unusable answer, which leaves
// the call without media.
var errNoAgreement = errors.New("no media was agreed")

// allowedModes returns the modes that may be agreed now. c.mu must be held.
func (c *call) allowedModes() sdp.Modes {
	s := c.media.Status()
	return sdp.Modes{G711: !s.T38 || !s.Running(), T38: c.trunk.cfg.allowsT38(c.mode) && !s.Dialling && (s.T38 || !s.Committed())}
}

// setStreams applies the result of an offer and answer, with the copy of c.negotiator that made
// the exchange. After an error the call is unchanged. c.mu must be held.
func (c *call) setStreams(streams media.Streams, negotiator *sdp.Negotiator) error {
	old := c.streams
	streams.Trusted = c.trunk.Trusts
	if err := c.media.Set(streams); err != nil {
		return err
	}
	c.streams, *c.negotiator = streams, *negotiator
	if c.removal != nil {
		c.removal.Stop()
		c.removal = nil
	}
	if old.Encrypted() && streams.Audio == nil {
		c.media.Remarkf("SIP: T.38 is not encrypted, unlike the audio before it")
	} else if !old.Encrypted() && streams.Encrypted() && c.dialog.Transport != TLS {
		c.media.Remarkf("SIP: %s", keysInClear)
	}
	return nil
}

// answerOffer returns the answer to the peer's offer and applies it. c.mu must be held.
func (c *call) answerOffer(offer []byte) ([]byte, error) {
	if _, t38 := sdp.Capabilities(offer); t38 && c.answered && !c.media.Status().Dialling {
		c.peerOffers = true
	}
	if answer := c.negotiator.AnswerRemoval(offer); answer != nil {
		c.media.Remarkf("SIP: the peer has removed all media")
		if c.removal == nil {
			c.removal = time.AfterFunc(removalGrace, func() { c.hangUp(errPeerHungUp) })
		}
		return answer, nil
	}
	trial := *c.negotiator
	answer, streams, err := trial.Answer(offer, c.allowedModes())
	if err != nil && c.media.Status().Running() {
		return nil, fmt.Errorf("the fax in progress keeps its media, and %w", err)
	} else if err != nil {
		return nil, err
	}
	return answer, c.setStreams(streams, &trial)
}

// acceptAnswer applies the answer to the local offer. c.mu must be held.
func (c *call) acceptAnswer(answer []byte) error {
	trial := *c.negotiator
	streams, err := trial.Accept(answer)
	if err == nil {
		err = c.setStreams(streams, &trial)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNoAgreement, err)
	}
	return nil
}

// endOffer records that the local offer is no longer pending. c.mu must be held.
func (c *call) endOffer() {
	close(c.offering)
	c.offering = nil
}

// switchToT38 offers T.38 by re-INVITE, unless the peer has offered it first or has left it. The
// called side does so shortly after the call is established, the calling side at the moment that
// the media chooses. If the peer refuses, the call continues as audio.
func (c *call) switchToT38(moment <-chan struct{}) {
	trigger, delay := (<-chan struct{})(c.confirmed), calledSwitchDelay
	if c.calling {
		trigger, delay = moment, 0
	}
	select {
	case <-trigger:
	case <-c.ctx.Done():
	}
	if !sleep(c.ctx, delay) {
		return
	}
	c.renegotiate(func() []byte {
		if s := c.media.Status(); c.peerOffers || s.T38 || s.LeftT38 || !c.allowedModes().T38 {
			return nil
		}
		c.askedT38 = true
		return c.negotiator.OfferT38()
	})
}

// renegotiate sends a re-INVITE with the SDP returned by offer, which runs under c.mu and may
// return nil to send nothing. If the peer accepts the request but none of its streams, or too
// late for a switch, renegotiate offers the streams of the fax in progress, or else audio.
func (c *call) renegotiate(offer func() []byte) {
	err := c.reinvite(offer)
	if errors.Is(err, errNoAgreement) {
		c.media.Remarkf("SIP: %v", err)
		err = c.reinvite(func() []byte {
			if c.media.Status().Running() {
				return c.negotiator.OfferCurrent()
			}
			return c.negotiator.OfferAudio()
		})
	}
	if err != nil {
		c.signallingFailed(err)
	}
}

// reinvite sends a re-INVITE, and retries if it collides with one from the peer (glare). A
// refusal is not an error, since the session then continues unchanged.
func (c *call) reinvite(offer func() []byte) error {
	for range maxOffers {
		body := c.beginOffer(offer)
		if body == nil {
			return nil
		}
		ctx, cancel := context.WithTimeout(c.ctx, transactionTimeout+time.Second)
		res, err := c.do(ctx, request{method: sipgo.INVITE, headers: c.sessionHeaders(), body: body})
		cancel()
		var unusable error
		c.mu.Lock()
		if err == nil && res.IsSuccess() {
			c.timer.accepted(res)
			if answer := description(res); answer != nil { // a few peers omit an unchanged one
				unusable = c.acceptAnswer(answer)
			}
		}
		again := err == nil && c.timer.tooShort(res)
		c.endOffer()
		c.mu.Unlock()
		switch {
		case errors.Is(err, context.DeadlineExceeded): // the peer is there, but undecided
			return nil
		case err == nil && res.IsSuccess():
			c.retarget(res)
			return unusable
		case err == nil && res.StatusCode == sipgo.StatusRequestPending:
			sleep(c.ctx, glareDelay(c.calling))
		case !again:
			return dialogLost(res, err)
		}
	}
	return nil
}

// beginOffer waits until no local SDP offer is pending, then calls the offer function and
// returns its SDP. If the result is not nil, the caller must later call endOffer.
func (c *call) beginOffer(offer func() []byte) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.offering != nil && c.ctx.Err() == nil {
		c.awaitOffer(transactionTimeout)
	}
	if c.ctx.Err() != nil {
		return nil
	}
	body := offer()
	if body != nil {
		c.offering = make(chan struct{})
	}
	return body
}

// awaitOffer releases c.mu until the pending local offer, if any, ends or the timeout expires.
func (c *call) awaitOffer(timeout time.Duration) {
	pending := c.offering
	if pending == nil {
		return
	}
	c.mu.Unlock()
	defer c.mu.Lock()
	select {
	case <-pending:
	case <-time.After(timeout):
	case <-c.ctx.Done():
	}
}

// glareDelay returns the pause before a re-INVITE is repeated (RFC 3261 section 14.1).
func glareDelay(calling bool) time.Duration {
	if calling {
		return 2100*time.Millisecond + rand.N(1900*time.Millisecond)
	}
	return rand.N(2 * time.Second)
}

// dialogLost returns an error if the result of a request shows that the peer has lost the call.
func dialogLost(res *sipgo.Response, err error) error {
	switch {
	case err != nil:
		return fmt.Errorf("the peer cannot be reached during the call: %w", err)
	case oneOf(res.StatusCode, sipgo.StatusRequestTimeout, sipgo.StatusCallTransactionDoesNotExists):
		return fmt.Errorf("the call no longer exists at the peer, which responded %s", statusLine(res))
	}
	return nil
}
