package web

import "slices"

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

// AdminMenu returns the menu of the administration area.
func (pageData) AdminMenu() []adminGroup {
	entry := func(sign string, pages ...link) adminEntry { return adminEntry{pages[0].Name, sign, pages} }
	return []adminGroup{
		{"", []adminEntry{
			entry("gauge", link{msg("Overview"), "/admin"}, alarmsPanel.link(), callsPanel.link(), recordingsPanel.link()),
			entry("done", link{msg("Setup"), setupPath}),
			entry("chart", link{msg("Reports"), reportsPath}),
			entry("list", link{msg("Activity"), activityPath}),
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
			entry("clock", link{msg("Deliveries"), deliveriesPath}),
			{msg("Applications"), "forward", []link{{msg("Webhooks"), webhooksPath}, tokensPanel.link()}},
		}},
		{msg("System"), []adminEntry{
			entry("server", sitesPanel.link(), link{msg("Add a site"), joinPath}, webTopic.link()),
			entry("down", backupTopic.link(), retentionPanel.link(), storageTopic.link()),
			{msg("Settings"), "sliders", []link{settingsPanel.link(), policyPanel.link(), changesPanel.link()}},
		}},
	}
}

// AdminTabs returns the pages of the current entry of the administration menu. It returns nil
// outside the administration area.
func (s pageData) AdminTabs() []link {
	if !s.Administers() {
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
