package header

import (
	"log/slog"
	"math"
	"math/cmplx"
	"math/rand/v2"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/internal/barcode"
	"github.com/faxmesh/faxmesh/test/ground"
)

const testCode = "9701234567890123456789"

func TestAnswerCodeCoversNothing(t *testing.T) {
	for _, res := range []t4.Resolution{t4.Standard, t4.Fine, t4.R16, t4.Inch300} {
		page := t4.NewBitmap(res.Width(t4.A4), 11*res.Y)
		for y := range page.Height / 2 {
			page.Row(y)[page.Stride*3/4] = 0xff
		}
		out, err := New(nil, Line{AnswerCode: testCode, CodeOnly: true}).Print(page, res, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		codes, _ := barcode.Read(t.Context(), out, res, slog.Default())
		if len(codes) != 1 || codes[0].Value != testCode || blacks(out, rowsOf(codeClearance, res), out.Height) != blacks(page, 0, page.Height) {
			t.Errorf("%v: read %+v, or content is lost", res, codes)
		}
	}
}

// The page is printed smaller, fed askew or upside down, and scanned in standard resolution with
// thick or thin ink. A pen stroke runs along the code.
func TestAnswerCodeSurvivesFaxingBack(t *testing.T) {
	ground.Long(t)
	sent, err := printer(t, Line{Name: "Clinic", AnswerCode: testCode}).Print(t4.NewBitmap(1728, 400), t4.Fine, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 12 {
		degrees, scale, threshold := float64(i%6*2-5+i/6*180), 0.85+0.15*random.Float64(), 2+i%3*2
		turn, back := cmplx.Rect(1/scale, degrees*math.Pi/180), t4.NewBitmap(1728, 250)
		for y := range back.Height {
			for x := range back.Width {
				ink := random.IntN(3) - 1
				for d := range 8 {
					p := complex(float64(x-864)+float64(d%4)/2, float64(2*y-250+d/4))*turn + 864 + 200i
					if u, v := int(real(p)), int(imag(p)); u >= 0 && u < 1728 && v >= 0 && v < 400 && (v/2 == 48 || sent.Row(v)[u>>3]&(0x80>>(u&7)) != 0) {
						ink++
					}
				}
				if ink > threshold {
					back.Row(y)[x>>3] |= 0x80 >> (x & 7)
				}
			}
		}
		if codes, _ := barcode.Read(t.Context(), back, t4.Standard, slog.Default()); len(codes) != 1 || codes[0].Value != testCode {
			t.Errorf("at %v degrees, scale %.2f and threshold %d: read %+v", degrees, scale, threshold, codes)
		}
	}
}
