package decode

import (
	"cmp"
	"fmt"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
)

// progress summarizes the commands and responses of a call.
type progress struct {
	sender, receiver    bool    // was heard
	last                t30.FCF // command or response, other than DCN
	ending              t30.FCF // the post-message command that awaits a response
	unconfirmed         bool    // a page may have been sent since the last response to one
	confirmed, rejected int
	complete            bool   // the last page was confirmed
	disconnected        string // the mark of the first DCN
}

func (p *progress) add(kind t30.FCF, mark string, fif []byte) {
	p.sender, p.receiver = p.sender || mark == bySender, p.receiver || mark == byReceiver
	switch kind {
	case t30.DCN:
		p.disconnected = cmp.Or(p.disconnected, mark)
		return
	case t30.DCS:
		p.complete, p.unconfirmed, p.ending = false, true, t30.NULL
	case t30.MPS, t30.EOM, t30.EOP, t30.PIS, t30.PIM, t30.PRE:
		p.ending = kind
	case t30.PPS, t30.EOR:
		if len(fif) > 0 {
			p.ending = t30.FCF(fif[0] &^ 1)
		}
	case t30.MCF, t30.RTP, t30.PIP:
		if p.unconfirmed && p.ending != t30.NULL {
			p.confirmed++
		}
		p.complete, p.unconfirmed = p.lastPage(), false
	case t30.RTN, t30.PIN, t30.ERR:
		if p.unconfirmed {
			p.rejected++
		}
		p.unconfirmed = false
	case t30.DIS, t30.CFR, t30.FTT, t30.PPR, t30.CTC, t30.CTR, t30.RNR:
	default:
		return
	}
	p.last = kind
}

func (p *progress) lastPage() bool { return p.ending == t30.EOP || p.ending == t30.PRE }

// failures gives the result of a call by the last signal before its premature end.
var failures = map[t30.FCF]status.Code{
	t30.DIS: status.NoTrainResponse, t30.FTT: status.TrainingFailed, t30.RTN: status.PageRejected, t30.PIN: status.PageRejected,
	t30.PPR: status.ECMFailed, t30.ERR: status.ECMFailed, t30.EOR: status.ECMFailed, t30.RNR: status.RemoteBusy,
}

// outcome returns the result of the call. If the recording does not show one, it returns
// status.Unseen and the reason.
func (c *call) outcome() (status.Code, string) {
	p, d := c.progress, c.dialog
	switch {
	case p.complete && p.rejected == 0:
		return status.OK, ""
	case p.complete:
		return status.PageFaults, ""
	case d.refusal != status.OK:
		return d.refusal, ""
	case d.encrypted && !p.sender && !p.receiver:
		return status.Unseen, "The audio is encrypted (SRTP)."
	case len(c.streams) == 0 && !d.answered:
		return status.Unseen, "The file holds no final response to the INVITE."
	case len(c.streams) == 0:
		return status.Unseen, "The file holds no media of this call."
	case len(c.streams) == 1 && !c.start.IsZero() && !(p.sender && p.receiver):
		return status.Unseen, "Media flows in one direction only: a firewall or NAT blocks the other, or it was not captured."
	case p.sender && !p.receiver:
		return status.Unseen, "The file holds no signal of the receiver."
	case p.disconnected == "" && !d.hungUp:
		return status.Unseen, "The file does not show the end of the call."
	case !p.receiver && d.t38:
		return status.T38Silent, ""
	case !p.receiver:
		return status.Unseen, "No fax machine identified itself, unless with V.34, which cannot be decoded."
	}
	return p.failure(c.session != dis.Session{}), ""
}

// failure returns the result of a call that has ended early. negotiated means that it had a DCS.
func (p progress) failure(negotiated bool) status.Code {
	switch {
	case !negotiated && p.disconnected != bySender:
		return status.NoCommand
	case negotiated && failures[p.last] != status.OK:
		return failures[p.last]
	case p.disconnected == byReceiver:
		return status.Disconnected
	case p.lastPage():
		return status.MayHaveArrived
	case p.disconnected == "":
		return status.LineDropped
	case p.last == t30.DCS:
		return status.NoTrainResponse
	case p.last == t30.PPS || p.last == p.ending:
		return status.NoResponse
	}
	return status.SenderLeft
}

func (c *call) diagnose() {
	r := &c.result
	code, reason := c.outcome()
	r.Confirmed, r.Outcome = c.progress.confirmed, code.String()
	r.Diagnosis = []string{cmp.Or(reason, code.Sentence())}
	if c.progress.sender {
		r.Diagnosis = append(r.Diagnosis, fmt.Sprintf("Pages: %d decoded, %d confirmed, %d rejected.", r.Pages, r.Confirmed, c.progress.rejected))
	}
	for _, s := range c.streams {
		r.Diagnosis = append(r.Diagnosis, s.statistics()...)
	}
}
