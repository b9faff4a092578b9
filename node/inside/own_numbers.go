package inside

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/routing"
)

// The numbers of newest faxes in which OwnNumbers looks for calls.
const (
	recentOfCluster    = 20_000
	recentOfDepartment = 200
)

// OwnNumbers lists the owners' numbers, and the single numbers of the lines, routes and routing rules,
// each with its last call among the recent faxes in l. It leaves Inside empty.
func (d *Directory) OwnNumbers(l *ledger.Ledger) (numbers []fax.OwnNumber, err error) {
	rules, err := l.RoutingRules()
	if err != nil {
		return nil, err
	}
	calls := lastCalls{d, map[[3]string]fax.Millis{}, map[numbering.Place]map[string]fax.Millis{}}
	var page ledger.Page
	for range recentOfCluster / ledger.MaxList {
		faxes, err := l.ReceivedAll(page)
		if err != nil {
			return nil, err
		}
		if calls.add(faxes); len(faxes) < ledger.MaxList {
			break
		}
		page.After = *faxes[len(faxes)-1].Place()
	}
	var configured []string
	for _, o := range d.Rules.Owners {
		configured = append(configured, o.Number)
	}
	for _, dep := range d.Rules.Departments {
		if slices.ContainsFunc(dep.Numbers, func(n string) bool { return calls.last(n) == 0 }) {
			faxes, err := l.ReceivedIn(dep.Name, ledger.Page{Limit: recentOfDepartment})
			if err != nil {
				return nil, err
			}
			calls.add(faxes)
		}
	}
	for _, office := range d.Offices {
		for _, line := range office.Lines {
			configured = append(configured, line.To)
		}
	}
	for _, route := range d.Rules.Routes {
		configured = append(configured, route.Number)
	}
	for _, rule := range rules {
		configured = append(configured, rule.Called...)
	}
	for _, n := range configured {
		if isSingle(n) || d.HasOwner(n) {
			numbers = append(numbers, d.describe(d.listed(n), calls.last(n)))
		}
	}
	slices.SortStableFunc(numbers, func(a, b fax.OwnNumber) int { return strings.Compare(a.Number, b.Number) })
	return slices.CompactFunc(numbers, func(a, b fax.OwnNumber) bool { return a.Number == b.Number }), nil
}

// describe returns a listed number with its owners and rules.
func (d *Directory) describe(number string, lastCall fax.Millis) fax.OwnNumber {
	var names []string
	owners := d.owners[number]
	for _, o := range owners {
		names = append(names, o.Name())
		lastCall = max(lastCall, o.FirstCall) // its fax may have been deleted
	}
	n := fax.OwnNumber{Number: number, LastCall: lastCall, Owner: strings.Join(slices.Compact(names), ", ")}
	n.Unconfirmed = len(owners) == 1 && !owners[0].Confirmed()
	called, _, _ := strings.Cut(strings.TrimSuffix(number, "*"), match.RangeMark) // a block's start stands for it
	n.Rules = strings.Join(d.Rules.Decide(routing.Call{Called: called, Site: d.Place, At: time.Now()}).Rules, ", ")
	return n
}

// lastCalls holds the time of the last call to each number. It compares numbers as routing does.
type lastCalls struct {
	directory *Directory
	seen      map[[3]string]fax.Millis // by node, line and called number, because parsing is slow
	forms     map[numbering.Place]map[string]fax.Millis
}

func (c lastCalls) add(faxes []fax.ReceivedFax) {
	for _, f := range faxes {
		key := [3]string{f.Node, f.Line, f.Called}
		if f.SentAs != "" || f.Line == "" || c.seen[key] >= f.At {
			continue
		}
		c.seen[key] = f.At
		line := owner{node: f.Node}
		office, _ := c.directory.office(f.Node)
		name, _, _ := strings.Cut(f.Line, ".") // without the channel
		if i := slices.IndexFunc(office.Lines, func(a ledger.Answerer) bool { return a.Line == name }); i >= 0 {
			line.Answerer = office.Lines[i]
		}
		site := c.directory.Rules.SiteOf(routing.Call{Line: line.Number, Site: c.directory.placeOf(line)})
		if c.forms[site] == nil {
			c.forms[site] = map[string]fax.Millis{}
		}
		called, _ := match.Announced(site, f.Called).CalledOn(match.Announced(site, line.Number), nil)
		for _, form := range called.Forms() {
			c.forms[site][form] = max(c.forms[site][form], f.At)
		}
	}
}

func (c lastCalls) last(number string) (at fax.Millis) {
	for site, forms := range c.forms {
		for _, p := range match.Patterns(site, number) {
			if isSingle(number) {
				at = max(at, forms[p.Prefix])
				continue
			}
			for form, last := range forms {
				if p.Matches(form) {
					at = max(at, last)
				}
			}
		}
	}
	return at
}
