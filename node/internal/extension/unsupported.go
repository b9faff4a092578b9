package extension

import (
	"context"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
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
func (Unsupported) RoutingRules(ctx) ([]fax.RoutingRule, error)               { return nil, nil }
func (Unsupported) Drafts(ctx) ([]fax.Draft, error)                           { return nil, nil }
func (Unsupported) DiscardDraft(ctx, string) error                            { return nil }
func (Unsupported) LookUpFax(ctx, string) (*fax.ReceivedFax, *fax.Job, error) { return nil, nil, nil }
func (Unsupported) OfferedIn(ctx, fax.List, string) []fax.Action              { return nil }
func (Unsupported) MayWithdraw(ctx, string, []string, []string) bool          { return false }
func (Unsupported) Assignees(ctx, string, string, int) ([]string, error)      { return nil, nil }
func (Unsupported) FaxRotation(ctx, string) (fax.Rotation, error)             { return fax.Rotation{}, nil }
func (Unsupported) Conflicts(ctx) ([]fax.MergeConflict, error)                { return nil, nil }
func (Unsupported) Answers(ctx, string) ([]fax.Answer, error)                 { return nil, nil }
func (Unsupported) CoverPages(ctx) ([]fax.CoverPage, error)                   { return nil, nil }
func (Unsupported) FlushRoaming(ctx)                                          {}
func (Unsupported) Account() (fax.Account, error)                             { return fax.Account{}, nil }
func (Unsupported) AssigneeName(ctx, string, string) (string, error) {
	return "", fax.Errorf(fax.NotFound, "there is no such account or department")
}

// The remaining methods fail.

func (Unsupported) LinkAccount(ctx, fax.AccountLink) error                  { return errMissing }
func (Unsupported) UnlinkAccount(ctx, string) error                         { return errMissing }
func (Unsupported) Alarms(ctx) ([]fax.Alarm, error)                         { return nil, errMissing }
func (Unsupported) AcknowledgeAlarm(ctx, string) error                      { return errMissing }
func (Unsupported) RepeatDelivery(ctx, string, fax.Target) error            { return errMissing }
func (Unsupported) CancelDelivery(ctx, string) error                        { return errMissing }
func (Unsupported) Drain(ctx, fax.Drain) error                              { return errMissing }
func (Unsupported) MailAccounts(ctx) ([]fax.MailAccount, error)             { return nil, errMissing }
func (Unsupported) PutMailAccount(ctx, fax.MailAccount) error               { return errMissing }
func (Unsupported) RotatePages(ctx, string, []int, int) error               { return errMissing }
func (Unsupported) Split(ctx, string, string, []int) error                  { return errMissing }
func (Unsupported) RetentionRules(ctx) ([]fax.RetentionRule, error)         { return nil, errMissing }
func (Unsupported) SetRetention(ctx, fax.RetentionChange) error             { return errMissing }
func (Unsupported) RetentionHolds(ctx) ([]fax.RetentionHold, error)         { return nil, errMissing }
func (Unsupported) PutRetentionHold(ctx, string, string) error              { return errMissing }
func (Unsupported) DropRetentionHold(ctx, string) error                     { return errMissing }
func (Unsupported) PutRoutingRule(ctx, fax.RoutingRule) error               { return errMissing }
func (Unsupported) MoveRoutingRule(ctx, string, int) error                  { return errMissing }
func (Unsupported) DropRoutingRule(ctx, string) error                       { return errMissing }
func (Unsupported) RestoreJunk(ctx, string) error                           { return errMissing }
func (Unsupported) RemoveTOTP(ctx, string, string) error                    { return errMissing }
func (Unsupported) SearchFaxes(ctx, fax.Query) ([]fax.Item, error)          { return nil, errMissing }
func (Unsupported) Triage(ctx, fax.Action, []string) ([]fax.Triaged, error) { return nil, errMissing }
func (Unsupported) UploadedRecipients(ctx, string) ([]fax.Recipient, error) { return nil, errMissing }
func (Unsupported) DiscardUpload(ctx, string) error                         { return errMissing }
func (Unsupported) ReleaseUpload(ctx, string) error                         { return errMissing }
func (Unsupported) SendAnyway(ctx, string) (fax.Job, error)                 { return fax.Job{}, errMissing }
func (Unsupported) Unsend(ctx, string, *fax.Draft) error                    { return errMissing }
func (Unsupported) Draft(ctx, string) (fax.Draft, error)                    { return fax.Draft{}, errMissing }
func (Unsupported) SaveDraft(ctx, fax.Draft) error                          { return errMissing }
func (Unsupported) PreviewCoverPage(ctx, string, string) ([]byte, error)    { return nil, errMissing }
func (Unsupported) PutCoverPage(ctx, fax.CoverPage) error                   { return errMissing }
func (Unsupported) DropCoverPage(ctx, string) error                         { return errMissing }
func (Unsupported) PreviewMarks(ctx, fax.Order) (fax.Preview, error) {
	return fax.Preview{}, errMissing
}
func (Unsupported) Signature(ctx) ([]byte, error)                         { return nil, errMissing }
func (Unsupported) SetSignature(ctx, string) error                        { return errMissing }
func (Unsupported) PrinterSecret(ctx, bool) (string, error)               { return "", errMissing }
func (Unsupported) SetLabels(ctx, string, []string) error                 { return errMissing }
func (Unsupported) FullName(ctx, string) (string, error)                  { return "", errMissing }
func (Unsupported) SetTitle(ctx, string, string) error                    { return errMissing }
func (Unsupported) Downloaded(ctx, string, []int) error                   { return errMissing }
func (Unsupported) PrintedInBrowser(ctx, string, []int) error             { return errMissing }
func (Unsupported) RetentionHold(ctx, string) (*fax.RetentionHold, error) { return nil, errMissing }
func (Unsupported) DismissConflict(ctx, string) error                     { return errMissing }
func (Unsupported) Resolve(ctx, string) ([]fax.Recipient, error)          { return nil, errMissing }
func (Unsupported) PutBook(ctx, string, []string, []string) error         { return errMissing }
func (Unsupported) DropBook(ctx, string) error                            { return errMissing }
func (Unsupported) BookGroups(ctx, string) ([]fax.BookGroup, error)       { return nil, errMissing }
func (Unsupported) EditBookGroup(ctx, string, fax.BookGroupChange) error  { return errMissing }
func (Unsupported) Unlock(ctx, string) error                              { return errMissing }
func (Unsupported) SetFullName(ctx, string, string) error                 { return errMissing }
func (Unsupported) BlockAccount(ctx, string, bool) error                  { return errMissing }
func (Unsupported) References(ctx, string) ([]fax.ReferenceList, error)   { return nil, errMissing }
func (Unsupported) SetPasswordRules(ctx, fax.PasswordRules) error         { return errMissing }
func (Unsupported) APITokens(ctx, string) ([]fax.APIToken, error)         { return nil, errMissing }
func (Unsupported) NewAPIToken(ctx, fax.APIToken) (string, error)         { return "", errMissing }
func (Unsupported) DropAPIToken(ctx, string, string) error                { return errMissing }
func (Unsupported) TestSettings(ctx, fax.SettingsTest) (fax.SettingsTestResult, error) {
	return fax.SettingsTestResult{}, errMissing
}
func (Unsupported) RecordCalls(ctx, *calls.Plan) (calls.Recordings, error) {
	return calls.Recordings{}, errMissing
}
func (Unsupported) Recordings(ctx) (calls.Recordings, error) { return calls.Recordings{}, errMissing }
func (Unsupported) Recording(ctx, string) (fax.Document, io.ReadCloser, error) {
	return fax.Document{}, nil, errMissing
}
func (Unsupported) Calls(ctx, calls.Filter) (calls.List, error) { return calls.List{}, errMissing }
func (Unsupported) MovePlanRule(ctx, string, int) error         { return errMissing }
func (Unsupported) Station(ctx, string, bool) ([]string, error) { return nil, errMissing }
func (Unsupported) RotateSecret(ctx, string) (string, error)    { return "", errMissing }
func (Unsupported) PreviewLink(ctx, string, string) (fax.AccountLink, error) {
	return fax.AccountLink{}, errMissing
}
func (Unsupported) FindDeliveries(ctx, fax.DeliveryFilter) ([]fax.Delivery, error) {
	return nil, errMissing
}
func (Unsupported) PreviewRetention(ctx, *fax.RetentionChange) (fax.RetentionPreview, error) {
	return fax.RetentionPreview{}, errMissing
}
func (Unsupported) Reading(ctx, string) (*fax.Reading, error) { return nil, errMissing }
func (Unsupported) TextIndexIncomplete(ctx) (bool, error)     { return false, errMissing }
func (Unsupported) ReadExisting(ctx) error                    { return errMissing }
func (Unsupported) OpenReading(ctx, string) (fax.ReadingState, *fax.Reading, error) {
	return "", nil, errMissing
}
func (Unsupported) ReadingProgress(ctx) (fax.ReadingProgress, error) {
	return fax.ReadingProgress{}, errMissing
}
func (Unsupported) TestRouting(ctx, fax.RoutingCall) (fax.RoutingTest, error) {
	return fax.RoutingTest{}, errMissing
}
func (Unsupported) ResolveNumber(ctx, string, string) (string, string, error) {
	return "", "", errMissing
}
func (Unsupported) NumberInCountry(ctx, string, string) (string, string, error) {
	return "", "", errMissing
}
func (Unsupported) SubmitReply(ctx, string, fax.Order) (fax.Job, error) { return fax.Job{}, errMissing }
func (Unsupported) TriageIn(ctx, fax.List, fax.Action, []string) ([]fax.Triaged, error) {
	return nil, errMissing
}
func (Unsupported) AssignPages(ctx, string, string, []int, []string, []string) error {
	return errMissing
}
func (Unsupported) BookGroup(ctx, string, string) (fax.BookGroup, error) {
	return fax.BookGroup{}, errMissing
}
func (Unsupported) AddAccountWithTemporaryPassword(ctx, string, string, fax.Rights) error {
	return errMissing
}
func (Unsupported) Offboard(ctx, string, fax.Offboarding) ([]fax.ReferenceList, error) {
	return nil, errMissing
}
func (Unsupported) PasswordRules(ctx) (fax.PasswordRules, error) {
	return fax.PasswordRules{}, errMissing
}
func (Unsupported) ActivityHeadBetween(ctx, uint64, uint64) (fax.ActivityHead, error) {
	return fax.ActivityHead{}, errMissing
}

func (Unsupported) ReplaceDepartment(ctx, string, fax.DepartmentEdit) error { return errMissing }

func (Unsupported) NodeSettings(ctx, fax.SettingScope) ([]fax.NodeSetting, error) {
	return nil, errMissing
}
func (Unsupported) StoredSettings(ctx) ([]fax.StoredSetting, error)   { return nil, errMissing }
func (Unsupported) SettingsHistory(ctx) ([]fax.SettingsChange, error) { return nil, errMissing }
func (Unsupported) ChangeSettings(ctx, []fax.SettingEdit) (fax.SettingsChange, error) {
	return fax.SettingsChange{}, errMissing
}
func (Unsupported) UndoSettings(ctx, uint64) (fax.SettingsChange, error) {
	return fax.SettingsChange{}, errMissing
}

func (Unsupported) PreviewConfiguration(ctx, []byte, bool) ([]fax.ConfigurationChange, error) {
	return nil, errMissing
}
