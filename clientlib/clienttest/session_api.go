package clienttest

import (
	"context"
	"io"
	"net/netip"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
)

// sessionAPI calls a server's real desk on behalf of a session, so that tests can bypass
// the network.
type sessionAPI struct {
	desk    *desk.Desk
	cluster *Desk
}

// of returns a handle for making requests as session s. For a session that has already
// logged in, only s.ID needs to be set.
func (a sessionAPI) of(s fax.Session) *visit {
	a.cluster.mu.Lock()
	if opened, ok := a.cluster.sessions[s.ID]; ok && s.Token == "" {
		s = opened
	}
	a.cluster.mu.Unlock()
	return &visit{Visit: a.desk.VisitOf(s), cluster: a.cluster, last: s.Last}
}

// callbacks implements clientconn.Client with optional functions.
type callbacks struct {
	push    func([]fax.Event) error
	changed func(fax.Changed) error
	warn    func(fax.Notice) error
	end     func(error)
}

func (e callbacks) Push(events []fax.Event) error {
	if e.push == nil {
		return nil
	}
	return e.push(events)
}

func (e callbacks) Changed(c fax.Changed) error {
	if e.changed == nil {
		return nil
	}
	return e.changed(c)
}

func (e callbacks) Warn(n fax.Notice) error {
	if e.warn == nil {
		return nil
	}
	return e.warn(n)
}

func (e callbacks) End(why error) {
	if e.end != nil {
		e.end(why)
	}
}

// Attach passes a session's events to push until detach is called.
func (a sessionAPI) Attach(s fax.Session, push func([]fax.Event) error) (detach func(bool)) {
	v := a.of(s)
	v.Stay(callbacks{push: push})
	return v.Close
}

// Escort calls onNotice for each notice sent to session s, and onEnd when the session ends.
// The returned function stops both.
func (a sessionAPI) Escort(s fax.Session, onNotice func(fax.Notice) error, onEnd func(error)) (leave func()) {
	v := a.of(s)
	v.Stay(callbacks{warn: onNotice, end: onEnd})
	return func() { v.Close(true) }
}

// Follow passes change notifications to push until stop is called.
func (a sessionAPI) Follow(session func() fax.Session, push func(fax.Changed) error) (stop func()) {
	v := a.of(session())
	v.Stay(callbacks{changed: push})
	return func() { v.Close(true) }
}

// Active records user activity in a session.
func (a sessionAPI) Active(s fax.Session) { a.of(s).Active() }

// Await records the newest event number that the client has seen.
func (a sessionAPI) Await(ctx context.Context, s fax.Session, seen uint64) { a.of(s).Await(ctx, seen) }

// The following methods mirror desk.Visit for compatibility with existing tests. New
// commands need no method here: test them through a client.

func (a sessionAPI) Logout(ctx context.Context, s fax.Session) error {
	return a.of(s).Logout(ctx)
}

func (a sessionAPI) Renew(ctx context.Context, s fax.Session, authority string) (fax.Session, error) {
	return a.of(s).Renew(ctx, authority)
}

func (a sessionAPI) AddAccount(ctx context.Context, s fax.Session, name, password string, rights fax.Rights) error {
	return a.of(s).AddAccount(ctx, name, password, rights)
}

func (a sessionAPI) DropAccount(ctx context.Context, s fax.Session, name string) error {
	return a.of(s).DropAccount(ctx, name)
}

func (a sessionAPI) SetPassword(ctx context.Context, s fax.Session, name, old, password string) error {
	return a.of(s).SetPassword(ctx, name, old, password)
}

func (a sessionAPI) SetRights(ctx context.Context, s fax.Session, name string, rights fax.Rights) error {
	return a.of(s).SetRights(ctx, name, rights)
}

func (a sessionAPI) Accounts(ctx context.Context, s fax.Session) ([]fax.Account, error) {
	return a.of(s).Accounts(ctx)
}

func (a sessionAPI) DialRules(ctx context.Context, s fax.Session) ([]fax.DialRule, error) {
	return a.of(s).DialRules(ctx)
}

func (a sessionAPI) PutDialRule(ctx context.Context, s fax.Session, rule fax.DialRule) error {
	return a.of(s).PutDialRule(ctx, rule)
}

func (a sessionAPI) DropDialRule(ctx context.Context, s fax.Session, prefix string) error {
	return a.of(s).DropDialRule(ctx, prefix)
}

func (a sessionAPI) Routes(ctx context.Context, s fax.Session) ([]fax.Route, error) {
	return a.of(s).Routes(ctx)
}

func (a sessionAPI) PutRoute(ctx context.Context, s fax.Session, route fax.Route) error {
	return a.of(s).PutRoute(ctx, route)
}

func (a sessionAPI) Activity(ctx context.Context, s fax.Session, f fax.ActivityFilter) (entries []fax.Activity, more uint64, err error) {
	return a.of(s).Activity(ctx, f)
}

func (a sessionAPI) ActivityHead(ctx context.Context, s fax.Session, after uint64) (fax.ActivityHead, error) {
	return a.of(s).ActivityHead(ctx, after)
}

func (a sessionAPI) Books(ctx context.Context, s fax.Session) ([]fax.AddressBook, error) {
	return a.of(s).Books(ctx)
}

func (a sessionAPI) Entries(ctx context.Context, s fax.Session, book, after string, limit int, only []string) ([]fax.Entry, error) {
	return a.of(s).Entries(ctx, book, after, limit, only)
}

func (a sessionAPI) Find(ctx context.Context, s fax.Session, words, book string, all bool, least fax.Likeness, limit int) ([]fax.Found, error) {
	return a.of(s).Find(ctx, words, book, all, least, limit)
}

func (a sessionAPI) EditBook(ctx context.Context, s fax.Session, book string, changes []fax.EntryChange) error {
	return a.of(s).EditBook(ctx, book, changes)
}

func (a sessionAPI) BookGroups(ctx context.Context, s fax.Session, book string) ([]fax.BookGroup, error) {
	return a.of(s).BookGroups(ctx, book)
}

func (a sessionAPI) BookGroup(ctx context.Context, s fax.Session, book, id string) (fax.BookGroup, error) {
	return a.of(s).BookGroup(ctx, book, id)
}

func (a sessionAPI) EditBookGroup(ctx context.Context, s fax.Session, book string, c fax.BookGroupChange) error {
	return a.of(s).EditBookGroup(ctx, book, c)
}

func (a sessionAPI) PutBook(ctx context.Context, s fax.Session, name string, readers, editors []string) error {
	return a.of(s).PutBook(ctx, name, readers, editors)
}

func (a sessionAPI) DropBook(ctx context.Context, s fax.Session, name string) error {
	return a.of(s).DropBook(ctx, name)
}

func (a sessionAPI) Profile(ctx context.Context, s fax.Session) ([]fax.Setting, error) {
	return a.of(s).Profile(ctx)
}

func (a sessionAPI) SetProfile(ctx context.Context, s fax.Session, settings []fax.Setting) error {
	return a.of(s).SetProfile(ctx, settings)
}

func (a sessionAPI) Changes(ctx context.Context, s fax.Session, token []byte) (fax.Changes, error) {
	return a.of(s).Changes(ctx, token)
}

func (a sessionAPI) Counts(ctx context.Context, s fax.Session) ([]fax.Count, error) {
	return a.of(s).Counts(ctx)
}

func (a sessionAPI) Mark(ctx context.Context, s fax.Session, ids []string, seen bool) error {
	return a.of(s).Mark(ctx, ids, seen)
}

func (a sessionAPI) Comment(ctx context.Context, s fax.Session, id, comment, text string) error {
	return a.of(s).Comment(ctx, id, comment, text)
}

func (a sessionAPI) Comments(ctx context.Context, s fax.Session, id string) ([]fax.Comment, error) {
	return a.of(s).Comments(ctx, id)
}

func (a sessionAPI) Withdraw(ctx context.Context, s fax.Session, id string, accounts, departments []string) error {
	return a.of(s).Withdraw(ctx, id, accounts, departments)
}

func (a sessionAPI) Delete(ctx context.Context, s fax.Session, id string, all bool) (fax.Deletion, error) {
	return a.of(s).Delete(ctx, id, all)
}

func (a sessionAPI) Ack(ctx context.Context, s fax.Session, seqs []uint64) error {
	return a.of(s).Ack(ctx, seqs)
}

func (a sessionAPI) Events(ctx context.Context, s fax.Session, after uint64, limit int) ([]fax.Event, error) {
	return a.of(s).Events(ctx, after, limit)
}

func (a sessionAPI) BeginUpload(ctx context.Context, s fax.Session, w fax.Upload) (clientconn.Upload, error) {
	return a.of(s).BeginUpload(ctx, w)
}

func (a sessionAPI) Shipped(ctx context.Context, s fax.Session) ([]fax.Shipped, error) {
	return a.of(s).Shipped(ctx)
}

func (a sessionAPI) SubmitTold(ctx context.Context, s fax.Session, o fax.Order, progress func(done, of int)) (fax.Job, error) {
	return a.of(s).SubmitTold(ctx, o, progress)
}

func (a sessionAPI) Jobs(ctx context.Context, s fax.Session, f fax.JobFilter) ([]fax.Job, error) {
	return a.of(s).Jobs(ctx, f)
}

func (a sessionAPI) Job(ctx context.Context, s fax.Session, id string) (fax.Job, error) {
	return a.of(s).Job(ctx, id)
}

func (a sessionAPI) SendAnyway(ctx context.Context, s fax.Session, id string) (fax.Job, error) {
	return a.of(s).SendAnyway(ctx, id)
}

func (a sessionAPI) Direct(ctx context.Context, s fax.Session, id string, to fax.State) (fax.Job, error) {
	return a.of(s).Direct(ctx, id, to)
}

func (a sessionAPI) Received(ctx context.Context, s fax.Session, f fax.InboxFilter) ([]fax.ReceivedFax, error) {
	return a.of(s).Received(ctx, f)
}

func (a sessionAPI) OpenFax(ctx context.Context, s fax.Session, id string) (fax.Document, io.ReadCloser, error) {
	return a.of(s).OpenFax(ctx, id)
}

func (a sessionAPI) Cluster(ctx context.Context, s fax.Session) ([]fax.NodeStatus, error) {
	return a.of(s).Cluster(ctx)
}

func (a sessionAPI) NewToken(ctx context.Context, s fax.Session, uses, hours int) (string, error) {
	return a.of(s).NewToken(ctx, uses, hours)
}

func (a sessionAPI) JoinTokens(ctx context.Context, s fax.Session) ([]fax.JoinToken, error) {
	return a.of(s).JoinTokens(ctx)
}

func (a sessionAPI) RevokeToken(ctx context.Context, s fax.Session, id string) error {
	return a.of(s).RevokeToken(ctx, id)
}

func (a sessionAPI) Groups(ctx context.Context, s fax.Session) ([]fax.Group, error) {
	return a.of(s).Groups(ctx)
}

func (a sessionAPI) PutGroup(ctx context.Context, s fax.Session, g fax.Group, isNew bool) error {
	return a.of(s).PutGroup(ctx, g, isNew)
}

func (a sessionAPI) DropGroup(ctx context.Context, s fax.Session, name string) error {
	return a.of(s).DropGroup(ctx, name)
}

func (a sessionAPI) SetGroups(ctx context.Context, s fax.Session, name string, groups []string) error {
	return a.of(s).SetGroups(ctx, name, groups)
}

func (a sessionAPI) Departments(ctx context.Context, s fax.Session) ([]fax.Department, error) {
	return a.of(s).Departments(ctx)
}

func (a sessionAPI) PutDepartment(ctx context.Context, s fax.Session, name string, isNew bool, e fax.DepartmentEdit) error {
	return a.of(s).PutDepartment(ctx, name, isNew, e)
}

func (a sessionAPI) DropDepartment(ctx context.Context, s fax.Session, name string) error {
	return a.of(s).DropDepartment(ctx, name, "")
}

func (a sessionAPI) AssignTo(ctx context.Context, s fax.Session, id string, accounts, departments []string) error {
	return a.of(s).AssignTo(ctx, id, accounts, departments)
}

func (a sessionAPI) Probe(ctx context.Context, s fax.Session, remote netip.AddrPort, node string, to fax.Callback) (fax.Probe, error) {
	return a.of(s).Probe(ctx, remote, node, to)
}

func (a sessionAPI) Sessions(ctx context.Context, s fax.Session) ([]fax.Online, error) {
	return a.of(s).Sessions(ctx)
}

func (a sessionAPI) EndSessions(ctx context.Context, s fax.Session, who, reason string) (int, error) {
	return a.of(s).EndSessions(ctx, who, reason)
}

func (a sessionAPI) Tell(ctx context.Context, s fax.Session, to []string, all bool, text string) (int, error) {
	return a.of(s).Tell(ctx, to, all, text)
}

func (a sessionAPI) PasswordRules(ctx context.Context, s fax.Session) (fax.PasswordRules, error) {
	return a.of(s).PasswordRules(ctx)
}

func (a sessionAPI) SetPasswordRules(ctx context.Context, s fax.Session, r fax.PasswordRules) error {
	return a.of(s).SetPasswordRules(ctx, r)
}

func (a sessionAPI) ResetPassword(ctx context.Context, s fax.Session, name, password string, must bool) error {
	return a.of(s).ResetPassword(ctx, name, password, must)
}

func (a sessionAPI) Unlock(ctx context.Context, s fax.Session, name string) error {
	return a.of(s).Unlock(ctx, name)
}

func (a sessionAPI) NewAPIToken(ctx context.Context, s fax.Session, t fax.APIToken) (string, error) {
	return a.of(s).NewAPIToken(ctx, t)
}

func (a sessionAPI) APITokens(ctx context.Context, s fax.Session, account string) (list []fax.APIToken, err error) {
	return a.of(s).APITokens(ctx, account)
}

func (a sessionAPI) DropAPIToken(ctx context.Context, s fax.Session, account, name string) error {
	return a.of(s).DropAPIToken(ctx, account, name)
}
