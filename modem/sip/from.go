package sip

import (
	"cmp"
	"context"
	"crypto/rand"
	"sync"
	"time"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/status"
)

// fromTrialWait is how long a call waits for another to find the accepted form of From. A server
// that rejects a form does so within a few round trips.
const fromTrialWait = 4 * time.Second

// fromTrial is a call's part in learning the form of From. Most carriers take the caller ID from that
// header. Asterisk, Kamailio and some carriers expect the account there, and log anything else as a
// failed login, so only one call at a time tries the caller ID until the answer is known.
type fromTrial struct {
	form    string // the form that the call confirms if it is accepted; "": none
	subject string // the caller ID to which that lesson is limited, or ""
	retried bool   // the call has tried both forms
	done    func() // lets the waiting calls proceed
}

// PreferAccountInFrom makes the Trunks that share m try the account in From before the caller ID,
// unless they know better. It is meant for a new trunk, since it can change the caller ID shown.
func PreferAccountInFrom(m Memory) {
	if len(m.Recall(topicFrom)) == 0 {
		m.Learn(topicFrom, "", fromInitial, initialFromMemory)
	}
}

// chooseFrom sets the From header of the first INVITE. d.trial.done must be called afterwards.
func (d *dialer) chooseFrom(ctx context.Context) {
	t := d.trunk
	d.trial.done = func() {}
	if t.cfg.User == "" || d.callerID == "" || t.cfg.CallerIDHeader != From {
		return
	}
	if t.cfg.Password != "" && d.knownFrom() == "" {
		select {
		case t.tryingFrom <- struct{}{}:
			d.trial.done = sync.OnceFunc(func() { <-t.tryingFrom })
		case <-time.After(fromTrialWait):
		case <-ctx.Done():
		}
	}
	known := d.knownFrom()
	if known != "" {
		d.trial.done()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.trial.form = fromNumber; known == fromAccount {
		d.setFrom(true)
	} else if known == fromInitial && d.setFrom(true) {
		d.trial.form = fromInitial
	}
}

func (d *dialer) knownFrom() string {
	known := d.trunk.cfg.Memory.Recall(topicFrom)
	return cmp.Or(known[d.callerID], known[""])
}

// setFrom puts the account or the caller ID into the From header of the next INVITE, and
// reports whether that is a change. d.mu must be held.
func (d *dialer) setFrom(account bool) bool {
	from, identity := d.trunk.cfg.identity(d.callerID, account)
	local := from + ";tag=" + d.dialog.ID()
	if d.trunk.cfg.User == "" || local == d.dialog.Local {
		return false
	}
	d.dialog.CallID, d.dialog.Local, d.identity, d.proceeding, d.trial.form = rand.Text(), local, identity, false, ""
	return true
}

// retryFrom prepares another INVITE after the refusal res, if the From header may have caused it.
// authenticated means that the refused request had credentials. d.mu must be held.
func (d *dialer) retryFrom(res *sipgo.Response, authenticated bool) bool {
	toNumber := d.trial.form == fromInitial
	if d.trial.retried || !d.setFrom(!toNumber) {
		if d.trial.form == fromAccount { // From was not the cause
			d.trunk.cfg.Memory.Learn(topicFrom, d.trial.subject, "", 0)
		}
		return false
	}
	d.media.Remarkf("SIP: trying again with the other form of From")
	if d.trial.retried = true; toNumber {
		d.trial.form = fromNumber
	} else if challenged(res) {
		d.trial.form = fromAccount
	} else if authenticated && d.knownFrom() == "" { // 403 may concern only this caller ID, or a full trunk
		d.trial.form, d.trial.subject = fromAccount, d.callerID
	}
	return true
}

// learnFrom stores the form of From if the responses so far show that the server accepts it. final
// is nil after a provisional response.
func (d *dialer) learnFrom(final *sipgo.Response) {
	accepted := d.hasRung() || final != nil && !outcome(final, false).TrunkFault()
	if d.trial.form == fromAccount && d.trial.subject == "" { // it is enough that the credentials pass
		accepted = accepted || final == nil || outcome(final, false) != status.TrunkRefused
	}
	if accepted && d.trial.form == fromInitial {
		d.trunk.cfg.Memory.Learn(topicFrom, "", fromInitial, initialFromMemory)
	} else if accepted && d.trial.form != "" {
		d.trunk.cfg.Memory.Learn(topicFrom, d.trial.subject, d.trial.form, fromMemory)
		d.trial.done()
	}
}
