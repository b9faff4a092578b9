package worker

import (
	"context"
	"encoding/binary"
	"image"
	"math"
	"reflect"

	"github.com/klippa-app/go-pdfium/references"
	"github.com/tetratelabs/wazero/api"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// textPage reads the characters of a page by calling PDFium directly. go-pdfium makes 13 calls for
// the box of one character, and keeps a new UUID for each object that it returns. The methods panic if
// PDFium fails; see recovered.
type textPage struct {
	ref     references.FPDF_TEXTPAGE
	exports exports
	memory  api.Memory
	handle  uint64 // the address behind ref
	out     uint64 // the address of outSize bytes for output parameters
	stack   [6]uint64
}

type exports interface {
	Fn(name string) api.Function
}

const outSize = 4 * 8

// newTextPage returns a reader of ref, which the caller must close. go-pdfium does not export its addresses.
func (e *engine) newTextPage(ref references.FPDF_TEXTPAGE) *textPage {
	instance := e.lib.GetImplementation()
	fields := reflect.ValueOf(instance).Elem()
	t := &textPage{
		ref: ref, exports: instance.(exports), memory: fields.FieldByName("Module").Interface().(api.Module).Memory(),
		handle: fields.FieldByName("textPageRefs").MapIndex(reflect.ValueOf(ref)).Elem().FieldByName("handle").Elem().Uint(),
	}
	if t.out = t.call("malloc", outSize); t.out == 0 {
		panic(errMemory)
	}
	return t
}

func (t *textPage) close() { t.call("free", t.out) }

// call returns the 32-bit result of a function of PDFium.
func (t *textPage) call(name string, args ...uint64) uint64 {
	copy(t.stack[:], args)
	if err := t.exports.Fn(name).CallWithStack(context.Background(), t.stack[:]); err != nil {
		panic(err)
	}
	return uint64(uint32(t.stack[0]))
}

// float returns element i of t.out as an array of C floats.
func (t *textPage) float(i int) float64 {
	return float64(math.Float32frombits(binary.LittleEndian.Uint32(t.output()[4*i:])))
}

// double is like float for C doubles.
func (t *textPage) double(i int) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(t.output()[8*i:]))
}

func (t *textPage) output() []byte {
	b, _ := t.memory.Read(uint32(t.out), outSize) // malloc has returned this range
	return b
}

func (t *textPage) len() int { return max(0, int(int32(t.call("FPDFText_CountChars", t.handle)))) }

func (t *textPage) char(k int) rune { return rune(t.call("FPDFText_GetUnicode", t.handle, uint64(k))) }

// box returns the bounds of character k's ink, in points. They are empty if it has none.
func (t *textPage) box(k int) annot.Rect {
	if t.call("FPDFText_GetCharBox", t.handle, uint64(k), t.out, t.out+8, t.out+16, t.out+24) == 0 {
		return annot.Rect{}
	}
	return annot.Rect{Left: t.double(0), Right: t.double(1), Bottom: t.double(2), Top: t.double(3)}
}

// lineBox returns the box of character k at the full height of its line, in points.
func (t *textPage) lineBox(k int) image.Rectangle {
	const left, top, right, bottom = 0, 1, 2, 3
	if t.call("FPDFText_GetLooseCharBox", t.handle, uint64(k), t.out) == 0 {
		return image.Rectangle{}
	}
	return image.Rect(int(t.float(left)), int(t.float(bottom)), int(t.float(right))+1, int(t.float(top))+1)
}

// clipped reports whether a clipping path hides enough of character k to change its reading.
func (t *textPage) clipped(k int) bool {
	obj := t.call("FPDFText_GetTextObject", t.handle, uint64(k))
	clip := t.call("FPDFPageObj_GetClipPath", obj)
	paths := int32(t.call("FPDFClipPath_CountPaths", clip)) // -1 if obj or clip is null
	if paths < 1 {
		return false
	}
	box := t.box(k)
	if t.call("FPDFPageObj_GetBounds", obj, t.out, t.out+4, t.out+8, t.out+12) == 0 ||
		box.Left < t.float(0)-1 || box.Bottom < t.float(1)-1 || box.Right > t.float(2)+1 || box.Top > t.float(3)+1 {
		return false // the object is in a form with other coordinates
	}
	if t.call("FPDFText_GetCharOrigin", t.handle, uint64(k), t.out, t.out+8) != 0 && t.double(1) < (box.Bottom+box.Top)/2 {
		box.Bottom = max(box.Bottom, t.double(1)) // a word is legible without its descenders
	}
	for i := range uint64(paths) {
		left, bottom, right, top := math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)
		for n := uint64(0); t.call("FPDFPathSegment_GetPoint", t.call("FPDFClipPath_GetPathSegment", clip, i, n), t.out, t.out+4) != 0; n++ {
			x, y := t.float(0), t.float(1)
			left, bottom, right, top = min(left, x), min(bottom, y), max(right, x), max(top, y)
		}
		if min(right, box.Right)-max(left, box.Left) < minVisible*(box.Right-box.Left) || min(top, box.Top)-max(bottom, box.Bottom) < minVisible*(box.Top-box.Bottom) {
			return true
		}
	}
	return false
}
