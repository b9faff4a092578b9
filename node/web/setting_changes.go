package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// saveTopic handles the buttons of a topic's page: save, test, reset a field, remove a trunk and undo.
func (r *panelRequest) saveTopic() error {
	p, err := r.loadTopic()
	if err != nil {
		return err
	}
	change, err := r.changeTopic(p)
	if err != nil {
		f := r.rejected(fax.FieldOf(err), err)
		if i := slices.IndexFunc(p.fields(), func(s settingField) bool { return s.Name == f.Field }); i >= 0 {
			f.Wrong = strings.Replace(f.Wrong, f.Field, p.fields()[i].Label, 1)
		} else {
			f.Field = ""
		}
		if !r.isEdit() { // Undo and Remove post no fields
			f.Typed = p.Form.Typed
		}
		p.Form = f
		return r.renderTopic(httpStatus(err), p)
	}
	if r.field("do") != "test" {
		http.Redirect(r.w, r.Request, fmt.Sprint(p.Action, "&saved=", change.ID), http.StatusSeeOther)
		return nil
	}
	result := r.testTopic(p)
	if result.OK() {
		r.failedTests.Delete(p.Section)
	} else {
		r.failedTests.Store(p.Section, true)
	}
	if p, err = r.loadTopic(); err != nil {
		return err
	}
	if p.Result = &result; change.ID != 0 {
		p.Undo = fmt.Sprint(change.ID)
	}
	p.Form.Typed.Set("subject", r.field("subject"))
	if p.Form.Field = p.missingField(); p.Form.Field != "" {
		p.Form.Wrong, p.Result = r.T("The test needs this value."), nil
	}
	return r.renderTopic(http.StatusOK, p)
}

// missingField returns the name of the empty field that has caused the test to fail, or "".
func (p *topicPage) missingField() string {
	switch main := p.Common[0]; {
	case p.Result.OK():
	case p.Suspect(main.Key) && main.Value == "" && !main.IsSet && main.Elsewhere == nil:
		return main.Name
	case p.Test == fax.TestMail && p.Form.Typed.Get("subject") == "" && !p.Suspect("SERVER") && !p.Suspect("IMAPSERVER"):
		return "subject"
	}
	return ""
}

// changeTopic stores the fields that the user has changed, all or none. Other fields keep following
// the default or the wider scope, and an empty secret stays as it is.
func (r *request) changeTopic(p *topicPage) (none fax.SettingsChange, err error) {
	switch r.field("do") {
	case "undo":
		return r.undoChange()
	case "remove":
		return r.visit.ChangeSettings(r.Context(), []fax.SettingEdit{{Name: p.Section, Site: p.scope.Site, Node: p.scope.Node, Reset: true}})
	}
	stored := p.stored()
	if err := r.mergeEdit(stored); err != nil {
		return none, err
	}
	var edits []fax.SettingEdit
	for _, f := range p.fields() {
		e := fax.SettingEdit{Name: f.Name, Site: p.scope.Site, Node: p.scope.Node, Value: fieldText(r.PostForm, f.Name)}
		if f.Secret {
			e.Value = r.PostFormValue(f.Name)
		}
		switch {
		case f.Name == r.field("reset"):
			e.Value, e.Reset = "", true
		case f.Name == r.field("clear"): // an inherited secret
			e.Value = ""
		case f.Repeated() && e.Value != r.PostFormValue("repeat"):
			return none, fax.InField(f.Name, fax.Errorf(fax.Invalid, "The two passphrases differ."))
		case !r.PostForm.Has(f.Name) || e.Value == fieldText(stored, f.Name):
			continue
		case e.Value == "": // at a site or server, an empty text overrides the cluster's value
			e.Reset = f.Kind == "number" || p.Scope == "" && f.Default == ""
		}
		edits = append(edits, e)
	}
	if len(edits) == 0 { // a test then also works without a quorum
		return none, nil
	}
	return r.visit.ChangeSettings(r.Context(), edits)
}

// testTopic tests the saved settings on a server to which the page's scope applies.
func (r *request) testTopic(p *topicPage) fax.SettingsTestResult {
	test := fax.SettingsTest{Topic: p.Test, Node: p.scope.Node, Subject: r.field("subject"), Password: r.PostFormValue("password")}
	failed := func(text string) fax.SettingsTestResult {
		return fax.SettingsTestResult{Steps: []fax.TestStep{{Result: fax.StepFailed, Text: text}}}
	}
	if p.section == newTrunk {
		test.Subject = strings.ToLower(p.Section)
	}
	if p.scope.Site != "" {
		i := slices.IndexFunc(p.nodes, func(n fax.NodeStatus) bool { return n.Alive && n.Node.Site == p.scope.Site })
		if i < 0 {
			return failed(r.T("No server of this site is responding."))
		}
		test.Node = p.nodes[i].Node.Name
	}
	result, err := r.visit.TestSettings(r.Context(), test)
	if err != nil {
		return failed(r.errorText(r.Request, r.Locale, err))
	}
	return result
}

func (r *request) undoChange() (fax.SettingsChange, error) {
	id, err := strconv.ParseUint(r.field("change"), 10, 64)
	if err != nil || id == 0 { // the desk would undo the latest change
		return fax.SettingsChange{}, fax.Errorf(fax.NotFound, "Unknown action.")
	}
	return r.visit.UndoSettings(r.Context(), id)
}

var changesPanel = panel{
	Path: "/admin/changes", Title: msg("Recent changes"),
	about:    msg("Undo restores the values that the settings had before a change."),
	sections: (*panelRequest).changeSections,
	actions: map[string]panelAction{"undo": {func(r *panelRequest) error {
		_, err := r.undoChange()
		return err
	}, msg("The change was undone.")}},
}

func (r *panelRequest) changeSections() ([]section, error) {
	s := section{Columns: []string{msg("Time"), msg("Settings")}, Empty: msg("No setting has been changed yet.")}
	history, err := r.visit.SettingsHistory(r.Context())
	for _, c := range history {
		var lines []string
		for _, d := range c.Diffs {
			if d.Site+d.Node != "" {
				d.Name += " (" + r.scopeName(d.Site, d.Node) + ")"
			}
			lines = append(lines, d.Name+": "+r.shownValue(d.Before, d.Secret)+" → "+r.shownValue(d.After, d.Secret))
		}
		s.Rows = append(s.Rows, tableRow{
			Cells: []string{r.when(c.At), strings.Join(lines, "\n")}, Note: r.fullName(c.By),
			Button: &button{Label: msg("Undo"), Action: "undo", Values: url.Values{"change": {fmt.Sprint(c.ID)}}},
		})
	}
	return []section{s}, err
}
