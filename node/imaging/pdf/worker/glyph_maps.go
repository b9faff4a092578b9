package worker

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"

	"github.com/klippa-app/go-pdfium/requests"
)

// A CIDToGIDMap numbers the glyphs of one font file (ISO 32000-1, 9.7.4.2). If that file is not embedded,
// PDFium applies the numbers to its substitute, so that "15 €" becomes "15 ü". Without the map it
// selects glyphs by Unicode.

// repairGlyphMaps replaces the open document with a copy that has its glyphMapRepairs, if it needs any.
func (e *engine) repairGlyphMaps() (err error) {
	defer recovered(&err)
	if e.src.structure == nil || e.src.size > maxChecked {
		return nil
	}
	repairs := e.src.structure.glyphMapRepairs()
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

// glyphMapRepairs returns new objects, by number, for the fonts that are not embedded and state their Unicode values.
func (s *structure) glyphMapRepairs() map[int]string {
	const maxRepairs = 1000
	repairs := map[int]string{}
	var needed []int // maps that other fonts may share
	for font := range s.catalog.Objects() {
		for _, glyphs := range font.Get("DescendantFonts").Items() {
			descriptor := glyphs.Get("FontDescriptor")
			embedded := descriptor.Get("FontFile2").Or(descriptor.Get("FontFile3")).Or(descriptor.Get("FontFile")).Exists()
			if embedded || !font.Get("ToUnicode").IsStream() || len(repairs) > maxRepairs {
				needed = append(needed, glyphs.Reference("CIDToGIDMap"))
				continue
			}
			if glyphs.Get("CIDToGIDMap").IsStream() {
				repairs[glyphs.Reference("CIDToGIDMap")] = "null"
				if font.Get("ToUnicode").IsIdentityMap() {
					repairs[font.Reference("ToUnicode")] = identityMap()
				}
			}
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
