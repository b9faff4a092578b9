package web

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const settingsPath = "/admin/settings"

var settingsPanel = panel{
	Path: settingsPath, Title: msg("Cluster settings"),
	about:    msg("These settings apply to all servers. Changes need no restart."),
	sections: (*panelRequest).settingSections,
	actions: map[string]panelAction{
		"set": {func(r *panelRequest) error {
			return r.visit.SetClusterSetting(r.Context(), r.field("name"), r.field("value")+r.field("unit"))
		}, msg("Saved.")},
		"reset": {func(r *panelRequest) error {
			return r.visit.ResetClusterSetting(r.Context(), r.field("name"))
		}, msg("The setting has its default value again.")},
	},
}

var passwordsPanel = panel{
	Path: "/admin/passwords", Title: msg("Password rules"),
	about: msg("An expired password must be changed at the next sign-in."),
	sections: func(r *panelRequest) ([]section, error) {
		rules, err := r.visit.PasswordRules(r.Context())
		return []section{{Form: &panelForm{
			Action: "set", Button: msg("Save"), EditsValues: true,
			Inputs: []input{
				{Name: "length", Label: msg("Minimum length"), Type: "number", Required: true},
				{Name: "days", Label: msg("Expires after (days)"), Type: "number", Hint: msg("0 means never.")},
				{Name: "history", Label: msg("Previous passwords that cannot be reused"), Type: "number"},
			},
			Values: url.Values{
				"length": {strconv.Itoa(max(rules.MinLength, fax.MinPassword))}, "days": {strconv.Itoa(rules.MaxAge)}, "history": {strconv.Itoa(rules.Previous)},
			},
		}}}, err
	},
	actions: map[string]panelAction{
		"set": {func(r *panelRequest) error {
			length, lengthErr := r.number("length")
			days, daysErr := r.number("days")
			history, historyErr := r.number("history")
			if err := cmp.Or(lengthErr, daysErr, historyErr); err != nil {
				return err
			}
			return r.visit.SetPasswordRules(r.Context(), fax.PasswordRules{MinLength: length, MaxAge: days, Previous: history})
		}, msg("Saved.")},
	},
}

var booksPanel = panel{
	Path: "/admin/books", Title: msg("Shared address books"),
	about:    msg("Separate account names with commas."),
	sections: (*panelRequest).bookSections,
	actions: map[string]panelAction{
		"set": {(*panelRequest).saveBook, msg("Saved.")},
		"remove": {func(r *panelRequest) error {
			return r.visit.DropBook(r.Context(), r.field("name"))
		}, msg("Removed.")},
	},
}

func (r *panelRequest) bookSections() ([]section, error) {
	accounts := r.accountOptions()
	s := section{
		Columns: []string{msg("Name"), msg("Entries"), msg("Readers"), msg("Editors")}, Empty: msg("There are no shared address books."),
		Form: &panelForm{Action: "set", Button: msg("Save"), Inputs: []input{
			{Name: "name", Label: msg("Name"), Required: true, Key: true},
			{Name: "readers", Label: msg("Readers"), Options: accounts, Hint: msg("Leave empty for everybody except visitors.")},
			{Name: "editors", Label: msg("Editors"), Options: accounts},
		}},
	}
	books, err := r.visit.Books(r.Context())
	for _, b := range books {
		if b.Name == "" { // the personal book
			continue
		}
		readers, editors := strings.Join(b.Readers, ", "), strings.Join(b.Editors, ", ")
		row := tableRow{
			Cells:  []string{b.Name, strconv.Itoa(b.Size), strings.Join(r.fullNames(b.Readers), ", "), strings.Join(r.fullNames(b.Editors), ", ")},
			Edit:   url.Values{"name": {b.Name}, "readers": {readers}, "editors": {editors}},
			Button: &button{Label: msg("Remove"), Action: "remove", Values: url.Values{"name": {b.Name}}, Warning: msg("All entries will be deleted permanently.")},
		}
		if !b.Limited {
			row.Cells[2] = r.T("Everybody")
		}
		s.Rows = append(s.Rows, row)
	}
	return []section{s}, err
}

// saveBook creates or edits a shared address book. Creating fails if the name is taken, so that it
// cannot overwrite the existing book's list of readers.
func (r *panelRequest) saveBook() error {
	books, err := r.visit.Books(r.Context())
	if err != nil {
		return err
	}
	name, readers := r.field("name"), splitList(r.field("readers"))
	switch i := slices.IndexFunc(books, func(b fax.AddressBook) bool { return fax.Fold(b.Name) == fax.Fold(name) }); {
	case name == "" || i < 0:
	case r.field("editing") == "":
		return errListed(name)
	case books[i].Limited && len(books[i].Readers) == 0 && len(readers) == 0: // the readers' accounts were removed
		return fax.Errorf(fax.Invalid, "%q has no readers left, and saving would open it to everybody: enter a reader", name)
	}
	return r.visit.PutBook(r.Context(), name, readers, splitList(r.field("editors")))
}

// errListed returns the error for adding name to a list that already has it.
func errListed(name string) error {
	return fax.Errorf(fax.Exists, "%q is in the list already: edit it there", name)
}

var stationsPanel = panel{
	Path: "/admin/stations", Title: msg("Known fax machines"),
	about:    msg("A fax is held if an unknown machine answers at its number. After you forget the machines of a number, the next one to answer is accepted."),
	sections: (*panelRequest).stationSections,
	actions: map[string]panelAction{
		"forget": {func(r *panelRequest) error {
			_, err := r.visit.Station(r.Context(), r.field("number"), true)
			return err
		}, msg("Removed.")},
	},
}

func (r *panelRequest) stationSections() ([]section, error) {
	number := strings.TrimSpace(r.URL.Query().Get("number"))
	query := url.Values{"number": {number}}
	search := section{Form: &panelForm{Button: msg("Show"), Values: query, Inputs: []input{{Name: "number", Label: msg("Number"), Type: "tel", Required: true}}}}
	if number == "" {
		return []section{search}, nil
	}
	found := section{Columns: []string{msg("Number"), msg("Station ID")}, Empty: msg("No fax machine is known for this number.")}
	names, err := r.visit.Station(r.Context(), number, false)
	if len(names) > 0 {
		found.Rows = []tableRow{{Cells: []string{number, strings.Join(names, ", ")}, Button: &button{Label: msg("Forget"), Action: "forget", Values: query}}}
	}
	return []section{search, found}, err
}
