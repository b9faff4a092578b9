package demo

import (
	"bytes"
	"crypto/sha256"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

const (
	auditInterval = 500 * time.Millisecond
	// vanishTime is how long a record may be missing. The ledgers are read one by one, so a merge can hide it once.
	vanishTime = 5 * time.Second
)

// auditor collects the faxes that any server, even a cut-off one, has accepted for an office.
type auditor struct {
	since fax.Millis // earlier faxes belong to another run of the demo
	faxes map[string]acceptedFax
	seen  map[string]time.Time
}

// audit keeps s.tally up to date until the demo ends.
func (s *env) audit() {
	a := auditor{fax.At(s.timeline.began), map[string]acceptedFax{}, map[string]time.Time{}}
	for pause.For(s.ctx, auditInterval) == nil {
		begun, complete := time.Now(), true
		for _, site := range s.sites {
			complete = site.use(a.read) == nil && complete
		}
		for id, f := range a.faxes {
			f.vanished = complete && begun.Sub(a.seen[id]) > vanishTime
			a.faxes[id] = f
		}
		s.mu.Lock()
		s.tally = count(slices.Collect(maps.Values(a.faxes)), s.received)
		s.mu.Unlock()
	}
}

// read adds the faxes of one server. A fax is counted once a server that has its pages is read.
func (a auditor) read(c *cluster.Cluster) error {
	for job, err := range c.Ledger().WholeJobs() {
		if err != nil {
			return err
		}
		f, known := a.faxes[job.ID]
		if !known {
			if job.Submitted < a.since || !isOffice(job.To) {
				continue
			}
			f.sheets, err = sheetsOf(c, job.Job)
			if err != nil {
				continue
			}
		}
		if job.Updated >= f.updated { // a cut-off server has old states
			f.state, f.updated = job.State, job.Updated
		}
		a.faxes[job.ID], a.seen[job.ID] = f, time.Now()
	}
	for id, f := range a.faxes {
		if f.state.Ended() {
			continue
		}
		deleted, err := c.Ledger().Deleted(id, false)
		if err != nil {
			return err
		}
		if deleted { // as by Undo
			f.state, f.updated = fax.Cancelled, fax.At(time.Now())
			a.faxes[id] = f
		}
	}
	return nil
}

// sheetsOf returns the pages of a job, if the server stores them.
func sheetsOf(c *cluster.Cluster, job fax.Job) (sheets []sheet, err error) {
	stored, err := c.Blobs().Local().Open(job.Fax.Hash)
	if err != nil {
		return nil, err
	}
	defer stored.Close()
	data, err := io.ReadAll(stored)
	if err != nil {
		return nil, err
	}
	return readSheets(job.To, data)
}

// readSheets returns the pages of a TIFF file for the given number.
func readSheets(number string, data []byte) (sheets []sheet, err error) {
	file, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	for i := range file.Len() {
		page, _, err := file.Page(i)
		if err != nil {
			return nil, err
		}
		sheets = append(sheets, sheet{number, sha256.Sum256(page.Pix)})
	}
	return sheets, nil
}

func (s *env) currentTally() tally {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tally
}
