package source

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// sheetsMacro lays out a workbook for a fax. Only LibreOffice knows the displayed text of each cell,
// in every file format.
var sheetsMacro = sheetsMain + sheetsColours + sheetsChoice + sheetsObjects + sheetsPages + sheetsValues + signsConstant() + sheetsSymbols

var (
	//go:embed sheets.bas
	sheetsMain string
	//go:embed sheets_colours.bas
	sheetsColours string
	//go:embed sheets_choice.bas
	sheetsChoice string
	//go:embed sheets_objects.bas
	sheetsObjects string
	//go:embed sheets_pages.bas
	sheetsPages string
	//go:embed sheets_values.bas
	sheetsValues string
	//go:embed sheets_symbols.bas
	sheetsSymbols string
)

// signsConstant declares htmltext.SymbolFonts in the form that sheetsSymbols describes.
func signsConstant() string {
	var signs []rune
	for font, table := range htmltext.SymbolFonts {
		signs = append(signs, []rune("|"+font+"|")...)
		for letter, sign := range table {
			if letter != '"' && utf16.RuneLen(sign) == 1 {
				signs = append(signs, letter, sign)
			}
		}
	}
	return `Const Signs = "` + string(signs) + "|\"\n"
}

// macroSeeds install sheetsMacro in LibreOffice's profile.
var macroSeeds = []string{
	pdf.Seed("profile/user/basic/script.xlc", `<libraries xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`"><library l:name="Standard" l:link="false"/></libraries>`),
	pdf.Seed("profile/user/basic/Standard/script.xlb", `<library xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`" l:name="Standard"><element l:name="Sheets"/></library>`),
	pdf.Seed("profile/user/basic/Standard/Sheets.xba", `<s:module xmlns:s="http://openoffice.org/2000/script" s:name="Sheets" s:language="StarBasic">`+html.EscapeString(sheetsMacro)+`</s:module>`),
}

const libraryXML = "http://openoffice.org/2000/library"

// runSheets converts a workbook with sheetsMacro, and records its printed cells in text.
// states is a result of sheetStates.
func (j *job) runSheets(ctx context.Context, opt Options, states string, text *inventory.Text) error {
	out, macro := &prefixSplitter{rest: j.result}, *j
	macro.by.args = append(slices.Clone(officeFlags), fmt.Sprintf("macro:///Standard.Sheets.Convert(%g,%s)", opt.SmallestType, states))
	macro.env, macro.result = slices.Concat(j.env, macroSeeds, []string{pdf.Seed("profile/sheets", "/"+cmp.Or(opt.Sheets, AllSheets)+"/")}), out
	if err := macro.run(ctx); err != nil {
		return err
	}
	lines := strings.Split(out.prefix.String(), "\n")
	var list inventory.List
	for _, line := range lines[:len(lines)-1] {
		if line == "\f\f\f" {
			list.Add(inventory.CutText, "the plot of a chart")
		} else if sheet, ok := strings.CutPrefix(line, "\f\f\f"); ok {
			flags, name, _ := strings.Cut(sheet, ":")
			j.sheets = append(j.sheets, inventory.Sheet{Name: name, Active: strings.Contains(flags, "active"), Drawn: strings.Contains(flags, "drawn")})
		} else if entry, ok := strings.CutPrefix(line, "\f\f"); ok {
			list.Add(inventory.CutList, entry)
		} else if sheet, ok := strings.CutPrefix(line, "\f"); ok {
			list.Add(inventory.Unprinted, sheet)
		} else {
			text.Passages = append(text.Passages, line)
		}
	}
	j.items = append(j.items, list.Items...)
	flags := lines[len(lines)-1]
	text.AllCells, text.Split = strings.Contains(flags, "all"), strings.Contains(flags, "split")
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
