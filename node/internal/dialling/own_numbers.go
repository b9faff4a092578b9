package dialling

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
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

// directoryCache holds the cluster's own numbers, and the state from which they were collected.
type directoryCache struct {
	mu      sync.Mutex
	version uint64 // ledger.Ways when the directory was built
	alone   bool
	place   numbering.Place
	cached  *inside.Directory
}

// directory returns the cluster's own fax numbers.
func (s *Service) directory() (*inside.Directory, error) {
	c := &s.own
	c.mu.Lock()
	defer c.mu.Unlock()
	l := s.Cluster.Ledger()
	ways, alone, place := l.Ways(), s.Cluster.IsIsland(), s.Settings().Place
	if c.cached != nil && c.version == ways && c.alone == alone && c.place == place {
		return c.cached, nil
	}
	k := inside.Known{Place: place, Node: s.Cluster.Name(), Alone: alone}
	var err error
	if k.Nodes, err = l.Nodes(); err != nil {
		return nil, err
	}
	if k.Offices, err = l.Offices(); err != nil {
		return nil, err
	}
	if k.Rules, err = s.Rules.Get(l); err != nil {
		return nil, err
	}
	settings, err := l.Settings()
	if err != nil {
		return nil, err
	}
	k.Called = agreed.CallOwn.In(settings)
	c.cached, c.version, c.alone, c.place = inside.New(k), ways, alone, place
	return c.cached, nil
}

// Goals returns the numbers that are delivered inside the cluster, without a call.
func (s *Service) Goals() ([]queue.Goal, error) {
	d, err := s.directory()
	if err != nil {
		return nil, err
	}
	return d.Goals(), nil
}

// Delivery returns the ledger command that delivers a job inside the cluster, without a call. ok
// is false if the job needs a call, or if its number is blocked; the dispatcher then rejects the
// job when it tries to dial.
func (s *Service) Delivery(jobID string) (c ledger.Deliver, ok bool, err error) {
	d, err := s.directory()
	if err != nil {
		return c, false, err
	}
	j, err := s.Cluster.Ledger().Job(jobID)
	if err != nil {
		return c, false, err
	}
	goes, ok, err := s.planned(j)
	if err != nil || !ok || goes.To != fax.ToAccount && s.telephone().isBlocked(goes.To) {
		return c, false, err
	}
	now := time.Now()
	f, ok := d.Arrival(&goes, func(zone string) time.Time { return inZone(now, zone) })
	f.ID = ids.New(now)
	return ledger.Deliver{Job: jobID, To: j.Called(), Site: j.Site, Fax: f, Node: s.Cluster.Name(), At: fax.At(now)}, ok, nil
}

// planned returns j with its number rewritten by the dial plan. It returns false if the
// number has post-dial digits or the rewrite depends on which line dials.
func (s *Service) planned(j fax.Job) (fax.Job, bool, error) {
	if j.To == fax.ToAccount {
		return j, true, nil
	}
	plan, err := s.DialPlan()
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

// Recipients describes who would receive j by internal delivery. It returns "" if j needs a
// call.
func (s *Service) Recipients(j fax.Job) (string, error) {
	d, err := s.directory()
	if err != nil {
		return "", err
	}
	j, ok, err := s.planned(j)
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

// OwnNumbers lists the cluster's own numbers, as they apply to a fax that is submitted at this node.
func (s *Service) OwnNumbers() ([]fax.OwnNumber, error) {
	d, err := s.directory()
	if err != nil {
		return nil, err
	}
	numbers, err := d.OwnNumbers(s.Cluster.Ledger())
	for i := 0; i < len(numbers) && err == nil; i++ {
		to := numbers[i].Number
		numbers[i].Inside, err = s.Recipients(fax.Job{To: to, Site: s.telephone().SiteOf(to), Home: s.Cluster.Name()})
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
func (s *Service) officeOf(table *Table, now time.Time) ledger.Office {
	cfg := s.Settings()
	office := ledger.Office{Node: s.Cluster.Name(), Called: !cfg.Inside}
	for _, l := range table.Lines {
		if l.Trunk != nil {
			l.Also = l.Trunk.Info().Numbers
		}
		for _, number := range append([]string{l.Number}, l.Also...) {
			if n, err := phone.Read(number); err == nil && len(office.Lines) < ledger.MaxAnswerers {
				office.Lines = append(office.Lines, ledger.Answerer{
					Line:   l.Name,
					Number: number,
					To:     cfg.Place.Canonical(n),
					ID:     cmp.Or(l.Station, cfg.Station),
					Silent: l.Duty.Answers != nil && !l.Duty.Answers(now),
				})
			}
		}
	}
	if h := cfg.Header; h != nil {
		office.Header = &ledger.Header{Name: h.Name, Language: h.Language}
		if h.Zone != time.Local {
			office.Header.Zone = h.Zone.String()
		}
	}
	return office
}

// AnnounceChore keeps the ledger's record of this node's telephone lines up to date. reloaded signals
// a change of the settings.
func (s *Service) AnnounceChore(reloaded <-chan struct{}) chore.Chore {
	type inputs struct {
		settings Settings
		table    *Table
		minute   int64 // answering hours change the record
		ways     uint64
	}
	var announced inputs
	return chore.Chore{
		Name:   "announce-numbers",
		When:   s.Cluster.HasQuorum,
		First:  chore.AtOnce,
		Every:  time.Second,
		Retry:  2 * time.Second,
		Wake:   s.Cluster.StateChanged,
		Signal: reloaded,
		Step: func(ctx context.Context) error {
			now := time.Now()
			current := inputs{s.Settings(), s.Table(), now.Unix() / 60, s.Cluster.Ledger().Ways()}
			if current == announced {
				return nil
			}
			err := s.putOffice(ctx, s.officeOf(current.table, now))
			if err == nil {
				announced = current
			}
			return err
		},
	}
}

// putOffice stores the record of this node's lines in the ledger, if it has changed.
// A single site stores nothing while no node uses internal delivery. Other sites need the record for their headers.
func (s *Service) putOffice(ctx context.Context, lineRecord ledger.Office) error {
	offices, err := s.Cluster.Ledger().Offices()
	sites, sitesErr := s.Cluster.Ledger().Sites()
	if err := cmp.Or(err, sitesErr); err != nil || lineRecord.Called && len(offices) == 0 && len(sites) < 2 {
		return err
	}
	for _, office := range offices {
		if reflect.DeepEqual(office, lineRecord) {
			return nil
		}
	}
	_, err = s.Cluster.Propose(ctx, ledger.PutOffice{Office: lineRecord, At: fax.At(time.Now())})
	return err
}

// HasOwner reports whether a canonical number is a person's or a department's.
func (s *Service) HasOwner(number string) bool {
	d, _ := s.directory() // a submission fails anyway if the ledger is unreadable
	return d != nil && d.HasOwner(number)
}
