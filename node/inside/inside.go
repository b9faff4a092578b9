// Package inside finds the faxes that can be delivered without a call, because their number
// belongs to one of the cluster's own lines, people or departments, and determines their
// recipients.
//
// A fax must never reach the wrong recipient. A number with a country code is unique
// worldwide. Any other number is relative to the site where it was typed, and matches only
// a line at that site.
package inside

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/node/routing"
)

// Known is the input from which a Directory is built.
type Known struct {
	Nodes   []fax.Node
	Offices []ledger.Office
	Rules   routing.Rules
	Called  agreed.Numbers  // own numbers that are dialled anyway
	Place   numbering.Place // this node's location
	Node    string          // this node's name
	Alone   bool            // this node has no quorum and delivers only to its own lines
}

// Directory indexes the cluster's own numbers. It is safe for concurrent use.
type Directory struct {
	Known
	oneSite bool
	sites   map[string]string  // by node
	numbers map[string][]owner // by canonical number, as in fax.Job.To

	places  []numbering.Place            // the distinct locations of the nodes
	owners  map[string][]fax.NumberOwner // by the result of listed
	byOwner map[string][]string          // the owned numbers in canonical form, by folded NumberOwner.Name
}

// owner is the line that one of the cluster's numbers belongs to, if any line has it.
type owner struct {
	node string
	ledger.Answerer
	called bool // the node has internal delivery turned off
}

// New builds a Directory of the cluster's own fax numbers.
func New(k Known) *Directory {
	d := &Directory{Known: k, oneSite: true, sites: make(map[string]string), numbers: make(map[string][]owner)}
	for _, n := range k.Nodes {
		d.sites[n.Name] = n.Site
		d.oneSite = d.oneSite && n.Site == k.Nodes[0].Site
		if place := numbering.Place(n.Location); !slices.Contains(d.places, place) {
			d.places = append(d.places, place)
		}
	}
	d.indexOwners()
	for _, s := range k.Offices {
		for _, a := range s.Lines {
			d.numbers[a.To] = append(d.numbers[a.To], owner{s.Node, a, s.Called})
		}
	}
	if !k.Alone {
		d.addDepartments()
		d.addOwners()
	}
	for to, answers := range d.numbers { // after the departments, so that they cannot claim such a number
		if d.numbers[to] = slices.DeleteFunc(answers, func(a owner) bool { return a.Silent }); len(d.numbers[to]) == 0 {
			delete(d.numbers, to)
		}
	}
	maps.DeleteFunc(d.numbers, d.mustDial)
	return d
}

// mustDial reports whether number must get a real call because the call-own-numbers setting
// lists it, in any notation.
func (d *Directory) mustDial(number string, answers []owner) bool {
	return d.Called.Has(number) || slices.ContainsFunc(d.Called, func(n string) bool { return d.listed(n) == number }) ||
		slices.ContainsFunc(answers, func(a owner) bool { return d.Called.Has(fax.Digits(a.Number)) })
}

// addDepartments indexes the numbers that belong to a department but to no line. A PBX may
// route them to any line.
func (d *Directory) addDepartments() {
	for _, dep := range d.Rules.Departments {
		for _, number := range dep.Numbers {
			to := d.canonical(number)
			if strings.HasSuffix(number, "*") || len(d.numbers[to]) > 0 || !d.oneSite && !strings.HasPrefix(to, "+") {
				continue
			}
			a := owner{Answerer: ledger.Answerer{Number: number, To: to}}
			if len(dep.Lines) > 0 {
				a.node, a.Line, _ = strings.Cut(dep.Lines[0], "/")
			}
			d.numbers[to] = append(d.numbers[to], a)
		}
	}
}

// canonical returns the canonical form of a fax number from a route or department. With several
// sites, a number without a country code is ambiguous and is only stripped of its formatting.
func (d *Directory) canonical(number string) string {
	n, err := phone.Read(number)
	if err != nil || n.After != "" || !d.oneSite && !n.International() {
		return fax.Digits(number)
	}
	return d.Place.Canonical(n)
}

// Goals returns the destinations whose jobs may be delivered internally, without a call.
func (d *Directory) Goals() (goals []queue.Goal) {
	goals = []queue.Goal{{Number: fax.ToAccount}}
	for to, answers := range d.numbers {
		goals = append(goals, queue.Goal{Number: to})
		if strings.HasPrefix(to, "+") {
			continue
		}
		for _, a := range answers {
			if site := d.sites[a.node]; site != "" {
				goals = append(goals, queue.Goal{Number: to, Site: site})
			}
		}
	}
	return goals
}

// Arrival returns the received fax that results from delivering job j without a call. The
// fax's ID and the fields that the ledger fills in are unset. ok is false if j must be
// dialled. timeIn returns the current time in a zone.
func (d *Directory) Arrival(j *fax.Job, timeIn func(zone string) time.Time) (f fax.ReceivedFax, ok bool) {
	from, ok := d.office(j.Home)
	if j.To == fax.ToAccount {
		f = fax.ReceivedFax{Node: d.Node, Name: senderName(j), Remote: j.SenderID, ReplyTo: j.Owner, Assigned: []string{j.Account}}
		f.Header = pageHeader(from.Header, "", j.Account, j.AnswerCode, timeIn)
		forwarded.Mark(&f, j.Notes)
		return f, true
	}
	if !ok || from.Called {
		return f, false
	}
	a, ok := d.ownerOf(j)
	if !ok {
		return f, false
	}
	line := d.senderLine(from, j.Called())
	own, ok, reachesSender := d.returnNumber(j, a, line, timeIn(""))
	if !ok {
		own = ledger.Answerer{To: line.To} // routed as a call from the line, but without its number
	} else if !d.oneSite && strings.HasPrefix(own.To, "+") {
		own.Number = own.To // a national number may mean another one at the receiver's site
	}
	f = fax.ReceivedFax{Node: a.node, Called: a.Number, Caller: own.Number, Name: senderName(j), Remote: cmp.Or(j.SenderID, own.ID, own.Number, j.Home), Subaddress: j.Subaddress}
	if _, member := d.sites[a.node]; !member {
		f.Node = d.Node
	}
	if !reachesSender {
		f.ReplyTo = j.Owner
	}
	forwarded.Mark(&f, j.Notes)
	call := d.callTo(a, own.To, timeIn(""))
	call.Filed = call.At
	d.Rules.Route(&f, call)
	f.Header = pageHeader(from.Header, own.Number, j.Number, j.AnswerCode, timeIn)
	return f, true
}

// pageHeader returns the header of a fax that is delivered now, or nil if it has neither line nor answer code.
func pageHeader(h *ledger.Header, from, to, code string, timeIn func(zone string) time.Time) *fax.PageHeader {
	if h == nil && code == "" {
		return nil
	} else if h == nil {
		return &fax.PageHeader{AnswerCode: code}
	}
	at := timeIn(h.Zone)
	zone, offset := at.Zone()
	return &fax.PageHeader{At: fax.At(at), Zone: zone, Offset: offset, Name: h.Name, Number: from, To: to, Language: h.Language, AnswerCode: code}
}

// callTo returns the call as which a fax from caller to a's number is routed.
func (d *Directory) callTo(a owner, caller string, at time.Time) routing.Call {
	call := routing.Call{Line: a.Number, Caller: caller, Site: d.placeOf(a), At: at}
	if a.Line != "" {
		call.Place = a.node + "/" + a.Line
	}
	return call
}

// ownerOf returns the line or department in this cluster that owns j's destination number. ok
// is false if any line with that number has internal delivery turned off, since another device
// may share the number.
func (d *Directory) ownerOf(j *fax.Job) (found owner, ok bool) {
	site := j.Site
	if site == "" {
		site = d.sites[j.Home]
	}
	public := strings.HasPrefix(j.Called(), "+")
	for _, a := range d.numbers[j.Called()] {
		switch {
		case !public && a.node != "" && d.sites[a.node] != site:
		case a.called:
			return found, false
		case d.Alone && a.node != d.Node:
		case !ok:
			found, ok = a, true
		}
	}
	return found, ok
}

// office returns the published settings of the node that accepted a job. If that node has
// left the cluster, this node's are used.
func (d *Directory) office(node string) (ledger.Office, bool) {
	for _, name := range []string{node, d.Node} {
		if i := slices.IndexFunc(d.Offices, func(s ledger.Office) bool { return s.Node == name }); i >= 0 {
			return d.Offices[i], true
		}
		if _, member := d.sites[name]; member {
			break // it has not published its settings yet
		}
	}
	return ledger.Office{}, false
}

// senderLine picks the line that would have dialled an internally delivered fax: one of the
// sending node or, failing that, its site. It prefers a line whose number is not the
// destination.
func (d *Directory) senderLine(sender ledger.Office, called string) (own ledger.Answerer) {
	lines := slices.Clone(sender.Lines)
	for _, s := range d.Offices {
		if s.Node != sender.Node && len(sender.Lines) == 0 && d.sites[s.Node] == d.sites[sender.Node] {
			lines = append(lines, s.Lines...)
		}
	}
	for i, a := range lines {
		if i == 0 || own.To == called && a.To != called {
			own = a
		}
	}
	return own
}

// placeOf returns the dialling location (country and area code) of a line. If the line's node
// has published none, it is inferred from the site or the number.
func (d *Directory) placeOf(a owner) numbering.Place {
	i := slices.IndexFunc(d.Nodes, func(n fax.Node) bool { return n.Name == a.node })
	switch {
	case i >= 0 && !d.Nodes[i].Location.IsZero():
		return numbering.Place(d.Nodes[i].Location)
	case d.oneSite || d.sites[a.node] == d.sites[d.Node]:
		return d.Place
	}
	return numbering.PlaceOf(a.To)
}
