package clienttest

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
)

// Counter is the desk (authorization layer) of one test server. It runs the production desk
// code, but its events come from the shared test cluster, Desk.
type Counter struct {
	*Desk
	sessionAPI
}

// Door returns the test server's request handler for use by a clientconn.Server.
func (c *Counter) Door() clientconn.Desk { return clientDesk{c} }

// Real returns the server's production desk, against which a front end can be tested.
func (c *Counter) Real() *desk.Desk { return c.sessionAPI.desk }

// Login opens a session at the node.
func (c *Counter) Login(ctx context.Context, l fax.Login) (fax.Session, error) {
	v, err := c.Door().Login(ctx, l)
	if err != nil {
		return fax.Session{}, err
	}
	return v.Session(), nil
}

type clientDesk struct{ counter *Counter }

// Login opens a session and records it.
func (c clientDesk) Login(ctx context.Context, l fax.Login) (clientconn.Visit, error) {
	d := c.counter
	d.ensureVisitor(l.Account)
	d.mu.Lock()
	d.loggingIn++
	d.mu.Unlock()
	real, err := d.sessionAPI.desk.Login(ctx, l)
	var s fax.Session
	if err == nil {
		s = real.Session()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.loggingIn--
	if err != nil {
		return nil, err
	}
	s.Last = d.streamLocked(s.Account).last()
	v := &visit{Visit: real, cluster: d.Desk, last: s.Last}
	d.sessions[s.ID], d.newest[fax.Fold(s.Account)], d.lastVisit[s.ID] = s, s, v
	return v, nil
}

// visit wraps a real session handle so that the test controls its events.
type visit struct {
	*desk.Visit
	cluster *Desk
	last    uint64 // last event number at login
	hangUp  func()
	fetched bool // events have been requested; guarded by cluster.mu
}

// Session returns the session. Its Last field is the sequence number of the account's
// newest event at the time of login.
func (v *visit) Session() fax.Session {
	s := v.Visit.Session()
	s.Last = v.last
	return s
}

// Stay attaches client c to the session, so that c receives the notices sent with Desk.Warn.
func (v *visit) Stay(c clientconn.Client) {
	v.hangUp = v.cluster.connect(&connection{account: v.Session().Account, warn: c.Warn})
	v.Visit.Stay(c)
}

// Close detaches the client and closes the session handle.
func (v *visit) Close(ended bool) {
	if v.hangUp != nil {
		v.hangUp()
	}
	v.Visit.Close(ended)
}

// Await only records the newest event number that the client has seen. Unlike real nodes, test
// servers need not wait for that event, because they share one database.
func (v *visit) Await(_ context.Context, seen uint64) {
	v.cluster.mu.Lock()
	defer v.cluster.mu.Unlock()
	x := v.cluster.streamLocked(v.Session().Account)
	x.seen = max(x.seen, seen)
}

// Events lists the stored events after a sequence number.
func (v *visit) Events(ctx context.Context, afterSeq uint64, limit int) ([]fax.Event, error) {
	if _, err := v.Visit.Events(ctx, afterSeq, 1); err != nil { // checks the rights
		return nil, err
	}
	s := v.Session()
	v.cluster.mu.Lock()
	defer v.cluster.mu.Unlock()
	v.fetched = true
	x := v.cluster.streamLocked(s.Account)
	rest := x.events[min(max(afterSeq, x.expired)-x.expired, uint64(len(x.events))):]
	return slices.Clone(rest[:min(limit, len(rest))]), nil
}

// SubmitTold submits a fax and records it for Desk.Orders.
func (v *visit) SubmitTold(ctx context.Context, o fax.Order, progress func(done, of int)) (fax.Job, error) {
	j, err := v.Visit.SubmitTold(ctx, o, progress)
	if err == nil {
		v.recordOrder(ctx, o)
	}
	return j, err
}

// SubmitOrder submits a fax to several recipients and records one fax per recipient for
// Desk.Orders.
func (v *visit) SubmitOrder(ctx context.Context, o fax.Order, to []fax.Recipient, progress func(done, of int)) (fax.Job, error) {
	j, err := v.Visit.SubmitOrder(ctx, o, to, progress)
	for i, r := range to {
		if err == nil {
			one := o
			one.ID, one.Number = fax.JobID(o.ID, i), r.Number
			v.recordOrder(ctx, one)
		}
	}
	return j, err
}

// recordOrder records an accepted submission, including the defaults that the server filled
// in.
func (v *visit) recordOrder(ctx context.Context, o fax.Order) {
	if p, err := v.Profile(ctx); err == nil {
		o, _ = submission.ApplyDefaults(o, p, time.Now()) // the desk has accepted them
	}
	v.cluster.recordOrder(o)
}

func (d *Desk) recordOrder(o fax.Order) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.ContainsFunc(d.orders, func(old fax.Order) bool { return old.ID == o.ID }) {
		d.orders = append(d.orders, o)
	}
}

// Orders returns the fax submissions that the test cluster has accepted, oldest first.
func (d *Desk) Orders() []fax.Order {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.orders)
}
