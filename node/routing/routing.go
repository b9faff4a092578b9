// Package routing decides what happens to a received fax: first by the ordered list of routing
// rules, then by routes and departments.
package routing

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Call describes an incoming call. Fields that the line did not report are empty.
type Call struct {
	Called string // number that was called (DID)
	Line   string // number of the line
	Place  string // the line as NODE/LINE
	Caller string
	// Blocks are the numbers of the line if it is a trunk: single numbers and ranges, FIRST..LAST.
	Blocks []string
	// Site is the line's location, where numbers without a country code are read. If it
	// has no country, the location of an international Line is used.
	Site numbering.Place

	// The remaining fields matter only to routing rules.
	Station    string // the sender's station ID
	Subaddress string
	At         time.Time
	NotJunk    bool // skip the junk rules, as for a restored fax

	Reading *fax.Reading // nil if the fax has not been read
	// Sender is the account whose fax this one answers, or "".
	Sender string
	// Filed is the time from which rules wait for the reading; see Route. If it is zero, none waits.
	Filed time.Time
}

// site returns the location (country and area code) of the line that received c.
func (c Call) site() numbering.Place {
	if c.Site.Country == "" {
		return numbering.PlaceOf(fax.Digits(c.Line))
	}
	return c.Site
}

// callNumbers are the numbers of a call in all their forms. Reading them takes most of the time
// of a decision, so it is done once.
type callNumbers struct {
	site                 numbering.Place
	line, called, caller match.Number
	full                 string // the called number, if it is in the trunk's blocks
}

// read parses the called number and caller ID of c, which was received at site. line is the
// receiving line's own number, already parsed.
func (c Call) read(site numbering.Place, line match.Number) callNumbers {
	n := callNumbers{site: site, line: line, called: line, caller: match.Announced(site, c.Caller)}
	if c.Called != c.Line {
		n.called = match.Announced(site, c.Called)
	}
	n.called, n.full = n.called.CalledOn(line, c.Blocks)
	return n
}

// Rules are the ledger's routing rules, routes and departments for received faxes.
type Rules struct {
	Routes      []fax.Route
	Departments []fax.Department
	List        *List // nil if there are no routing rules
	Absent      Absence
	Owners      []fax.NumberOwner // the list of numbers, which is part of the above
	// SharedTrunks are the numbers of the trunks that are stored for the whole cluster.
	SharedTrunks []string

	translated, owned, unconfirmed *List // see Indexed
}

// SiteOf returns the location for interpreting c's telephone numbers. A shared trunk moves between
// sites, which must not change the recipients, so its calls are read in the area of its number.
func (r Rules) SiteOf(c Call) numbering.Place {
	site := c.site()
	if len(r.SharedTrunks) == 0 {
		return site
	}
	line := match.Announced(site, c.Line)
	if slices.ContainsFunc(r.SharedTrunks, func(number string) bool { return line.Score(number) >= match.SameNumber }) {
		for _, form := range line.Forms() {
			if home := numbering.PlaceOf(form); home.Area != "" {
				home.Extensions = site.Extensions
				return home
			}
		}
	}
	return site
}

// For returns the accounts and departments that receive the fax from call c. It uses only
// r.Routes and r.Departments; Decide also applies the administrator's ordered rule list.
//
// It first tries the routes that name c's caller, then all other routes and the departments. In
// each pass, a match on the called number wins, then one on the line or the line's number,
// then a route without a number. Numbers are compared in canonical form. An exact match wins over a
// prefix (ending in *), and a longer prefix over a shorter one.
//
// The accounts are sorted, distinct and at most fax.MaxAssign. A fax without recipients stays in
// the Received list of users who may assign it.
func (r Rules) For(c Call) (accounts, departments []string) {
	site := r.SiteOf(c)
	return r.recipients(c.read(site, match.Announced(site, c.Line)), c.Place)
}

// recipients implements Rules.For, given the call's parsed numbers and the receiving line's name
// (Call.Place).
func (r Rules) recipients(n callNumbers, lineName string) (accounts, departments []string) {
	return r.closest(n, lineName, Absence{})
}

// distinct sorts names and removes duplicates, ignoring case as login does. It returns at
// most fax.MaxAssign.
func distinct(names []string) []string {
	names = slices.SortedFunc(slices.Values(names), func(a, b string) int {
		return strings.Compare(fax.Fold(a), fax.Fold(b))
	})
	names = slices.CompactFunc(names, func(a, b string) bool { return fax.Fold(a) == fax.Fold(b) })
	return names[:min(len(names), fax.MaxAssign)]
}
