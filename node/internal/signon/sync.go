package signon

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
)

// Limits of a synchronization.
const (
	readTimeout    = 5 * time.Minute // for reading the directory
	clusterTimeout = 15 * time.Second
	registerEvery  = time.Minute // at a node without a directory, whose name may have had one before
	registerRetry  = 2 * time.Second
	proposeBatch   = 64 // commands in flight
	maxLogged      = 20 // new warnings per synchronization
)

// Run records in the ledger whether this node has a directory and, if it has, synchronizes
// accounts. It returns when ctx is done.
func (s *Service) Run(ctx context.Context) {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; {
		err := s.register(ctx)
		synced := false
		if wait = cmp.Or(s.Every, registerEvery); err != nil { // no quorum, or a node of an older release
			wait = registerRetry
		} else if s.Source != nil {
			synced, err = s.syncIfDue(ctx)
		}
		if s.Groups != nil {
			s.Groups.SetFailing(!synced || s.groupSource.Load() == nil)
		}
		if s.report(ctx, err); s.Failing != nil {
			s.Failing(err != nil)
		}
	}
}

// register records in the ledger whether this node has a directory.
func (s *Service) register(ctx context.Context) error {
	nodes, err := s.Cluster.Ledger().DirectoryNodes()
	c := ledger.SetDirectoryNode{Node: s.Cluster.Name(), On: s.Source != nil, At: fax.At(time.Now())}
	if err != nil || slices.Contains(nodes, c.Node) == c.On {
		return err
	}
	return s.propose(ctx, c)
}

func (s *Service) propose(ctx context.Context, c ledger.Command) error {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	r, err := s.Cluster.Propose(ctx, c)
	if err == nil && r.Err != nil {
		return r.Err
	}
	return err
}

// syncIfDue calls Sync, unless this node has no quorum or another one synchronizes.
func (s *Service) syncIfDue(ctx context.Context) (synced bool, err error) {
	within, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	if s.Cluster.Fresh(within) != nil {
		return false, nil // a lost quorum has its own alarm
	}
	if s.SyncedElsewhere != nil && s.SyncedElsewhere(within) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.warnings, s.unknown = nil, nil
		clear(s.histories)
		s.password = expiry.Credential{}
		clear(s.certificates)
		return false, nil
	}
	return true, s.Sync(ctx)
}

// Sync reads each of the node's servers once and applies the differences. After an error, some may
// remain. Calls must not overlap.
//
// Groups are taken from one server until it fails, or another one is the first to show a removal or its reversal.
func (s *Service) Sync(ctx context.Context) error {
	if err := s.eraseExpiredPasswords(ctx); err != nil {
		return err
	}
	var fault error
	var warnings, unknown []string
	var groupSource *directory.Source
	sources, groupNode := s.groupOrder(ctx)
	groupsHere := groupNode == ""
	for _, source := range sources {
		more, groups, err := s.syncWith(ctx, source, groupsHere, groupSource == nil)
		fault, warnings = cmp.Or(fault, err), append(warnings, more...)
		if groups != nil {
			groupSource = source
		}
		if groups != nil && groupsHere {
			unknown = groups.Unknown
		}
	}
	s.groupSource.Store(groupSource)
	slices.Sort(warnings)
	warnings = slices.Compact(warnings)
	s.mu.Lock()
	defer s.mu.Unlock()
	logged := 0
	for _, w := range warnings {
		if _, old := slices.BinarySearch(s.warnings, w); !old && logged < maxLogged {
			logged++
			s.Log.Warn("directory synchronization skipped an account or group; list all such problems with: faxmesh admin test directory",
				"problem", w)
		}
	}
	s.warnings, s.unknown = warnings, unknown
	return fault
}

// groupOrder returns the node's servers, s.groupSource first, and the other node that reads the groups, if any.
func (s *Service) groupOrder(ctx context.Context) (sources []*directory.Source, groupNode string) {
	sources = s.reachableFirst()
	if i := slices.Index(sources, s.groupSource.Load()); i > 0 {
		sources[0], sources[i] = sources[i], sources[0]
	}
	if s.Groups == nil {
		return sources, ""
	}
	return sources, s.Groups.DoneBy(ctx)
}

// syncWith synchronizes with one server. It returns its groups if it is now their source.
func (s *Service) syncWith(ctx context.Context, source *directory.Source, groupsHere, first bool) (warnings []string, groups *directory.Membership, err error) {
	reading, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	v, err := s.connect(reading, source, nil)
	if err != nil {
		return nil, nil, err
	}
	p := v.plan(groupsHere, first)
	v.watchExpiry(source)
	v.Close()
	if (first || p.decidesGroups) && p.listing != nil && p.people > 0 {
		groups = p.members
	}
	for batch := range slices.Chunk(p.changes, proposeBatch) {
		errs := make([]error, len(batch))
		var done sync.WaitGroup
		for i, c := range batch {
			done.Go(func() { errs[i] = s.propose(ctx, c) })
		}
		done.Wait()
		for i, err := range errs {
			if fax.KindOf(err) == fax.Conflict { // with another node or a login
				p.postpone(batch[i].Person.ID)
			} else if err != nil {
				return p.warnings, groups, err
			}
		}
	}
	if len(p.changes) > 0 {
		s.Log.Info("accounts synchronized with the directory", "server", v.server, "people", p.people, "changed", len(p.changes))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.histories[v.server] = history{cmp.Or(p.listing, v.previous), p.fault == nil}
	return p.warnings, groups, p.fault
}

// eraseExpiredPasswords erases the cached passwords that can no longer be used.
func (s *Service) eraseExpiredPasswords(ctx context.Context) error {
	accounts, err := s.Cluster.Ledger().Accounts()
	if err != nil {
		return err
	}
	stored, err := s.Cluster.Ledger().Settings()
	life := agreed.SignOnOffline.In(stored)
	for _, a := range accounts {
		if err == nil && a.From(fax.SourceDirectory) && a.PasswordSet != 0 && time.Since(a.PasswordSet.Time()) >= life {
			err = s.propose(ctx, ledger.CachePassword{Source: fax.SourceDirectory, ID: a.External.ID})
		}
	}
	return err
}

// report stores the outcome of a synchronization for Problem, and logs a new failure.
func (s *Service) report(ctx context.Context, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	previous := s.problem
	if s.problem = ""; err != nil && ctx.Err() == nil {
		s.problem = fmt.Sprintf("accounts are not synchronized with the directory: %v", err)
		if s.groupSource.Load() != nil { // a server has been read
			s.problem = fmt.Sprintf("part of the directory is not synchronized: %v", err)
		}
	}
	if s.problem != "" && s.problem != previous {
		s.Log.Warn("cannot synchronize accounts with the directory; will retry", "err", err)
	}
}

// Problem describes why the last synchronization failed, or returns "".
func (s *Service) Problem() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.problem
}
