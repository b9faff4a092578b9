package web

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	rulesPerPage = 100
)

// rulesSection is the part of the page "Routing" that lists, edits and tests the routing rules.
type rulesSection struct {
	Rules            []fax.RoutingRule // one page of them
	Count            int
	Previous, Next   int // positions at which the adjacent pages start, or 0
	Conditions, Acts []ruleField
	Asked            url.Values // the values of the test form
	Test             *fax.RoutingTest
	TestError        string
	Reading          *fax.ReadingProgress // nil if no node reads faxes
}

// ruleField is an input of the rule form that holds a list.
type ruleField struct {
	Name, Label, Example string
	of                   func(*fax.RoutingRule) *[]string
}

var (
	ruleConditionFields = []ruleField{
		{"called", msg("Called numbers"), "5550100..49; 55502*", func(r *fax.RoutingRule) *[]string { return &r.Called }},
		{"callers", msg("Callers"), "+49 40 5550*; none", func(r *fax.RoutingRule) *[]string { return &r.Callers }},
		{"stations", msg("Station IDs"), "City Lab*", func(r *fax.RoutingRule) *[]string { return &r.Stations }},
		{"subaddresses", msg("Sub-addresses"), "12; 20..29", func(r *fax.RoutingRule) *[]string { return &r.Subaddresses }},
		{"codes", msg("Bar codes"), "LAB-*", func(r *fax.RoutingRule) *[]string { return &r.Codes }},
		{"texts", msg("Words in the text"), "", func(r *fax.RoutingRule) *[]string { return &r.Texts }},
		{"lines", msg("Lines"), "north/line1; south/*", func(r *fax.RoutingRule) *[]string { return &r.Lines }},
	}
	ruleActionFields = []ruleField{
		{"accounts", msg("Assign to accounts"), "", func(r *fax.RoutingRule) *[]string { return &r.Accounts }},
		{"departments", msg("Assign to departments"), "", func(r *fax.RoutingRule) *[]string { return &r.Departments }},
		{"mail", msg("Mail to"), "name@example.org", func(r *fax.RoutingRule) *[]string { return &r.Mail }},
		{"printers", msg("Print on"), "hall; south/hall", func(r *fax.RoutingRule) *[]string { return &r.Printers }},
		{"folders", msg("Write to folders"), "", func(r *fax.RoutingRule) *[]string { return &r.Folders }},
		{"forward", msg("Forward to fax numbers"), "", func(r *fax.RoutingRule) *[]string { return &r.Forward }},
	}
)

// rulesSection returns the page section that lists the routing rules.
// If the URL names a rule to edit and f is empty, it fills f with that rule.
func (r *request) rulesSection(f *form) (*rulesSection, error) {
	rules, err := r.visit.RoutingRules(r.Context())
	if err != nil {
		return nil, err
	}
	q := r.URL.Query()
	s := &rulesSection{Count: len(rules), Conditions: ruleConditionFields, Acts: ruleActionFields, Asked: q}
	if p, err := r.visit.ReadingProgress(r.Context()); err == nil && len(p.OCRNodes)+len(p.CodeNodes) > 0 {
		s.Reading = &p
	}
	from, _ := strconv.Atoi(q.Get("from")) // anything invalid shows the first page
	if i := slices.IndexFunc(rules, func(rule fax.RoutingRule) bool { return rule.Name == q.Get("rule") }); i >= 0 && f.Name == "" {
		*f, from = filled("rule", ruleValues(rules[i])), i+1
	}
	start := max(min(from, len(rules))-1, 0) / rulesPerPage * rulesPerPage
	s.Rules, s.Previous = rules[start:min(start+rulesPerPage, len(rules))], start
	s.Rules = slices.Clone(s.Rules)
	for i, rule := range s.Rules {
		s.Rules[i].Accounts, s.Rules[i].ForwardAs = r.fullNames(rule.Accounts), r.fullName(rule.ForwardAs)
	}
	if start+rulesPerPage < len(rules) {
		s.Next = start + rulesPerPage + 1
	}
	if q.Has("test") {
		switch t, err := r.testRouting(q); fax.KindOf(err) {
		case fax.Invalid, fax.NotFound:
			s.TestError = r.ErrorText(err)
		default:
			t.Decision.Accounts = r.fullNames(t.Decision.Accounts)
			s.Test = &t
			return s, err
		}
	}
	return s, nil
}

func (r *request) testRouting(q url.Values) (fax.RoutingTest, error) {
	value := func(name string) string { return strings.TrimSpace(q.Get(name)) }
	call := fax.RoutingCall{Line: value("line"), Called: value("test"), Caller: value("sender"), Station: value("station"), Subaddress: value("subaddress"), AnswerFor: value("answer-for")}
	call.Text, call.Code = value("text"), value("code")
	if text := value("at"); text != "" {
		at, err := time.ParseInLocation("2006-01-02T15:04", text, time.Local)
		if err != nil {
			return fax.RoutingTest{}, fax.Errorf(fax.Invalid, "%.40q is not a date and time", text)
		}
		call.At = fax.At(at)
	}
	return r.visit.TestRouting(r.Context(), call)
}

// ruleValues returns the form values for editing a rule. The field named "is" holds the rule's name.
func ruleValues(rule fax.RoutingRule) url.Values {
	values := map[string]string{"is": rule.Name, "hours": rule.Hours, "zone": rule.Zone, "forward-as": rule.ForwardAs}
	for _, f := range slices.Concat(ruleConditionFields, ruleActionFields) {
		values[f.Name] = strings.Join(*f.of(&rule), "; ")
	}
	if rule.Wait != 0 {
		values["wait"] = strconv.Itoa(rule.Wait)
	}
	for name, on := range map[string]bool{"link-only": rule.LinkOnly, "to-sender": rule.ToSender, "junk": rule.Junk, "continue": rule.Continue} {
		if on {
			values[name] = "on"
		}
	}
	return valuesOf(values)
}

func (r *request) saveRoutingRule() error {
	if err := mergeRecord(r, r.visit.RoutingRules, func(x fax.RoutingRule) bool { return x.Name == r.field("is") }, ruleValues); err != nil {
		return err
	}
	rule := fax.RoutingRule{Name: r.field("is"), Hours: r.field("hours"), Zone: r.field("zone"), ForwardAs: r.field("forward-as"),
		LinkOnly: r.field("link-only") != "", ToSender: r.field("to-sender") != "", Junk: r.field("junk") != "", Continue: r.field("continue") != ""}
	for _, f := range slices.Concat(ruleConditionFields, ruleActionFields) {
		values := splitList(r.field(f.Name))
		if slices.Contains([]string{"stations", "codes", "texts", "forward"}, f.Name) { // these values may contain commas
			values = nil
			for value := range strings.SplitSeq(r.field(f.Name), ";") {
				if value = strings.TrimSpace(value); value != "" {
					values = append(values, value)
				}
			}
		}
		*f.of(&rule) = values
	}
	if text := r.field("wait"); text != "" && rule.NeedsReading() {
		var err error
		if rule.Wait, err = strconv.Atoi(text); err != nil {
			return fax.Errorf(fax.Invalid, "%.40q is not a number of seconds", text)
		}
	}
	if rule.Name == "" {
		rule.Name = r.field("name")
		rules, err := r.visit.RoutingRules(r.Context())
		if err != nil {
			return err
		}
		if slices.ContainsFunc(rules, func(have fax.RoutingRule) bool { return fax.Fold(have.Name) == fax.Fold(rule.Name) }) {
			return fax.Errorf(fax.Exists, "a rule named %q already exists: edit that rule, or choose another name", rule.Name)
		}
	}
	return r.visit.PutRoutingRule(r.Context(), rule)
}

func (r *request) moveRoutingRule() error {
	place, err := strconv.Atoi(r.field("place"))
	if err != nil {
		return fax.Errorf(fax.Invalid, "enter the rule's position as a number")
	}
	return r.visit.MoveRoutingRule(r.Context(), r.field("name"), place)
}

func (r *request) dropRoutingRule() error {
	return r.visit.DropRoutingRule(r.Context(), r.field("name"))
}
