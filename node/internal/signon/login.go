package signon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// verifyHere is like Verify, but uses only this node's directory servers. They share the time
// limit, so that one that hangs does not keep the next from being tried.
func (s *Service) verifyHere(ctx context.Context, who request, limit time.Duration) (c ledger.PutExternalAccount, err error) {
	err = s.errNoSource()
	sources, deadline := s.reachableFirst(), time.Now().Add(limit)
	for i, source := range sources {
		share := min(attemptTimeout, time.Until(deadline)/time.Duration(len(sources)-i))
		if c, err = s.verifyWith(ctx, source, who, share); fax.KindOf(err) != fax.Unavailable {
			break
		}
	}
	return c, err
}

// verifyWith is like Verify, but uses one server. It reads groups only for a new account;
// synchronization maintains them afterwards.
func (s *Service) verifyWith(ctx context.Context, source *directory.Source, who request, limit time.Duration) (c ledger.PutExternalAccount, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	v, err := s.connect(ctx, source, nil)
	if err != nil {
		return c, unavailable(err)
	}
	defer v.Close()
	departed := func(leaver ledger.ExternalPerson) {
		if err := s.propose(ctx, s.update(leaver)); err != nil {
			s.Log.Warn("cannot disable the account of a leaver; synchronization will", "account", leaver.Account, "err", err)
		}
	}
	p, known, err := v.identify(who, departed)
	if err == nil && p.StatusHidden && (known.Account == "" || known.Disabled) && who.LookupOnly && !who.AnyName {
		return c, unavailable(errHidden(p.Login)) // no password will prove the status
	}
	if err != nil || who.LookupOnly {
		return s.update(known), err
	}
	err = v.Verify(p, who.Password)
	disabled := errors.As(err, new(directory.DisabledError))
	if p.StatusHidden && (err == nil || disabled) && disabled != known.Disabled { // the login has revealed the status
		known.Status = ledger.Reading{Server: v.server, Stamp: max(p.Stamp, known.Status.Stamp), At: fax.At(time.Now())}
		known.Disabled, known.Person.Disabled, known.Deleted = disabled, disabled, false
		if disabled {
			departed(known)
		}
	}
	if err != nil {
		if kind := fax.KindOf(err); kind != fax.BadLogin && kind != fax.Expired && kind != fax.NotAllowed {
			err = unavailable(err)
		}
		return c, err
	}
	if known.Account != "" {
		return s.update(known), nil
	}
	mapper, err := agreed.ReadMapper(s.Cluster.Ledger())
	if err != nil {
		return c, err
	}
	if m, err := v.Membership(mapper.Sources()); err != nil && len(m.Unclear) == 0 {
		s.Log.Warn("cannot read the directory groups of a new account; synchronization will add them", "login", p.Login, "err", err)
	} else {
		known = v.report(p).withGroups(known, m.Of(p), m)
	}
	c = s.update(known)
	c.Grants, c.MemberOf = mapper.Grants(known.MemberOf), known.MemberOf
	return c, nil
}

// identify returns the one enabled entry that who.Login names, and the ledger's data about that
// person merged with the entry. The error's kind is Unavailable if the server lags behind the
// ledger. If the server shows a departure that the ledger lacks, identify calls departed. An entry
// with a hidden status may belong to a disabled account; only a login can tell.
func (v *view) identify(who request, departed func(ledger.ExternalPerson)) (p directory.Person, next ledger.ExternalPerson, err error) {
	name := who.Login
	found, err := v.search(who)
	if err != nil {
		return p, next, unavailable(err)
	}
	if len(found) == 0 {
		return p, next, v.explainAbsence(name, departed)
	}
	refusal := fax.Errorf(fax.BadLogin, "%s is disabled or has expired", found[0].DN)
	var enabled []directory.Person
	for _, entry := range found {
		if entry.ID == "" {
			return p, next, unavailable(errNoID)
		}
		known, err := v.ledger().ExternalPerson(entry.Source, entry.ID)
		if err != nil {
			return p, next, err
		}
		r := v.report(entry)
		switch merged := r.merge(known); {
		case merged.Disabled && !known.Disabled:
			departed(merged)
		case merged.Disabled && (!r.hidden || len(found) > 1):
		case merged.Disabled && !r.follows(known.Status),
			entry.Disabled,
			merged.Person.Login != r.person.Login,
			merged.PasswordVersion > r.passwordVersion && r.passwordVersion != "":
			refusal = errLagging(name)
		default:
			enabled, next = append(enabled, entry), merged
		}
	}
	switch {
	case len(enabled) > 1:
		return p, next, errAmbiguous(name, enabled)
	case len(enabled) == 1:
		return enabled[0], next, nil
	case v.awaits(name):
		return p, next, errLagging(name)
	}
	return p, next, refusal
}

// search returns the entries from the first kind of name that matches who.Login. A disabled entry
// also ends the search, so that a leaver's password is not tried on a namesake. Mail addresses come
// after principal names because people can often edit their own.
func (v *view) search(who request) (found []directory.Person, err error) {
	searches := []func(string) ([]directory.Person, error){v.Find, v.ownerOfAccount}
	if fax.ShortLogin(who.Login) != who.Login {
		searches = []func(string) ([]directory.Person, error){v.FindPrincipal, v.FindMail, v.FindInDomain}
	}
	if who.LookupOnly && !who.AnyName {
		searches = searches[:1]
	}
	for _, search := range searches {
		if found, err = search(who.Login); err != nil || len(found) > 0 {
			break
		}
	}
	return found, err
}

// ownerOfAccount returns the entry that the named faxmesh account is linked to, unless the name is
// the login name of somebody whom the server does not list yet.
func (v *view) ownerOfAccount(name string) ([]directory.Person, error) {
	if a, _, err := v.ledger().Account(name); err == nil && a.From(fax.SourceDirectory) && !v.awaits(name) {
		return v.FindID(a.External.ID)
	}
	return nil, nil
}

// explainAbsence returns the error for a name that matches no entry. If it is the name of a leaver's
// enabled account, it calls departed.
func (v *view) explainAbsence(name string, departed func(ledger.ExternalPerson)) error {
	if v.awaits(name) {
		return errLagging(name)
	}
	if a, _, err := v.ledger().Account(name); err == nil && a.From(fax.SourceDirectory) && !a.External.Disabled {
		known, err := v.ledger().ExternalPerson(a.External.Source, a.External.ID)
		if err != nil {
			return err
		}
		r, missing, err := v.confirmMissing(a.External.ID)
		switch next := r.merge(known); {
		case err != nil:
			return unavailable(err)
		case !missing:
		case r.hidden:
			return unavailable(errHidden(name))
		case !next.Disabled:
			return errLagging(name)
		case v.complete: // otherwise many people may be missing, which only a synchronization detects
			departed(next)
		}
	}
	return fax.Errorf(fax.NotFound, "the directory has no person with the login name %q; check the base DN and filter of [DIRECTORY] SIGNON, and LOGINATTRIBUTE", name)
}

// reachableFirst returns the node's servers, those whose last connection failed at the end.
func (s *Service) reachableFirst() []*directory.Source {
	s.mu.Lock()
	defer s.mu.Unlock()
	var up, down []*directory.Source
	for _, source := range s.sources() {
		if s.unreachable[source] {
			down = append(down, source)
		} else {
			up = append(up, source)
		}
	}
	return slices.Concat(up, down)
}

var errNoID = errors.New("the directory returned people without an objectGUID or entryUUID; allow the search account to read that attribute")

func errLagging(name string) error {
	return unavailable(fmt.Errorf("the directory server has not yet replicated the latest change to %q", name))
}

func errAmbiguous(name string, people []directory.Person) error {
	return fax.Errorf(fax.BadLogin, "both %s and %s have the login name %q; rename one, or narrow [DIRECTORY] SIGNON", people[0].DN, people[1].DN, name)
}
