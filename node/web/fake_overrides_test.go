package web

import (
	"context"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// openFunc opens a document.
type openFunc = func(context.Context) (io.ReadCloser, error)

// overrides replaces the methods of a fakeDesk that have the names of its fields. A method without
// a default panics if its field is nil.
type overrides struct {
	Accounts            func(ctx context.Context) ([]fax.Account, error)
	Act                 func(ctx context.Context, r fax.TaskRequest) error
	AssignTo            func(ctx context.Context, id string, accounts, departments []string) error
	AssigneeName        func(ctx context.Context, id, name string) (string, error)
	Assignees           func(ctx context.Context, id, text string, limit int) ([]string, error)
	AutosaveDraft       func(ctx context.Context, d fax.Draft) error
	AwaitingReading     func(ctx context.Context) (int, error)
	BlockAccount        func(ctx context.Context, name string, blocked bool) error
	BookGroup           func(ctx context.Context, book, id string) (fax.BookGroup, error)
	BookGroups          func(ctx context.Context, book string) ([]fax.BookGroup, error)
	Books               func(ctx context.Context) ([]fax.AddressBook, error)
	Calls               func(ctx context.Context, f calls.Filter) (calls.List, error)
	ClusterSettings     func(ctx context.Context) ([]fax.ClusterSetting, error)
	Colleagues          func(ctx context.Context) ([]fax.Colleague, error)
	Comment             func(ctx context.Context, faxID, id, text string) error
	BatchComments       func(ctx context.Context, id string) (int, error)
	Comments            func(ctx context.Context, id string) ([]fax.Comment, error)
	Conflicts           func(ctx context.Context) ([]fax.MergeConflict, error)
	Counts              func(ctx context.Context) ([]fax.Count, error)
	CoverPages          func(ctx context.Context) ([]fax.CoverPage, error)
	Delete              func(ctx context.Context, id string, all bool) (fax.Deletion, error)
	Departments         func(ctx context.Context) ([]fax.Department, error)
	Direct              func(ctx context.Context, id string, to fax.State) (fax.Job, error)
	DiscardDraft        func(ctx context.Context, id string) error
	DismissConflict     func(ctx context.Context, id string) error
	Downloaded          func(ctx context.Context, id string, pages []int) error
	Draft               func(ctx context.Context, id string) (fax.Draft, error)
	EditBook            func(ctx context.Context, book string, changes []fax.EntryChange) error
	EditBookGroup       func(ctx context.Context, book string, c fax.BookGroupChange) error
	Entries             func(ctx context.Context, book, after string, limit int, only []string) ([]fax.Entry, error)
	Find                func(ctx context.Context, words, book string, all bool, least fax.Likeness, limit int) ([]fax.Found, error)
	FindJobs            func(ctx context.Context, f fax.JobFilter, words string) ([]fax.Job, error)
	FullName            func(ctx context.Context, account string) (string, error)
	HandOverWith        func(ctx context.Context, id, colleague string, r fax.TaskRequest) error
	HandedDrafts        func(ctx context.Context) ([]fax.Draft, error)
	History             func(ctx context.Context, id string) ([]fax.Activity, error)
	Job                 func(ctx context.Context, id string) (fax.Job, error)
	Listed              func(ctx context.Context, ids []string) error
	LookUpFax           func(ctx context.Context, id string) (*fax.ReceivedFax, *fax.Job, error)
	MayWithdraw         func(ctx context.Context, id string, accounts, departments []string) bool
	Offboard            func(ctx context.Context, name string, plan fax.Offboarding) ([]fax.ReferenceList, error)
	OpenReading         func(ctx context.Context, id string) (fax.ReadingState, *fax.Reading, error)
	PersonName          func(ctx context.Context, account string) string
	PolicyRules         func(ctx context.Context) ([]fax.PolicyRule, error)
	Preview             func(ctx context.Context, order fax.Order) (fax.Document, []string, openFunc, error)
	PrintedInBrowser    func(ctx context.Context, id string, pages []int) error
	PutBook             func(ctx context.Context, name string, readers, editors []string) error
	PutCoverPage        func(ctx context.Context, p fax.CoverPage) error
	Reading             func(ctx context.Context, id string) (*fax.Reading, error)
	RecallDraft         func(ctx context.Context, id string) error
	ReceivedFax         func(ctx context.Context, id string) (fax.ReceivedFax, error)
	RecordCalls         func(ctx context.Context, p *calls.Plan) (calls.Recordings, error)
	Recording           func(ctx context.Context, callID string) (fax.Document, io.ReadCloser, error)
	Recordings          func(ctx context.Context) (calls.Recordings, error)
	References          func(ctx context.Context, name string) ([]fax.ReferenceList, error)
	Resend              func(ctx context.Context, id string, order fax.Order) (fax.Job, error)
	ResolveNumber       func(ctx context.Context, typed, country string) (canonical, refusal string, err error)
	RotatePages         func(ctx context.Context, id string, pages []int, degrees int) error
	SearchFaxes         func(ctx context.Context, q fax.Query) ([]fax.Item, error)
	SetClusterSetting   func(ctx context.Context, name, value string) error
	SetLabels           func(ctx context.Context, id string, labels []string) error
	SetTitle            func(ctx context.Context, id, title string) error
	Sites               func(ctx context.Context) (fax.Sites, error)
	Split               func(ctx context.Context, id, partID string, pages []int) error
	SubmitTold          func(ctx context.Context, order fax.Order, told func(done, of int)) (fax.Job, error)
	TextIndexIncomplete func(ctx context.Context) (bool, error)
	Unsend              func(ctx context.Context, id string, restore *fax.Draft) error
}

func (o *fakeDesk) Accounts(ctx context.Context) ([]fax.Account, error) {
	return o.on.Accounts(ctx)
}

func (o *fakeDesk) Act(ctx context.Context, r fax.TaskRequest) error {
	if o.on.Act != nil {
		return o.on.Act(ctx, r)
	}
	return partialVisit{o, extension.FallbackFor(o)}.Act(ctx, r)
}

func (o *fakeDesk) Work(ctx context.Context, list fax.List, id, since string) (fax.Work, error) {
	return o.released().Work(ctx, list, id, since)
}

func (o *fakeDesk) AssignTo(ctx context.Context, id string, accounts, departments []string) error {
	return o.on.AssignTo(ctx, id, accounts, departments)
}

func (o *fakeDesk) AssigneeName(ctx context.Context, id, name string) (string, error) {
	if o.on.AssigneeName != nil {
		return o.on.AssigneeName(ctx, id, name)
	}
	return o.absent.AssigneeName(ctx, id, name)
}

func (o *fakeDesk) Assignees(ctx context.Context, id, text string, limit int) ([]string, error) {
	if o.on.Assignees != nil {
		return o.on.Assignees(ctx, id, text, limit)
	}
	return o.absent.Assignees(ctx, id, text, limit)
}

func (o *fakeDesk) AutosaveDraft(ctx context.Context, d fax.Draft) error {
	if o.on.AutosaveDraft != nil {
		return o.on.AutosaveDraft(ctx, d)
	}
	return o.absent.AutosaveDraft(ctx, d)
}

func (o *fakeDesk) AwaitingReading(ctx context.Context) (int, error) {
	if o.on.AwaitingReading != nil {
		return o.on.AwaitingReading(ctx)
	}
	return o.absent.AwaitingReading(ctx)
}

func (o *fakeDesk) BlockAccount(ctx context.Context, name string, blocked bool) error {
	if o.on.BlockAccount != nil {
		return o.on.BlockAccount(ctx, name, blocked)
	}
	return o.absent.BlockAccount(ctx, name, blocked)
}

func (o *fakeDesk) BookGroup(ctx context.Context, book, id string) (fax.BookGroup, error) {
	if o.on.BookGroup != nil {
		return o.on.BookGroup(ctx, book, id)
	}
	return o.absent.BookGroup(ctx, book, id)
}

func (o *fakeDesk) BookGroups(ctx context.Context, book string) ([]fax.BookGroup, error) {
	if o.on.BookGroups != nil {
		return o.on.BookGroups(ctx, book)
	}
	return o.absent.BookGroups(ctx, book)
}

func (o *fakeDesk) Books(ctx context.Context) ([]fax.AddressBook, error) {
	return o.on.Books(ctx)
}

func (o *fakeDesk) Calls(ctx context.Context, f calls.Filter) (calls.List, error) {
	if o.on.Calls != nil {
		return o.on.Calls(ctx, f)
	}
	return o.absent.Calls(ctx, f)
}

func (o *fakeDesk) ClusterSettings(ctx context.Context) ([]fax.ClusterSetting, error) {
	return o.on.ClusterSettings(ctx)
}

func (o *fakeDesk) Colleagues(ctx context.Context) ([]fax.Colleague, error) {
	if o.on.Colleagues != nil {
		return o.on.Colleagues(ctx)
	}
	return o.absent.Colleagues(ctx)
}

func (o *fakeDesk) Comment(ctx context.Context, faxID, id, text string) error {
	if o.on.Comment != nil {
		return o.on.Comment(ctx, faxID, id, text)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.said = append(o.said, fax.Comment{ID: id, By: "clerk", Text: text})
	return nil
}

func (o *fakeDesk) BatchComments(ctx context.Context, id string) (int, error) {
	if o.on.BatchComments != nil {
		return o.on.BatchComments(ctx, id)
	}
	return o.absent.BatchComments(ctx, id)
}

func (o *fakeDesk) Comments(ctx context.Context, id string) ([]fax.Comment, error) {
	if o.on.Comments != nil {
		return o.on.Comments(ctx, id)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.said), nil
}

func (o *fakeDesk) Conflicts(ctx context.Context) ([]fax.MergeConflict, error) {
	if o.on.Conflicts != nil {
		return o.on.Conflicts(ctx)
	}
	return o.absent.Conflicts(ctx)
}

func (o *fakeDesk) Counts(ctx context.Context) ([]fax.Count, error) {
	if o.on.Counts != nil {
		return o.on.Counts(ctx)
	}
	return []fax.Count{
		{Drawer: fax.Sent, Total: 1},
		{Drawer: fax.Received, Total: 1, Unseen: 1},
		{Department: "Ward <4>", Drawer: fax.Received},
	}, nil
}

func (o *fakeDesk) CoverPages(ctx context.Context) ([]fax.CoverPage, error) {
	if o.on.CoverPages != nil {
		return o.on.CoverPages(ctx)
	}
	return o.absent.CoverPages(ctx)
}

func (o *fakeDesk) Delete(ctx context.Context, id string, all bool) (fax.Deletion, error) {
	return o.on.Delete(ctx, id, all)
}

func (o *fakeDesk) Departments(ctx context.Context) ([]fax.Department, error) {
	return o.on.Departments(ctx)
}

func (o *fakeDesk) Direct(ctx context.Context, id string, to fax.State) (fax.Job, error) {
	return o.on.Direct(ctx, id, to)
}

func (o *fakeDesk) DiscardDraft(ctx context.Context, id string) error {
	if o.on.DiscardDraft != nil {
		return o.on.DiscardDraft(ctx, id)
	}
	return o.absent.DiscardDraft(ctx, id)
}

func (o *fakeDesk) DismissConflict(ctx context.Context, id string) error {
	if o.on.DismissConflict != nil {
		return o.on.DismissConflict(ctx, id)
	}
	return o.absent.DismissConflict(ctx, id)
}

func (o *fakeDesk) Downloaded(ctx context.Context, id string, pages []int) error {
	if o.on.Downloaded != nil {
		return o.on.Downloaded(ctx, id, pages)
	}
	return o.released().Downloaded(ctx, id, pages)
}

func (o *fakeDesk) Draft(ctx context.Context, id string) (fax.Draft, error) {
	if o.on.Draft != nil {
		return o.on.Draft(ctx, id)
	}
	return o.absent.Draft(ctx, id)
}

func (o *fakeDesk) EditBook(ctx context.Context, book string, changes []fax.EntryChange) error {
	return o.on.EditBook(ctx, book, changes)
}

func (o *fakeDesk) EditBookGroup(ctx context.Context, book string, c fax.BookGroupChange) error {
	if o.on.EditBookGroup != nil {
		return o.on.EditBookGroup(ctx, book, c)
	}
	return o.absent.EditBookGroup(ctx, book, c)
}

func (o *fakeDesk) Entries(ctx context.Context, book, after string, limit int, only []string) ([]fax.Entry, error) {
	if o.on.Entries != nil {
		return o.on.Entries(ctx, book, after, limit, only)
	}
	var list []fax.Entry
	for _, f := range o.found {
		if f.Book == book {
			list = append(list, *f.Entry)
		}
	}
	return list, nil
}

func (o *fakeDesk) Find(ctx context.Context, words, book string, all bool, least fax.Likeness, limit int) ([]fax.Found, error) {
	if o.on.Find != nil {
		return o.on.Find(ctx, words, book, all, least, limit)
	}
	var found []fax.Found
	for _, f := range o.found {
		if all || f.Book == book {
			found = append(found, f)
		}
	}
	return found, nil
}

func (o *fakeDesk) FindJobs(ctx context.Context, f fax.JobFilter, words string) ([]fax.Job, error) {
	if o.on.FindJobs != nil {
		return o.on.FindJobs(ctx, f, words)
	}
	return []fax.Job{{ID: "j1", Number: "0302", State: fax.Queued}}, nil
}

func (o *fakeDesk) FullName(ctx context.Context, account string) (string, error) {
	if o.on.FullName != nil {
		return o.on.FullName(ctx, account)
	}
	return o.absent.FullName(ctx, account)
}

func (o *fakeDesk) HandOverWith(ctx context.Context, id, colleague string, r fax.TaskRequest) error {
	if o.on.HandOverWith != nil {
		return o.on.HandOverWith(ctx, id, colleague, r)
	}
	return o.absent.HandOverWith(ctx, id, colleague, r)
}

func (o *fakeDesk) HandedDrafts(ctx context.Context) ([]fax.Draft, error) {
	if o.on.HandedDrafts != nil {
		return o.on.HandedDrafts(ctx)
	}
	return o.absent.HandedDrafts(ctx)
}

func (o *fakeDesk) History(ctx context.Context, id string) ([]fax.Activity, error) {
	if o.on.History != nil {
		return o.on.History(ctx, id)
	}
	return o.absent.History(ctx, id)
}

func (o *fakeDesk) Job(ctx context.Context, id string) (fax.Job, error) {
	if o.on.Job != nil {
		return o.on.Job(ctx, id)
	}
	return fax.Job{}, fax.Errorf(fax.NotFound, "there is no job %q", id)
}

func (o *fakeDesk) Listed(ctx context.Context, ids []string) error {
	if o.on.Listed != nil {
		return o.on.Listed(ctx, ids)
	}
	return o.absent.Listed(ctx, ids)
}

func (o *fakeDesk) LookUpFax(ctx context.Context, id string) (*fax.ReceivedFax, *fax.Job, error) {
	if o.on.LookUpFax != nil {
		return o.on.LookUpFax(ctx, id)
	}
	return o.absent.LookUpFax(ctx, id)
}

func (o *fakeDesk) MayWithdraw(ctx context.Context, id string, accounts, departments []string) bool {
	if o.on.MayWithdraw != nil {
		return o.on.MayWithdraw(ctx, id, accounts, departments)
	}
	return o.absent.MayWithdraw(ctx, id, accounts, departments)
}

func (o *fakeDesk) Offboard(ctx context.Context, name string, plan fax.Offboarding) ([]fax.ReferenceList, error) {
	if o.on.Offboard != nil {
		return o.on.Offboard(ctx, name, plan)
	}
	return o.absent.Offboard(ctx, name, plan)
}

func (o *fakeDesk) OpenReading(ctx context.Context, id string) (fax.ReadingState, *fax.Reading, error) {
	if o.on.OpenReading != nil {
		return o.on.OpenReading(ctx, id)
	}
	return o.absent.OpenReading(ctx, id)
}

func (o *fakeDesk) PersonName(ctx context.Context, account string) string {
	if o.on.PersonName != nil {
		return o.on.PersonName(ctx, account)
	}
	return o.absent.PersonName(ctx, account)
}

func (o *fakeDesk) PolicyRules(ctx context.Context) ([]fax.PolicyRule, error) {
	return o.on.PolicyRules(ctx)
}

func (o *fakeDesk) Preview(ctx context.Context, order fax.Order) (fax.Document, []string, openFunc, error) {
	return o.on.Preview(ctx, order)
}

func (o *fakeDesk) PreviewFax(ctx context.Context, order fax.Order) (fax.Preview, error) {
	return o.released().PreviewFax(ctx, order)
}

func (o *fakeDesk) PrintedInBrowser(ctx context.Context, id string, pages []int) error {
	if o.on.PrintedInBrowser != nil {
		return o.on.PrintedInBrowser(ctx, id, pages)
	}
	return o.released().PrintedInBrowser(ctx, id, pages)
}

func (o *fakeDesk) PutBook(ctx context.Context, name string, readers, editors []string) error {
	if o.on.PutBook != nil {
		return o.on.PutBook(ctx, name, readers, editors)
	}
	return o.absent.PutBook(ctx, name, readers, editors)
}

func (o *fakeDesk) PutCoverPage(ctx context.Context, p fax.CoverPage) error {
	if o.on.PutCoverPage != nil {
		return o.on.PutCoverPage(ctx, p)
	}
	return o.absent.PutCoverPage(ctx, p)
}

func (o *fakeDesk) Reading(ctx context.Context, id string) (*fax.Reading, error) {
	if o.on.Reading != nil {
		return o.on.Reading(ctx, id)
	}
	return o.absent.Reading(ctx, id)
}

func (o *fakeDesk) RecallDraft(ctx context.Context, id string) error {
	if o.on.RecallDraft != nil {
		return o.on.RecallDraft(ctx, id)
	}
	return o.absent.RecallDraft(ctx, id)
}

func (o *fakeDesk) ReceivedFax(ctx context.Context, id string) (fax.ReceivedFax, error) {
	if o.on.ReceivedFax != nil {
		return o.on.ReceivedFax(ctx, id)
	}
	return sampleFax(id)
}

func (o *fakeDesk) RecordCalls(ctx context.Context, p *calls.Plan) (calls.Recordings, error) {
	if o.on.RecordCalls != nil {
		return o.on.RecordCalls(ctx, p)
	}
	return o.absent.RecordCalls(ctx, p)
}

func (o *fakeDesk) Recording(ctx context.Context, callID string) (fax.Document, io.ReadCloser, error) {
	if o.on.Recording != nil {
		return o.on.Recording(ctx, callID)
	}
	return o.absent.Recording(ctx, callID)
}

func (o *fakeDesk) Recordings(ctx context.Context) (calls.Recordings, error) {
	if o.on.Recordings != nil {
		return o.on.Recordings(ctx)
	}
	return o.absent.Recordings(ctx)
}

func (o *fakeDesk) References(ctx context.Context, name string) ([]fax.ReferenceList, error) {
	if o.on.References != nil {
		return o.on.References(ctx, name)
	}
	return o.absent.References(ctx, name)
}

func (o *fakeDesk) Resend(ctx context.Context, id string, order fax.Order) (fax.Job, error) {
	if o.on.Resend != nil {
		return o.on.Resend(ctx, id, order)
	}
	order.Title = "as " + id
	o.ordered = append(o.ordered, order)
	return fax.Job{ID: order.ID}, nil
}

func (o *fakeDesk) ResolveNumber(ctx context.Context, typed, country string) (canonical, refusal string, err error) {
	if o.on.ResolveNumber != nil {
		return o.on.ResolveNumber(ctx, typed, country)
	}
	return o.absent.ResolveNumber(ctx, typed, country)
}

func (o *fakeDesk) RotatePages(ctx context.Context, id string, pages []int, degrees int) error {
	if o.on.RotatePages != nil {
		return o.on.RotatePages(ctx, id, pages, degrees)
	}
	return o.absent.RotatePages(ctx, id, pages, degrees)
}

func (o *fakeDesk) SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error) {
	if o.on.SearchFaxes != nil {
		return o.on.SearchFaxes(ctx, q)
	}
	return o.released().SearchFaxes(ctx, q)
}

func (o *fakeDesk) SetClusterSetting(ctx context.Context, name, value string) error {
	return o.on.SetClusterSetting(ctx, name, value)
}

func (o *fakeDesk) SetLabels(ctx context.Context, id string, labels []string) error {
	if o.on.SetLabels != nil {
		return o.on.SetLabels(ctx, id, labels)
	}
	return o.absent.SetLabels(ctx, id, labels)
}

func (o *fakeDesk) SetTitle(ctx context.Context, id, title string) error {
	if o.on.SetTitle != nil {
		return o.on.SetTitle(ctx, id, title)
	}
	return o.absent.SetTitle(ctx, id, title)
}

func (o *fakeDesk) Sites(ctx context.Context) (fax.Sites, error) {
	if o.on.Sites != nil {
		return o.on.Sites(ctx)
	}
	return o.absent.Sites(ctx)
}

func (o *fakeDesk) Split(ctx context.Context, id, partID string, pages []int) error {
	if o.on.Split != nil {
		return o.on.Split(ctx, id, partID, pages)
	}
	return o.absent.Split(ctx, id, partID, pages)
}

func (o *fakeDesk) SubmitTold(ctx context.Context, order fax.Order, told func(done, of int)) (fax.Job, error) {
	if o.on.SubmitTold != nil {
		return o.on.SubmitTold(ctx, order, told)
	}
	o.ordered = append(o.ordered, order)
	return fax.Job{ID: order.ID}, nil
}

func (o *fakeDesk) TextIndexIncomplete(ctx context.Context) (bool, error) {
	if o.on.TextIndexIncomplete != nil {
		return o.on.TextIndexIncomplete(ctx)
	}
	return o.absent.TextIndexIncomplete(ctx)
}

func (o *fakeDesk) Unsend(ctx context.Context, id string, restore *fax.Draft) error {
	if o.on.Unsend != nil {
		return o.on.Unsend(ctx, id, restore)
	}
	return o.absent.Unsend(ctx, id, restore)
}
