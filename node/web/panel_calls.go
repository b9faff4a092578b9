package web

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem/status"
)

const (
	callsPath   = "/admin/calls"
	maxCallRows = 50
)

var callsPanel = panel{
	Path: callsPath, Title: msg("Calls"),
	about:    msg("The recent calls of all servers, including those that brought no page. Select a call to see its log."),
	sections: (*panelRequest).callSections,
}

func (r *panelRequest) callSections() ([]section, error) {
	query := r.URL.Query()
	l, err := r.visit.Calls(r.Context(), calls.Filter{Direction: query.Get("direction"), Failed: query.Has("failed"), Before: query.Get("before"), Limit: maxCallRows})
	if err != nil {
		return nil, err
	}
	directions := map[string]string{calls.In: r.T("incoming#call"), calls.Out: r.T("outgoing#call")}
	all := []section{{Form: &panelForm{Button: msg("Show"), Values: query, Inputs: []input{
		{Name: "direction", Label: msg("Direction"), Type: "select", Options: []option{{"", r.T("any")}, {calls.In, directions[calls.In]}, {calls.Out, directions[calls.Out]}}},
		{Name: "failed", Label: msg("Only failed calls"), Type: "checkbox"},
	}}}}
	list := section{Columns: []string{msg("Time"), msg("Line"), msg("Direction"), msg("Number"), msg("Called number"), msg("Pages"), msg("Status")}, Empty: msg("There are no calls.")}
	if len(l.Missing) > 0 {
		list.Hint = r.T("The calls of these servers are missing, because they did not respond or run an older release: %s", strings.Join(l.Missing, ", "))
	}
	for _, c := range l.Calls {
		kind := directions[c.Direction]
		if c.Proof {
			kind += " (" + r.T("Test fax") + ")"
		}
		result := r.Sentence(status.Code(c.Status).Sentence())
		if c.Direction == calls.In && status.Code(c.Status) == status.NoAnswer {
			result = r.T("Refused by the server. The call log gives the reason.")
		}
		list.Rows = append(list.Rows, tableRow{Link: callLogPath + "?" + url.Values{"call": {c.ID}}.Encode(),
			Cells: []string{r.when(c.At), c.Node + "/" + c.Line, kind, r.Phone(c.Number), r.Phone(c.Called),
				strconv.Itoa(c.Pages), result}})
	}
	if l.Next != "" {
		older := r.URL.Query()
		older.Set("before", l.Next)
		list.Form = &panelForm{Button: msg("Older calls"), Values: older, Inputs: []input{{Name: "direction", Type: "hidden"}, {Name: "failed", Type: "hidden"}, {Name: "before", Type: "hidden"}}}
	}
	return append(all, list), nil
}
