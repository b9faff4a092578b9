package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/ids"
)

// Sessions lists the logged-in sessions, oldest first.
func (v *Visit) Sessions(ctx context.Context) ([]fax.Online, error) {
	if _, err := v.person.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	d := v.desk
	online := d.online()
	active := d.activeAt(ctx, online)
	var all []fax.Online
	for _, p := range online {
		o := fax.Online{ID: p.ID, Account: p.Account, Node: p.Node, Remote: p.Remote.String(), Client: p.Client, Since: p.Since, Active: active[p.ID]}
		if born, ok := ids.Born(p.ID); ok {
			o.Since = fax.At(born)
		}
		if p.Addr.IsValid() {
			o.Callback = p.Addr.String()
		}
		if a, _, err := d.office.Ledger.Account(p.Account); err == nil {
			o.Visitor = a.Visitor
		}
		all = append(all, o)
	}
	slices.SortFunc(all, func(a, b fax.Online) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), strings.Compare(a.ID, b.ID))
	})
	return all, nil
}

// EndSessions logs out one session, or all sessions of an account, including those without a
// connected client. It returns the number of sessions ended. Their tokens become invalid at
// each node when its ledger applies the change.
func (v *Visit) EndSessions(ctx context.Context, accountOrSession, reason string) (int, error) {
	a, err := v.person.Administrator(ctx)
	if err != nil {
		return 0, err
	}
	if len(reason) > fax.MaxReason || !utf8.ValidString(reason) {
		return 0, fax.Errorf(fax.Invalid, "the reason must be valid UTF-8 of at most %d bytes; shorten it", fax.MaxReason)
	}
	why := "logged out by the administrator " + a.Name
	if reason != "" {
		why += ": " + reason
	}
	d := v.desk
	account, ids, err := d.sessionsOf(naming.Composed(accountOrSession))
	if err != nil {
		return 0, err
	}
	for _, id := range ids {
		if err := d.endSession(ctx, id.ID, id.Account, a.Name, why); err != nil {
			return 0, err
		}
	}
	if account != "" { // last, so that connected clients have received the reason
		if err := d.endTokens(ctx, account, a.Name); err != nil {
			return len(ids), err
		}
	}
	return len(ids), nil
}

// Cluster returns the status of the nodes and their lines to any logged-in user. The job
// that a line is sending is omitted unless the caller is an administrator or may see that
// job.
func (v *Visit) Cluster(_ context.Context) ([]fax.NodeStatus, error) {
	a, err := v.person.WhoFor(fax.ScopeStatus|fax.ScopeAdmin, 0)
	if err != nil {
		return nil, err
	}
	nodes, err := v.desk.office.Cluster.Status()
	sites, _ := v.person.Ledger.Sites() // after an error, each site is named by its ID
	for i, n := range nodes {
		site, _ := sites.Find(n.Node.Site)
		nodes[i].Node.Site, nodes[i].FormerSiteNames = site.Name, site.Former
	}
	if err != nil || a.Rights.Has(fax.MayAdminister) {
		return nodes, err
	}
	for _, n := range nodes {
		for i := range n.Lines {
			if id := n.Lines[i].Job; id != "" {
				if sees, err := sight.Of(v.desk.office, a).Sees(id); !sees || err != nil {
					n.Lines[i].Job = ""
				}
			}
		}
	}
	return nodes, nil
}

// activeTimeout is how long other nodes have to report their sessions' last activity.
const activeTimeout = 3 * time.Second

// activeAt collects the time of each session's last activity from the nodes. It skips nodes
// that do not respond.
func (d *Desk) activeAt(ctx context.Context, online []presence.Session) map[string]fax.Millis {
	ctx, cancel := context.WithTimeout(ctx, activeTimeout)
	defer cancel()
	asked, active := map[string]bool{}, d.Actives()
	asked[d.office.Node] = true
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, p := range online {
		if asked[p.Node] {
			continue
		}
		asked[p.Node] = true
		all.Go(func() {
			theirs, err := d.sessions.presence.Active(ctx, p.Node)
			if err != nil {
				d.office.Log.Debug("cannot ask another node when its sessions were last active", "node", p.Node, "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(active, theirs)
		})
	}
	all.Wait()
	return active
}

// Actives returns the time of the last activity of each local session, by session id.
func (d *Desk) Actives() map[string]fax.Millis {
	active := map[string]fax.Millis{}
	for _, g := range d.sessions.all() {
		active[g.id] = fax.At(g.active)
	}
	return active
}

// online returns one entry per logged-in session. A session may have several clients, or
// appear at two nodes while it moves; online prefers a client with a notification port, and
// then the newest.
func (d *Desk) online() []presence.Session {
	if d.sessions.presence == nil {
		return nil
	}
	newest := map[string]presence.Session{}
	for _, p := range d.sessions.presence.Sessions() {
		old, twice := newest[p.ID]
		if callable := p.Addr.IsValid(); !twice || callable != old.Addr.IsValid() && callable || callable == old.Addr.IsValid() && old.Since < p.Since {
			newest[p.ID] = p
		}
	}
	return slices.Collect(maps.Values(newest))
}

// sessionsOf returns all sessions of an account, or one session, given the account name or
// session id.
func (d *Desk) sessionsOf(accountOrSession string) (account string, found []presence.Session, err error) {
	a, _, err := d.office.Ledger.Account(accountOrSession)
	switch {
	case err == nil:
		account = a.Name
	case fax.KindOf(err) != fax.NotFound:
		return "", nil, err
	}
	seen := map[string]bool{}
	take := func(id, name string) {
		if wanted := account != "" && fax.Fold(name) == fax.Fold(account) || account == "" && id == accountOrSession; wanted && !seen[id] {
			seen[id] = true
			found = append(found, presence.Session{ID: id, Account: name})
		}
	}
	for _, p := range d.online() {
		take(p.ID, p.Account)
	}
	seats, err := d.office.Ledger.Seats(account)
	if err != nil {
		return "", nil, err
	}
	for _, s := range seats {
		take(s.ID, s.Account)
	}
	if account == "" && len(found) == 0 {
		return "", nil, fax.Errorf(fax.NotFound, "there is no account or logged-in session %q; list sessions with: faxmesh admin sessions", accountOrSession)
	}
	return account, found, nil
}

// endSession ends a session permanently at all nodes. actor is the user who ends it, or ""
// if it expired. A node without quorum ends the session locally at once, and elsewhere
// after rejoining.
func (d *Desk) endSession(ctx context.Context, id, account, actor, why string) error {
	at := time.Now()
	_, err := d.office.Propose(ctx, ledger.EndSession{ID: id, Account: account, Expires: fax.At(at.Add(tokens.EndedLife)), Node: d.office.Node, At: fax.At(at), By: actor, Why: why})
	return err
}

// endTokens invalidates all session tokens of an account. It skips temporary visitor accounts,
// whose tokens end with their last session.
func (d *Desk) endTokens(ctx context.Context, account, actor string) error {
	a, _, err := d.office.Ledger.Account(account)
	if fax.KindOf(err) == fax.NotFound && err != nil || err == nil && a.Visitor {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = d.office.Propose(ctx, ledger.EndTokens{Account: account, By: actor, Node: d.office.Node, At: now()})
	return err
}
