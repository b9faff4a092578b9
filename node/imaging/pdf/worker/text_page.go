package worker

import (
	"image"
	"math"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// textPage holds the characters of a page.
type textPage struct {
	*native
	handle handle
}

// loadText returns the characters of the current page. The caller must close them.
func (e *engine) loadText() *textPage {
	return &textPage{&e.native, e.call("FPDFText_LoadPage", e.handle)}
}

func (t *textPage) close() { t.call("FPDFText_ClosePage", t.handle) }

// len returns the number of characters, up to maxChars.
func (t *textPage) len() int { return min(max(0, t.number("FPDFText_CountChars", t.handle)), maxChars) }

func (t *textPage) fill(k int) (colour, bool) {
	return t.colour("FPDFText_GetFillColor", t.handle, uint64(k))
}

func (t *textPage) char(k int) rune { return rune(t.call("FPDFText_GetUnicode", t.handle, uint64(k))) }

// box returns the bounds of character k's ink, in points. They are empty if it has none.
func (t *textPage) box(k int) annot.Rect {
	if t.call("FPDFText_GetCharBox", t.handle, uint64(k), t.out, t.out+8, t.out+16, t.out+24) == 0 {
		return annot.Rect{}
	}
	return annot.Rect{Left: t.double(0), Right: t.double(1), Bottom: t.double(2), Top: t.double(3)}
}

// looseBox is like box, at the full height of the character's line.
func (t *textPage) looseBox(k int) annot.Rect {
	if !t.query("FPDFText_GetLooseCharBox", 1, t.handle, uint64(k)) {
		return annot.Rect{}
	}
	return annot.Rect{Left: t.float(0), Top: t.float(1), Right: t.float(2), Bottom: t.float(3)}
}

// lineBox returns looseBox in whole points.
func (t *textPage) lineBox(k int) image.Rectangle {
	r := t.looseBox(k)
	return image.Rect(int(r.Left), int(r.Bottom), int(r.Right)+1, int(r.Top)+1)
}

// clipped reports whether a clipping path hides enough of character k to change its reading.
func (t *textPage) clipped(k int) bool {
	obj := t.call("FPDFText_GetTextObject", t.handle, uint64(k))
	clip := t.call("FPDFPageObj_GetClipPath", obj)
	paths := int32(t.call("FPDFClipPath_CountPaths", clip)) // -1 if obj or clip is null
	if paths < 1 {
		return false
	}
	box, all := t.box(k), t.bounds(obj)
	if box.Left < all.Left-1 || box.Bottom < all.Bottom-1 || box.Right > all.Right+1 || box.Top > all.Top+1 {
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
