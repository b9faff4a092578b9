package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
)

// nowPage is the servers and lines as they are, and what waits.
type nowPage struct {
	Servers []server
	Matters []concern // what needs a person
	Waiting []row
	More    int // faxes that wait beside these
}

type server struct {
	Name  string
	State look
	Disk  string
	Lines []telephone
}

// concern is something that needs a person.
type concern struct {
	api.Matter
	Title   string
	Address string // of the fax it is about, or ""
	Time    string
}

type telephone struct {
	Name  string
	Class string // "busy", "dead" or ""
	State look
	Fax   string // address of the fax on it, for those who may see it
}

// shownWaiting is how many of the faxes that wait the page lists.
const shownWaiting = 10

func (r *request) admin() error {
	if !r.who().Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "This page is for administrators.")
	}
	now := time.Now()
	s, err := api.Survey(r.Context(), r.visit, now)
	if err != nil {
		return err
	}
	p := nowPage{Matters: concernsOf(s.Matters, now)}
	for _, n := range s.Nodes {
		p.Servers = append(p.Servers, serverOf(n, now))
	}
	for _, j := range s.Pending[:min(len(s.Pending), shownWaiting)] {
		x := r.jobRow(j, now)
		x.Address = "/all/pending/" + j.ID
		p.Waiting = append(p.Waiting, x)
	}
	p.More = len(s.Pending) - len(p.Waiting)
	return r.answer(http.StatusOK, "admin", "Servers and lines", "/admin", p)
}

func concernsOf(matters []api.Matter, now time.Time) (all []concern) {
	for _, m := range matters {
		c := concern{Matter: m, Title: concerns[m.What]}
		if m.What != attention.Node && m.What != attention.Line && m.What != attention.Failing {
			c.Address = "/fax/" + m.Name
		}
		if m.Since != 0 {
			c.Time = hour(m.Since.Time(), now)
		}
		all = append(all, c)
	}
	return all
}

var concerns = map[string]string{
	attention.Node: "A server does not answer", attention.Line: "A line does not work", attention.Failing: "A line often fails", attention.Failed: "A fax was not sent", attention.Stuck: "A fax does not go out",
	attention.Held: "A fax is held", attention.Asked: "Somebody else answered", attention.Unassigned: "A fax is nobody's", attention.Unread: "Nobody has read a fax",
}

func serverOf(n fax.NodeStatus, now time.Time) server {
	s := server{Name: n.Node.Name, State: look{Colour: "good", Sign: "tick", Text: "Works"}}
	switch {
	case n.Alone != 0:
		s.State = look{Colour: "warn", Sign: "cut", Text: "No contact with the others since " + hour(n.Alone.Time(), now)}
	case !n.Alive:
		s.State = look{Colour: "bad", Sign: "cut", Text: "Does not answer"}
	case n.Node.Leaving:
		s.State = look{Colour: "warn", Sign: "clock", Text: "Leaves the cluster"}
	}
	if n.Disk > 0 {
		s.Disk = fmt.Sprintf("Disk %d %% full", n.Disk)
	}
	for _, l := range n.Lines {
		s.Lines = append(s.Lines, telephoneOf(l, now))
	}
	return s
}

func telephoneOf(l fax.LineState, now time.Time) telephone {
	t := telephone{Name: cmp.Or(l.Number, l.Name), State: look{Colour: "good", Sign: "tick", Text: "Free"}}
	if l.Job != "" {
		t.Fax = "/fax/" + l.Job
	}
	switch l.State {
	case "free":
	case "down":
		t.Class, t.State = "dead", look{Colour: "bad", Sign: "alarm", Text: "The modem has not worked since " + hour(l.Since.Time(), now)}
	case "sending":
		t.Class, t.State = "busy", look{Colour: "work", Sign: "out", Text: "Sends a fax"}
	case "receiving", "ringing":
		t.Class, t.State = "busy", look{Colour: "work", Sign: "in", Text: "Receives a fax"}
	default:
		t.State = look{Sign: "clock", Text: sentence(l.State)}
	}
	return t
}

// activityPage is a part of the activity record, the newest first.
type activityPage struct {
	Who, What, Day string
	Entries        []deedDone
	Older          string
}

type deedDone struct {
	fax.Activity
	Time string
}

func (r *request) activity() error {
	q := r.URL.Query()
	p := activityPage{Who: strings.TrimSpace(q.Get("who")), What: strings.TrimSpace(q.Get("what")), Day: q.Get("day")}
	f := fax.ActivityFilter{Newest: true, Limit: listed, Account: p.Who, What: p.What}
	if day, err := time.ParseInLocation(time.DateOnly, p.Day, time.Local); err == nil {
		f.From, f.Until = fax.At(day), fax.At(day.AddDate(0, 0, 1))
	}
	if before := q.Get("before"); before != "" {
		n, err := strconv.ParseUint(before, 10, 64)
		if err != nil {
			return fax.Errorf(fax.Invalid, "This address is not complete. Go back to the list.")
		}
		f.Before = n
	}
	entries, more, err := r.visit.Activity(r.Context(), f)
	if err != nil {
		return err
	}
	for _, e := range entries {
		p.Entries = append(p.Entries, deedDone{e, hour(e.At.Time(), time.Now())})
	}
	if more != 0 {
		p.Older = "/admin/activity?" + url.Values{"who": {p.Who}, "what": {p.What}, "day": {p.Day}, "before": {strconv.FormatUint(more, 10)}}.Encode()
	}
	return r.answer(http.StatusOK, "activity", "Activity", "/admin/activity", p)
}
