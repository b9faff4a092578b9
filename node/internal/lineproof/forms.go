package lineproof

import (
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/status"
)

// form is a way to place a call. The zero value follows the settings.
type form struct {
	modem.Trial
	dialFormat string
}

// changes returns the settings, as KEY=VALUE, with which every call takes the form f.
func (s setup) changes(f form) (all []string) {
	if f.dialFormat != "" {
		all = append(all, "DIALFORMAT="+f.dialFormat)
	}
	switch sip.FromForm(f.From) {
	case sip.AccountInFrom:
		all = append(all, "CALLERIDHEADER="+string(sip.Asserted))
	case sip.NumberInFrom:
		all = append(all, "CALLERIDHEADER="+string(sip.From))
		if s.setting("FROMUSER") != "" {
			all = append(all, "FROMUSER=")
		}
	}
	if f.G711 {
		all = append(all, "T38=off")
	}
	return all
}

// search places a call as configured. If that fails in a way that another form may avoid, it tries
// those, and returns the call that got furthest. A fault may pass by itself, so another form counts only
// if the present one fails again after it. At most four of the calls are answered. formats lists the
// values of DIALFORMAT that give other digits.
func (s setup) search(formats []string, call func(form) observation) observation {
	first := call(form{})
	o := first
	if o.formRefused() && (!s.standby || o.Status != status.TrunkRefused) {
		o = s.searchSignalling(o, formats, call)
	}
	if o.form != first.form {
		again := call(first.form)
		if !again.formRefused() {
			o = again
		}
	}
	if o.failedInT38() {
		o = s.searchMedia(o, call)
	}
	o.firstFailure = first.failure()
	return o
}

// searchMedia tries G.711 after a call has failed in T.38.
func (s setup) searchMedia(failed observation, call func(form) observation) observation {
	audio := failed.form
	audio.G711 = true
	o := call(audio)
	switch {
	case o.Status == status.NoMedia: // T.38 was not the cause
		o.G711 = false
		return o
	case !s.judge(o).verdict.Transmitted():
		return failed
	}
	again := call(failed.form)
	if again.failedInT38() {
		return o
	}
	return again
}

func (o observation) failedInT38() bool {
	return o.SIP.T38 && o.Status != status.Aborted && o.failure() != ""
}

// searchSignalling tries the dial formats, and then the other form of From with each format that the
// server did not permit. It returns first unless a call reaches its destination.
func (s setup) searchSignalling(first observation, formats []string, call func(form) observation) observation {
	var pending []form
	if !first.challenged() { // which no number causes, and which a server counts as a failed login
		for _, format := range formats {
			pending = append(pending, form{dialFormat: format})
		}
	}
	o := first
	for o.formRefused() {
		if o.Status == status.TrunkRefused && o.From == "" && s.setting("USER")+s.setting("FROMUSER") != "" {
			other := o.form
			other.From = string(sip.AccountInFrom)
			if o.SIP.From == other.From {
				other.From = string(sip.NumberInFrom)
			}
			pending = append(pending, other)
		}
		if len(pending) == 0 {
			return first
		}
		o, pending = call(pending[0]), pending[1:]
	}
	if o.reachedUs() || s.judge(o).verdict.Transmitted() {
		return o
	}
	return first
}

// formRefused reports whether the carrier refused a call in a way that its form could explain.
func (o observation) formRefused() bool {
	if o.SIP.Response < 400 || o.reachedUs() || o.isLoop() {
		return false
	}
	switch o.Status {
	case status.UnknownNo, status.TrunkRefused, status.TrunkUnavailable:
		return true
	case status.NetworkFailure, status.Declined:
		return !o.Dialled // no telephone rings twice
	}
	return false
}
