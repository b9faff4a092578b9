package imaging

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// skeletonPDF returns the file structure of a PDF with one stream.
func skeletonPDF(stream string) string {
	body := "%PDF-1.7\n1 0 obj\n<</Title (%PDF-1.4)>>\nendobj\n2 0 obj\n<<>>\nstream\n" + stream + "\nendstream\nendobj\n"
	return fmt.Sprintf("%sxref\ntrailer\n<<>>\nstartxref\n%d\n%%%%EOF\n", body, len(body))
}

func TestJoinedPDFsAreSplit(t *testing.T) {
	a, b := skeletonPDF("A"), skeletonPDF("a longer stream")
	update := func(header string) string {
		body := a + header + "3 0 obj\n<<>>\nendobj\n"
		return fmt.Sprintf("%sxref\ntrailer\n<</Prev 1>>\nstartxref\n%d\n%%%%EOF\n", body, len(body))
	}
	for name, parts := range map[string][]string{
		"single":                 {a},
		"three":                  {a, b, a},
		"twice the same":         {a, a},
		"no line end":            {strings.TrimSpace(a), b},
		"padding":                {a + "\x00\x00\x04\r\n", b},
		"attached":               {skeletonPDF(a + b)},
		"attached, then another": {skeletonPDF(b), a},
		"updated":                {update(""), b},
		"update with a header":   {update("%PDF-1.7\n")},
		"first is truncated":     {a[:strings.Index(a, "endstream")], b},
		"header across reads":    {strings.Replace(a, "%PDF-1.4", "untitled", 1) + strings.Repeat(" ", 64<<10-2-len(a)), b[:20]},
		"last is truncated":      {a, b[:30]},
	} {
		file, want := "", []int64{}
		for _, part := range parts {
			file, want = file+part, append(want, int64(len(file)))
		}
		d := &document{ctx: t.Context(), src: strings.NewReader(file), size: int64(len(file))}
		if got, err := d.pdfStarts(); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: documents start at %v, %v; want %v", name, got, err, want)
		}
	}
}
