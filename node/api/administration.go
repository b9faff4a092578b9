package api

import (
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Person is an account as administrators see it.
type Person struct {
	Name       string     `json:"name"`
	Rights     string     `json:"rights"`     // its own and those of its groups, as "send,assign"
	OwnRights  string     `json:"own_rights"` // without any group
	Groups     []string   `json:"groups"`
	Visitor    bool       `json:"visitor"`
	Created    fax.Millis `json:"created"`
	MustChange bool       `json:"must_change"` // the password, before anything else
}

// Given is rights, as "send,assign", or "none".
type Given struct {
	Rights string `json:"rights"`
}

// Access is a group and what its members may.
type Access struct {
	Name     string `json:"name"`
	Rights   string `json:"rights"`
	Standing bool   `json:"standing"` // every cluster has it, as it is
}

// Membership is the groups of an account.
type Membership struct {
	Groups []string `json:"groups"`
}

// Ward is a department, but for its name.
type Ward struct {
	Supervisors []string `json:"supervisors,omitempty"`
	Members     []string `json:"members,omitempty"` // beside these
	Numbers     []string `json:"numbers,omitempty"`
	Lines       []string `json:"lines,omitempty"` // as north/line1
	Printer     string   `json:"printer,omitempty"`
}

// Value is a setting of the cluster, or of a profile.
type Value struct {
	Value string `json:"value"`
}

// Reason is why a number is never dialled.
type Reason struct {
	Why string `json:"why,omitempty"`
}

// Word is something that an administrator tells people.
type Word struct {
	To   []string `json:"to,omitempty"`
	All  bool     `json:"all,omitempty"` // accounts that there are
	Text string   `json:"text"`
}

// Told is how many accounts something was told.
type Told struct {
	Accounts int `json:"accounts"`
}

// Invitation is a token for new servers.
type Invitation struct {
	Uses  int `json:"uses,omitempty"`  // servers that may join with it; 1 if left out
	Hours int `json:"hours,omitempty"` // for which it is good; 24 if left out
}

// Secret is a token, which is told once.
type Secret struct {
	Token string `json:"token"`
}

func personOf(a fax.Account) Person {
	return Person{a.Name, a.Rights.String(), a.Own.String(), append([]string{}, a.Groups...), a.Visitor, a.Created, a.MustChange}
}

// administration are the operations for accounts with the right to administer. A program
// sets no passwords.
var administration = []operation{
	{Method: http.MethodGet, Path: "/accounts", ID: "listAccounts", Says: "List the accounts.", Query: paging[:2], Answer: Page[Person]{}, does: named(func(c *call, after string, limit int) (all []Person, err error) {
		accounts, err := c.who.AccountsAfter(c.Context(), after, limit)
		for _, a := range accounts {
			all = append(all, personOf(a))
		}
		return all, err
	}, func(p *Person) string { return p.Name })},
	{Method: http.MethodPost, Path: "/accounts/{name}", ID: "addAccount", Says: "Make an account. It opens when an administrator has given it a password.", Body: Given{}, does: with(func(c *call, q Given) error {
		rights, err := fax.ParseRights(q.Rights)
		if err != nil {
			return err
		}
		return c.who.AddAccount(c.Context(), c.PathValue("name"), "", rights)
	})},
	{Method: http.MethodPut, Path: "/accounts/{name}/rights", ID: "setRights", Says: "Replace the rights that an account has without any group.", Body: Given{}, does: with(func(c *call, q Given) error {
		rights, err := fax.ParseRights(q.Rights)
		if err != nil {
			return err
		}
		return c.who.SetRights(c.Context(), c.PathValue("name"), rights)
	})},
	{Method: http.MethodPut, Path: "/accounts/{name}/groups", ID: "setGroups", Says: "Replace the groups of an account.", Body: Membership{}, does: with(func(c *call, q Membership) error {
		return c.who.SetGroups(c.Context(), c.PathValue("name"), q.Groups)
	})},
	{Method: http.MethodDelete, Path: "/accounts/{name}", ID: "deleteAccount", Says: "Delete an account. Its faxes stay.", does: do(func(c *call) error {
		return c.who.DropAccount(c.Context(), c.PathValue("name"))
	})},
	{Method: http.MethodGet, Path: "/groups", ID: "listGroups", Says: "List the groups.", Answer: Page[Access]{}, does: whole(func(c *call) (all []Access, err error) {
		groups, err := c.who.Groups(c.Context())
		for _, g := range groups {
			all = append(all, Access{g.Name, g.Rights.String(), g.Standing})
		}
		return all, err
	})},
	{Method: http.MethodPut, Path: "/groups/{name}", ID: "putGroup", Says: "Make a group, or change what its members may.", Body: Given{}, does: with(func(c *call, q Given) error {
		rights, err := fax.ParseRights(q.Rights)
		if err != nil {
			return err
		}
		groups, err := c.who.Groups(c.Context())
		if err != nil {
			return err
		}
		isNew := !slices.ContainsFunc(groups, func(g fax.Group) bool { return fax.Fold(g.Name) == fax.Fold(c.PathValue("name")) })
		return c.who.PutGroup(c.Context(), fax.Group{Name: c.PathValue("name"), Rights: rights}, isNew)
	})},
	{Method: http.MethodDelete, Path: "/groups/{name}", ID: "deleteGroup", Says: "Take a group away from all who are in it.", does: do(func(c *call) error {
		return c.who.DropGroup(c.Context(), c.PathValue("name"))
	})},
	{Method: http.MethodGet, Path: "/departments", ID: "listDepartments", Says: "List the departments: all for an administrator, one's own for everybody else.", Answer: Page[fax.Department]{}, does: whole(func(c *call) ([]fax.Department, error) {
		return c.who.Departments(c.Context())
	})},
	{Method: http.MethodPut, Path: "/departments/{name}", ID: "putDepartment", Says: "Make a department, or make one what the body says.", Body: Ward{}, does: with(func(c *call, w Ward) error {
		return c.who.SetDepartment(c.Context(), c.PathValue("name"), fax.Department{Supervisors: w.Supervisors, Members: w.Members, Numbers: w.Numbers, Lines: w.Lines, Printer: w.Printer})
	})},
	{Method: http.MethodDelete, Path: "/departments/{name}", ID: "deleteDepartment", Says: "Remove a department. Its faxes stay.", does: do(func(c *call) error {
		return c.who.DropDepartment(c.Context(), c.PathValue("name"))
	})},
	{Method: http.MethodGet, Path: "/sessions", ID: "listSessions", Says: "List who is logged in.", Answer: Page[fax.Online]{}, does: whole(func(c *call) ([]fax.Online, error) {
		return c.who.Sessions(c.Context())
	})},
	{Method: http.MethodDelete, Path: "/sessions/{id}", ID: "endSession", Says: "Log a session out, or all of an account.", Query: []parameter{{"reason", "that the person is told"}}, does: do(func(c *call) error {
		_, err := c.who.EndSessions(c.Context(), c.PathValue("id"), c.query("reason"))
		return err
	})},
	{Method: http.MethodPost, Path: "/messages", ID: "tell", Says: "Tell something to accounts, or to all.", Body: Word{}, Answer: Told{}, does: give(func(c *call) (Told, error) {
		var q Word
		if err := c.read(&q); err != nil {
			return Told{}, err
		}
		n, err := c.who.Tell(c.Context(), q.To, q.All, q.Text)
		return Told{n}, err
	})},
	{Method: http.MethodGet, Path: "/activity/export", ID: "exportActivity", Says: "Get the whole activity record as a file that an auditor can check.", Answer: octets{"application/jsonl"}, does: func(c *call) error {
		return Export(c.Context(), c.who, c.w, c.Log)
	}},
	{Method: http.MethodGet, Path: "/activity", ID: "listActivity", Says: "Search the activity record, the oldest entries first.",
		Query:  []parameter{{"after", "\"next\" of the part before"}, paging[1], {"who", "account that did it, or to which it was done"}, {"what", "as submit or login"}, {"object", "id of a fax, or its beginning"}, {"from", "milliseconds since 1970 UTC"}, {"until", "the same; entries before it"}},
		Answer: Page[fax.Activity]{}, does: give((*call).activity)},
}

func (c *call) activity() (p Page[fax.Activity], err error) {
	f := fax.ActivityFilter{Account: c.query("who"), What: c.query("what"), Object: c.query("object")}
	if f.Limit, err = c.limit(); err != nil {
		return p, err
	}
	for name, to := range map[string]func(int64){
		"after": func(n int64) { f.After = uint64(n) }, "from": func(n int64) { f.From = fax.Millis(n) }, "until": func(n int64) { f.Until = fax.Millis(n) },
	} {
		n, err := c.number(name, 0)
		if err != nil {
			return p, err
		}
		to(n)
	}
	entries, more, err := c.who.Activity(c.Context(), f)
	return Page[fax.Activity]{Items: append([]fax.Activity{}, entries...), Next: numbered(more)}, err
}
