// Package extension declares the methods of the desk that the front ends use in addition to their
// exported Visit and Desk interfaces, whose method sets are released and cannot grow. Package node
// asserts that the desk has them all, so a changed signature does not compile.
package extension

import (
	"context"
	"io"
	"net/netip"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/activation"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// Visit lists further methods of desk.Visit, which documents them. After a change, run
// go generate.
type Visit interface {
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

	// Sending
	ResolveNumber(ctx context.Context, typed, country string) (canonical, refusal string, err error)
	NumberInCountry(ctx context.Context, typed, country string) (number, refusal string, err error)
	UploadedRecipients(ctx context.Context, uploadID string) ([]fax.Recipient, error)
	ImportFax(ctx context.Context, m fax.Import, uploadIDs []string) (id string, outcome fax.ImportOutcome, err error)
	DiscardUpload(ctx context.Context, id string) error
	ReleaseUpload(ctx context.Context, id string) error
	SubmitReply(ctx context.Context, faxID string, o fax.Order) (fax.Job, error)
	SendsFor(ctx context.Context, original string) ([]string, error)
	SendAnyway(ctx context.Context, id string) (fax.Job, error)
	Unsend(ctx context.Context, id string, restore *fax.Draft) error
	Drafts(ctx context.Context) ([]fax.Draft, error)
	Draft(ctx context.Context, id string) (fax.Draft, error)
	SaveDraft(ctx context.Context, d fax.Draft) error
	AutosaveDraft(ctx context.Context, d fax.Draft) error
	DiscardDraft(ctx context.Context, id string) error
	HandOverWith(ctx context.Context, draft, colleague string, r fax.TaskRequest) error
	ClaimReply(ctx context.Context, faxID string) (draftID string, err error)
	RecallDraft(ctx context.Context, id string) error
	HandedDrafts(ctx context.Context) ([]fax.Draft, error)
	InternalRecipient(ctx context.Context, id, name string) (fax.Colleague, error)
	CanCorrectCover(ctx context.Context, id string) (bool, error)
	Colleagues(ctx context.Context) ([]fax.Colleague, error)
	ColleaguesNamed(ctx context.Context, text string) ([]fax.Colleague, error)
	FindOwnNumbers(ctx context.Context, text string, limit int) ([]fax.Recipient, error)
	Replies(ctx context.Context, id string) ([]fax.Reply, error)
	Answers(ctx context.Context, id string) ([]fax.Answer, error)
	CoverPages(ctx context.Context) ([]fax.CoverPage, error)
	PreviewCoverPage(ctx context.Context, name, language string) ([]byte, error)
	PutCoverPage(ctx context.Context, p fax.CoverPage) error
	DropCoverPage(ctx context.Context, name string) error
	PreviewFax(ctx context.Context, o fax.Order) (fax.Preview, error)
	PreviewMarks(ctx context.Context, o fax.Order) (fax.Preview, error)
	LongCall(ctx context.Context, o fax.Order, previewed fax.Document) (*fax.LongCall, error)
	Signature(ctx context.Context) ([]byte, error)
	SetSignature(ctx context.Context, uploadID string) error
	PrinterSecret(ctx context.Context, replace bool) (string, error)

	// Stored faxes
	SealText(text string) (string, error)
	OpenText(sealed string) (string, error)
	Caption(ctx context.Context, id string) fax.Snippet
	Await(ctx context.Context, seq uint64)
	LookUpFax(ctx context.Context, id string) (*fax.ReceivedFax, *fax.Job, error)
	CountInbox(ctx context.Context) (fax.InboxCount, error)
	InboxVersion(ctx context.Context) (uint64, error)
	TaskFilters(ctx context.Context, waiting bool) (fax.TaskFilters, error)
	Work(ctx context.Context, list fax.List, id, since string) (fax.Work, error)
	Act(ctx context.Context, r fax.TaskRequest) error
	Forecast(ctx context.Context, r fax.TaskRequest) (fax.Forecast, error)
	File(ctx context.Context, r fax.FilingRequest) ([]fax.Filing, error)
	Filings(ctx context.Context, id string) ([]fax.Filing, error)
	UsableDestinations(ctx context.Context) ([]fax.FilingDestination, error)
	SuggestFields(ctx context.Context, id, destination string) ([]fax.FieldSuggestion, fax.ReadingState, error)
	Candidates(ctx context.Context, id, destination string) (fax.FoundPeople, error)
	Evidence(ctx context.Context, id, destination string, wait time.Duration) (evidence.Fax, error)
	SearchPeople(ctx context.Context, id, destination, search string) (fax.FoundPeople, error)
	CheckVersion(ctx context.Context, id, version string) error
	BatchComments(ctx context.Context, id string) (int, error)
	TriageIn(ctx context.Context, list fax.List, action fax.Action, ids []string) ([]fax.Triaged, error)
	OfferedIn(ctx context.Context, list fax.List, id string) []fax.Action
	MayWithdraw(ctx context.Context, id string, accounts, departments []string) bool
	Assignees(ctx context.Context, id, text string, limit int) ([]string, error)
	LeaveOf(ctx context.Context, colleague string) (fax.Deputy, error)
	AssigneeName(ctx context.Context, id, name string) (string, error)
	PassOn(ctx context.Context, id, from, to string) error
	PassesFrom(ctx context.Context, id string) (from []string, only bool)
	Deputy(ctx context.Context) (fax.Deputy, error)
	SetDeputy(ctx context.Context, d fax.Deputy) error
	AssignPages(ctx context.Context, id, partID string, pages []int, accounts, departments []string) error
	FaxRotation(ctx context.Context, id string) (fax.Rotation, error)
	Reading(ctx context.Context, id string) (*fax.Reading, error)
	OpenReading(ctx context.Context, id string) (fax.ReadingState, *fax.Reading, error)
	ReadExisting(ctx context.Context) error
	ReadingProgress(ctx context.Context) (fax.ReadingProgress, error)
	TextIndexIncomplete(ctx context.Context) (bool, error)
	AwaitingReading(ctx context.Context) (int, error)
	SetTitle(ctx context.Context, id, title string) error
	SetLabels(ctx context.Context, id string, labels []string) error
	Listed(ctx context.Context, ids []string) error
	Downloaded(ctx context.Context, id string, pages []int) error
	PrintedInBrowser(ctx context.Context, id string, pages []int) error
	Disclosures(ctx context.Context, q disclosure.Query) (disclosure.Report, error)
	RetentionHold(ctx context.Context, id string) (*fax.RetentionHold, error)
	Reminder(ctx context.Context) (fax.Reminder, error)
	DismissReminder(ctx context.Context) error
	Conflicts(ctx context.Context) ([]fax.MergeConflict, error)
	DismissConflict(ctx context.Context, id string) error

	// Address books
	Resolve(ctx context.Context, name string) ([]fax.Recipient, error)
	PutBook(ctx context.Context, name string, readers, editors []string) error
	DropBook(ctx context.Context, name string) error
	BookGroups(ctx context.Context, book string) ([]fax.BookGroup, error)
	BookGroup(ctx context.Context, book, id string) (fax.BookGroup, error)
	EditBookGroup(ctx context.Context, book string, c fax.BookGroupChange) error
	FlushRoaming(ctx context.Context)

	// Accounts
	Account() (fax.Account, error)
	FullName(ctx context.Context, account string) (string, error)
	PersonName(ctx context.Context, account string) string
	OpenPDF(ctx context.Context, id string) (fax.Document, io.ReadCloser, error)
	AddPerson(ctx context.Context, a fax.NewAccount) error
	SetHelpdesk(ctx context.Context, account string, departments []string) error
	DeputyOf(ctx context.Context, account string) (d fax.Deputy, covers bool, err error)
	EmptiedByLeave(ctx context.Context, account string) ([]string, error)
	SetDeputyOf(ctx context.Context, account string, d fax.Deputy) error
	AccountsWithoutDefault(ctx context.Context) ([]string, error)
	DefaultDepartment(ctx context.Context, account string) (string, error)
	SetDefaultDepartment(ctx context.Context, account, department string) error
	SetFullName(ctx context.Context, account, fullName string) error
	AddAccountWithTemporaryPassword(ctx context.Context, name, password string, rights fax.Rights) error
	Unlock(ctx context.Context, name string) error
	BlockAccount(ctx context.Context, name string, blocked bool) error
	References(ctx context.Context, name string) ([]fax.ReferenceList, error)
	Dependents(ctx context.Context, kind fax.ObjectKind, name string) ([]fax.ReferenceList, error)
	Offboard(ctx context.Context, name string, plan fax.Offboarding) ([]fax.ReferenceList, error)
	PasswordRules(ctx context.Context) (fax.PasswordRules, error)
	SetPasswordRules(ctx context.Context, r fax.PasswordRules) error
	APITokens(ctx context.Context, account string) ([]fax.APIToken, error)
	NewAPIToken(ctx context.Context, t fax.APIToken) (secret string, err error)
	DropAPIToken(ctx context.Context, account, name string) error
	Applications(ctx context.Context) ([]fax.Application, error)
	PutApplication(ctx context.Context, c fax.ApplicationChange) (fax.ApplicationSecrets, error)
	NewApplicationToken(ctx context.Context, application, name string, expires fax.Millis) (string, error)

	// Lines and configuration
	Calls(ctx context.Context, f calls.Filter) (calls.List, error)
	Trunks(ctx context.Context) ([]trunkstate.Trunk, error)
	ProveLine(ctx context.Context, name, outside string) (string, error)
	LineProofs(ctx context.Context) ([]calls.Proof, error)
	Backups(ctx context.Context) ([]fax.NodeBackups, error)
	ActivationPlan(ctx context.Context) (activation.Plan, error)
	Activate(ctx context.Context) error
	RecordCalls(ctx context.Context, p *calls.Plan) (calls.Recordings, error)
	Recordings(ctx context.Context) (calls.Recordings, error)
	Recording(ctx context.Context, callID string) (fax.Document, io.ReadCloser, error)
	TestSettings(ctx context.Context, t fax.SettingsTest) (fax.SettingsTestResult, error)
	TestAndChangeSettings(ctx context.Context, t fax.SettingsTest, scope fax.SettingScope, edits []fax.SettingEdit) (fax.SettingsTestResult, fax.SettingsChange, error)
	Sites(ctx context.Context) (fax.Sites, error)
	SurveySites(ctx context.Context) ([]sitestate.Site, error)
	RenameSite(ctx context.Context, site, name string) error
	RemoveSite(ctx context.Context, name string) error
	RemoveNode(ctx context.Context, node string, force bool) error
	Secrets(ctx context.Context) ([]fax.SecretName, error)
	MovePlanRule(ctx context.Context, name string, place int) error
	Station(ctx context.Context, number string, forget bool) ([]string, error)
	FolderNames(ctx context.Context) ([]string, error)
	FilingDestinations(ctx context.Context) ([]fax.FilingDestination, error)
	PutFilingDestination(ctx context.Context, c fax.FilingDestinationChange) (secret string, err error)
	DropFilingDestination(ctx context.Context, name string) error
	TestFilingDestination(ctx context.Context, name string, fields map[string]string) (fax.Delivery, error)
	FilingLookups(ctx context.Context) ([]fax.FilingLookup, error)
	PutFilingLookup(ctx context.Context, c fax.FilingLookupChange) error
	TestFilingLookup(ctx context.Context, name, search string) (fax.LookupTest, error)
	SetDestinationHeader(ctx context.Context, name, header string) error
	EditDestination(ctx context.Context, name string, e fax.DestinationEdit) error
	RotateSecret(ctx context.Context, name string) (secret string, err error)
	ActivityHeadBetween(ctx context.Context, after, before uint64) (fax.ActivityHead, error)
	ReplaceDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error
	NodeSettings(ctx context.Context, scope fax.SettingScope) ([]fax.NodeSetting, error)
	StoredSettings(ctx context.Context) ([]fax.StoredSetting, error)
	ChangeSettings(ctx context.Context, edits []fax.SettingEdit) (fax.SettingsChange, error)
	SettingsHistory(ctx context.Context) ([]fax.SettingsChange, error)
	UndoSettings(ctx context.Context, id uint64) (fax.SettingsChange, error)
	PreviewConfiguration(ctx context.Context, file []byte, prune bool) ([]fax.ConfigurationChange, error)
}

// The front ends have released these parts as optional interfaces; see Fallback.
type (
	accountLinks interface {
		PreviewLink(ctx context.Context, account, login string) (fax.AccountLink, error)
		LinkAccount(ctx context.Context, link fax.AccountLink) error
		UnlinkAccount(ctx context.Context, account string) error
	}
	alarms interface {
		Alarms(ctx context.Context) ([]fax.Alarm, error)
		AcknowledgeAlarm(ctx context.Context, id string) error
	}
	deliveryQueue interface {
		FindDeliveries(ctx context.Context, filter fax.DeliveryFilter) ([]fax.Delivery, error)
		RepeatDelivery(ctx context.Context, id string, target fax.Target) error
		CancelDelivery(ctx context.Context, id string) error
	}
	drainer interface {
		Drain(ctx context.Context, d fax.Drain) error
	}
	mail interface {
		MailAccounts(ctx context.Context) ([]fax.MailAccount, error)
		PutMailAccount(ctx context.Context, m fax.MailAccount) error
	}
	pages interface {
		RotatePages(ctx context.Context, id string, pages []int, degrees int) error
		Split(ctx context.Context, id, partID string, pages []int) error
		History(ctx context.Context, id string) ([]fax.Activity, error)
	}
	retention interface {
		RetentionRules(ctx context.Context) ([]fax.RetentionRule, error)
		SetRetention(ctx context.Context, c fax.RetentionChange) error
		PreviewRetention(ctx context.Context, change *fax.RetentionChange) (fax.RetentionPreview, error)
		RetentionHolds(ctx context.Context) ([]fax.RetentionHold, error)
		PutRetentionHold(ctx context.Context, id, why string) error
		DropRetentionHold(ctx context.Context, id string) error
	}
	routing interface {
		TrunkLessons(ctx context.Context) ([]fax.TrunkLesson, error)
		OwnNumbers(ctx context.Context) ([]fax.OwnNumber, error)
		NumberOwners(ctx context.Context) ([]fax.NumberOwner, error)
		FreeNumbers(ctx context.Context, o fax.NumberOwner) ([]string, error)
		GiveNumber(ctx context.Context, o fax.NumberOwner) error
		ReleaseNumber(ctx context.Context, number, account string) error
		RoutingRules(ctx context.Context) ([]fax.RoutingRule, error)
		PutRoutingRule(ctx context.Context, rule fax.RoutingRule) error
		MoveRoutingRule(ctx context.Context, name string, place int) error
		DropRoutingRule(ctx context.Context, name string) error
		TestRouting(ctx context.Context, call fax.RoutingCall) (fax.RoutingTest, error)
		RestoreJunk(ctx context.Context, id string) error
	}
	secondFactor interface {
		RemoveTOTP(ctx context.Context, name, code string) error
	}
	triage interface {
		SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error)
		Triage(ctx context.Context, action fax.Action, ids []string) ([]fax.Triaged, error)
	}
)

// Sealer is the part of desk.Desk that encrypts the state of a sign-in with several steps, so
// that the browser can carry that state to any node.
type Sealer interface {
	Seal(purpose string, state any) (string, error)
	Unseal(purpose, sealed string, state any) error
}

// SingleSignOn is the part of desk.Desk that signs browsers in at an identity provider.
type SingleSignOn interface {
	SignOnLabel() (label string, offered bool)
	StartSignOn(ctx context.Context, redirectURL string, forceLogin bool, remote netip.AddrPort) (authURL, state, ticket string, err error)
}
