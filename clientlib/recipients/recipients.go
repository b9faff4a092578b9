// Package recipients reads a file of recipients, and prepares it for review before a fax is queued.
// The command line and the web client show the same List.
//
// Read never chooses between sheets, or between fax columns that may mean different receivers, and
// it leaves out the rows that a spreadsheet hides. Resolve has the server interpret the numbers.
package recipients

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// List is the content of a file of recipients.
type List struct {
	Sheet   string   `json:"sheet,omitempty"`
	Sheets  []string `json:"sheets,omitempty"`          // the sheets to choose from
	Used    []string `json:"fax_columns,omitempty"`     // the columns with the numbers, best first
	Columns []string `json:"columns,omitempty"`         // the columns to choose from
	Ignored []string `json:"ignored_columns,omitempty"` // the columns whose meaning is unknown
	// Choose names the Options field that must be set before the list has rows: ChooseSheet,
	// ChooseColumn or "".
	Choose   string         `json:"choose,omitempty"`
	Rows     []Row          `json:"rows"`
	Warnings []intake.Fault `json:"warnings,omitempty"`

	incomplete bool // a warning is about a row or a number that is not in Rows
}

// Values of List.Choose.
const (
	ChooseSheet  = "sheet"
	ChooseColumn = "column"
)

// Row is a recipient. It gets a fax unless LeftOut or Problem is set.
type Row struct {
	Line    int    `json:"line"`
	Name    string `json:"name,omitempty"`
	Company string `json:"company,omitempty"`
	Number  string `json:"number,omitempty"`  // as in the file; "" for an address book name that is not resolved yet
	Country string `json:"country,omitempty"` // ISO 3166 code of the country in which Number is dialled; "" for the sender's
	To      string `json:"to,omitempty"`      // the canonical form of Number; set by Resolve

	LeftOut string `json:"left_out,omitempty"` // why the row is skipped
	Problem string `json:"problem,omitempty"`  // why the list cannot be sent

	cell bool // Number comes from a table
}

// Input returns the number as the server must read it; see intake.AsCell.
func (r *Row) Input() string {
	if r.cell {
		return intake.AsCell(r.Number)
	}
	return r.Number
}

func (r Row) open() bool { return r.LeftOut == "" && r.Problem == "" }

// Recipients returns the recipients of a resolved list.
func (l *List) Recipients() (all []fax.Recipient) {
	for _, r := range l.Rows {
		if r.Country != "" && r.To != "" { // the server would read Number in the sender's country
			r.Number = r.To
		}
		if r.open() {
			all = append(all, fax.Recipient{Number: r.Number, Name: r.Name, Company: r.Company})
		}
	}
	return all
}

// Err returns the reason why no fax may be sent to l, or nil. One faulty row stops the whole list, so
// that it can be corrected and sent again without duplicates.
func (l *List) Err() error {
	switch {
	case l.Choose == ChooseSheet:
		return fax.Errorf(fax.Invalid, "choose the sheet that lists the recipients")
	case l.Choose == ChooseColumn:
		return fax.Errorf(fax.Invalid, "choose the column that has the fax numbers")
	case l.incomplete || slices.ContainsFunc(l.Rows, func(r Row) bool { return r.Problem != "" }):
		return fax.Errorf(fax.Invalid, "some rows cannot be used; correct, hide or remove them")
	case len(l.Rows) == 0:
		return fax.Errorf(fax.Invalid, "the file lists no recipients")
	}
	return nil
}

// Redacted returns a copy of l without secret digits, such as a PIN, for display.
func (l *List) Redacted() List {
	shown := *l
	shown.Rows = slices.Clone(l.Rows)
	for i, r := range shown.Rows {
		shown.Rows[i].Number, shown.Rows[i].To = phone.Redact(r.Number), phone.Redact(r.To)
	}
	return shown
}

// Directory answers the questions that only the server can.
type Directory interface {
	// Lookup returns the recipients for the name of an address book entry or group.
	Lookup(name string) ([]fax.Recipient, error)
	// Canonicalize sets To in each row, or Problem if the row's Input would be refused.
	Canonicalize(rows []*Row) error
}

// Resolve replaces the address book names in the lists, converts their numbers to canonical form,
// and leaves out every row whose number an earlier row has. It fails if more than
// fax.MaxOrder remain.
func Resolve(d Directory, lists ...*List) error {
	var rows []*Row
	for _, l := range lists {
		if err := l.lookUpNames(d); err != nil {
			return err
		}
		for i := range l.Rows {
			if l.Rows[i].open() {
				rows = append(rows, &l.Rows[i])
			}
		}
	}
	seen := map[string]bool{}
	for batch := range slices.Chunk(rows, fax.MaxRecipients) {
		if err := d.Canonicalize(batch); err != nil {
			return err
		}
		for _, r := range batch {
			if !r.open() {
				continue
			}
			if seen[r.To] {
				r.LeftOut = fmt.Sprintf("%s is a duplicate; only one fax is sent", phone.Redact(r.Number))
			}
			if seen[r.To] = true; len(seen) > fax.MaxOrder {
				return errTooMany(len(rows))
			}
		}
	}
	return nil
}

func errTooMany(rows int) error {
	return fax.Errorf(fax.TooLarge, "the list has %d rows, and a fax can have at most %d recipients; filter or split the list", rows, fax.MaxOrder)
}

func (l *List) lookUpNames(d Directory) error {
	rows := make([]Row, 0, len(l.Rows))
	for _, r := range l.Rows {
		if !r.open() || r.Number != "" {
			rows = append(rows, r)
			continue
		}
		found, err := d.Lookup(r.Name)
		if kind := fax.KindOf(err); kind == fax.NotFound || kind == fax.Invalid {
			r.Problem = err.Error()
			rows = append(rows, r)
		} else if err != nil {
			return err
		}
		for _, one := range found {
			rows = append(rows, Row{Line: r.Line, Name: one.Name, Company: one.Company, Number: one.Number})
		}
	}
	l.Rows = rows
	return nil
}
