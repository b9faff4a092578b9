package source

import (
	"encoding/binary"
	"errors"
	"slices"
	"testing"
)

// urf returns an Apple raster that declares count pages and has one, of two rows and three pixels.
func urf(count uint32, bits, space byte, rows ...byte) []byte {
	h := make([]byte, urfHeader)
	h[0], h[1], h[urfWidth+3], h[urfHeight+3], h[urfResolution+3] = bits, space, 3, 2, 200
	return slices.Concat(binary.BigEndian.AppendUint32([]byte(urfMagic), count), h, rows)
}

func TestURF(t *testing.T) {
	const red = 76
	for name, c := range map[string]struct {
		file []byte
		want []uint8
		err  error
	}{
		"grey":          {urf(1, 8, 0, 0, 254, 1, 2, 3, 0, 0, 9, 128), []uint8{1, 2, 3, 9, 255, 255}, nil},
		"repeated row":  {urf(0, 24, 1, 1, 2, 255, 0, 0), slices.Repeat([]uint8{red}, 6), nil},
		"unknown count": {urf(1<<32-1, 8, 4, 1, 128), slices.Repeat([]uint8{255}, 6), nil},
		"missing page":  {urf(2, 8, 0, 1, 128), nil, ErrDamaged},
		"missing row":   {urf(1, 8, 0, 0, 128), nil, ErrDamaged},
		"CIELab":        {urf(1, 24, 2, 1, 128), nil, ErrUnsupported},
		"no bits":       {urf(1, 0, 0, 1, 128), nil, ErrUnsupported},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := openBytes(t, c.file); !errors.Is(err, c.err) {
				t.Fatalf("error %v, want %v", err, c.err)
			}
			if c.err != nil {
				return
			}
			if _, g := page(t, c.file, URF); !slices.Equal(g.pix, c.want) {
				t.Errorf("pixels %v, want %v", g.pix, c.want)
			}
		})
	}
}
