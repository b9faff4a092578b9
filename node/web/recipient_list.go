package web

import (
	"cmp"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/recipients"
	"github.com/faxmesh/faxmesh/node/internal/bookio"
)

// listPage is the data of the page that reviews a file of recipients. Its form posts the file again
// with another sheet or column, so that the server keeps no state.
type listPage struct {
	Draft      string // ID of the draft that gets the recipients
	Wrong      string
	Name, Data string           // the file's name, and its content in base64
	List       *recipients.List // without secret digits
	Column     string           // the chosen column, or ""
	Recipients []recipient      // empty unless the list can be sent
	Count      int              // of the recipients; a long list is one element of Recipients
}

// recipientList asks for a file of recipients. A POST shows who would get a fax.
func (r *request) recipientList() error {
	p, status := listPage{}, http.StatusOK
	if r.Method == http.MethodPost {
		if err := r.reviewList(&p); err != nil {
			if fax.KindOf(err) == fax.BadLogin {
				return err
			}
			p.Wrong, status = r.ErrorText(err), httpStatus(err)
		}
	}
	p.Draft = r.FormValue("draft")
	return r.render(status, "recipient-list", r.T("Recipients from a file"), "/new", p)
}

func (r *request) reviewList(p *listPage) error {
	name, data, ok := r.importedFile()
	if !ok {
		return fax.Errorf(fax.Invalid, "Choose a vCard, CSV, Excel or LDIF file of at most %d MB.", maxImportFile>>20)
	}
	o := recipients.Options{Sheet: r.PostFormValue("sheet"), MaxWorkbook: bookio.MaxWorkbook}
	if o.Sheet == r.PostFormValue("columns-of") { // the columns of another sheet do not apply
		o.Column = r.PostFormValue("column")
	}
	l, err := readList(data, name, o)
	if err != nil {
		return err
	}
	if err := recipients.Resolve(listDirectory{r}, l); err != nil {
		return err
	}
	p.Name, p.Data, p.Column, p.List = name, base64.StdEncoding.EncodeToString(data), o.Column, new(l.Redacted())
	if err := l.Err(); err != nil {
		return err
	}
	for _, row := range l.Rows {
		if row.LeftOut == "" { // the canonical form is what the user has reviewed, at whichever node the fax is submitted
			p.Recipients = append(p.Recipients, recipient{Name: cmp.Or(row.Name, row.Company), Number: row.To})
		}
	}
	if p.Count = len(p.Recipients); p.Count > longList {
		p.Recipients = []recipient{{Name: name + ", " + r.T("%d recipient|%d recipients", p.Count), Number: listToken(p.Recipients)}}
	}
	return nil
}

func readList(data []byte, name string, o recipients.Options) (*recipients.List, error) {
	bookio.Parsing.Lock()
	defer bookio.Parsing.Unlock()
	return recipients.Read(data, name, o)
}

// listDirectory implements recipients.Directory for the user of a request.
type listDirectory struct{ r *request }

func (d listDirectory) Lookup(name string) (all []fax.Recipient, err error) {
	found, err := d.r.recipients(draft{To: []string{name}, Names: []string{""}})
	for _, one := range found {
		all = append(all, fax.Recipient{Number: one.Number, Name: one.Name})
	}
	return all, err
}

func (d listDirectory) Canonicalize(rows []*recipients.Row) (err error) {
	for _, row := range rows {
		if row.To, row.Problem, err = d.r.visit.ResolveNumber(d.r.Context(), row.Input(), row.Country); err != nil {
			break
		}
	}
	return err
}

// composeToList shows the form for a new fax with the reviewed recipients added.
func (r *request) composeToList() error {
	p, err := r.newComposePage()
	if err != nil {
		return err
	}
	p.Wrong = "" // a form that was still empty has no draft
	for _, field := range r.PostForm["receiver"] {
		number, name, _ := strings.Cut(strings.ReplaceAll(field, "\r\n", "\n"), "\n")
		if !slices.ContainsFunc(p.Chosen, func(c recipient) bool { return c.Number == number }) {
			p.Chosen = append(p.Chosen, recipient{Name: cmp.Or(name, number), Number: number, To: number})
		}
	}
	return r.renderCompose(http.StatusOK, p)
}
