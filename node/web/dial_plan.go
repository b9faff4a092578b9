package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

const dialPlanPath = "/admin/dialling"

// dialPlanPage is the data of the page "Dial plan": rules, number test and blocked numbers.
type dialPlanPage struct {
	Rules   []planRow
	Callers []option // choices for "Dialled by"
	Sites   []option
	Waits   []waitChoice
	Blocked []fax.BlockedNumber
	Form    form
	Typed   string
	Result  *fax.NumberTest
	Wrong   string
}

type planRow struct {
	fax.PlanRule
	By       string
	Then     string // fallback if the rule's lines cannot dial
	Change   string // URL of the edit form; "" for a legacy dial rule
	Up, Down int    // position after moving up or down; 0 if it cannot move
	Which    string // name of the rule in button labels
	Prefix   string // of a legacy dial rule
}

type option struct{ Value, Text string }

// waitChoice is a form field for how long a fax waits before the next dial plan rule
// applies.
type waitChoice struct {
	Field, Text string
	Options     []option
}

func (r *request) dialPlan() error {
	f := form{Done: dialPlanActions[r.URL.Query().Get("done")].done}
	return r.renderDialPlan(http.StatusOK, f)
}

func (r *request) renderDialPlan(code int, f form) error {
	rules, err := r.visit.DialPlan(r.Context())
	if err != nil {
		return err
	}
	blocked, err := r.visit.BlockedNumbers(r.Context())
	if err != nil {
		return err
	}
	nodes, err := r.visit.Cluster(r.Context())
	if err != nil {
		return err
	}
	if name := r.URL.Query().Get("change"); f.Name == "" && name != "" {
		if i := slices.IndexFunc(rules, func(x fax.PlanRule) bool { return !x.Older && x.Name == name }); i >= 0 {
			f = filled("rule", ruleFields(rules[i]))
		}
	}
	p := dialPlanPage{Rules: planRows(rules, r.Locale), Blocked: blocked, Form: f, Waits: waitChoices(f, r.Locale), Typed: strings.TrimSpace(r.URL.Query().Get("number"))}
	p.Callers, p.Sites = callerOptions(nodes, r.Locale)
	p.Callers, p.Sites = withCurrent(p.Callers, f.Of("rule", "by"), r.Locale), withCurrent(p.Sites, f.Of("rule", "inside"), r.Locale)
	if p.Typed != "" {
		test, err := r.visit.TestNumber(r.Context(), p.Typed)
		switch {
		case err == nil:
			p.Result = &test
		case fax.KindOf(err) == fax.Invalid:
			p.Wrong = r.ErrorText(err)
		default:
			return err
		}
	}
	return r.render(code, "dial-plan", r.T("Dial plan"), dialPlanPath, p)
}

func planRows(rules []fax.PlanRule, l *locale.Locale) (all []planRow) {
	own := 0 // number of movable rules
	for _, x := range rules {
		if !x.Older {
			own++
		}
	}
	for i, x := range rules {
		row := planRow{PlanRule: x, By: describeCaller(x, l), Then: describeFallback(x, l), Which: cmp.Or(x.Name, x.Numbers), Prefix: strings.TrimSuffix(x.Numbers, "*")}
		if !x.Older {
			row.Change = dialPlanPath + "?" + url.Values{"change": {x.Name}}.Encode() + "#rule"
			if row.Up = i; i+1 < own {
				row.Down = i + 2
			}
		}
		all = append(all, row)
	}
	return all
}

// describeCaller describes which telephone lines a dial plan rule selects.
func describeCaller(x fax.PlanRule, l *locale.Locale) string {
	text := l.T("any line")
	switch {
	case x.Site != "":
		text = l.T("site %s", x.Site)
	case x.Node != "":
		text = l.T("server %s", x.Node)
	case len(x.Lines) > 0:
		text = strings.Join(x.Lines, ", ")
	case x.Rewrite != "":
		text = l.T("the following rules")
	}
	if x.Rewrite != "" {
		text = l.T("%s, rewritten to %s", text, x.Rewrite)
	}
	if x.Gone {
		text = l.T("%s (no longer exists)", text)
	}
	return text
}

// describeFallback describes when a fax falls through to the next rule.
func describeFallback(x fax.PlanRule, l *locale.Locale) string {
	if !x.NamesLines() {
		return ""
	}
	down, busy := describeDelay(x.Down, l), describeDelay(x.Busy, l)
	if down == busy {
		return l.T("Down or busy: %s.", down)
	}
	return l.T("Down: %s; busy: %s.", down, busy)
}

func describeDelay(seconds int, l *locale.Locale) string {
	switch {
	case seconds == fax.Stay:
		return l.T("wait")
	case seconds == 0:
		return l.T("next rule immediately")
	case seconds%60 == 0:
		return l.T("next rule after %d minute|next rule after %d minutes", seconds/60)
	}
	return l.T("next rule after %d second|next rule after %d seconds", seconds)
}

// callerOptions returns the choices for two fields of the dial plan form: "Dialled by" (any
// line, a site or a server) and the PBX site.
func callerOptions(nodes []fax.NodeStatus, l *locale.Locale) (all, sites []option) {
	all, sites = []option{{"", l.T("any line")}}, []option{{"", l.T("no")}}
	for _, n := range nodes {
		if site := (option{n.Node.Site, n.Node.Site}); site.Value != "" && !slices.Contains(sites, site) {
			sites = append(sites, site)
			all = append(all, option{"site " + site.Value, l.T("site %s", site.Value)})
		}
	}
	for _, n := range nodes {
		all = append(all, option{"node " + n.Node.Name, l.T("server %s", n.Node.Name)})
	}
	return all, sites
}

// withCurrent appends current to options if it is missing, as for a removed site or server.
// Otherwise the form would select and save a different option.
func withCurrent(options []option, current string, l *locale.Locale) []option {
	if slices.ContainsFunc(options, func(o option) bool { return o.Value == current }) {
		return options
	}
	return append(options, option{current, l.T("%s (no longer exists)", current)})
}

// waitChoices returns the three delay drop-downs of the dial plan form. Each includes the
// edited rule's current value.
func waitChoices(f form, l *locale.Locale) []waitChoice {
	all := []waitChoice{
		{Field: "down", Text: l.T("If all lines are down")},
		{Field: "closed", Text: l.T("If all lines are outside their calling hours")},
		{Field: "busy", Text: l.T("If all lines are busy")},
	}
	for i := range all {
		seconds := []int{fax.Stay, 0, 5, 60, 600}
		if has, err := strconv.Atoi(f.Of("rule", all[i].Field)); err == nil && !slices.Contains(seconds, has) {
			seconds = append(seconds, has)
		}
		for _, s := range seconds {
			all[i].Options = append(all[i].Options, option{strconv.Itoa(s), describeDelay(s, l)})
		}
	}
	return all
}

// Chosen returns the delay to preselect in the form: the rule's value, or the default.
func (w waitChoice) Chosen(f form) string {
	usual := "5"
	if w.Field == "busy" {
		usual = strconv.Itoa(fax.Stay)
	}
	return cmp.Or(f.Of("rule", w.Field), usual)
}

func ruleFields(x fax.PlanRule) url.Values {
	by := ""
	if x.Site != "" {
		by = "site " + x.Site
	} else if x.Node != "" {
		by = "node " + x.Node
	}
	return valuesOf(map[string]string{
		"name": x.Name, "numbers": x.Numbers, "by": by, "lines": strings.Join(x.Lines, ", "), "rewrite": x.Rewrite, "inside": x.Inside, "place": strconv.Itoa(x.Place),
		"down": strconv.Itoa(x.Down), "closed": strconv.Itoa(x.Closed), "busy": strconv.Itoa(x.Busy),
	})
}

func (r *request) parseRule() (x fax.PlanRule, err error) {
	x = fax.PlanRule{Name: r.field("name"), Numbers: r.field("numbers"), Rewrite: r.field("rewrite"), Inside: r.field("inside"), Lines: splitList(r.field("lines"))}
	if len(x.Lines) == 0 {
		switch kind, name, _ := strings.Cut(r.field("by"), " "); kind {
		case "site":
			x.Site = name
		case "node":
			x.Node = name
		}
	}
	for field, to := range map[string]*int{"place": &x.Place, "down": &x.Down, "closed": &x.Closed, "busy": &x.Busy} {
		if *to, err = strconv.Atoi(cmp.Or(r.field(field), "0")); err != nil {
			return x, fax.Errorf(fax.Invalid, "%q is not a number", r.field(field))
		}
	}
	return x, nil
}

// dialPlanActions handles the forms of the page "Dial plan".
var dialPlanActions = map[string]formAction{
	"rule": {func(r *request) error {
		if err := mergeRecord(r, r.visit.DialPlan, func(x fax.PlanRule) bool { return !x.Older && x.Name == r.field("name") }, ruleFields); err != nil {
			return err
		}
		x, err := r.parseRule()
		if err != nil {
			return err
		}
		if x.Place == 0 { // a new rule
			rules, err := r.visit.DialPlan(r.Context())
			if err != nil {
				return err
			}
			if slices.ContainsFunc(rules, func(has fax.PlanRule) bool { return !has.Older && fax.Fold(has.Name) == fax.Fold(x.Name) }) {
				return fax.Errorf(fax.Exists, "rule %q already exists: select it in the list to edit it, or use another name", x.Name)
			}
		}
		x.Place = 0 // keep the current position; another user may have moved the rule
		return r.visit.PutPlanRule(r.Context(), x)
	}, msg("Rule saved. Test a number to check the rule.")},
	"move": {func(r *request) error {
		place, err := strconv.Atoi(r.field("place"))
		if err != nil {
			return fax.Errorf(fax.Invalid, "%q is not a valid position in the dial plan", r.field("place"))
		}
		return r.visit.MovePlanRule(r.Context(), r.field("name"), place)
	}, msg("Rule moved.")},
	"remove": {func(r *request) error {
		if r.PostForm.Has("prefix") {
			return r.visit.DropDialRule(r.Context(), r.field("prefix"))
		}
		return r.visit.DropPlanRule(r.Context(), r.field("name"))
	}, msg("Rule removed.")},
	"block": {func(r *request) error {
		return r.visit.BlockNumber(r.Context(), r.field("number"), r.field("why"))
	}, msg("Number blocked. No line will dial it.")},
	"unblock": {func(r *request) error {
		return r.visit.UnblockNumber(r.Context(), r.field("number"))
	}, msg("Number unblocked.")},
}

func (r *request) dialPlanAction() error {
	return r.runAction(dialPlanActions, dialPlanPath, r.renderDialPlan)
}
