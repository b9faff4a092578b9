package web

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/accountfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/internal/bookio"
)

// maxImportedPeople keeps the hashing of passwords within formTimeout.
const maxImportedPeople = 300

// peopleImportPage is the data of the page that imports accounts.
type peopleImportPage struct {
	Wrong   string
	Preview *peoplePreview
	Refused []string // the warnings of a finished import
}

// peoplePreview shows what an import would change. Its form posts the file and the seed of the
// generated passwords again, so that any node can finish the import.
type peoplePreview struct {
	accountfile.Plan
	File                   *accountfile.File
	Name, Data, Seed, Hash string
}

// EditDepartment implements accountfile.Admin.
func (v *visit) EditDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	return v.PutDepartment(ctx, name, false, e)
}

// importPeople shows the page for importing accounts from a file. A POST previews the import. If
// the POST includes the hash of a preview that is still current, it performs the import or serves
// the generated passwords instead.
func (r *panelRequest) importPeople() error {
	if r.Method != http.MethodPost {
		return r.renderPeopleImport(nil, nil)
	}
	name, data, ok := r.importedFile()
	if !ok {
		return r.renderPeopleImport(nil, fax.Errorf(fax.Invalid, "Choose a CSV or Excel file of at most %d MB.", maxImportFile>>20))
	}
	handle := func(q *request) error { return (&panelRequest{request: q}).postPeople(name, data) }
	if r.PostForm.Has("plan") && !r.PostForm.Has("passwords") {
		return r.serveForm(handle) // the second half of a double click waits for the first
	}
	return handle(r.request)
}

// postPeople handles a POST for importPeople. name and data are the uploaded file's name and
// content.
func (r *panelRequest) postPeople(name string, data []byte) error {
	p, err := r.planPeople(r.Context(), name, data)
	switch {
	case err != nil || !r.PostForm.Has("plan"):
		return r.renderPeopleImport(p, err)
	case p.Hash != r.PostFormValue("plan"):
		return r.renderPeopleImport(p, fax.Errorf(fax.Conflict, "The accounts have changed since the preview. Check the remaining changes."))
	case r.PostForm.Has("passwords"):
		r.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		r.w.Header().Set("Content-Disposition", "attachment; filename=passwords.csv")
		r.abortIf(p.WritePasswords(r.w))
		return nil
	}
	refused, err := p.Run(r.Context(), r.visit, func(int) {})
	if err != nil {
		// The rest is offered with the same seed, so the downloaded passwords stay valid.
		ctx, cancel := context.WithTimeout(r.ctx, formTimeout) // the request may have timed out
		defer cancel()
		rest, _ := r.planPeople(ctx, name, data) // err is the more useful error
		return r.renderPeopleImport(cmp.Or(rest, p), err)
	}
	if len(refused) > 0 {
		return r.render(http.StatusOK, "people-import", r.T("Import accounts"), peoplePath, peopleImportPage{Refused: refused})
	}
	http.Redirect(r.w, r.Request, peoplePath, http.StatusSeeOther)
	return nil
}

// renderPeopleImport shows a preview and an error. Either may be nil.
func (r *request) renderPeopleImport(p *peoplePreview, err error) error {
	page, status := peopleImportPage{Preview: p}, http.StatusOK
	if err != nil {
		page.Wrong, status = r.ErrorText(err), httpStatus(err)
	}
	return r.render(status, "people-import", r.T("Import accounts"), peoplePath, page)
}

func readAccountFile(name string, data []byte) (*accountfile.File, error) {
	bookio.Parsing.Lock()
	defer bookio.Parsing.Unlock()
	return accountfile.Read(name, data)
}

func (r *panelRequest) planPeople(ctx context.Context, name string, data []byte) (*peoplePreview, error) {
	state, err := accountfile.Load(ctx, r.visit, passwords.CheckOf)
	if err != nil {
		return nil, err
	}
	file, err := readAccountFile(name, data)
	if err != nil {
		return nil, err
	}
	p := &peoplePreview{File: file, Name: name, Data: base64.StdEncoding.EncodeToString(data), Seed: cmp.Or(r.PostFormValue("seed"), rand.Text())}
	if p.Plan = accountfile.MakePlan(file, state, p.Seed); len(p.Changes) > maxImportedPeople {
		return nil, fax.Errorf(fax.TooLarge, "The browser imports at most %d accounts at a time. Split the file, or use the command line.", maxImportedPeople)
	}
	shown, _ := json.Marshal([]any{p.Seed, p.Plan}) // cannot fail: only strings and numbers
	p.Hash = fmt.Sprintf("%x", sha256.Sum256(shown))
	return p, nil
}
