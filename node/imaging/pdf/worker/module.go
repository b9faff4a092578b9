package worker

import (
	_ "embed"
	_ "unsafe" // for go:linkname

	_ "github.com/klippa-app/go-pdfium/webassembly" // has the module

	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker/graft"
)

// bundled is the default PDFium module embedded in go-pdfium.
//
//go:linkname bundled github.com/klippa-app/go-pdfium/internal/pdfium_wasm.Module
var bundled []byte

//go:generate wat2wasm glyph.wat -o glyph.wasm
//go:generate wat2wasm line.wat -o line.wasm

//go:embed glyph.wasm
var glyph []byte

//go:embed line.wasm
var line []byte

// patchedModule returns PDFium patched to render text four times as fast, with identical
// pixels. It fails for any PDFium build other than the one that the patches were written
// for.
func patchedModule() ([]byte, error) {
	return graft.Insert(bundled,
		graft.Scion{Function: 1166, Sum: "7c91a4c10c8a243444ebc1c7753d32ab1ccc6c2487e8ec61457b0669f7323527", Module: glyph},
		graft.Scion{Function: 3578, Sum: "350925ed65dce40a4419d681be2a3d884999ab6ad2e7261e4caea13aa6821cb6", Module: line},
	)
}
