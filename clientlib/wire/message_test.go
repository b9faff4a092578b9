package wire

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var rewrite = flag.Bool("rewrite", false, "regenerate the golden files and docs/develop/protocol.md; review the diff")

var sum = strings.Repeat("0123456789abcdef", 4)

// messages returns an example of every message type with all fields set. It generates those
// that explicitExamples lacks.
func messages() []Message {
	all := explicitExamples()
	for _, c := range commands {
		for _, typ := range c.messages {
			if !slices.ContainsFunc(all, func(m Message) bool { return reflect.TypeOf(m).Elem() == typ }) {
				v := reflect.New(typ)
				fill(v.Elem())
				all = append(all, v.Interface().(Message))
			}
		}
	}
	return all
}

// fill sets every field to 1 or "1", which is valid as a number, name and ID. Messages that
// need other values belong in explicitExamples.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("1")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(1)
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(1)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{"1": "1"}))
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("msgpack") != "-" {
				fill(v.Field(i))
			}
		}
		switch cover := v.Addr().Interface().(type) {
		case *fax.CoverPage:
			cover.Language = "de"
		case *CoverChoice:
			cover.Language = "de"
		}
	}
}

// explicitExamples returns messages with realistic values.
func explicitExamples() []Message {
	doc := fax.Document{Hash: sum, Size: 12345, Pages: 2}
	attempt := &fax.Attempt{Number: 1, Node: "south", Line: "line1", Begun: 1700000000000, Until: 1700000060000, Ended: 1700000050000,
		Status: 20, Reason: "the line was busy", Remote: "+49 30 1", Details: "V.17 14400, ECM, MMR"}
	job := fax.Job{
		ID:          "00abc",
		Owner:       "reception",
		Number:      "+49 30 1234",
		Title:       "Grüße",
		Source:      doc,
		Fax:         doc,
		State:       fax.Sending,
		Submitted:   1700000000000,
		Home:        "north",
		NotBefore:   1700000001000,
		Confirmed:   1,
		Tries:       2,
		Last:        attempt,
		Updated:     1700000002000,
		Reason:      "busy",
		Asked:       []string{"south"},
		Waits:       "no line",
		Departments: []string{"wards"},
		Unseen:      true,
		Notes:       []string{"the text is a guess"},
		Cover:       &fax.Cover{Subject: "Referral"},
	}
	received := fax.ReceivedFax{ID: "00def", Node: "west", Line: "line2", Called: "300", Caller: "200", Name: "Court", Ring: "B", Remote: "NORTH", Fax: doc,
		At: 1700000003000, Status: 1, Reason: "the caller hung up", Details: "V.29 9600", BadRows: 3, Assigned: []string{"records"}, Departments: []string{"records"}, Unseen: true}
	event := fax.Event{Account: "reception", Seq: 7, Kind: fax.EventPage, Fax: "00abc", Node: "south", At: 1700000004000, Number: "300", Page: 1, Pages: 2, Text: "page 1 of 2", By: "admin"}
	node := fax.Node{Name: "north", PeerAddr: "10.0.0.1:7487", ClientAddr: "10.0.0.1:7488", Fingerprint: sum, Joined: 1700000000000}
	line := fax.LineState{Node: "north", Name: "line1", Number: "100", State: "sending", Job: "00abc", Kind: "class1", Since: 1700000000000}
	session := fax.Session{ID: "00ghi", Account: "reception", Rights: fax.Individual, Home: "north", Token: "t.o.k.e.n", Secret: "secret",
		Expires: 1700000000000, Last: 6, Nodes: []fax.Node{node}, Cluster: "cluster1", Authority: []byte("certificate"), Visitor: true}
	entry := fax.Entry{ID: "e1", Name: "Anna Müller", Given: "Anna", Family: "Müller", Company: "Court", Department: "Registry", Title: "Clerk",
		Numbers: []fax.Reachable{{Number: "+49 30 1234", Kind: fax.FaxNumber, Label: "ward", Preferred: true}}, Mails: []fax.Mail{{Address: "a@example.org", Label: "work"}},
		Categories: []string{"courts"}, Notes: "two\nlines", Favourite: true, UID: "urn:uuid:1", Kept: []string{"ADR:;;;;;;"}, Changed: 1700000000000}
	group := fax.BookGroup{ID: "g1", Name: "Courts", Notes: "all", Members: []fax.Member{{Entry: "e1", Number: "030"}}}
	name := "Courts"
	return []Message{
		&Request{Command: CmdJobs, Left: 5000, Seen: 7, Body: msgpack.RawMessage{0x80}},
		&Failure{fax.Error{Kind: fax.NotFound, Text: "there is no job \"00abc\""}},
		&Done{},
		&Progress{Offset: 65536, Durable: 1024},
		&Login{
			Account:   "Reception",
			Password:  "correct horse",
			New:       "battery staple",
			Token:     "t.o.k.e.n",
			Client:    "faxmesh/1",
			Callback:  &fax.Callback{Port: 1500, Fingerprint: sum},
			Authority: sum,
			Run:       "06fnm2jv1p3c0g9s",
			Origin:    "south",
			Locks:     []fax.PolicyRule{{Key: "send.cover", Value: "on", Locked: true}},
			Code:      "005924",
			Setup:     &fax.TOTPSetup{Secret: []byte("12345678901234567890"), Code: "279037"},
			Ticket:    "sealed",
			Holder:    []byte(strings.Repeat("h", 32)),
			Proof:     []byte(strings.Repeat("p", 64)),
		},
		&Renew{Authority: sum},
		&Session{Session: session},
		&Upload{Size: 12345, Hash: sum, Client: "00pqr"},
		&ItemList{[]fax.Item{{Received: &received}, {Job: &job}}},
		&Uploaded{ID: "00jkl", Offset: 1024},
		&Submit{
			Order: fax.Order{
				ID:        "00abc",
				Upload:    "00jkl",
				Number:    "+49 30 1234",
				Title:     "Grüße",
				NotBefore: 1700000001000,
				Again:     true,
				Tell:      true,
				Asked:     []string{"south"},
				Layout: &fax.Layout{
					Resolution: "fine",
					Paper:      "a4",
					Fit:        "crop",
					Margin:     5,
					Turn:       "90",
					Image:      "text",
					Pages:      "1-3,7",
					Charset:    "cp850",
				},
				More:     []string{"00jkm"},
				Effort:   &fax.Effort{Priority: fax.Urgent, Tries: 3},
				Password: "open sesame",
			},
			Progress: true,
		},
		&SubmitOrder{
			Order:    fax.Order{ID: "00abc", Upload: "00jkl", Number: "0302"},
			To:       []fax.Recipient{{Number: "0302", Name: "Anna Müller", Company: "Court"}, {Number: "0303"}},
			Progress: true,
			List:     "00mno",
		},
		&Jobs{Filter: fax.JobFilter{Drawer: fax.Pending, All: true, Limit: 10, Department: "records", After: &fax.Place{At: 1700000000000, ID: "00abc"}, Since: 1690000000000}},
		&ByID{ID: "00abc"},
		&Job{Job: job},
		&JobList{Jobs: []fax.Job{job, {ID: "00xyz"}}},
		&Direct{ID: "00abc", To: fax.Queued, Anyway: true},
		&Delete{ID: "00abc", All: true},
		&Deleted{fax.Deletion{ID: "00abc", All: true}},
		&Inbox{Junk: true, Limit: 10, Department: "records", After: &fax.Place{At: 1700000000000, ID: "00abc"}, Since: 1690000000000},
		&FaxList{Faxes: []fax.ReceivedFax{received}},
		&Document{Document: doc},
		&Preview{
			Document: doc,
			Notes:    []string{"an image was inverted"},
			Cover:    true,
			LongCall: &fax.LongCall{
				Seconds: 160,
				Shorter: &fax.ShorterCall{Option: "image", Value: "text", Seconds: 30, Cost: "shading is lost"},
			},
		},
		&Assign{ID: "00def", Accounts: []string{"records", "reception"}, Departments: []string{"wards"}},
		&EventsAfter{After: 6, Limit: 256},
		&Events{Events: []fax.Event{event}, Changed: &fax.Changed{Profile: true, Books: []string{"", "Office"}, Counts: []fax.Count{{Department: "wards", Drawer: fax.Received, Total: 3, Unseen: 1}}}},
		&Counts{Counts: []fax.Count{{All: true, Drawer: fax.Sent, Total: 300, Unseen: 2}}},
		&Mark{IDs: []string{"00abc"}, Seen: true},
		&Comment{Fax: "00def", ID: "00mno", Text: "call back"},
		&Comments{Comments: []fax.Comment{{ID: "00mno", By: "reception", At: 1700000000000, Text: "call back"}}},
		&Seqs{Seqs: []uint64{1, 2, 3000000}},
		&NodeList{Nodes: []fax.NodeStatus{{Node: node, Alive: true, Voter: true, Leader: true, Lines: []fax.LineState{line}, Disk: 71, Room: "ample"}}},
		&AddAccount{Name: "records", Password: "secret phrase", Rights: fax.Individual, Temporary: true},
		&ByName{Name: "records"},
		&SetPassword{Name: "records", Old: "secret phrase", New: "another phrase"},
		&SetRights{Name: "records", Rights: fax.Administrator},
		&Part{Parts: true, After: &fax.Place{At: 1700000000000, ID: "records"}},
		&AccountList{More: true, Accounts: []fax.Account{{Name: "records", Rights: fax.Individual, Visitor: true, Created: 1700000000000, Epoch: 3, Own: fax.MaySend, Groups: []string{"administrator"}}}},
		&PutGroup{Group: fax.Group{Name: "front desk", Rights: fax.Supervisor}, New: true},
		&GroupByName{Name: "front desk"},
		&SetGroups{Name: "records", Groups: []string{"supervisor", "front desk"}},
		&GroupList{Groups: []fax.Group{{Name: "supervisor", Rights: fax.Supervisor, Standing: true}}},
		&PutDepartment{Name: "records", New: true, Edit: fax.DepartmentEdit{Out: []string{"old"}, Members: []string{"reception"}, Supervisors: []string{"chief"},
			NotNumbers: []string{"1"}, Numbers: []string{"300"}, NotLines: []string{"north/1"}, Lines: []string{"south/2"}, Printer: new(string)}},
		&DropDepartment{Name: "records", Successor: "ward"},
		&Object{Kind: fax.ObjectDepartment, Name: "records"},
		&DepartmentList{Departments: []fax.Department{{Name: "records", Members: []string{"reception", "chief"}, Supervisors: []string{"chief"},
			Numbers: []string{"300"}, Lines: []string{"south/2"}, Printer: "lp -d records", Created: 1700000000000}}},
		&PasswordRules{Rules: fax.PasswordRules{MinLength: 12, MaxAge: 90, Previous: 5}},
		&DeviceSignOn{fax.DeviceSignOn{URL: "https://id.example/device", UserCode: "BCDF-GHJK", Ticket: "sealed", Interval: 5, Seconds: 600}},
		&AccountLink{fax.AccountLink{Account: "records", Person: fax.External{Source: fax.SourceDirectory, ID: "0a1b", Login: "jsmith"}, Replaces: "jsmith"}},
		&RemoveTOTP{Name: "records", Code: "005924"},
		&ResetPassword{Name: "records", New: "another phrase", Must: true, Tokens: true},
		&NewAPIToken{Name: "nightly", Scopes: fax.ScopeSend | fax.ScopeStatus, Expires: 1700000000000},
		&APITokens{Account: "records"},
		&DropAPIToken{Account: "records", Name: "nightly"},
		&APITokenList{Tokens: []fax.APIToken{{Name: "nightly", Account: "records", Scopes: fax.ScopeSend, Created: 1700000000000, Expires: 1700000001000, Used: 1700000000500}}},
		&PutDialRule{Rule: fax.DialRule{Prefix: "02", Node: "south"}},
		&BlockNumber{Number: "0900*", Why: "dear"},
		&Receipt{Fax: "f1", Form: fax.ReceiptPDF, PAdES: true},
		&Resend{Fax: "f1", Order: fax.Order{ID: "j2", Number: "0302", Title: "again"}},
		&ChangeJob{Job: "j1", Change: fax.JobChange{Number: "0303", Effort: &fax.Effort{Tries: 2}}},
		&UnblockNumber{Number: "0900*"},
		&AddDestination{
			Name:       "archive",
			Kind:       fax.KindWebhook,
			Address:    "https://example.org/faxes",
			Events:     []fax.EventKind{fax.EventReceived},
			Callbacks:  true,
			Header:     "X-Key: k",
			Department: "wards",
			CA:         "PEM",
		},
		&DestinationHeader{Name: "archive", Header: "X-Key: k"},
		&EditDestination{Name: "archive", Edit: fax.DestinationEdit{Address: new("https://example.org/new"), CA: new("")}},
		&DestinationByName{Name: "archive"},
		&DestinationList{
			Destinations: []fax.Destination{{
				Name:    "archive",
				Kind:    fax.KindWebhook,
				Address: "https://example.org/faxes",
				Events:  []fax.EventKind{fax.EventReceived},
				By:      "admin",
				At:      1700000000000,
				Waiting: 2,
			}},
		},
		&DeliveryList{
			Deliveries: []fax.Delivery{{
				ID:     "msg_0a1b",
				Event:  fax.Event{Kind: fax.EventReceived, Fax: "00def", Node: "north", At: 1700000000000},
				Tries:  3,
				Next:   1700000001000,
				Ended:  1700000002000,
				Failed: true,
				Text:   "503 Service Unavailable",
			}},
		},
		&FindCalls{Filter: calls.Filter{Line: "north/line1", Direction: calls.In, Failed: true, Before: "00def", Limit: 50}},
		&CallList{List: calls.List{Calls: []calls.Call{{ID: "00abc", Node: "north", Line: "line1", Direction: calls.In, At: 1700000000000, Seconds: 35, Number: "0301",
			Status: 28, Outcome: "t38-silent"}}, Next: "00abc", Missing: []string{"south"}}},
		&Dialogue{Node: "north", Text: "0.10 > DIS\n"},
		&Station{Number: "030 5550120", Forget: true},
		&StationNames{Names: []string{"WARD 3", ""}},
		&Numbers{Numbers: []string{"030 5550120"}},
		&Doubts{Doubts: []fax.Doubt{{Number: "030 5550120", Why: "030 5550120 is new.", Twice: true, Never: true}}},
		&BlockedList{Numbers: []fax.BlockedNumber{{Number: "+49900*", Why: "dear", By: "admin", At: 1700000000000}}},
		&PutPlanRule{Rule: fax.PlanRule{Name: "denmark", Numbers: "+45*", Site: "Copenhagen", Down: 5, Closed: 5, Busy: fax.Stay}},
		&MovePlanRule{Name: "denmark", Place: 1},
		&RetentionRuleList{Rules: []fax.RetentionRule{{Department: "records", Days: 90, Former: true, By: "admin", At: 1700000000000}}},
		&SetRetention{Change: fax.RetentionChange{Days: 90}},
		&SettingScope{Scope: fax.SettingScope{Site: "Berlin", Node: "north"}},
		&SettingEdits{Edits: []fax.SettingEdit{{Name: "MAIL.USER", Site: "Berlin", Node: "north", Value: "fax", Reset: true}}},
		&UndoSettings{ID: 7},
		&SettingsChanged{
			Change: fax.SettingsChange{
				ID:     8,
				By:     "admin",
				At:     1,
				Undoes: 7,
				Diffs: []fax.SettingDiff{{
					Name:   "MAIL.USER",
					Site:   "Berlin",
					Node:   "north",
					Before: new("fax"),
					After:  new(""),
					Secret: true,
				}},
			},
		},
		&SettingsChanges{Changes: []fax.SettingsChange{{ID: 7, Diffs: []fax.SettingDiff{{Name: "MAIL.USER", After: new("fax")}}}}},
		&StoredSettings{Settings: []fax.StoredSetting{{Name: "MAIL.USER", Site: "Berlin", Node: "north", Value: "fax", Secret: true, By: "admin", At: 1}}},
		&NodeSettings{Settings: []fax.NodeSetting{{Name: "MAIL.SECURITY", Value: "tls", Default: "starttls", Meaning: "Encryption.", Warning: "w",
			Kind: "word", Words: []string{"tls"}, Low: 1, High: 2,
			Secret: true, IsSet: true, MachineOnly: true, Source: fax.SourceCluster, Origin: "cluster", By: "admin", At: 1,
			Overrides: []fax.SettingOverride{{Site: "Berlin", Node: "north", Value: "none", Source: fax.SourceMachine, Origin: "NCFX_MAIL_SECURITY"}}}}},
		&PreviewConfiguration{File: []byte{3, 0}, Prune: true},
		&ConfigurationChanges{
			Changes: []fax.ConfigurationChange{{
				Action:  fax.ActionChange,
				Section: "retention",
				Name:    "records",
				Before:  "days: 9\n",
				After:   "days: 8\n",
				Place:   1,
				Line:    2,
				Deletes: 3,
				Omitted: 4,
				Takes:   "departments: []\n",
			}},
		},
		&ImportFax{Fax: fax.Import{Key: "4711", Origin: "HylaFAX job 12", Drawer: fax.Sent, At: 1700000000000, To: "0301", Accounts: []string{"clerk"}}, Uploads: []string{"u1"}},
		&Imported{ID: "f1", Outcome: fax.ImportNew},
		&PreviewRetention{Change: &fax.RetentionChange{Department: "records", Remove: true}},
		&RetentionPreview{Preview: fax.RetentionPreview{Received: 1, Bytes: 9, Held: 2, Faxes: []fax.ExpiredFax{{ID: "a", Received: true, At: 1700000000000, Bytes: 9}}}},
		&RetentionHoldList{Holds: []fax.RetentionHold{{Fax: "a", Why: "case 2291", By: "admin", At: 1700000000000}}},
		&NameList{Accounts: []string{"reception"}},
		&PutRetentionHold{Fax: "a", Why: "case 2291"},
		&RoutingRuleList{Rules: []fax.RoutingRule{{Name: "adverts", Place: 1, Stations: []string{"TONER*"}, Junk: true}}},
		&PutRoutingRule{Rule: fax.RoutingRule{Name: "ward", Called: []string{"0300..0399"}, Accounts: []string{"ana"}, Continue: true}},
		&TestRouting{Call: fax.RoutingCall{Called: "0301", Subaddress: "12"}},
		&RoutingTest{
			Test: fax.RoutingTest{
				Steps:    []fax.RoutingStep{{Place: 1, Rule: "adverts", Applied: true, Reason: "file as junk"}},
				Decision: fax.RoutingDecision{Rules: []string{"adverts"}, Junk: true},
			},
		},
		&PlanRuleByName{Name: "denmark"},
		&PlanRuleList{
			Rules: []fax.PlanRule{
				{
					Name:    "inside",
					Place:   1,
					Numbers: "4??",
					Inside:  "Berlin",
					Rewrite: "+49305550*",
					Lines:   []string{"north/line1"},
				},
				{Place: 2, Numbers: "+45*", Node: "south", Older: true, Gone: true},
			},
		},
		&TestNumber{Number: "+45 33 12 34 56"},
		&NumberTest{
			Test: fax.NumberTest{
				Typed:  "+45 33 12 34 56",
				Number: "+4533123456",
				Rules: []fax.RuleTest{{
					Rule:    fax.PlanRule{Name: "denmark", Numbers: "+45*", Node: "south"},
					Matches: true,
					Says:    "It has free lines.",
				}},
				Now:  fax.CallTest{Node: "south", Line: "line1", Dials: "33123456", Ahead: 2},
				Else: &fax.CallTest{Waits: "No line is free."},
			},
		},
		&Policy{Rules: []fax.PolicyRule{{Key: "SYSTEM.SAVEWINDOWSPW", Site: "Berlin", Value: "0", Locked: true, By: "admin", At: 1700000000000}}},
		&PutClusterSetting{Name: "retry-busy", Value: "1m 5m", Default: true},
		&ClusterSettingList{Settings: []fax.ClusterSetting{{Name: "retry-busy", Value: "1m 5m", Default: "1m", Meaning: "when busy numbers are called again", By: "admin", At: 1700000000000}}},
		&DropDialRule{Prefix: "02"},
		&DialRuleList{Rules: []fax.DialRule{{Prefix: "02", Node: "south"}}},
		&PutRoute{Route: fax.Route{Number: "300", Caller: "200", Accounts: []string{"records"}}},
		&RouteList{Routes: []fax.Route{{Number: "300", Caller: "200", Accounts: []string{"records"}}}},
		&NewToken{Uses: 1, Hours: 24},
		&Token{Token: "join-token"},
		&JoinTokenList{Tokens: []fax.JoinToken{{ID: "0a1b2c3d", Made: 1700000000000, By: "admin", Node: "north", Expires: 1700000001000, Uses: 2,
			Joins: []fax.Join{{Node: "south", From: "192.0.2.1:4000", At: 1700000000500}}, Revoked: 1700000000700, RevokedBy: "admin/script"}}},
		&RevokeToken{ID: "0a1b2c3d"},
		&ActivityQuery{fax.ActivityFilter{After: 5, Before: 500, Newest: true, Account: "reception", What: "submit", Object: "00abc", From: 1700000000000, Until: 1700000001000, Limit: 100}},
		&ActivityAfter{After: 5, Before: 9},
		&ActivityHead{fax.ActivityHead{Format: 1, Cluster: "cluster1", Node: "north", Made: 1700000000000, First: 6, Last: 7, Before: sum, End: sum,
			Certificate: []byte("leaf"), Authority: []byte("root"), Signature: []byte("signature")}},
		&ActivityList{Entries: []fax.Activity{{Seq: 6, At: 1700000000000, Who: "reception", Node: "north", What: "submit", Object: "00abc", Detail: "to 300", Chain: sum}}, More: 6},
		&Hello{Secret: "secret", Node: "south"},
		&BookList{Books: []fax.AddressBook{{Name: "Office", Size: 3, MayEdit: true, Limited: true, Readers: []string{"records"}, Editors: []string{"reception"}, ID: "b1", Made: 1700000000000}}},
		&Entries{Book: "Office", After: "e0", Limit: 10, Only: []string{"e1"}},
		&EntryList{Entries: []fax.Entry{entry}},
		&Find{Words: "müller", Book: "Office", All: true, Least: fax.Confused, Limit: 5, Numbers: []string{"0302"}},
		&FoundList{Found: []fax.Found{{Book: "Office", Likeness: fax.Exact, Entry: &entry}, {Likeness: fax.Begins, Group: &group}}},
		&Edit{Book: "Office", Changes: []fax.EntryChange{{Was: &entry, Now: &entry}, {Was: &entry}}},
		&OfBook{Book: "Office", ID: "g1"},
		&BookGroupList{Groups: []fax.BookGroup{group}},
		&BookGroup{Group: group},
		&EditBookGroup{Book: "Office", Change: fax.BookGroupChange{ID: "g1", Name: &name, Notes: &name, Add: group.Members, Remove: []string{"e2"}, Drop: true}},
		&PutBook{Name: "Office", Readers: []string{"records"}, Editors: []string{"reception"}},
		&Profile{Settings: []fax.Setting{{Key: "send.resolution", Value: "fine", Changed: 1700000000000}}},
		&ChangesSince{Token: []byte("token")},
		&Probe{Node: "south", Callback: fax.Callback{Port: 1500, Fingerprint: sum}},
		&Probed{Probe: fax.Probe{Node: "south", Seen: "192.0.2.1:4000", Dialled: "192.0.2.1:1500", Reach: fax.ReachSilent, Took: 5000,
			Text: "dial: i/o timeout", Got: 1700000000000, Left: 1700000005000}},
		&Notice{Notice: fax.Notice{Text: "this session ends in 5m0s", At: 1700000000000}},
		&EndSessions{Who: "reception", Reason: "closing time"},
		&Ended{Count: 2},
		&Tell{To: []string{"reception"}, All: true, Text: "closing time"},
		&Told{Count: 2},
		&SessionList{More: true, Sessions: []fax.Online{{ID: "00ghi", Account: "guest", Visitor: true, Node: "north", Remote: "192.0.2.1:4000", Callback: "192.0.2.1:1500",
			Client: "faxmesh", Since: 1700000000000, Active: 1700000001000}}},
		&ShippedList{Settings: []fax.Shipped{{Section: "SYSTEM", Key: "LOWTCPDYNAMICPORT", Value: "3000"}}},
		&Changes{Token: []byte("token"), All: true, Profile: true, Books: []fax.BookChange{{Book: "Office", Entries: []string{"e1"}, Groups: []string{"g1"}}}},
	}
}

func blank(m Message) Message { return reflect.New(reflect.TypeOf(m).Elem()).Interface().(Message) }

// TestGoldenMessages compares the encodings with the golden files, which all later versions
// must still decode.
func TestGoldenMessages(t *testing.T) {
	for _, m := range messages() {
		name := strings.ToLower(reflect.TypeOf(m).Elem().Name())
		file := filepath.Join("testdata", "v1", name+".hex")
		b, err := Encode(m)
		if err != nil {
			t.Fatal(err)
		}
		if *rewrite {
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(hex.Dump(b)), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		golden, err := readDump(file)
		if err != nil {
			t.Fatal(err)
		}
		if string(golden) != string(b) {
			t.Errorf("%T is encoded\n%swas\n%s", m, hex.Dump(b), hex.Dump(golden))
		}
		got := blank(m)
		if err := CheckThenDecode(golden, got); err != nil {
			t.Errorf("%T: %v", m, err)
		} else if !reflect.DeepEqual(got, m) {
			t.Errorf("%T decodes as %+v", m, got)
		}
	}
}

// readDump parses a file in the format of hex.Dump.
func readDump(file string) ([]byte, error) {
	dump, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var b []byte
	for line := range strings.Lines(string(dump)) {
		if len(line) < 58 {
			return nil, fmt.Errorf("%s: short line", file)
		}
		part, err := hex.DecodeString(strings.ReplaceAll(line[10:58], " ", ""))
		if err != nil {
			return nil, err
		}
		b = append(b, part...)
	}
	return b, nil
}

// TestEveryFieldIsFilled ensures that new fields are added to the examples, and so to the
// golden files.
func TestEveryFieldIsFilled(t *testing.T) {
	for _, m := range messages() {
		v := reflect.ValueOf(m).Elem()
		for i := range v.NumField() {
			if f := v.Field(i); f.Kind() != reflect.Struct && f.IsZero() {
				t.Errorf("%s.%s is not in the golden file", v.Type(), v.Type().Field(i).Name)
			}
		}
	}
}

func TestUnknownFieldsAreIgnored(t *testing.T) {
	b, err := msgpack.Marshal(map[string]any{"id": "00abc", "zz": []any{1, map[string]int{"a": 1}}, "future": "x"})
	if err != nil {
		t.Fatal(err)
	}
	var m ByID
	if err := CheckThenDecode(b, &m); err != nil || m.ID != "00abc" {
		t.Errorf("%+v, %v", m, err)
	}
}

// A msgpack bin value in a string field must not smuggle in invalid UTF-8, which no
// response could carry.
func TestBinaryInStringField(t *testing.T) {
	order := map[string]any{"id": "00abc", "u": "00jkl", "n": "1", "t": []byte("a\xff")}
	b, err := msgpack.Marshal(map[string]any{"o": order})
	if err != nil {
		t.Fatal(err)
	}
	if err := CheckThenDecode(b, &Submit{}); fax.KindOf(err) != fax.Invalid {
		t.Errorf("a title that is not UTF-8: %v", err)
	}
}

// A certificate is binary and exempt from UTF-8 validation.
func TestAuthorityIsBinary(t *testing.T) {
	b, err := Encode(&Session{fax.Session{ID: "00abc", Authority: []byte{0x30, 0x82, 0xff}}})
	if err != nil {
		t.Fatal(err)
	}
	var m Session
	if err := CheckThenDecode(b, &m); err != nil || !bytes.Equal(m.Session.Authority, []byte{0x30, 0x82, 0xff}) {
		t.Errorf("%x, %v", m.Session.Authority, err)
	}
}

func TestFieldLimits(t *testing.T) {
	long := strings.Repeat("x", MaxPayload/4)
	digits := strings.Repeat("1", 65)
	for _, m := range []Message{
		&Request{}, &Request{Command: long}, &Failure{fax.Error{Text: long}}, &Progress{Offset: -1}, &Progress{Offset: MaxDocument + 1},
		&Login{Account: ""}, &Login{Account: " a"}, &Login{Account: "a\u202eb"}, &Login{Account: "a", Password: long}, &Login{Token: long},
		&Login{Account: "a", Client: long}, &Login{Token: "t", Account: long},
		&Login{Account: "a", Callback: &fax.Callback{Port: 1023, Fingerprint: sum}}, &Login{Account: "a", Callback: &fax.Callback{Port: 1500}},
		&Login{Account: "a", Callback: &fax.Callback{Port: 1500, Fingerprint: strings.ToUpper(sum)}},
		&Session{},
		&Session{fax.Session{ID: "a", Nodes: make([]fax.Node, MaxServers+1)}},
		&Session{fax.Session{ID: "a", Secret: long}},
		&Session{fax.Session{ID: "a", Authority: make([]byte, MaxAuthority+1)}},
		&Renew{"x"},
		&Login{Token: "t", Authority: "x"},
		&Login{Token: "t", Run: "a.b"},
		&Login{Token: "t", Holder: make([]byte, 31), Proof: make([]byte, 64)},
		&Login{Token: "t", Holder: make([]byte, 32)},
		&Login{Token: "t", Run: strings.Repeat("a", MaxID+1)},
		&Upload{Size: -2},
		&Upload{Hash: "x"},
		&Upload{Client: "../x"},
		&Progress{Durable: -1},
		&Uploaded{},
		&Uploaded{ID: "a", Offset: MaxDocument + 1},
		&Uploaded{ID: "../../etc"},
		&Uploaded{ID: strings.Repeat("a", 65)},
		&Submit{}, &Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "x"}}, &Submit{Order: fax.Order{ID: "a", Upload: "b", Number: digits}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", Title: long}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", Asked: make([]string, fax.MaxAsked+1)}},
		&Submit{Order: fax.Order{ID: "A", Upload: "b", Number: "1"}},
		&SubmitOrder{Order: fax.Order{ID: "a", Upload: "b", Number: "1"}}, &SubmitOrder{Order: fax.Order{ID: "a", Upload: "b", Number: "1"}, To: []fax.Recipient{{Number: "x"}}},
		&SubmitOrder{Order: fax.Order{ID: "a", Upload: "b", Number: "1"}, To: make([]fax.Recipient, fax.MaxRecipients+1)}, &SubmitOrder{Order: fax.Order{ID: "a"}, To: []fax.Recipient{{Number: "1"}}},
		&SubmitOrder{Order: fax.Order{ID: "a", Upload: "b", Number: "1"}, To: []fax.Recipient{{Number: "1", Name: long}}}, &Job{fax.Job{Order: &fax.Joined{Of: -1}}}, &Jobs{fax.JobFilter{Order: "../a"}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", More: []string{"../c"}}}, &Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", More: make([]string, fax.MaxDocuments)}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", Layout: &fax.Layout{Paper: "a7"}}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", Effort: &fax.Effort{Priority: "high"}}},
		&Submit{Order: fax.Order{ID: "a", Upload: "b", Number: "1", Effort: &fax.Effort{Tries: fax.MaxTries + 1}}},
		&Job{fax.Job{More: make([]fax.Document, fax.MaxDocuments)}},
		&Job{fax.Job{Notes: make([]string, fax.MaxJobNotes+1)}},
		&Job{fax.Job{Notes: []string{long}}},
		&Jobs{fax.JobFilter{Limit: -1}}, &Jobs{fax.JobFilter{Drawer: fax.Drawer(long)}}, &ByID{}, &Job{fax.Job{Title: long}},
		&JobList{[]fax.Job{{}, {Last: &fax.Attempt{Reason: long}}}}, &Direct{ID: "a", To: fax.Done}, &Delete{}, &Deleted{fax.Deletion{ID: long}}, &Inbox{Limit: MaxList + 1},
		&FaxList{[]fax.ReceivedFax{{Assigned: []string{long}}}}, &Document{}, &Document{fax.Document{Hash: sum, Size: -1}}, &Document{fax.Document{Hash: "x"}},
		&Assign{ID: "a"}, &Assign{ID: "a", Accounts: make([]string, fax.MaxAssign+1)}, &EventsAfter{Limit: MaxEvents + 1},
		&Events{Events: []fax.Event{{Seq: 0}}}, &Events{Events: []fax.Event{{Seq: 1, Text: long}}}, &Seqs{make([]uint64, MaxSeqs+1)},
		&NodeList{[]fax.NodeStatus{{Lines: make([]fax.LineState, MaxLines+1)}}}, &AddAccount{}, &AddAccount{Name: "a", Password: long}, &ByName{"a/b"},
		&SetPassword{Name: "a", Old: long}, &SetRights{Name: ""}, &AccountList{Accounts: []fax.Account{{Name: long}}}, &Part{After: &fax.Place{ID: long}}, &PutDialRule{fax.DialRule{Prefix: digits}},
		&BlockNumber{Number: digits}, &BlockNumber{Number: "1", Why: strings.Repeat("a", fax.MaxWhy+1)}, &UnblockNumber{digits},
		&AddDestination{Name: long},
		&AddDestination{Address: strings.Repeat("a", fax.MaxAddress+1)},
		&DestinationByName{},
		&DestinationList{[]fax.Destination{{Events: []fax.EventKind{fax.EventKind(long)}}}},
		&DeliveryList{[]fax.Delivery{{Text: long}}},
		&DeliveryList{[]fax.Delivery{{Event: fax.Event{By: long}}}},
		&Resend{Fax: "a", Order: fax.Order{ID: "b", Number: "x"}},
		&Resend{Order: fax.Order{ID: "b"}},
		&Receipt{Fax: "a"},
		&Receipt{Form: fax.ReceiptText},
		&ChangeJob{Job: "a", Change: fax.JobChange{Number: "1 / 0302 0303"}},
		&ChangeJob{},
		&BlockedList{[]fax.BlockedNumber{{Number: digits}}},
		&PutClusterSetting{Name: strings.Repeat("a", fax.MaxName+1)},
		&ClusterSettingList{[]fax.ClusterSetting{{Value: strings.Repeat("a", fax.MaxMapping+1)}}},
		&PutPlanRule{fax.PlanRule{Name: long}}, &MovePlanRule{Name: long}, &PlanRuleByName{long}, &PlanRuleList{[]fax.PlanRule{{Lines: []string{long}}}}, &TestNumber{digits},
		&NumberTest{fax.NumberTest{Refused: long}}, &NumberTest{fax.NumberTest{Else: &fax.CallTest{Node: long}}},
		&DropDialRule{digits}, &DialRuleList{[]fax.DialRule{{Node: long}}}, &PutRoute{fax.Route{Accounts: make([]string, fax.MaxAssign+1)}},
		&RouteList{[]fax.Route{{Number: digits}}},
		&NewToken{Uses: MaxTokenUses + 1},
		&NewToken{Hours: -1},
		&Token{long},
		&RevokeToken{},
		&RevokeToken{ID: "A"},
		&JoinTokenList{[]fax.JoinToken{{}}},
		&JoinTokenList{[]fax.JoinToken{{ID: "a", Joins: make([]fax.Join, MaxTokenUses+1)}}},
		&JoinTokenList{[]fax.JoinToken{{ID: "a", Joins: []fax.Join{{From: long}}}}}, &ActivityQuery{fax.ActivityFilter{Limit: -1}},
		&ActivityList{Entries: []fax.Activity{{Chain: "x"}}},
		&ActivityHead{fax.ActivityHead{Before: "x"}},
		&ActivityHead{fax.ActivityHead{Authority: make([]byte, MaxDER+1)}},
		&Hello{},
		&Hello{Secret: long},
		&BookList{[]fax.AddressBook{{Name: long}}}, &BookList{[]fax.AddressBook{{Readers: make([]string, fax.MaxSharers+1)}}}, &Entries{After: long}, &Entries{Only: []string{"../x"}},
		&EntryList{[]fax.Entry{{ID: "a", Notes: long}}}, &EntryList{[]fax.Entry{{ID: "a", Numbers: []fax.Reachable{{Number: "x", Kind: fax.FaxNumber}}}}},
		&EntryList{[]fax.Entry{{ID: "a", Numbers: []fax.Reachable{{Number: "1", Kind: "telex"}}}}}, &EntryList{[]fax.Entry{{ID: "A"}}},
		&EntryList{[]fax.Entry{{ID: "a", Name: "two\nlines"}}}, &EntryList{[]fax.Entry{{ID: "a", Kept: make([]string, fax.MaxKept+1)}}},
		&Find{Words: long}, &Find{Numbers: []string{long}}, &Find{Least: 9}, &FoundList{[]fax.Found{{}}}, &Edit{}, &Edit{Changes: []fax.EntryChange{{}}}, &Edit{Changes: make([]fax.EntryChange, MaxEdits+1)},
		&Edit{Changes: []fax.EntryChange{{Now: &fax.Entry{ID: "a"}}}}, &Edit{Changes: []fax.EntryChange{{Was: &fax.Entry{ID: "a"}, Now: &fax.Entry{ID: "b", Name: "b"}}}},
		&OfBook{Book: long}, &BookGroupList{[]fax.BookGroup{{ID: "a", Members: []fax.Member{{}}}}}, &BookGroup{fax.BookGroup{}}, &EditBookGroup{Change: fax.BookGroupChange{}},
		&EditBookGroup{Change: fax.BookGroupChange{ID: "a", Name: new(string)}}, &EditBookGroup{Change: fax.BookGroupChange{ID: "a", Add: []fax.Member{{Entry: "b", Number: "x"}}}},
		&PutBook{}, &PutBook{Name: "a/b"}, &Profile{[]fax.Setting{{}}}, &Profile{[]fax.Setting{{Key: "a b"}}}, &Profile{[]fax.Setting{{Key: "a", Value: long}}},
		&ChangesSince{make([]byte, MaxChangeToken+1)}, &Changes{Books: make([]fax.BookChange, fax.MaxBooks+2)}, &Changes{Books: []fax.BookChange{{Groups: []string{"?"}}}},
		&ShippedList{make([]fax.Shipped, fax.MaxShipped+1)}, &ShippedList{[]fax.Shipped{{Value: long}}},
		&Events{Changed: &fax.Changed{Books: []string{long}}}, &Events{Changed: &fax.Changed{Counts: make([]fax.Count, maxCounts+1)}},
		&Counts{[]fax.Count{{Total: 1, Unseen: 2}}}, &Counts{[]fax.Count{{Total: -1}}}, &Counts{[]fax.Count{{Department: long}}},
		&Mark{}, &Mark{IDs: []string{""}}, &Mark{IDs: make([]string, MaxMark+1)}, &Comment{Fax: "a"}, &Comment{Fax: "a", ID: "b", Text: strings.Repeat("x", fax.MaxComment+1)},
		&Comments{[]fax.Comment{{Text: strings.Repeat("x", fax.MaxComment+1)}}}, &Inbox{After: &fax.Place{ID: long}}, &Jobs{fax.JobFilter{After: &fax.Place{At: -1}}},
	} {
		b, err := marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckThenDecode(b, blank(m)); fax.KindOf(err) != fax.Invalid {
			t.Errorf("%T %.100v was decoded: %v", m, fmt.Sprint(m), err)
		}
		if _, err := Encode(m); fax.KindOf(err) != fax.Invalid {
			t.Errorf("%T %.100v was encoded: %v", m, fmt.Sprint(m), err)
		}
	}
}

// HTTP API clients choose IDs that contain a hyphen, and users must be able to cancel those
// faxes.
func TestIDWithHyphen(t *testing.T) {
	if err := (&Direct{ID: "invoice-4711", To: fax.Cancelled}).Check(); err != nil {
		t.Error(err)
	}
}

func TestLargeListsAreSplit(t *testing.T) {
	jobs := make([]fax.Job, 500)
	for i := range jobs {
		jobs[i] = fax.Job{ID: fmt.Sprintf("%04d", i), Reason: strings.Repeat("r", 1000), Title: strings.Repeat("t", 256)}
	}
	payloads, err := Split(jobs, func(page []fax.Job) Message { return &JobList{Jobs: page} })
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, p := range payloads {
		var page JobList
		if err := CheckThenDecode(p, &page); err != nil {
			t.Fatal(err)
		}
		for _, j := range page.Jobs {
			if j.ID != fmt.Sprintf("%04d", n) {
				t.Fatalf("entry %d is %s", n, j.ID)
			}
			n++
		}
	}
	if n != len(jobs) || len(payloads) < 10 {
		t.Errorf("%d entries in %d messages", n, len(payloads))
	}
	empty, err := Split(nil, func(page []fax.Job) Message { return &JobList{Jobs: page} })
	if err != nil || len(empty) != 1 {
		t.Errorf("an empty list takes %d messages, %v", len(empty), err)
	}
	names := make([]string, 2*fax.MaxAssign*fax.MaxAssign)
	for i := range names {
		names[i] = strings.Repeat("n", 8)
	}
	huge := []fax.ReceivedFax{{Assigned: names}}
	if _, err := Split(huge, func(page []fax.ReceivedFax) Message { return &FaxList{Faxes: page} }); fax.KindOf(err) != fax.TooLarge {
		t.Errorf("an entry larger than a frame: %v", err)
	}
	noise := []fax.Job{{ID: "a"}, {ID: "b", Title: "\xff"}}
	if _, err := Split(noise, func(page []fax.Job) Message { return &JobList{Jobs: page} }); fax.KindOf(err) != fax.Invalid {
		t.Errorf("a title that is not UTF-8: %v", err)
	}
}

func TestInternalErrorsAreHidden(t *testing.T) {
	var f Failure
	if err := CheckThenDecode(Fail(errors.New("/var/lib: no space")), &f); err != nil || f.Kind != fax.Internal || strings.Contains(f.Text, "space") {
		t.Errorf("%+v, %v", f, err)
	}
	wrapped := fmt.Errorf("submit: %w", fax.Errorf(fax.Busy, "%s", strings.Repeat("ü", MaxText)+"\xff"))
	if err := CheckThenDecode(Fail(wrapped), &f); err != nil || f.Kind != fax.Busy || len(f.Text) > MaxText || !strings.HasPrefix(f.Text, "ü") {
		t.Errorf("%+v, %v", f, err)
	}
}

// FuzzMessages decodes arbitrary input as each message type. Accepted input must survive a
// round trip.
func FuzzMessages(f *testing.F) {
	for i, m := range messages() {
		b, err := Encode(m)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint8(i), b)
	}
	all := messages()
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		m := blank(all[int(which)%len(all)])
		if CheckThenDecode(b, m) != nil {
			return
		}
		again, err := Encode(m)
		if err != nil {
			if fax.KindOf(err) != fax.TooLarge {
				t.Fatalf("%T decoded but not encoded: %v", m, err)
			}
			return
		}
		if err := CheckThenDecode(again, blank(m)); err != nil {
			t.Errorf("%T fails the round trip: %v", m, err)
		}
	})
}
