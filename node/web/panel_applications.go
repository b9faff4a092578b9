package web

import (
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const applicationsPath = "/admin/applications"

var applicationsPanel = panel{
	Path:     applicationsPath,
	Title:    msg("Applications"),
	about:    msg("An application has its own account without a password. Its token and webhook reach only what you choose here."),
	sections: (*panelRequest).applicationSections,
	actions: map[string]panelAction{
		"save":  {run: (*panelRequest).saveApplication},
		"token": {run: (*panelRequest).createApplicationToken},
	},
}

// applicationRights returns the options for those of rights that an application can have.
func (r *request) applicationRights(rights fax.Rights) (options []option) {
	for _, right := range rightLabels {
		if right.Bit == fax.MaySendForOthers {
			right.Word = msg("send in the name of anybody")
		}
		if (rights & fax.ApplicationRights).Has(right.Bit) {
			options = append(options, option{Value: right.Bit.String(), Text: r.T(right.Word)})
		}
	}
	return options
}

func (r *panelRequest) applicationSections() ([]section, error) {
	applications, err := r.visit.Applications(r.Context())
	if err != nil {
		return nil, err
	}
	departments, err := r.visit.Departments(r.Context())
	if err != nil {
		return nil, err
	}
	hooks, err := r.applicationWebhooks()
	if err != nil {
		return nil, err
	}
	list := section{Columns: []string{msg("Name"), msg("Rights"), msg("Sends for"), msg("Receives for")}}
	var names []string
	for _, a := range applications {
		names = append(names, a.Name)
		list.Rows = append(list.Rows, r.applicationRow(a, hooks[a.Name].Address))
	}
	edited := func(row tableRow) bool { return row.Key() == r.URL.Query().Get("edit") }
	list.Form = r.applicationForm(departments)
	if slices.ContainsFunc(list.Rows, edited) || r.field("editing") != "" && r.result == nil {
		return []section{list}, nil
	}
	expiry := input{Name: "days", Label: msg("Token expires after (days)"), Type: "number", Hint: msg("0 means never.")}
	list.Form.Inputs, list.Form.Button = append(list.Form.Inputs, expiry), msg("Add the application")
	if len(names) == 0 {
		return []section{list}, nil
	}
	token := &panelForm{Action: "token", Button: msg("Create"), Inputs: []input{
		{Name: "account", Label: msg("Account"), Type: "select", Options: optionsOf(names...)},
		{Name: "token", Label: msg("Name"), Required: true},
		expiry,
	}}
	return []section{list, {Title: msg("Create another token"), Form: token}}, nil
}

// applicationWebhooks returns the webhook that the form shows for each owner. Of several, that is the one with its name.
func (r *request) applicationWebhooks() (map[string]fax.Destination, error) {
	all, err := r.visit.Destinations(r.Context())
	hooks := map[string]fax.Destination{}
	for _, d := range all {
		if !d.Callbacks && (hooks[d.Owner()].Name == "" || d.Name == d.Owner()) {
			hooks[d.Owner()] = d
		}
	}
	return hooks, err
}

func (r *request) applicationRow(a fax.Application, webhook string) tableRow {
	values := url.Values{"name": {a.Name}, "sends-for": a.SendsFor, "department": a.Departments, "webhook": {webhook}}
	var rights []string
	for _, right := range r.applicationRights(a.Rights) {
		values.Add("right", right.Value)
		rights = append(rights, right.Text)
	}
	return tableRow{
		Cells: []string{a.Name, strings.Join(rights, "; "), strings.Join(a.SendsFor, ", "), strings.Join(a.Departments, ", ")},
		Link:  personAddress(a.Name),
		Edit:  values,
	}
}

func (r *request) applicationForm(departments []fax.Department) *panelForm {
	var names []string
	for _, d := range departments {
		names = append(names, d.Name)
	}
	choices := optionsOf(names...)
	inputs := []input{
		{Name: "name", Label: msg("Name"), Required: true, Key: true},
		{Name: "sends-for", Label: msg("Sends in the name of the members of"), Type: "checkboxes", Options: choices},
		{Name: "department", Label: msg("Reads and handles faxes as a member of"), Type: "checkboxes", Options: choices},
		{Name: "right", Label: msg("Rights"), Type: "checkboxes", Options: r.applicationRights(fax.ApplicationRights)},
		{Name: "webhook", Label: msg("Webhook URL (optional)"), Type: "url"},
	}
	inputs = slices.DeleteFunc(inputs, func(in input) bool { return in.Type == "checkboxes" && in.Options == nil })
	return &panelForm{Action: "save", Button: msg("Save"), Inputs: inputs}
}

func (r *panelRequest) saveApplication() error {
	rights, err := fax.ParseRights(strings.Join(r.PostForm["right"], ","))
	if err != nil {
		return err
	}
	expires, err := r.tokenExpiry()
	if err != nil {
		return err
	}
	hooks, err := r.applicationWebhooks()
	if err != nil {
		return err
	}
	change := fax.ApplicationChange{
		Application: fax.Application{
			Name:        r.field("name"),
			Rights:      rights,
			SendsFor:    r.PostForm["sends-for"],
			Departments: r.PostForm["department"],
		},
		New:     r.field("editing") == "",
		Expires: expires,
		Webhook: r.field("webhook"),
	}
	hook, address := hooks[change.Name], change.Webhook
	exists := hook.Name != "" && !change.New
	if exists {
		change.Webhook = ""
	}
	secrets, err := r.visit.PutApplication(r.Context(), change)
	if err == nil && exists && address != "" && address != hook.Address {
		err = r.visit.EditDestination(r.Context(), hook.Name, fax.DestinationEdit{Address: &address})
	}
	if err != nil {
		return err
	}
	r.result = []section{{Title: msg("Application saved")}}
	if secrets.Token != "" {
		r.result = []section{newTokenSection(secrets.Token)}
	}
	if secrets.Webhook != "" {
		hint := msg("The receiving application uses this secret to verify requests. It will not be shown again.")
		r.result = append(r.result, section{Title: msg("Signing secret"), Hint: hint, Secret: secrets.Webhook})
	}
	return nil
}

func (r *panelRequest) createApplicationToken() error {
	expires, err := r.tokenExpiry()
	if err != nil {
		return err
	}
	secret, err := r.visit.NewApplicationToken(r.Context(), r.field("account"), r.field("token"), expires)
	if err == nil {
		r.result = []section{newTokenSection(secret)}
	}
	return err
}
