package worker

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"

	"github.com/klippa-app/go-pdfium/requests"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// repairFonts replaces the open document with a copy that has its fontRepairs, if it needs any.
func (e *engine) repairFonts() (err error) {
	defer recovered(&err)
	if e.src.structure == nil || e.src.size > maxChecked {
		return nil
	}
	repairs := e.src.structure.fontRepairs()
	if len(repairs) == 0 {
		return nil
	}
	var saved bytes.Buffer
	if _, err := e.lib.FPDF_SaveAsCopy(&requests.FPDF_SaveAsCopy{Document: e.doc, Flags: requests.SaveFlagRemoveSecurity, FileWriter: &saved}); err != nil {
		return classify(err)
	}
	if e.src.repaired, err = appendUpdate(saved.Bytes(), repairs); err == nil {
		_, err = e.open(e.src, "")
	}
	return err
}

// glyphsOf returns the dictionary that describes the glyphs of font: its descendant, or else font itself.
func glyphsOf(font object.Value) object.Value {
	if descendants := font.Get("DescendantFonts").Items(); len(descendants) > 0 {
		return descendants[0]
	}
	return font
}

func isEmbedded(glyphs object.Value) bool {
	descriptor := glyphs.Get("FontDescriptor")
	return descriptor.Get("FontFile2").Or(descriptor.Get("FontFile3")).Or(descriptor.Get("FontFile")).Exists()
}

var symbolName = regexp.MustCompile(`^Symbol(?:MT)?(?:$|[,-])`)

// fontRepairs returns new objects, by number, for the fonts that are not embedded and that PDFium would draw wrongly.
func (s *structure) fontRepairs() map[int]string {
	const maxRepairs = 1000
	repairs := map[int]string{}
	var needed []int // maps that other fonts may share
	for number, font := range s.catalog.Objects() {
		glyphs := glyphsOf(font)
		absent := !isEmbedded(glyphs) && len(repairs) < maxRepairs
		switch kind := font.Get("Subtype").Text(); {
		case absent && kind == "TrueType" && symbolName.MatchString(font.Get("BaseFont").Text()) && !font.Get("Encoding", "Differences").Exists():
			// Only the Type 1 font is built in. A Latin substitute makes µg into mg.
			entries := ""
			if widths := font.Get("Widths").Numbers(); len(widths) > 0 {
				entries = fmt.Sprintf("/FirstChar %.0f/Widths%.0f", font.Get("FirstChar").Number(), widths[:min(len(widths), 256)])
			}
			if font.Get("Encoding").Text() == "WinAnsiEncoding" { // its producer may mean these codes literally
				entries += "/Encoding<</Differences[149/bullet 181/mu]>>"
			}
			repairs[number] = "<</Type/Font/Subtype/Type1/BaseFont/Symbol" + entries + ">>"
		case kind != "Type0" || !glyphs.Get("CIDToGIDMap").IsStream():
		case absent && font.Get("ToUnicode").IsStream():
			// The map numbers the glyphs of the absent file (ISO 32000-1, 9.7.4.2), so that in a
			// substitute "15 €" becomes "15 ü". Without it, PDFium selects glyphs by Unicode.
			repairs[glyphs.Reference("CIDToGIDMap")] = "null"
			if font.Get("ToUnicode").IsIdentityMap() {
				repairs[font.Reference("ToUnicode")] = identityMap()
			}
		default:
			needed = append(needed, glyphs.Reference("CIDToGIDMap"))
		}
	}
	for _, number := range needed {
		delete(repairs, number)
	}
	return repairs
}

// identityMap returns a ToUnicode stream for codes that are Unicode values. PDFium reads only 256 codes of a range.
var identityMap = sync.OnceValue(func() string {
	var ranges []byte
	for high := range 256 {
		ranges = fmt.Appendf(ranges, "1 beginbfrange <%02X00> <%02XFF> <%02X00> endbfrange\n", high, high, high)
	}
	return fmt.Sprintf("<</Length %d>>stream\n%s\nendstream", len(ranges), ranges)
})

// savedTrailer matches the end of a file that PDFium has saved. It captures the trailer's entries and the offset of the cross-references.
var savedTrailer = regexp.MustCompile(`(?s)^\ntrailer\s*<<(.*)>>\s*startxref\s*(\d+)`)

// appendUpdate replaces objects of a saved file with an incremental update (ISO 32000-1, 7.5.6).
func appendUpdate(file []byte, objects map[int]string) ([]byte, error) {
	trailer := savedTrailer.FindSubmatch(file[max(0, bytes.LastIndex(file, []byte("\ntrailer"))):])
	if trailer == nil {
		return nil, errDamaged
	}
	var offsets []byte
	for _, number := range slices.Sorted(maps.Keys(objects)) {
		offsets = fmt.Appendf(offsets, "%d 1\n%010d 00000 n \n", number, len(file))
		file = fmt.Appendf(file, "%d 0 obj\n%s\nendobj\n", number, objects[number])
	}
	return fmt.Appendf(file, "xref\n%strailer\n<<%s/Prev %s>>\nstartxref\n%d\n%%%%EOF\n", offsets, trailer[1], trailer[2], len(file)), nil
}
