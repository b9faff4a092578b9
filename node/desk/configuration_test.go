package desk

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// configured is a cluster with an administrator's session.
type configured struct {
	*testCluster
	visit *Visit
}

func newConfigured(t *testing.T) configured {
	d, w := setUp(t)
	w.must(ledger.PutNode{Node: fax.Node{Name: "north", Site: "Berlin", Fingerprint: strings.Repeat("a", 64), Knows: ledger.Newest}})
	w.must(ledger.AddAccount{Account: fax.Account{Name: "reception"}, Hash: "$argon2id$x", Node: "north"})
	return configured{w, d.VisitOf(login(t, d, "admin"))}
}

func (c configured) operations() configfile.Cluster {
	return dryRun{c.visit.People, c.visit.Rules, c.ledger} // on the real ledger
}

func (c configured) export() string {
	c.t.Helper()
	f, err := configfile.Read(c.t.Context(), c.operations())
	if err != nil {
		c.t.Fatal(err)
	}
	return f.String()
}

// apply returns the titles of the changes, and checks that applying the file again changes nothing.
func (c configured) apply(file string, prune bool) (titles []string) {
	c.t.Helper()
	for again := range 2 {
		changes, err := c.visit.PreviewConfiguration(c.t.Context(), []byte(file), prune)
		changes = slices.DeleteFunc(changes, func(c fax.ConfigurationChange) bool { return c.Action == fax.ActionKeep })
		if err == nil {
			_, err = configfile.Apply(c.t.Context(), c.operations(), changes)
		}
		if err != nil || again == 1 && len(changes) > 0 {
			c.t.Fatalf("run %d: %v, %v", again+1, err, changes)
		}
		for _, change := range changes {
			titles = append(titles, change.Title())
		}
	}
	return titles
}

func fullConfiguration(t *testing.T) string {
	text, err := os.ReadFile("../../clientlib/configfile/testdata/full.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestConfigurationRoundTrip(t *testing.T) {
	first, second := newConfigured(t), newConfigured(t)
	file, empty := fullConfiguration(t), second.export()
	first.apply(file, false)
	export := first.export()
	if want, setting, _ := strings.Cut(file, "settings:\n"); !strings.HasPrefix(export, want) || !strings.Contains(export, setting) {
		t.Errorf("the export differs from the file:\n%s", export)
	}
	if second.apply(export, false); second.export() != export {
		t.Errorf("the second cluster exports:\n%s", second.export())
	}
	if second.apply(empty, true); second.export() != empty {
		t.Errorf("left after pruning:\n%s", second.export())
	}
}

func TestConfigurationChanges(t *testing.T) {
	for _, c := range []struct {
		name, file string
		prune      bool
		want, has  string
	}{
		{"nothing is removed", "rules: []\ndepartments: [{name: Röntgen, numbers: 030124}]", false, "", ""},
		{"other notation", "dial_plan: [{name: denmark, numbers: +45, lines: north/line1}]\nroutes: [{number: 03 01, caller: 040 123, accounts: RECEPTION}]", false, "", ""},
		{"only listed sections are pruned", "rules: [{name: adverts, stations: TONER*, junk: true}]", true, `remove rules "night"`, ""},
		{"order", "dial_plan: [{name: new, numbers: 1}, {name: wards, numbers: '4??', inside: Berlin, site: Berlin}, {name: denmark, numbers: +45*, lines: north/line1}]", true,
			`add dial_plan "new"; move dial_plan "wards"; remove dial_plan "moved"`, "numbers: \"1*\"\n  - name: \"wards\""},
		{"numbers swap", "departments: [{name: records, numbers: 030124}, {name: Röntgen, numbers: 030123}]", false,
			`change departments "records"; change departments "Röntgen"`, "supervisors: [\"admin\"]\n    numbers: [\"030124\"]"},
		{"a number moves to a new department", "departments: [{name: records}, {name: new, numbers: 03 01 23}]", false,
			`add departments "new"; change departments "records"`, "name: \"new\"\n    numbers: [\"030123\"]"},
		{"members are pruned", "departments: [{name: records, members: admin}, {name: Röntgen, members: reception, numbers: 030124}]", true,
			`change departments "records"`, "members: [\"admin\"]\n  - name"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newConfigured(t)
			w.apply(fullConfiguration(t), false)
			if got := strings.Join(w.apply(c.file, c.prune), "; "); got != c.want || !strings.Contains(w.export(), c.has) {
				t.Errorf("got %s, want %s and %q in:\n%s", got, c.want, c.has, w.export())
			}
		})
	}
}

func TestInvalidConfigurationChangesNothing(t *testing.T) {
	w := newConfigured(t)
	w.apply(fullConfiguration(t), false)
	export := w.export()
	index, _ := w.ledger.Applied()
	for file, want := range map[string]string{
		"rules:\n- {name: a, accounts: nobody}":                                         `no account "nobody"`,
		"rules:\n- {name: a, printers: south/ward}":                                     `no node "south"`,
		"rules:\n- {name: a, junk: true, accounts: admin}":                              "cannot have another action",
		"blocked:\n- number: abc":                                                       "abc",
		"blocked: [{number: 030 99},\n {number: 03099}]":                                "repeats the one on line 2",
		"departments: [{name: a, numbers: 1},\n {name: b, numbers: 1}]":                 "belongs to another department",
		"departments: [{name: records, numbers: 030123},\n {name: b, numbers: 030123}]": "belongs to another department",
		"routes:\n- {number: 0301, accounts: []}":                                       "needs an account",
		"policy:\n- {key: send.cover, value: sometimes}":                                "sometimes",
		"retention:\n- days: -1":                                                        "retention period",
		"settings:\n- {name: totp-groups, value: nobody}":                               `no group "nobody"`,
		"retention:\n- {department: records, days: 0}\ndepartments: []":                 `no department "records"`,
	} {
		_, err := w.visit.PreviewConfiguration(t.Context(), []byte("groups: [{name: frontdesk, rights: send}]\n"+file), true)
		if err == nil || !strings.HasPrefix(err.Error(), "line 3: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want line 3 and %s", file, err, want)
		}
	}
	if after, _ := w.ledger.Applied(); after != index || w.export() != export {
		t.Errorf("dry runs changed the ledger:\n%s", w.export())
	}
}

func TestDryRunRefusesTooLargeChange(t *testing.T) {
	var choices []string
	for i := range 200 {
		choices = append(choices, fmt.Sprintf("c%0199d", i))
	}
	file := "destinations:\n- {name: a, kind: mail, address: a@example.org, everybody: true, fields: [{name: Kind, choices: [" + strings.Join(choices, ", ") + "]}]}"
	_, err := newConfigured(t).visit.PreviewConfiguration(t.Context(), []byte(file), false)
	if err == nil || !strings.Contains(err.Error(), "line 2: ") || !strings.Contains(err.Error(), "too large") {
		t.Errorf("got %v, want line 2 and too large", err)
	}
}

func TestConfigurationCountsExpiredFaxes(t *testing.T) {
	w := newConfigured(t)
	old := incomplete("old")
	old.At = fax.At(time.Now().Add(-72 * time.Hour))
	w.must(ledger.Receive{Fax: old})
	for days, want := range map[string]int{"1": 1, "9": 0} {
		changes, err := w.visit.PreviewConfiguration(t.Context(), []byte("retention: [days: "+days+"]"), false)
		if err != nil || len(changes) != 1 || changes[0].Deletes != want {
			t.Errorf("%s days: %v, %+v", days, err, changes)
		}
	}
}

// faultyCluster fails the department command with the given index.
type faultyCluster struct {
	configfile.Cluster
	failAt int
	cancel context.CancelFunc // if set, it is called instead
}

func (c *faultyCluster) fault(ctx context.Context) error {
	if c.failAt--; c.failAt == -1 && c.cancel != nil {
		c.cancel()
	} else if c.failAt == -1 {
		return fax.Errorf(fax.Unavailable, "no quorum")
	}
	return ctx.Err()
}

func (c *faultyCluster) AddDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	if err := c.fault(ctx); err != nil {
		return err
	}
	return c.Cluster.AddDepartment(ctx, name, e)
}

func (c *faultyCluster) EditDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	if err := c.fault(ctx); err != nil {
		return err
	}
	return c.Cluster.EditDepartment(ctx, name, e)
}

func TestInterruptedApplyLeavesNoNumberWithoutDepartment(t *testing.T) {
	ground.Long(t)
	const (
		before = "departments: [{name: a, numbers: [0301, 0302]}, {name: b, numbers: 0303}, {name: old, numbers: 0304, lines: north/line1}]"
		after  = "departments: [{name: a, numbers: 0303}, {name: b, numbers: 0301}, {name: c, numbers: [0302, 0304], lines: north/line1}]"
	)
	for _, interrupt := range []bool{false, true} {
		for at, finished := 0, false; !finished; at++ {
			w := newConfigured(t)
			w.apply(before, false)
			changes, err := w.visit.PreviewConfiguration(t.Context(), []byte(after), true)
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			c := &faultyCluster{Cluster: w.operations(), failAt: at}
			if interrupt {
				c.cancel = cancel
			}
			_, err = configfile.Apply(ctx, c, changes)
			cancel()
			if finished = c.failAt >= 0; finished && (err != nil || at == 0) {
				t.Fatalf("after %d commands without a fault: %v", at, err)
			}
			for _, entrance := range []string{"0301", "0302", "0303", "0304", "north/line1"} {
				if strings.Count(w.export(), `"`+entrance+`"`) != 1 {
					t.Errorf("fault at command %d (%v): no department has %s", at, err, entrance)
				}
			}
			w.apply(after, true)
		}
	}
}

func TestPruningLeavesAbsentSectionsAlone(t *testing.T) {
	w := newConfigured(t)
	w.apply("departments: [name: icu]\nrules: [{name: night, departments: icu}]", false)
	const renamed = "departments: [name: intensive]\n"
	if _, err := w.visit.PreviewConfiguration(t.Context(), []byte(renamed), true); err == nil || !strings.Contains(err.Error(), `rules "night"`) {
		t.Errorf("got %v, want a refusal that names the rule", err)
	}
	w.apply(renamed+"rules: [{name: night, departments: intensive}]", true)
}

func TestKeptEntriesAreCounted(t *testing.T) {
	const count = 103
	w, file := newConfigured(t), "blocked:\n"
	for i := range count {
		file += fmt.Sprintf("- number: 0900%d\n", 100+i)
	}
	w.apply(file, false)
	kept, err := w.visit.PreviewConfiguration(t.Context(), []byte("blocked: []"), false)
	if err != nil || len(kept)+kept[len(kept)-1].Omitted != count {
		t.Errorf("%v; %d entries, the last of which is %+v", err, len(kept), kept[len(kept)-1:])
	}
}

func TestExportPinsNoDefaults(t *testing.T) {
	if export := newConfigured(t).export(); !strings.Contains(export, "\nsettings: []\n") {
		t.Errorf("a new cluster exports:\n%s", export)
	}
}

func TestApplyGivesNothingBackToALeaver(t *testing.T) {
	for _, file := range []string{"rules: [{name: a, accounts: reception}]", "departments: [{name: a, members: reception}]", "routes: [{number: 0301, accounts: reception}]"} {
		w := newConfigured(t)
		w.apply(file, false)
		if _, err := w.visit.Offboard(t.Context(), "reception", fax.Offboarding{Successor: "admin"}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.visit.PreviewConfiguration(t.Context(), []byte(file), false); err == nil || !strings.Contains(err.Error(), "reception is blocked") {
			t.Errorf("%s: %v", file, err)
		}
	}
}
