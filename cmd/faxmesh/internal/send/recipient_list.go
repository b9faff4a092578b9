package send

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/recipients"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// maxListSize is the size limit of a file of recipients, in bytes. vCards may have photos.
const maxListSize = 64 << 20

// recipientLists are the files of send --recipients, and the flags that apply to them.
type recipientLists struct {
	files         []string
	sheet, column string
	dryRun        bool

	read []namedList
}

type namedList struct {
	File string `json:"file,omitempty"` // "" for the recipients on the command line
	*recipients.List
}

func (l *recipientLists) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&l.files, "recipients", "z", nil, "file of recipients: one per line, CSV, Excel or vCard (repeatable)")
	cmd.Flags().StringVar(&l.sheet, "sheet", "", "with -z: the sheet of a workbook that lists the recipients")
	cmd.Flags().StringVar(&l.column, "column", "", "with -z: the heading or letter of the column with the fax numbers")
	cmd.Flags().BoolVar(&l.dryRun, "dry-run", false, "show the recipients and the rows left out, and send nothing")
}

// readRecipients reads the --recipients files. It fails if a file leaves its sheet or column open, or
// if a file and a document both use standard input.
func (a *app) readRecipients(s *sendOptions, documents []string) error {
	if len(s.lists.files) == 0 && s.lists.sheet+s.lists.column != "" {
		return terminal.Usagef("--sheet and --column need a file of recipients: -z FILE")
	}
	for _, name := range s.lists.files {
		if name == "-" && (slices.Contains(documents, "-") || s.cover.commentsFile == "-") {
			return terminal.Usagef("standard input can be read only once; put the recipients into a file")
		}
		l, err := a.readList(name, recipients.Options{Sheet: s.lists.sheet, Column: s.lists.column, MaxWorkbook: table.MaxFile})
		switch {
		case err != nil:
			return fmt.Errorf("cannot read the recipients in %s: %w", name, err)
		case l.Choose == recipients.ChooseSheet:
			return fmt.Errorf("%s: %w, with --sheet: %s", name, l.Err(), quoted(l.Sheets, " or "))
		case l.Choose == recipients.ChooseColumn:
			return fmt.Errorf("%s: %w, with --column: %s", name, l.Err(), quoted(l.Columns, " or "))
		}
		s.lists.read = append(s.lists.read, namedList{name, l})
	}
	return nil
}

func (a *app) readList(name string, o recipients.Options) (*recipients.List, error) {
	in := a.In
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, maxListSize+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxListSize {
		return nil, fax.Errorf(fax.TooLarge, "the recipient file is larger than %d bytes; split it", maxListSize)
	}
	return recipients.Read(data, name, o)
}

func quoted(names []string, separator string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = strconv.Quote(name)
	}
	return strings.Join(all, separator)
}
