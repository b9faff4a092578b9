// Package station remembers the capabilities and problems of a remote fax machine, so that
// a retry avoids the settings that failed.
//
// A call follows Known.Advise and reports its result through Known.Learn. Known is a plain
// value that can be stored anywhere; the current time is passed in.
//
// A recorded problem expires, because the machine may be repaired or the line may have been
// bad only briefly. A failed call only changes what the retries try. Once one of them succeeds, the
// problem is confirmed, and each confirmed recurrence doubles the time until it expires.
package station

import (
	"encoding/hex"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
)

// How long a recorded problem stays active.
const (
	trialTime     = 8 * time.Hour // outlasts the longest wait for a retry
	FirstBelief   = 24 * time.Hour
	LongestBelief = 60 * 24 * time.Hour
	// Forget is the age after which an old problem no longer counts as a recurrence.
	Forget = 180 * 24 * time.Hour
	// maxCount caps Trouble.Count, far above any value that matters.
	maxCount = 100
)

// Known is what earlier calls revealed about a remote fax machine; the zero value means
// nothing is known. It is stored as JSON, so fields may be added but never renamed.
type Known struct {
	// Can is the FIF of the station's last DIS or DTC, in hex.
	Can string `json:"can,omitempty"`
	// Rate is the highest rate of a confirmed page in the last call that had one.
	Rate line.Rate `json:"rate,omitzero"`

	Slow  Trouble   `json:"slow,omitzero"`  // calls must start below the best common rate
	Start line.Rate `json:"start,omitzero"` // the rate to start at

	V17 Trouble `json:"v17,omitzero"` // does not train at V.17
	ECM Trouble `json:"ecm,omitzero"` // fails with ECM
	MMR Trouble `json:"mmr,omitzero"` // offers a coding that it cannot decode
	MR  Trouble `json:"mr,omitzero"`
	RTN Trouble `json:"rtn,omitzero"` // rejects every page
	One Trouble `json:"one,omitzero"` // hangs up after the first document of a call

	// JBIG means that the station offers JBIG but fails with it. Once set it never returns to
	// the zero value, so that a missing value can be recognized as lost.
	JBIG Trouble `json:"jbig,omitzero"`

	// Media is how the next call over a SIP trunk should carry the fax; see NextMedia. The
	// server neither reads nor sets it, because it keeps that choice with the trunk.
	Media Media `json:"media,omitempty"`
}

// Trouble records how often and when a problem occurred.
type Trouble struct {
	Count int       `json:"count,omitzero"` // episodes: occurrences while the problem was not active
	Last  time.Time `json:"last,omitzero"`  // UTC, in whole seconds
	Trial bool      `json:"trial,omitzero"` // no call has succeeded in this episode
}

// active reports whether the problem is recent enough that calls should still work around it.
// It uses the absolute age, because clocks differ between nodes and can be reset.
func (t Trouble) active(now time.Time) bool {
	return t.Count > 0 && now.Sub(t.Last).Abs() < t.lifetime()
}

func (t Trouble) lifetime() time.Duration {
	if t.Trial {
		return trialTime
	}
	d := FirstBelief
	for n := 1; n < t.Count && d < LongestBelief; n++ {
		d *= 2
	}
	return min(d, LongestBelief)
}

// recur returns t updated for another occurrence of the problem. t.Count, which prolongs the
// workaround, rises only if the previous workaround has expired; otherwise an hour of failed
// retries would restrict calls for years.
func (t Trouble) recur(now time.Time) Trouble {
	switch {
	case t.active(now):
	case now.Sub(t.Last).Abs() > Forget:
		t.Count, t.Trial = 1, true
	case t.Trial && t.Count > 0: // the last episode proved nothing
	default:
		t.Count, t.Trial = min(max(t.Count, 0)+1, maxCount), true
	}
	t.Last = now.UTC().Truncate(time.Second)
	return t
}

// Advice restricts the features used in a call to a station.
type Advice struct {
	MaxRate line.Rate // V21: no limit
	NoECM   bool
	NoJBIG  bool
	NoMMR   bool
	NoMR    bool
	// GiveUp ends the call at the first rejected page, because the station rejects pages
	// that it has printed and would print them again. A caller that limits repeats itself
	// (modem.Outgoing.Rejected) skips the page instead.
	GiveUp bool
	// Alone means that each document needs its own call.
	Alone bool
}

// Advise returns the rate limit and features to avoid when calling the station, based on its
// recent problems.
func (k Known) Advise(now time.Time) Advice {
	a := Advice{
		NoECM:  k.ECM.active(now),
		NoJBIG: k.JBIG.active(now),
		NoMMR:  k.MMR.active(now),
		NoMR:   k.MR.active(now),
		GiveUp: k.RTN.active(now),
		Alone:  k.One.active(now),
	}
	if k.V17.active(now) {
		a.MaxRate = line.V29x9600
	}
	if k.Slow.active(now) && k.Start.BitsPerSecond() > 0 && (a.MaxRate == line.V21 || k.Start < a.MaxRate) {
		a.MaxRate = k.Start
	}
	// Do not limit the rate below the slowest that the station supports.
	if rates := k.Capabilities().Rates(); a.MaxRate != line.V21 && k.Can != "" && len(rates) > 0 {
		a.MaxRate = max(a.MaxRate, rates[len(rates)-1])
	}
	return a
}

// Capabilities returns the capabilities that the station last announced.
func (k Known) Capabilities() dis.Capabilities {
	fif, _ := hex.DecodeString(k.Can) // invalid hex yields the valid prefix
	return dis.Parse(fif)
}

// String returns a summary such as "V.29 9600 at most, no MMR", or "" if there are no
// restrictions.
func (a Advice) String() string {
	var parts []string
	if a.MaxRate != line.V21 {
		parts = append(parts, a.MaxRate.String()+" at most")
	}
	for _, p := range []struct {
		heed bool
		what string
	}{{a.NoECM, "no ECM"}, {a.NoJBIG, "no JBIG"}, {a.NoMMR, "no MMR"}, {a.NoMR, "no MR"}, {a.GiveUp, "no repetition of rejected pages"}, {a.Alone, "one document per call"}} {
		if p.heed {
			parts = append(parts, p.what)
		}
	}
	return strings.Join(parts, ", ")
}
