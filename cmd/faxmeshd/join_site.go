package main

import (
	"errors"
	"fmt"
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
	return a.ask(question{"Site: its number, or the name of a new site", &s.site, "", func() error {
		n, notNumber := strconv.Atoi(s.site)
		_, known := s.sites.Find(s.site)
		switch {
		case notNumber == nil && n >= 1 && n <= len(s.sites):
			s.site = s.sites[n-1].Name
		case notNumber == nil && !known, s.site == "":
			return errors.New("enter a number from the list, or a name")
		}
		return naming.CheckSite(s.site)
	}})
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
	fact := fmt.Sprintf("%s is a new site", site)
	if site == "" {
		fact = "this server has no site"
	}
	return fmt.Sprintf("%s, so it has neither the trunk nor the area code of an existing one (%s); if the server stands there, correct [NODE] SITE", fact, strings.Join(names, ", "))
}
