package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// panel describes an administration page that consists of tables and forms. One template
// renders all panels.
type panel struct {
	Path, Title string
	about       string
	parent      string // the Path of the list to which the panel of one item belongs; Title is then the item's name
	personal    bool   // every user may open the panel
	sections    func(*panelRequest) ([]section, error)
	actions     map[string]panelAction // posted to Path/NAME
}

func (p panel) link() link { return link{p.Title, p.Path} }

// panelAction is the handler of a panel's form. See formAction for the meaning of done.
type panelAction struct {
	run  func(*panelRequest) error
	done string
}

// panels lists all panels.
var panels = []panel{
	settingsPanel, changesPanel, policyPanel, passwordsPanel, retentionPanel, booksPanel, stationsPanel,
	sitesPanel, destinationsPanel, activationPanel, alarmsPanel, callsPanel, recordingsPanel,
	numbersPanel, mailPanel, applicationsPanel, tokensPanel, messagesPanel,
	ownTokensPanel, deputyPanel,
}

// panelRequest is a request for a panel.
type panelRequest struct {
	*request
	// result is set by an action whose outcome is shown only once, such as a secret.
	result []section
	// next may be set by such an action, to show another panel with the outcome.
	next *panel
	// picture may be set along with the sections, and is shown above them.
	picture *networkPicture
}

// section is a part of a panel. All of its fields are optional, and its texts are translated by
// the template, except for those in Name, Rows, Notes and Secret.
type section struct {
	Title, Hint string
	Name        string // a heading that users have chosen
	Link        string // target of Name
	Secret      string
	Warning     string // translated
	Columns     []string
	Rows        []tableRow
	Empty       string        // shown if there are no rows
	Notes       []sectionNote // shown side by side below the rows
	Form        *panelForm
	Live        bool // the browser keeps the section up to date; it comes first and has no Form
}

type sectionNote struct {
	Title     string
	Sentences []string
}

type tableRow struct {
	Cells  []string
	Note   string     // shown below the first cell
	Link   string     // target of the first cell
	Remove string     // see removalAddress
	Edit   url.Values // fills the section's form when the user chooses to edit the row
	Button *button
	Other  *button // shown after Button
}

// NameParts splits the first cell where a narrow screen may wrap it: after each dot of a long name,
// such as NETWORK.ADVERTISECLIENTTCPPORT.
func (r tableRow) NameParts() []string {
	const fitsPhone = 24 // capital letters
	if len(r.Cells[0]) <= fitsPhone {
		return r.Cells[:1]
	}
	return strings.SplitAfter(r.Cells[0], ".")
}

// button posts Values to an action of the panel.
type button struct {
	Label, Action string
	Values        url.Values
	Warning       string // if set, the button appears below this text after a first click
}

// panelForm posts its inputs to an action of the panel. Without an action, it reloads the panel
// with the inputs as the query.
type panelForm struct {
	Action, Button string
	Inputs         []input
	Values         url.Values
	Editing        string // first cell of the row that is being edited
	OnlyEdits      bool   // the form is shown only for editing a row
	EditsValues    bool   // Values are stored settings, not defaults for a new row
}

// input is a field of a form. Type is "checkboxes", "select", "textarea" or the type of an HTML input element.
type input struct {
	Name, Label, Type, Hint string
	Options                 []option // for a text input, these are suggestions
	Required                bool
	Verbatim                bool // users have chosen the label, so it is not translated
	Key                     bool // identifies the row, so it is read-only while editing
}

// optionsOf returns options that are labelled with their values.
func optionsOf(values ...string) (all []option) {
	for _, v := range values {
		all = append(all, option{v, v})
	}
	return all
}

// Has reports whether the named input has the given value.
func (f *panelForm) Has(name, value string) bool { return slices.Contains(f.Values[name], value) }

// panelPage is the data of the template "panel".
type panelPage struct {
	Path, About string
	Picture     *networkPicture
	Live        []section
	Sections    []section // those that are not live
	Form        form
}

// panelHandlers returns the handlers of all panels by URL pattern.
func panelHandlers() map[string]handler {
	all := map[string]handler{"GET " + recordingPath + "{id}": (*request).downloadRecording}
	add := func(path string, serve handler) {
		all["GET "+path] = serve
		all["GET "+path+"/{action}"] = serve // a rejected form has this URL, and live sections are reloaded from it
		all["POST "+path+"/{action}"] = serve
	}
	for _, p := range panels {
		add(p.Path, p.admit(p.serve))
	}
	add(sitePath+"{name}", (*request).serveSite)
	add(destinationPath+"{name}", (*request).serveDestination)
	return all
}

// serve shows p, or runs the action that is posted to it.
func (p panel) serve(r *panelRequest) error {
	if r.Method != http.MethodPost {
		return r.renderPanel(p, http.StatusOK, form{Done: p.actions[r.URL.Query().Get("done")].done})
	}
	actions := map[string]formAction{}
	for name, a := range p.actions {
		actions[name] = formAction{func(*request) error {
			if err := r.mergePanelEdit(p, name); err != nil {
				return err
			}
			return a.run(r)
		}, a.done}
	}
	return r.runAction(actions, p.Path, func(code int, f form) error { return r.renderPanel(*cmp.Or(r.next, &p), code, f) })
}

// mergePanelEdit is mergeEdit for the form of p that posts to action.
func (r *panelRequest) mergePanelEdit(p panel, action string) error {
	if !r.isEdit() {
		return nil
	}
	sections, err := p.sections(r)
	if err != nil {
		return err
	}
	for _, s := range sections {
		if s.Form == nil || s.Form.Action != action {
			continue
		}
		if s.Form.EditsValues {
			return r.mergeEdit(s.Form.Values)
		}
		for _, row := range s.Rows {
			differs := func(in input) bool { return in.Key && row.Edit.Get(in.Name) != r.field(in.Name) }
			if !slices.ContainsFunc(s.Form.Inputs, differs) {
				return r.mergeEdit(row.Edit)
			}
		}
	}
	return errRemoved
}

// admit wraps handle so that it rejects non-administrators, unless p is personal or in limitedPages.
// The authorization layer checks each operation as well.
func (p panel) admit(handle func(*panelRequest) error) handler {
	return func(r *request) error {
		if !p.personal && r.session().Rights&(fax.MayAdminister|limitedPages[p.Path]) == 0 {
			return fax.Errorf(fax.NotAllowed, "This page is for administrators.")
		}
		return handle(&panelRequest{request: r})
	}
}

func (r *panelRequest) renderPanel(p panel, code int, f form) error {
	sections, err := p.sections(r)
	if err != nil {
		return err
	}
	page := panelPage{Path: p.Path, About: p.about, Picture: r.picture, Sections: r.result, Form: f}
	for _, s := range sections {
		if s.fillForm(r.URL.Query().Get("edit"), f); s.Live {
			page.Live = append(page.Live, s)
		} else {
			page.Sections = append(page.Sections, s)
		}
	}
	if p.parent != "" {
		return r.render(code, "panel", p.Title, p.parent, page)
	}
	if p.personal {
		return r.render(code, "panel", r.T(p.Title), "/me", page)
	}
	return r.render(code, "panel", r.T(p.Title), p.Path, page)
}

// fillForm prefills the section's edit form: with the user's input if that was rejected, or else
// with the values of the row whose Key equals edited. An edit-only form is removed if no row is
// being edited.
func (s *section) fillForm(edited string, rejected form) {
	f := s.Form
	if f == nil {
		return
	}
	if i := slices.IndexFunc(s.Rows, func(row tableRow) bool { return row.Edit != nil && row.Key() == edited }); i >= 0 {
		f.Values, f.Editing = s.Rows[i].Edit, s.Rows[i].Cells[0]
	}
	if f.EditsValues || f.Editing != "" && !f.OnlyEdits { // the form of a cluster setting has one value, so nothing to merge
		f.Values = withLoaded(f.Values)
	}
	if f.Action != "" && f.Action == rejected.Name {
		f.Values, f.Editing = rejected.Typed, rejected.Typed.Get("editing")
	}
	if f.OnlyEdits && f.Editing == "" {
		s.Form = nil
	}
}

// Key returns a hash of the row's editable values, which identifies the row to edit.
func (row tableRow) Key() string { return formID("", "", row.Edit) }

// number returns the value of a numeric form field, or 0 if the field is empty.
func (r *request) number(field string) (int, error) {
	text := cmp.Or(r.field(field), "0")
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n > 1e6 {
		return 0, fax.Errorf(fax.Invalid, "%.20q is not a whole number from 0 to 1000000", text)
	}
	return n, nil
}

// when formats a time for a table. It returns "" for the zero time.
func (r *request) when(t fax.Millis) string {
	if t == 0 {
		return ""
	}
	return r.ShortTime(t.Time())
}
