package web

import (
	"cmp"
	"net/url"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var deputyPanel = panel{
	Path: "/me/deputy", Title: msg("Deputy"), personal: true, sections: (*panelRequest).deputySections,
	about: msg("Your deputy also gets the faxes that reach you while you are away, until the last day ends. Your earlier faxes, drafts and signature stay yours alone."),
	actions: map[string]panelAction{
		"set": {(*panelRequest).setDeputy, msg("Saved.")},
		"end": {func(r *panelRequest) error { return r.visit.SetDeputy(r.Context(), fax.Deputy{}) }, msg("Removed.")},
	},
}

func (r *panelRequest) deputySections() ([]section, error) {
	day := func(at fax.Millis) string { return at.Time().In(r.Zone).Format(time.DateOnly) }
	who := input{Name: "deputy", Label: msg("Deputy"), Type: "text", Required: true}
	colleagues, _ := r.visit.Colleagues(r.Context()) // only suggestions
	for _, c := range colleagues {
		who.Options = append(who.Options, option{c.Account, cmp.Or(c.FullName, c.Account)})
	}
	s := section{Columns: []string{msg("Deputy"), msg("First day"), msg("Last day")}, Empty: msg("You have no deputy."),
		Form: &panelForm{Action: "set", Button: msg("Save"), Values: url.Values{"first": {day(fax.At(r.Now))}}, Inputs: []input{who,
			{Name: "first", Label: msg("First day"), Type: "date", Required: true},
			{Name: "last", Label: msg("Last day"), Type: "date", Required: true}}}}
	d, err := r.visit.Deputy(r.Context())
	if d.Account != "" {
		s.Rows = []tableRow{{Cells: []string{r.personName(d.Account), r.Date(d.From.Time()), r.Date((d.Until - 1).Time())}, Button: &button{Label: msg("End now"), Action: "end"}}}
		s.Form.Values = url.Values{"deputy": {d.Account}, "first": {day(d.From)}, "last": {day(d.Until - 1)}}
	}
	return []section{s}, err
}

func (r *panelRequest) setDeputy() error {
	first, errFirst := time.ParseInLocation(time.DateOnly, r.field("first"), r.Zone)
	last, errLast := time.ParseInLocation(time.DateOnly, r.field("last"), r.Zone)
	if err := cmp.Or(errFirst, errLast); err != nil {
		return formError(err)
	}
	return r.visit.SetDeputy(r.Context(), fax.Deputy{Account: r.field("deputy"), From: fax.At(first), Until: fax.At(last.AddDate(0, 0, 1))})
}
