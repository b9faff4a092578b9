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

// FromForm is the content of the From header of an outgoing call.
type FromForm string

const (
	// NumberInFrom is the caller ID, which most carriers take from that header.
	NumberInFrom FromForm = fromNumber
	// AccountInFrom is the account, which Asterisk, Kamailio and some carriers expect.
	AccountInFrom FromForm = fromAccount
)

const (
	// fromTrialWait is how long a call waits for another to find the accepted form of From. A server
	// that rejects a form does so within a few round trips.
	fromTrialWait = 4 * time.Second
	// failedLoginPause is how long NumberInFrom is not tried after it has caused a failed login.
	failedLoginPause = time.Hour
)

// fromTrial is a call's part in finding the form of From. A server that expects the account logs
// anything else as a failed login, so only one call at a time tries the caller ID until a form is confirmed.
type fromTrial struct {
	automatic bool            // neither the settings nor the CallOptions decide the form
	known     string          // the lesson in force when the call began, or ""
	subject   string          // the caller ID to which that lesson is limited, or ""
	refusal   *sipgo.Response // of the first form, once the call has changed to the other
	done      func()          // lets the waiting calls proceed
}

func (f *fromTrial) confirmed() bool { return f.known == fromNumber || f.known == fromAccount }

// PreferAccountInFrom makes the Trunks that share m try the account in From before the caller ID,
// unless they know better. It is meant for a new trunk, since it can change the caller ID shown.
func PreferAccountInFrom(m Memory) {
	if len(m.Recall(topicFrom)) == 0 {
		m.Learn(topicFrom, "", fromInitial, fromMemory)
	}
}

// chooseFrom selects the form of the first INVITE. d.trial.done must be called afterwards.
func (d *dialer) chooseFrom(ctx context.Context) {
	t := d.trunk
	d.trial.done = func() {}
	switch {
	case d.from != "":
		return
	case d.callerID == "" || t.cfg.CallerIDHeader != From:
		d.from = AccountInFrom
		return
	case t.cfg.User == "" || t.cfg.userURI(t.cfg.User) == t.cfg.numberURI(d.callerID):
		d.from = NumberInFrom
		return
	}
	d.trial.automatic = true
	if d.recallFrom() || t.cfg.Password == "" {
		return
	}
	select {
	case t.tryingFrom <- struct{}{}:
		d.trial.done = sync.OnceFunc(func() { <-t.tryingFrom })
	case <-time.After(fromTrialWait):
	case <-ctx.Done():
	}
	if d.recallFrom() {
		d.trial.done()
	}
}

// recallFrom selects the form by the lessons, and reports whether it is safe from failed logins.
func (d *dialer) recallFrom() (safe bool) {
	lessons := d.trunk.cfg.Memory.Recall(topicFrom)
	if lessons[d.callerID] != "" {
		d.trial.subject = d.callerID
	}
	d.trial.known, d.from = lessons[d.trial.subject], NumberInFrom
	if oneOf(d.trial.known, fromAccount, fromInitial) || d.trial.known == "" && d.trunk.numberFailsLogin() {
		d.from = AccountInFrom
	}
	return d.trial.confirmed() || d.from == AccountInFrom
}

func (t *Trunk) numberFailsLogin() bool {
	at := t.failedLogin.Load()
	return at != nil && time.Since(*at) < failedLoginPause
}

// mayConcernFrom reports whether the refusal res names no cause that rules out the From header.
func mayConcernFrom(res *sipgo.Response) bool {
	code := outcome(res, false)
	return oneOf(code, status.TrunkRefused, status.Declined) || code == status.NetworkFailure && res.IsClientError()
}

// retryFrom changes to the other form after the refusal res, and reports whether it did. Once a form
// is confirmed, a call that the server may have routed is not repeated. d.mu must be held.
func (d *dialer) retryFrom(res *sipgo.Response) bool {
	if !d.trial.automatic || d.rang || !mayConcernFrom(res) {
		return false
	}
	other := AccountInFrom
	if d.from == AccountInFrom {
		other = NumberInFrom
	}
	paused := other == NumberInFrom && d.trunk.numberFailsLogin()
	if challenged(res) {
		var at *time.Time // stays nil if the account fails too: then From is not the cause
		if d.from == NumberInFrom && (d.trial.refusal == nil || !challenged(d.trial.refusal)) {
			at = new(time.Now())
		}
		d.trunk.failedLogin.Store(at)
	}
	unrouted := challenged(res) || !d.proceeding && outcome(res, false) == status.TrunkRefused
	if paused || d.trial.refusal != nil || d.trial.confirmed() && !unrouted {
		return false
	}
	d.media.Remarkf("SIP: trying again with the %s in From", other)
	d.from, d.trial.refusal, d.dialog.CallID, d.proceeding = other, res, rand.Text(), false
	d.identify()
	return true
}

// explains returns the response that explains a call's result, given the last one. A failed login
// that only the second form has caused says nothing about the call.
func (f *fromTrial) explains(last *sipgo.Response) *sipgo.Response {
	if challenged(last) {
		return cmp.Or(f.refusal, last)
	}
	return last
}

// learnFrom stores the form of From if res shows that the call has reached the called number. Early
// media does not, because it may be the announcement of a refusal.
func (d *dialer) learnFrom(res *sipgo.Response) {
	memory, f := d.trunk.cfg.Memory, &d.trial
	if d.trunk.numberFailsLogin() && res.IsProvisional() { // the waiting calls will use the account
		f.done()
	}
	if !f.automatic || !res.IsSuccess() && res.StatusCode != sipgo.StatusRinging {
		return
	}
	defer f.done()
	switch {
	case d.from == NumberInFrom:
		memory.Learn(topicFrom, d.callerID, "", 0)
		memory.Learn(topicFrom, "", fromNumber, fromMemory)
	case f.subject != "": // not renewed, so that the caller ID is tried again
	case f.refusal == nil || challenged(f.refusal):
		memory.Learn(topicFrom, "", fromAccount, fromMemory)
	case !f.confirmed(): // the refusal may have concerned only this caller ID, or a full trunk
		memory.Learn(topicFrom, d.callerID, fromAccount, callerIDMemory)
	}
}
