package sim

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	nodedesk "github.com/faxmesh/faxmesh/node/desk"
)

const rightInbox rule = "each fax is in the inbox, or under Waiting, of exactly the people that the manual names"

var (
	teamStaff   = []string{"ann", "bea", "cem", "tia", "tom", "doctor", "expert", "locum"}
	teamMembers = map[string]string{"ann": "@ward", "bea": "@ward", "cem": "@ward", "tia": "@lab", "tom": "@lab"}
)

// A team is a world of two sites whose people act as in the web client. Side 0 keeps the quorum.
type team struct {
	*world
	roster
	visits [2]map[string]*nodedesk.Visit
	pages  fax.Document // of every received fax
}

func playTeam(t *testing.T, story func(*team)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, layouts[1], nil)
		defer func() {
			w.close()
			if p := recover(); p != nil && p != (abandoned{}) {
				panic(p)
			}
			for rule, faults := range w.faults {
				t.Errorf("broken: %s\n%s", rule, strings.Join(faults, "\n"))
			}
		}()
		story(newTeam(w))
	})
}

func newTeam(w *world) *team {
	w.create()
	c := &team{
		world:  w,
		roster: roster{department: map[string]string{}, deputy: map[string]string{}, blocked: map[string]bool{}},
		visits: [2]map[string]*nodedesk.Visit{{}, {}},
	}
	u, ctx := w.office(step{}), w.within()
	w.must("allow similar numbers", u.SetClusterSetting(ctx, "near-numbers", "off"))
	for _, name := range []string{"ward", "lab"} {
		w.must("add a department", u.AddDepartment(ctx, name, fax.DepartmentEdit{}))
	}
	for _, name := range teamStaff {
		w.must("add an account", u.AddAccount(ctx, name, w.newPerson(name, false).password(), fax.MaySend|fax.MayAssign|fax.MayDelete))
		if teamMembers[name] != "" {
			c.setMember(name, true)
		}
	}
	c.pages = c.failToSend("doctor", "").Fax
	return c
}

func (c *team) visit(side int, name string) *nodedesk.Visit {
	if c.visits[side][name] == nil {
		p := c.employed[name]
		if name == admin.name {
			p = admin
		}
		v, err := c.hosts[side].node.Desk().Login(c.within(), fax.Login{Account: name, Password: p.password()})
		c.must("log in as "+name, err)
		c.visits[side][name] = v
	}
	return c.visits[side][name]
}

func (c *team) setMember(name string, member bool) {
	edit := fax.DepartmentEdit{Out: []string{name}}
	delete(c.department, name)
	if member {
		edit, c.department[name] = fax.DepartmentEdit{Members: edit.Out}, teamMembers[name]
	}
	c.must("edit a department", c.office(step{}).EditDepartment(c.within(), teamMembers[name][1:], edit))
}

func (c *team) setBlocked(name string, blocked bool) {
	c.must("block or unblock", c.visit(0, admin.name).BlockAccount(c.within(), name, blocked))
	c.blocked[name] = blocked
	delete(c.visits[0], name)
	delete(c.visits[1], name)
}

// receiveFor returns the ID of a new fax.
func (c *team) receiveFor(side int, homes ...string) string {
	f := fax.ReceivedFax{ID: clientlib.NewID(), Node: c.hosts[side].name, At: fax.At(time.Now()), Fax: c.pages}
	f.Assigned, f.Departments = splitNames(homes)
	c.must("receive a fax", c.hosts[side].node.Cluster().Commit(c.within(), ledger.Receive{Fax: f}))
	return f.ID
}

func splitNames(names []string) (accounts, departments []string) {
	for _, name := range names {
		if isDepartment(name) {
			departments = append(departments, name[1:])
		} else {
			accounts = append(accounts, name)
		}
	}
	return accounts, departments
}

// failToSend submits a fax of two pages, and waits until it has failed.
func (w *world) failToSend(sender, department string) fax.Job {
	u := w.sessionOf(sender, w.hosts[0])
	r := w.newRequest(u.person, w.newDocument(2), unreachable)
	file := r.doc.pages.tiff()
	order := fax.Order{ID: clientlib.NewID(), Department: department, Number: "+49" + r.number[1:], Effort: &fax.Effort{Tries: 1}}
	job, err := u.Submit(w.within(), order, bytes.NewReader(file), int64(len(file)), nil)
	w.must("submit a fax", err)
	w.await("let a fax fail", 10*time.Minute, func() error {
		job, err = u.Job(w.within(), order.ID)
		if err == nil && job.State != fax.Undone {
			return fmt.Errorf("it is %v", job.State)
		}
		return err
	})
	return job
}

// parseMove reads a move such as "ann send doctor". A plus after the verb adds a comment.
func parseMove(text string) move {
	words := strings.Fields(text)
	verb, comments := strings.CutSuffix(words[1], "+")
	m := move{who: words[0], verb: verb, to: words[2:], comments: comments}
	if i := slices.Index(m.to, "from"); i >= 0 {
		m.to, m.from = m.to[:i], m.to[i+1:]
	}
	return m
}

func (m move) String() string {
	if m.comments {
		m.verb += "+"
	}
	if len(m.from) > 0 {
		m.to = slices.Concat(m.to, []string{"from"}, m.from)
	}
	return strings.Join(append([]string{m.who, m.verb}, m.to...), " ")
}

// request returns the request that a page which is loaded now would make for a move.
func (c *team) request(side int, id string, m move) fax.TaskRequest {
	time.Sleep(5 * time.Millisecond) // orders the moves by their times
	c.probe(c.hosts[side])
	work, _ := c.visit(side, m.who).Work(c.t.Context(), fax.ListVisible, id, "") // Act returns the same error
	r := fax.TaskRequest{
		ID:      clientlib.NewID(),
		Fax:     id,
		Action:  fax.Action(m.verb),
		List:    fax.ListVisible,
		Version: work.Version,
		Confirm: true,
	}
	if m.comments {
		r.Text = m.String()
	}
	switch r.Action {
	case fax.ActionSend, fax.ActionAsk, fax.ActionHandOver, fax.ActionPassOn:
		r.Accounts, r.Departments = splitNames(m.to)
		r.Holders = m.from
	case fax.ActionPutAside:
		r.Until = fax.At(time.Now().AddDate(0, 0, 7))
	case fax.ActionSplit:
		r.Parts = []fax.Part{{ID: clientlib.NewID(), Pages: []int{1}}, {ID: clientlib.NewID(), Pages: []int{1}}}
	}
	return r
}

// users returns all who can log in.
func (c *team) users() []string {
	return slices.DeleteFunc(append([]string{admin.name}, teamStaff...), func(name string) bool { return c.blocked[name] })
}

// listed names, for each fax, those who have it in the inbox, and in parentheses those who have it under Waiting.
func (c *team) listed(side int) map[string][]string {
	c.probe(c.hosts[side])
	names := map[string][]string{}
	for _, format := range []string{"%s", "(%s)"} {
		for _, name := range c.users() {
			items, err := c.visit(side, name).SearchFaxes(c.t.Context(), fax.Query{ToDo: true, Tasks: true, Waiting: format != "%s", Limit: 200})
			c.must("list an inbox", err)
			for _, item := range items {
				id := item.Place().ID
				names[id] = append(names[id], fmt.Sprintf(format, name))
			}
		}
	}
	return names
}
