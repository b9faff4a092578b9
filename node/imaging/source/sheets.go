package source

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// sheetsMacro lays out a workbook for a fax. Only LibreOffice knows the displayed text of each cell,
// in every file format.
var sheetsMacro = sheetsMain + sheetsColours + sheetsCharts + sheetsPages

var (
	//go:embed sheets.bas
	sheetsMain string
	//go:embed sheets_colours.bas
	sheetsColours string
	//go:embed sheets_charts.bas
	sheetsCharts string
	//go:embed sheets_pages.bas
	sheetsPages string
)

// macroSeeds install sheetsMacro in LibreOffice's profile.
var macroSeeds = []string{
	pdf.Seed("profile/user/basic/script.xlc", `<libraries xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`"><library l:name="Standard" l:link="false"/></libraries>`),
	pdf.Seed("profile/user/basic/Standard/script.xlb", `<library xmlns="`+libraryXML+`" xmlns:l="`+libraryXML+`" l:name="Standard"><element l:name="Sheets"/></library>`),
	pdf.Seed("profile/user/basic/Standard/Sheets.xba", `<s:module xmlns:s="http://openoffice.org/2000/script" s:name="Sheets" s:language="StarBasic">`+html.EscapeString(sheetsMacro)+`</s:module>`),
}

const libraryXML = "http://openoffice.org/2000/library"

var (
	// sheetProtection matches the element that locks a sheet against edits. It hides no values.
	sheetProtection = regexp.MustCompile(`<sheetProtection [^<>]*/>`)
	// failedFormula matches a formula that no other cell shares, and captures the stored error around it.
	failedFormula = regexp.MustCompile(`( t="e">)<f(?: a?ca="\w+")*>[^<]*</f>(<v>#)`)
	// refreshOnLoad matches the attribute with which Excel, too, calculates a pivot table again.
	refreshOnLoad = regexp.MustCompile(`\brefreshOnLoad=["'](?:1|true)`)
)

// prepareSheet unlocks a worksheet for sheetsMacro, and keeps its stored errors. LibreOffice may show
// another error for the same formula, which would count as a lost value.
func prepareSheet(part []byte) (edited []byte, changed bool) {
	edited = failedFormula.ReplaceAll(sheetProtection.ReplaceAll(part, nil), []byte("$1$2"))
	return edited, len(edited) != len(part)
}

// preparePivotCache detaches pivot tables from their source, so that they keep the cells that their
// author saw. LibreOffice would calculate them again.
func preparePivotCache(part []byte) (edited []byte, changed bool) {
	edited = bytes.Replace(part, []byte(`<cacheSource type="worksheet"`), []byte(`<cacheSource type="external"`), 1)
	return edited, len(edited) != len(part) && !refreshOnLoad.Match(part)
}

// runSheets converts a workbook with sheetsMacro, and records its printed cells in text.
// smallestType is in points.
func (j *job) runSheets(ctx context.Context, smallestType float64, text *inventory.Text) error {
	out, macro := &prefixSplitter{rest: j.result}, *j
	macro.by.args = append(slices.Clone(officeFlags), fmt.Sprintf("macro:///Standard.Sheets.Convert(%g,%d,%d)", smallestType, threshold.FirstPattern, threshold.Patterns))
	macro.env, macro.result = slices.Concat(j.env, macroSeeds), out
	if err := macro.run(ctx); err != nil {
		return err
	}
	lines := strings.Split(out.prefix.String(), "\n")
	var list inventory.List
	for _, line := range lines[:len(lines)-1] {
		if sheet, ok := strings.CutPrefix(line, "\f"); ok {
			list.Add(inventory.Unprinted, sheet)
		} else {
			text.Passages = append(text.Passages, line)
		}
	}
	j.items = append(j.items, list.Items...)
	flags := lines[len(lines)-1]
	text.AllCells, text.Split, j.patterns = strings.Contains(flags, "all"), strings.Contains(flags, "split"), strings.Contains(flags, "patterns")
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
