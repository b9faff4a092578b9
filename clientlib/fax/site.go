package fax

import (
	"slices"
	"strings"
)

// Site is a place whose nodes can fail together, and share its settings.
//
// Stored records refer to a site by its ID, so that renaming changes nothing on which a node that is
// down or cut off relies. People see its Name, and may enter any name that it has had.
type Site struct {
	ID     string   `msgpack:"i" json:"id"` // the site's first name
	Name   string   `msgpack:"n" json:"name"`
	Former []string `msgpack:"f,omitempty" json:"former,omitempty"` // earlier names

	Nodes    []string `msgpack:"-" json:"-"` // the members at the site
	Settings int      `msgpack:"-" json:"-"` // number of settings that are stored for it
	Rules    int      `msgpack:"-" json:"-"` // number of dial plan and policy rules that name it
	Branch   bool     `msgpack:"-" json:"-"` // BranchSetting is 1 for it; any other site is a main site
}

// BranchSetting is the stored setting that makes a site a branch. The servers of a branch have no
// standing vote, keep other sites' documents only if no main site can, and make no backups.
const BranchSetting = "NODE.BRANCH"

// HasName reports whether name is the site's current name or a former one, ignoring case.
func (s Site) HasName(name string) bool {
	name = Fold(name)
	return Fold(s.Name) == name || slices.ContainsFunc(s.Former, func(former string) bool { return Fold(former) == name })
}

// Sites lists the sites of a cluster. No two have a name in common.
type Sites []Site

// Find returns the site that has a name or ID. If there is none, it returns a new site of that name.
func (all Sites) Find(name string) (s Site, found bool) {
	if i := slices.IndexFunc(all, func(s Site) bool { return s.HasName(name) }); i >= 0 {
		return all[i], true
	}
	return Site{ID: name, Name: name}, false
}

// ID returns the ID of the result of Find.
func (all Sites) ID(name string) string {
	s, _ := all.Find(name)
	return s.ID
}

// Name returns the current name of the result of Find.
func (all Sites) Name(id string) string {
	s, _ := all.Find(id)
	return s.Name
}

// IsBranch reports whether the site with this name or ID is a branch.
func (all Sites) IsBranch(name string) bool {
	s, _ := all.Find(name)
	return s.Branch
}

// PrepareJoin returns the edits that make the named site a branch or a main site before a server joins it.
// It refuses to change the kind of a site that has a server.
func (all Sites) PrepareJoin(name string, branch bool) ([]SettingEdit, error) {
	name = strings.TrimSpace(name)
	switch site, _ := all.Find(name); {
	case site.Branch == branch:
		return nil, nil
	case name == "":
		return nil, Errorf(Invalid, "Enter the name of the branch.")
	case len(site.Nodes) > 0:
		return nil, Errorf(Conflict, "%s already has a server, and is of the other kind. Change that on its page under Sites.", site.Name)
	}
	return []SettingEdit{{Name: BranchSetting, Site: name, Value: "1", Reset: !branch}}, nil
}

// Named returns r with the current names of its sites.
func (all Sites) Named(r PlanRule) PlanRule {
	r.Site, r.Inside = all.Name(r.Site), all.Name(r.Inside)
	return r
}

// Place returns the ID of the site of a node whose [NODE] SITE is configured, and which has so far been
// at the site current. An unknown name may be a new spelling, so it never takes a node away from
// a site that has settings or rules.
func (all Sites) Place(configured, current string) string {
	wanted, known := all.Find(configured)
	at, _ := all.Find(current)
	if configured == "" || Fold(wanted.ID) == Fold(current) || !known && at.Settings+at.Rules > 0 {
		return current
	}
	return wanted.ID
}
