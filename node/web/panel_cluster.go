package web

import (
	"cmp"
	"net/url"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var nodesPanel = panel{
	Path: "/admin/nodes", Title: msg("Maintenance"),
	about:    msg("Drained lines start and answer no calls until you resume them. Waiting faxes move to other lines."),
	sections: (*panelRequest).nodeSections,
	actions: map[string]panelAction{
		"drain":  {func(r *panelRequest) error { return r.drain(false) }, msg("Draining. Calls in progress continue until the time limit.")},
		"resume": {func(r *panelRequest) error { return r.drain(true) }, msg("The lines are back in service.")},
	},
}

func (r *panelRequest) drain(resume bool) error {
	minutes, err := r.number("minutes")
	if err != nil {
		return err
	}
	return r.visit.Drain(r.Context(), fax.Drain{Node: r.field("node"), Lines: splitList(r.field("lines")), Resume: resume, Seconds: 60 * minutes})
}

// roleLabels holds the display names of the values of fax.NodeStatus.Role.
var roleLabels = map[string]string{"leader": msg("leader#role"), "voter": msg("voter#role"), "stand-by": msg("stand-by#role"), "follower": msg("follower#role")}

func (r *panelRequest) nodeSections() ([]section, error) {
	servers := section{Live: true, Columns: []string{msg("Server"), msg("Status"), msg("Site"), msg("Role"), msg("Client address"), msg("Cluster address")}}
	lines := section{Live: true, Title: msg("Lines"), Columns: []string{msg("Line"), msg("Number"), msg("Status")}, Empty: msg("No telephone line")}
	var names []string
	nodes, err := r.visit.Cluster(r.Context())
	for _, n := range nodes {
		name := n.Node.Name
		names = append(names, name)
		row := tableRow{Cells: []string{name, serverRowOf(n, r.Locale).State.Text, n.Node.Site, r.T(cmp.Or(roleLabels[n.Role], n.Role)), n.Node.ClientAddr, n.Node.PeerAddr}}
		for _, l := range n.Lines {
			b := &button{Label: msg("Drain"), Action: "drain", Values: url.Values{"node": {name}, "lines": {l.Name}}}
			if l.Drained() {
				b.Label, b.Action = msg("Resume#line"), "resume"
				row.Button = &button{Label: b.Label, Action: b.Action, Values: url.Values{"node": {name}}}
			}
			lines.Rows = append(lines.Rows, tableRow{Cells: []string{name + "/" + l.Name, r.Phone(l.Number), lineRowOf(l, r.Locale).State.Text}, Button: b})
		}
		servers.Rows = append(servers.Rows, row)
	}
	drain := section{Title: msg("Drain a server"), Form: &panelForm{Action: "drain", Button: msg("Drain"), Inputs: []input{
		{Name: "node", Label: msg("Server"), Type: "select", Options: optionsOf(names...)},
		{Name: "lines", Label: msg("Lines"), Hint: msg("Leave empty for all lines.")},
		{Name: "minutes", Label: msg("Hang up calls after (minutes)"), Type: "number", Hint: msg("Leave empty for the server's own limit.")},
	}}}
	return []section{servers, lines, drain}, err
}

var alarmsPanel = panel{
	Path: "/admin/alarms", Title: msg("Alarms"),
	about: msg("An alarm ends by itself when its fault is gone. Acknowledge it to tell other administrators that you have seen it."),
	sections: func(r *panelRequest) ([]section, error) {
		s := section{Columns: []string{msg("Fault"), msg("Started"), msg("Ended"), msg("Count"), msg("Acknowledged by")}, Empty: msg("There are no alarms.")}
		all := &panelForm{Action: "seen", Button: msg("Acknowledge all"), Inputs: []input{{Name: "id", Type: "hidden"}}, Values: url.Values{}}
		alarms, err := r.visit.Alarms(r.Context())
		for _, a := range alarms {
			row := tableRow{Cells: []string{r.Phrase(a.Text), r.when(a.Started), r.when(a.Ended), strconv.Itoa(a.Count), r.fullName(a.AcknowledgedBy)}, Link: "/" + a.Kind.Remedy()}
			if a.Active() {
				row.Cells[2] = r.T("Active")
			}
			if a.Acknowledged == 0 {
				row.Button = &button{Label: msg("Acknowledge"), Action: "seen", Values: url.Values{"id": {a.ID}}}
				all.Values.Add("id", a.ID) // only the alarms that the user has been shown
				s.Form = all
			}
			s.Rows = append(s.Rows, row)
		}
		return []section{s}, err
	},
	actions: map[string]panelAction{
		"seen": {func(r *panelRequest) error {
			for _, id := range r.PostForm["id"] {
				if err := r.visit.AcknowledgeAlarm(r.Context(), id); err != nil {
					return err
				}
			}
			return nil
		}, msg("Saved.")},
	},
}
