package dispatch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// Simulated call timing.
const (
	ringTime = 15 * time.Second // until the call is answered
	pageTime = 30 * time.Second
)

// machine is the simulated station at a telephone number.
type machine struct {
	name    string // station ID; "" means its number
	busy    int    // number of initial calls that find it busy
	silent  bool   // never answers
	missing bool   // there is no such number
	// slow makes a failed call take as long as one with two pages, so that all lines become
	// free together and the day is deterministic.
	slow bool
}

// company simulates an office with several sites, each with a node and lines, and the
// stations it calls. It logs events in a diary.
type company struct {
	*cluster
	sites map[string]*site

	mu       sync.Mutex
	leads    string
	machines map[string]machine // by number
	calls    map[string]int     // by number
	arrived  map[string]int     // pages, by job
	onLine   map[string]string  // number -> job
	diary    []entry
}

type entry struct {
	at   time.Time
	text string
}

func newCompany(t *testing.T, sites ...string) *company {
	o := &company{cluster: newCluster(t), sites: map[string]*site{}, leads: sites[0], machines: map[string]machine{},
		calls: map[string]int{}, arrived: map[string]int{}, onLine: map[string]string{}}
	delete(o.lines, "souths1")
	for _, name := range sites {
		o.sites[name] = &site{company: o, name: name, dir: t.TempDir()}
		o.sites[name].start()
	}
	return o
}

// logf adds an entry to the diary.
func (o *company) logf(format string, args ...any) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.diary = append(o.diary, entry{time.Now(), fmt.Sprintf(format, args...)})
}

// connect connects a machine to a number.
func (o *company) connect(number string, m machine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.machines[fax.Digits(number)] = m
}

// site is a server with its lines.
type site struct {
	*company
	name, dir string
	server    *server
	gone      chan struct{} // closed when the site crashes
}

const linesOfSite = 3

// start starts the site's node.
func (s *site) start() {
	s.gone = make(chan struct{})
	s.setCut(s.name, false)
	s.server = s.openWith(s.name, false, s.dir, s.dial(s.gone), func(_ context.Context, doc fax.Document) (Document, error) { return document(doc.Pages), nil },
		func(cfg *Config) {
			cfg.Cluster = voter{member{s.cluster, s.name, false}, s.company}
			cfg.Journal = &mortal{cfg.Journal, s.gone}
			cfg.Memory = s.cluster.memory(agreed.Hold)
		})
	for i := range linesOfSite {
		s.setLine(s.name, fmt.Sprint(i), "free")
	}
}

// breakDown crashes the site: it reports nothing more and writes nothing to its disk. The
// site next becomes the leader a few seconds later.
func (s *site) breakDown(next string) (calls int) {
	close(s.gone)
	s.setCut(s.name, true)
	s.cluster.mu.Lock()
	for key, l := range s.lines {
		if l.Node == s.name {
			if l.State != "free" {
				calls++
			}
			delete(s.lines, key)
		}
	}
	s.ringLocked()
	s.cluster.mu.Unlock()
	s.server.close()
	time.Sleep(5 * time.Second)
	s.company.mu.Lock()
	if s.leads == s.name {
		s.leads = next
	}
	s.company.mu.Unlock()
	s.cluster.mu.Lock()
	s.ringLocked()
	s.cluster.mu.Unlock()
	return calls
}

// voter is a member whose leadership can change.
type voter struct {
	member
	company *company
}

func (v voter) IsLeader() bool {
	v.company.mu.Lock()
	defer v.company.mu.Unlock()
	return v.company.leads == v.name
}

// mortal is the journal of a site that may crash.
type mortal struct {
	Journal
	gone chan struct{}
}

func (m *mortal) Append(record []byte) error {
	select {
	case <-m.gone:
		return errors.New("the server is dead")
	default:
		return m.Journal.Append(record)
	}
}

func (m *mortal) Compact(keep func([]byte) bool) error {
	select {
	case <-m.gone:
		return errors.New("the server is dead")
	default:
		return m.Journal.Compact(keep)
	}
}

// dial returns the site's dialler, which works until gone is closed.
func (s *site) dial(gone chan struct{}) dialler {
	return func(ctx context.Context, line, job string, out modem.Outgoing) (rep modem.Report) {
		m, call := s.ring(job, out)
		s.setLine(s.name, line, "sending")
		defer func() {
			s.company.mu.Lock()
			delete(s.onLine, out.Number)
			s.company.mu.Unlock()
			select {
			case <-gone:
			default:
				s.setLine(s.name, line, "free")
			}
		}()
		wait := func(d time.Duration) bool {
			select {
			case <-time.After(d):
				return true
			case <-ctx.Done():
			case <-gone:
			}
			return false
		}
		vain := m.missing || m.silent || call <= m.busy
		if !wait(ringTime) || vain && m.slow && !wait(2*pageTime) {
			return modem.Report{Status: status.Aborted}
		}
		switch {
		case m.missing:
			return modem.Report{Status: status.UnknownNo, Dialled: true}
		case m.silent:
			return modem.Report{Status: status.NoAnswer, Dialled: true}
		case call <= m.busy:
			return modem.Report{Status: status.Busy}
		}
		rep = modem.Report{Remote: m.name, Duration: ringTime, Known: out.Known}
		if err := out.Answered(m.name); err != nil {
			rep.Status, rep.Err = status.OtherStation, err
			return rep
		}
		for page := out.First; page < out.Pages.Len(); page++ {
			if !wait(pageTime) {
				rep.Status = status.Aborted
				return rep
			}
			s.company.mu.Lock()
			s.arrived[job]++
			s.company.mu.Unlock()
			if err := out.Confirmed(page); err != nil {
				rep.Status, rep.Err = status.Aborted, err
				return rep
			}
			rep.Pages++
		}
		return rep
	}
}

// ring starts a call and checks the invariants that hold for every call.
func (o *company) ring(job string, out modem.Outgoing) (machine, int) {
	j, err := o.ledger.Job(job)
	o.mu.Lock()
	defer o.mu.Unlock()
	if other, on := o.onLine[out.Number]; on {
		o.t.Errorf("%s is called for %s while it is called for %s", out.Number, job, other)
	}
	if err != nil || o.arrived[job] >= j.Fax.Pages || o.arrived[job] != out.First {
		o.t.Errorf("%s is called for %s from page %d, and has %d of %d pages already; %v", out.Number, job, out.First+1, o.arrived[job], j.Fax.Pages, err)
	}
	o.onLine[out.Number] = job
	o.calls[out.Number]++
	m := o.machines[out.Number]
	if m.name == "" {
		m.name = out.Number
	}
	return m, o.calls[out.Number]
}

// logEvents adds an account's notifications to the diary, in order.
func (o *company) logEvents(account string, names map[string]string) {
	events, err := o.ledger.Events(account, 0, 0)
	if err != nil {
		o.t.Fatal(err)
	}
	for _, e := range events {
		if text := inWords(e, names[e.Fax]); text != "" {
			o.diary = append(o.diary, entry{e.At.Time(), text})
		}
	}
}

// inWords formats an event for the diary, or returns "" for a routine one.
func inWords(e fax.Event, what string) string {
	reason := strings.TrimSuffix(e.Text, ".")
	switch {
	case e.Of > 0:
		return fmt.Sprintf("%s is told: the order to %s has ended: %s.", e.Account, e.Number, reason)
	case e.Kind == fax.EventDialing:
		return fmt.Sprintf("%s calls %s for %s.", e.Node, e.Number, what)
	case e.Kind == fax.EventSent:
		return fmt.Sprintf("%s has arrived at %s.", what, e.Number)
	case e.Kind == fax.EventRetry:
		return fmt.Sprintf("%s: %s. It is tried again.", what, reason)
	case e.Kind == fax.EventFailed:
		return fmt.Sprintf("%s is told: %s has failed: %s.", e.Account, what, reason)
	case e.Kind == fax.EventHeld:
		return fmt.Sprintf("%s is asked: %s is held: %s.", e.Account, what, reason)
	case e.Kind == fax.EventNeglected:
		return fmt.Sprintf("%s is told: %s.", e.Account, reason)
	}
	return ""
}

// transcript returns the diary in chronological order.
func (o *company) transcript() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	slices.SortStableFunc(o.diary, func(a, b entry) int { return a.at.Compare(b.at) })
	var text strings.Builder
	for _, e := range o.diary {
		fmt.Fprintf(&text, "%s  %s\n", e.at.UTC().Format("15:04"), strings.ToUpper(e.text[:1])+e.text[1:])
	}
	return text.String()
}

// send submits a fax whose name is its ID with spaces.
func (o *company) send(id, number string, pages int, set func(*fax.Job)) {
	o.t.Helper()
	s := submit(id, number, pages).(ledger.Submit)
	s.Job.Home = "Berlin"
	if set != nil {
		set(&s.Job)
	}
	o.must(s)
}

func (o *company) must(c ledger.Command) {
	o.t.Helper()
	if r, err := o.apply(c); err != nil || r.Err != nil {
		o.t.Errorf("%T: %v, %v", c, err, r.Err)
	}
}
