package station

import (
	"encoding/hex"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
)

// Learn returns the station record k updated with the outcome of a call. It forgets problems
// with features that worked in the call, then records new problems.
func (k Known) Learn(end status.Code, seen t30.Seen, now time.Time) Known {
	if end == status.OtherStation { // the observations are of a different station
		return k
	}
	if seen.Can != (dis.Capabilities{}) {
		k.Can = hex.EncodeToString(seen.Can.Append(nil))
	}
	k.clear(seen)
	if seen.Lossy {
		k.blameNetwork(end, seen, now)
	} else {
		k.blameStation(end, seen, now)
	}
	if seen.Parted {
		k.One = k.One.recur(now)
	}
	if seen.Confirmed != line.V21 {
		k.Rate = seen.Confirmed
	}
	if end == status.OK {
		for _, t := range []*Trouble{&k.Slow, &k.V17, &k.ECM, &k.MMR, &k.MR, &k.RTN, &k.One, &k.JBIG} {
			t.Trial = t.Trial && !t.active(now)
		}
	}
	return k
}

// blameStation records the problems of a call without known packet loss.
func (k *Known) blameStation(end status.Code, seen t30.Seen, now time.Time) {
	k.recordFallback(seen, now)
	causes := suspects(end, seen)
	failed := failedInJBIG(end, seen)
	if failed || seen.RefusedJBIG {
		k.JBIG = k.JBIG.recur(now)
	}
	if failed && end != status.TrainingFailed && end != status.ECMFailed { // these two also point to the line
		causes = nil
	}
	k.blame(causes, seen, now)
}

// blameNetwork records the problems of a call that lost packets. ECM and a compact coding are the
// remedies for loss, so only the rate changes.
func (k *Known) blameNetwork(end status.Code, seen t30.Seen, now time.Time) {
	fellBack := seen.Began > t30.LossyRate && seen.Confirmed != line.V21 && seen.Confirmed <= t30.LossyRate
	if fellBack || seen.Began >= t30.LossyRate && transmissionFailed(end) {
		k.Slow, k.Start = k.Slow.recur(now), t30.LossyRate
	}
	if seen.RefusedJBIG && seen.Rejected > 0 { // ECM had delivered the page intact
		k.JBIG = k.JBIG.recur(now)
	}
}

// clear forgets the recorded problems with features that this call used successfully, as
// shown by a confirmed page.
func (k *Known) clear(seen t30.Seen) {
	if seen.Confirmed == line.V21 {
		return
	}
	if seen.Confirmed.V17() {
		k.V17 = Trouble{}
	}
	if seen.Session[dis.ECM] != 0 {
		k.ECM = Trouble{}
	} else if seen.Rejected == 0 { // with ECM, pages are never rejected for quality
		k.RTN = Trouble{}
	}
	switch seen.Session.Coding() {
	case "JBIG":
		k.JBIG.Count = 0
	case "MMR":
		k.MMR = Trouble{}
	case "MR":
		k.MR = Trouble{}
	}
	if seen.Confirmed > k.Start {
		k.Slow, k.Start = Trouble{}, line.V21
	}
}

func (k *Known) recordFallback(seen t30.Seen, now time.Time) {
	began := seen.Began
	if began.V17() && seen.Trained != line.V21 && !seen.Trained.V17() {
		k.V17 = k.V17.recur(now)
		began = line.V29x9600
	}
	if seen.Confirmed != line.V21 && seen.Confirmed < began {
		k.Slow, k.Start = k.Slow.recur(now), seen.Confirmed
	}
}

// failedInJBIG reports whether a call failed at any point after JBIG was selected, for a reason
// that may lie with the station. MMR costs little more, so no further evidence is needed.
func failedInJBIG(end status.Code, seen t30.Seen) bool {
	return seen.Session.JBIG() && !seen.Parted && transmissionFailed(end)
}

// transmissionFailed reports whether the station or the line may have caused a call to end so.
func transmissionFailed(end status.Code) bool {
	return slices.Contains([]status.Code{
		status.Disconnected, status.NoResponse, status.NoTrainResponse, status.BadResponse, status.LineDropped,
		status.TrainingFailed, status.ECMFailed, status.PageRejected, status.RemoteBusy,
	}, end)
}

// suspect is a possible cause of a failed call.
type suspect uint8

const (
	slow suspect = iota // the initial rate
	v17
	ecm
	mmr
	mr
	rtn
)

// maxUnheard is the number of wholly lost blocks in a call that noise no longer explains.
const maxUnheard = 4

// suspects lists the possible causes of a failed call, in the order to test them. It is
// empty if neither the station nor the line was at fault.
func suspects(end status.Code, seen t30.Seen) []suspect {
	broke := slices.Contains([]status.Code{status.Disconnected, status.NoResponse, status.NoTrainResponse, status.BadResponse}, end)
	switch {
	case end == status.TrainingFailed, seen.Waiting != line.V21 && (broke || end == status.LineDropped):
		// Some stations hang up on V.17, or after a few V.17 failures.
		if seen.Began.V17() && !seen.Trained.V17() {
			return []suspect{v17, slow}
		}
		return []suspect{slow}
	case end == status.ECMFailed && seen.Unheard >= maxUnheard && seen.Trained.V17() && seen.Confirmed == line.V21:
		// TCF works but images do not: V.17 images use short training.
		return []suspect{v17, slow, ecm}
	case end == status.ECMFailed:
		return []suspect{slow, ecm}
	case end == status.PageRejected && seen.Confirmed == line.V21:
		return append(coding(seen.Session), slow, rtn)
	case end == status.PageRejected:
		return []suspect{slow}
	case broke && seen.Trained != line.V21 && seen.Confirmed == line.V21:
		// The first page failed, so the station cannot handle something it offered.
		return append(offers(seen.Session), slow)
	}
	return nil
}

// offers lists the features of s that stations often advertise but cannot handle, rarest
// first.
func offers(s dis.Session) (all []suspect) {
	if s[dis.MMR] != 0 {
		all = append(all, mmr)
	}
	if s[dis.ECM] != 0 {
		all = append(all, ecm)
	}
	if s[dis.MR] != 0 {
		all = append(all, mr)
	}
	return all
}

func coding(s dis.Session) []suspect {
	switch s.Coding() {
	case "MMR":
		return []suspect{mmr}
	case "MR":
		return []suspect{mr}
	}
	return nil
}

// blame attributes a failed call to the first possible cause that is not already being worked
// around. If there is no such cause, it lowers the starting rate of future calls.
func (k *Known) blame(causes []suspect, seen t30.Seen, now time.Time) {
	if len(causes) == 0 {
		return
	}
	who := slow
	if i := slices.IndexFunc(causes, func(s suspect) bool { return !k.trouble(s).active(now) }); i >= 0 {
		who = causes[i]
	}
	t := k.trouble(who)
	*t = t.recur(now)
	if who == slow {
		k.Start = k.slower(seen)
	}
}

// slower returns the initial rate for the next call: the last rate that worked, or else the
// next lower rate.
func (k *Known) slower(seen t30.Seen) line.Rate {
	from := seen.Began
	if seen.Trained != line.V21 {
		from = min(from, seen.Trained)
	}
	if k.Rate != line.V21 && k.Rate < from {
		return k.Rate
	}
	if from.V34() { // V.34 adapts its own rate, so a failure calls for another modulation
		return line.V17x14400
	}
	if r, ok := t30.Slower(from); ok {
		return r
	}
	return from
}

func (k *Known) trouble(s suspect) *Trouble {
	switch s {
	case v17:
		return &k.V17
	case ecm:
		return &k.ECM
	case mmr:
		return &k.MMR
	case mr:
		return &k.MR
	case rtn:
		return &k.RTN
	}
	return &k.Slow
}
