package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// statusPage is the data of the page "Overview".
type statusPage struct {
	Tiles    []tile
	Setup    checklist   // nil once the essential steps are done
	Chart    *reportPage // nil if it takes too long to compute
	Warnings []string    // faults that have no alarm
	Servers  []serverRow
	Alarms   []alarmRow     // active, or not yet acknowledged
	Matters  []attentionRow // items under "Needs attention"
	Waiting  []row
	More     int // number of pending faxes that are not listed

	Conflicts conflictList
}

type serverRow struct {
	Name  string
	Site  string
	State badge
	Disk  string
	Lines []lineRow
	Away  bool // its lines are unknown
}

// attentionRow is a server, line or fax with a problem, prepared for display.
type attentionRow struct {
	api.Matter
	Title   string
	Address string // URL of the fax concerned, if any
	Time    string
	Count   int      // of the problems that the row stands for
	Faxes   []string // up to fax.MaxTriage failed faxes among them, which one request can mark as done
}

type alarmRow struct {
	fax.Alarm
	Since, Until string
}

type lineRow struct {
	Name  string
	Class string // "busy", "dead" or ""
	State badge
	Fax   string // URL of the fax being sent on the line
}

// maxWaitingRows is the number of pending faxes that the page lists.
const maxWaitingRows = 10

func (r *request) admin() error {
	if !r.session().Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "This page is for administrators.")
	}
	s, err := api.Survey(r.Context(), r.visit.fullVisit, r.Now)
	if err != nil {
		return err
	}
	p := statusPage{Matters: attentionRows(s.Matters, r.Locale)}
	for i, m := range p.Matters {
		p.Matters[i].Who = r.fullName(m.Who)
	}
	p.Conflicts = r.listConflicts(s.Conflicts, len(s.Conflicts), "/admin")
	for _, a := range s.Alarms {
		if a.AcknowledgedBy = r.fullName(a.AcknowledgedBy); a.Active() {
			p.Alarms = append(p.Alarms, alarmRow{a, r.ShortTime(a.Started.Time()), ""})
		} else if a.Acknowledged == 0 {
			p.Alarms = append(p.Alarms, alarmRow{a, r.ShortTime(a.Started.Time()), r.ShortTime(a.Ended.Time())})
		}
	}
	slices.SortStableFunc(s.Nodes, func(a, b fax.NodeStatus) int { return cmp.Compare(a.Node.Site, b.Node.Site) })
	for _, n := range s.Nodes {
		p.Servers = append(p.Servers, r.revealServer(serverRowOf(n, r.Locale)))
	}
	for _, j := range s.Pending[:min(len(s.Pending), maxWaitingRows)] {
		x := r.jobRow(j)
		x.Address = "/all/pending/" + j.ID
		p.Waiting = append(p.Waiting, x)
	}
	p.More = len(s.Pending) - len(p.Waiting)
	r.summarize(&p, s)
	return r.render(http.StatusOK, "admin", r.T("Overview"), "/admin", p)
}

func (r *request) acknowledgeAlarm() error {
	if err := r.visit.AcknowledgeAlarm(r.Context(), r.field("id")); err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, "/admin", http.StatusSeeOther)
	return nil
}

// attentionRows returns a table row for each problem that needs an administrator's attention. One
// user's faxes that failed for the same number and reason share a row, up to fax.MaxTriage of them. So
// do all faxes of a large order that have the same kind of problem.
func attentionRows(matters []api.Matter, l *locale.Locale) (all []attentionRow) {
	type group struct{ what, owner, text, order string }
	rowOf := map[group]int{}
	for _, m := range matters {
		if m.What == attention.Alarm || m.What == attention.Conflict { // these have their own sections
			continue
		}
		key := group{what: m.What, owner: m.Who, text: m.Text}
		if m.Order != "" {
			key = group{what: m.What, order: m.Order}
		}
		if i, ok := rowOf[key]; ok && (m.Order != "" || m.What == attention.Failed && all[i].Count < fax.MaxTriage) {
			if all[i].Count++; m.What == attention.Failed && all[i].Count <= fax.MaxTriage {
				all[i].Faxes = append(all[i].Faxes, m.Name)
			}
			continue
		}
		rowOf[key] = len(all)
		c := attentionRow{Matter: m, Count: 1, Title: l.T(attentionTitles[m.What])}
		c.Text = l.Fragment(m.Text)
		if m.What == attention.Failed {
			c.Faxes = []string{m.Name}
		}
		if m.What != attention.Node && m.What != attention.Line && m.What != attention.Failing {
			c.Address = "/fax/" + cmp.Or(m.Order, m.Name)
		}
		if m.What == attention.NoDefault {
			c.Address = personAddress(m.Name)
		}
		if m.Since != 0 {
			c.Time = l.ShortTime(m.Since.Time())
		}
		all = append(all, c)
	}
	return all
}

var attentionTitles = map[string]string{
	attention.Node:        msg("Server not responding"),
	attention.Line:        msg("Line down"),
	attention.Failing:     msg("Line fails often"),
	attention.Failed:      msg("Fax not sent"),
	attention.Stuck:       msg("Fax stuck in the queue"),
	attention.Held:        msg("Fax on hold"),
	attention.Asked:       msg("Unexpected fax machine answered"),
	attention.Unassigned:  msg("Fax not assigned"),
	attention.Unread:      msg("Fax not read"),
	attention.Undelivered: msg("Fax not delivered"),
	attention.NoDefault:   msg("No default department"),
}

func serverRowOf(n fax.NodeStatus, l *locale.Locale) serverRow {
	s := serverRow{Name: n.Node.Name, Site: n.Node.Site, State: goodBadge(l.T("Online")), Away: !n.Alive}
	switch {
	case n.Alone != 0:
		s.State = badge{Colour: "warn", Sign: "cut", Text: l.T("No quorum since %s", l.ShortTime(n.Alone.Time()))}
	case !n.Alive:
		s.State = badge{Colour: "bad", Sign: "cut", Text: l.T("Not responding")}
	case cannotStore(n):
		s.State = badge{Colour: "bad", Sign: "alarm", Text: l.T("Disk full or not responding")}
	case n.Node.Leaving:
		s.State = badge{Colour: "warn", Sign: "clock", Text: l.T("Leaving the cluster")}
	}
	if n.Disk > 0 {
		s.Disk = l.T("Disk %d %% full", n.Disk)
	}
	for _, line := range n.Lines {
		row := lineRowOf(line, l)
		if n.Room == presence.NoRoom && row.State.Colour == "good" {
			row.State = badge{Colour: "bad", Sign: "alarm", Text: l.T("Out of service")}
		}
		s.Lines = append(s.Lines, row)
	}
	return s
}

func lineRowOf(line fax.LineState, l *locale.Locale) lineRow {
	t := lineRow{Name: cmp.Or(l.Phone(line.Number), line.Name), State: badge{Colour: "good", Sign: "tick", Text: l.T("Free")}}
	if line.Job != "" {
		t.Fax = "/fax/" + line.Job
	}
	state := line.State
	if line.Channels != nil && state != "down" { // a trunk counts as free while one channel is
		if line.Channels.Out > 0 {
			state = "sending"
		} else if line.Channels.In > 0 {
			state = "receiving"
		}
	}
	switch state {
	case "free":
	case "down":
		t.Class, t.State = "dead", badge{Colour: "bad", Sign: "alarm", Text: l.T("Modem down since %s", l.ShortTime(line.Since.Time()))}
		if line.Drained() {
			t.Class, t.State = "", badge{Sign: "clock", Text: l.T("Drained since %s", l.ShortTime(line.Since.Time()))}
		}
	case "sending":
		t.Class, t.State = "busy", badge{Colour: "work", Sign: "out", Text: l.T("Sending a fax")}
	case "receiving", "ringing":
		t.Class, t.State = "busy", badge{Colour: "work", Sign: "in", Text: l.T("Receiving a fax")}
	default:
		t.State = badge{Sign: "clock", Text: l.Sentence(line.State)}
	}
	if line.Channels != nil && !line.Drained() {
		t.State.Text = l.Sentence(line.Summary())
		if line.State == "down" {
			t.State.Text = l.T("Trunk down since %s", l.ShortTime(line.Since.Time()))
		}
	}
	return t
}

const callLogPath = "/admin/call"

// callLogPage is the data of the page "Call log", which shows the last call of a fax or, if ID
// is empty, a call from the list of calls.
type callLogPage struct{ ID, Name, Node, Text string }

func (r *request) callLog() error {
	call := r.URL.Query().Get("call")
	id := cmp.Or(call, r.URL.Query().Get("fax"))
	node, text, err := r.visit.Dialogue(r.Context(), id)
	if err != nil {
		return err
	}
	if call != "" {
		return r.render(http.StatusOK, "call-log", r.T("Call log"), callsPath, callLogPage{Name: r.T("Calls"), Node: node, Text: text})
	}
	p, err := r.loadFax(id)
	if err != nil {
		return err
	}
	return r.render(http.StatusOK, "call-log", r.T("Call log for %s", p.Name), callsPath, callLogPage{p.ID, p.Name, node, text})
}

// callLogURL returns the URL of a fax's call log, or "" unless the user is an
// administrator.
func (r *request) callLogURL(id string) string {
	if !r.session().Rights.Has(fax.MayAdminister) {
		return ""
	}
	return callLogPath + "?" + url.Values{"fax": {id}}.Encode()
}
