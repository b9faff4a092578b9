package signon

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// view is a connection to one directory server, with the result of this node's previous
// synchronization with that server.
type view struct {
	*directory.Conn
	history
	service *Service
	server  string
}

// history is the result of a synchronization with one server.
type history struct {
	previous *listing // from the latest synchronization that listed all people; may be nil
	complete bool     // the latest synchronization had no fault
}

// sources returns the node's directory servers.
func (s *Service) sources() []*directory.Source {
	if s.Source == nil {
		return nil
	}
	return append([]*directory.Source{s.Source}, s.Replicas...)
}

func (s *Service) errNoSource() error {
	return fax.Errorf(fax.Unavailable, "node %s does not have the setting [DIRECTORY] SIGNON", s.Cluster.Name())
}

func (s *Service) connect(ctx context.Context, source *directory.Source, trace func(string)) (*view, error) {
	conn, err := source.Connect(ctx, trace)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unreachable == nil {
		s.unreachable, s.histories = map[*directory.Source]bool{}, map[string]history{}
	}
	if s.unreachable[source] = err != nil; err != nil {
		return nil, err
	}
	server := conn.Server()
	return &view{conn, s.histories[server], s, server}, nil
}

func (v *view) ledger() *ledger.Ledger { return v.service.Cluster.Ledger() }

// awaits reports whether the server lacked the login name at the previous synchronization, because
// it lags.
func (v *view) awaits(name string) bool {
	return v.previous != nil && v.previous.awaited[fax.Fold(name)]
}

func (v *view) report(p directory.Person) report {
	p.Login = naming.Composed(p.Login)
	return report{Reading: ledger.Reading{Server: v.server, Stamp: p.Stamp, At: fax.At(time.Now())},
		person: p.External, passwordVersion: p.PasswordVersion, hidden: p.StatusHidden, previous: v.previous}
}

// absence returns the report that the server has no entry with the given ID.
func (v *view) absence(id string) report {
	r := v.report(directory.Person{External: fax.External{Source: fax.SourceDirectory, ID: id}})
	r.absent = true
	return r
}

// confirmMissing searches again for a person whom a search has not returned. If the person is
// missing, the report describes the entry at its place outside SIGNON, or else its absence.
func (v *view) confirmMissing(id string) (r report, missing bool, err error) {
	r = v.absence(id)
	// This search is first, so that an entry that moves back in between is not reported with the
	// stamp of its return. After an error, the person counts as absent.
	elsewhere, _ := v.FindIDInDomain(id)
	found, err := v.FindID(id)
	if len(elsewhere) > 0 {
		r = v.report(elsewhere[0])
		// Within the base, the filter may fail merely because it tests a hidden attribute.
		r.hidden = r.hidden && v.InBase(elsewhere[0])
		r.excluded = !r.hidden
	}
	return r, err == nil && len(found) == 0, err
}

// update returns the command that stores p, except for memberships.
func (s *Service) update(p ledger.ExternalPerson) ledger.PutExternalAccount {
	return ledger.PutExternalAccount{
		Person:          p.Person,
		PasswordVersion: p.PasswordVersion,
		Readings:        &p.Readings,
		Distinct:        true,
		Track:           true,
		Node:            s.Cluster.Name(),
		At:              fax.At(time.Now()),
	}
}
