package worker

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/requests"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// structure holds the dictionaries of a document.
type structure struct {
	catalog object.Value
	pages   []object.Value

	codedFonts map[string]uint                     // see findCodedFonts
	backdrops  map[enums.FPDF_RENDER_FLAG]backdrop // the latest for each way of rendering
}

// maxChecked is the size in bytes up to which every document is checked for damage. PDFium holds
// all of a document in memory to save it.
const maxChecked = 8 << 20

// structure returns the dictionaries of the open document. It reads them from a saved copy, which
// takes a pass over the whole file, so a large document is read only if that is needed.
func (e *engine) structure() (*structure, error) {
	if e.src.structure != nil {
		return e.src.structure, nil
	}
	r, w := io.Pipe()
	parsed := make(chan error)
	s := structure{backdrops: map[enums.FPDF_RENDER_FLAG]backdrop{}}
	go func() {
		var err error
		s.catalog, err = object.Read(r)
		_, _ = io.Copy(io.Discard, r) // the rest after the trailer
		parsed <- err
	}()
	_, err := e.lib.FPDF_SaveAsCopy(&requests.FPDF_SaveAsCopy{Document: e.doc, Flags: requests.SaveFlagRemoveSecurity, FileWriter: w})
	w.Close()
	if err := errors.Join(err, <-parsed); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	s.pages = s.catalog.Get("Pages").Leaves()
	s.codedFonts = s.findCodedFonts()
	e.src.structure = &s
	return &s, nil
}

// page returns the dictionary of page i, or null.
func (s *structure) page(i int) object.Value {
	if i >= len(s.pages) {
		return object.Value{}
	}
	return s.pages[i]
}

func (s *structure) layers() annot.Layers { return annot.Layers{Value: s.catalog.Get("OCProperties")} }

// narrow is the page width in points below which UserUnit is looked up (ISO 32000-1,
// 14.11.1). PDFium ignores UserUnit, but that is harmless for wider pages, which are
// reduced to fit the paper anyway. A4 is 595 points wide.
const narrow = 590

// unit returns the scale factor (PDF UserUnit) of page i.
func (e *engine) unit(i int) (float64, error) {
	s, err := e.structure()
	if err != nil {
		return 0, err
	}
	return cmp.Or(max(s.page(i).Get("UserUnit").Number(), 0), 1), nil
}
