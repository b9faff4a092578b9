package web

import (
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// Desk authenticates users and API clients. See desk.Desk for its methods.
type Desk interface {
	Login(ctx context.Context, l fax.Login) (Visit, error)
	Request(ctx context.Context, l fax.Login) (Visit, error)
	Pass(passage string) (token string, err error)
}

// Client receives events and notices from the desk during a visit. See clientconn.Client.
type Client = interface {
	Push([]fax.Event) error
	Changed(fax.Changed) error
	Warn(fax.Notice) error
	End(why error)
}

// Visit is the session handle through which the web client acts for a user. See desk.Visit
// for its methods.
type Visit interface {
	api.Visit // the same server also serves the HTTP API

	Renew(ctx context.Context, authority string) (fax.Session, error)
	Stay(c Client)
	Close(ended bool)
	Active()
	CutOff() bool
	Logout(ctx context.Context) error
	Passage() (string, error)

	Peek(ctx context.Context, id string) (doc fax.Document, full string, open func(context.Context) (io.ReadCloser, error), err error)
	MayTake(ctx context.Context, id string) bool
	Viewed(ctx context.Context, id string) error

	InternationalNumber(ctx context.Context, typed string) (string, error)
	WhoHas(ctx context.Context, numbers []string) ([]fax.Found, error)
	BookGroups(ctx context.Context, book string) ([]fax.BookGroup, error)
	BookGroup(ctx context.Context, book, id string) (fax.BookGroup, error)

	MovePlanRule(ctx context.Context, name string, place int) error
	DropDialRule(ctx context.Context, prefix string) error
	Accounts(ctx context.Context) ([]fax.Account, error)
	ResetPassword(ctx context.Context, name, password string, must bool) error
	Unlock(ctx context.Context, name string) error
	PutDepartment(ctx context.Context, name string, isNew bool, e fax.DepartmentEdit) error
	SetPassword(ctx context.Context, name, old, password string) error
}

// fullVisit is a session with all the methods that this package calls. desk.Visit implements it.
type fullVisit interface {
	Visit
	extension.Visit
}

// partialVisit is a session of another program, which need only implement Visit.
type partialVisit struct {
	Visit
	extension.Fallback
}

// complete returns v as a fullVisit.
func complete(v Visit) fullVisit {
	if full, ok := v.(fullVisit); ok {
		return full
	}
	return partialVisit{v, extension.FallbackFor(v)}
}

// SearchFaxes lists the faxes that match q. If the session does not implement api.Triage, it
// lists either received or outgoing faxes, and has only the open tray.
func (p partialVisit) SearchFaxes(ctx context.Context, q fax.Query) (items []fax.Item, err error) {
	if v, ok := p.Visit.(api.Triage); ok {
		return v.SearchFaxes(ctx, q)
	}
	switch {
	case len(q.Trays) > 0 && q.Trays[0] != fax.TrayOpen:
		return nil, nil
	case !q.Outgoing:
		faxes, err := p.FindReceived(ctx, fax.InboxFilter{Own: q.Own, Department: q.Department, After: q.After, Since: q.Since, Limit: q.Limit}, fax.Search{Words: q.Words, Unassigned: q.Unassigned})
		for i := range faxes {
			items = append(items, fax.Item{Received: &faxes[i]})
		}
		return items, err
	}
	jobs, err := p.FindJobs(ctx, fax.JobFilter{Drawer: q.Drawer, Department: q.Department, All: q.All, After: q.After, Since: q.Since, Limit: q.Limit}, q.Words)
	for i := range jobs {
		items = append(items, fax.Item{Job: &jobs[i]})
	}
	return items, err
}

func (p partialVisit) PreviewFax(ctx context.Context, o fax.Order) (preview fax.Preview, err error) {
	preview.Pages, preview.Notes, preview.Open, err = p.Preview(ctx, o)
	return preview, err
}

func (p partialVisit) Downloaded(ctx context.Context, id string, _ []int) error {
	return p.Viewed(ctx, id)
}

func (p partialVisit) PrintedInBrowser(ctx context.Context, id string, _ []int) error {
	return p.Viewed(ctx, id)
}

// Work has only the comments and the actions of a fax, because the session has no tasks.
func (p partialVisit) Work(ctx context.Context, list fax.List, id, _ string) (fax.Work, error) {
	work := fax.Work{Actions: p.OfferedIn(ctx, list, id)}
	comments, err := p.Comments(ctx, id)
	for _, c := range comments {
		work.Timeline = append(work.Timeline, fax.TimelineEntry{Action: fax.ActionNote, By: c.By, At: c.At, Comment: &c})
	}
	return work, err
}

// Act carries out a request in steps, as far as the session has methods for it.
func (p partialVisit) Act(ctx context.Context, r fax.TaskRequest) (err error) {
	switch {
	case r.Action == fax.ActionNote:
	case (r.Action == fax.ActionSend || r.Action == fax.ActionAsk) && len(r.Parts) == 0:
		err = p.AssignTo(ctx, r.Fax, r.Accounts, r.Departments)
	case r.Action == fax.ActionCopyPages:
		err = p.Split(ctx, r.Fax, r.Parts[0].ID, r.Parts[0].Pages)
	default:
		var results []fax.Triaged
		results, err = p.TriageIn(ctx, r.List, r.Action, []string{r.Fax})
		if len(results) > 0 && results[0].Refused != "" {
			err = fax.Errorf(fax.Conflict, "%s", results[0].Refused)
		}
	}
	if err != nil || r.Text == "" {
		return err
	}
	return p.Comment(ctx, r.Fax, r.ID, r.Text)
}
