package web

import (
	"net/url"
	"strconv"
)

var alarmsPanel = panel{
	Path: "/admin/alarms", Title: msg("Alarms"),
	about: msg("An alarm ends by itself when its fault is gone. Acknowledge it to tell other administrators that you have seen it."),
	sections: func(r *panelRequest) ([]section, error) {
		s := section{
			Columns: []string{msg("Fault"), msg("Server"), msg("Started"), msg("Ended"), msg("Count"), msg("Acknowledged by")},
			Empty:   msg("There are no alarms."),
		}
		all := &panelForm{Action: "seen", Button: msg("Acknowledge all"), Inputs: []input{{Name: "id", Type: "hidden"}}, Values: url.Values{}}
		alarms, err := r.visit.Alarms(r.Context())
		for _, a := range alarms {
			ended := r.when(a.Ended)
			if a.Active() {
				ended = r.T("Active")
			}
			row := tableRow{
				Cells: []string{r.Phrase(a.Text), a.Node, r.when(a.Started), ended, strconv.Itoa(a.Count), r.fullName(a.AcknowledgedBy)},
				Link:  "/" + a.Kind.Remedy(),
			}
			if a.Acknowledged == 0 {
				row.Button = &button{Label: msg("Acknowledge"), Action: "seen", Values: url.Values{"id": {a.ID}}}
				all.Values.Add("id", a.ID) // only the alarms that the user has been shown
				s.Form = all
			}
			s.Rows = append(s.Rows, row)
		}
		return []section{s}, err
	},
	actions: map[string]panelAction{
		"seen": {func(r *panelRequest) error {
			for _, id := range r.PostForm["id"] {
				if err := r.visit.AcknowledgeAlarm(r.Context(), id); err != nil {
					return err
				}
			}
			return nil
		}, msg("Saved.")},
	},
}
