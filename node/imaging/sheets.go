package imaging

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// sheetChoice applies Options.Sheets to the workbooks of a fax.
type sheetChoice struct {
	wanted      []string
	file, files int // the number of the current source, from 1, and their count

	used        []string // the entries that select a drawn sheet, in lower case
	all, active []string // entries for the sheets so far
	note        string   // the first about a workbook with several sheets
}

func newSheetChoice(option string, files int) *sheetChoice {
	c := &sheetChoice{files: files}
	for entry := range strings.SplitSeq(option, "/") {
		c.wanted = append(c.wanted, strings.Trim(entry, " "))
	}
	if option == "" {
		c.wanted = []string{source.AllSheets}
	}
	return c
}

func (c *sheetChoice) prefix() string { return strconv.Itoa(c.file) + ":" }

// names returns the entries without the number of the current source. Those for another source keep
// their colon, which no sheet's name has.
func (c *sheetChoice) names() (names []string) {
	for _, entry := range c.wanted {
		names = append(names, strings.TrimPrefix(entry, c.prefix()))
	}
	return names
}

// add records the sheets of a document. It returns a note if there are several.
func (c *sheetChoice) add(sheets []inventory.Sheet) ([]string, error) {
	var drawn, omitted []string
	for _, s := range sheets {
		entry := s.Name
		if c.files > 1 {
			entry = c.prefix() + entry
		}
		if c.all = append(c.all, entry); s.Active {
			c.active = append(c.active, entry)
		}
		if !s.Drawn {
			omitted = append(omitted, s.Name)
			continue
		}
		drawn = append(drawn, strconv.Quote(s.Name))
		c.used = append(c.used, strings.ToLower(s.Name), c.prefix()+strings.ToLower(s.Name), c.prefix()+source.AllSheets)
	}
	if drawn == nil && omitted != nil {
		return nil, fmt.Errorf("%w: choose at least one of the sheets %.300s", ErrUnsupported, strings.Join(omitted, "/"))
	}
	if len(sheets) < 2 {
		return nil, nil
	}
	note := fmt.Sprintf("the fax has %d of the workbook's %d sheets: %s", len(drawn), len(sheets), strings.Join(drawn, ", "))
	c.note = cmp.Or(c.note, note)
	return []string{note}, nil
}

// finish completes info. It fails if a wanted sheet is not on the fax.
func (c *sheetChoice) finish(info *Info) error {
	for _, entry := range c.wanted {
		if entry != source.AllSheets && entry != source.ActiveSheet && !slices.Contains(c.used, strings.ToLower(entry)) {
			return fmt.Errorf("%w: the sheet %.60q is missing, hidden or empty", ErrUnsupported, entry)
		}
	}
	if c.note != "" {
		info.Sheets, info.ActiveSheets, info.SheetNote = c.all, c.active, c.note
	}
	return nil
}
