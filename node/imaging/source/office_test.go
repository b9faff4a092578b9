package source

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/compound/compoundtest"
)

// packed returns a ZIP archive of alternating names and contents.
func packed(t *testing.T, files ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, err := z.Create(files[i])
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(files[i+1])); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestInspectOffice(t *testing.T) {
	for name, c := range map[string]struct {
		doc  []byte
		want office
	}{
		"docx": {packed(t, "[Content_Types].xml", "", "word/document.xml", ""), office{component: writer}},
		"xlsx": {packed(t, "xl/workbook.xml", ""), office{component: calc}},
		"odp":  {packed(t, "mimetype", "application/vnd.oasis.opendocument.presentation"), office{component: impress}},
		"ots":  {packed(t, "mimetype", "application/vnd.oasis.opendocument.spreadsheet-template"), office{component: calc}},
		"ods without mimetype": {packed(t, "META-INF/manifest.xml", `<e m:media-type="application/vnd.oasis.opendocument.text" m:full-path="Object 1/"/>
			<e m:media-type="application/vnd.oasis.opendocument.spreadsheet" m:full-path="/"/>`), office{component: calc}},
		"odt with a password": {packed(t, "mimetype", "application/vnd.oasis.opendocument.text", "META-INF/manifest.xml", "<manifest:encryption-data/>"),
			office{component: writer, locked: true}},
		"ppt":                  {compoundtest.Write(compoundtest.File{Name: "PowerPoint Document"}), office{component: impress}},
		"docx with a password": {compoundtest.Write(compoundtest.File{Name: "EncryptedPackage"}), office{locked: true}},
		"rtf":                  {[]byte("{\\rtf1 Hello}"), office{}},
	} {
		if got := inspectOffice(bytes.NewReader(c.doc), int64(len(c.doc))); got != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// TestOfficeFails checks that the error explains why conversion failed.
func TestOfficeFails(t *testing.T) {
	dir := t.TempDir()
	idle := filepath.Join(dir, "soffice")
	for name, content := range map[string]string{"soffice": "#!/bin/sh\n", writer.library: ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	o := openerWith(t, Programs{LibreOffice: idle})
	for output, c := range map[string]struct {
		doc  []byte
		want error
	}{
		"has no Impress":     {packed(t, "[Content_Types].xml", "", "ppt/presentation.xml", ""), ErrUnsupported},
		"produced no output": {packed(t, "[Content_Types].xml", "", "word/document.xml", ""), ErrDamaged},
		"a password":         {compoundtest.Write(compoundtest.File{Name: "EncryptedPackage"}), ErrPassword},
	} {
		if _, err := o.Open(t.Context(), bytes.NewReader(c.doc), int64(len(c.doc)), Options{}); !errors.Is(err, c.want) || !strings.Contains(err.Error(), output) {
			t.Errorf("%v, want %q", err, output)
		}
	}
}

// TestOddPath checks that converters work in a directory with special characters in its
// name.
func TestOddPath(t *testing.T) {
	if got := fileURL("/Fax ä/100%20"); got != "file:///Fax%20%C3%A4/100%2520" {
		t.Error(got)
	}
	o := openerWith(t, Programs{Ghostscript: needs(t, "gs")})
	o.Scratch = filepath.Join(t.TempDir(), "Fax ä 100%20d")
	if err := os.Mkdir(o.Scratch, 0o700); err != nil {
		t.Fatal(err)
	}
	const doc = "%!PS\n0 0 100 100 rectfill showpage\n"
	d, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	d.Close()
}
