package dispatch

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/answer"
)

// stationCheck compares the station ID of the answering machine with the IDs recorded for
// its number.
type stationCheck struct {
	job     string
	called  string
	shared  bool // the record is cluster-wide
	record  ledger.Station
	known   station.Known
	ifOther string
	aliased ledger.Station // the record for the number with its service codes

	pages     int     // of the job
	confirmed int     // pages confirmed before this call
	earlier   *string // identification of the machine that has those pages; nil if unknown

	stranger *fax.Stranger // the unexpected station that was refused
	remark   string        // warning about the station that received the fax
	named    bool          // recognize has recorded the station
}

var errUnexpectedStation = errors.New("an unexpected fax machine answered")

// expect loads the station IDs known for j's number, to check them against the machine that
// answers.
func (d *Dispatch) expect(j *fax.Job) *stationCheck {
	m := &stationCheck{job: j.ID, called: j.Called(), pages: j.Fax.Pages, ifOther: agreed.Off}
	m.shared = d.cfg.Memory != nil
	if !m.shared {
		m.record.Number, m.known = j.Called(), d.remote.of(j.Called())
		return m
	}
	m.record = d.stationOf(j)
	if number, ok := answer.WithoutCodes(j.Called()); ok {
		plain := fax.Job{ID: j.ID, To: d.cfg.Memory.Canonical(number)}
		if !strings.HasPrefix(plain.To, "+") {
			plain.Site = j.Site
		}
		m.called, m.aliased, m.record = plain.To, m.record, d.stationOf(&plain)
	}
	m.known, m.ifOther = knownBy(m.record.Traits), d.cfg.Memory.IfOther()
	if m.confirmed = j.Confirmed; m.confirmed > 0 {
		m.earlier = d.earlierStation(j)
	}
	return m
}

// stationOf returns the stored IDs and capabilities of the fax machine at j's number.
func (d *Dispatch) stationOf(j *fax.Job) ledger.Station {
	s, err := d.cfg.Memory.Station(ledger.StationOf(j))
	if err != nil {
		d.cfg.Log.Error("cannot read the stored IDs and capabilities of the fax machine at this number", "job", j.ID, "err", err)
	}
	s.Number = ledger.StationOf(j)
	return s
}

// earlierStation returns the station ID of the machine that most recently confirmed a page of j,
// or nil if none is on record.
func (d *Dispatch) earlierStation(j *fax.Job) *string {
	if d.cfg.Proofs == nil {
		return nil
	}
	calls, err := d.cfg.Proofs(j.ID)
	if err != nil {
		d.cfg.Log.Error("cannot read the earlier calls of the job", "job", j.ID, "err", err)
	}
	for _, c := range slices.Backward(calls) {
		if len(c.Pages) > 0 && (c.Remote != "" || c.Ended > 0) { // an older release recorded Remote only at the end
			return &c.Remote
		}
	}
	return nil
}

// answered checks the station ID of the machine that answered, and returns an error if that
// machine must not get the fax.
func (m *stationCheck) answered(stationID string) error {
	if m.ifOther == agreed.Off {
		return nil
	}
	if m.earlier != nil && !answer.SameAt(m.called, *m.earlier, stationID) {
		return m.refuse(stationID, []string{*m.earlier})
	}
	known := m.record.Merge(m.aliased).Known()
	switch verdict := answer.Judge(m.called, stationID, known); {
	case m.earlier != nil: // the same machine gets the remaining pages
	case verdict == answer.Other:
		if m.ifOther == agreed.Hold || m.confirmed > 0 {
			return m.refuse(stationID, known)
		}
		m.remark = fmt.Sprintf("An unexpected fax machine received the fax: %s, not %s.", quoteID(stationID), listIDs(known))
	case verdict == answer.Elsewhere:
		m.remark = fmt.Sprintf("The fax machine that received the fax identifies itself as %q: check the number.", stationID)
	}
	return nil
}

// refuse records that an unexpected machine answered and must not get any page.
func (m *stationCheck) refuse(stationID string, expectedIDs []string) error {
	m.stranger = &fax.Stranger{Name: stationID, Known: expectedIDs, Repeat: m.confirmed}
	return errUnexpectedStation
}

func quoteID(name string) string {
	if name == "" {
		return "one without a name"
	}
	return fmt.Sprintf("%q", name)
}

func listIDs(names []string) string {
	const most = 3
	var words []string
	for _, n := range names[:min(len(names), most)] {
		words = append(words, quoteID(n))
	}
	if len(names) > most {
		words = append(words, "others")
	}
	return strings.Join(words, " or ")
}

// ended returns the call result f with any warning about the remote station ID added. If an
// unexpected machine answered, the result puts the job on hold.
func (m *stationCheck) ended(rep modem.Report, f ledger.Finish) ledger.Finish {
	switch {
	case f.State == fax.Done && f.Reason == "":
		f.Reason = m.remark
	case rep.Status == status.OtherStation && m.stranger != nil && f.State != fax.Done:
		f.State, f.NotBefore, f.Stranger = fax.Held, 0, m.stranger
		f.Reason = fmt.Sprintf("An unexpected fax machine answered: %s, not %s. Nothing was sent to it. %s",
			quoteID(m.stranger.Name), listIDs(m.stranger.Known), m.remedy())
	}
	return f
}

// remedy tells the sender how to continue a job that is on hold because an unexpected machine
// answered.
func (m *stationCheck) remedy() string {
	if m.confirmed == 0 {
		return fmt.Sprintf("To send the fax to this machine: faxmesh resume %s; to correct the number: faxmesh change %s --to NUMBER", m.job, m.job)
	}
	earlier := fmt.Sprintf("The machine that answered earlier confirmed %d of %d pages. ", m.confirmed, m.pages)
	return earlier + "To send all pages to the new machine: faxmesh resume " + m.job
}

// refresh is the age at which a confirmed station ID is recorded again. The oldest entries
// are evicted first when there are too many stations.
const refresh = 90 * 24 * time.Hour

// update returns the station ID and capabilities to store after a call, and false if nothing
// is new.
func (m *stationCheck) update(rep modem.Report, f ledger.Finish) (ledger.Station, bool) {
	s := ledger.Station{Number: m.record.Number}
	if rep.Known != (station.Known{}) {
		s.Traits = changed(m.record.Traits, rep.Known, f.At)
	}
	if f.State == fax.Done && rep.Status == status.OK && !m.named {
		s.Names = m.newName(rep.Remote, f.At)
	}
	return s, len(s.Names)+len(s.Traits) > 0
}

// newName returns the station ID entry to record for a machine that confirmed a page, or
// nil if a recent entry exists.
func (m *stationCheck) newName(remote string, now fax.Millis) []ledger.StationName {
	at := now
	for _, n := range m.record.Names {
		if n.Text != remote {
			continue
		}
		if !n.Gone && now-n.At < fax.Millis(refresh.Milliseconds()) {
			return nil
		}
		at = max(at, n.At+1) // a clock may have been ahead
	}
	return []ledger.StationName{{Text: remote, At: at}}
}

// recognize records a machine's station ID when it confirms its first page of a job. It
// does not wait for the end of the call, which may fail or never be reported.
func (d *Dispatch) recognize(m *stationCheck, remote string) {
	if !m.shared || m.named {
		return
	}
	m.named = true
	if names := m.newName(remote, fax.At(time.Now())); names != nil {
		d.proposeStation(m.job, ledger.Station{Number: m.record.Number, Names: names})
	}
}
