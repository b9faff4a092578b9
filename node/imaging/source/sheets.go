package source

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// sheetsMacro lays out a workbook for a fax. Only LibreOffice knows the displayed text of each cell,
// in every file format.
//
//go:embed sheets.bas
var sheetsMacro string

// macroSeeds install sheetsMacro in LibreOffice's profile.
var macroSeeds = []string{
	pdf.Seed("profile/user/basic/script.xlc", `<libraries xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`"><library l:name="Standard" l:link="false"/></libraries>`),
	pdf.Seed("profile/user/basic/Standard/script.xlb", `<library xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`" l:name="Standard"><element l:name="Sheets"/></library>`),
	pdf.Seed("profile/user/basic/Standard/Sheets.xba", `<s:module xmlns:s="http://openoffice.org/2000/script" s:name="Sheets" s:language="StarBasic">`+html.EscapeString(sheetsMacro)+`</s:module>`),
}

const libraryXML = "http://openoffice.org/2000/library"

// runSheets converts a workbook with sheetsMacro, and records its printed cells in text.
// smallestType is in points.
func (j job) runSheets(ctx context.Context, smallestType float64, text *inventory.Text) error {
	j.by.args = append(slices.Clone(officeFlags), fmt.Sprintf("macro:///Standard.Sheets.Convert(%g)", smallestType))
	j.env = slices.Concat(j.env, macroSeeds)
	out := &prefixSplitter{rest: j.result}
	j.result = out
	if err := j.run(ctx); err != nil {
		return err
	}
	cells, split := strings.CutSuffix(out.prefix.String(), "\f")
	text.Passages, text.Split = strings.Split(cells, "\n"), split
	return nil
}

// prefixSplitter collects the bytes before the first NUL, and passes on those after it.
type prefixSplitter struct {
	prefix strings.Builder
	rest   io.Writer
	split  bool
}

func (s *prefixSplitter) Write(b []byte) (int, error) {
	if s.split {
		return s.rest.Write(b)
	}
	before, after, found := bytes.Cut(b, []byte{0})
	if s.prefix.Len()+len(before) > pdf.MaxText {
		return 0, fmt.Errorf("%w: it has more than %d MiB of text", ErrTooLarge, pdf.MaxText>>20)
	}
	s.prefix.Write(before)
	s.split = found
	_, err := s.rest.Write(after)
	return len(b), err
}
