package barcode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/cmplx"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing/oned"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

func peer(t *testing.T, program string, args ...string) string {
	t.Helper()
	ground.Peer(t, program)
	out, _ := exec.Command(program, args...).Output() // zbarimg fails if it finds nothing
	return string(out)
}

const gs1Code128 = "GS1-128"

// symbol returns the rows of modules that zint makes of a value.
func symbol(t *testing.T, format, value string, options ...string) (rows []string) {
	number := map[string]string{Code128: "20", gs1Code128: "16", Code39: "8", QR: "58", DataMatrix: "71"}[format]
	for line := range strings.Lines(peer(t, "zint", append([]string{"-b", number, "--dump", "-d", value}, options...)...)) {
		row := ""
		for _, digit := range strings.Join(strings.Fields(line), "") {
			row += fmt.Sprintf("%04b", strings.IndexRune("0123456789ABCDEF", digit))
		}
		rows = append(rows, row)
	}
	return rows
}

// scan draws a symbol as a scanner sees it: centred on a point in millimetres, turned, blurred and noisy.
func scan(page *t4.Bitmap, res t4.Resolution, rows []string, centre complex128, module, degrees float64, random *rand.Rand) {
	wide, high := module, module
	if len(rows) == 1 {
		high = 8
	}
	half := complex(wide*float64(len(rows[0])), high*float64(len(rows))) / 2
	turn, threshold := cmplx.Rect(1, degrees*math.Pi/180), 3+3*random.Float64()
	reach := imag(half) + real(half)*math.Abs(imag(turn)) + 2
	for y := range page.Height {
		for x := 0; x < page.Width && math.Abs(float64(y)*25.4/float64(res.Y)-imag(centre)) < reach; x++ {
			p := (complex(float64(x)*25.4/float64(res.X), float64(y)*25.4/float64(res.Y)) - centre) * turn
			if math.Abs(real(p)) > real(half)+1 || math.Abs(imag(p)) > imag(half)+1 {
				continue
			}
			ink := random.NormFloat64() / 2
			for i := range 9 {
				q := p + half + complex(float64(i%3-1), float64(i/3-1))*0.06
				column, row := int(math.Floor(real(q)/wide)), int(math.Floor(imag(q)/high))
				if row >= 0 && row < len(rows) && column >= 0 && column < len(rows[0]) && rows[row][column] == '1' {
					ink++
				}
			}
			if ink > threshold {
				page.Row(y)[x>>3] |= 0x80 >> (x & 7)
			}
		}
	}
}

func TestValueDoesNotDependOnEncoding(t *testing.T) {
	const gs1, fields, name = "[10]AB1[17]270901", "10AB1\x1d17270901", "Größe ü"
	for _, c := range []struct{ format, data, options, want string }{
		{gs1Code128, gs1, "", fields}, {DataMatrix, gs1, "--gs1", fields}, {QR, gs1, "--gs1", fields},
		{Code128, name, "", name}, {Code128, "P-5626614", "", "P-5626614"}, // its check character is FNC1
		{DataMatrix, name, "", name}, {DataMatrix, name, "--binary", name}, {DataMatrix, "ü 123456 äöüäöü", "", "ü 123456 äöüäöü"},
		{DataMatrix, name, "--eci=3", name}, {DataMatrix, "Łódź", "--eci=26", "Łódź"}, {DataMatrix, "Łódź", "--eci=4", ""},
		{QR, name, "", name}, {QR, name, "--binary", name}, {QR, "Łódź", "--eci=4", "Łódź"},
		{QR, "ééécéé jj", "", "ééécéé jj"}, {QR, "äöü", "", "äöü"}, {QR, "検査けっか", "", "検査けっか"}, {QR, `\x82\xa0\x82\xa2\x82\xa4`, "--binary --esc", "あいう"},
	} {
		page := t4.NewBitmap(800, 240)
		module := map[bool]float64{true: 0.8, false: 0.4}[c.format == QR || c.format == DataMatrix]
		scan(page, t4.Fine, symbol(t, c.format, c.data, strings.Fields(c.options)...), 50+15i, module, 0, rand.New(rand.NewPCG(1, 2)))
		codes, err := Read(t.Context(), page, t4.Fine, slog.Default())
		got := ""
		for _, code := range codes {
			got += code.Value
		}
		if err != nil || got != c.want {
			t.Errorf("%s %q %s: read %q, %v, want %q", c.format, c.data, c.options, got, err, c.want)
		}
	}
}

func TestSlantedLabel(t *testing.T) {
	rows := symbol(t, Code128, "P-1234567")
	for degrees := 9.0; degrees < 180; degrees += 13 {
		page := t4.NewBitmap(560, 540)
		scan(page, t4.Fine, rows, 35+35i, 0.4, degrees, rand.New(rand.NewPCG(1, 2)))
		if codes, err := Read(t.Context(), page, t4.Fine, slog.Default()); err != nil || len(codes) != 1 || codes[0].Value != "P-1234567" {
			t.Errorf("at %v degrees: read %+v, %v", degrees, codes, err)
		}
	}
}

func TestScannedSymbols(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	formats := []string{Code128, Code39, QR, DataMatrix}
	ours, zbar, all := map[string]int{}, map[string]int{}, 0
	for n := range ground.Size(4, 12) {
		res := []t4.Resolution{t4.Standard, t4.Fine}[n%2]
		page := t4.NewBitmap(1728, 11*res.Y)
		printed := map[string]string{}
		for i := range 12 {
			format, value := formats[i/3], fmt.Sprintf("P-%07d", random.IntN(1e7))
			module, degrees := []float64{0.25, 0.35, 0.45}[i%3], 6*random.Float64()-3+180*float64(n/2%2)
			centre := complex(55+105*float64(i%2), 15+22*float64(i/2))
			if i >= 6 {
				module, degrees = 2*module, degrees+90*float64(random.IntN(4))
				centre += complex(0, 20*float64(i/2-2))
			}
			scan(page, res, symbol(t, format, value), centre, module, degrees, random)
			printed[value] = format
		}
		all += 3
		codes, err := Read(t.Context(), page, res, slog.Default())
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range codes {
			if ours[c.Format]++; printed[c.Value] != c.Format {
				t.Errorf("page %d: read %+v, which is not on it", n, c)
			}
		}
		square, _ := t4.Fit(page, res, t4.Fine, page.Width)
		file := filepath.Join(t.TempDir(), "page.pbm")
		if err := os.WriteFile(file, append(fmt.Appendf(nil, "P4\n%d %d\n", square.Width, square.Height), square.Pix...), 0o600); err != nil {
			t.Fatal(err)
		}
		for value := range strings.FieldsSeq(peer(t, "zbarimg", "--quiet", "--raw", "--nodbus", file)) {
			zbar[printed[value]]++
		}
	}
	for _, format := range formats {
		t.Logf("%s: %d of %d; zbarimg %d", format, ours[format], all, zbar[format])
		if ours[format] < max(zbar[format], all*2/3) {
			t.Errorf("too few of %s", format)
		}
	}
}

func TestUprightAndStackedBars(t *testing.T) {
	page, random := t4.NewBitmap(1728, 1000), rand.New(rand.NewPCG(3, 4))
	scan(page, t4.Fine, symbol(t, Code128, "upper"), 60+20i, 0.4, 0, random)
	scan(page, t4.Fine, symbol(t, Code128, "lower"), 60+30i, 0.4, 0, random)
	scan(page, t4.Fine, symbol(t, Code39, "SIDE"), 150+70i, 0.4, 90, random)
	scan(page, t4.Fine, symbol(t, DataMatrix, "Müller"), 60+110i, 1, 0, random)
	codes, _ := Read(t.Context(), page, t4.Fine, slog.Default())
	var values []string
	for _, c := range codes {
		values = append(values, c.Value)
	}
	if want := []string{"upper", "lower", "SIDE", "Müller"}; !slices.Equal(values, want) {
		t.Errorf("read %q, want %q", values, want)
	}
}

func TestDisputedValueIsLeftOut(t *testing.T) {
	page, random := t4.NewBitmap(1728, 300), rand.New(rand.NewPCG(5, 6))
	other := t4.NewBitmap(1728, 300)
	scan(page, t4.Fine, symbol(t, Code39, "1234"), 60+20i, 0.4, 0, random)
	scan(other, t4.Fine, symbol(t, Code39, "1284"), 60+20i, 0.4, 0, random)
	for y := 0; y < page.Height; y += 2 {
		copy(page.Row(y), other.Row(y))
	}
	if codes, _ := Read(t.Context(), page, t4.Fine, slog.Default()); len(codes) > 0 {
		t.Errorf("read %+v", codes)
	}
}

func TestPatternsAreNoCodes(t *testing.T) {
	ground.Long(t)
	random := rand.New(rand.NewPCG(7, 8))
	for _, cell := range []int{1, 4} {
		page := t4.NewBitmap(1728, 1100)
		for y := range page.Height {
			for x := 0; x < page.Width && y%cell == 0; x += cell {
				page.Row(y)[x>>3] |= byte(random.IntN(2)) * byte(0xff<<(8-cell)) >> (x & 7)
			}
			copy(page.Row(y), page.Row(y-y%cell))
		}
		if codes, err := Read(t.Context(), page, t4.Fine, slog.Default()); len(codes) > 0 || err != nil {
			t.Errorf("cells of %d pixels: %+v, %v", cell, codes, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(ctx, t4.NewBitmap(1, 1), t4.Resolution{X: 1200, Y: 1200}, slog.Default()); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

func TestPanicIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	s := &sheet{log: slog.New(slog.NewTextHandler(&log, nil))}
	for range 2 {
		s.contained(func() { panic("out of range") })
	}
	if strings.Count(log.String(), `panic="out of range"`) != 1 {
		t.Errorf("the log has %q", &log)
	}
}

func TestUnevenBarsAreNotDecoded(t *testing.T) {
	var even, uneven []int
	for i := range 50 { // suits both formats
		even, uneven = append(even, 2*i), append(uneven, i*i)
	}
	attempts := func(edges []int) int {
		l := linearScanner{
			sheet:   &sheet{log: slog.Default()},
			code128: oned.NewCode128Reader().(oned.RowDecoder),
			code39:  oned.NewCode39Reader().(oned.RowDecoder),
		}
		l.decode(edges)
		return l.attempts
	}
	if got := attempts(even); got != 2 {
		t.Errorf("even bars: %d attempts, want one for each of the 2 formats", got)
	}
	if got := attempts(uneven); got != 0 {
		t.Errorf("uneven bars: %d attempts, want 0", got)
	}
}
