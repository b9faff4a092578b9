package web

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// destinationPath, followed by a destination's name, is the address of its panel.
const destinationPath = "/admin/destination/"

// destinationEditor supplies the panel of one destination: its fields, its settings, its lookup and their tests.
type destinationEditor struct{ fax.FilingDestination }

func (r *request) serveDestination() error {
	p, err := r.destinationPanel(r.PathValue("name"))
	if err != nil {
		return err
	}
	return p.admit(p.serve)(r)
}

func (r *request) destinationPanel(name string) (*panel, error) {
	all, err := r.visit.FilingDestinations(r.Context())
	i := slices.IndexFunc(all, func(d fax.FilingDestination) bool { return fax.Fold(d.Name) == fax.Fold(name) })
	if i < 0 {
		return nil, cmp.Or(err, fax.Errorf(fax.NotFound, "there is no destination %q", name))
	}
	d := destinationEditor{all[i]}
	return &panel{
		Path:     destinationPath + url.PathEscape(d.Name),
		Title:    d.Name,
		parent:   destinationsPath,
		about:    msg("This destination gets a searchable PDF of each paper, with the fields that the user has confirmed."),
		sections: d.sections,
		actions: map[string]panelAction{
			"field":         {d.saveField, msg("Saved.")},
			"remove-field":  {d.removeField, msg("Removed.")},
			"settings":      {d.saveSettings, msg("Saved.")},
			"lookup":        {d.saveLookup, msg("Saved. Now test the lookup.")},
			"remove-lookup": {d.removeLookup, msg("Removed.")},
			"test-lookup":   {run: d.testLookup},
			"secret":        {run: d.replaceSecret},
			"test":          {d.test, msg("The test paper was delivered. Check that the records system shows it.")},
		},
	}, nil
}

func (d destinationEditor) sections(r *panelRequest) ([]section, error) {
	common, err := r.destinationInputs()
	lookup, errLookup := d.lookupSections(r)
	sections := append([]section{d.fieldSection(r), d.settingSection(common), d.testSection()}, lookup...)
	if d.Kind == fax.KindWebhook {
		sections = append(sections, section{
			Title: msg("Signing secret"),
			Hint:  msg("For 24 hours, requests are signed with the old secret too."),
			Form:  &panelForm{Action: "secret", Button: msg("Replace the secret")},
		})
	}
	return sections, cmp.Or(err, errLookup)
}

func (d destinationEditor) fieldSection(r *panelRequest) section {
	s := section{Title: msg("Fields"), Columns: []string{msg("Name"), msg("Value")}}
	for _, f := range d.Fields {
		row := tableRow{
			Cells: []string{f.Name, cmp.Or(f.Pattern, f.Date, strings.Join(choiceLines(f), ", "))},
			Note:  f.HL7,
			Edit: valuesOf(map[string]string{
				"field":    f.Name,
				"pattern":  f.Pattern,
				"example":  f.Example,
				"choices":  strings.Join(choiceLines(f), "\n"),
				"date":     f.Date,
				"optional": checkboxValue(f.Optional),
				"hl7":      f.HL7,
			}),
			Button: &button{
				Label:   msg("Remove"),
				Action:  "remove-field",
				Values:  url.Values{"field": {f.Name}},
				Warning: msg("New papers will no longer have this field."),
			},
		}
		if f.Optional {
			row.Note += " " + r.T("May be left empty")
		}
		s.Rows = append(s.Rows, row)
	}
	choicesHint := msg("One per line, instead of a pattern. With 57133-1=Referral, people see Referral, and the records system gets 57133-1.")
	dateForms := append(optionsOf(""), optionsOf(fax.DateForms...)...)
	dateHint := msg("Only for a date. The records system gets this form, however people type it.")
	s.Form = &panelForm{Action: "field", Button: msg("Save the field"), Inputs: []input{
		{Name: "field", Label: msg("Name of the field"), Required: true, Key: true},
		{Name: "pattern", Label: msg("Pattern"), Hint: msg("A regular expression, such as [0-9]{7}. Text on the page that fits is suggested.")},
		{Name: "example", Label: msg("Example")},
		{Name: "choices", Label: msg("Choices"), Type: "textarea", Hint: choicesHint},
		{Name: "date", Label: msg("Form of a date"), Type: "select", Hint: dateHint, Options: dateForms},
		{Name: "optional", Label: msg("May be left empty"), Type: "checkbox"},
	}}
	if d.Kind == fax.KindHL7 {
		hint := msg("PID-3 is the patient number, PID-5 the surname, and TXA-2 the kind of paper. HL7 requires the first two.")
		s.Form.Inputs = append(s.Form.Inputs, input{Name: "hl7", Label: msg("HL7 position"), Hint: hint, Required: true})
	}
	return s
}

// choiceLines returns the choices of f with their labels. A choice that contains an equals sign always gets another one.
func choiceLines(f fax.FilingField) (lines []string) {
	for _, choice := range f.Choices {
		switch label := f.Label(choice); {
		case label != choice:
			choice += "=" + label
		case strings.Contains(choice, "="):
			choice += "="
		}
		lines = append(lines, choice)
	}
	return lines
}

func (d destinationEditor) saveField(r *panelRequest) error {
	f := fax.FilingField{
		Name:     r.field("field"),
		Pattern:  r.field("pattern"),
		Example:  r.field("example"),
		Date:     r.field("date"),
		Optional: r.field("optional") != "",
		HL7:      r.field("hl7"),
	}
	for _, line := range r.fieldLines("choices") {
		choice, label := fax.SplitLabel(line)
		f.Choices = append(f.Choices, choice)
		if label != "" {
			f.Labels = append(f.Labels, choice+"="+label)
		}
	}
	d.Fields = slices.Clone(d.Fields) // a refusal shows the stored fields
	i := slices.IndexFunc(d.Fields, func(old fax.FilingField) bool { return old.Name == f.Name })
	if i >= 0 && r.isEdit() {
		d.Fields[i] = f
	} else {
		d.Fields = append(d.Fields, f)
	}
	return r.putDestination(fax.FilingDestinationChange{FilingDestination: d.FilingDestination, Replace: true})
}

func (d destinationEditor) removeField(r *panelRequest) error {
	d.Fields = slices.DeleteFunc(slices.Clone(d.Fields), func(f fax.FilingField) bool { return f.Name == r.field("field") })
	return r.putDestination(fax.FilingDestinationChange{FilingDestination: d.FilingDestination, Replace: true})
}

func (d destinationEditor) settingSection(inputs []input) section {
	hint := msg("May contain {day}, {id} and the names of fields in braces. In a folder, a slash makes a subfolder. The default has all fields.")
	inputs = append(inputs, input{Name: "file-name", Label: msg("File name"), Hint: hint})
	authority := input{Name: "authority", Label: msg("Certificate of a private CA (PEM, optional)"), Type: "textarea"}
	switch d.Kind {
	case fax.KindFolder:
		inputs = append(inputs, input{Name: "sidecar", Label: msg("Also write the fields to a JSON file"), Type: "checkbox"})
	case fax.KindWebhook:
		hint = msg("For example Authorization: Bearer TOKEN, or X-API-Key: KEY. It is stored encrypted and never shown again.")
		inputs = append(inputs, authority, input{Name: "header", Label: msg("Header line for authorization, as Name: value (optional)"), Hint: hint})
	case fax.KindHL7:
		hint = msg("One per line, such as MSH-5=ARCHIVE, or MSH-18=8859/1 for the character set.")
		inputs = append(inputs, input{Name: "tls", Label: msg("Connect with TLS"), Type: "checkbox"}, authority,
			input{Name: "constants", Label: msg("Fixed values"), Type: "textarea", Hint: hint})
	}
	if d.Kind == fax.KindWebhook || d.Kind == fax.KindHL7 {
		hint = msg("It is stored encrypted and never shown again.")
		label := msg("Client certificate and its key (PEM, optional)")
		inputs = append(inputs, input{Name: "key-pair", Label: label, Type: "textarea", Hint: hint})
	}
	if d.ClientCertificate != "" {
		inputs = append(inputs, input{Name: "no-key-pair", Label: msg("Remove the stored client certificate"), Type: "checkbox"})
	}
	if d.HeaderName != "" {
		inputs = append(inputs, input{Name: "no-header", Label: msg("Remove the stored header"), Type: "checkbox"})
	}
	values := valuesOf(map[string]string{
		"address":   d.Address,
		"everybody": checkboxValue(d.Everybody),
		"file-name": d.FileName,
		"sidecar":   checkboxValue(d.Sidecar),
		"tls":       checkboxValue(d.UsesTLS()),
		"authority": d.CA,
		"constants": strings.Join(d.Constants, "\n"),
	})
	values["department"] = d.Departments
	form := panelForm{Action: "settings", Button: msg("Save"), Inputs: inputs, Values: values, EditsValues: true}
	return section{Title: msg("Settings"), Form: &form}
}

func (d destinationEditor) saveSettings(r *panelRequest) error {
	c := r.postedDestination(d.FilingDestination)
	c.Replace = true
	if r.field("key-pair") != "" || r.field("no-key-pair") != "" {
		c.ClientKeyPair = new(r.field("key-pair"))
	}
	return r.putDestination(c)
}

func (d destinationEditor) replaceSecret(r *panelRequest) error {
	return r.putDestination(fax.FilingDestinationChange{FilingDestination: d.FilingDestination, Replace: true, NewSecret: true})
}

func testInputName(f fax.FilingField) string { return "value-" + url.QueryEscape(f.Name) }

func (d destinationEditor) testSection() section {
	form := panelForm{Action: "test", Button: msg("Send a test paper")}
	for _, f := range d.Fields {
		form.Inputs = append(form.Inputs, input{Name: testInputName(f), Label: f.Name, Verbatim: true, Options: optionsOf(f.Choices...)})
	}
	hint := msg("The records system gets a made-up paper. An empty field is sent as TEST, or as its first choice. This can take a minute.")
	return section{Title: msg("Test"), Hint: hint, Form: &form}
}

func (d destinationEditor) test(r *panelRequest) error {
	values := map[string]string{}
	for _, f := range d.Fields {
		values[f.Name] = r.field(testInputName(f))
	}
	result, err := r.visit.TestFilingDestination(r.Context(), d.Name, values)
	var refused fax.FieldErrors
	switch { // these kinds of error are shown with the form
	case errors.As(err, &refused):
		return fax.Errorf(fax.Invalid, "the field %q is invalid: %v", refused[0].Field, refused[0].Err)
	case fax.KindOf(err) == fax.Unavailable:
		return fax.Errorf(fax.Conflict, "%v", err)
	case result.Failed:
		return fax.Errorf(fax.Conflict, "the test paper was not delivered: %v", result.Text)
	}
	return err
}
