package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/clientlib/vcard"
	"github.com/faxmesh/faxmesh/node/internal/bookio"
)

// BookImport is the result of an import into an address book, or of its dry run.
type BookImport struct {
	Added     int             `json:"added"`     // number of new entries
	Unchanged int             `json:"unchanged"` // number of entries that the book has already
	Groups    int             `json:"groups"`    // number of new or changed groups
	Omitted   int             `json:"omitted"`   // number of rows and fax numbers that were left out
	Changes   []ImportChange  `json:"changes"`   // to existing entries
	Faults    []intake.Fault  `json:"faults"`    // warnings about lines of the file
	Columns   []intake.Column `json:"columns"`   // how the columns of a table were read
}

// ImportChange lists the old and new values of an entry that an import changes.
type ImportChange struct {
	ID     string              `json:"id"`     // of the entry
	Name   string              `json:"name"`   // before the import
	Fields []intake.Difference `json:"fields"` // only those that differ
}

var bookFileOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/entries/export",
		ID:     "exportBook",
		Says:   "Download an address book as vCard 4.0 or CSV. Only vCard includes groups.",
		Query:  []parameter{bookParam, {"format", "vcard (the default) or csv"}},
		Answer: binaryBody{"text/vcard"},
		handle: (*call).exportBook,
	},
	{
		Method: http.MethodPost,
		Path:   "/entries/import",
		ID:     "importBook",
		Says: "Add and update the entries of an address book from a vCard, CSV, Excel or LDIF file of up to 2 MiB. " +
			"Repeating the request is harmless.",
		Query: []parameter{bookParam, {"dry_run", "set to 1 to report the changes without making them"},
			{"complete", "set to 1 if the file lists the whole book, to remove the fax numbers of all other entries"},
			{"columns", `a JSON object that maps column names of a CSV or Excel file to fields, such as {"Nr 2":"fax","Internal":"ignore"}`},
			{"format", "the file's format; by default it is detected from the content"},
			{"charset", "the character encoding of a text file; by default it is detected"},
			{
				"same_name",
				"what to do if only the name matches an existing entry: replace its numbers, add a second entry, " +
					"or (auto, the default) replace them if they are in the same area and no other detail differs",
			}},
		Body:   binaryBody{"application/octet-stream"},
		Answer: BookImport{},
		handle: jsonResult((*call).importBook),
	},
}

func (c *call) exportBook() error {
	entries, groups, err := bookio.ReadAll(c.Context(), c.visit, c.query("book"))
	if err != nil {
		return err
	}
	if c.query("format") == "csv" {
		c.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		c.abortIf(table.Write(c.w, entries))
	} else {
		c.w.Header().Set("Content-Type", "text/vcard; charset=utf-8")
		c.abortIf(vcard.Write(c.w, "4.0", entries, groups))
	}
	return nil
}

// importedFile parses the request body as an address book file.
func (c *call) importedFile() (intake.File, error) {
	var columns map[string]string
	if text := c.query("columns"); text != "" && (json.Unmarshal([]byte(text), &columns) != nil || checkUniqueKeys(json.NewDecoder(strings.NewReader(text))) != nil) {
		return intake.File{}, fax.Errorf(fax.Invalid, `the parameter columns must be a JSON object that maps distinct column names to fields, such as {"Nr 2":"fax"}`)
	}
	data, err := io.ReadAll(io.LimitReader(bodyReader{c.Body}, bookio.MaxFile+1))
	switch {
	case err != nil:
		return intake.File{}, err
	case len(data) > bookio.MaxFile:
		return intake.File{}, fax.Errorf(fax.TooLarge, "the file exceeds %d MiB; split it, or use: faxmesh book import", bookio.MaxFile>>20)
	case isForm(c.Request) || len(bytes.TrimSpace(data)) == 0:
		return intake.File{}, fax.Errorf(fax.Invalid, "the request body must be the file itself, as with curl --data-binary @FILE")
	}
	o := bookfile.Options{Format: c.query("format"), Charset: c.query("charset"), Columns: columns}
	return bookio.Parse(data, "import.csv", o) // the other formats are recognized by their content
}

// importParameter formats an option that a warning suggests as a parameter of importBook.
func importParameter(option, value string) string {
	switch option {
	case intake.OptionColumn:
		columns, _ := json.Marshal(map[string]string{fmt.Sprintf("%.60s", value): "fax"}) // cannot fail: only strings
		return "the parameter columns=" + string(columns)
	case intake.OptionComplete:
		return "the parameter complete=1"
	case intake.OptionSameName:
		return "the parameter same_name=" + value
	}
	return "the parameter " + option
}

func (c *call) importBook() (result BookImport, err error) {
	ctx, name := c.Context(), c.query("book")
	entries, groups, err := bookio.ReadAll(ctx, c.visit, name)
	if err != nil {
		return result, err
	}
	books, err := c.visit.Books(ctx)
	if err != nil {
		return result, err
	}
	i := slices.IndexFunc(books, func(b fax.AddressBook) bool { return fax.Fold(b.Name) == fax.Fold(name) })
	if i < 0 {
		return result, fax.Errorf(fax.NotFound, "there is no address book %.80q", name)
	}
	file, err := c.importedFile()
	if err != nil {
		return result, err
	}
	if err := bookio.CheckNumbers(c.Context(), c.visit, &file); err != nil {
		return result, err
	}
	file.Complete = c.flag("complete")
	plan := intake.MakeWith(entries, groups, &file, c.NewID, cmp.Or(intake.SameName(c.query("same_name")), intake.SameNameAuto))
	result = BookImport{Added: plan.Added, Unchanged: plan.Same, Groups: len(plan.Groups), Omitted: file.Omitted,
		Changes: []ImportChange{}, Faults: intake.WithOptions(plan.Faults, importParameter), Columns: append([]intake.Column{}, file.Columns...)}
	for _, e := range plan.Entries {
		if e.Was != nil {
			result.Changes = append(result.Changes, ImportChange{e.Was.ID, e.Was.Called(), intake.Differences(e.Was, e.Now)})
		}
	}
	if err := plan.CheckCapacity(books[i], groups); err != nil || c.flag("dry_run") {
		return result, err
	}
	if done, err := bookio.Edit(ctx, c.visit, name, plan.Entries); err != nil {
		return result, fax.Errorf(fax.KindOf(err), "the import stopped after %d of %d entries: %v", done, len(plan.Entries), err)
	}
	for _, g := range plan.Groups {
		if err := c.visit.EditBookGroup(ctx, name, g); err != nil {
			return result, err
		}
	}
	return result, c.flushed(nil)
}
