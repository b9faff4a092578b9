package web

import (
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personSections returns the parts of a person's page for the default department and the deputy. It omits
// those that the user cannot change.
func (r *request) personSections(p personForm, rejected form) (sections []section) {
	name := p.Account.Name
	if departments := p.stored()["department"]; len(departments) > 1 {
		if chosen, err := r.visit.DefaultDepartment(r.Context(), name); err == nil {
			choices := append([]option{{"", "–"}, {fax.Personally, r.T("No department")}}, optionsOf(departments...)...)
			sections = append(sections, section{Title: msg("Default department"), Form: &panelForm{
				Action: "send-for",
				Button: msg("Save"),
				Inputs: []input{{Name: "send-for", Label: msg("Send for"), Type: "select", Options: choices}},
				Values: url.Values{"send-for": {chosen}},
			}})
		}
	}
	if d, covers, err := r.visit.DeputyOf(r.Context(), name); err == nil {
		s := r.deputySection(name, d, r.accountOptions(), "deputy", button{Action: "no-deputy", Values: url.Values{"name": {name}}})
		s.Title, s.Hint = msg("Deputy"), msg("The deputy gets all open faxes of this person, also earlier and personal ones.")
		if !covers {
			s.Rows[0].Note = r.T("Cannot act as deputy. Name another.")
		}
		sections = append(sections, s)
	}
	for _, s := range sections {
		s.Form.Inputs = append(s.Form.Inputs, input{Name: "name", Type: "hidden"})
		s.Form.Values.Set("name", name)
		if rejected.Name == s.Form.Action {
			s.Form.Values = r.PostForm
		}
	}
	return sections
}

func (r *request) setDefaultDepartment(name string) error {
	return r.visit.SetDefaultDepartment(r.Context(), name, r.field("send-for"))
}

func (r *request) setDeputyOf(name string) error {
	d, err := r.postedDeputy()
	if err != nil {
		return err
	}
	return r.visit.SetDeputyOf(r.Context(), name, d)
}

func (r *request) endDeputyOf(name string) error {
	return r.visit.SetDeputyOf(r.Context(), name, fax.Deputy{})
}
