package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Person is an account as listed for administrators.
type Person struct {
	Name       string     `json:"name"`        // the login name
	Rights     string     `json:"rights"`      // including those from groups, as in "send,assign"
	OwnRights  string     `json:"own_rights"`  // excluding those from groups
	Groups     []string   `json:"groups"`      // names of the groups that grant the account rights
	Visitor    bool       `json:"visitor"`     // the account is a visitor's
	Created    fax.Millis `json:"created"`     // when the account was added
	MustChange bool       `json:"must_change"` // the password must be changed before any other request
	Blocked    bool       `json:"blocked"`     // an administrator has blocked the account
	// External is present if an identity provider, such as an LDAP directory, manages the account.
	External *fax.External `json:"external,omitempty"`
	FullName string        `json:"full_name,omitempty"` // of the account's person
	Program  bool          `json:"program,omitempty"`   // the account is that of an application
}

// PersonName is the request body that sets the full name of an account's person.
type PersonName struct {
	FullName string `json:"full_name"` // one line of at most 256 bytes; empty removes the name
}

// Given is a request body that sets rights, such as "send,assign" or "none".
type Given struct {
	Rights string `json:"rights"` // separated by commas, or "none"
}

// Access is a group and the rights that it grants.
type Access struct {
	Name     string `json:"name"`     // unique among the groups
	Rights   string `json:"rights"`   // separated by commas, as in "send,assign"
	Standing bool   `json:"standing"` // built in; cannot be changed

	DirectoryGroup string `json:"directory_group,omitempty"` // the directory group whose people become members; an API token cannot change it
}

// Membership lists the groups of an account.
type Membership struct {
	Groups []string `json:"groups"` // group names; the list replaces the previous one
}

// Ward is the request body that defines a department.
type Ward struct {
	Supervisors []string `json:"supervisors,omitempty"` // accounts that may assign the department's faxes to other members
	Members     []string `json:"members,omitempty"`     // in addition to the supervisors
	Numbers     []string `json:"numbers,omitempty"`     // called numbers (DID) whose faxes the department receives
	Lines       []string `json:"lines,omitempty"`       // as in north/line1
	Printer     string   `json:"printer,omitempty"`     // QUEUE or NODE/QUEUE that prints received faxes

	DirectoryGroup  *string `json:"directory_group,omitempty"`  // the directory group whose people become members; omit it to keep it, or send "" to remove it
	SupervisorGroup *string `json:"supervisor_group,omitempty"` // the directory group whose people become supervisors; omit it to keep it, or send "" to remove it
	CallerID        *string `json:"caller_id,omitempty"`        // the number that a SIP trunk shows for the members' faxes; omit it to keep it, or send "" to remove it
	StationID       *string `json:"station_id,omitempty"`       // transmitted with the members' faxes; omit it to keep it, or send "" to remove it
}

// Value is the value of a cluster or profile setting.
type Value struct {
	Value string `json:"value"` // always text, also for a number
}

// Reason is the reason for blocking a number.
type Reason struct {
	Why string `json:"why,omitempty"` // free text, shown in the list of blocked numbers
}

// Word is a message from an administrator to users.
type Word struct {
	To   []string `json:"to,omitempty"`  // account names
	All  bool     `json:"all,omitempty"` // send to all accounts
	Text string   `json:"text"`          // the message, as plain text
}

// Told reports how many accounts a message was sent to.
type Told struct {
	Accounts int `json:"accounts"` // number of recipients
}

// Invitation is a request for a join token.
type Invitation struct {
	Uses  int `json:"uses,omitempty"`  // number of nodes that may join; default 1
	Hours int `json:"hours,omitempty"` // validity; default 24
}

// Secret holds a join token or webhook secret. It is returned only once.
type Secret struct {
	Token string `json:"token"` // store it: it cannot be retrieved again
}

func personOf(a fax.Account) Person {
	return Person{
		Name:       a.Name,
		Rights:     a.Rights.String(),
		OwnRights:  a.Own.String(),
		Groups:     append([]string{}, a.Groups...),
		Visitor:    a.Visitor,
		Created:    a.Created,
		MustChange: a.MustChange,
		Blocked:    a.Blocked,
		External:   a.External,
		FullName:   a.PersonName(),
		Program:    a.Program,
	}
}

// adminOperations manages accounts, groups, departments, sessions and the activity record.
// The API cannot set passwords.
var adminOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/accounts",
		ID:     "listAccounts",
		Says:   "List the accounts.",
		Query:  paging[:2],
		Answer: Page[Person]{},
		handle: pagedList(func(c *call, after string, limit int) (all []Person, err error) {
			accounts, err := c.visit.AccountsAfter(c.Context(), after, limit)
			for _, a := range accounts {
				all = append(all, personOf(a))
			}
			return all, err
		}, func(p *Person) string { return p.Name }),
	},
	{
		Method: http.MethodPost,
		Path:   "/accounts/{name}",
		ID:     "addAccount",
		Says:   "Create an account. It cannot log in until an administrator sets its password.",
		Body:   Given{},
		handle: withBody(func(c *call, q Given) error {
			rights, err := fax.ParseRights(q.Rights)
			if err != nil {
				return err
			}
			return c.visit.AddAccount(c.Context(), c.PathValue("name"), "", rights)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/accounts/{name}/rights",
		ID:     "setRights",
		Says:   "Replace an account's own rights. Rights from groups are not affected.",
		Body:   Given{},
		handle: withBody(func(c *call, q Given) error {
			rights, err := fax.ParseRights(q.Rights)
			if err != nil {
				return err
			}
			return c.visit.SetRights(c.Context(), c.PathValue("name"), rights)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/accounts/{name}/full-name",
		ID:     "setFullName",
		Says:   "Set the full name of an account's person.",
		Body:   PersonName{},
		handle: withBody(func(c *call, q PersonName) error {
			return c.visit.SetFullName(c.Context(), c.PathValue("name"), q.FullName)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/accounts/{name}/groups",
		ID:     "setGroups",
		Says:   "Replace the groups of an account.",
		Body:   Membership{},
		handle: withBody(func(c *call, q Membership) error {
			return c.visit.SetGroups(c.Context(), c.PathValue("name"), q.Groups)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/accounts/{name}",
		ID:     "deleteAccount",
		Says: "Delete an account. Its faxes are kept, and the pending ones are put on hold. " +
			"The operation listAccountDependents shows what it affects.",
		handle: noContent(func(c *call) error {
			return c.visit.DropAccount(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/groups",
		ID:     "listGroups",
		Says:   "List the groups.",
		Answer: Page[Access]{},
		handle: fullList(func(c *call) (all []Access, err error) {
			groups, err := c.visit.Groups(c.Context())
			for _, g := range groups {
				all = append(all, Access{g.Name, g.Rights.String(), g.Standing, g.MappedFrom()})
			}
			return all, err
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/groups/{name}",
		ID:     "putGroup",
		Says:   "Create a group or replace its rights.",
		Body:   Given{},
		handle: withBody(func(c *call, q Given) error {
			rights, err := fax.ParseRights(q.Rights)
			if err != nil {
				return err
			}
			groups, err := c.visit.Groups(c.Context())
			if err != nil {
				return err
			}
			isNew := !slices.ContainsFunc(groups, func(g fax.Group) bool {
				return fax.Fold(g.Name) == fax.Fold(c.PathValue("name"))
			})
			return c.visit.PutGroup(c.Context(), fax.Group{Name: c.PathValue("name"), Rights: rights}, isNew)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/groups/{name}",
		ID:     "deleteGroup",
		Says:   "Delete a group and remove it from all accounts.",
		handle: noContent(func(c *call) error {
			return c.visit.DropGroup(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/departments",
		ID:     "listDepartments",
		Says:   "List the departments that the account belongs to. Administrators see all departments.",
		Answer: Page[fax.Department]{},
		handle: fullList(func(c *call) ([]fax.Department, error) {
			return c.visit.Departments(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/departments/{name}",
		ID:     "putDepartment",
		Says:   "Create or replace a department.",
		Body:   Ward{},
		handle: withBody(func(c *call, w Ward) error {
			return c.visit.ReplaceDepartment(c.Context(), c.PathValue("name"), fax.DepartmentEdit{
				Supervisors:     w.Supervisors,
				Members:         w.Members,
				Numbers:         w.Numbers,
				Lines:           w.Lines,
				Printer:         &w.Printer,
				CallerID:        w.CallerID,
				StationID:       w.StationID,
				DirectoryGroup:  w.DirectoryGroup,
				SupervisorGroup: w.SupervisorGroup,
			})
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/departments/{name}",
		ID:     "deleteDepartment",
		Says:   "Delete a department. Its faxes are kept. The operation listDepartmentDependents shows what it affects.",
		Query:  []parameter{{"successor", "the department that gets the open faxes (default: none); needs the scope \"assign\""}},
		handle: noContent(func(c *call) error {
			return c.visit.DropDepartment(c.Context(), c.PathValue("name"), c.query("successor"))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/configuration/preview",
		ID:     "previewConfiguration",
		Says: "Validate a configuration file in YAML or JSON, " +
			"and list its differences from the cluster. Nothing is changed.",
		Query:  []parameter{{"prune", "set to 1 to list the entries that the file's sections lack as removals"}},
		Body:   binaryBody{"application/octet-stream"},
		Answer: Page[fax.ConfigurationChange]{},
		handle: fullList(func(c *call) ([]fax.ConfigurationChange, error) {
			file, err := io.ReadAll(io.LimitReader(bodyReader{c.Body}, configfile.MaxSize+1))
			if err != nil {
				return nil, err
			}
			return c.visit.PreviewConfiguration(c.Context(), file, c.flag("prune"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/sessions",
		ID:     "listSessions",
		Says:   "List the active sessions.",
		Answer: Page[fax.Online]{},
		handle: fullList(func(c *call) ([]fax.Online, error) {
			return c.visit.Sessions(c.Context())
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/sessions/{id}",
		ID:     "endSession",
		Says:   "End a session, or all sessions of an account.",
		Query:  []parameter{{"reason", "message shown to the user"}},
		handle: noContent(func(c *call) error {
			_, err := c.visit.EndSessions(c.Context(), c.PathValue("id"), c.query("reason"))
			return err
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/messages",
		ID:     "tell",
		Says:   "Send a message to some or all accounts.",
		Body:   Word{},
		Answer: Told{},
		handle: jsonResult(func(c *call) (Told, error) {
			var q Word
			if err := c.read(&q); err != nil {
				return Told{}, err
			}
			n, err := c.visit.Tell(c.Context(), q.To, q.All, q.Text)
			return Told{n}, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/activity/export",
		ID:     "exportActivity",
		Says:   "Export the activity record as a file that can be verified offline.",
		Query:  []parameter{{"after", "start after the entry with this \"seq\""}, {"before", "end before the entry with this \"seq\""}},
		Answer: binaryBody{"application/jsonl"},
		handle: (*call).exportActivity,
	},
	{
		Method: http.MethodGet,
		Path:   "/activity",
		ID:     "listActivity",
		Says:   "Search the activity record, oldest first.",
		Query: []parameter{
			{"after", "cursor: \"next\" of the previous response, or \"seq\" of the last entry read"},
			{"chain", "\"chain\" of that entry; the status is 410 if a restore has undone it"},
			paging[1],
			{"who", "account that performed the action or was affected by it"},
			{"what", "kind of entry, such as submit or login"},
			{"object", "fax ID or a prefix of it"},
			{"from", "start time, in milliseconds since 1970 UTC"},
			{"until", "end time (exclusive), in milliseconds since 1970 UTC"},
		},
		Answer: Page[fax.Activity]{},
		handle: jsonResult((*call).activity),
	},
}

func (c *call) activity() (p Page[fax.Activity], err error) {
	f := fax.ActivityFilter{Account: c.query("who"), What: c.query("what"), Object: c.query("object"), Chain: c.query("chain")}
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
	entries, more, err := c.visit.Activity(c.Context(), f)
	return Page[fax.Activity]{Items: append([]fax.Activity{}, entries...), Next: seqCursor(more)}, err
}

// exportBatch is the number of activity entries read at a time.
const exportBatch = 500

// Export writes the whole audit log to w as a file that "faxmesh admin activity verify" can
// check offline.
func Export(ctx context.Context, v Visit, w http.ResponseWriter, log *slog.Logger) error {
	head, err := v.ActivityHead(ctx, 0)
	if err != nil {
		return err
	}
	return exportEntries(ctx, v, head, w, log)
}

func (c *call) exportActivity() error {
	after, err := c.number("after", 0)
	if err != nil {
		return err
	}
	before, err := c.number("before", 0)
	if err != nil {
		return err
	}
	if after == 0 && before == 0 {
		return Export(c.Context(), c.visit, c.w, c.Log)
	}
	head, err := c.visit.ActivityHeadBetween(c.Context(), uint64(after), uint64(before))
	if err != nil {
		return err
	}
	return exportEntries(c.Context(), c.visit, head, c.w, c.Log)
}

// exportEntries writes the export that head describes.
func exportEntries(ctx context.Context, v Visit, head fax.ActivityHead, w http.ResponseWriter, log *slog.Logger) error {
	w.Header().Set("Content-Type", "application/jsonl")
	w.Header().Set("Content-Disposition", `attachment; filename="activity.jsonl"`)
	out, err := activity.NewWriter(w, head)
	for err == nil && out.Next() != 0 {
		next := out.Next()
		var entries []fax.Activity
		entries, _, err = v.Activity(ctx, fax.ActivityFilter{After: next - 1, Before: head.Last + 1, Limit: exportBatch, Vouched: true})
		for _, a := range entries {
			if err == nil {
				err = out.Add(a)
			}
		}
		if err == nil && out.Next() == next {
			err = fax.Errorf(fax.Unavailable, "export incomplete: this node has the activity record only up to entry %d", next-1)
		}
	}
	if err != nil { // abort, so that the client detects the truncation
		log.Warn("activity export aborted", "err", err)
		if reason := (*fax.Error)(nil); errors.As(err, &reason) {
			fmt.Fprintf(w, "export incomplete: %s\n", reason.Text)
			_ = http.NewResponseController(w).Flush() // the abort reports the failure anyway
		}
		panic(http.ErrAbortHandler)
	}
	return nil
}

// ReplaceDepartment leaves out the fields that Visit.SetDepartment was released without.
func (v partialVisit) ReplaceDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	return v.SetDepartment(ctx, name, fax.Department{Supervisors: e.Supervisors, Members: e.Members, Numbers: e.Numbers, Lines: e.Lines, Printer: *e.Printer})
}
