// Package lookup asks a records system for whom a paper may be filed.
//
// A lookup is a URL that returns a FHIR Bundle of patients, or the rows of a SQL view as a JSON array. The package
// finds the candidates of a fax, runs a clerk's search, and confirms the number under which a paper is filed.
// Every result is compared with its request, because a server may ignore a parameter.
//
// Requests and responses hold personal data. They are never stored, and no error quotes them.
package lookup

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// faultTime is how long a failure counts at least. It exceeds the default delay of an alarm.
const faultTime = 30 * time.Second

var lookupFailed = fax.DeclareMessage("lookup-failed", "node %s cannot use the lookup of the destination %s")

// Config configures a Service.
type Config struct {
	Node       string
	Lookups    func() (map[string]ledger.FilingLookup, error)
	Unseal     func(sealed []byte, binding string) (string, error)
	Conditions *alarm.Conditions
}

// Service holds the state of one node's lookups. It is safe for concurrent use. It has no exported methods,
// because public packages pass it on, and a release would freeze them.
type Service struct {
	cfg Config

	mu         sync.Mutex
	faults     map[string]fault            // by destination
	tokens     map[string]*tokenCache      // by destination
	candidates map[string]*candidateSearch // by the digest of the lookup and the pages
	searches   map[string][]time.Time      // those of the last hour, by account
}

// fault is the latest failure of a lookup.
type fault struct {
	at    time.Time
	probe query // has the parameters of the failed request, with made-up values
}

// New returns a Service. The caller must run the Chore for it.
func New(cfg Config) *Service {
	return &Service{
		cfg:        cfg,
		faults:     map[string]fault{},
		tokens:     map[string]*tokenCache{},
		candidates: map[string]*candidateSearch{},
		searches:   map[string][]time.Time{},
	}
}

// Source is the lookup of one destination.
type Source struct {
	service *Service
	lookup  ledger.FilingLookup
	url     template
	fields  []fax.FilingField // with FilledWith
	number  fax.FilingField
	// trace, if set, receives each request and its response. Failures then raise no alarm.
	trace func(fax.LookupRequest, response)
}

// Open returns the lookup of t, or a NotFound error if it has none.
func Open(s *Service, t fax.FilingDestination) (*Source, error) {
	all, err := s.cfg.Lookups()
	l, ok := all[t.Name]
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, fax.Errorf(fax.NotFound, "the destination %q has no lookup", t.Name)
	}
	t.Fields = l.Filling(t.Fields)
	src := &Source{service: s, lookup: l, fields: t.Fields}
	src.number, _ = t.NumberField()
	src.url, err = parseTemplate(l.URL)
	return src, err
}

// raise reports that a request has failed, until the Chore finds that a similar one succeeds.
func (s *Service) raise(destination string, failed query, cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults[destination] = fault{time.Now(), failed.madeUp()}
	s.cfg.Conditions.Raise(fax.AlarmLookup, destination, lookupFailed.With(s.cfg.Node, destination).String()+": "+cause.Error())
}

// Chore returns the housekeeping that ends the alarm of a lookup, even if no clerk tries it again.
func Chore(s *Service) chore.Chore {
	return chore.Chore{Name: "recheck-lookups", Every: faultTime / 2, Step: s.recheck}
}

func (s *Service) recheck(ctx context.Context) error {
	all, err := s.cfg.Lookups()
	if err != nil {
		return err
	}
	s.mu.Lock()
	faults := maps.Clone(s.faults)
	s.mu.Unlock()
	for name, f := range faults {
		if time.Since(f.at) < faultTime {
			continue
		}
		url, err := parseTemplate(all[name].URL) // fails if the lookup was removed
		if err == nil && url.supports(f.probe) {
			src := Source{service: s, lookup: all[name], url: url}
			_, _ = src.ask(ctx, f.probe) // a failure replaces the fault
		}
		s.mu.Lock()
		if s.faults[name] == f && ctx.Err() == nil {
			delete(s.faults, name)
			s.cfg.Conditions.Clear(fax.AlarmLookup, name)
		}
		s.mu.Unlock()
	}
	return nil
}
