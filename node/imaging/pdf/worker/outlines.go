package worker

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/tetratelabs/wazero/api"

	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// otherFonts returns the fonts for characters that the standard 14 fonts lack.
var otherFonts = sync.OnceValues(func() (*lettering.Fonts, error) {
	fonts, err := lettering.Load()
	if err != nil {
		return nil, err
	}
	return fonts.WithFallback(append(filepath.SplitList(os.Getenv(pdf.FontsVariable)), lettering.SystemDirs()...)...), nil
})

// shape returns the outline of a word that needs shaping.
func shape(word []rune) (lettering.Outline, bool) {
	fonts, err := otherFonts()
	if err != nil {
		return lettering.Outline{}, false
	}
	return fonts.Shape(word)
}

type glyphKey struct {
	font string
	r    rune
}

// glyph returns the outline of r in a standard font, or else in any font of the node.
func (e *engine) glyph(font string, r rune) (lettering.Outline, bool) {
	key := glyphKey{font, r}
	outline, cached := e.glyphs[key]
	if !cached {
		if annot.Standard(r) {
			outline = e.standardGlyph(font, r)
		}
		if fonts, err := otherFonts(); outline == nil && err == nil {
			if other, found := fonts.Outline(r, false); found {
				outline = &other
			}
		}
		e.glyphs[key] = outline
	}
	if outline == nil {
		return lettering.Outline{}, false
	}
	return *outline, true
}

// standardGlyph returns PDFium's outline of r, or nil if it has none, as for a space.
func (e *engine) standardGlyph(name string, r rune) *lettering.Outline {
	font := e.callWith("FPDFText_LoadStandardFont", []uint64{e.document()}, name)
	defer e.call("FPDFFont_Close", font)
	if !e.query("FPDFFont_GetGlyphWidth", 1, font, uint64(r), api.EncodeF32(lettering.Em)) {
		return nil
	}
	o := &lettering.Outline{Advance: e.float(0)}
	if r == ' ' {
		return o
	}
	path := e.call("FPDFFont_GetGlyphPath", font, uint64(r), api.EncodeF32(1))
	if path == 0 {
		return nil
	}
	controls := 0 // points of Bézier curves so far; each curve has three
	for i := range e.number("FPDFGlyphPath_CountGlyphSegments", path) {
		segment := e.call("FPDFGlyphPath_GetGlyphPathSegment", path, uint64(i))
		e.query("FPDFPathSegment_GetPoint", 2, segment)
		o.Path = fmt.Appendf(o.Path, "%.0f %.0f ", e.float(0)*lettering.Em, e.float(1)*lettering.Em)
		switch enums.FPDF_SEGMENT(e.number("FPDFPathSegment_GetType", segment)) {
		case enums.FPDF_SEGMENT_MOVETO:
			o.Path = append(o.Path, "m\n"...)
		case enums.FPDF_SEGMENT_LINETO:
			o.Path = append(o.Path, "l\n"...)
		default:
			if controls++; controls%3 == 0 {
				o.Path = append(o.Path, "c\n"...)
			}
		}
	}
	return o
}
