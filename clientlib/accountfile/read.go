// Package accountfile imports accounts from CSV files and Excel workbooks.
//
// Read parses a file, MakePlan compares it with the existing accounts, and Plan.Apply makes
// the changes. An import never removes anything and never replaces a password, so it is safe
// to repeat after an interruption.
package accountfile

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
	"github.com/faxmesh/faxmesh/clientlib/table"
)

// Limits of a file.
const (
	MaxFile     = 8 << 20  // bytes
	maxWorkbook = 32 << 20 // bytes after decompression
	maxPreamble = 10       // rows above the header
)

// field is the meaning of a column.
type field string

const (
	account     field = "account"
	password    field = "password"
	rights      field = "rights"
	groups      field = "groups"
	departments field = "departments"
	mail        field = "mail"
	faxNumber   field = "fax"
	enabled     field = "enabled"
	disabled    field = "disabled"

	fullName   field = "full name"
	anyName    field = "name" // the full name, or the part that another column lacks
	givenName  field = "given name"
	familyName field = "family name"
)

// headings lists the column names of each field, as normalized by fieldOf.
var headings = map[field]string{
	account: "account accountname user username userid login loginname logonname samaccountname uid " +
		"konto benutzer benutzername anmeldename compte identifiant utilisateur cuenta usuario アカウント ユーザー名",
	password:    "password initialpassword passwort kennwort motdepasse contrasena パスワード",
	rights:      "rights rechte droits derechos 権限",
	groups:      "group groups gruppe gruppen groupe groupes grupo grupos グループ",
	departments: "department departments abteilung abteilungen departement departements departamento departamentos 部署",
	mail:        "mail email mailaddress emailaddress emailadresse courriel correo メール メールアドレス",
	faxNumber:   "fax faxnumber faxnumbers faxno facsimiletelephonenumber telefax faxnummer faxnr telecopie numerodefax fax番号 ファクス番号",
	enabled:     "enabled accountenabled isenabled active accountactive isactive aktiv kontoaktiv aktiviert actif activo 有効",
	disabled: "disabled accountdisabled isdisabled inactive deactivated suspended locked blocked blockcredential blocksignin signinblocked " +
		"gesperrt kontogesperrt deaktiviert inaktiv desactive inactif desactivado inactivo 無効",
	fullName:   "fullname displayname anzeigename vollstandigername nomcomplet nombrecompleto 氏名 表示名",
	anyName:    "name nom nombre 名前",
	givenName:  "firstname givenname vorname prenom 名",
	familyName: "lastname surname familyname sn nachname familienname nomdefamille apellido apellidos 姓",
}

// isName reports whether f is a person's name or a part of it.
func (f field) isName() bool {
	return f == fullName || f == anyName || f == givenName || f == familyName
}

// yesNoHint matches the end of a heading such as "Active (Y/N)".
var yesNoHint = regexp.MustCompile(`(?i)\b(y|yes|j|ja|true) ?/ ?(n|no|nein|false)\W*$`)

// fieldOf returns the field that a column name stands for, or "".
func fieldOf(heading string) field {
	heading = strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, likeness.Shape(yesNoHint.ReplaceAllString(heading, "")))
	for f, names := range headings {
		if slices.Contains(strings.Fields(likeness.Shape(names)), heading) {
			return f
		}
	}
	return ""
}

// File is a parsed list of accounts.
type File struct {
	rows     []row
	Unused   []string // names of the columns that are not imported
	Warnings []string
	problems []string
}

// row holds the cells of one account.
type row struct {
	place string // such as "row 3"
	cells map[field]string
}

// personName returns the full name in r, or "".
func (r row) personName() string {
	name, given, family := r.cells[anyName], r.cells[givenName], r.cells[familyName]
	switch {
	case r.cells[fullName] != "":
		name = r.cells[fullName]
	case given != "" && family != "", name == "":
		name = intake.FullName(given, family)
	case given+family != "" && !strings.Contains(" "+strings.ReplaceAll(name, ",", " ")+" ", " "+given+family+" "): // as with Vorname and Name
		name = intake.FullName(cmp.Or(given, name), cmp.Or(family, name))
	}
	return strings.Join(strings.Fields(name), " ")
}

var errEmpty = fax.Errorf(fax.Invalid, "the file has no accounts; it is empty")

// Read parses the content of a CSV or Excel file.
func Read(name string, data []byte) (*File, error) {
	if len(data) > MaxFile {
		return nil, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	if len(data) == 0 { // would otherwise be reported as a damaged workbook
		return nil, errEmpty
	}
	format, err := bookfile.Detect(data[:min(len(data), bookfile.SniffLen)], name)
	if err != nil {
		return nil, err
	}
	var notes intake.File
	var rows []table.Row
	if format == "xlsx" {
		rows, err = table.WorkbookRows(&notes, data, maxWorkbook)
	} else {
		rows, err = table.CSVRows(&notes, bytes.TrimRight(data, "\x1a"), func(s string) bool { return fieldOf(s) != "" })
	}
	if err != nil {
		return nil, err
	}
	f := &File{}
	for _, fault := range notes.Faults {
		f.Warnings = append(f.Warnings, fault.Text)
	}
	if notes.Omitted > 0 {
		f.problems, f.Warnings = f.Warnings, nil
	}
	if len(rows)+len(f.problems) == 0 {
		return nil, errEmpty
	}
	hasHeader := false
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Sheet == rows[0].Sheet {
			n++
		}
		hasHeader = f.addSheet(rows[:n]) || hasHeader
		rows = rows[n:]
	}
	switch {
	case len(f.rows)+len(f.problems) > 0:
		return f, nil
	case hasHeader:
		return nil, fax.Errorf(fax.Invalid, "the file has no accounts below its header row")
	}
	return nil, fax.Errorf(fax.Invalid, "the file has no accounts; it needs a header row with a column named Account, and one row for each account")
}

func placeOf(r table.Row) string {
	if r.Sheet != "" {
		return fmt.Sprintf("%s: row %d", r.Sheet, r.Line)
	}
	return fmt.Sprintf("row %d", r.Line)
}

// headerRow returns the index of the first row that names the account column, or -1. A label such
// as "User:" counts only if no other row does, because it may be a note above the header.
func headerRow(rows []table.Row) int {
	find := func(allowLabels bool) int {
		return slices.IndexFunc(rows, func(r table.Row) bool {
			known := slices.DeleteFunc(slices.Clone(r.Cells), func(s string) bool { return fieldOf(s) == "" || fieldOf(s).isName() })
			return slices.ContainsFunc(known, func(s string) bool {
				return fieldOf(s) == account && (allowLabels || len(known) > 1 || !strings.HasSuffix(s, ":"))
			})
		})
	}
	if at := find(false); at >= 0 {
		return at
	}
	return find(true)
}

// addSheet adds the rows below a table's header, and reports whether it found a header.
func (f *File) addSheet(rows []table.Row) bool {
	at := headerRow(rows[:min(len(rows), maxPreamble+1)])
	if at < 0 {
		f.Warnings = append(f.Warnings, fmt.Sprintf("the sheet %.60q has no column named Account and is left out", rows[0].Sheet))
		return false
	}
	header := rows[at]
	fields := make([]field, len(header.Cells))
	for i, heading := range header.Cells {
		this := fieldOf(heading)
		if this.isName() && slices.Contains(fields, this) {
			this = "" // exports have several, and the first will do
		}
		switch {
		case this == "" && heading != "" && !slices.Contains(f.Unused, heading):
			f.Unused = append(f.Unused, heading)
		case this != "" && this != enabled && this != disabled && slices.Contains(fields, this):
			f.problems = append(f.problems, fmt.Sprintf("%s: the columns %.60q and %.60q mean the same; remove or rename one", placeOf(header), header.Cells[slices.Index(fields, this)], heading))
		default:
			fields[i] = this
		}
	}
	for _, r := range rows[at+1:] {
		if slices.Equal(r.Cells, header.Cells) { // joined exports repeat the header
			continue
		}
		if len(r.Cells) > len(fields) {
			f.problems = append(f.problems, placeOf(r)+": the row has more cells than the header; put a list of values in quotation marks")
			continue
		}
		cells := map[field]string{}
		for i, text := range r.Cells {
			if fields[i] != password {
				text = norm.NFC.String(table.Unescape(text))
			}
			cells[fields[i]] = text
		}
		if label := totalsLabel(r, cells); label != "" {
			f.Warnings = append(f.Warnings, fmt.Sprintf("%s: %.60q looks like a totals row and is left out; if it is an account, give it rights in a Rights column", placeOf(r), label))
			continue
		}
		isEnabled, err := enabledIn(r, header, fields)
		if err != nil {
			f.problems = append(f.problems, fmt.Sprintf("%s: %v", placeOf(r), err))
			continue
		}
		if !isEnabled {
			f.Warnings = append(f.Warnings, fmt.Sprintf("%s: %.60q is disabled and is left out", placeOf(r), cells[account]))
			continue
		}
		f.rows = append(f.rows, row{placeOf(r), cells})
	}
	return true
}

// enabledIn reports whether no column of r marks the account as disabled.
func enabledIn(r, header table.Row, fields []field) (bool, error) {
	for i, text := range r.Cells {
		if f := fields[i]; f == enabled || f == disabled {
			if yes, err := table.YesNo(header.Cells[i], text, f == enabled); err != nil || yes == (f == disabled) {
				return false, err
			}
		}
	}
	return true, nil
}

// totalsLabels lists the labels that spreadsheet programs give to a row of totals.
var totalsLabels = []string{"total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "ergebnis", "gesamtergebnis", "total général", "total general", "合計", "集計", "総計"}

// totalsLabel returns the label of a row of totals, or "" for any other row. A row of totals
// starts with one of totalsLabels, has no password, and has only numbers in the other cells to import.
func totalsLabel(r table.Row, cells map[field]string) string {
	first := slices.IndexFunc(r.Cells, func(s string) bool { return strings.TrimSpace(s) != "" })
	if first < 0 || cells[password] != "" {
		return ""
	}
	label := strings.TrimSpace(r.Cells[first])
	if !fax.Names(totalsLabels, strings.TrimSuffix(label, ":")) {
		return ""
	}
	for f, text := range cells {
		if f != "" && !f.isName() && text != label && strings.Trim(text, "0123456789., ") != "" {
			return ""
		}
	}
	return label
}
