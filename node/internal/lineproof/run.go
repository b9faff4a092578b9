package lineproof

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

const (
	pollInterval = 500 * time.Millisecond
	// lease is how long a proof outlasts the last sign of the node that runs it.
	lease = 2 * time.Minute
	// openingTime is how long a proof waits for a trunk that has just been saved.
	openingTime = 3 * time.Second
	// silence is how long a node may fail to respond during its part.
	silence = 15 * time.Second
)

// methodPart is the RPC that starts a node's part of a proof, or returns its state.
const methodPart rpc.Method[request, calls.ProofRow] = "proof-part"

type request struct {
	ID      string `json:"id"` // of the proof
	Line    string `json:"line"`
	Outside string `json:"outside"`
	Site    string `json:"site"` // the only one that can dial Outside, if any
	Daily   bool   `json:"daily"`
	Begun   bool   `json:"begun"` // so a node that has restarted does not dial again

	OutProven fax.Millis `json:"out_proven"` // the date of that claim before the proof, or 0
}

// part is the share of one local line in a proof.
type part struct {
	id      string
	row     calls.ProofRow
	abandon *time.Timer // ends the calls when nobody asks for their result
}

func (s *Service) servePart(_ context.Context, _ string, q request) (calls.ProofRow, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, row := s.parts[q.Line], calls.ProofRow{Node: s.Cluster.Name(), Line: q.Line, Verdict: calls.Running}
	switch {
	case p != nil && p.id == q.ID:
		p.abandon.Reset(lease / 2)
		return p.row, nil
	case q.Begun:
		return fill(row, calls.Untested, interrupted.With(), ""), nil
	}
	ctx, cancel := context.WithCancel(s.running)
	p = &part{id: q.ID, row: row, abandon: time.AfterFunc(lease/2, cancel)}
	s.parts[q.Line] = p
	s.spawn(func() {
		result := s.proveHere(ctx, q)
		s.mu.Lock()
		defer s.mu.Unlock()
		p.row = result
	})
	return row, nil
}

// Prove starts a proof, and returns it as it begins.
func (s *Service) Prove(ctx context.Context, name, outside, site string) (calls.Proof, error) {
	chore.Await(ctx, openingTime, func() bool {
		all, _ := s.Trunks.List() // the next read reports the error
		return !slices.ContainsFunc(all, func(t trunkstate.Trunk) bool { return t.State == trunkstate.Unused })
	})
	stored, err := s.Cluster.Ledger().LineProofs()
	if err != nil {
		return calls.Proof{}, err
	}
	return s.start(ctx, name, stored, request{Outside: outside, Site: site})
}

// start fails unless stored still has the latest proof of the line.
func (s *Service) start(ctx context.Context, name string, stored map[string]ledger.LineProof, q request) (none calls.Proof, err error) {
	all, err := s.targets()
	if err == nil {
		name, err = all.resolve(name)
	}
	if err != nil {
		return none, err
	}
	now := time.Now()
	if isRunning(stored[name], now) {
		return none, fax.Errorf(fax.Conflict, "a proof of %s is already running", name)
	}
	q.ID, q.OutProven = ids.New(now), provenAt(s.survey().claims(all[name])[calls.ToWorld])
	proof := calls.Proof{
		Name:    name,
		ID:      q.ID,
		Outside: phone.Mask(q.Outside),
		Daily:   q.Daily,
		Started: fax.At(now),
		Verdict: calls.Running,
	}
	r := &run{Service: s, request: q, record: stored[name], storedID: stored[name].Proof.ID}
	r.record.Proof = proof
	if err := r.store(ctx, all[name]...); err != nil {
		return none, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spawn(func() {
		if err := r.complete(s.running, all[name]); err != nil {
			s.Log.Warn("a proof of a line was interrupted", "line", name, "err", err)
			ending, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			r.record.Proof.Verdict = calls.Untested
			r.store(ending) // failing that, the lease ends the proof
		}
	})
	return proof, nil
}

// run is a proof that this node has started.
type run struct {
	*Service
	request
	record   ledger.LineProof
	storedID string
}

// store commits the record with the given rows, and renews its lease.
func (r *run) store(ctx context.Context, rows ...calls.ProofRow) error {
	ctx, cancel := context.WithTimeout(ctx, lease/2)
	defer cancel()
	r.record.Proof.Rows, r.record.Until = rows, fax.At(time.Now().Add(lease))
	_, err := r.Cluster.Propose(ctx, ledger.PutLineProof{Record: r.record, Replaces: r.storedID})
	r.storedID = r.ID
	return err
}

func (r *run) complete(ctx context.Context, rows []calls.ProofRow) (err error) {
	for i := 0; i < len(rows); i++ {
		rows[i], err = r.awaitPart(ctx, rows[i])
		if err == nil {
			err = r.store(ctx, rows[i])
		}
		if err != nil {
			return err
		}
		rows = r.addLateServers(rows)
	}
	r.record.Proof.Verdict = overall(rows)
	if r.Daily {
		r.record.DailyAt, r.record.Fault = r.record.Proof.Started, fault(rows)
	} else if fault(rows) == "" && r.Outside == "" {
		r.record.Fault = ""
	}
	return r.store(ctx)
}

// addLateServers adds a row for each server that has opened the trunk since the start.
func (r *run) addLateServers(rows []calls.ProofRow) []calls.ProofRow {
	all, _ := r.targets() // an unreadable ledger fails the next commit
	for _, row := range all[r.record.Proof.Name] {
		if !slices.ContainsFunc(rows, func(known calls.ProofRow) bool { return known.Node == row.Node && known.Line == row.Line }) {
			rows = append(rows, row)
		}
	}
	return rows
}

// awaitPart has the server of a row make its calls. An error ends the whole proof.
func (r *run) awaitPart(ctx context.Context, row calls.ProofRow) (calls.ProofRow, error) {
	q, responded := r.request, time.Now()
	q.Line = row.Line
	for {
		results, missing := methodPart.All(ctx, r.Cluster, []string{row.Node}, q, rpc.SurveyTimeout)
		result, ok := results[row.Node]
		switch {
		case ok && result.Verdict != calls.Running:
			return result, nil
		case ok:
			q.Begun, responded = true, time.Now()
		case time.Since(responded) > silence:
			return fill(row, calls.Untested, notMade.With(), rpc.Explain(row.Node, missing[row.Node]).Error()), nil
		}
		err := pause.For(ctx, pollInterval)
		if err == nil && time.Until(r.record.Until.Time()) < lease/2 {
			err = r.store(ctx)
		}
		if err != nil {
			return row, err
		}
	}
}
