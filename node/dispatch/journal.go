package dispatch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/queue"
)

// recordTag is the prefix of this package's journal records.
var recordTag = []byte("call ")

// record is a journal entry with the state of a send attempt; it supersedes the attempt's
// earlier entries. The first is written just before dialling.
type record struct {
	Job       string             `json:"job"`
	Attempt   int                `json:"attempt"`
	Pages     int                `json:"pages"`
	Confirmed int                `json:"confirmed"`
	Rejected  []fax.RejectedPage `json:"rejected,omitempty"`
	Asked     bool               `json:"asked,omitempty"` // the remote station may have the last page
	Effort    *fax.Effort        `json:"effort,omitempty"`
	Calls     *fax.Calls         `json:"calls,omitempty"`   // of earlier attempts
	Finish    *ledger.Finish     `json:"finish,omitempty"`  // once the call has ended
	Settled   bool               `json:"settled,omitempty"` // once the ledger has the result
	Proof     *proofRecord       `json:"proof,omitempty"`   // evidence added by this record
}

func (c *call) record() record {
	c.mu.Lock()
	defer c.mu.Unlock()
	return record{Job: c.job.ID, Attempt: c.attempt, Pages: c.job.Fax.Pages, Confirmed: c.pages, Rejected: c.rejected, Asked: c.asked, Effort: c.job.Effort, Calls: c.job.Calls}
}

func (r record) job() fax.Job {
	return fax.Job{ID: r.Job, Fax: fax.Document{Pages: r.Pages}, Confirmed: r.Confirmed, Rejected: r.Rejected, Tries: r.Attempt, Effort: r.Effort, Calls: r.Calls}
}

func (d *Dispatch) writeRecord(r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := d.cfg.Journal.Append(append(bytes.Clone(recordTag), text...)); err != nil {
		return fmt.Errorf("cannot record the call in the journal file: %w", err)
	}
	return nil
}

// recover returns the journalled calls whose results are not yet in the ledger, and removes
// all other calls from the journal.
func (d *Dispatch) recover() ([]*call, error) {
	records, err := d.cfg.Journal.Records()
	if err != nil {
		return nil, fmt.Errorf("cannot read the interrupted calls from the journal file: %w", err)
	}
	last, err := latestRecords(records)
	if err != nil {
		return nil, fmt.Errorf("cannot read the interrupted calls from the journal file: %w", err)
	}
	var calls []*call
	for _, r := range last {
		if r.Settled {
			continue
		}
		c := newCall(r.job(), r.Attempt, d.cfg.Node)
		if r.Finish != nil {
			c.end = *r.Finish
		} else {
			c.end, c.crashed = unseen(&c.job, d.cfg.Node, r.Asked, d.policy(), fax.At(time.Now())), true
			d.cfg.Log.Warn("a call was interrupted when the node stopped", "job", r.Job, "attempt", r.Attempt,
				"confirmed", r.Confirmed, "pages", r.Pages)
		}
		c.proof.reread(attemptRecords(records, r), c.end)
		calls = append(calls, c)
	}
	if err := d.compact(last); err != nil { // on Windows, for example, if another process has the file open
		d.cfg.Log.Warn("cannot remove finished calls from the journal", "err", err)
	}
	return calls, nil
}

func parseRecord(text []byte) (r record, ours bool, err error) {
	rest, ours := bytes.CutPrefix(text, recordTag)
	if !ours {
		return r, false, nil
	}
	return r, true, json.Unmarshal(rest, &r)
}

func attemptRecords(records [][]byte, r record) (all []record) {
	for _, text := range records {
		if other, ours, err := parseRecord(text); ours && err == nil && other.Job == r.Job && other.Attempt == r.Attempt {
			all = append(all, other)
		}
	}
	return all
}

// latestRecords returns the last record of each job's latest attempt.
func latestRecords(records [][]byte) (map[string]record, error) {
	last := make(map[string]record)
	for _, text := range records {
		r, ours, err := parseRecord(text)
		if err != nil {
			return nil, err
		}
		if ours && r.Attempt >= last[r.Job].Attempt {
			last[r.Job] = r
		}
	}
	return last, nil
}

// compact removes attempts from the journal once the ledger has their result or a later
// attempt exists. Attempts newer than the records in latestByJob are kept.
func (d *Dispatch) compact(latestByJob map[string]record) error {
	err := d.cfg.Journal.Compact(func(text []byte) bool {
		r, ours, err := parseRecord(text)
		if err != nil || !ours {
			return true
		}
		l := latestByJob[r.Job]
		return r.Attempt > l.Attempt || r.Attempt == l.Attempt && !l.Settled
	})
	if err != nil {
		return fmt.Errorf("cannot compact the call journal: %w", err)
	}
	return nil
}

// forget removes calls from the journal once the ledger has their results.
func (d *Dispatch) forget() {
	records, err := d.cfg.Journal.Records()
	if err == nil {
		var last map[string]record
		if last, err = latestRecords(records); err == nil {
			err = d.compact(last)
		}
	}
	if err != nil {
		d.cfg.Log.Error("cannot remove finished calls from the journal", "err", err)
	}
}

// Ends reads a stopped node's journal and returns the call results that the ledger never
// recorded.
func Ends(records [][]byte, node string, p queue.Policy, now fax.Millis) ([]ledger.Finish, error) {
	last, err := latestRecords(records)
	if err != nil {
		return nil, fmt.Errorf("cannot read the interrupted calls from the journal file: %w", err)
	}
	var ends []ledger.Finish
	for _, r := range last {
		switch {
		case r.Settled:
		case r.Finish != nil:
			ends = append(ends, *r.Finish)
		default:
			j := r.job()
			ends = append(ends, unseen(&j, node, r.Asked, p, now))
		}
	}
	slices.SortFunc(ends, func(a, b ledger.Finish) int { return strings.Compare(a.Job, b.Job) })
	return ends, nil
}
