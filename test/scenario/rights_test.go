//go:build linux

package scenario

import (
	"encoding/hex"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// callers are the identities that send every command. The command table refers to them by
// letter.
var callers = []struct {
	letter string
	what   string
	rights fax.Rights
	scopes fax.Scopes // scopes of an administrator's API token; 0 for a password login
}{
	{"v", "visitor", 0, 0},
	{"i", "individual", fax.Individual, 0},
	{"r", "receiver", fax.IndividualReceived, 0},
	{"a", "assigner", fax.Individual | fax.MayAssign, 0},
	{"s", "overseer", fax.Individual | fax.MaySeeAll, 0},
	{"e", "editor", fax.Individual | fax.MayEditShared, 0},
	{"A", "administrator", fax.Administrator, 0},
	{"t", "script that looks", fax.Administrator, fax.ScopeStatus},
	{"S", "script that sends", fax.Administrator, fax.ScopeSend},
	{"T", "script that administers", fax.Administrator, fax.ScopeAdmin},
}

// request is a row of the command table: a request body and its expected result.
type request struct {
	body func(who string) any
	gets fax.Kind // for authorized callers; all others are rejected
}

// Results for authorized callers: success, or anything but a permission error.
const (
	answered  = fax.Kind(255)
	unrefused = fax.Kind(254)
)

// passwordUsers are the letters of the callers that log in with a password.
const passwordUsers = "viraseA"

// allowedOverrides lists the authorized callers of rows that differ from their command's
// description.
var allowedOverrides = map[string]string{
	wire.CmdJobs + " of all":                "sAt",
	wire.CmdSetPassword:                     "A",
	wire.CmdNewAPIToken:                     "iraseA",
	wire.CmdAPITokens + " of another":       "AT",
	wire.AskRemoveTOTP.Name + " of another": "A",
	wire.CmdDropAPIToken + " of another":    "AT",
	wire.CmdEdit + " of others":             "eA",
}

// allowedCallers returns the letters of the callers authorized for a row.
func allowedCallers(what string, c wire.About) (letters string) {
	if letters, other := allowedOverrides[what]; other {
		return letters
	}
	for _, a := range callers {
		rights := a.rights
		if a.letter == "v" {
			rights = fax.Individual
		}
		if rights.Has(c.Who.Rights) && (a.scopes == 0 || a.scopes&c.Who.Scopes != 0) {
			letters += a.letter
		}
	}
	return letters
}

func always(body any) func(string) any { return func(string) any { return body } }

// requests is the command table, keyed by command and an optional variant after a space.
// Created names end in the caller's letter, to be unique.
var requests = map[string]request{
	wire.CmdLogin:  {always(&wire.Login{Account: "admin", Password: adminPassword}), fax.Conflict},
	wire.CmdRenew:  {always(&wire.Renew{}), answered},
	wire.CmdUpload: {always(&wire.Upload{Size: 10}), answered},
	wire.CmdSubmit: {func(who string) any {
		return &wire.Submit{Order: fax.Order{ID: "order" + strings.ToLower(who), Upload: "none", Number: "123"}}
	}, fax.NotFound},
	wire.CmdSubmitOrder: {func(who string) any {
		order := fax.Order{ID: "several" + strings.ToLower(who), Upload: "none", Number: "123"}
		return &wire.SubmitOrder{Order: order, To: []fax.Recipient{{Number: "123"}, {Number: "124"}}}
	}, fax.NotFound},
	wire.AskInCountry.Name:    {always(&wire.Resolve{Numbers: []wire.ListedNumber{{Number: "123"}}}), answered},
	wire.CmdResolve:           {always(&wire.Resolve{Numbers: []wire.ListedNumber{{Number: "123"}}}), answered},
	wire.CmdDoubts:            {always(&wire.Numbers{Numbers: []string{"123"}}), answered},
	wire.CmdJobs:              {always(&wire.Jobs{}), answered},
	wire.CmdJobs + " of all":  {always(&wire.Jobs{Filter: fax.JobFilter{All: true}}), answered},
	wire.CmdJob:               {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.CmdDirect:            {always(&wire.Direct{ID: "nosuch", To: fax.Held}), fax.NotFound},
	wire.CmdResend:            {always(&wire.Resend{Fax: "nosuch", Order: fax.Order{ID: "again"}}), fax.NotFound},
	wire.CmdChangeJob:         {always(&wire.ChangeJob{Job: "nosuch"}), fax.NotFound},
	wire.AskFetchPDF.Name:     {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.CmdFetch:             {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.CmdReceipt:           {always(&wire.Receipt{Fax: "nosuch", Form: fax.ReceiptText}), fax.NotFound},
	wire.CmdInbox:             {always(&wire.Inbox{}), answered},
	wire.CmdAssign:            {always(&wire.Assign{ID: "nosuch", Accounts: []string{"target"}}), fax.NotFound},
	wire.AskPassOn.Name:       {always(&wire.PassOn{ID: "nosuch", To: "target"}), fax.NotFound},
	wire.CmdWithdraw:          {always(&wire.Assign{ID: "nosuch", Accounts: []string{"target"}}), fax.NotFound},
	wire.CmdDelete:            {always(&wire.Delete{ID: "nosuch"}), fax.NotFound},
	wire.CmdCounts:            {always(&wire.Done{}), answered},
	wire.AskSearchFaxes.Name:  {always(&wire.SearchFaxes{Query: fax.Query{Drawer: fax.Received}}), answered},
	wire.AskTriage.Name:       {always(&wire.Triage{Action: fax.ActionRead, IDs: []string{"nosuch"}}), answered},
	wire.AskMoveTask.Name:     {always(&wire.MoveTask{ID: "move", Fax: "nosuch", Action: fax.ActionAnswer}), fax.NotFound},
	wire.AskSignature.Name:    {always(&wire.Done{}), fax.NotFound},
	wire.AskSetSignature.Name: {always(&wire.SetSignature{Upload: "nosuch"}), fax.NotFound},
	wire.AskPreviewMarks.Name: {always(&wire.Submit{Order: fax.Order{ID: "preview", Number: "0301", Upload: "nosuch"}}), fax.NotFound},
	wire.AskSetTitle.Name:     {always(&wire.FaxTitle{Fax: "nosuch"}), fax.NotFound},
	wire.AskSetLabels.Name:    {always(&wire.FaxLabels{Fax: "nosuch"}), fax.NotFound},
	wire.AskReading.Name:      {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.AskRotatePages.Name:  {always(&wire.RotatePages{Fax: "nosuch"}), fax.NotFound},
	wire.AskSplit.Name:        {always(&wire.SplitFax{Fax: "nosuch", Part: "part"}), fax.NotFound},
	wire.AskHistory.Name:      {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.CmdMark:              {always(&wire.Mark{IDs: []string{"nosuch"}, Seen: true}), fax.NotFound},
	wire.CmdComment:           {always(&wire.Comment{Fax: "nosuch", ID: "comment", Text: "x"}), fax.NotFound},
	wire.CmdComments:          {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.CmdEvents:            {always(&wire.EventsAfter{Limit: 1}), answered},
	wire.CmdAck:               {always(&wire.Seqs{Seqs: []uint64{1}}), answered},
	wire.CmdCluster:           {always(&wire.Done{}), answered},
	wire.CmdAddAccount:        {func(who string) any { return &wire.AddAccount{Name: "made by " + who, Password: "a good password"} }, answered},
	wire.CmdDropAccount:       {always(&wire.ByName{Name: "no one"}), fax.NotFound},
	wire.CmdSetPassword:       {always(&wire.SetPassword{Name: "target", New: "a new password"}), answered},
	wire.CmdSetRights:         {always(&wire.SetRights{Name: "target", Rights: fax.Individual}), answered},
	wire.CmdAccounts:          {always(&wire.Done{}), answered},
	wire.CmdSessions:          {always(&wire.Done{}), answered},
	wire.CmdEndSessions:       {always(&wire.EndSessions{Who: "no one"}), fax.NotFound},
	wire.CmdMessage:           {always(&wire.Tell{To: []string{"no one"}, Text: "hello"}), fax.NotFound},
	wire.CmdDialRules:         {always(&wire.Done{}), answered},
	wire.CmdPutDialRule:       {always(&wire.PutDialRule{Rule: fax.DialRule{Prefix: "0999", Node: "north"}}), answered},
	wire.CmdDropDialRule:      {always(&wire.DropDialRule{Prefix: "0888"}), fax.NotFound},
	wire.CmdDialPlan:          {always(&wire.Done{}), answered},
	wire.CmdPutPlanRule:       {always(&wire.PutPlanRule{Rule: fax.PlanRule{Name: "abroad", Numbers: "00"}}), answered},
	wire.CmdMovePlanRule:      {always(&wire.MovePlanRule{Name: "none", Place: 1}), fax.NotFound},
	wire.CmdDropPlanRule:      {always(&wire.PlanRuleByName{Name: "none"}), fax.NotFound},
	wire.CmdTestNumber:        {always(&wire.TestNumber{Number: "0302"}), answered},
	wire.CmdDialogue:          {always(&wire.ByID{ID: "none"}), fax.NotFound},
	wire.AskRecordCalls.Name:  {always(&wire.RecordCalls{}), answered},
	wire.AskRecording.Name:    {always(&wire.ByID{ID: "nosuch"}), fax.NotFound},
	wire.AskCalls.Name:        {always(&wire.FindCalls{}), answered},
	wire.CmdStation:           {always(&wire.Station{Number: "0888"}), answered},
	wire.CmdBlockedNumbers:    {always(&wire.Done{}), answered},
	wire.CmdBlockNumber:       {always(&wire.BlockNumber{Number: "0900*"}), answered},
	wire.CmdUnblockNumber:     {always(&wire.UnblockNumber{Number: "0888"}), fax.NotFound},
	wire.AskPolicy.Name:       {always(&wire.Done{}), answered},
	wire.AskPutPolicy.Name:    {always(&wire.Policy{Rules: []fax.PolicyRule{{Key: "none"}}}), fax.NotFound},
	wire.CmdClusterSettings:   {always(&wire.Done{}), answered},
	wire.CmdPutClusterSetting: {always(&wire.PutClusterSetting{Name: "none"}), fax.NotFound},
	wire.CmdRoutes:            {always(&wire.Done{}), answered},
	wire.CmdPutRoute:          {always(&wire.PutRoute{Route: fax.Route{Number: "555", Accounts: []string{"target"}}}), answered},
	wire.CmdNewToken:          {always(&wire.NewToken{Uses: 1, Hours: 1}), answered},
	wire.CmdTokens:            {always(&wire.Done{}), answered},
	wire.CmdRevokeToken:       {always(&wire.RevokeToken{ID: "none"}), fax.NotFound},
	wire.CmdActivity:          {always(&wire.ActivityQuery{ActivityFilter: fax.ActivityFilter{Limit: 1}}), answered},
	wire.CmdActivityHead:      {always(&wire.ActivityAfter{}), answered},
	wire.CmdGroups:            {always(&wire.Done{}), answered},
	wire.CmdPutGroup: {func(who string) any {
		return &wire.PutGroup{Group: fax.Group{Name: "group of " + who, Rights: fax.Individual}, New: true}
	}, answered},
	wire.CmdDropGroup:                       {always(&wire.GroupByName{Name: "no group"}), fax.NotFound},
	wire.CmdSetGroups:                       {always(&wire.SetGroups{Name: "target"}), answered},
	wire.CmdDepartments:                     {always(&wire.Done{}), answered},
	wire.CmdPutDepartment:                   {func(who string) any { return &wire.PutDepartment{Name: "department of " + who, New: true} }, answered},
	wire.CmdDropDepartment:                  {always(&wire.DropDepartment{Name: "no department"}), fax.NotFound},
	wire.AskDependents.Name:                 {always(&wire.Object{Kind: fax.ObjectDepartment, Name: "no department"}), fax.NotFound},
	wire.CmdPasswordRules:                   {always(&wire.Done{}), answered},
	wire.CmdSetPasswordRules:                {always(&wire.PasswordRules{}), answered},
	wire.CmdResetPassword:                   {always(&wire.ResetPassword{Name: "target", New: "a new password"}), answered},
	wire.AskRemoveTOTP.Name + " of another": {always(&wire.RemoveTOTP{Name: "target"}), fax.Conflict},
	wire.AskRemoveTOTP.Name:                 {removeOwnTOTP, fax.Conflict},
	wire.AskDeviceSignOn.Name:               {always(&wire.Done{}), fax.Conflict},
	wire.AskPreviewLink.Name:                {always(&wire.AccountLink{Link: fax.AccountLink{Account: "target"}}), fax.NotFound},
	wire.AskLinkAccount.Name:                {always(&wire.AccountLink{Link: fax.AccountLink{Account: "target"}}), fax.NotFound},
	wire.AskUnlinkAccount.Name:              {always(&wire.ByName{Name: "target"}), fax.Conflict},
	wire.AskSetHelpdesk.Name:                {always(&wire.SetHelpdesk{Name: "nobody"}), fax.NotFound},
	wire.AskAddPerson.Name:                  {always(&wire.AddPerson{}), fax.Invalid},
	wire.AskSetFullName.Name:                {always(&wire.SetFullName{Name: "nobody"}), fax.NotFound},
	wire.AskBlockAccount.Name:               {always(&wire.ByName{Name: "nobody"}), fax.NotFound},
	wire.AskUnblockAccount.Name:             {always(&wire.ByName{Name: "target"}), answered},
	wire.AskReferences.Name:                 {always(&wire.ByName{Name: "target"}), answered},
	wire.AskOffboard.Name:                   {always(&wire.Offboard{Name: "nobody"}), fax.NotFound},
	wire.CmdUnlock:                          {always(&wire.ByName{Name: "target"}), answered},
	wire.CmdNewAPIToken:                     {always(&wire.NewAPIToken{Name: "mine", Scopes: fax.ScopeStatus}), answered},
	wire.CmdAPITokens:                       {always(&wire.APITokens{}), answered},
	wire.CmdAPITokens + " of another":       {always(&wire.APITokens{Account: "target"}), answered},
	wire.CmdDropAPIToken:                    {always(&wire.DropAPIToken{Name: "none"}), fax.NotFound},
	wire.CmdDropAPIToken + " of another":    {always(&wire.DropAPIToken{Account: "target", Name: "none"}), fax.NotFound},
	wire.CmdBooks:                           {always(&wire.Done{}), answered},
	wire.CmdEntries:                         {always(&wire.Entries{}), answered},
	wire.CmdFind:                            {always(&wire.Find{Words: "x", All: true}), answered},
	wire.CmdEdit:                            {always(&wire.Edit{Changes: []fax.EntryChange{{Now: &fax.Entry{ID: "entry", Name: "Somebody"}}}}), answered},
	wire.CmdEdit + " of others": {func(who string) any {
		return &wire.Edit{Book: "limited", Changes: []fax.EntryChange{{Now: &fax.Entry{ID: "entry" + strings.ToLower(who), Name: "Somebody"}}}}
	}, answered},
	wire.CmdBookGroups: {always(&wire.OfBook{}), answered},
	wire.CmdBookGroup:  {always(&wire.OfBook{ID: "none"}), fax.NotFound},
	wire.CmdEditBookGroup: {func(string) any {
		name := "group"
		return &wire.EditBookGroup{Change: fax.BookGroupChange{ID: "group", Name: &name}}
	}, answered},
	wire.CmdPutBook:    {func(who string) any { return &wire.PutBook{Name: "book of " + who} }, answered},
	wire.CmdDropBook:   {always(&wire.ByName{Name: "no book"}), fax.NotFound},
	wire.CmdProfile:    {always(&wire.Done{}), answered},
	wire.CmdSetProfile: {always(&wire.Profile{Settings: []fax.Setting{{Key: "x", Value: "y"}}}), answered},
	wire.CmdChanges:    {always(&wire.ChangesSince{}), answered},
	wire.CmdProbe:      {always(&wire.Probe{Node: "nowhere", Callback: fax.Callback{Port: 20_000, Fingerprint: strings.Repeat("0", 64)}}), fax.NotFound},
	wire.CmdShipped:    {always(&wire.Done{}), answered},
	wire.CmdLogout:     {always(&wire.Done{}), answered},

	wire.AskReport.Name:           {always(&wire.ReportQuery{ReportFilter: fax.ReportFilter{By: fax.ByLine}}), answered},
	wire.AskPutMailAccount.Name:   {always(&wire.PutMailAccount{Mail: fax.MailAccount{Account: "none"}}), fax.NotFound},
	wire.AskTestSettings.Name:     {always(&wire.TestSettings{Test: fax.SettingsTest{Topic: fax.TestMail, Node: "none"}}), fax.NotFound},
	wire.AskProveLine.Name:        {always(&wire.ProveLine{Name: "none"}), fax.NotFound},
	wire.AskDrain.Name:            {always(&wire.DrainLines{Drain: fax.Drain{Node: "none"}}), fax.NotFound},
	wire.AskFindDeliveries.Name:   {always(&wire.FindDeliveries{}), answered},
	wire.AskRepeatDelivery.Name:   {always(&wire.RepeatDelivery{ID: "none"}), fax.NotFound},
	wire.AskCancelDelivery.Name:   {always(&wire.CancelDelivery{ID: "none"}), fax.NotFound},
	wire.AskAnswers.Name:          {always(&wire.ByID{ID: "none"}), fax.NotFound},
	wire.AskCoverPages.Name:       {always(&wire.Done{}), answered},
	wire.AskPreviewCoverPage.Name: {always(&wire.CoverChoice{Name: "none"}), fax.NotFound},
	wire.AskPutCoverPage.Name:     {always(&wire.PutCoverPage{Page: fax.CoverPage{Name: "house", Departments: []string{"none"}}}), fax.NotFound},
	wire.AskDropCoverPage.Name:    {always(&wire.CoverChoice{Name: "none"}), fax.NotFound},
	wire.AskDismissConflict.Name:  {always(&wire.ByID{ID: "none"}), fax.NotFound},
	wire.AskAcknowledgeAlarm.Name: {always(&wire.ByID{ID: "none"}), fax.NotFound},
	wire.AskAddDestination.Name: {func(who string) any { // an unreachable address
		return &wire.AddDestination{Name: "made by " + who, Kind: fax.KindWebhook, Address: "http://127.0.0.1:9/", Events: []fax.EventKind{fax.EventSent}}
	}, answered},

	wire.AskRoutingRules.Name:     {always(&wire.Done{}), answered},
	wire.AskPutRoutingRule.Name:   {always(&wire.PutRoutingRule{Rule: fax.RoutingRule{Name: "none", Departments: []string{"none"}}}), fax.NotFound},
	wire.AskMoveRoutingRule.Name:  {always(&wire.MovePlanRule{Name: "none", Place: 1}), fax.NotFound},
	wire.AskDropRoutingRule.Name:  {always(&wire.PlanRuleByName{Name: "none"}), fax.NotFound},
	wire.AskReadExisting.Name:     {always(&wire.Done{}), fax.Conflict}, // no node reads
	wire.AskTestRouting.Name:      {always(&wire.TestRouting{}), answered},
	wire.AskRestoreJunk.Name:      {always(&wire.ByID{ID: "none"}), fax.NotFound},
	wire.AskRetentionRules.Name:   {always(&wire.Done{}), answered},
	wire.AskSetRetention.Name:     {always(&wire.SetRetention{Change: fax.RetentionChange{Department: "none", Days: 1}}), fax.NotFound},
	wire.AskImportFax.Name:        {always(&wire.ImportFax{Fax: fax.Import{Key: "1", Origin: "1", Drawer: fax.Received, At: 1}}), answered},
	wire.AskPreviewRetention.Name: {always(&wire.PreviewRetention{}), answered},

	wire.AskNodeSettings.Name:    {always(&wire.SettingScope{}), answered},
	wire.AskStoredSettings.Name:  {always(&wire.Done{}), answered},
	wire.AskSettingsHistory.Name: {always(&wire.Done{}), answered},
	wire.AskChangeSettings.Name:  {always(&wire.SettingEdits{Edits: []fax.SettingEdit{{Name: "NO.SUCH"}}}), fax.NotFound},
	wire.AskUndoSettings.Name:    {always(&wire.UndoSettings{ID: 999}), fax.NotFound},

	wire.AskPreviewConfiguration.Name: {always(&wire.PreviewConfiguration{File: []byte{3, 0}}), fax.Invalid}, // an empty file

	wire.AskFile.Name: {always(&wire.FileFax{Request: fax.FilingRequest{Fax: "none"}}), fax.NotFound},
	wire.AskPutFilingDestination.Name: {always(&wire.PutFilingDestination{Change: fax.FilingDestinationChange{
		FilingDestination: fax.FilingDestination{Name: "none", Kind: fax.KindHL7, Address: "127.0.0.1:9", Departments: []string{"none"}},
	}}), fax.NotFound},
	wire.AskPutFilingLookup.Name: {always(&wire.PutFilingLookup{Change: fax.FilingLookupChange{
		FilingLookup: fax.FilingLookup{Destination: "none"},
	}}), fax.NotFound},
	wire.AskTestFilingLookup.Name: {always(&wire.TestFilingLookup{Name: "none", Search: "Quinn"}), fax.NotFound},

	wire.AskRetentionHolds.Name:    {always(&wire.Done{}), answered},
	wire.AskPutRetentionHold.Name:  {always(&wire.PutRetentionHold{Fax: "none"}), fax.NotFound},
	wire.AskDropRetentionHold.Name: {always(&wire.ByID{ID: "none"}), fax.NotFound},
}

// allRequests returns requests plus, for every other command, the example message from
// clientlib/wire.
func allRequests(t *testing.T) map[string]request {
	t.Helper()
	all := maps.Clone(requests)
	for _, c := range wire.Commands() {
		if _, ok := all[c.Name]; ok {
			continue
		}
		dump, err := os.ReadFile(filepath.Join("..", "..", "clientlib", "wire", "testdata", "v1", strings.ToLower(c.Request)+".hex"))
		if err != nil {
			t.Fatal(err)
		}
		var data []byte
		for line := range strings.Lines(string(dump)) { // hex.Dump format
			part, err := hex.DecodeString(strings.ReplaceAll(line[10:58], " ", ""))
			if err != nil {
				t.Fatal(err)
			}
			data = append(data, part...)
		}
		all[c.Name] = request{always(msgpack.RawMessage(data)), unrefused}
	}
	return all
}

// TestRights sends every command as every kind of caller.
func TestRights(t *testing.T) {
	t.Parallel()
	requests := allRequests(t)
	l := newLab(t)
	l.env = []string{"NCFX_NETWORK_ALLOWAUTOACCOUNTCREATION=1"}
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	ctx, cancel := requestContext(t)
	defer cancel()
	if err := admin.AddAccount(ctx, "target", "a good password", fax.Individual); err != nil {
		t.Fatal(err)
	}
	if err := admin.PutBook(ctx, "limited", []string{"target"}, nil); err != nil {
		t.Fatal(err)
	}
	logins := map[string]wire.Login{}
	for _, a := range callers {
		login := wire.Login{Account: a.what, Password: "a good password"}
		if a.letter != "v" {
			if err := admin.AddAccount(ctx, a.what, login.Password, a.rights); err != nil {
				t.Fatal(err)
			}
		}
		if a.scopes != 0 {
			secret, err := north.login(t, a.what, login.Password).NewAPIToken(ctx, "script", a.scopes, 0)
			if err != nil {
				t.Fatal(err)
			}
			login = wire.Login{Token: secret}
		}
		logins[a.letter] = login
	}
	t.Run("all", func(t *testing.T) {
		for _, a := range callers {
			t.Run(a.what, func(t *testing.T) {
				t.Parallel()
				s := dialClient(t, ground.Address(t, "asker"), north.clientAddr)
				if _, err := s.login(t, logins[a.letter]); err != nil {
					t.Fatal(err)
				}
				for what, q := range requests {
					if what != wire.CmdLogout {
						s.checkRequest(t, a.letter, what, q)
					}
				}
				s.checkRequest(t, a.letter, wire.CmdLogout, requests[wire.CmdLogout])
			})
		}
		t.Run("nobody", func(t *testing.T) {
			t.Parallel()
			from := ground.Address(t, "asker")
			for what, q := range requests {
				command, _, _ := strings.Cut(what, " ")
				if command == wire.CmdLogin || command == wire.AskDeviceSignOn.Name {
					continue
				}
				s := dialClient(t, from, north.clientAddr)
				s.sendRequest(t, command, q.body("n"))
				expectError(t, what, s.readError(t), fax.BadLogin, "log in before")
				_ = s.Close()
			}
		})
	})
}

func removeOwnTOTP(letter string) any {
	request := &wire.RemoveTOTP{Name: "nobody"}
	for _, c := range callers {
		if c.letter == letter {
			request.Name = c.what
		}
	}
	return request
}

// rejectionKind returns the error kind expected for an unauthorized caller.
func rejectionKind(letter, what string) fax.Kind {
	switch {
	case what == wire.CmdEdit+" of others" && strings.Contains(passwordUsers, letter):
		return fax.NotFound // an unreadable address book appears not to exist
	case what == wire.CmdNewAPIToken && letter == "v":
		return fax.Conflict // nobody can change a visitor's account
	}
	return fax.NotAllowed
}

func describedAs(t *testing.T, command string) wire.About {
	t.Helper()
	i := slices.IndexFunc(wire.Commands(), func(c wire.About) bool { return c.Name == command })
	if i < 0 {
		t.Fatalf("there is no command %q", command)
	}
	return wire.Commands()[i]
}

// checkRequest sends a row's request and checks the response.
func (s *rawConn) checkRequest(t *testing.T, letter, what string, q request) {
	t.Helper()
	command, _, _ := strings.Cut(what, " ")
	id := s.sendRequest(t, command, q.body(letter))
	f := s.readFrame(t)
	want := q.gets
	if !strings.Contains(allowedCallers(what, describedAs(t, command)), letter) {
		want = rejectionKind(letter, what)
	}
	if want == unrefused {
		if f.Type == wire.ERR {
			if kind := fax.KindOf(failureIn(t, f)); kind == fax.NotAllowed || kind == fax.BadLogin || kind == fax.Invalid {
				t.Errorf("%s is answered with %v", what, failureIn(t, f))
			}
		}
	} else if want == answered {
		if f.Type != wire.RES {
			t.Errorf("%s is answered with %v", what, failureIn(t, f))
		}
	} else if f.Type != wire.ERR {
		t.Errorf("%s is answered with %s, want %s", what, f.Type, want)
	} else {
		expectError(t, what, failureIn(t, f), want)
	}
	for f.Type == wire.RES && f.Flags&wire.More != 0 {
		if command == wire.CmdUpload {
			if _, err := s.Write(frame(wire.CANCEL, id, nil)); err != nil {
				t.Fatal(err)
			}
			return
		}
		f = s.readFrame(t)
	}
}
