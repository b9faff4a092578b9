//go:build linux

package main

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// facts is the input of the checks, collected after all faults are healed.
type facts struct {
	orders []order
	phone
	logs
	answers
	events
	polledEvents
	recovered bool // the cluster was recovered from quorum loss
	gaveUp    int  // documents abandoned by recoveries from quorum loss
	unfiled   int  // incoming faxes that were destroyed in the spools of a lost site
	asked     []outcome
	entries   map[string]string     // expected final names of address book entries, by ID
	nodes     map[string]*nodeState // by node name
}

// nodeState is the final state of one node.
type nodeState struct {
	jobs     map[string]fax.Job
	events   map[string][]fax.Event // retained events, by account
	received map[mark]int           // number of readable copies with the right hash
	accounts []string
	entries  map[string]string // names of the expected address book entries, by ID
	trouble  []string          // read errors
	standing
	named       []string        // hashes of the documents that records reference
	spare       []string        // those of named that are only the originals of faxes with pages
	copies      map[string]bool // the referenced documents that are intact on this node
	activity    error
	descriptors [2]int // open before the first fault, and at the end
	goroutines  int
	memory      int // peak, in MiB
}

// standing identifies the state of a node's ledger.
type standing struct {
	applied uint64
	chain   string
	digest  string // hash of all tables
}

// Resource limits for an idle node.
const (
	moreDescriptors = 64  // more than at startup
	maxGoroutines   = 400 // after all clients have disconnected
	maxMemory       = 400 // MiB
)

// verdict is the result of the checks.
type verdict struct {
	Lost       int `json:"lost"`
	Duplicated int `json:"duplicated"`
	repeats
	GivenUp    int      `json:"given_up"` // received faxes that a recovery reported as lost, or a lost site had not filed
	Violations []string `json:"violations"`
}

func (v *verdict) lose(format string, args ...any) {
	v.Lost++
	v.violate("lost: "+format, args...)
}

func (v *verdict) violate(format string, args ...any) {
	v.Violations = append(v.Violations, fmt.Sprintf(format, args...))
}

// judge runs all checks.
func judge(f facts) verdict {
	v := verdict{Violations: []string{}}
	checkOrders(&v, f)
	checkArrivals(&v, f)
	checkReceived(&v, f)
	checkOneDialAtATime(&v, f)
	checkAttempts(&v, f)
	checkTries(&v, f)
	checkPolled(&v, f)
	checkEvents(&v, f)
	checkCopies(&v, f)
	checkBooks(&v, f)
	checkRefused(&v, f)
	checkSubmitOutages(&v, f)
	checkConsistency(&v, f)
	checkProcesses(&v, f)
	checkNoFalseDown(&v, f)
	return v
}

// checkOrders checks that every acknowledged job is known to every node and has ended.
func checkOrders(v *verdict, f facts) {
	for _, o := range f.orders {
		if !o.Acked {
			continue
		}
		var first *fax.Job
		for name, n := range f.nodes {
			j, ok := n.jobs[o.Job]
			switch {
			case !ok:
				v.lose("%s does not have acknowledged job %s", name, o.Job)
				continue
			case !j.State.Ended():
				v.lose("job %s has not ended at %s: it is %s", o.Job, name, j.State)
			case j.State != fax.Done && j.Reason == "" && (j.Last == nil || j.Last.Reason == ""):
				v.violate("job %s is %s without a reason", o.Job, j.State)
			case j.State == fax.Done && j.Confirmed != o.Pages:
				v.violate("job %s is sent with %d of %d pages confirmed", o.Job, j.Confirmed, o.Pages)
			}
			if first != nil && first.State != j.State {
				v.violate("job %s is %s at one node and %s at %s", o.Job, first.State, j.State, name)
			}
			first = &j
		}
	}
}

// checkArrivals checks that every sent fax arrived complete and that no unknown page
// arrived. A page may arrive twice only if its sender could not know that it had been
// confirmed.
func checkArrivals(v *verdict, f facts) {
	orders := map[uint64]order{}
	for _, o := range f.orders {
		orders[o.Fax] = o
	}
	arrived := map[mark][]reception{}
	for _, c := range f.calls {
		for _, m := range c.Confirmed {
			arrived[m] = append(arrived[m], c)
		}
	}
	noted := map[string]int{}
	for _, l := range f.logged {
		noted[fmt.Sprint(l.Job, " ", l.Page)]++
	}
	for m, calls := range arrived {
		o, ok := orders[m.Fax]
		if !ok || int(m.Page) >= o.Pages {
			v.violate("%v arrived but was never submitted", m)
			continue
		}
		again := len(calls) - 1
		if again == 0 {
			continue
		}
		unnoted := max(0, len(calls)-noted[fmt.Sprint(o.Job, " ", m.Page)])
		excused := v.excuse(f, o, m, calls, min(again, unnoted))
		if again > excused {
			v.Duplicated += again - excused
			v.violate("duplicated: %v of job %s arrived %d times, the sender logged %d confirmations", m, o.Job, len(calls), noted[fmt.Sprint(o.Job, " ", m.Page)])
		}
	}
	for _, o := range f.orders {
		if !sentBy(f, o) {
			continue
		}
		for p := range o.Pages {
			if len(arrived[mark{o.Fax, uint16(p)}]) == 0 {
				v.lose("page %d of job %s did not arrive, but the job is marked sent", p+1, o.Job)
			}
		}
	}
}

// sentBy reports whether any node shows o as sent.
func sentBy(f facts, o order) bool {
	for _, n := range f.nodes {
		if n.jobs[o.Job].State == fax.Done {
			return true
		}
	}
	return false
}

// checkReceived checks that every page confirmed to an outside caller can be read exactly
// once from every node.
func checkReceived(v *verdict, f facts) {
	for name, n := range f.nodes {
		missing := map[uint64][]mark{}
		for _, m := range f.confirmedIn {
			if n.received[m] == 0 {
				missing[m.Fax] = append(missing[m.Fax], m)
			}
		}
		// A recovery reports in advance how many documents were lost with the other disks.
		// A lost site excuses only the faxes that it had not filed: every listed fax must open.
		given := len(missing) <= f.gaveUp+f.unfiled && len(n.trouble) <= f.gaveUp
		if given {
			v.GivenUp = max(v.GivenUp, len(missing))
		}
		for _, marks := range missing {
			for _, m := range marks {
				if !given {
					v.lose("%v, which was confirmed to its sender, cannot be read from %s", m, name)
				}
			}
		}
		for m, times := range n.received {
			if times > 1 {
				v.Duplicated += times - 1
				v.violate("duplicated: %v appears %d times in the received faxes of %s", m, times, name)
			}
		}
		for _, t := range n.trouble {
			if !given {
				v.lose("at %s: %s", name, t)
			}
		}
	}
}

// checkOneDialAtATime checks that calls for the same job never overlap.
func checkOneDialAtATime(v *verdict, f facts) {
	last := map[uint64]reception{}
	calls := slices.Clone(f.calls)
	slices.SortFunc(calls, func(a, b reception) int { return int(a.From - b.From) })
	for _, c := range calls {
		var ids []uint64 // faxes to the same number are batched in one call
		for _, m := range c.Confirmed {
			if n := len(ids); n > 0 && ids[n-1] == m.Fax {
				continue
			}
			if slices.Contains(ids, m.Fax) {
				v.violate("a call interleaved the pages of fax %x with those of another fax", m.Fax)
			}
			ids = append(ids, m.Fax)
		}
		for _, id := range ids {
			// A receiver detects the end of a call later than the sender.
			if before, ok := last[id]; ok && c.From < before.To && before.Ended == "OK" {
				v.violate("two calls for fax %x ran at the same time, at %v and %v", id, before.From, c.From)
			}
			last[id] = c
		}
	}
}

// checkAttempts checks that each attempt is assigned only once.
func checkAttempts(v *verdict, f facts) {
	given := map[string]assignment{}
	for _, a := range f.assigned {
		key := fmt.Sprint(a.Job, " ", a.Attempt)
		if b, twice := given[key]; twice {
			v.violate("attempt %d of job %s was assigned to %s by %s and to %s by %s", a.Attempt, a.Job, b.Node, b.Leader, a.Node, a.Leader)
		}
		given[key] = a
	}
}

// checkRefused checks that accounts whose creation was refused do not exist.
func checkRefused(v *verdict, f facts) {
	for name, n := range f.nodes {
		for _, account := range f.refused {
			if slices.Contains(n.accounts, account) {
				v.violate("%s has the account %s, which was refused", name, account)
			}
		}
	}
}

// checkSubmitOutages checks that nodes accepted faxes regardless of partitions.
func checkSubmitOutages(v *verdict, f facts) {
	for _, s := range f.shut {
		v.violate("%s accepted no fax for %v, during %s: %s", s.Node, s.For, s.Fault, s.Said)
	}
}

// checkConsistency checks that all ledgers are identical and that the activity record
// verifies.
func checkConsistency(v *verdict, f facts) {
	var first *nodeState
	for name, n := range f.nodes {
		if n.activity != nil {
			v.violate("the activity record of %s: %v", name, n.activity)
		}
		if first == nil {
			first = n
			continue
		}
		if n.standing != first.standing {
			v.violate("the ledgers differ: %s is at %d with chain %.12s, tables %.12s, another node at %d with chain %.12s, tables %.12s",
				name, n.applied, n.chain, n.digest, first.applied, first.chain, first.digest)
		}
	}
}

// checkProcesses checks for crashes and resource leaks.
func checkProcesses(v *verdict, f facts) {
	for _, e := range f.ended {
		if e.Crash != "" {
			v.violate("%s has crashed at %v: %s", e.Node, e.At, e.Crash)
		}
	}
	for name, n := range f.nodes {
		if d := n.descriptors; d[1] > d[0]+moreDescriptors {
			v.violate("%s has %d descriptors open, %d at the start", name, d[1], d[0])
		}
		if n.goroutines > maxGoroutines {
			v.violate("%s has %d goroutines; the limit is %d", name, n.goroutines, maxGoroutines)
		}
		if n.memory > maxMemory {
			v.violate("%s used %d MiB of memory; the limit is %d", name, n.memory, maxMemory)
		}
	}
}
