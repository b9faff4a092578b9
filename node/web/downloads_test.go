package web

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"net/http"
	"strings"
	"testing"
)

func TestFileNames(t *testing.T) {
	for title, want := range map[string]string{
		"Müller, Anna 3.4.1961": "Müller, Anna 3.4.1961", "Order 12/2026": "Order 12-2026", "letter.DOCX": "letter", "रिपोर्ट": "रिपोर्ट",
		`../..\a"b:`: "ab", "nul": "fax nul", "???": "fax Lab in1", "": "fax Lab in1",
	} {
		if got := (&faxView{ID: "in1", Name: "Lab", Title: title}).FileName(); got != want {
			t.Errorf("%q: got %q, want %q", title, got, want)
		}
	}
}

func TestDownloadSeveral(t *testing.T) {
	b, d := open(t)
	b.signIn()
	if w := b.get("/download?fax=in1&fax=hidden"); w.Code != http.StatusNotFound || len(d.viewed) > 0 {
		t.Errorf("with a hidden fax: status %d, recorded %q", w.Code, d.viewed)
	}
	body := b.get("/download?fax=in1&fax=in1").Body.Bytes()
	archive, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || len(archive.File) != 2 || len(d.viewed) != 2 {
		t.Fatalf("%v, recorded %q", err, d.viewed)
	}
	for i, ending := range []string{"in1.pdf", "in1 (2).pdf"} {
		name := archive.File[i].Name
		if data, err := fs.ReadFile(archive, name); err != nil || !strings.HasSuffix(name, ending) || !bytes.HasPrefix(data, []byte("%PDF")) {
			t.Errorf("%s: %.10q, %v", name, data, err)
		}
	}
}
