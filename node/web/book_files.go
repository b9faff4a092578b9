package web

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/clientlib/vcard"
	"github.com/faxmesh/faxmesh/node/internal/bookio"
)

const maxImportFile = bookio.MaxFile

// importPage is the data of the page that imports and exports address books.
type importPage struct {
	Books   []addressBook
	Wrong   string
	Preview *importPreview
}

// importPreview shows what an import would change. Its form posts the file again, so that the
// server keeps no state and any node can finish the import.
type importPreview struct {
	intake.Plan
	File             *intake.File
	Into             addressBook
	Name, Data, Hash string // the file's name, its content in base64, and the hash of Plan
	Changes          []importChange
}

type importChange struct {
	Name, Number string
	Differences  []intake.Difference // nil for a new entry
}

// bookFiles shows the address book import and export page. A POST previews the import. If the POST
// includes the hash of a preview that is still current, it performs the import instead.
func (r *request) bookFiles() error {
	books, err := r.addressBooks()
	if err != nil {
		return err
	}
	page, status := importPage{Books: books}, http.StatusOK
	if r.Method == http.MethodPost {
		page.Preview, err = r.planImport(books)
		if err == nil && page.Preview.Hash == r.PostFormValue("plan") {
			if err = r.applyImport(page.Preview); err == nil {
				http.Redirect(r.w, r.Request, bookQuery{In: page.Preview.Into.Key}.address("/book"), http.StatusSeeOther)
				return nil
			}
		}
		if err != nil {
			page.Preview, page.Wrong, status = nil, r.ErrorText(err), httpStatus(err)
		}
	}
	return r.render(status, "book-files", r.T("Import and export"), "/book", page)
}

// importedFile returns the file to import: a new upload, or the copy that the preview page posts
// back. ok is false if the file is missing, empty or too large.
func (r *request) importedFile() (name string, data []byte, ok bool) {
	const maxRequest = 2 * maxImportFile // room for base64; all of it stays in memory
	r.Body = http.MaxBytesReader(r.w, r.Body, maxRequest)
	err := r.ParseMultipartForm(maxRequest)
	if err == nil {
		if file, header, missing := r.FormFile("file"); missing == nil {
			defer file.Close()
			name = header.Filename
			data, err = io.ReadAll(file)
		} else {
			name = r.PostFormValue("name")
			data, err = base64.StdEncoding.DecodeString(r.PostFormValue("data"))
		}
	}
	return name, data, err == nil && len(data) > 0 && len(data) <= maxImportFile
}

func (r *request) planImport(books []addressBook) (*importPreview, error) {
	name, data, ok := r.importedFile()
	if !ok {
		return nil, fax.Errorf(fax.Invalid, "Choose a vCard, CSV, Excel or LDIF file of at most %d MB.", maxImportFile>>20)
	}
	into, err := findBook(books, r.PostFormValue("book"))
	if err != nil {
		return nil, err
	}
	file, err := bookio.Parse(data, name, bookfile.Options{})
	if errors.Is(err, bookio.ErrFormat) {
		err = fax.Errorf(fax.Invalid, "Choose a vCard, CSV, Excel or LDIF file of at most %d MB.", maxImportFile>>20)
	}
	if err != nil {
		return nil, err
	}
	if err := bookio.CheckNumbers(r.Context(), r.visit.fullVisit, &file); err != nil {
		return nil, err
	}
	entries, groups, err := bookio.ReadAll(r.Context(), r.visit, into.Name)
	if err != nil {
		return nil, err
	}
	file.Complete = r.PostFormValue("complete") != ""
	p := &importPreview{Plan: intake.Make(entries, groups, &file, r.cfg.NewID), File: &file, Into: into, Name: name, Data: base64.StdEncoding.EncodeToString(data)}
	for _, c := range p.Entries {
		change := importChange{Name: c.Now.Called()}
		change.Number, _ = c.Now.FaxTo() // entries without a fax number are listed too
		if c.Was != nil {
			change.Differences = intake.Differences(c.Was, c.Now)
		}
		p.Changes = append(p.Changes, change)
	}
	shown, _ := json.Marshal([]any{into.Key, p.Changes, len(p.Groups)}) // cannot fail: only strings and numbers
	p.Hash = fmt.Sprintf("%x", sha256.Sum256(shown))
	return p, p.CheckCapacity(into.AddressBook, groups)
}

func (r *request) applyImport(p *importPreview) error {
	ctx, cancel := context.WithTimeout(r.ctx, formTimeout) // a double click aborts the first request
	defer cancel()
	if done, err := bookio.Edit(ctx, r.visit, p.Into.Name, p.Entries); err != nil {
		return fax.Errorf(fax.KindOf(err), "The import stopped after %d of %d entries: %v", done, len(p.Entries), err)
	}
	for _, g := range p.Groups {
		if err := r.visit.EditBookGroup(ctx, p.Into.Name, g); err != nil {
			return err
		}
	}
	return nil
}

// exportBook serves an address book as CSV if the query has format=csv, and otherwise as vCard.
func (r *request) exportBook() error {
	book, err := r.bookInPath()
	if err != nil {
		return err
	}
	entries, groups, err := bookio.ReadAll(r.Context(), r.visit, book.Name)
	if err != nil {
		return err
	}
	attach := func(mediaType, extension string) {
		r.w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
		r.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": fileName(book.Title) + extension}))
	}
	if r.FormValue("format") == "csv" {
		attach("text/csv", ".csv")
		r.abortIf(table.Write(r.w, entries))
	} else {
		attach("text/vcard", ".vcf")
		r.abortIf(vcard.Write(r.w, "4.0", entries, groups))
	}
	return nil
}
