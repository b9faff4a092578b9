package web

// removalPanel is the result of removing a server. It has no address of its own.
func (r *panelRequest) removalPanel() *panel {
	return &panel{
		Title:    r.T("Secrets that the server knew"),
		about:    msg("The server is removed. Keep its disk: it may hold faxes that the cluster lacks."),
		parent:   "/admin/nodes",
		sections: (*panelRequest).secretSections,
	}
}

func (r *panelRequest) secretSections() ([]section, error) {
	secrets, err := r.visit.Secrets(r.Context())
	list := section{
		Hint:    msg("If it may be in other hands, change them here and in the other systems. The cluster replaces its own keys. To see this list again, run faxmeshd secrets."),
		Columns: []string{msg("Secret"), msg("Command that changes it")},
	}
	for _, s := range secrets {
		list.Rows = append(list.Rows, tableRow{Cells: []string{r.Coded(s.What, s.What.String()), s.Command}})
	}
	return []section{list}, err
}
