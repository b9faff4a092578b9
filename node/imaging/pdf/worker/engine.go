package worker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/enums"
	pdfiumerrors "github.com/klippa-app/go-pdfium/errors"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// Reasons why a document cannot be read.
var (
	errLocked   = errors.New("the password is missing or wrong")
	errSecurity = errors.New("unsupported encryption")
	errMemory   = errors.New("out of memory")
	errDamaged  = errors.New("damaged")
)

// engine runs PDFium with at most one open document.
type engine struct {
	pool  pdfium.Pool
	cache wazero.CompilationCache // may be nil
	fonts *fonts
	memory

	// Each document gets a new instance, so no data of the previous one stays in memory.
	lib      pdfium.Pdfium
	next     pdfium.Pdfium // prepared for the next document, or nil
	src      *remote
	password string
	doc      references.FPDF_DOCUMENT
	page     int // the loaded page, or -1
	ref      references.FPDF_PAGE
	lost     lost // missing content of the page being rendered

	hidden    map[references.FPDF_PAGEOBJECT]bool // see show
	annotated map[int]*annot.Page                 // the pages whose annotations are prepared
	glyphs    map[glyphKey]*lettering.Outline     // nil if no font has the character
}

// newEngine compiles PDFium, or loads it from the cache directory dir.
func newEngine(dir string) (*engine, error) {
	module, err := patchedModule()
	if err != nil {
		module = bundled // same output, but slower
	}
	return newEngineOf(module, dir)
}

func newEngineOf(module []byte, dir string) (*engine, error) {
	e := &engine{page: -1, hidden: map[references.FPDF_PAGEOBJECT]bool{}, fonts: newFonts(systemFontDirs)}
	config := wazero.NewRuntimeConfig().WithCoreFeatures(api.CoreFeaturesV2 | experimental.CoreFeaturesExceptionHandling)
	if dir != "" {
		// Run without a cache if it is unusable.
		if cache, err := wazero.NewCompilationCacheWithDir(dir); err == nil {
			e.cache = cache
			config = config.WithCompilationCache(cache)
		}
	}
	// The pool keeps its configuration for good, but reads the module only to compile it, and wazero
	// copies what it needs. On the heap, those 5 MB could never be freed.
	temporary := newArena()
	defer temporary.free()
	if b := temporary.resize(len(module)); b != nil {
		module = b[:copy(b, module)]
		debug.FreeOSMemory() // the garbage of patching
	}
	ctx := experimental.WithCompilationWorkers(context.Background(), runtime.GOMAXPROCS(0))
	var err error
	e.pool, err = webassembly.Init(webassembly.Config{
		Context: experimental.WithMemoryAllocator(ctx, &e.memory),
		MaxIdle: 0, MaxTotal: 1, RuntimeConfig: config, WASM: module,
		FSConfig: e.fonts.config(), // the default would expose all files
		Stdout:   io.Discard, Stderr: os.Stderr,
	})
	if err != nil {
		return nil, fmt.Errorf("start PDFium: %w", err)
	}
	debug.FreeOSMemory() // compiling leaves 300 MB of garbage
	return e, nil
}

func (e *engine) close() {
	e.closeDocument()
	if e.next != nil {
		_ = e.next.Close()
	}
	_ = e.pool.Close() // the process is exiting
	if e.cache != nil {
		_ = e.cache.Close(context.Background())
	}
}

// open opens the PDF in r and returns its page count.
func (e *engine) open(r *remote, password string) (pages int, err error) {
	defer recovered(&err)
	e.closeDocument()
	if err := e.prepare(); err != nil {
		return 0, err
	}
	e.lib, e.next = e.next, nil
	e.src, e.password = r, password
	e.annotated, e.glyphs = map[int]*annot.Page{}, map[glyphKey]*lettering.Outline{}
	e.fonts.begin(r)
	request := &requests.OpenDocument{FileReader: r, FileReaderSize: r.size}
	if r.repaired != nil {
		request.FileReader, request.FileReaderSize = bytes.NewReader(r.repaired), int64(len(r.repaired))
	}
	if password != "" {
		request.Password = &password
	}
	doc, err := e.lib.OpenDocument(request)
	if err != nil {
		return 0, classify(err)
	}
	e.doc = doc.Document
	count, err := e.lib.FPDF_GetPageCount(&requests.FPDF_GetPageCount{Document: e.doc})
	if err != nil {
		return 0, classify(err)
	}
	return count.PageCount, nil
}

// prepare instantiates PDFium for the next document, unless a document is open. Calling it
// while idle halves the time to open a document.
func (e *engine) prepare() (err error) {
	defer recovered(&err)
	if e.next != nil || e.lib != nil {
		return nil
	}
	if e.next, err = e.pool.GetInstance(time.Minute); err != nil {
		return fatal{err}
	}
	return nil
}

// reopenThreshold is the memory use in bytes above which the document is reopened before
// loading another page. PDFium retains some memory for each page.
const reopenThreshold = 24 << 20

// load makes page i the current page.
func (e *engine) load(i int) error {
	if e.lib == nil {
		return fatal{errors.New("no document is open")}
	}
	if e.page == i {
		return nil
	}
	if e.page >= 0 && e.size > reopenThreshold {
		if _, err := e.open(e.src, e.password); err != nil {
			return err
		}
	}
	e.unload()
	page, err := e.lib.FPDF_LoadPage(&requests.FPDF_LoadPage{Document: e.doc, Index: i})
	if err == nil && e.fonts.missed() {
		if _, err := e.open(e.src, e.password); err != nil {
			return err
		}
		page, err = e.lib.FPDF_LoadPage(&requests.FPDF_LoadPage{Document: e.doc, Index: i})
	}
	if err != nil {
		return classify(err)
	}
	e.page, e.ref = i, page.Page
	return nil
}

func (e *engine) unload() {
	if e.page >= 0 {
		// If this fails, the page is freed with the document.
		_, _ = e.lib.FPDF_ClosePage(&requests.FPDF_ClosePage{Page: e.ref})
		e.page = -1
	}
}

func (e *engine) current() requests.Page { return requests.Page{ByReference: &e.ref} }

// measure returns a page's size in points.
func (e *engine) measure(i int) (width, height float64, err error) {
	defer recovered(&err)
	if err := e.load(i); err != nil {
		return 0, 0, err
	}
	w, err := e.lib.FPDF_GetPageWidth(&requests.FPDF_GetPageWidth{Page: e.current()})
	if err != nil {
		return 0, 0, classify(err)
	}
	h, err := e.lib.FPDF_GetPageHeight(&requests.FPDF_GetPageHeight{Page: e.current()})
	if err != nil {
		return 0, 0, classify(err)
	}
	unit := 1.0
	if w.Width < narrow {
		unit, err = e.unit(i)
	}
	return w.Width * unit, h.Height * unit, err
}

// draw renders rowCount pixel rows of page i, starting at firstRow, and passes them to emit.
// The whole page is width x height pixels. Like a printer, draw includes annotations and form
// fields.
func (e *engine) draw(i, width, height, firstRow, rowCount int, emit func(pix []byte, stride int) error) error {
	var lacking strip
	var missing lost
	err := e.drawOnce(i, width, height, firstRow, rowCount, func(p strip, l lost) error {
		if e.fonts.choose(l) {
			lacking, missing = p, l
			lacking.pix = slices.Clone(p.pix)
			return nil
		}
		e.lost.add(l)
		return emit(p.pix, p.stride)
	})
	if err != nil || missing.count == 0 {
		return err
	}
	// PDFium scans for fonts only once per instance.
	if err := e.reopen(true); err != nil {
		return err
	}
	err = e.drawOnce(i, width, height, firstRow, rowCount, func(p strip, l lost) error {
		e.lost.add(lacking.patch(missing.chars, p, l))
		e.lost.images, e.lost.annotations = e.lost.images+missing.images, missing.annotations
		return emit(lacking.pix, lacking.stride)
	})
	return errors.Join(err, e.reopen(false))
}

// reopen opens the document again, with or without the fallback font.
func (e *engine) reopen(useFallback bool) error {
	e.fonts.useFallback = useFallback
	_, err := e.open(e.src, e.password)
	return err
}

func (e *engine) drawOnce(i, width, height, from, rows int, done func(p strip, l lost) error) (err error) {
	defer recovered(&err)
	if err := e.load(i); err != nil {
		return err
	}
	if err := e.prepareAnnotations(); err != nil {
		return err
	}
	p := strip{width: width, height: height, from: from, rows: rows}
	bitmap, err := e.whiteBitmap(width, rows, enums.FPDF_BITMAP_FORMAT_GRAY)
	if err != nil {
		return err
	}
	defer e.lib.FPDFBitmap_Destroy(&requests.FPDFBitmap_Destroy{Bitmap: bitmap}) // freed with the document at the latest
	if rows == height {
		for _, obj := range e.drawImages(bitmap, width, height) {
			defer e.show(obj, true)
		}
	}
	if err := e.paint(p, bitmap, enums.FPDF_RENDER_FLAG_ANNOT|enums.FPDF_RENDER_FLAG_PRINTING); err != nil {
		return err
	}
	missing := e.findLost(p, bitmap)
	missing.images = e.findBroken(p, bitmap)
	missing.annotations = e.annotated[e.page]
	redacted, underlines, red := e.redacted(p), e.underlines(p), e.redPhrases(p)
	if !p.fetch(e, bitmap) {
		return errMemory
	}
	for _, line := range underlines {
		p.underline(line)
	}
	for _, phrase := range red {
		p.markRed(phrase)
	}
	p.blacken(redacted)
	return done(p, missing)
}

func (e *engine) whiteBitmap(width, height int, format enums.FPDF_BITMAP_FORMAT) (references.FPDF_BITMAP, error) {
	made, err := e.lib.FPDFBitmap_CreateEx(&requests.FPDFBitmap_CreateEx{
		Width: width, Height: height, Format: format, Pointer: uint64(0),
	})
	if err != nil {
		return "", classify(err)
	}
	if _, err := e.lib.FPDFBitmap_FillRect(&requests.FPDFBitmap_FillRect{Bitmap: made.Bitmap, Width: width, Height: height, Color: 0xFFFFFFFF}); err != nil {
		return "", errMemory // the bitmap was not allocated
	}
	return made.Bitmap, nil
}

func (e *engine) closeDocument() {
	if e.lib == nil {
		return
	}
	_ = e.lib.Close() // the instance is discarded regardless
	e.lib, e.doc, e.page = nil, "", -1
}

// recovered converts a panic in PDFium to a fatal error. It must be deferred.
func recovered(err *error) {
	if p := recover(); p != nil {
		*err = fatal{fmt.Errorf("PDFium failed: %v", p)}
	}
}

func classify(err error) error {
	switch {
	case errors.Is(err, pdfiumerrors.ErrPassword):
		return errLocked
	case errors.Is(err, pdfiumerrors.ErrSecurity):
		return errSecurity
	}
	return fmt.Errorf("%w: %w", errDamaged, err)
}
