package faxfile

import (
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
)

// NewPDF returns a PDF writer for the pages of a fax. The file is searchable PDF/A if r, which may
// be nil, holds their text.
func NewPDF(w io.Writer, info pdf.Info, r *fax.Reading) *pdf.Writer {
	var text []pdf.PageText
	for i := 0; r != nil && r.OCR && i < len(r.Pages); i++ {
		p := &r.Pages[i]
		text = append(text, pdf.PageText{Words: pdfWords(p.Words, p.Turn()), Inverted: p.Inverted, Sideways: p.Sideways})
	}
	return pdf.NewSearchableWriter(w, info, text)
}

// pdfWords gives the words of each line the same top and bottom, by which viewers recognize a line.
// Top and bottom refer to the page after it is turned by the given degrees.
func pdfWords(words []fax.PageWord, turn int) (all []pdf.Word) {
	const scale = fax.BoxScale
	for len(words) > 0 {
		n, top, bottom := 0, scale, 0
		for ; n < len(words) && words[n].Line == words[0].Line; n++ {
			b := words[n].Box.Rotated(turn)
			top, bottom = min(top, b.Y), max(bottom, b.Y+b.H)
		}
		for _, w := range words[:n] {
			b := w.Box.Rotated(turn)
			b = fax.Box{X: b.X, Y: top, W: b.W, H: bottom - top}.Rotated(360 - turn)
			all = append(all, pdf.Word{Text: w.Text, X: float64(b.X) / scale, Y: float64(b.Y) / scale, W: float64(b.W) / scale, H: float64(b.H) / scale})
		}
		words = words[n:]
	}
	return all
}
