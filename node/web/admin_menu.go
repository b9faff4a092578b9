package web

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// link is a link to a page. The template translates its name.
type link struct{ Name, Address string }

// adminEntry is an entry of the administration menu. It opens the first of its pages, and each of
// them shows the others as tabs.
type adminEntry struct {
	Name, Sign string
	Pages      []link
}

// Has reports whether address is that of one of e's pages.
func (e adminEntry) Has(address string) bool {
	return slices.ContainsFunc(e.Pages, func(p link) bool { return p.Address == address })
}

// adminGroup holds the menu entries for one task.
type adminGroup struct {
	Name    string
	Entries []adminEntry
}

// limitedPages lists the pages of the administration area that a lesser right opens too.
var limitedPages = map[string]fax.Rights{
	reportsPath:     fax.MayAudit,
	activityPath:    fax.MayAudit,
	disclosuresPath: fax.MayAudit,
	retentionPath:   fax.MayAudit,
	peoplePath:      fax.MayHelpdesk,
}

// Opens reports whether the user's administration menu has the page at address.
func (s pageData) Opens(address string) bool {
	return s.Me.Rights&(fax.MayAdminister|limitedPages[address]) != 0
}

// AdminMenu returns the user's part of the administration menu.
func (s pageData) AdminMenu() (menu []adminGroup) {
	for _, group := range wholeAdminMenu() {
		var entries []adminEntry
		for _, e := range group.Entries {
			first := e.Pages[0]
			e.Pages = slices.DeleteFunc(e.Pages, func(p link) bool { return !s.Opens(p.Address) || s.Demo != nil && p.Address == setupPath })
			if len(e.Pages) == 0 {
				continue
			}
			if e.Pages[0] != first {
				e.Name = e.Pages[0].Name
			}
			entries = append(entries, e)
		}
		if entries != nil {
			menu = append(menu, adminGroup{group.Name, entries})
		}
	}
	return menu
}

// AdminHome returns the address of the first page in AdminMenu, or "".
func (s pageData) AdminHome() string {
	if menu := s.AdminMenu(); menu != nil {
		return menu[0].Entries[0].Pages[0].Address
	}
	return ""
}

func wholeAdminMenu() []adminGroup {
	entry := func(sign string, pages ...link) adminEntry { return adminEntry{pages[0].Name, sign, pages} }
	return []adminGroup{
		{"", []adminEntry{
			entry("gauge", link{msg("Overview"), "/admin"}, alarmsPanel.link(), callsPanel.link(), recordingsPanel.link()),
			entry("done", link{msg("Setup"), setupPath}),
			entry("chart", link{msg("Reports"), reportsPath}),
			entry("list", link{msg("Activity"), activityPath}, link{msg("Disclosures"), disclosuresPath}),
		}},
		{msg("Sending and receiving"), []adminEntry{
			{msg("Lines"), "call", []link{trunkTopic.link(), locationTopic.link(), {msg("Test fax"), testFaxPath}}},
			entry("out", link{msg("Dial plan"), dialPlanPath}, stationsPanel.link()),
			entry("list", numbersPanel.link()),
			entry("route", link{msg("Routing"), routesPath}, readingTopic.link()),
			entry("file", link{msg("Cover pages"), coversPath}, headerTopic.link()),
		}},
		{msg("People and access"), []adminEntry{
			entry("people", link{msg("People"), peoplePath}, link{msg("Groups"), groupsPath}, mailPanel.link(), booksPanel.link(), messagesPanel.link()),
			{msg("Sign-in#menu"), "key", []link{passwordsPanel.link(), directoryTopic.link(), signOnTopic.link()}},
		}},
		{msg("Connections"), []adminEntry{
			{msg("Mail#menu"), "mail", []link{mailTopic.link()}},
			entry("file", destinationsPanel.link()),
			entry("clock", link{msg("Deliveries"), deliveriesPath}),
			entry("forward", applicationsPanel.link(), link{msg("Webhooks"), webhooksPath}, tokensPanel.link()),
		}},
		{msg("System"), []adminEntry{
			entry("server", sitesPanel.link(), link{msg("Add a site"), joinPath}, webTopic.link()),
			entry("down", backupTopic.link(), retentionPanel.link(), storageTopic.link(), activationPanel.link()),
			{msg("Settings"), "sliders", []link{settingsPanel.link(), policyPanel.link(), changesPanel.link()}},
		}},
	}
}

// AdminTabs returns the pages of the current entry of the administration menu. It returns nil
// outside the administration area.
func (s pageData) AdminTabs() []link {
	if !s.Opens(s.Here) {
		return nil
	}
	for _, group := range s.AdminMenu() {
		for _, e := range group.Entries {
			if e.Has(s.Here) {
				return e.Pages
			}
		}
	}
	return nil
}
