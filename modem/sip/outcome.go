package sip

import (
	"cmp"
	"fmt"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
	"github.com/faxmesh/faxmesh/modem/status"
)

// responseOutcomes maps the final responses to INVITE. All others are status.NetworkFailure.
var responseOutcomes = map[int]status.Code{
	401: status.TrunkRefused, 402: status.TrunkRefused, 403: status.TrunkRefused, 407: status.TrunkRefused,
	503: status.TrunkUnavailable,
	404: status.UnknownNo, 410: status.UnknownNo, 484: status.UnknownNo, 604: status.UnknownNo,
	408: status.NoAnswer, 480: status.NoAnswer, 487: status.NoAnswer,
	486: status.Busy, 600: status.Busy,
	603: status.Declined, 607: status.Declined, 608: status.Declined,
	415: status.NoCodec, 488: status.NoCodec, 606: status.NoCodec,
}

// redirections are the responses to INVITE that name another target in Contact.
var redirections = []int{300, 301, 302}

// outcome maps an error response to an INVITE to a call status. rang is true if the call got
// beyond the trunk, for example by ringing; the trunk is then not blamed.
func outcome(res *sipgo.Response, rang bool) status.Code {
	code := cmp.Or(responseOutcomes[res.StatusCode], status.NetworkFailure)
	if rang && res.StatusCode == sipgo.StatusForbidden { // stands for a rejected call (RFC 3398)
		code = status.Declined
	}
	if !challenged(res) { // a challenge comes from the server, whatever cause it adds
		code = q850Cause(res).outcome(code)
	}
	if rang && code.TrunkFault() {
		return status.NetworkFailure
	}
	return code
}

// refusesMedia reports whether the code or the cause of res suggests trying another SDP offer.
func refusesMedia(res *sipgo.Response) bool {
	return !res.IsSuccess() && (responseOutcomes[res.StatusCode] == status.NoCodec || outcome(res, false) == status.NoCodec)
}

// refusal returns the error for a refusal of the INVITE. d.mu must be held.
func (d *dialer) refusal(res *sipgo.Response) *status.Error {
	e := &status.Error{Code: outcome(res, d.rang), Cause: fmt.Errorf("SIP %s", statusLine(res)), Dialled: d.rang}
	switch {
	case e.Code == status.TrunkRefused:
		e.Cause = fmt.Errorf("%w; %s", e.Cause, callRemedy(res, &d.trunk.cfg, d.registered))
		// Asterisk also responds 403 if it has routed the call and the called party rejects it.
		e.Dialled = d.routed && res.StatusCode == sipgo.StatusForbidden
	case e.Code == status.NoCodec && d.trunk.cfg.SRTP == SRTPRequire:
		e.Cause = fmt.Errorf("%w; only SRTP was offered, because it is required", e.Cause)
	case oneOf(res.StatusCode, redirections...):
		e.Cause = fmt.Errorf("%w: the redirection to %q was not followed; it must be to the same number, at an allowed address of the trunk", e.Cause, printable(value(res, "Contact")))
	}
	return e
}

// callRemedy returns advice for a call that the server did not permit. registered means that it has
// accepted the same credentials for the registration.
func callRemedy(res *sipgo.Response, cfg *Config, registered bool) string {
	switch {
	case challenged(res) && cfg.Password == "":
		return "the server demands a user name and password, and none is configured"
	case challenged(res) && registered:
		return "the server accepts the account for the registration, but not for calls; check the user in the From header (FROMUSER) and the caller ID"
	case res.StatusCode == sipgo.StatusForbidden:
		advice := "the called party may have rejected the call, or the server bars this number or caller ID, or the account is locked"
		if cfg.Password != "" && !registered {
			advice += " or its password wrong"
		}
		if cfg.User != "" {
			advice += "; if all calls fail, try another CALLERIDHEADER"
		}
		return advice
	}
	return remedy(res.StatusCode)
}

// mayBeVoice reports whether an incoming call of the given length may have come from a person: it
// had no fax signal, and either was short or T.38 packets got through.
func mayBeVoice(s media.Status, length time.Duration) bool {
	const patience = 20 * time.Second // a fax machine waits for at least 30 seconds (T1)
	return !s.Fax && !s.CNG && (length < patience || s.Image.Received > 0)
}

// refine replaces a generic failure status with a more exact one if the media statistics s show
// that no fax signal arrived in the mode in which the fax was attempted. The T.30 engine cannot
// tell such a media failure from a silent fax machine.
func refine(code status.Code, s media.Status, voice bool) status.Code {
	switch {
	case s.Problem == "" || !oneOf(code, status.NoIdentification, status.NoCommand, status.LineDropped):
		return code
	case s.FaxInT38 && voice:
		return status.NoCarrier // every caller is asked for T.38, even a person who has misdialled
	case s.FaxInT38:
		return status.T38Silent
	case s.Audio.Received == 0 && code != status.LineDropped:
		return status.NoMedia
	case !s.Fax && code != status.NoCommand:
		return status.NoCarrier
	}
	return code
}

// RefusalOutcome returns the result of a call whose INVITE got the given error response. rang
// reports whether a provisional response other than 100 came before.
func RefusalOutcome(response []byte, rang bool) status.Code {
	m, _ := newParser().ParseSIP(response)
	if res, ok := m.(*sipgo.Response); ok {
		return outcome(res, rang)
	}
	return status.NetworkFailure
}
