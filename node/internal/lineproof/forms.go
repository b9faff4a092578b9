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
// those, and returns the call that got furthest. At most two of the calls are answered. formats lists
// the values of DIALFORMAT that give other digits.
func (s setup) search(formats []string, call func(form) observation) observation {
	o := call(form{})
	if o.formRefused() && (!s.standby || o.Status != status.TrunkRefused) {
		o = s.searchSignalling(o, formats, call)
	}
	if o.SIP.T38 && o.Status != status.Aborted && (o.Status != status.OK || o.hasPage() && !o.identical()) {
		audio := o.form
		audio.G711 = true
		retry := call(audio)
		if s.judge(retry).verdict.Transmitted() || retry.Status == status.NoMedia {
			retry.G711 = retry.Status == status.OK // without any media, T.38 was not the cause
			return retry
		}
	}
	return o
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
