package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// chooseSite asks for one of the cluster's sites, or the name of a new one. It suggests none,
// because a wrong site would give the server another place's trunk and area code.
func (a *app) chooseSite(s *setup) error {
	fmt.Fprintln(a.Err, "Sites of this cluster:")
	for i, site := range s.sites {
		fmt.Fprintf(a.Err, "  %d  %s\n", i+1, site.Name)
	}
	fmt.Fprintln(a.Err, "  (A new site is a main site. For a branch, first run faxmesh admin token --branch NAME.)")
	return a.ask(question{"Site: its number, or the name of a new site", &s.site, "", func() error {
		n, notNumber := strconv.Atoi(s.site)
		_, known := s.sites.Find(s.site)
		similar := similarSite(s.sites, s.site)
		switch {
		case notNumber == nil && n >= 1 && n <= len(s.sites):
			s.site = s.sites[n-1].Name
		case notNumber == nil && !known, s.site == "":
			return errors.New("enter a number from the list, or a name")
		case !known && similar >= 0:
			if yes, err := a.Confirm(fmt.Sprintf("There is a site %s. Add %s as another site?", s.sites[similar].Name, s.site)); !yes {
				return cmp.Or(err, fmt.Errorf("enter %d for %s", similar+1, s.sites[similar].Name))
			}
		}
		return naming.CheckSite(s.site)
	}})
}

// similarSite returns the index of a site of which name may be a misspelling, or -1.
func similarSite(sites fax.Sites, name string) int {
	return slices.IndexFunc(sites, func(site fax.Site) bool { return nearMiss(site.Name, name) })
}

// nearMiss reports whether two names differ in at most two adjacent letters, and share at least two.
func nearMiss(a, b string) bool {
	x, y, shared := []rune(fax.Fold(a)), []rune(fax.Fold(b)), 0
	for ; len(x) > 0 && len(y) > 0 && x[0] == y[0]; shared++ {
		x, y = x[1:], y[1:]
	}
	for ; len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1]; shared++ {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	return shared >= 2 && max(len(x), len(y)) <= 2
}

// newSiteNotice returns a notice if a node has joined none of the existing sites, which may be a
// typing error. Otherwise it returns "".
func newSiteNotice(sites fax.Sites, site string) string {
	if _, known := sites.Find(site); known || len(sites) == 0 {
		return ""
	}
	var names []string
	for _, s := range sites {
		names = append(names, s.Name)
	}
	fact := fmt.Sprintf("%s is a new main site", site)
	if site == "" {
		fact = "this server has no site"
	}
	return fmt.Sprintf("%s, so it gets no area code or trunk that is stored for another site (%s); if the server stands at one of those, correct [NODE] SITE", fact, strings.Join(names, ", "))
}
