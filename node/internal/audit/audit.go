// Package audit finds documents that the ledger references but no node stores.
//
// The leader passes over all references, one batch at a time, and remembers a bounded number of
// missing documents. An Auditor stores nothing. The alarm is in the ledger, and only a complete
// pass that finds nothing may end it, so it outlasts restarts and changes of leader.
package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

const (
	// Interval is the time between two calls of Step.
	Interval = 5 * time.Second
	// MaxTracked is the number of missing documents that an Auditor remembers.
	MaxTracked = 1000

	// The rest after a pass lasts restFactor times as long as the pass, within these limits.
	restFactor       = 10
	minRest, maxRest = time.Minute, 24 * time.Hour
)

// Store compares references with copies; see documents.Documents.
type Store interface {
	Scan(ctx context.Context, cursor string) (documents.Scan, error)
	Check(ctx context.Context, hashes []string) (documents.Scan, error)
	Excuse(ctx context.Context, missing []string, allResponded bool) (needed []string, err error)
}

// Auditor is the state of one leader's audit. The zero value begins with a pass.
type Auditor struct {
	cursor     string    // of the current pass; "" between passes
	begun, due time.Time // start of the current pass, and of the next
	peers      []string  // the live nodes when the last pass began
	overflowed bool      // a missing document was dropped since then
	complete   bool      // missing holds everything that the last pass found

	missing     []string
	silent      []string  // the members that may have the missing documents
	silentSince time.Time // zero if there are none
}

// Step checks the suspected and the known missing documents, and continues the current pass. A
// change of the live peers starts the next pass early, since files may vanish while a node is down.
// So does the first loss that a reader finds.
// Step returns the given-up documents that it has found stored again.
func (a *Auditor) Step(ctx context.Context, store Store, now time.Time, peers, suspects []string) (regained []string, err error) {
	if a.cursor == "" && (!now.Before(a.due) || !slices.Equal(peers, a.peers) || !a.complete && len(a.missing) == 0) {
		a.begun, a.due, a.peers, a.overflowed = now, time.Time{}, peers, false
	}
	var batch documents.Scan
	passing := a.due.IsZero()
	if passing {
		if batch, err = store.Scan(ctx, a.cursor); err != nil {
			return nil, err
		}
	}
	// Checking the batch's result again rules out a document that was moving between nodes.
	suspects = slices.Concat(suspects, a.missing, batch.Missing)
	slices.Sort(suspects)
	found, err := store.Check(ctx, slices.Compact(suspects))
	if err != nil {
		return nil, err
	}
	if found.Missing, err = a.needed(ctx, store, found, passing && a.cursor == ""); err != nil {
		return nil, err
	}
	if !passing && len(a.missing) == 0 && len(found.Missing) > 0 { // files rarely vanish alone
		a.due, a.complete = now, false
	}
	a.track(found, now)
	if a.cursor = batch.Next; passing && a.cursor == "" {
		a.complete = !a.overflowed
		a.due = now.Add(min(max(restFactor*now.Sub(a.begun), minRest), maxRest))
	}
	return batch.Regained, nil
}

// needed returns the missing documents without the spare originals. Telling them apart may read
// every job, so a tracked document is examined again only at the start of a pass.
func (a *Auditor) needed(ctx context.Context, store Store, found documents.Scan, newPass bool) ([]string, error) {
	var tracked, others []string
	for _, hash := range found.Missing {
		if !newPass && slices.Contains(a.missing, hash) {
			tracked = append(tracked, hash)
		} else {
			others = append(others, hash)
		}
	}
	if len(tracked) == MaxTracked { // track drops the others
		return append(tracked, others...), nil
	}
	others, err := store.Excuse(ctx, others, len(found.Silent) == 0)
	return append(tracked, others...), err
}

func (a *Auditor) track(found documents.Scan, now time.Time) {
	if a.missing, a.silent = found.Missing, found.Silent; len(a.missing) > MaxTracked {
		a.missing, a.overflowed, a.complete = a.missing[:MaxTracked], true, false
	}
	if len(a.silent) == 0 || len(a.missing) == 0 {
		a.silentSince = time.Time{}
	} else if a.silentSince.IsZero() {
		a.silentSince = now
	}
}

// Result is the finding of an audit so far.
type Result struct {
	Faults []alarm.Condition
	// Conclusive is set if an alarm that has no fault in Faults may end.
	Conclusive bool
}

// Result returns the faults found. Documents that may be on a silent node count only after
// replica.AwayTime, so that a restart raises no alarm.
func (a *Auditor) Result(now time.Time) Result {
	count := fmt.Sprint(len(a.missing))
	if !a.complete {
		count += " or more"
	}
	switch {
	case len(a.missing) == 0:
		return Result{Conclusive: a.complete}
	case len(a.silent) == 0:
		return Result{Conclusive: true, Faults: []alarm.Condition{{Kind: fax.AlarmDocuments, Text: fmt.Sprintf(
			"documents are lost: no node has an intact copy of %s of them; faxmeshd missing lists the faxes and restores their pages from a backup", count)}}}
	case now.Sub(a.silentSince) >= replica.AwayTime:
		return Result{Faults: []alarm.Condition{{Kind: fax.AlarmDocuments, Subject: "unreachable", Text: fmt.Sprintf(
			"documents are missing: no running node has a copy of %s of them; faxmeshd missing lists the faxes; start the nodes that may have them: %s", count, strings.Join(a.silent, ", "))}}}
	}
	return Result{}
}
