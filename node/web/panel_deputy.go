package web

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var deputyPanel = panel{
	Path: "/me/deputy", Title: msg("Deputy"), personal: true, sections: (*panelRequest).deputySections,
	about: msg("While you are away, your deputy gets all your open faxes, also earlier and personal ones, but never your signature."),
	actions: map[string]panelAction{
		"set": {(*panelRequest).setDeputy, msg("Saved.")},
		"end": {func(r *panelRequest) error { return r.visit.SetDeputy(r.Context(), fax.Deputy{}) }, msg("Removed.")},
	},
}

func (r *panelRequest) deputySections() ([]section, error) {
	var suggested []option
	colleagues, _ := r.visit.Colleagues(r.Context()) // only suggestions
	for _, c := range colleagues {
		suggested = append(suggested, option{c.Account, cmp.Or(c.FullName, c.Account)})
	}
	d, err := r.visit.Deputy(r.Context())
	s := r.deputySection(r.session().Account, d, suggested, "set", button{Action: "end"})
	s.Empty = msg("You have no deputy.")
	return []section{s}, err
}

// deputySection shows the deputy of an account with the button end, and a form that posts another to action.
func (r *request) deputySection(account string, d fax.Deputy, suggested []option, action string, end button) section {
	day := func(at fax.Millis) string { return at.Time().In(r.Zone).Format(time.DateOnly) }
	s := section{
		Columns: []string{msg("Deputy"), msg("First day"), msg("Last day")},
		Form: &panelForm{Action: action, Button: msg("Save"), Values: url.Values{"first": {day(fax.At(r.Now))}}, Inputs: []input{
			{Name: "deputy", Label: msg("Deputy"), Hint: msg("Sign-in name"), Type: "text", Required: true, Options: suggested},
			{Name: "first", Label: msg("First day"), Type: "date", Required: true},
			{Name: "last", Label: msg("Last day"), Type: "date", Required: true},
		}},
	}
	if d.Account != "" {
		end.Label = msg("End now")
		s.Rows = []tableRow{{Cells: []string{r.personName(d.Account), r.Date(d.From.Time()), r.Date((d.Until - 1).Time())}, Button: &end}}
		s.Form.Values = url.Values{"deputy": {d.Account}, "first": {day(d.From)}, "last": {day(d.Until - 1)}}
		if departments, _ := r.visit.EmptiedByLeave(r.Context(), account); len(departments) > 0 { // the form works without the warning
			s.Warning = r.Join(r.T("On some of these days, nobody of %s is present to see its faxes.", strings.Join(departments, ", ")),
				r.T("A deputy sees them only as a member, which an administrator can arrange."))
		}
	}
	return s
}

func (r *request) postedDeputy() (fax.Deputy, error) {
	first, errFirst := time.ParseInLocation(time.DateOnly, r.field("first"), r.Zone)
	last, errLast := time.ParseInLocation(time.DateOnly, r.field("last"), r.Zone)
	if err := cmp.Or(errFirst, errLast); err != nil {
		return fax.Deputy{}, formError(err)
	}
	return fax.Deputy{Account: r.field("deputy"), From: fax.At(first), Until: fax.At(last.AddDate(0, 0, 1))}, nil
}

func (r *panelRequest) setDeputy() error {
	d, err := r.postedDeputy()
	if err != nil {
		return err
	}
	return r.visit.SetDeputy(r.Context(), d)
}
