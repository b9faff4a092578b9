package lineproof

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// maxDetail limits the error of a call in a row, in bytes.
const maxDetail = 500

// setup describes the line under test.
type setup struct {
	setting     func(key string) string // returns "" for a modem
	same        func(announced, number string) bool
	number      string // to call
	outside     bool   // number is not the trunk's own
	mustArrive  bool
	standby     bool
	privateAddr string // set if the router changes ports
}

// observation is the evidence of one test call.
type observation struct {
	form
	modem.Report
	dialled   string
	callerID  string
	sum       [sha256.Size]byte // of the page that was sent
	arrival   *arrival
	strangers []string // refused addresses that may have tried to deliver the call

	otherLine    bool   // the page came in on another line than the one under test
	firstFailure string // of the first call of the search
}

// failure describes what went wrong in the call, or returns "".
func (o observation) failure() string {
	switch {
	case o.Status != status.OK && o.Err != nil:
		return o.Err.Error()
	case o.Status != status.OK:
		return o.Status.Sentence()
	case o.hasPage() && !o.identical():
		return pageDamaged.With().String()
	}
	return ""
}

func (o observation) answered() bool { return o.Duration > 0 }

func (o observation) hasPage() bool { return o.arrival != nil && o.arrival.HasPage }

func (o observation) identical() bool { return o.hasPage() && o.arrival.Sum == o.sum }

// reachedUs reports whether the carrier routed the call to the cluster.
func (o observation) reachedUs() bool { return o.arrival != nil || len(o.strangers) > 0 }

func (o observation) isLoop() bool { return o.SIP.Response == 482 || o.SIP.Response == 483 }

func (o observation) challenged() bool { return o.SIP.Response == 401 || o.SIP.Response == 407 }

// finding is the interpretation of an observation.
type finding struct {
	verdict calls.Verdict
	message *fax.Message
	setting string // the key to change
}

func (s setup) judge(o observation) finding {
	switch {
	case o.Status == status.Aborted, o.Status == status.Glare:
		return finding{calls.Untested, notMade.With(), ""}
	case o.identical() && o.Status == status.OK:
		return s.judgeArrived(o)
	case o.answered():
		return s.judgeAnswered(o)
	}
	return s.judgeUnanswered(o)
}

func (s setup) judgeArrived(o observation) finding {
	a := o.arrival
	switch {
	case s.mustArrive && o.otherLine:
		return finding{calls.Partial, otherLine.With(a.Node + "/" + a.Line), s.numberKey()}
	case !s.outside && a.Called != "" && !s.same(a.Called, s.number):
		return finding{calls.Partial, otherCalled.With(a.Called), "CALLEDHEADER"}
	case !s.outside && !s.same(a.Caller, o.callerID):
		return finding{calls.Partial, otherCaller.With(o.callerID), "CALLERIDHEADER"}
	case a.CallID != "" && a.CallID == o.SIP.CallID:
		return finding{calls.Partial, loopedBack.With(), ""}
	case o.firstFailure != "":
		return finding{calls.Partial, passedLater.With(), ""}
	}
	return finding{verdict: calls.Passed}
}

func (s setup) judgeAnswered(o observation) finding {
	mute := o.Status == status.NoMedia || o.arrival != nil && o.arrival.Status == status.NoMedia
	quality := "MAXRATE"
	if o.SIP.T38 {
		quality = "T38"
	}
	switch {
	case o.hasPage() && !o.identical() && s.setting("NOECM") == "1":
		return finding{calls.Failed, pageDamaged.With(), "NOECM"}
	case o.hasPage() && !o.identical():
		return finding{calls.Failed, pageDamaged.With(), quality}
	case o.Status == status.OK && !s.mustArrive:
		return finding{calls.Partial, sentOutside.With(cmp.Or(o.Remote, o.dialled)), ""}
	case s.privateAddr != "" && (mute || o.Status == status.T38Silent):
		return finding{calls.Failed, portsChange.With(s.privateAddr), "ADVERTISE"}
	case mute:
		return finding{calls.Failed, noMedia.With(), "ADVERTISE"}
	case o.arrival == nil && s.mustArrive && (o.Status == status.OK || o.Status == status.NoCarrier):
		return finding{calls.Failed, otherMachine.With(), s.numberKey()}
	case o.Status == status.NoCarrier && o.arrival == nil: // no fax machine
		return finding{calls.Failed, faxFailed.With(), ""}
	}
	return finding{calls.Failed, faxFailed.With(), quality}
}

func (s setup) judgeUnanswered(o observation) finding {
	switch {
	case o.arrival != nil && o.arrival.Declined != "":
		return finding{calls.Untested, notAnswered.With(o.arrival.Node), ""}
	case o.Status == status.NoCodec && s.setting("SRTP") == "require":
		return finding{calls.Failed, refused.With(), "SRTP"}
	case o.Status == status.NoCodec:
		return finding{calls.Failed, refused.With(), "T38"}
	case o.isLoop() && !s.outside:
		return finding{calls.Untested, loopRefused.With(), ""}
	case len(o.strangers) > 0:
		return finding{calls.Failed, unknownAddress.With(strings.Join(o.strangers, ", ")), "ALLOW"}
	case s.standby && o.Status == status.TrunkRefused:
		return finding{calls.Untested, onStandby.With(), ""}
	case o.challenged():
		return finding{calls.Failed, refused.With(), "PASSWORD"}
	case o.Status == status.TrunkUnavailable && o.SIP.Response == 0:
		return finding{calls.Failed, noResponse.With(), "SERVER"}
	case o.Status == status.NoAnswer && s.mustArrive:
		return finding{calls.Failed, neverCame.With(), s.numberKey()}
	case !s.outside:
		return finding{calls.Failed, ownRefused.With(), "NUMBER"}
	case o.Status == status.TrunkRefused && s.setting("USER") != "":
		return finding{calls.Failed, refused.With(), "CALLERID"}
	case o.Status == status.TrunkRefused, o.Status == status.UnknownNo, o.Status == status.NoDialtone:
		return finding{calls.Failed, refused.With(), "DIALPREFIX"}
	}
	return finding{calls.Failed, refused.With(), ""}
}

// numberKey returns the setting that holds a number whose calls must arrive.
func (s setup) numberKey() string {
	if s.outside {
		return "PROOFNUMBER"
	}
	return "NUMBER"
}

// describe completes the row of a line with an observation. The names in its Remedy have no scope yet.
func (s setup) describe(row calls.ProofRow, o observation) calls.ProofRow {
	row.Dialled = o.dialled
	row.WentOut = o.answered() || o.reachedUs() || o.Status == status.NoAnswer
	if o.answered() && o.SIP.CallID != "" {
		row.Media = mediaName(o.SIP.T38)
	}
	if o.Coding != "" {
		row.Rate = o.Rate.BitsPerSecond()
	}
	detail := cmp.Or(o.failure(), o.firstFailure)
	if o.arrival != nil {
		row.CameInAt, row.Called, row.Caller = o.arrival.Node, o.arrival.Called, o.arrival.Caller
		detail = cmp.Or(o.arrival.Declined, detail)
	}
	if o.hasPage() {
		row.Identical = new(o.identical())
		if row.Media != "" && o.arrival.CallID != "" && o.arrival.T38 != o.SIP.T38 {
			row.Media += "/" + mediaName(o.arrival.T38)
		}
	}
	f, changes := s.judge(o), s.changes(o.form)
	for _, change := range changes {
		key, value, _ := strings.Cut(change, "=")
		row.Remedy = append(row.Remedy, fax.SettingEdit{Name: settingName(row.Line, key), Value: value})
		if f.verdict.Transmitted() {
			f = finding{calls.Failed, otherForm.With(strings.Join(changes, ", ")), key}
		}
	}
	return f.fill(row, detail)
}

func (f finding) fill(row calls.ProofRow, detail string) calls.ProofRow {
	row.Verdict, row.Text, row.Code, row.Setting = f.verdict, f.message.String(), f.message, ""
	row.Detail = strings.ToValidUTF8(detail[:min(len(detail), maxDetail)], "")
	if f.setting != "" {
		row.Setting = settingName(row.Line, f.setting)
	}
	return row
}

func settingName(line, key string) string { return strings.ToUpper(line) + "." + key }

func mediaName(t38 bool) string {
	if t38 {
		return "T.38"
	}
	return "G.711"
}

// compareServers corrects the rows that blame the number or the account, if another server got through.
func compareServers(rows []calls.ProofRow) {
	good := slices.IndexFunc(rows, func(r calls.ProofRow) bool { return r.Verdict.Transmitted() })
	for i, row := range rows {
		if good >= 0 && row.Code.Is(ownRefused) {
			rows[i] = finding{calls.Failed, serverRefused.With(rows[good].Node), ""}.fill(row, row.Detail)
		}
	}
}

// overall returns the verdict of a proof that has ended.
func overall(rows []calls.ProofRow) calls.Verdict {
	count := map[calls.Verdict]int{}
	for _, row := range rows {
		count[row.Verdict]++
	}
	switch {
	case count[calls.Failed] > 0:
		return calls.Failed
	case count[calls.Untested] == len(rows):
		return calls.Untested
	case count[calls.Passed] == len(rows):
		return calls.Passed
	}
	return calls.Partial
}

// fault returns why rows do not show that a trunk sends and receives, or "".
func fault(rows []calls.ProofRow) string {
	failed := slices.IndexFunc(rows, func(r calls.ProofRow) bool { return r.Verdict == calls.Failed })
	if failed < 0 && slices.ContainsFunc(rows, func(r calls.ProofRow) bool { return r.CameInAt != "" }) {
		return ""
	}
	row := rows[max(failed, 0)]
	return row.Node + ": " + row.Text
}
