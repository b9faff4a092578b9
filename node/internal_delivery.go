package node

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/inside"
	"github.com/faxmesh/faxmesh/node/internal/task"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

// internalNumbers implements dispatch.Inside: it recognizes the cluster's own numbers.
type internalNumbers struct {
	*parts
	mu      sync.Mutex
	version uint64 // ledger.Ways when the directory was built
	alone   bool
	place   numbering.Place
	cached  *inside.Directory
}

// directory returns the cluster's own fax numbers.
func (n *internalNumbers) directory() (*inside.Directory, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.cluster.Ledger()
	ways, alone, place := l.Ways(), n.cluster.IsIsland(), n.config().Place
	if n.cached != nil && n.version == ways && n.alone == alone && n.place == place {
		return n.cached, nil
	}
	k := inside.Known{Place: place, Node: n.cluster.Name(), Alone: alone}
	var err error
	if k.Nodes, err = l.Nodes(); err != nil {
		return nil, err
	}
	if k.Offices, err = l.Offices(); err != nil {
		return nil, err
	}
	if k.Rules, err = n.ruleCache.Get(l); err != nil {
		return nil, err
	}
	settings, err := l.Settings()
	if err != nil {
		return nil, err
	}
	k.Called = agreed.CallOwn.In(settings)
	n.cached, n.version, n.alone, n.place = inside.New(k), ways, alone, place
	return n.cached, nil
}

// Goals returns the numbers that are delivered inside the cluster, without a call.
func (n *internalNumbers) Goals() ([]queue.Goal, error) {
	d, err := n.directory()
	if err != nil {
		return nil, err
	}
	return d.Goals(), nil
}

// Delivery returns the ledger command that delivers a job inside the cluster, without a call. ok
// is false if the job needs a call, or if its number is blocked; the dispatcher then rejects the
// job when it tries to dial.
func (n *internalNumbers) Delivery(jobID string) (c ledger.Deliver, ok bool, err error) {
	d, err := n.directory()
	if err != nil {
		return c, false, err
	}
	j, err := n.cluster.Ledger().Job(jobID)
	if err != nil {
		return c, false, err
	}
	goes, ok, err := n.planned(j)
	if err != nil || !ok || goes.To != fax.ToAccount && n.telephone().isBlocked(goes.To) {
		return c, false, err
	}
	now := time.Now()
	f, ok := d.Arrival(&goes, func(zone string) time.Time { return inZone(now, zone) })
	f.ID = ids.New(now)
	return ledger.Deliver{Job: jobID, To: j.Called(), Site: j.Site, Fax: f, Node: n.cluster.Name(), At: fax.At(now)}, ok, nil
}

// planned returns j with its number rewritten by the dial plan. It returns false if the
// number has post-dial digits or the rewrite depends on which line dials.
func (n *internalNumbers) planned(j fax.Job) (fax.Job, bool, error) {
	if j.To == fax.ToAccount {
		return j, true, nil
	}
	plan, err := n.DialPlan()
	if err != nil {
		return j, false, err
	}
	if queue.Telephone(j.Called()) != j.Called() { // digits follow the number
		return j, false, nil
	}
	path := plan.Path(j.Called(), j.Site)
	j.To, j.Site = path.Rest.Number, path.Rest.Site
	return j, len(path.Numbers()) == 1, nil
}

// recipients describes who would receive j by internal delivery. It returns "" if j needs a
// call.
func (n *internalNumbers) recipients(j fax.Job) (string, error) {
	d, err := n.directory()
	if err != nil {
		return "", err
	}
	j, ok, err := n.planned(j)
	if err != nil || !ok {
		return "", err
	}
	f, ok := d.Arrival(&j, func(string) time.Time { return time.Now() })
	if !ok {
		return "", nil
	}
	if f.Junk {
		return "the junk list", nil
	}
	people := append(f.Departments, f.Assigned...)
	if more := len(people) - 5; more > 1 {
		people = append(people[:5:5], fmt.Sprintf("%d others", more))
	}
	return cmp.Or(strings.Join(people, ", "), "users who can see all received faxes"), nil
}

// ownNumbers lists the cluster's own numbers, as they apply to a fax that is submitted at this node.
func (p *parts) ownNumbers() ([]fax.OwnNumber, error) {
	d, err := p.internal.directory()
	if err != nil {
		return nil, err
	}
	numbers, err := d.OwnNumbers(p.cluster.Ledger())
	for i := 0; i < len(numbers) && err == nil; i++ {
		to := numbers[i].Number
		numbers[i].Inside, err = p.internal.recipients(fax.Job{To: to, Site: p.telephone().SiteOf(to), Home: p.cluster.Name()})
	}
	return numbers, err
}

func inZone(at time.Time, zone string) time.Time {
	if where, err := time.LoadLocation(zone); err == nil && zone != "" {
		return at.In(where)
	}
	return at.Local()
}

// officeOf builds the ledger record that describes this node's telephone lines.
func (p *parts) officeOf(table *lineTable, now time.Time) ledger.Office {
	cfg := p.config()
	s := ledger.Office{Node: p.cluster.Name(), Called: !cfg.Inside}
	for _, l := range table.lines {
		if l.Trunk != nil {
			l.Also = l.Trunk.Info().Numbers
		}
		for _, number := range append([]string{l.Number}, l.Also...) {
			if n, err := phone.Read(number); err == nil && len(s.Lines) < ledger.MaxAnswerers {
				s.Lines = append(s.Lines, ledger.Answerer{Line: l.Name, Number: number, To: cfg.Place.Canonical(n), ID: cmp.Or(l.Station, cfg.Station),
					Silent: l.Duty.Answers != nil && !l.Duty.Answers(now)})
			}
		}
	}
	if h := cfg.Header; h != nil {
		s.Header = &ledger.Header{Name: h.Name, Language: h.Language}
		if h.Zone != time.Local {
			s.Header.Zone = h.Zone.String()
		}
	}
	return s
}

// announce keeps the ledger's record of this node's telephone lines up to date.
func (n *Node) announce(p *parts) {
	type inputs struct {
		cfg    *Config
		table  *lineTable
		minute int64 // answering hours change the record
		ways   uint64
	}
	var announced inputs
	n.repeat(task.Task{Name: "announce-numbers", When: n.cluster.HasQuorum, First: task.AtOnce, Every: time.Second, Retry: 2 * time.Second,
		Wake: n.cluster.StateChanged, Signal: n.live.changes(),
		Step: func(ctx context.Context) error {
			now := time.Now()
			current := inputs{p.config(), p.table.Load(), now.Unix() / 60, n.cluster.Ledger().Ways()}
			if current == announced {
				return nil
			}
			err := p.putOffice(ctx, p.officeOf(current.table, now))
			if err == nil {
				announced = current
			}
			return err
		}})
}

// putOffice stores the record of this node's lines in the ledger, if it has changed.
// Nothing is stored while no node uses internal delivery.
func (p *parts) putOffice(ctx context.Context, lineRecord ledger.Office) error {
	offices, err := p.cluster.Ledger().Offices()
	if err != nil || lineRecord.Called && len(offices) == 0 {
		return err
	}
	for _, s := range offices {
		if reflect.DeepEqual(s, lineRecord) {
			return nil
		}
	}
	_, err = p.Propose(ctx, ledger.PutOffice{Office: lineRecord, At: fax.At(time.Now())})
	return err
}
