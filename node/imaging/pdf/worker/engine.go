package worker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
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
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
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
	native

	// Each document gets a new instance, so no data of the previous one stays in memory.
	lib      pdfium.Pdfium
	next     pdfium.Pdfium // prepared for the next document, or nil
	src      *remote
	password string
	doc      references.FPDF_DOCUMENT
	page     int    // the loaded page, or -1
	handle   handle // of the loaded page
	lost     lost   // missing content of the page being rendered

	hidden    int                             // the number of objects; see hide
	annotated map[int]*annot.Page             // the pages whose annotations are prepared
	glyphs    map[glyphKey]*lettering.Outline // nil if no font has the character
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
	e := &engine{page: -1, fonts: newFonts(systemFontDirs)}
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
	e.attach(e.lib.GetImplementation())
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
	return e.number("FPDF_GetPageCount", e.document()), nil
}

// document returns the address of the open document.
func (e *engine) document() handle {
	return e.field("documentRefs").MapIndex(reflect.ValueOf(e.doc)).Elem().FieldByName("handle").Elem().Uint()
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
	e.loadPage(i)
	if e.page == i && e.fonts.missed() {
		if _, err := e.open(e.src, e.password); err != nil {
			return err
		}
		e.loadPage(i)
	}
	if e.page != i {
		return errDamaged
	}
	return nil
}

// loadPage replaces the current page with page i, or with none if that is damaged.
func (e *engine) loadPage(i int) {
	e.unload()
	e.handle = e.call("FPDF_LoadPage", e.document(), uint64(i))
	if e.handle != 0 {
		e.page = i
	}
}

func (e *engine) unload() {
	defer recovered(new(error)) // the page is freed with the instance at the latest
	if e.page >= 0 {
		e.page = -1
		e.call("FPDF_ClosePage", e.handle)
	}
}

// measure returns a page's size in points.
func (e *engine) measure(i int) (width, height float64, err error) {
	defer recovered(&err)
	if err := e.load(i); err != nil {
		return 0, 0, err
	}
	width, height = e.pageSize()
	unit := 1.0
	if width < narrow {
		unit, err = e.unit(i)
	}
	return width * unit, height * unit, err
}

// pageSize returns the size of the current page in its own units.
func (e *engine) pageSize() (width, height float64) {
	return e.real("FPDF_GetPageWidthF", e.handle), e.real("FPDF_GetPageHeightF", e.handle)
}

// listImages returns the images of the current page, encoded for a pdf.Measured frame.
func (e *engine) listImages() (payload []byte, err error) {
	defer recovered(&err)
	if e.src.images {
		e.walk(func(obj handle, box annot.Rect, _ bool) {
			r, pixels := e.toStrip(strip{width: pdf.MaxSide, height: pdf.MaxSide}, box), e.imageSize(obj)
			payload = append(payload, pdf.Numbers(r.Min.X, r.Min.Y, r.Max.X, r.Max.Y, pixels.X*pixels.Y)...)
		}, enums.FPDF_PAGEOBJ_IMAGE)
	}
	return payload, nil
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
	bitmap, err := e.whiteBitmap(width, rows)
	if err != nil {
		return err
	}
	defer e.call("FPDFBitmap_Destroy", bitmap)
	if rows == height {
		defer e.hide(e.drawImages(bitmap, width, height))()
	}
	e.paint(p, bitmap, enums.FPDF_RENDER_FLAG_ANNOT|enums.FPDF_RENDER_FLAG_PRINTING)
	missing := e.findLost(p, bitmap)
	missing.images = e.findBroken(p, bitmap)
	missing.annotations = e.annotated[e.page]
	redacted, underlines, red := e.redacted(p), e.underlines(p), e.redPhrases(p)
	e.fetch(&p, bitmap)
	for _, line := range underlines {
		p.underline(line)
	}
	for _, phrase := range red {
		p.markRed(phrase)
	}
	p.blacken(redacted)
	return done(p, missing)
}

// whiteBitmap returns a greyscale bitmap, which the caller must destroy.
func (e *engine) whiteBitmap(width, height int) (handle, error) {
	w, h := uint64(width), uint64(height)
	bitmap := e.call("FPDFBitmap_CreateEx", w, h, uint64(enums.FPDF_BITMAP_FORMAT_GRAY), 0, 0)
	if e.call("FPDFBitmap_FillRect", bitmap, 0, 0, w, h, 0xFFFFFFFF) == 0 {
		return 0, errMemory
	}
	return bitmap, nil
}

func (e *engine) closeDocument() {
	if e.lib == nil {
		return
	}
	e.unload()
	_ = e.lib.Close() // the instance is discarded regardless
	e.lib, e.doc = nil, ""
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
