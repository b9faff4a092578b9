package clienttest

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// member is the fake cluster membership that one test server's desk (authorization layer)
// uses.
type member struct {
	*sharedLedger
	cluster *Desk
	name    string
}

// Propose commits a command.
func (m member) Propose(_ context.Context, c ledger.Command) (ledger.Result, error) {
	m.flush()
	if err := m.ledger.RequireCommand(c, fax.Unavailable); err != nil {
		return ledger.Result{}, err
	}
	r, err := m.propose(c)
	if _, test := c.(ledger.TestDestination); test && err == nil && r.Err == nil {
		err = m.completeTests()
	}
	return r, err
}

// Keep commits a ledger command immediately; a real node would queue it.
func (m member) Keep(c ledger.Command) error {
	_, err := m.propose(c)
	return err
}

// Kept returns the queued commands. There are none, because Keep commits immediately.
func (m member) Kept() ([]ledger.Command, error) { return nil, nil }

// Fresh brings the ledger up to date by applying the pending setup commands.
func (m member) Fresh(ctx context.Context) error {
	m.flush()
	return ctx.Err()
}

// PutSession records a logged-in client.
func (m member) PutSession(s presence.Session) error {
	m.cluster.mu.Lock()
	defer m.cluster.mu.Unlock()
	m.cluster.online[s.Key()] = s
	return nil
}

// DropSession removes a logged-in client.
func (m member) DropSession(client string) {
	m.cluster.mu.Lock()
	defer m.cluster.mu.Unlock()
	delete(m.cluster.online, client)
}

// Sessions returns the sessions of all servers.
func (m member) Sessions() []presence.Session {
	m.cluster.mu.Lock()
	defer m.cluster.mu.Unlock()
	if m.cluster.hidden {
		return nil
	}
	return slices.Collect(maps.Values(m.cluster.online))
}

// Active returns when each session on the named node was last active.
func (m member) Active(_ context.Context, node string) (map[string]fax.Millis, error) {
	m.cluster.mu.Lock()
	other := m.cluster.desks[node]
	m.cluster.mu.Unlock()
	return other.Actives(), nil
}

// IsLeader reports whether this server is the leader, which is always the first test
// server.
func (m member) IsLeader() bool { return m.name == m.cluster.first }

// Alone reports whether the server has no quorum. Tests set this with Desk.CutOff.
func (m member) Alone() bool {
	m.cluster.mu.Lock()
	defer m.cluster.mu.Unlock()
	return m.cluster.alone
}

// Resting reports whether the node refuses work because its disk is full. It is always false
// in tests.
func (m member) Resting() bool { return false }

// ShowWrong does nothing: test servers do not share failed-login counters.
func (m member) ShowWrong(presence.Wrong) error { return nil }

// HideWrong does nothing: test servers do not share failed-login counters.
func (m member) HideWrong(string) {}

// WrongsElsewhere returns nil: test servers do not share failed-login counters.
func (m member) WrongsElsewhere(string) []presence.Wrong { return nil }

// NewToken creates a fake join token of the form ID-USES-HOURS. It also remembers the
// token, so that Desk.PutJoin can record a join with it.
func (m member) NewToken(_ context.Context, by string, uses int, life time.Duration) (string, error) {
	sum := sha256.Sum256([]byte(rand.Text()))
	hash, at := hex.EncodeToString(sum[:]), time.Now()
	r, err := m.propose(ledger.PutToken{Hash: hash, Expires: fax.At(at.Add(life)), Uses: uses, By: by, Node: m.name, At: fax.At(at)})
	if err != nil {
		return "", err
	}
	if r.Err != nil {
		return "", r.Err
	}
	m.cluster.mu.Lock()
	defer m.cluster.mu.Unlock()
	m.cluster.joinToken = hash
	return fmt.Sprintf("%s-%d-%d", hash[:8], uses, int(life.Hours())), nil
}

// Status reports all servers as healthy.
func (m member) Status() (all []fax.NodeStatus, err error) {
	nodes, err := m.ledger.Nodes()
	for _, n := range nodes {
		all = append(all, fax.NodeStatus{Node: n, Alive: true, Voter: true, Leader: n.Name == m.cluster.first})
	}
	return all, err
}

// Planned returns the rules of the dial plan.
func (m member) Planned() (all []fax.PlanRule, err error) {
	c, err := m.ledger.Calling()
	if err != nil {
		return nil, err
	}
	for _, r := range dialplan.New(dialplan.Source{Rules: c.Plan, Older: c.Rules, Nodes: c.Nodes}).Rules() {
		all = append(all, r.PlanRule)
	}
	return all, nil
}

// TestNumberFrom ignores the site and calls TestNumber, the fake dry run of the dial plan.
func (m member) TestNumberFrom(ctx context.Context, _, typed string) (fax.NumberTest, error) {
	return m.TestNumber(ctx, typed)
}

// TestNumber fakes a dry run of the dial plan: it always selects line 1 of the first
// server.
func (m member) TestNumber(_ context.Context, typed string) (fax.NumberTest, error) {
	digits := fax.Digits(typed)
	return fax.NumberTest{Typed: typed, Number: digits, Now: fax.CallTest{Node: m.cluster.first, Line: "1", Dials: digits}}, nil
}

// EraseRoaming deletes a profile and a personal address book.
func (m member) EraseRoaming(owner string) error {
	for _, kind := range []roaming.Kind{roaming.Profile, roaming.Personal} {
		if _, _, err := m.cluster.books.Erase(time.Now(), kind, fax.Fold(owner)); err != nil {
			return err
		}
	}
	return nil
}

// sharedRoaming is the store of profiles and address books that all servers share.
type sharedRoaming struct {
	*roaming.Store
	member
}

// Edit changes profile and address book records and notifies the other servers.
func (s sharedRoaming) Edit(edits ...roaming.Edit) error {
	if _, err := s.Write(time.Now(), edits...); err != nil {
		return err
	}
	var keys []roaming.Key
	for _, e := range edits {
		keys = append(keys, e.Key)
	}
	s.cluster.mu.Lock()
	var others []*desk.Desk
	for name, d := range s.cluster.desks {
		if name != s.name {
			others = append(others, d)
		}
	}
	s.cluster.mu.Unlock()
	for _, d := range others {
		d.RoamingChanged(keys)
	}
	return nil
}

// Erase deletes an account's profile and personal address book.
func (s sharedRoaming) Erase(owner string) error { return s.EraseRoaming(owner) }

// EraseBook deletes the contents of a shared address book.
func (s sharedRoaming) EraseBook(id string) error {
	_, _, err := s.Store.Erase(time.Now(), roaming.Shared, id)
	return err
}
