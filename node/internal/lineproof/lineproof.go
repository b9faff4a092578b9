// Package lineproof tests a SIP trunk or a modem by real calls: each of its servers faxes a page to the
// trunk's own number, or to an outside number.
//
// The node that starts a proof has the servers call one after another, and stores their results in the
// ledger. If that node is lost, the proof ends: no stored state makes a node dial, except DAILYPROOF.
//
// A test page is received and spooled like any fax. Arrivals discards it in place of filing it, on the
// evidence of the page and its station ID alone.
package lineproof

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/linecontrol"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
)

// Config configures Open. All fields are required.
type Config struct {
	*linecontrol.Service // the node's lines, with its cluster, dialling rules and alarms
	Trunks               *trunks.Set
	Arrivals             *Arrivals
}

// Service runs proofs. It implements rules.Prover.
type Service struct {
	Config
	running context.Context // ends with Close
	stop    context.CancelFunc
	work    sync.WaitGroup
	alarmed []string // the lines with a raised fault; owned by the chore
	// blankSince is when the chore first found a trunk with a daily proof but no claims, as after an upgrade.
	blankSince map[string]fax.Millis

	mu    sync.Mutex
	parts map[string]*part // the latest of each local line
}

// Open returns a Service that serves the other nodes. The caller must run its Chore.
func Open(cfg Config) *Service {
	s := &Service{Config: cfg, parts: map[string]*part{}, blankSince: map[string]fax.Millis{}}
	s.running, s.stop = context.WithCancel(context.Background())
	methodPart.Handle(cfg.Cluster, s.servePart)
	methodArrival.Handle(cfg.Cluster, s.serveArrival)
	rpc.Provide(cfg.Cluster, methodClaims, s.Claims)
	return s
}

// Close ends this node's test calls, and the proofs that it has started.
func (s *Service) Close() {
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.work.Wait()
}

// spawn runs f in the background, unless s is closed. s.mu must be held.
func (s *Service) spawn(f func()) {
	if s.running.Err() == nil {
		s.work.Go(f)
	}
}

// targets maps the name of each trunk and modem to an empty row for each of its servers.
type targets map[string][]calls.ProofRow

func (s *Service) targets() (targets, error) {
	records, err := s.Cluster.Ledger().Trunks()
	all := targets{}
	for _, t := range records {
		for _, l := range t.Lines {
			all[t.Name] = append(all[t.Name], calls.ProofRow{Node: l.Node, Line: l.Line, Verdict: calls.Running})
		}
		slices.SortFunc(all[t.Name], func(a, b calls.ProofRow) int { return strings.Compare(a.Node, b.Node) })
	}
	for _, l := range fax.MergeChannels(s.Cluster.Presence().Lines()) {
		if l.Kind != "sip" {
			all[l.Node+"/"+l.Name] = []calls.ProofRow{{Node: l.Node, Line: l.Name, Verdict: calls.Running}}
		}
	}
	return all, err
}

// resolve returns the one target that name selects: by its own name, by LINE or by NODE/LINE. "" selects all.
func (all targets) resolve(name string) (string, error) {
	if all[name] != nil {
		return name, nil
	}
	selects := func(r calls.ProofRow) bool {
		return name == "" || strings.EqualFold(name, r.Line) || strings.EqualFold(name, r.Node+"/"+r.Line)
	}
	found := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(t string) bool { return !slices.ContainsFunc(all[t], selects) })
	switch {
	case len(all) == 0:
		return "", fax.Errorf(fax.NotFound, "there is no trunk or modem yet")
	case len(found) == 0:
		return "", fax.Errorf(fax.NotFound, "there is no trunk or modem %.80q", name)
	case len(found) > 1:
		return "", fax.Errorf(fax.Invalid, "choose one of these lines: %s", strings.Join(found, ", "))
	}
	return found[0], nil
}

// Proofs lists each trunk and modem with its latest proof and its claims, by name.
func (s *Service) Proofs() (list []calls.Proof, err error) {
	all, err := s.targets()
	if err != nil {
		return nil, err
	}
	stored, err := s.Cluster.Ledger().LineProofs()
	known := s.survey()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		p := present(stored[name], time.Now())
		p.Name, p.Claims = name, known.claims(all[name])
		reconcile(&p, stored[name].Until-fax.Millis(lease.Milliseconds()))
		list = append(list, p)
	}
	return list, err
}

// present returns a stored proof as it is shown. r may be zero.
func present(r ledger.LineProof, now time.Time) calls.Proof {
	p := r.Proof
	if isRunning(r, now) {
		return p
	}
	for i, row := range p.Rows {
		if row.Verdict == calls.Running {
			p.Rows[i] = fill(row, calls.Untested, interrupted.With(), "")
		}
	}
	p.Verdict = overall(p.Rows)
	return p
}

func isRunning(r ledger.LineProof, now time.Time) bool {
	return r.Proof.Verdict == calls.Running && fax.At(now) < r.Until
}
