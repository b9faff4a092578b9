package extension

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Fallback completes a session of another program, which implements only a front end's released
// interfaces. Its methods are nested deeply enough that the session's own take precedence when a
// struct embeds both.
type Fallback struct {
	accountLinks
	alarms
	deliveryQueue
	drainer
	mail
	pages
	retention
	routing
	secondFactor
	triage
	rest
}

type rest struct{ Unsupported }

// FallbackFor returns a Fallback with the optional interfaces that session implements.
func FallbackFor(session any) Fallback {
	return Fallback{part[accountLinks](session), part[alarms](session), part[deliveryQueue](session), part[drainer](session), part[mail](session),
		part[pages](session), part[retention](session), part[routing](session), part[secondFactor](session), part[triage](session), rest{}}
}

func part[P any](session any) P {
	if p, ok := session.(P); ok {
		return p
	}
	return any(Unsupported{}).(P)
}

// TriageIn supports only the default list.
func (f Fallback) TriageIn(ctx context.Context, list fax.List, action fax.Action, ids []string) ([]fax.Triaged, error) {
	if list != "" {
		return nil, errMissing
	}
	return f.Triage(ctx, action, ids)
}

// Unsupported is a Visit without any of the features.
type Unsupported struct{}

var _ Visit = Unsupported{}

var errMissing = fax.Errorf(fax.Unsupported, "this server does not support the operation")

type ctx = context.Context

// Await waits for a second, so that its caller polls.
func (Unsupported) Await(ctx context.Context, _ uint64) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Second):
	}
}

// Ordinary requests call the following methods in passing, so they find nothing instead of failing.

func (Unsupported) LongCall(ctx, fax.Order, fax.Document) (*fax.LongCall, error) {
	return nil, nil
}
func (Unsupported) History(ctx, string) ([]fax.Activity, error)               { return nil, nil }
func (Unsupported) Listed(ctx, []string) error                                { return nil }
func (Unsupported) RoutingRules(ctx) ([]fax.RoutingRule, error)               { return nil, nil }
func (Unsupported) Drafts(ctx) ([]fax.Draft, error)                           { return nil, nil }
func (Unsupported) HandedDrafts(ctx) ([]fax.Draft, error)                     { return nil, nil }
func (Unsupported) TaskFilters(ctx, bool) (fax.TaskFilters, error)            { return fax.TaskFilters{}, nil }
func (Unsupported) Forecast(ctx, fax.TaskRequest) (fax.Forecast, error)       { return fax.Forecast{}, nil }
func (Unsupported) EmptiedByLeave(ctx, string) ([]string, error)              { return nil, nil }
func (Unsupported) CountInbox(ctx) (fax.InboxCount, error)                    { return fax.InboxCount{}, nil }
func (Unsupported) Replies(ctx, string) ([]fax.Reply, error)                  { return nil, nil }
func (Unsupported) DiscardDraft(ctx, string) error                            { return nil }
func (Unsupported) LookUpFax(ctx, string) (*fax.ReceivedFax, *fax.Job, error) { return nil, nil, nil }
func (Unsupported) OfferedIn(ctx, fax.List, string) []fax.Action              { return nil }
func (Unsupported) MayWithdraw(ctx, string, []string, []string) bool          { return false }
func (Unsupported) Assignees(ctx, string, string, int) ([]string, error)      { return nil, nil }
func (Unsupported) PassesFrom(ctx, string) ([]string, bool)                   { return nil, false }
func (Unsupported) FaxRotation(ctx, string) (fax.Rotation, error)             { return fax.Rotation{}, nil }
func (Unsupported) Conflicts(ctx) ([]fax.MergeConflict, error)                { return nil, nil }
func (Unsupported) Answers(ctx, string) ([]fax.Answer, error)                 { return nil, nil }
func (Unsupported) CoverPages(ctx) ([]fax.CoverPage, error)                   { return nil, nil }
func (Unsupported) PersonName(ctx, string) string                             { return "" }
func (Unsupported) Caption(ctx, string) fax.Snippet                           { return fax.Snippet{} }
func (Unsupported) FlushRoaming(ctx)                                          {}
func (Unsupported) Account() (fax.Account, error)                             { return fax.Account{}, nil }
func (Unsupported) AssigneeName(ctx, string, string) (string, error) {
	return "", fax.Errorf(fax.NotFound, "there is no such account or department")
}

// The remaining methods fail.
//go:generate go run generate.go
