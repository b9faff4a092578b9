package send

import (
	"bytes"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// libtiff runs a libtiff tool and returns its output.
func libtiff(t *testing.T, tool string, args ...string) string {
	t.Helper()
	ground.Peer(t, tool)
	out, err := exec.Command(tool, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", tool, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// faxFile writes a TIFF with varied content, odd page heights and two resolutions.
func faxFile(t *testing.T, name string) (pages []*t4.Bitmap) {
	t.Helper()
	var file bytes.Buffer
	w := tiff.NewWriter(&file, tiff.Options{})
	r := rand.New(rand.NewPCG(1, 2))
	for i, res := range []t4.Resolution{t4.Fine, t4.Standard, t4.Fine} {
		b := t4.NewBitmap(1728, 301+i)
		for y := range b.Height {
			for x := range b.Row(y) {
				if y%3 != 0 && r.IntN(8) == 0 {
					b.Row(y)[x] = byte(r.Uint32())
				}
			}
		}
		pages = append(pages, b)
		if err := w.WritePage(b, res); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, file.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return pages
}

// preview writes the requested coding, and libtiff reads back the same tags and pixels.
func TestCodingOfTIFF(t *testing.T) {
	dir := t.TempDir()
	in := filepath.Join(dir, "in.tif")
	pages := faxFile(t, in)
	for coding, tags := range map[string][]string{
		"":    {"Compression Scheme: CCITT Group 4"},
		"mh":  {"Compression Scheme: CCITT Group 3", "Group 3 Options: (0 "},
		"mr":  {"Compression Scheme: CCITT Group 3", "Group 3 Options: 2-d encoding"},
		"mmr": {"Compression Scheme: CCITT Group 4"},
	} {
		a := quietApp()
		ours, theirs := filepath.Join(dir, "out"+coding+".tif"), filepath.Join(dir, "plain"+coding+".tif")
		p := previewOptions{files: []string{in}, layout: fax.Layout{}, out: cli.OutputFlags{Path: ours, Coding: coding}, given: func(string) bool { return false }}
		if err := a.preview(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		info := libtiff(t, "tiffinfo", ours)
		for _, tag := range append(tags, "Image Width: 1728 Image Length: 303", "Resolution: 204, 98 ") {
			if !strings.Contains(info, tag) {
				t.Errorf("%q: tiffinfo does not say %q:\n%s", coding, tag, info)
			}
		}
		if stderr := libtiff(t, "tiffcp", "-c", "none", ours, theirs); stderr != "" {
			t.Errorf("%q: tiffcp says %s", coding, stderr)
		}
		raw, err := os.ReadFile(theirs)
		if err != nil {
			t.Fatal(err)
		}
		f, err := tiff.Open(bytes.NewReader(raw), int64(len(raw)))
		if err != nil || f.Len() != len(pages) {
			t.Fatalf("%q: libtiff finds no %d pages: %v", coding, len(pages), err)
		}
		for i, want := range pages {
			if got, _, err := f.Page(i); err != nil || !got.Equal(want) {
				t.Errorf("%q: page %d is not what was written: %v", coding, i+1, err)
			}
		}
	}
}

// With %d in the name, each page gets its own file in every format.
func TestNumberedFiles(t *testing.T) {
	dir := t.TempDir()
	in := filepath.Join(dir, "in.tif")
	pages := faxFile(t, in)
	preview := func(name string, page int) error {
		a := quietApp()
		return a.preview(t.Context(), previewOptions{files: []string{in}, out: cli.OutputFlags{Path: filepath.Join(dir, name), Page: page}, given: func(string) bool { return false }})
	}
	for _, c := range []struct {
		name string
		page int
		want []string
	}{{"a-%d.tif", 0, []string{"a-1.tif", "a-2.tif", "a-3.tif"}}, {"b-%d.tif", 2, []string{"b-2.tif"}}, {"c%d.pdf", 0, []string{"c1.pdf", "c2.pdf", "c3.pdf"}}} {
		if err := preview(c.name, c.page); err != nil {
			t.Fatal(err)
		}
		names, err := filepath.Glob(filepath.Join(dir, c.name[:1]+"*"))
		if err != nil || len(names) != len(c.want) {
			t.Errorf("%s: %v, want %v", c.name, names, c.want)
		}
		for i, name := range c.want {
			raw, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			if filepath.Ext(name) != ".tif" {
				continue
			}
			f, err := tiff.Open(bytes.NewReader(raw), int64(len(raw)))
			if err != nil || f.Len() != 1 {
				t.Fatalf("%s is not one page: %v", name, err)
			}
			if got, _, err := f.Page(0); err != nil || !got.Equal(pages[max(i, c.page-1)]) {
				t.Errorf("%s is another page: %v", name, err)
			}
		}
	}
	for _, name := range []string{"d-%d-%d.tif", "d-%03d.pdf"} {
		if err := preview(name, 0); err == nil || !strings.Contains(err.Error(), "only one plain %d") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
