package api

import (
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// TaskItem is a row of the Inbox or of Waiting: a fax, a draft that a colleague has handed over, or both.
type TaskItem struct {
	fax.Item
	Tasks   []fax.Task `json:"tasks,omitempty"`   // as in Work; it needs the scope view
	Version string     `json:"version,omitempty"` // as in Work; it needs the scope view
	Draft   string     `json:"draft,omitempty"`   // the ID of the draft
}

// taskActions are the actions of a fax.TaskRequest.
var taskActions = []fax.Action{
	fax.ActionTake, fax.ActionRelease, fax.ActionDone, fax.ActionReopen, fax.ActionJunk, fax.ActionTrash,
	fax.ActionSend, fax.ActionPassOn, fax.ActionReply, fax.ActionNote, fax.ActionRetract, fax.ActionUndo,
	fax.ActionPutAside, fax.ActionResume, fax.ActionUrgent, fax.ActionNotUrgent, fax.ActionSplit, fax.ActionCopyPages,
	fax.ActionCancelFiling, fax.ActionAsk, fax.ActionHandOver, fax.ActionAnswer,
}

var taskFilters = []parameter{
	paging[0],
	paging[1],
	{"department", "only the work of this department"},
	{"label", "only faxes with exactly this label"},
	{"unread", "set to 1 to list only faxes that the account has not read"},
	{"oldest", "set to 1 to list the oldest first"},
}

var taskOperations = []operation{{
	Method: http.MethodGet,
	Path:   "/inbox",
	ID:     "listInbox",
	Says:   "List the work that waits for the account or its departments: urgent faxes first, and then the newest.",
	Query:  taskFilters,
	Answer: Page[TaskItem]{},
	handle: jsonResult(func(c *call) (Page[TaskItem], error) { return c.listTasks(false) }),
}, {
	Method: http.MethodGet,
	Path:   "/waiting",
	ID:     "listWaiting",
	Says:   "List the other open work of the account and its departments, such as faxes that are with a colleague or put aside.",
	Query:  append([]parameter{{"holder", "only faxes that this account holds"}}, taskFilters...),
	Answer: Page[TaskItem]{},
	handle: jsonResult(func(c *call) (Page[TaskItem], error) { return c.listTasks(true) }),
}, {
	Method: http.MethodGet,
	Path:   "/faxes/{id}/work",
	ID:     "getWork",
	Says:   "Get the tasks, timeline and version of a fax, and the actions that the account can apply.",
	Query:  []parameter{{"list", "as in TaskRequest"}, {"since", "an earlier version, after which entries are marked as new"}},
	Answer: fax.Work{},
	handle: jsonResult(func(c *call) (fax.Work, error) {
		return c.visit.Work(c.Context(), fax.List(c.query("list")), c.PathValue("id"), c.query("since"))
	}),
}, {
	Method:  http.MethodPost,
	Path:    "/faxes/{id}/actions",
	ID:      "act",
	Says:    "Apply an action and its comment to the account's task on a fax, as one change.",
	Body:    fax.TaskRequest{},
	Creates: true,
	handle:  withBody((*call).act),
}}

// urgentSuffix ends a cursor within the urgent faxes. No ID contains it.
const urgentSuffix = "~"

func (c *call) listTasks(waiting bool) (Page[TaskItem], error) {
	p := Page[TaskItem]{Items: []TaskItem{}}
	f, err := c.listFilter()
	if err != nil {
		return p, err
	}
	q := fax.Query{
		ToDo:       true,
		Tasks:      true,
		Details:    true,
		Waiting:    waiting,
		Holder:     c.query("holder"),
		Label:      c.query("label"),
		Unseen:     c.flag("unread"),
		Oldest:     c.flag("oldest"),
		Department: f.Department,
		After:      f.After,
		Limit:      f.Limit,
	}
	if q.After != nil {
		q.After.ID, q.AfterUrgent = strings.CutSuffix(q.After.ID, urgentSuffix)
	}
	items, err := c.visit.SearchFaxes(c.Context(), q)
	for _, item := range items {
		p.Items = append(p.Items, taskItemOf(item))
	}
	if len(items) >= f.Limit {
		last := items[len(items)-1]
		p.Next = nextCursor(last.Place(), len(items), f.Limit)
		if last.Received != nil && fax.IsUrgent(last.Received.Labels) || last.Job != nil && fax.IsUrgent(last.Job.Labels) {
			p.Next += urgentSuffix
		}
	}
	return p, err
}

func taskItemOf(item fax.Item) TaskItem {
	row := TaskItem{Item: item}
	if d := item.Details; d != nil {
		row.Tasks, row.Version = d.Tasks, d.Version
		if d.Draft != nil {
			row.Draft = d.Draft.ID
		}
	}
	return row
}

func (c *call) act(r fax.TaskRequest) error {
	if !slices.Contains(taskActions, r.Action) {
		return fax.Errorf(fax.Invalid, "unknown action %.40q; the actions are %v", r.Action, taskActions)
	}
	key, err := c.key()
	if err != nil {
		return err
	}
	if key != "" { // with the request in the ID, a key that is used again cannot swallow a different action
		same := r
		same.Version, same.Confirm = "", false
		r.ID = idempotency.Digest(fax.Fold(c.visit.Session().Account), key, same)
	}
	r.Fax = c.PathValue("id")
	return c.visit.Act(c.Context(), r)
}
