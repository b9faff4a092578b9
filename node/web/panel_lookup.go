package web

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var columnLabels = map[string]string{
	fax.ColumnNumber: msg("Field for the number"),
	fax.ColumnName:   msg("Field for the surname (optional)"),
	fax.ColumnGiven:  msg("Field for the given name (optional)"),
	fax.ColumnBorn:   msg("Field for the date of birth (optional)"),
}

var lookupExamples = optionsOf(
	"https://ehr.example.org/fhir/Patient?identifier=urn:oid:2.999.1|{number}&birthdate={born}&family={name}&_count=200",
	"https://db.example.org/records/patients.json?_shape=array&_size=200&number={number}&born={born}&name__startswith={name}",
)

// lookupSections returns the form of the destination's lookup, and its test if there is one.
func (d destinationEditor) lookupSections(r *panelRequest) ([]section, error) {
	settings := section{
		Title: msg("Lookup"),
		Hint:  msg("With a lookup, people choose a person whom the records system has confirmed. It needs a field for the number."),
	}
	all, err := r.visit.FilingLookups(r.Context())
	if err != nil || len(d.Fields) == 0 {
		return []section{settings}, err
	}
	i := slices.IndexFunc(all, func(l fax.FilingLookup) bool { return l.Destination == d.Name })
	if i < 0 {
		settings.Form = d.lookupForm(fax.FilingLookup{})
		return []section{settings}, nil
	}
	u, _ := url.Parse(all[i].URL) // it was checked when it was stored
	remove := button{Label: msg("Remove"), Action: "remove-lookup", Warning: msg("Papers can then be filed under any number.")}
	settings.Columns, settings.Rows = []string{msg("Address")}, []tableRow{{Cells: []string{u.Host}, Button: &remove}}
	settings.Form = d.lookupForm(all[i])
	search := input{Name: "search", Label: msg("Name and date of birth, or number"), Required: true}
	test := section{
		Title: msg("Test the lookup"),
		Hint:  msg("Search for a record that exists. Only this server makes the requests, but every server needs access."),
		Form:  &panelForm{Action: "test-lookup", Button: msg("Search"), Inputs: []input{search}},
	}
	return []section{settings, test}, nil
}

func (d destinationEditor) lookupForm(l fax.FilingLookup) *panelForm {
	values := valuesOf(map[string]string{
		"url":       l.URL,
		"authority": l.CA,
		"token-url": l.TokenURL,
		"client-id": l.ClientID,
		"scope":     l.Scope,
	})
	names := []string{""}
	for _, f := range l.Filling(d.Fields) {
		names = append(names, f.Name)
		if f.FilledWith != "" {
			values.Set("fill-"+f.FilledWith, f.Name)
		}
	}
	hint := msg("A FHIR patient search or a SQL gateway, with {number}, {born} and {name} in the query.")
	inputs := []input{{Name: "url", Label: msg("URL of the lookup"), Hint: hint, Options: lookupExamples, Required: true}}
	for _, column := range fax.LookupColumns {
		inputs = append(inputs, input{Name: "fill-" + column, Label: columnLabels[column], Type: "select", Options: optionsOf(names...)})
	}
	hint = msg("For example Authorization: Bearer TOKEN, or X-API-Key: KEY. It is stored encrypted and never shown again.")
	inputs = append(inputs, input{Name: "header", Label: msg("Header line for authorization, as Name: value (optional)"), Hint: hint})
	if l.HeaderName != "" {
		inputs = append(inputs, input{Name: "no-header", Label: msg("Remove the stored header"), Type: "checkbox"})
	}
	inputs = append(inputs,
		input{Name: "token-url", Label: msg("OAuth token URL (optional)")},
		input{Name: "client-id", Label: msg("OAuth client ID")},
		input{Name: "client-secret", Label: msg("OAuth client secret"), Type: "password", Hint: msg("Leave it empty to keep the stored secret.")},
		input{Name: "scope", Label: msg("OAuth scope")},
		input{Name: "authority", Label: msg("Certificate of the lookup's private CA (PEM, optional)"), Type: "textarea"},
	)
	return &panelForm{Action: "lookup", Button: msg("Save the lookup"), Inputs: inputs, Values: values, EditsValues: true}
}

func (d destinationEditor) saveLookup(r *panelRequest) error {
	c := fax.FilingLookupChange{Header: r.postedHeader(), ClientSecret: r.field("client-secret")}
	c.FilingLookup = fax.FilingLookup{
		Destination: d.Name,
		URL:         r.field("url"),
		CA:          fieldText(r.PostForm, "authority"),
		TokenURL:    r.field("token-url"),
		ClientID:    r.field("client-id"),
		Scope:       r.field("scope"),
	}
	for _, column := range fax.LookupColumns {
		if field := r.field("fill-" + column); field != "" {
			c.Fill = append(c.Fill, field+"="+column)
		}
	}
	if c.URL == "" { // would remove the lookup
		return fax.Errorf(fax.Invalid, "enter a value")
	}
	return r.visit.PutFilingLookup(r.Context(), c)
}

func (d destinationEditor) removeLookup(r *panelRequest) error {
	return r.visit.PutFilingLookup(r.Context(), fax.FilingLookupChange{FilingLookup: fax.FilingLookup{Destination: d.Name}})
}

func (d destinationEditor) testLookup(r *panelRequest) error {
	test, err := r.visit.TestFilingLookup(r.Context(), d.Name, r.field("search"))
	if err != nil {
		return err
	}
	requests := section{Title: msg("The lookup works"), Columns: []string{msg("Request"), msg("Response"), msg("Records")}}
	for _, q := range test.Requests {
		requests.Rows = append(requests.Rows, tableRow{Cells: []string{q.URL, q.Status, strconv.Itoa(q.Records)}, Note: q.Detail})
	}
	people := section{Columns: []string{msg("Name"), msg("Date of birth"), msg("Number#record")}}
	for _, p := range test.People {
		people.Rows = append(people.Rows, tableRow{Cells: []string{p.FullName(), r.foundRow(p).Birthday, p.Number}})
	}
	if test.Failure != "" {
		requests.Title, err = "", fax.Errorf(fax.Conflict, "%v", test.Failure) // this kind is shown with the form
	}
	r.result = []section{requests, people}
	return err
}
