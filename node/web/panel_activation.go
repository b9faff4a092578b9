package web

var activationPanel = panel{
	Path: "/admin/activation", Title: msg("Activation"),
	about: msg("Activate a restored or cloned cluster only if it replaces the original for good."),
	sections: func(r *panelRequest) ([]section, error) {
		plan, err := r.visit.ActivationPlan(r.Context())
		starts := section{Title: msg("What will start"), Columns: []string{msg("Details")}, Empty: msg("This cluster is active.")}
		if plan.Inactive != "" {
			starts.Notes = []sectionNote{{r.T("Inactive copy"), []string{r.Message(nil, plan.Inactive)}}}
		}
		for _, text := range plan.Starts {
			starts.Rows = append(starts.Rows, tableRow{Cells: []string{r.Phrase(text)}})
		}
		held := section{Title: msg("Faxes in doubt"), Hint: msg("They may have been sent already, and stay on hold. Decide on them with faxmeshd review."),
			Columns: []string{msg("Number"), msg("Sent by"), msg("Time")}, Empty: msg("No fax is in doubt.")}
		for _, j := range plan.InDoubt {
			held.Rows = append(held.Rows, tableRow{Cells: []string{r.Phone(j.Number), r.fullName(j.Owner), r.when(max(j.Submitted, j.NotBefore))}})
		}
		if len(plan.Starts) > 0 {
			held.Form = &panelForm{Action: "activate", Button: msg("Activate this cluster")}
		}
		return []section{starts, held}, err
	},
	actions: map[string]panelAction{
		"activate": {func(r *panelRequest) error { return r.visit.Activate(r.Context()) }, msg("Activated. Reload this page in a few seconds.")},
	},
}
