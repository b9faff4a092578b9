package source

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/image/tiff"

	"github.com/faxmesh/faxmesh/modem/t4"
	faxtiff "github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// needs returns the path of an external program, or skips the test.
func needs(t testing.TB, name string) string {
	t.Helper()
	ground.Peer(t)
	path, err := exec.LookPath(name)
	if err != nil {
		t.Fatalf("%s is required: %v", name, err)
	}
	return path
}

// testField is a field for buildTIFF.
type testField struct {
	tag, typ uint16
	values   []uint32
}

// buildTIFF returns a one-page file with the given strips or tiles.
func buildTIFF(order binary.ByteOrder, fields []testField, parts ...[]byte) []byte {
	var b bytes.Buffer
	b.WriteString(map[bool]string{true: "II*\x00", false: "MM\x00*"}[order == binary.ByteOrder(binary.LittleEndian)])
	put := func(v any) { binary.Write(&b, order, v) }
	var offsets, counts []uint32
	at := uint32(8)
	for _, p := range parts {
		offsets, counts = append(offsets, at), append(counts, uint32(len(p)))
		at += uint32(len(p)+1) &^ 1
	}
	tags := [2]uint16{tagStripOffsets, tagStripCounts}
	for _, f := range fields {
		if f.tag == tagTileWidth {
			tags = [2]uint16{tagTileOffsets, tagTileCounts}
		}
	}
	fields = append(fields, testField{tags[0], tiffLong, offsets}, testField{tags[1], tiffLong, counts})
	put(at)
	for _, p := range parts {
		b.Write(p)
		if len(p)%2 == 1 {
			b.WriteByte(0)
		}
	}
	extra := at + 2 + uint32(12*len(fields)) + 4
	var more bytes.Buffer
	put(uint16(len(fields)))
	for _, f := range fields {
		put(f.tag)
		put(f.typ)
		put(uint32(len(f.values)))
		var v bytes.Buffer
		for _, n := range f.values {
			switch f.typ {
			case tiffShort:
				binary.Write(&v, order, uint16(n))
			case tiffUndefined, tiffByte:
				v.WriteByte(byte(n))
			default:
				binary.Write(&v, order, n)
			}
		}
		if v.Len() > 4 {
			put(extra + uint32(more.Len()))
			more.Write(v.Bytes())
			continue
		}
		b.Write(append(v.Bytes(), 0, 0, 0, 0)[:4])
	}
	put(uint32(0))
	b.Write(more.Bytes())
	return b.Bytes()
}

// TestTIFFPixels checks the same image in all sample formats.
func TestTIFFPixels(t *testing.T) {
	const width, height = 6, 4
	img := motley(width, height)
	for i := 3; i < len(img.Pix); i += 4 {
		img.Pix[i] = 255
	}
	rgb := func(x, y int) []byte { return img.Pix[y*img.Stride+4*x:][:3] }
	var chunky, planar, deep, cmyk, grey, negative, alpha []byte
	for y := range height {
		for x := range width {
			c := rgb(x, y)
			g := grayOnWhite(img.At(x, y))
			chunky = append(chunky, c...)
			deep = append(deep, 1, c[0], 2, c[1], 3, c[2]) // little endian
			cmyk = append(cmyk, 255-c[0], 255-c[1], 255-c[2], 0)
			grey, negative = append(grey, g), append(negative, 255-g)
			alpha = append(alpha, c[0], c[1], c[2], 255)
		}
	}
	for k := range 3 {
		for i := k; i < len(chunky); i += 3 {
			planar = append(planar, chunky[i])
		}
	}
	le, be := binary.ByteOrder(binary.LittleEndian), binary.ByteOrder(binary.BigEndian)
	base := func(samples, bits, photometric uint32, more ...testField) []testField {
		all := make([]uint32, samples)
		for i := range all {
			all[i] = bits
		}
		return append([]testField{
			{tagWidth, tiffShort, []uint32{width}}, {tagLength, tiffShort, []uint32{height}}, {tagBits, tiffShort, all},
			{tagSamples, tiffShort, []uint32{samples}}, {tagPhotometric, tiffShort, []uint32{photometric}},
		}, more...)
	}
	// Two 12-bit samples fill three bytes. In a 2 x 2 block the chroma comes last.
	var twelve, blocks []byte
	for i := 0; i < len(grey); i += 2 {
		twelve = append(twelve, grey[i], 0xA0|grey[i+1]>>4, grey[i+1]<<4|5)
	}
	for y := 0; y < height; y += 2 {
		for x := 0; x < width; x += 2 {
			at := grey[y*width+x:]
			blocks = append(blocks, at[0], at[1], at[width], at[width+1], 77, 88)
		}
	}
	planes := [][]byte{planar[:24], planar[24:48], planar[48:]}
	// The image covers only the upper left corner of the 16 x 16 tile.
	tile := make([]byte, 16*16)
	for y := range height {
		copy(tile[y*16:], grey[y*width:(y+1)*width])
	}
	for _, c := range []struct {
		name   string
		order  binary.ByteOrder
		fields []testField
		parts  [][]byte
	}{
		{"RGB", le, base(3, 8, tiffRGB), [][]byte{chunky}},
		{"strips", be, base(3, 8, tiffRGB, testField{tagRowsPerStrip, tiffShort, []uint32{3}}), [][]byte{chunky[:54], chunky[54:]}},
		{"planes", le, base(3, 8, tiffRGB, testField{tagPlanar, tiffShort, []uint32{2}}), planes},
		{"16 bits", le, base(3, 16, tiffRGB), [][]byte{deep}},
		{"alpha", be, base(4, 8, tiffRGB, testField{tagExtra, tiffShort, []uint32{2}}), [][]byte{alpha}},
		{"CMYK", be, base(4, 8, tiffCMYK), [][]byte{cmyk}},
		{"grey", be, base(1, 8, tiffBlackIsZero), [][]byte{grey}},
		{"12 bits", le, base(1, 12, tiffBlackIsZero), [][]byte{twelve}},
		{"shared colours", le, base(3, 8, tiffYCbCr, testField{tagRowsPerStrip, tiffShort, []uint32{2}}), [][]byte{blocks[:18], blocks[18:]}},
		{"negative", le, base(1, 8, tiffWhiteIsZero), [][]byte{negative}},
		{"tiles", le, base(1, 8, tiffBlackIsZero, testField{tagTileWidth, tiffShort, []uint32{16}}, testField{tagTileLength, tiffShort, []uint32{16}}), [][]byte{tile}},
	} {
		p, g := page(t, buildTIFF(c.order, c.fields, c.parts...), TIFF)
		compare(t, c.name, g, img, 1)
		if b, _, err := p.Bitmap(t.Context()); b != nil || err != nil {
			t.Errorf("%s is said to be black and white, %v", c.name, err)
		}
	}
}

// TestTIFFNoPhotometric checks that a page without a photometric tag is not inverted.
func TestTIFFNoPhotometric(t *testing.T) {
	for _, c := range []struct {
		bits []uint32
		data []byte
	}{{[]uint32{8}, []byte{0, 255}}, {[]uint32{8, 8, 8}, []byte{0, 0, 0, 255, 255, 255}}, {[]uint32{1}, []byte{0x80}}} {
		_, g := page(t, buildTIFF(binary.LittleEndian, []testField{
			{tagWidth, tiffShort, []uint32{2}}, {tagLength, tiffShort, []uint32{1}},
			{tagBits, tiffShort, c.bits}, {tagSamples, tiffShort, []uint32{uint32(len(c.bits))}},
		}, c.data), TIFF)
		if g.at(0, 0) != 0 || g.at(1, 0) != 255 {
			t.Errorf("%d samples of %d bits: %v", len(c.bits), c.bits[0], g.pix)
		}
	}
}

// TestTIFFJPEG checks JPEG strips with separate tables.
func TestTIFFJPEG(t *testing.T) {
	img := quarter(64, 48)
	data := encodeJPEG(t, img)
	at := bytes.Index(data, []byte{0xFF, 0xC0})
	var tables []uint32
	for _, c := range append(bytes.Clone(data[:at]), 0xFF, 0xD9) {
		tables = append(tables, uint32(c))
	}
	rest := append([]byte{0xFF, 0xD8}, data[at:]...)
	fields := []testField{
		{tagWidth, tiffShort, []uint32{64}}, {tagLength, tiffShort, []uint32{48}}, {tagBits, tiffShort, []uint32{8}},
		{tagCompression, tiffShort, []uint32{tiffJPEG}}, {tagPhotometric, tiffShort, []uint32{tiffBlackIsZero}},
		{tagJPEGTables, tiffUndefined, tables},
	}
	_, g := page(t, buildTIFF(binary.LittleEndian, fields, rest), TIFF)
	compare(t, "tables apart", g, img, 12)

	bare := slices.Concat(rest[:bytes.Index(rest, []byte{0xFF, 0xC4})], rest[bytes.Index(rest, []byte{0xFF, 0xDA}):])
	_, g = page(t, buildTIFF(binary.LittleEndian, fields, bare), TIFF)
	compare(t, "standard Huffman tables", g, img, 12)

	fields[1].values, fields[5] = []uint32{96}, testField{tagRowsPerStrip, tiffShort, []uint32{48}}
	_, g = page(t, buildTIFF(binary.LittleEndian, fields, data, bare), TIFF)
	if n := len(g.pix) / 2; !bytes.Equal(g.pix[:n], g.pix[n:]) {
		t.Error("the second strip does not use the tables of the first")
	}
}

// TestGoTIFF compares this package with Go's TIFF decoder on its test files.
func TestGoTIFF(t *testing.T) {
	n := 0
	for _, name := range goImages(t, "*.tiff") {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		want, err := tiff.Decode(bytes.NewReader(data))
		if err != nil {
			continue // some are broken on purpose
		}
		d, err := openBytes(t, data)
		if err != nil {
			t.Errorf("%s: %v", filepath.Base(name), err)
			continue
		}
		p, err := d.Page(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		w, h := p.Pixels()
		g, err := drawPage(t, p, w, h)
		if err != nil {
			t.Errorf("%s: %v", filepath.Base(name), err)
			continue
		}
		n++
		compare(t, filepath.Base(name), g, want, 1)
	}
	if n < 10 {
		t.Errorf("%d files only", n)
	}
}

// TestTiffcp checks a colour page and a fax in all of libtiff's compressions, byte orders
// and layouts.
func TestTiffcp(t *testing.T) {
	tiffcp := needs(t, "tiffcp")
	dir := t.TempDir()
	write := func(name string, data []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	var b bytes.Buffer
	img := image.NewRGBA(image.Rect(0, 0, 90, 70))
	for y := range 70 {
		for x := range 90 {
			img.SetRGBA(x, y, color.RGBA{uint8(x * 2), uint8(y * 3), uint8(x + y), 255})
		}
	}
	if err := tiff.Encode(&b, img, nil); err != nil {
		t.Fatal(err)
	}
	colours := write("colours.tif", b.Bytes())
	sheet := bilevelOf(quarter(300, 200))
	b.Reset()
	w := faxtiff.NewWriter(&b, faxtiff.Options{})
	if err := errors.Join(w.WritePage(sheet, t4.Fine), w.WritePage(sheet, t4.Fine), w.Close()); err != nil {
		t.Fatal(err)
	}
	fax := write("fax.tif", b.Bytes())
	for _, c := range []struct {
		from, flags string
		tolerance   int
		maker       bool // optional in libtiff
	}{
		{colours, "-c none", 1, false}, {colours, "-c lzw", 1, false}, {colours, "-c lzw:2", 1, false}, {colours, "-c zip:2", 1, false},
		{colours, "-c packbits", 1, false}, {colours, "-c lzw -B", 1, false}, {colours, "-p separate -c zip", 1, false},
		{colours, "-t -w 32 -l 16 -c lzw", 1, false}, {colours, "-t -w 32 -l 16 -p separate -c none", 1, false},
		{colours, "-r 7 -c none", 1, false}, {colours, "-c jpeg:r", 10, true}, {colours, "-c jpeg:95", 24, true}, {colours, "-t -w 32 -l 32 -c jpeg:95", 24, true},
		{fax, "-c g3", 0, false}, {fax, "-c g3:2d:fill", 0, false}, {fax, "-c g4 -f lsb2msb", 0, false}, {fax, "-c packbits -r 3", 0, false},
		{fax, "-c lzw", 0, false}, {fax, "-c zip -f lsb2msb", 0, false}, {fax, "-c g4 -t -w 64 -l 32", 0, false}, {fax, "-c none -t -w 64 -l 32 -B", 0, false},
		{colours, "-8 -c lzw -r 7", 1, false}, {colours, "-8 -B -c none -t -w 32 -l 16", 1, false}, {fax, "-8 -c g4", 0, false}, {fax, "-8 -B -c g3 -r 9", 0, false},
	} {
		out := filepath.Join(dir, "out.tif")
		if output, err := exec.Command(tiffcp, append(strings.Fields(c.flags), c.from, out)...).CombinedOutput(); err != nil {
			if c.maker {
				continue
			}
			t.Fatalf("tiffcp %s: %v: %s", c.flags, err, output)
		}
		data, err := os.ReadFile(out)
		if err != nil {
			t.Fatal(err)
		}
		d, err := openBytes(t, data)
		if err != nil {
			t.Errorf("%s: %v", c.flags, err)
			continue
		}
		for i := range d.Len() {
			p, err := d.Page(t.Context(), i)
			if err != nil {
				t.Fatal(err)
			}
			checkTIFF(t, c.flags, p, c.from == fax, img, sheet, c.tolerance)
		}
		if c.from == fax && d.Len() != 2 {
			t.Errorf("%s: %d pages", c.flags, d.Len())
		}
	}
}

func checkTIFF(t *testing.T, name string, p Page, fax bool, img image.Image, sheet *t4.Bitmap, tolerance int) {
	t.Helper()
	w, h := p.Pixels()
	g, err := drawPage(t, p, w, h)
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	b, res, err := p.Bitmap(context.Background())
	if !fax {
		compare(t, name, g, img, tolerance)
		if b != nil || err != nil {
			t.Errorf("%s: a bitmap of colours, %v", name, err)
		}
		return
	}
	if err != nil || b == nil || !b.Equal(sheet) || res != t4.Fine {
		t.Errorf("%s: the fax is another one, at %v, %v", name, res, err)
	}
	for y := range h {
		for x := range w {
			if black := sheet.Row(y)[x/8]<<(x%8)&0x80 != 0; black != (g.at(x, y) == 0) {
				t.Errorf("%s: pixel %d, %d is %d", name, x, y, g.at(x, y))
				return
			}
		}
	}
}

func TestTransparentCMYK(t *testing.T) {
	file := buildTIFF(binary.LittleEndian, []testField{
		{tagWidth, tiffShort, []uint32{2}}, {tagLength, tiffShort, []uint32{1}}, {tagBits, tiffShort, []uint32{8, 8, 8, 8, 8}},
		{tagSamples, tiffShort, []uint32{5}}, {tagPhotometric, tiffShort, []uint32{tiffCMYK}}, {tagExtra, tiffShort, []uint32{2}},
	}, []byte{0, 0, 0, 255, 255, 0, 0, 0, 255, 0})
	embedded, _ := editorOf(t.Context(), "word/media/image1.tiff", false)(file)
	for kind, doc := range map[Kind][]byte{TIFF: file, PNG: embedded} {
		if _, g := page(t, doc, kind); g.at(0, 0) != 0 || g.at(1, 0) != 255 {
			t.Errorf("the %s has the pixels %v, want black and white", kind, g.pix)
		}
	}
}
