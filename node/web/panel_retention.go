package web

import (
	"cmp"
	"maps"
	"net/url"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const retentionPath = "/admin/retention"

var retentionPanel = panel{
	Path: retentionPath, Title: msg("Retention"),
	about:    msg("Faxes are deleted permanently when their period ends. The rule of a department replaces the rule of the cluster."),
	sections: (*panelRequest).retentionSections,
	actions: map[string]panelAction{
		"preview": {run: (*panelRequest).previewRetention},
		"set": {func(r *panelRequest) error {
			change, err := r.retentionChange()
			if err != nil {
				return err
			}
			return r.visit.SetRetention(r.Context(), change)
		}, msg("Saved.")},
		"hold": {func(r *panelRequest) error {
			return r.visit.PutRetentionHold(r.Context(), r.field("fax"), r.field("reason"))
		}, msg("The fax is protected from deletion.")},
		"release": {func(r *panelRequest) error {
			return r.visit.DropRetentionHold(r.Context(), r.field("fax"))
		}, msg("Removed.")},
	},
}

func (r *panelRequest) retentionSections() ([]section, error) {
	protected, holdsErr := r.holdsSection()
	if !r.administers() {
		return []section{protected}, holdsErr
	}
	rules, rulesErr := r.visit.RetentionRules(r.Context())
	departments, departmentsErr := r.visit.Departments(r.Context())
	if err := cmp.Or(rulesErr, holdsErr, departmentsErr); err != nil {
		return nil, err
	}
	scopes := []option{{"", r.T("Whole cluster")}}
	for _, d := range departments {
		scopes = append(scopes, option{d.Name, d.Name})
	}
	periods := section{
		Hint:    msg("A personal fax is kept for the longest period of its people's departments and of the cluster."),
		Columns: []string{msg("Applies to"), msg("Kept for"), msg("Set by"), msg("Time")}, Empty: msg("There are no rules, so all faxes are kept forever."),
		Form: &panelForm{Action: "preview", Button: msg("Preview the change"), Inputs: []input{
			{Name: "department", Label: msg("Applies to"), Type: "select", Options: scopes},
			{Name: "days", Label: msg("Days"), Type: "number", Hint: msg("0 means forever."), Required: true},
		}},
	}
	for _, x := range rules {
		periods.Rows = append(periods.Rows, tableRow{
			Cells:  []string{cmp.Or(x.Department, r.T("Whole cluster")), r.period(x.Days), r.fullName(x.By), r.when(x.At)},
			Button: &button{Label: msg("Remove"), Action: "preview", Values: url.Values{"department": {x.Department}, "remove": {"on"}}},
		})
	}
	return []section{periods, protected}, nil
}

func (r *panelRequest) holdsSection() (section, error) {
	holds, err := r.visit.RetentionHolds(r.Context())
	protected := section{
		Title: msg("Retention holds"), Hint: msg("A hold protects a fax from retention and from deletion by users."),
		Columns: []string{msg("Fax"), msg("Reason"), msg("Set by"), msg("Time")},
		Form: &panelForm{Action: "hold", Button: msg("Protect"), Inputs: []input{
			{Name: "fax", Label: msg("Fax ID"), Hint: msg("The ID is the last part of the fax's web address."), Required: true},
			{Name: "reason", Label: msg("Reason")},
		}},
	}
	for _, h := range holds {
		row := tableRow{Cells: []string{cmp.Or(r.faxName(h.Fax), h.Fax), h.Why, r.fullName(h.By), r.when(h.At)}, Link: "/fax/" + h.Fax}
		if r.administers() {
			row.Button = &button{
				Label:   msg("Remove"),
				Action:  "release",
				Values:  url.Values{"fax": {h.Fax}},
				Warning: msg("The fax will be deleted if its period has ended."),
			}
		}
		protected.Rows = append(protected.Rows, row)
	}
	return protected, err
}

func (r *panelRequest) period(days int) string {
	if days == 0 {
		return r.T("Forever")
	}
	return r.T("%d day|%d days", days)
}

func (r *panelRequest) retentionChange() (fax.RetentionChange, error) {
	days, err := r.number("days")
	return fax.RetentionChange{Department: r.field("department"), Days: days, Remove: r.PostForm.Has("remove")}, err
}

// previewRetention shows the faxes that a change to a retention rule would delete, and a button to
// apply the change.
func (r *panelRequest) previewRetention() error {
	change, err := r.retentionChange()
	if err != nil {
		return err
	}
	p, err := r.visit.PreviewRetention(r.Context(), &change)
	if err != nil {
		return err
	}
	values, period := maps.Clone(r.PostForm), r.period(change.Days)
	values.Del(formKeyField)
	if change.Remove {
		period = r.T("No rule")
	}
	apply := &button{Label: msg("Apply"), Action: "set", Values: values}
	if len(p.Faxes) > 0 {
		apply.Warning = msg("These faxes will be deleted permanently within an hour.")
	}
	r.result = []section{{
		Title: msg("Preview: nothing has changed yet"), Columns: []string{msg("Applies to"), msg("Kept for"), msg("Faxes to delete"), msg("Protected by holds")},
		Rows: []tableRow{{Cells: []string{cmp.Or(change.Department, r.T("Whole cluster")), period, strconv.Itoa(p.Received + p.Outgoing), strconv.Itoa(p.Held)}, Button: apply}},
	}}
	due := section{Title: msg("First faxes to delete"), Columns: []string{msg("Fax"), msg("Time"), msg("Owner"), msg("Kept for")}}
	for _, f := range p.Faxes[:min(len(p.Faxes), pageSize)] {
		rule := r.period(f.Days) + " (" + cmp.Or(f.Rule, r.T("Whole cluster")) + ")"
		cells := []string{cmp.Or(r.faxName(f.ID), f.ID), r.when(f.At), f.Owners, rule}
		due.Rows = append(due.Rows, tableRow{Cells: cells, Link: "/fax/" + f.ID})
	}
	if len(due.Rows) > 0 {
		r.result = append(r.result, due)
	}
	return nil
}
