package cli

import (
	"bytes"
	"context"
	"errors"
	"image/png"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/cmd/terminal/picture"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// twoPages returns a fax with two non-blank pages of different heights.
func twoPages(t *testing.T) FaxPages {
	t.Helper()
	var b bytes.Buffer
	w := tiff.NewWriter(&b, tiff.Options{})
	for _, rows := range []int{100, 200} {
		page := t4.NewBitmap(1728, rows)
		copy(page.Row(50), bytes.Repeat([]byte{0xff}, 100))
		if err := w.WritePage(page, t4.Fine); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	p, err := OpenPages("fax id", bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// testApp returns an app that writes to a buffer.
func testApp() (*App, *bytes.Buffer) {
	var out bytes.Buffer
	return &App{Terminal: terminal.Terminal{In: strings.NewReader(""), Out: &out, Err: &out}}, &out
}

// write creates the requested files with the requested pages, and no file for invalid
// flags.
func TestWrite(t *testing.T) {
	p := twoPages(t)
	for _, c := range []struct {
		flags OutputFlags
		files []string // NAME=rows of the file's first page
		usage bool
	}{
		{OutputFlags{Path: "p-%d.png"}, []string{"p-1.png=100", "p-2.png=200"}, false},
		{OutputFlags{Path: "p-%d.png", Page: 2}, []string{"p-2.png=200"}, false},
		{OutputFlags{Path: "second.PNG", Page: 2}, []string{"second.PNG=200"}, false},
		{OutputFlags{Path: "p.png"}, nil, true},
		{OutputFlags{Path: "t-%d.png", Thumbnail: true}, []string{"t-1.png=14", "t-2.png=29"}, false},
		{OutputFlags{Path: "all.tif"}, []string{"all.tif=100"}, false},
		{OutputFlags{Path: "one.TIFF", Page: 2}, []string{"one.TIFF=200"}, false},
		{OutputFlags{Path: "all.pdf"}, []string{"all.pdf=2"}, false},
		{OutputFlags{Path: "one", Format: "PDF", Page: 1}, []string{"one=1"}, false},
		{OutputFlags{Format: "pdf"}, []string{"id.pdf=2"}, false},
		{OutputFlags{Page: 2}, []string{"id-2.tif=200"}, false},
		{OutputFlags{Thumbnail: true, Page: 2}, []string{"id-2.png=29"}, false},
	} {
		dir := t.TempDir()
		if c.flags.Path != "" {
			c.flags.Path = filepath.Join(dir, c.flags.Path)
		}
		o, err := c.flags.Read(filepath.Join(dir, "id"))
		if err != nil {
			t.Errorf("%+v: %v", c.flags, err)
			continue
		}
		a, _ := testApp()
		if err := a.Write(p, o); (terminal.Status(err) == terminal.Usage) != c.usage || err != nil && !c.usage {
			t.Errorf("%+v: %v", c.flags, err)
		}
		left, err := os.ReadDir(dir)
		if err != nil || len(left) != len(c.files) {
			t.Errorf("%+v: left %v, %v", c.flags, left, err)
		}
		for _, want := range c.files {
			name, _, _ := strings.Cut(want, "=")
			if got := name + "=" + rowsOf(t, filepath.Join(dir, name), o.Format); got != want {
				t.Errorf("%+v gives %s, want %s", c.flags, got, want)
			}
		}
	}
	a, _ := testApp()
	if err := a.Write(p, Output{Path: filepath.Join(t.TempDir(), "x.png"), Format: asPNG, Page: 3}); err == nil {
		t.Error("a third page of two is drawn")
	}
}

// A page has one orientation in the terminal and in image files.
func TestSavedRotation(t *testing.T) {
	render := func(o Output, rotation fax.Rotation) string {
		t.Helper()
		a, out := testApp()
		p := twoPages(t)
		p.Rotation = rotation
		var err error
		if o.Format == "" {
			err = pager{App: a, paper: p, screen: picture.NewScreen(picture.Blocks, 80, 24, picture.Cell{}), first: o.Page, last: o.Page}.run(t.Context())
		} else {
			err = a.Write(p, o)
		}
		if err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	for name, o := range map[string]Output{"terminal": {}, "PNG": {Format: asPNG}, "thumbnail": {Format: asPNG, thumbnail: true}, "TIFF": {Format: AsTIFF}} {
		for o.Path, o.Page = Stdout, 1; o.Page <= 2; o.Page++ {
			turned := render(o, fax.Rotation{0, 180}) != render(o, nil)
			if want := o.Page == 2; turned != want {
				t.Errorf("%s, page %d: turned = %v, want %v", name, o.Page, turned, want)
			}
		}
	}
}

// rowsOf returns the height of a file's first page or, for a PDF, its page count.
func rowsOf(t *testing.T, name string, f fileFormat) string {
	t.Helper()
	raw, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	switch f {
	case AsPDF:
		_, rest, _ := bytes.Cut(raw, []byte("/Count "))
		count, _, _ := bytes.Cut(rest, []byte("/"))
		return string(count)
	case AsTIFF:
		f, err := tiff.Open(bytes.NewReader(raw), int64(len(raw)))
		if err != nil {
			t.Fatal(err)
		}
		b, _, err := f.Page(0)
		if err != nil {
			t.Fatal(err)
		}
		return strconv.Itoa(b.Height)
	}
	img, err := png.Decode(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	return strconv.Itoa(img.Bounds().Dy())
}

// Keys navigate through the pages screen by screen.
func TestPager(t *testing.T) {
	for _, c := range []struct {
		keys string // input
		seen string // the prompts, in order
		last bool   // the pager still waits for a key
	}{
		{"q", "1", false},
		{"xyz\x1b q", "1 2+", false},
		{"n q", "1 2+ 2", false},
		{"nnn", "1 2+", false},
		{"  ", "1 2+ 2", true},
		{"   ", "1 2+ 2", false},
		{"GpnGgq", "1 2+ 1 2+ 2+ 1", false},
		{"\x03", "1", false},
		{"", "1", true},
	} {
		typed := make(chan byte, len(c.keys))
		for _, k := range []byte(c.keys) {
			typed <- k
		}
		a, out := testApp()
		ctx, cancel := context.WithCancel(t.Context())
		g := pager{App: a, paper: twoPages(t), screen: picture.NewScreen(picture.Blocks, 160, 8, picture.Cell{}), first: 1, last: 2, typed: typed}
		if c.last {
			cancel() // instead of blocking forever
		}
		err := g.run(ctx)
		cancel()
		if c.last != errors.Is(err, context.Canceled) {
			t.Errorf("%q: %v", c.keys, err)
		}
		var seen []string
		for _, line := range strings.Split(out.String(), "\r") {
			if n, ok := strings.CutPrefix(line, "page "); ok {
				if strings.Contains(line, "continues") {
					n = n[:1] + "+"
				}
				seen = append(seen, n[:min(len(n), 1+strings.Count(n[:2], "+"))])
			}
		}
		if got := strings.Join(seen, " "); got != c.seen && !c.last {
			t.Errorf("%q shows %q, want %q", c.keys, got, c.seen)
		}
	}
}

// Without a keyboard, all pages are drawn and there is no prompt.
func TestPagerWithoutKeyboard(t *testing.T) {
	a, out := testApp()
	if err := a.Show(t.Context(), twoPages(t), 0); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(out.String(), "\r\n"); n != 3+5 || strings.Contains(out.String(), "page") {
		t.Errorf("%d lines are drawn, or a question asked", n)
	}
	if err := a.Show(t.Context(), twoPages(t), 3); err == nil {
		t.Error("a third page of two is shown")
	}
}

func TestImageFilesHaveWarning(t *testing.T) {
	p := twoPages(t)
	p.Info.Notice = "This fax may be incomplete."
	a, _ := testApp()
	for _, o := range []Output{{Format: AsTIFF}, {Format: asPNG, Page: 1}} {
		o.Path = filepath.Join(t.TempDir(), "fax")
		if err := a.Write(p, o); err != nil {
			t.Fatal(err)
		}
		if rows := rowsOf(t, o.Path, o.Format); rows == "100" {
			t.Errorf("the %s file has only the rows of the page", o.Format)
		}
	}
}
