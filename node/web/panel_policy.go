package web

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

var policyPanel = panel{
	Path: "/admin/policy", Title: msg("Locked settings"),
	about:    msg("Users can change a default, but not a locked value. The rule of a site takes precedence over the rule of the cluster."),
	sections: (*panelRequest).policySections,
	actions: map[string]panelAction{
		"set": {func(r *panelRequest) error {
			if r.field("value") == "" { // the desk would remove the rule
				return fax.Errorf(fax.Invalid, "enter a value")
			}
			return r.putPolicy(r.field("value"))
		}, msg("Saved.")},
		"unset": {func(r *panelRequest) error { return r.putPolicy("") }, msg("Removed.")},
	},
}

func (r *panelRequest) putPolicy(value string) error {
	return r.visit.PutPolicy(r.Context(), []fax.PolicyRule{{Key: r.field("key"), Site: r.field("site"), Value: value, Locked: r.PostForm.Has("locked")}})
}

// policyKey is a setting that the policy can hold.
type policyKey struct {
	option
	value input
}

func (r *request) policyKeys() (keys []policyKey) {
	describe := func(key, help string, choices []option, number bool) {
		value := input{Name: "value", Label: r.policyLabel(key, help), Options: choices, Required: true}
		if policyLabels[key] != "" { // otherwise the label is the help text
			value.Hint = r.Sentence(help)
		}
		if choices != nil {
			value.Type = "select"
		} else if number {
			value.Type = "number"
		}
		keys = append(keys, policyKey{option{key, value.Label}, value})
	}
	for _, k := range fax.ProfileKeys() {
		describe(k.Name, k.Help, optionsOf(k.Words...), k.Number)
	}
	for _, k := range policy.FileKeys() {
		choices := optionsOf(k.Words...)
		if k.Kind == settings.Flag {
			choices = []option{{"1", r.T("Yes (1)")}, {"0", r.T("No (0)")}}
		}
		describe(policy.KeyOf(k.Section, k.Name), k.Help, choices, k.Kind == settings.Number || k.Kind == settings.Port)
	}
	return keys
}

// policySections lists the rules. The administrator chooses a setting first, because the form for
// its value depends on it.
func (r *panelRequest) policySections() ([]section, error) {
	rules, err := r.visit.PolicyRules(r.Context())
	keys, choice := map[string]policyKey{}, input{Name: "key", Label: msg("Setting"), Type: "select"}
	for _, k := range r.policyKeys() {
		keys[k.Value], choice.Options = k, append(choice.Options, k.option)
	}
	site := input{Name: "site", Label: msg("Site"), Type: "select", Key: true, Options: []option{{"", r.T("Whole cluster")}}}
	site.Options = append(site.Options, optionsOf(slices.DeleteFunc(r.siteNames(), func(s string) bool { return s == "" })...)...)
	s := section{Columns: []string{msg("Setting"), msg("Value"), msg("Kind"), msg("Site"), msg("Set by")}, Empty: msg("There are no rules.")}
	chosen, editing := r.FormValue("key"), r.field("editing") != ""
	for _, x := range rules {
		kind, values := r.T("Default"), url.Values{"key": {x.Key}, "site": {x.Site}, "value": {x.Value}}
		if x.Locked {
			kind, values["locked"] = r.T("Locked#setting"), []string{"on"}
		}
		row := tableRow{
			Cells: []string{cmp.Or(keys[x.Key].Text, x.Key), x.Value, kind, cmp.Or(x.Site, r.T("Whole cluster")), r.fullName(x.By)},
			Edit:  values, Button: &button{Label: msg("Remove"), Action: "unset", Values: values},
		}
		if s.Rows = append(s.Rows, row); row.Key() == r.URL.Query().Get("edit") {
			chosen, editing = x.Key, true
		}
	}
	if editing {
		site.Type = "hidden"
	}
	s.Form = &panelForm{Button: msg("Add a rule"), Inputs: []input{choice}}
	if k, known := keys[chosen]; known {
		s.Form = &panelForm{Action: "set", Button: msg("Save"), Values: url.Values{"key": {chosen}, "locked": {"on"}}, Inputs: []input{
			{Name: "key", Type: "hidden", Key: true}, k.value, site, {Name: "locked", Label: msg("Users cannot change the value"), Type: "checkbox"},
		}}
	}
	return []section{s}, err
}
