package table

import (
	"encoding/csv"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// numberColumns are the number columns that Write produces, under names that Read
// recognizes.
var numberColumns = []struct {
	name string
	kind fax.NumberKind
}{{"Business Fax", fax.FaxNumber}, {"Home Fax", fax.FaxHome}, {"Business Phone", fax.WorkNumber}, {"Home Phone", fax.HomeNumber},
	{"Mobile Phone", fax.MobileNumber}, {"Other Phone", fax.OtherNumber}}

// Write writes entries as CSV, with as many columns as they need. Number labels and extra
// vCard properties are omitted.
func Write(w io.Writer, entries []fax.Entry) error {
	most := make([]int, len(numberColumns))
	mails := 1
	var kept []string
	for i := range entries {
		for k, c := range numberColumns {
			n := 0
			for _, r := range entries[i].Numbers {
				if r.Kind == c.kind {
					n++
				}
			}
			most[k] = max(most[k], n)
		}
		mails = max(mails, len(entries[i].Mails))
		for _, line := range entries[i].Kept {
			if name, _, is := strings.Cut(line, ":"); is && strings.HasPrefix(name, keptPrefix) && !slices.Contains(kept, name) && len(kept) < MaxColumns/2 {
				kept = append(kept, name)
			}
		}
	}
	head := []string{"Name", "First Name", "Last Name", "Company", "Department", "Job Title"}
	for k, c := range numberColumns {
		for range most[k] {
			head = append(head, c.name)
		}
	}
	for range mails {
		head = append(head, "E-mail")
	}
	head = append(head, "Categories", "Favourite", "Notes", "UID")
	for _, name := range kept {
		if name = strings.TrimPrefix(name, keptPrefix); columnOf(name).isFax() {
			name += notDialled
		}
		head = append(head, name)
	}
	return WriteRows(w, func(yield func([]string) bool) {
		more := yield(head)
		for i := 0; more && i < len(entries); i++ {
			more = yield(row(&entries[i], most, mails, kept))
		}
	})
}

func row(e *fax.Entry, most []int, mails int, kept []string) []string {
	cells := []string{e.Called(), e.Given, e.Family, e.Company, e.Department, e.Title}
	for k, c := range numberColumns {
		n := 0
		for _, r := range intake.PreferredFirst(e.Numbers) {
			if r.Kind == c.kind {
				cells, n = append(cells, r.Number), n+1
			}
		}
		for ; n < most[k]; n++ {
			cells = append(cells, "")
		}
	}
	for i := range mails {
		if i < len(e.Mails) {
			cells = append(cells, e.Mails[i].Address)
		} else {
			cells = append(cells, "")
		}
	}
	favourite := ""
	if e.Favourite {
		favourite = "yes"
	}
	cells = append(cells, strings.Join(e.Categories, ";"), favourite, e.Notes, e.UID)
	for _, name := range kept {
		value := ""
		for _, line := range e.Kept {
			if n, v, _ := strings.Cut(line, ":"); n == name {
				value = strings.NewReplacer(`\\`, `\`, `\n`, "\n").Replace(v)
			}
		}
		cells = append(cells, value)
	}
	return cells
}

// formulaPrefixes are the characters that start a spreadsheet formula.
const formulaPrefixes = "=@-+"

// WriteRows writes rows as UTF-8 CSV. It starts with a byte order mark, without which Excel
// assumes Windows-1252. To prevent formula injection, a cell that looks like a formula gets
// a leading apostrophe, unless it is a telephone number.
func WriteRows(w io.Writer, rows iter.Seq[[]string]) error {
	if _, err := io.WriteString(w, "\ufeff"); err != nil {
		return err
	}
	out := csv.NewWriter(w)
	out.UseCRLF = true
	for row := range rows {
		safe := make([]string, len(row))
		for i, cell := range row {
			if safe[i] = cell; cell != "" && strings.ContainsRune(formulaPrefixes, rune(cell[0])) && fax.CheckNumber(cell) != nil {
				safe[i] = "'" + cell
			}
		}
		if err := out.Write(safe); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// Unescape removes the leading apostrophe that WriteRows adds to a cell to prevent formula
// injection.
func Unescape(cell string) string {
	if len(cell) > 1 && cell[0] == '\'' && strings.ContainsRune(formulaPrefixes, rune(cell[1])) {
		return cell[1:]
	}
	return cell
}
