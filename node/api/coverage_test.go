package api

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"
)

// withoutOperation lists the session methods that the API deliberately does not call, with the
// reason or the method that it calls instead.
var withoutOperation = map[string]string{
	"NumberOwners":  "programs use routes and departments",
	"FreeNumbers":   "programs use routes and departments",
	"GiveNumber":    "programs use routes and departments",
	"ReleaseNumber": "programs use routes and departments",
	"OwnNumbers":    "a checklist for an administrator who moves numbers",
	"RemoveTOTP":    "no API token may remove a second factor",
	"Login":         "a token needs no session", "StartDeviceSignOn": "likewise", "Logout": "likewise", "Renew": "likewise",
	"Active": "connection state", "Stay": "connection state", "Close": "connection state", "Ack": "events are read by cursor",
	"Probe": "tests a client's notification port", "Shipped": "settings of the command-line client", "Changes": "fills that client's cache",
	"SetPassword": "tokens may not create credentials", "ResetPassword": "likewise", "NewAPIToken": "likewise", "AddAccountWithTemporaryPassword": "likewise",
	"PreviewLink": "a link gives a person access, as a password does", "LinkAccount": "likewise", "UnlinkAccount": "likewise",
	"SetHelpdesk": "a helpdesk can set passwords, which tokens may not", "AddPerson": "AddAccount", "OpenPDF": "OpenFax, with format=pdf",
	"Push": "a client's method", "Changed": "likewise", "End": "likewise", "Warn": "likewise",
	"TrunkLessons": "a diagnosis for a person",
	"LineProofs":   "a diagnosis for a person",
	"ProveLine":    "programs set DAILYPROOF and watch the alarms",
	"TestSettings": "its result is prose for a person; programs watch the alarms",
	"Accounts":     "AccountsAfter", "Events": "EventsAfter",
	"Triage":  "TriageIn",
	"Account": "the session's own rights, which listAccounts includes",
	"Jobs":    "FindJobs", "Received": "FindReceived", "PutDepartment": "ReplaceDepartment", "WhoHas": "Find",
	"NumberInCountry":    "bookio.CheckNumbers, in importBook",
	"ImportFax":          "a one-time move, made with the command line",
	"UploadedRecipients": "a request holds all its recipients",
	"ResolveNumber":      "InternationalNumber, in the preview; the API takes no files of recipients",
	"DialRules":          "DialPlan", "PutDialRule": "PutPlanRule", "DropDialRule": "DropPlanRule",
}

// inspect visits the syntax of a package, without its tests.
func inspect(t *testing.T, dir string, visit func(ast.Node)) {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no source in %s: %v", dir, err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool { visit(n); return true })
	}
}

// Package clientconn serves every client command by calling a method of one of its
// interfaces. The API must call the same methods.
func TestEveryCommandHasAnOperation(t *testing.T) {
	called := map[string]bool{}
	inspect(t, ".", func(n ast.Node) {
		if call, ok := n.(*ast.CallExpr); ok {
			if method, ok := call.Fun.(*ast.SelectorExpr); ok {
				called[method.Sel.Name] = true
			}
		}
	})
	inspect(t, "../clientconn", func(n ast.Node) {
		var names []*ast.Ident
		switch n := n.(type) {
		case *ast.InterfaceType:
			for _, m := range n.Methods.List {
				names = append(names, m.Names...)
			}
		case *ast.SelectorExpr: // includes the methods of extension.Visit
			if x := types.ExprString(n.X); x == "v" || x == "c.visit" || x == "fullVisit" {
				names = append(names, n.Sel)
			}
		}
		for _, m := range names {
			if m.IsExported() && !called[m.Name] && withoutOperation[m.Name] == "" {
				t.Errorf("clients can call %s, but no API operation does; add one, or give the reason in withoutOperation", m.Name)
			}
		}
	})
}

// onlyInBrowser lists, by reason, the methods for a clerk's work that only the web client calls.
var onlyInBrowser = map[string]string{
	"it fills or labels a control, and the action itself reports a refusal": `AssigneeName Assignees BatchComments CanCorrectCover
		ColleaguesNamed EmptiedByLeave FindOwnNumbers Forecast InternalRecipient LeaveOf MayWithdraw OfferedIn PassesFrom
		ResolveNumber SendsFor TaskFilters`,
	"it summarizes the inbox, which programs list":     `CountInbox InboxVersion Reminder DismissReminder Caption`,
	"it concerns the pages that a browser shows":       `Downloaded Listed OpenText SealText Peek PrintedInBrowser Viewed`,
	"another operation has the same effect or content": `AutosaveDraft CheckVersion Events Evidence LookUpFax PreviewFax Unsend`,
	"tokens may not create credentials":                `PrinterSecret`,
	"it is a diagnosis for an administrator":           `Trunks`,
}

func TestAPICanDoWhatAClerkCan(t *testing.T) {
	callsIn := func(dir string) map[string]bool {
		called := map[string]bool{}
		inspect(t, dir, func(n ast.Node) {
			if method, ok := n.(*ast.SelectorExpr); ok && strings.HasSuffix(types.ExprString(method.X), ".visit") {
				called[method.Sel.Name] = true
			}
		})
		return called
	}
	browser, covered := callsIn("../web"), callsIn(".")
	for _, names := range onlyInBrowser {
		for name := range strings.FieldsSeq(names) {
			covered[name] = true
		}
	}
	checked := 0
	for _, dir := range []string{"../desk/drawers", "../desk/sending", "../desk/reports"} {
		inspect(t, dir, func(n ast.Node) {
			f, ok := n.(*ast.FuncDecl)
			if !ok || !f.Name.IsExported() || !browser[f.Name.Name] {
				return
			}
			checked++
			if !covered[f.Name.Name] {
				t.Errorf("the web client calls %s, but no API operation does; add one, or give the reason in onlyInBrowser", f.Name)
			}
		})
	}
	if checked < 50 {
		t.Errorf("found %d methods that the web client calls, want at least 50: the scan is broken", checked)
	}
}
