package ledger

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// configured returns a ledger in which as much as possible refers to the account "quentin", the department
// "oncology", the site "bexley" and the destination "chartroom".
func configured(t *testing.T) *Ledger {
	l := fresh(t)
	hook, ownHook := webhook("feed", fax.EventReceived), webhook("private", fax.EventReceived)
	hook.Destination.Department, ownHook.Destination.By = "oncology", "quentin"
	local, scheduled := job("local", "admin", 1), job("later", "quentin", 1)
	local.Job.Site, scheduled.Job.Departments = "bexley", []string{"oncology"}
	domain := fax.DomainSender("admin@example.org")
	mapped := person("1", "miller")
	mapped.Grants = &fax.Grants{Supervises: []string{"oncology"}}
	open := faxFor("open", "quentin")
	open.Fax.Departments = []string{"oncology"}
	open.Fax.Targets = []fax.Target{{Kind: fax.KindMail, Address: "quentin@example.org", Rule: "names"}}
	rule := func(by string, r fax.RoutingRule) Command { return PutRoutingRule{By: by, Rule: r} }
	destination := func(name, address string, departments ...string) Command {
		to := fax.FilingDestination{Name: name, Kind: fax.KindMail, Address: address, Departments: departments}
		return PutFilingDestination{Destination: FilingDestination{FilingDestination: to}}
	}
	for _, c := range []Command{
		FinishUpgrade{At: 1, Level: Revision10},
		serverAt("north", "main"),
		serverAt("south", "bexley"),
		RecordSite{ID: "bexley"},
		MergeQueues{},
		account("admin", fax.Administrator), account("quentin", fax.Administrator), account("tom", fax.Individual),
		PutMailAccount{Mail: fax.MailAccount{Account: "quentin", Address: "quentin@example.org"}},
		PutMailAccount{Mail: fax.MailAccount{Account: "admin", Address: "admin@example.org", Senders: []string{domain}}},
		PutDepartment{Name: "ward", New: true},
		PutDepartment{Name: "oncology", New: true, Edit: fax.DepartmentEdit{
			Members: []string{"quentin", "tom"},
			Numbers: []string{"300"},
			Printer: new("hall"),
		}},
		mapped,
		SetHelpdesk{Name: "tom", Departments: []string{"oncology"}},
		PutApplication{Hash: "x", Application: fax.Application{Name: "portal", SendsFor: []string{"oncology"}}},
		SetDeputy{Account: "tom", Deputy: fax.Deputy{Account: "quentin", Until: 9000}},
		PutBook{Name: "clinics", ID: "b", Editors: []string{"quentin"}},
		PutAPIToken{Hash: hashOf(3), Token: fax.APIToken{Account: "quentin", Name: "script", Scopes: fax.ScopeView}},
		PutRoute{Route: fax.Route{Number: "301", Accounts: []string{"quentin"}}},
		rule("admin", fax.RoutingRule{Name: "copy", Mail: []string{"Quentin@example.org"}, Continue: true}),
		rule("admin", fax.RoutingRule{Name: "team", Departments: []string{"oncology"}, Continue: true}),
		rule("admin", fax.RoutingRule{Name: "names", Accounts: []string{"quentin", "tom"}, Forward: []string{"99"}, ForwardAs: "quentin"}),
		rule("quentin", fax.RoutingRule{Name: "saved", Mail: []string{"home@example.net"}}),
		hook, ownHook,
		destination("chartroom", "charts@example.org", "oncology"),
		destination("letters", "quentin@example.org", "oncology", "ward"),
		PutCoverPage{Page: fax.CoverPage{Name: "house", Departments: []string{"oncology"}}},
		SetRetention{Change: fax.RetentionChange{Department: "oncology", Days: 3650}, At: 1},
		PutSetting{Setting: fax.ClusterSetting{Name: MailGroupsSetting, Value: "individual,@Oncology"}},
		PutSetting{Setting: fax.ClusterSetting{Name: SignOnDepartmentsSetting, Value: "A = oncology; B = ward; C = oncology:supervisor"}},
		ChangeSettings{Values: []SettingValue{{StoredSetting: fax.StoredSetting{Name: "TELEPHONE.AREA", Site: "bexley", Value: "30"}}}},
		PutPlanRule{Rule: fax.PlanRule{Name: "east", Numbers: "+45", Site: "bexley"}},
		PutPolicy{Rules: []fax.PolicyRule{{Key: "IDLELIMIT", Site: "bexley", Value: "30"}}},
		open, local, scheduled,
		HoldFax{Hold: fax.RetentionHold{Fax: "open", By: "quentin", Why: "court"}},
		Enqueue{Target: filingTarget("chartroom"), Event: fax.Event{Kind: fax.EventTest, Node: "north", Fax: "open"}},
	} {
		must(t, l, c)
	}
	return l
}

func serverAt(name, site string) Command {
	n := fax.Node{Name: name, Site: site, PeerAddr: name + ":1", ClientAddr: name + ":2", Knows: Newest}
	n.Fingerprint = hashOf(int(name[0]))
	return PutNode{n}
}

func dependentsOf(t *testing.T, l *Ledger, kind fax.ObjectKind, name string) string {
	t.Helper()
	lists, err := l.Dependents(kind, name)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, list := range lists {
		all = append(all, string(list.Kind)+":")
		for _, r := range list.Items {
			all = append(all, r.Name)
		}
	}
	return strings.Join(all, " ")
}

// bucketsWith returns the buckets in which a key or a value contains text, ignoring case.
func bucketsWith(t *testing.T, l *Ledger, text string) map[bucket]bool {
	found := map[bucket]bool{}
	for line := range strings.Lines(strings.ToLower(dump(t, l, false))) {
		if name, record, _ := strings.Cut(line, " "); strings.Contains(record, text) {
			found[bucket(name)] = true
		}
	}
	return found
}

// pastBuckets lists the buckets that record the past. They may name any removed object.
var pastBuckets = []bucket{inActivity, inReceived, inDrawers, inJobs, inQueue, inCounts, inEvents, inEventSeq, inDelivered,
	inPastMembers, inRetention, inHolds, inRemoved}

func TestRemovalFollowsEveryReference(t *testing.T) {
	for _, c := range []struct {
		kind       fax.ObjectKind
		name       string
		dependents string
		remove     []Command
		namesake   Command
		// inert lists the other buckets that keep the name, and why that routes, delivers and grants nothing.
		inert map[bucket]string
		// inherited lists the dependents of the namesake.
		inherited string
	}{
		{
			kind: fax.ObjectAccount,
			name: "quentin",
			dependents: "received: open scheduled: later routes: 301 rules: copy names saved webhooks: private departments: oncology " +
				"books: clinics tokens: script mail: quentin@example.org deputies: tom destinations: letters",
			remove:   []Command{DropAccount{Name: "quentin", Hold: true}},
			namesake: AddAccount{Account: fax.Account{Name: "quentin", Rights: fax.Administrator, Created: 9000}, Hash: "x"},
			inert: map[bucket]string{
				inLeaves:             "holds the creation index; an alarm asks for another deputy",
				inWebhooks:           "is suspended until somebody takes it over",
				inDeliveries:         "fail, because of LeaversAddress",
				inDeliveryIndex:      "indexes those deliveries",
				inFilingDestinations: "gets no paper, because of LeaversAddress",
			},
			inherited: "webhooks: private",
		},
		{
			kind: fax.ObjectDepartment,
			name: "oncology",
			dependents: "received: open members: quentin tom miller routes: 300 rules: team webhooks: feed destinations: chartroom letters " +
				"deliveries: open covers: house managers: portal tom settings: mail-groups sign-on-departments",
			remove:   []Command{DropDepartment{Name: "oncology"}},
			namesake: PutDepartment{Name: "oncology", New: true},
			inert: map[bucket]string{
				inAccounts: "Manages and SendsFor hold the creation index",
				inCovers:   "holds the creation index",
			},
		},
		{
			kind:       fax.ObjectSite,
			name:       "bexley",
			dependents: "blockers: south east IDLELIMIT settings: TELEPHONE.AREA scheduled: local",
			remove: []Command{
				DropNode{Name: "south"},
				DropPlanRule{Name: "east"},
				PutPolicy{Rules: []fax.PolicyRule{{Key: "IDLELIMIT", Site: "bexley"}}},
				ChangeSettings{Basis: 1, Values: []SettingValue{{Name: "TELEPHONE.AREA", Site: "bexley", Unset: true}}},
				DropSite{Site: "bexley"},
			},
			namesake:  serverAt("west", "bexley"),
			inert:     map[bucket]string{inNodeSettings: "has the log of changes"},
			inherited: "blockers: west scheduled: local",
		},
		{
			kind:       fax.ObjectDestination,
			name:       "chartroom",
			dependents: "departments: oncology deliveries: open",
			remove:     []Command{DropFilingDestination{Name: "chartroom"}},
			namesake:   PutFilingDestination{Destination: FilingDestination{Name: "chartroom", Everybody: true}},
		},
	} {
		t.Run(string(c.kind), func(t *testing.T) {
			l := configured(t)
			if got := dependentsOf(t, l, c.kind, strings.ToUpper(c.name)); got != c.dependents {
				t.Errorf("the dependents are\n%s, want\n%s", got, c.dependents)
			}
			for _, command := range c.remove {
				must(t, l, command)
			}
			left := bucketsWith(t, l, c.name)
			maps.DeleteFunc(left, func(b bucket, _ bool) bool { return slices.Contains(pastBuckets, b) })
			if got, want := slices.Sorted(maps.Keys(left)), slices.Sorted(maps.Keys(c.inert)); !slices.Equal(got, want) {
				t.Errorf("the name is left in %v, want only %v", got, want)
			}
			must(t, l, c.namesake)
			if got := dependentsOf(t, l, c.kind, c.name); got != c.inherited {
				t.Errorf("a namesake has the dependents %q, want %q", got, c.inherited)
			}
			checkNothingDelivers(t, l, c.kind)
		})
	}
	t.Run("coverage", checkReferenceFields)
}

// checkNothingDelivers checks the references that the removal of an object of configured has left, and what must stay.
func checkNothingDelivers(t *testing.T, l *Ledger, kind fax.ObjectKind) {
	left, _ := l.LeaversAddress("Quentin@example.org")
	sender, _ := l.MailSenderOrDomain("quentin@example.org")
	suspended, _ := l.OrphanedDestinations()
	if got, want := []bool{left, sender == "", len(suspended) == 1}, kind == fax.ObjectAccount; slices.Contains(got, !want) {
		t.Errorf("the address and the webhook have ended: %v, want %t", got, want)
	}
	if j, _ := l.Job("local"); (j.State == fax.Held) != (kind == fax.ObjectSite) {
		t.Errorf("the fax to a local number is %s", j.State)
	}
	rules, _ := l.RoutingRules()
	for _, r := range rules {
		if err := r.Check(); err != nil {
			t.Errorf("rule %s: %v", r.Name, err)
		}
	}
	state := dump(t, l, false)
	if !strings.Contains(state, "\nholds ") || !strings.Contains(state, "\nretention ") || !strings.Contains(state, "B = ward") {
		t.Error("the hold, the retention period or another department's mapping is gone")
	}
}

// checkReferenceFields fails for a new bucket, and for a new text field of the stored configuration.
func checkReferenceFields(t *testing.T) {
	var found []string
	for _, b := range buckets {
		found = append(found, "bucket "+string(b))
	}
	var walk func(name string, of reflect.Type)
	walk = func(name string, of reflect.Type) {
		switch of.Kind() {
		case reflect.String:
			found = append(found, name)
		case reflect.Slice, reflect.Pointer, reflect.Map:
			walk(name, of.Elem())
		case reflect.Struct:
			for f := range of.Fields() {
				if f.Type == reflect.TypeFor[owner]() || f.Type == reflect.TypeFor[[]owner]() {
					found = append(found, of.Name()+" "+f.Name)
				} else if f.Tag.Get("msgpack") != "-" {
					walk(of.Name()+" "+f.Name, f.Type)
				}
			}
		}
	}
	for _, record := range []any{accountRecord{}, apiTokenRecord{}, coverRecord{}, departmentRecord{}, filingDestinationRecord{},
		groupRecord{}, leaveRecord{}, routingRecord{}, SettingValue{}, SiteRecord{}, tokenRecord{}, webhookRecord{},
		fax.AddressBook{}, fax.DialRule{}, fax.MailAccount{}, fax.Node{}, fax.PlanRule{}, fax.PolicyRule{}, fax.Route{}} {
		walk("", reflect.TypeOf(record))
	}
	const path = "testdata/reference-fields.txt"
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	covered := map[string]bool{}
	for line := range strings.Lines(string(data)) {
		record, fields, _ := strings.Cut(line, ":")
		for field := range strings.FieldsSeq(fields) {
			covered[record+" "+field] = true
		}
	}
	for _, name := range found {
		if !covered[name] {
			t.Errorf("%s is new. If it can name an account, department, site or destination, use it in configured. Then list it in %s", name, path)
		}
	}
}

func TestRuleWithoutActionsStillShieldsItsFaxes(t *testing.T) {
	lab := fax.RoutingRule{Name: "lab", Callers: []string{"7"}, Accounts: []string{"Ana"}}
	personal := fax.RoutingRule{Name: "ana", Called: []string{"7"}, Accounts: []string{"Ana"}}
	for i, c := range []struct {
		first, later fax.RoutingRule
		stays        bool
	}{
		{lab, fax.RoutingRule{Junk: true}, true},
		{lab, fax.RoutingRule{Mail: []string{"all@example.org"}}, true},
		{lab, fax.RoutingRule{Accounts: []string{"admin"}}, false},
		{personal, fax.RoutingRule{Folders: []string{"archive"}}, false}, // a person's numbers never kept faxes from that rule
	} {
		for _, leave := range []Command{DropAccount{Name: "ana", Hold: true}, Offboard{Name: "ana"}} {
			l := routingLedger(t)
			must(t, l, FinishUpgrade{At: 1, Level: Revision10})
			c.later.Name = "later"
			for _, command := range []Command{PutRoutingRule{Rule: c.first}, PutRoutingRule{Rule: c.later}, leave} {
				must(t, l, command)
			}
			if got := ruleActions(l); (len(got) == 2) != c.stays {
				t.Errorf("case %d, %T: the rules are %q", i, leave, got)
			}
		}
	}
}

func TestSuccessorJoinsAndGetsHeldFax(t *testing.T) {
	l := routingLedger(t)
	later := job("later", "Ana", 1)
	later.Job.Departments = []string{"ward"}
	for _, c := range []Command{
		PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"Ana"}}},
		later, job("doubtful", "Ana", 1), job("paused", "Ana", 1), Direct{Job: "paused", State: fax.Held},
		BlockAccount{Name: "Ana", Blocked: true}, HoldInDoubt{Jobs: []string{"doubtful"}},
		Offboard{Name: "Ana", Plan: fax.Offboarding{Successor: "admin", Join: true}},
	} {
		must(t, l, c)
	}
	if ward, _ := l.Department("ward"); fmt.Sprint(ward.Members) != "[admin]" {
		t.Errorf("the members are %v", ward.Members)
	}
	for id, want := range map[string]fax.State{"later": fax.Queued, "doubtful": fax.Held, "paused": fax.Held} {
		if j, _ := l.Job(id); j.State != want || j.Owner != "admin" {
			t.Errorf("%s is %s, of %s; want %s", id, j.State, j.Owner, want)
		}
	}
}
