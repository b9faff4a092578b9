package web

import (
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The administration pages share the form handling below. If the desk rejects a form, it is
// shown again with the user's input.

// formAction is the handler of a form and its success message, done. Success redirects to
// the page; if done is "", the page is rendered directly.
type formAction struct {
	run  func(*request) error
	done string
}

// form is the state of a page's forms: empty, filled in for editing, or rejected with an
// error.
type form struct {
	Name  string // name of the open form
	Typed url.Values
	Wrong string
	Field string // the field that Wrong is about, if it is shown there
	Done  string
}

// Of returns the value entered in field, or "" if formName is not the form being edited.
func (f form) Of(formName, field string) string {
	if f.Name != formName {
		return ""
	}
	return f.Typed.Get(field)
}

// Has reports whether the values of field include a name, in any case.
func (f form) Has(field, name string) bool { return fax.Names(f.Typed[field], name) }

// Invalid returns the attributes that mark and focus field, if it is at fault.
func (f form) Invalid(field string) template.HTMLAttr {
	if field != f.Field {
		return ""
	}
	return `aria-invalid="true" aria-errormessage="field-error" autofocus`
}

// filled returns the named HTML form for editing a record, prefilled with its values.
func filled(name string, values url.Values) form {
	return form{Name: name, Typed: withLoaded(values)}
}

// rejected returns the posted form with err at one of its fields, or above it if field is "".
func (r *request) rejected(field string, err error) form {
	return form{Typed: r.PostForm, Field: field, Wrong: r.errorText(r.Request, r.Locale, err)}
}

// runAction runs the form action named in the URL. It then redirects to pageURL, or calls
// renderPage to show an input error or a one-time result.
func (r *request) runAction(actions map[string]formAction, pageURL string, renderPage func(code int, f form) error) error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	name := r.PathValue("action")
	action, ok := actions[name]
	if !ok {
		return fax.Errorf(fax.NotFound, "Unknown action.")
	}
	err := action.run(r)
	switch kind := fax.KindOf(err); {
	case err == nil && action.done == "": // the result, such as a secret, would not survive a redirect
		return renderPage(http.StatusOK, form{})
	case err == nil:
		http.Redirect(r.w, r.Request, pageURL+"?done="+url.QueryEscape(name), http.StatusSeeOther)
		return nil
	case kind == fax.Invalid, kind == fax.Conflict, kind == fax.Exists, kind == fax.NotFound:
		return renderPage(httpStatus(err), form{Name: name, Typed: r.PostForm, Wrong: r.ErrorText(err)})
	}
	return err
}

func (r *request) field(field string) string { return strings.TrimSpace(r.PostFormValue(field)) }

// splitList splits text at commas, semicolons and newlines, and removes duplicates. Items
// may contain spaces.
func splitList(text string) (all []string) {
	for name := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune(",;\r\n", c) }) {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// fieldLines returns the lines of a field that are not blank.
func (r *request) fieldLines(field string) (lines []string) {
	for line := range strings.Lines(r.field(field)) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// checkboxValue returns the value that a browser posts for a check box.
func checkboxValue(checked bool) string {
	if checked {
		return "on"
	}
	return ""
}
