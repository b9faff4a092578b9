package book

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// parseColumnFlags parses the NAME=FIELD values of --column. NAME may contain commas and
// equals signs.
func parseColumnFlags(given []string) (map[string]string, error) {
	as := map[string]string{}
	for _, s := range given {
		at := strings.LastIndexByte(s, '=')
		if at <= 0 {
			return nil, terminal.Usagef("invalid --column %q; use NAME=FIELD, e.g. \"Nr 2=fax\"", s)
		}
		as[s[:at]] = s[at+1:]
	}
	return as, nil
}

// readBook reads an address book file, detecting its format if format is "".
func (a *app) readBook(name, format, charset string, columns map[string]string) (intake.File, error) {
	in := a.In
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return intake.File{}, err
		}
		defer f.Close()
		in = f
	}
	return parseBook(in, name, format, charset, columns)
}

func parseBook(in io.Reader, name, format, charset string, columns map[string]string) (intake.File, error) {
	r := bufio.NewReaderSize(in, bookfile.SniffLen)
	head, err := r.Peek(bookfile.SniffLen)
	if err != nil && err != io.EOF {
		return intake.File{}, err
	}
	if len(bytes.TrimSpace(head)) == 0 {
		return intake.File{}, fax.Errorf(fax.Invalid, "%q is empty", name)
	}
	if format == "" {
		if format, err = detectFormat(head, name); err != nil {
			return intake.File{}, err
		}
	}
	read, err := bookfile.Options{Format: format, Charset: charset, Columns: columns}.Reader(table.ReadWorkbook)
	if err != nil {
		return intake.File{}, terminal.Usagef("%v", err)
	}
	return read(r)
}

// importFlag formats an option that a warning suggests as a flag of book import.
func importFlag(option, value string) string {
	if option == intake.OptionColumn {
		value = fmt.Sprintf("%.60q", value+"=fax")
	}
	return strings.TrimSpace("--" + option + " " + value)
}

// detectFormat is like bookfile.Detect, but an unknown format is a usage error.
func detectFormat(head []byte, name string) (string, error) {
	format, err := bookfile.Detect(head, name)
	if err == nil && format == "" {
		err = terminal.Usagef("cannot detect the file's format; use --format vcard, csv, xlsx, ldif or hylafax")
	}
	return format, err
}
