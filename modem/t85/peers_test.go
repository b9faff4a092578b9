package t85

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// jbigkit runs one of jbigkit's converters on input.
func jbigkit(t testing.TB, command string, input []byte) []byte {
	t.Helper()
	args := strings.Fields(command)
	ground.Peer(t, args[0])
	var stderr bytes.Buffer
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, &stderr)
	}
	return out
}

func formatPBM(b *t4.Bitmap) []byte {
	return append(fmt.Appendf(nil, "P4\n%d %d\n", b.Width, b.Height), b.Pix...)
}

func parsePBM(t testing.TB, data []byte) *t4.Bitmap {
	t.Helper()
	var width, height int
	if _, err := fmt.Sscan(string(data[2:min(len(data), 40)]), &width, &height); err != nil {
		t.Fatal(err)
	}
	b := t4.NewBitmap(width, height)
	copy(b.Pix, data[len(data)-len(b.Pix):])
	return b
}

// chart returns ITU-T test chart n.
func chart(t testing.TB, n int) *t4.Bitmap {
	t.Helper()
	data, err := os.ReadFile(ground.Conformance(t, "charts", fmt.Sprintf("itu%d.pbm", n)))
	if err != nil {
		t.Fatal(err)
	}
	return parsePBM(t, data)
}

// exchange checks that jbigkit decodes our encoding of b and we decode its encoding. It returns
// both sizes.
func exchange(t *testing.T, b *t4.Bitmap, opt Options) (ours, theirs int) {
	t.Helper()
	data, peer := Append(nil, b, opt), jbigkit(t, "pbmtojbg85", formatPBM(b))
	if !parsePBM(t, jbigkit(t, "jbgtopbm85", data)).Equal(b) {
		t.Error("jbigkit decodes other pixels")
	}
	wantPage(t, data, b)
	wantPage(t, peer, b)
	return len(data), len(peer)
}

func TestCharts(t *testing.T) {
	for n := 1; n <= 8; n++ {
		if ours, theirs := exchange(t, chart(t, n), Options{}); ours > theirs {
			t.Errorf("chart %d: %d bytes, jbigkit needs %d", n, ours, theirs)
		}
	}
}

func TestJbigkitDecodesEveryPlan(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 1))
		b := randomPage(r)
		p := randomPlan(r, b)
		if !parsePBM(t, jbigkit(t, "jbgtopbm85", p.append(nil, b))).Equal(b) {
			t.Errorf("seed %d, %+v: jbigkit decodes other pixels", seed, p)
		}
	}
}

func TestDecodeJbigkitOptions(t *testing.T) {
	b := standardImage()
	b.Height, b.Pix = 300, b.Pix[900*b.Stride:1200*b.Stride] // noise, then a period of 8
	for _, command := range []string{
		"pbmtojbg85 -p 0",
		"pbmtojbg85 -p 64 -s 1",
		"pbmtojbg85 -p 72 -s 37",
		"pbmtojbg85 -s 4000",
		"pbmtojbg85 -C comment",
		"pbmtojbg85 -Y 4000 10",
		"pbmtojbg85 -Y 301 299",
		"pbmtojbg85 -Y 2000000000 299",
		"pbmtojbg85 -s 100 -Y 4000 299",
		"pbmtojbg -q",
		"pbmtojbg -q -c -s 20",
		"pbmtojbg -q -r -s 20",
		"pbmtojbg -q -r -s 20 -p 72",
		"pbmtojbg -q -p 30", // with a private table
		"pbmtojbg -f -Y 5000 -C comment",
	} {
		t.Run(command, func(t *testing.T) { wantPage(t, jbigkit(t, command, formatPBM(b)), b) })
	}
}
