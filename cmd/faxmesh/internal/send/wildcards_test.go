package send

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExpandWildcards(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a.pdf", "B.PDF", "c.pdfx", "scan [1].tif", "README", "old.pdf/ü.txt", "pages/p10", "pages/p2", "pages/p01"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"*.pdf":           "a.pdf|B.PDF",
		"z.txt|-|?.pdf?":  "z.txt|-|c.pdfx",
		"pages/*":         "pages/p01|pages/p2|pages/p10",
		"scan [1].*":      "scan [1].tif",
		"*.*":             "a.pdf|B.PDF|c.pdfx|README|scan [1].tif",
		"old.pdf/?.txt":   "old.pdf/ü.txt",
		"a.pdf|*.doc":     "no file matches *.doc",
		"nowhere/*.pdf":   "no file matches nowhere/*.pdf",
		"old.pdf/Ü*|READ": "old.pdf/ü.txt|READ",
	} {
		files, err := expandWildcards(strings.Split(args, "|"))
		got := strings.Join(files, "|")
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}
