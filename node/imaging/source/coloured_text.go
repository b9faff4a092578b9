package source

import (
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"slices"

	"golang.org/x/image/bmp"
	"golang.org/x/image/webp"
)

// colourDecoders holds the formats of screenshots. This package's own decoders drop the colours.
var colourDecoders = map[Kind]func(io.Reader) (image.Image, error){
	PNG:  png.Decode,
	JPEG: jpeg.Decode,
	GIF:  gif.Decode,
	BMP:  bmp.Decode,
	WebP: webp.Decode,
}

// maxScreenPixels is the size of a 5K screen. It limits the memory for an image in colour.
const maxScreenPixels = 5120 * 2880

// HasDarkColouredText reports whether page is an image with a word that differs from its flat fill in colour,
// while both are nearly black in grey: black on dark blue, or red on black. If the page is inverted,
// text that is clearly lighter than its fill is legible, and does not count.
func HasDarkColouredText(page Page, inverted bool) bool {
	const minRows = 4 // of a word
	r, is := page.(*raster)
	if !is || r.inColour == nil || r.width*r.height > maxScreenPixels {
		return false
	}
	decoded, _ := r.inColour() // a variant that only the grey decoder reads is not checked
	img, is := decoded.(image.RGBA64Image)
	if !is {
		return false
	}
	box := img.Bounds()
	row := make([]color.YCbCr, box.Dx())
	var rows [][]int // the distinct strokes of adjacent rows
	for y := box.Min.Y; y < box.Max.Y && len(rows) < minRows; y++ {
		for x := range row {
			c := img.RGBA64At(box.Min.X+x, y)
			paper := 0xffff - c.A
			row[x].Y, row[x].Cb, row[x].Cr = color.RGBToYCbCr(uint8((c.R+paper)>>8), uint8((c.G+paper)>>8), uint8((c.B+paper)>>8))
		}
		strokes := darkWord(row, inverted)
		switch {
		case strokes == nil:
			rows = nil
		case !slices.ContainsFunc(rows, func(above []int) bool { return slices.Equal(strokes, above) }): // equal rows are stripes, or the lines of a table
			rows = append(rows, strokes)
		}
	}
	return len(rows) == minRows
}

// darkWord returns the columns of coloured strokes on a flat, nearly black fill, or nil. Fewer than
// minStrokes count only if the fill continues after them, which is rare in a photograph, and if the
// page is not inverted, where a thick letter passes for a fill.
func darkWord(row []color.YCbCr, inverted bool) (short []int) {
	const (
		nearlyBlack = 96
		legible     = 64 // a difference in brightness, after inversion
		maxPitch    = 48 // pixels from one stroke to the next
		minStrokes  = 5
	)
	var fill color.YCbCr
	var strokes []int
	even, last, peak := 0, -maxPitch-1, 0 // last is the latest column of the fill, or of a stroke's end
	for x, c := range row {
		flat, minFill := 8, 6 // the largest difference between two pixels of a fill, and their number
		if isVivid(c) && !inverted {
			flat, minFill = 16, 4 // JPEG is noisy between the text and the edge of a cell
		}
		even++
		if x == 0 || chromaDistance(c, row[x-even+1])+distance(c.Y, row[x-even+1].Y) > flat {
			even = 1
		}
		d, visible := chromaDistance(c, fill), 32 // a difference in colour
		if isVivid(fill) {                        // JPEG blurs the colour of a stroke, but keeps its brightness
			d, visible = d+max(0, int(fill.Y)-int(c.Y)), 48 // above the ringing around light text
		}
		switch {
		case c.Y >= nearlyBlack || inverted && int(c.Y)-int(fill.Y) >= legible && x-last <= maxPitch:
			strokes, last, peak = nil, -maxPitch-1, 0
		case x-last > maxPitch || len(strokes) == 0 && peak == 0 && d <= flat:
			strokes, peak = nil, 0
			if even >= minFill {
				fill, last = c, x
			} else if d+distance(c.Y, fill.Y) <= flat { // the same fill, in a space after light text
				last = x
			}
		case d >= max(visible, peak):
			peak = d
		case d < peak/2:
			strokes, last, peak = append(strokes, x), x, 0
		}
		if len(strokes) == minStrokes {
			return strokes
		}
		if !inverted && even == minFill && (isVivid(fill) && d <= flat || c == fill && row[x-1] == fill) {
			short = append(short, strokes...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(short)))
}

func isVivid(c color.YCbCr) bool { return distance(c.Cb, 128)+distance(c.Cr, 128) >= 64 }

func chromaDistance(a, b color.YCbCr) int { return distance(a.Cb, b.Cb) + distance(a.Cr, b.Cr) }

func distance(a, b uint8) int { return int(max(a, b) - min(a, b)) }
