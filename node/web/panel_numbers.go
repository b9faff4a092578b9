package web

import (
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const maxNumberRows = 200

var numbersPanel = panel{
	Path: "/admin/numbers", Title: msg("Numbers"),
	about:    msg("Each fax number belongs to a person or a department. Its owner gets the faxes to it, and shows it as the caller ID."),
	sections: (*panelRequest).numberSections,
	actions: map[string]panelAction{
		"add": {func(r *panelRequest) error {
			return r.visit.GiveNumber(r.Context(), fax.NumberOwner{Number: r.field("number"), Account: r.field("account"), Department: r.field("department")})
		}, msg("Saved.")},
		"remove": {func(r *panelRequest) error { return r.visit.ReleaseNumber(r.Context(), r.field("number"), "") }, msg("Removed.")},
	},
}

func (r *panelRequest) numberSections() ([]section, error) {
	departments, err := r.visit.Departments(r.Context())
	if err != nil {
		return nil, err
	}
	choices := optionsOf("")
	for _, d := range departments {
		choices = append(choices, option{d.Name, d.Name})
	}
	list := section{Columns: []string{msg("Number"), msg("Owner"), msg("Rules"), msg("Last call")}, Empty: msg("No numbers were found.")}
	numbers, err := r.visit.OwnNumbers(r.Context())
	search := r.URL.Query().Get("search")
	for _, n := range numbers {
		row := r.numberRow(n)
		if !hasDigits(n.Number, search) && !strings.Contains(fax.Fold(row.Cells[1]), fax.Fold(search)) {
			continue
		}
		if len(list.Rows) == maxNumberRows {
			list.Hint = msg("Only the first numbers are shown. Search to find the others.")
			break
		}
		list.Rows = append(list.Rows, row)
	}
	all := []section{list, {Title: msg("Add a number"), Form: &panelForm{Action: "add", Button: msg("Add"), Inputs: []input{
		{Name: "number", Label: msg("Fax number"), Hint: msg("For a block, write 03055501* or 0305550120..29."), Required: true},
		{Name: "account", Label: msg("Account"), Options: r.accountOptions()},
		{Name: "department", Label: msg("Or department"), Type: "select", Options: choices},
	}}}}
	if len(numbers) > maxNumberRows/10 {
		all = slices.Insert(all, 0, section{Form: &panelForm{Button: msg("Show"), Values: r.URL.Query(), Inputs: []input{{Name: "search", Label: msg("Number or owner"), Type: "search"}}}})
	}
	return all, err
}

func (r *panelRequest) numberRow(n fax.OwnNumber) tableRow {
	owner, values := r.fullName(n.Owner), url.Values{"number": {n.Number}}
	if department, ok := strings.CutPrefix(n.Owner, "@"); ok {
		owner, values["department"] = r.T("%s (department)", department), []string{department}
	} else {
		values.Set("account", n.Owner)
	}
	row := tableRow{Cells: []string{n.Number, owner, n.Rules, r.when(n.LastCall)}}
	if !strings.ContainsAny(n.Number, "*.") {
		row.Cells[0] = r.Phone(n.Number)
	}
	if n.Unconfirmed {
		row.Note = r.T("Not yet used as the caller ID")
		if n.Inside == "" {
			row.Note = r.T("Dialled through the carrier, and not yet used as the caller ID")
		}
		row.Button = &button{Label: msg("Confirm the owner"), Action: "add", Values: values}
	}
	if n.Owner != "" {
		row.Other = &button{Label: msg("Remove"), Action: "remove", Values: values}
	}
	return row
}

// hasDigits reports whether numbers contains the searched number or part of one, ignoring its trunk prefix.
func hasDigits(numbers, search string) bool {
	digits := strings.TrimLeft(fax.Digits(search), "0")
	return digits != "" && strings.Contains(numbers, digits)
}

// numbersByAccount returns the fax numbers of each account.
func (r *request) numbersByAccount() (map[string][]string, error) {
	owners, err := r.visit.NumberOwners(r.Context())
	numbers := map[string][]string{}
	for _, o := range owners {
		if o.Account != "" {
			numbers[o.Account] = append(numbers[o.Account], o.Number)
		}
	}
	return numbers, err
}
