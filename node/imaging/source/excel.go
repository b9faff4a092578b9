package source

import (
	"bytes"
	"encoding/xml"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

var (
	// sheetProtection matches the element that locks a sheet or workbook against edits. It hides no values.
	sheetProtection = regexp.MustCompile(`<(?:sheet|workbook)Protection [^<>]*/>`)
	// failedFormula matches a formula that no other cell shares, and captures the stored error around it.
	failedFormula = regexp.MustCompile(`( t="e">)<f(?: a?ca="\w+")*>[^<]*</f>(<v>#)`)
	// storedFormula matches a formula and its value, after the type of a cell whose value may be empty.
	storedFormula = regexp.MustCompile(`(?:t="str">)?<f(?: [^<>]*)?(?:/>|>[^<]*</f>)<v(?:/>|(?: [^<>/]*)?>[^<]*<)`)
	// newFormula matches a formula with a function that LibreOffice may lack, and captures the beginning of its stored
	// value. Programs that cannot calculate store nothing or 0.
	newFormula = regexp.MustCompile(`<f(?: a?ca="\w+"| t="array"| ref="[\w:]+")*>[^<]*` +
		`_xlfn\.(?:X|_xlws|LET|LAMBDA|UNIQUE|SORTBY|SEQUENCE|TEXT[SBA]|[HV]STACK|TAKE|DROP|CHOOSE|ANCHOR|SINGLE)` +
		`[^<]*</f>(<v>(?:[^0<]|0[^<]))`)
	// bareResult matches the text result of a removed formula, whose line breaks LibreOffice would ignore.
	bareResult = regexp.MustCompile(`t="str"([^<>]*)><v(?: [^<>/]*)?>([^<]+)</v>`)
	// pageHeader matches the page headers and footers of a sheet.
	pageHeader = regexp.MustCompile(`(?s)<headerFooter[ >].*</headerFooter>`)
	// refreshOnLoad matches the attribute with which Excel, too, calculates a pivot table again.
	refreshOnLoad = regexp.MustCompile(`\brefreshOnLoad=["'](?:1|true)`)
)

// dropFormulas leaves only the stored values of a worksheet, unless some are missing or all are placeholders.
// LibreOffice would calculate some again: with today's date, another random number or an operand's format.
func dropFormulas(part []byte) []byte {
	calculated := false
	values := storedFormula.ReplaceAllFunc(part, func(cell []byte) []byte {
		value := cell[bytes.LastIndex(cell, []byte("<v")):]
		if isEmpty := bytes.HasSuffix(value, []byte("/>")) || bytes.HasSuffix(value, []byte("><")); isEmpty && cell[0] == '<' {
			return cell
		}
		calculated = calculated || string(value) != "<v>0<" && len(value) > len("<v><")
		return slices.Concat(cell[:bytes.Index(cell, []byte("<f"))], value)
	})
	if !calculated || bytes.Contains(values, []byte("<f>")) || bytes.Contains(values, []byte("<f ")) || fullCalcOnLoad.Match(values) {
		return part
	}
	return values
}

// prepareSheet unlocks a worksheet for sheetsMacro, and keeps its stored errors. LibreOffice may show
// another error for the same formula, which would count as a lost value.
func prepareSheet(part []byte) (edited []byte, changed bool) {
	edited = failedFormula.ReplaceAll(sheetProtection.ReplaceAll(part, nil), []byte("$1$2"))
	// IFERROR would hide the failure of a new function, and LibreOffice takes a height of 0 for the default.
	edited = newFormula.ReplaceAll(edited, []byte("$1"))
	edited = bytes.ReplaceAll(edited, []byte(` ht="0" customHeight="1"`), []byte(` ht="0.75" customHeight="1"`))
	edited = bareResult.ReplaceAll(edited, []byte(`t="inlineStr"$1><is><t xml:space="preserve">$2</t></is>`))
	edited = pageHeader.ReplaceAllFunc(edited, func(header []byte) []byte { return []byte(headerCodes.Replace(string(header))) })
	return edited, !bytes.Equal(edited, part)
}

var (
	// headerCodes removes the codes for a workbook's path and name, which would be those of the converter's input.
	// It also decodes the line breaks that LibreOffice would print as text.
	headerCodes = strings.NewReplacer("&amp;&amp;", "&amp;&amp;", "&amp;Z", "", "&amp;F", "", "_x000a_", "\n", "_x000A_", "\n", "_x000d_", "", "_x000D_", "")
	// numericLocales replaces the locale names of date formats, for which LibreOffice would show serial numbers.
	numericLocales = strings.NewReplacer("[$-x-sysdate]", "[$-F800]", "[$-x-systime]", "[$-F400]", "[$-en-US]", "[$-409]", "[$-en-GB]", "[$-809]")
	// localeName matches any other such name. The node's own locale takes its place.
	localeName = regexp.MustCompile(`\[\$-[a-z]{2}-[A-Z]{2}\]`)
)

// prepareFormats edits the number formats in a workbook's styles.
func prepareFormats(part []byte) (edited []byte, changed bool) {
	edited = localeName.ReplaceAll([]byte(numericLocales.Replace(string(part))), nil)
	return edited, !bytes.Equal(edited, part)
}

// preparePivotCache detaches pivot tables from their source, so that they keep the cells that their
// author saw. LibreOffice would calculate them again.
func preparePivotCache(part []byte) (edited []byte, changed bool) {
	edited = bytes.Replace(part, []byte(`<cacheSource type="worksheet"`), []byte(`<cacheSource type="external"`), 1)
	return edited, len(edited) != len(part) && !refreshOnLoad.Match(part)
}

// slicerNotice matches the shape with which Excel tells other programs that they cannot show a slicer or
// timeline, and captures the control before it.
var slicerNotice = regexp.MustCompile(`(?s)(drawing/20\d\d/(?:time)?slicer"[^<>]*/></a:graphicData></a:graphic></xdr:graphicFrame></mc:Choice>)<mc:Fallback.*?</mc:Fallback>`)

// dropSlicerNotices removes those shapes from a drawing. The cells already show the result of the filter.
func dropSlicerNotices(part []byte) (edited []byte, changed bool) {
	edited = slicerNotice.ReplaceAll(part, []byte("$1"))
	return edited, len(edited) != len(part)
}

// hiddenZeros matches the setting with which a sheet shows zeros as empty cells.
var hiddenZeros = regexp.MustCompile(`sheetView [^<>]*showZeros="(?:0|false)"`)

// sheetStates returns a letter for each sheet of an Office Open XML workbook: h if it is hidden, z if it hides
// zeros, and otherwise v. LibreOffice does not always print them so.
func sheetStates(document *io.SectionReader) string {
	const maxViews = 8 << 10 // bytes at the beginning of a worksheet
	files, err := inventory.OpenPackage(document, document.Size())
	if err != nil {
		return ""
	}
	read := func(name string, limit int64) (b []byte) {
		if f, err := files.Open(name); err == nil {
			b, _ = io.ReadAll(io.LimitReader(f, limit)) // use the readable part, here and below
			f.Close()
		}
		return b
	}
	var book struct {
		Sheets []struct {
			State string `xml:"state,attr"`
			ID    string `xml:"id,attr"`
		} `xml:"sheets>sheet"`
		Parts []struct {
			ID     string `xml:"Id,attr"`
			Target string `xml:",attr"`
		} `xml:"Relationship"`
	}
	_ = xml.Unmarshal(read("xl/workbook.xml", maxManifest), &book)
	_ = xml.Unmarshal(read("xl/_rels/workbook.xml.rels", maxManifest), &book)
	names := map[string]string{}
	for _, part := range book.Parts {
		names[part.ID] = path.Join("xl", strings.TrimPrefix(part.Target, "/xl/"))
	}
	states := bytes.Repeat([]byte("v"), len(book.Sheets))
	for i, sheet := range book.Sheets {
		if sheet.State == "hidden" || sheet.State == "veryHidden" {
			states[i] = 'h'
		} else if hiddenZeros.Match(read(names[sheet.ID], maxViews)) {
			states[i] = 'z'
		}
	}
	return string(states)
}
