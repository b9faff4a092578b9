package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// fullWidth selects the page's own width for PNG output.
const fullWidth = 0

// thumbnailSize is the longer side of a thumbnail in pixels.
const thumbnailSize = 240

type fileFormat string

const (
	AsTIFF fileFormat = "tif" // TIFF-F
	AsPDF  fileFormat = "pdf"
	asPNG  fileFormat = "png" // one page per file
)

// formatsByExt maps file extensions, without the dot, to formats.
var formatsByExt = map[string]fileFormat{"tif": AsTIFF, "tiff": AsTIFF, "pdf": AsPDF, "png": asPNG}

// codings are the fax codings (ITU-T T.4, T.6) that TIFF-F can hold.
var codings = map[string]tiff.Coding{"mh": tiff.Group3, "mr": tiff.Group3MR, "mmr": tiff.Group4}

// Stdout is the file name for standard output.
const Stdout = "-"

// Output says where and in which format fax pages are written.
type Output struct {
	Path      string
	Format    fileFormat
	Coding    string // TIFF coding, a key of codings; "" keeps the stored coding
	Page      int    // 0 means all pages
	thumbnail bool
}

type OutputFlags struct {
	Path, Format, Coding string
	Page                 int
	Thumbnail            bool
}

func (f *OutputFlags) Add(cmd *cobra.Command, path string) {
	cmd.Flags().StringVarP(&f.Path, "out", "o", "", path)
	cmd.Flags().StringVar(&f.Format, "format", "", "output format: tif, pdf or png (default: from the file name)")
	cmd.Flags().StringVar(&f.Coding, "coding", "", "TIFF compression: mh, mr or mmr")
	cmd.Flags().IntVar(&f.Page, "page", 0, "output only this page")
	cmd.Flags().BoolVar(&f.Thumbnail, "thumbnail", false, "write PNG thumbnails of the pages")
	_ = cmd.RegisterFlagCompletionFunc("format", cobra.FixedCompletions([]string{"tif", "pdf", "png"}, cobra.ShellCompDirectiveNoFileComp))
	_ = cmd.RegisterFlagCompletionFunc("coding", cobra.FixedCompletions([]string{"mh", "mr", "mmr"}, cobra.ShellCompDirectiveNoFileComp))
	_ = cmd.RegisterFlagCompletionFunc("out", cobra.FixedCompletions([]string{"tif", "tiff", "pdf", "png"}, cobra.ShellCompDirectiveFilterFileExt))
}

// Read validates the flags and returns the output file and format. base is the default file
// name, without extension.
func (f OutputFlags) Read(base string) (Output, error) {
	o := Output{Path: f.Path, Coding: strings.ToLower(f.Coding), Page: f.Page, thumbnail: f.Thumbnail}
	if _, known := codings[o.Coding]; f.Coding != "" && !known {
		return o, terminal.Usagef("--coding must be mh, mr or mmr, not %.20q; use --image to set the rendering mode", f.Coding)
	}
	format := strings.ToLower(f.Format)
	if o.Format = formatsByExt[format]; format != "" && o.Format == "" {
		return o, terminal.Usagef("--format must be tif, pdf or png, not %.20q", f.Format)
	}
	switch byName := formatsByExt[strings.ToLower(strings.TrimPrefix(filepath.Ext(o.Path), "."))]; {
	case o.Format != "":
	case byName != "":
		o.Format = byName
	case o.thumbnail:
		o.Format = asPNG
	case o.Path == "" || o.Path == Stdout:
		o.Format = AsTIFF
	default:
		return o, terminal.Usagef("%s: unknown file type; use .tif, .pdf or .png, or give --format", o.Path)
	}
	if o.Path == "" {
		o.Path = o.DefaultPath(base)
	}
	n := strings.Count(o.Path, "%")
	switch {
	case o.Page < 0:
		return o, terminal.Usagef("invalid page number %d", o.Page)
	case o.thumbnail && o.Format != asPNG:
		return o, terminal.Usagef("--thumbnail requires .png output")
	case o.Format == asPNG && (n > 1 || n == 1 && !o.numbered()), strings.Count(o.Path, "%d") > 1, padded.MatchString(o.Path):
		return o, terminal.Usagef("%s: the file name may contain only one plain %%d, which stands for the page number", o.Path)
	}
	return o, nil
}

// padded matches a padded page number such as %03d, which is not supported.
var padded = regexp.MustCompile(`%[0-9]+d`)

// numbered reports whether each page goes to its own numbered file.
func (o Output) numbered() bool { return strings.Contains(o.Path, "%d") }

// forPage returns a copy of o that selects only page n, with n in place of %d in the file
// name.
func (o Output) forPage(n int) Output {
	o.Path, o.Page = strings.Replace(o.Path, "%d", fmt.Sprint(n), 1), n
	return o
}

func (o Output) DefaultPath(base string) string {
	switch {
	case o.Page != 0:
		base += fmt.Sprintf("-%d", o.Page)
	case o.Format == asPNG:
		base += "-%d"
	}
	return base + "." + string(o.Format)
}

// FaxPages is a fax's pages as an open TIFF-F file.
type FaxPages struct {
	what string // e.g. "fax 01hq2v"
	file io.ReaderAt
	Size int64
	Tiff *tiff.File
	Info pdf.Info
	// Notes are conversion warnings for the sender. Losses and Withdrawn are those that need consent.
	Notes, Losses, Withdrawn []string

	LongCall *fax.LongCall
	Rotation fax.Rotation
	Reading  *fax.Reading // applies to PDF output
}

func OpenPages(what string, file io.ReaderAt, size int64) (FaxPages, error) {
	f, err := tiff.Open(file, size)
	if err != nil {
		return FaxPages{}, fmt.Errorf("read %s: %w", what, err)
	}
	return FaxPages{what: what, file: file, Size: size, Tiff: f, Info: pdf.Info{Title: what}}, nil
}

// decode decodes page n, counted from 1, with its saved rotation and its warning. An unknown resolution
// is reported as "fine".
func (p FaxPages) decode(n int) (*t4.Bitmap, t4.Resolution, error) {
	b, res, err := p.Tiff.RotatedPage(n-1, p.Rotation.Of(n))
	if res.X < 1 || res.Y < 1 {
		res = t4.Fine
	}
	if err == nil {
		b, err = header.NoticeBelow(b, res, p.Info.Notice)
	}
	return b, res, err
}

// span returns the range of pages to output: the given page, or all pages if page is 0.
func (p FaxPages) span(page int) (first, last int, err error) {
	switch last = p.Tiff.Len(); {
	case page > last:
		return 0, 0, fmt.Errorf("%s has %s; there is no page %d", p.what, Pages(last), page)
	case page != 0:
		return page, page, nil
	}
	return 1, last, nil
}

// Write writes the pages to o and prints the name of each file.
func (a *App) Write(p FaxPages, o Output) error {
	first, last, err := p.span(o.Page)
	if err != nil {
		return err
	}
	if o.Format == asPNG {
		return a.writePNGs(p, o, first, last)
	}
	if o.numbered() {
		for n := first; n <= last; n++ {
			if err := a.Write(p, o.forPage(n)); err != nil {
				return fmt.Errorf("page %d: %w", n, err)
			}
		}
		return nil
	}
	err = a.WriteFile(o.Path, func(w io.Writer) error {
		switch {
		case o.Format == AsPDF:
			return p.writePDF(w, first, last)
		case o.Page == 0 && o.Coding == "" && len(p.Rotation) == 0 && p.Info.Notice == "":
			_, err := io.Copy(w, io.NewSectionReader(p.file, 0, p.Size)) // unchanged, as transmitted
			return err
		}
		return p.writeTIFF(w, first, last, codings[cmp.Or(o.Coding, "mmr")])
	})
	if err == nil && o.Path != Stdout {
		a.PrintLine("%s: %s", terminal.Clean(o.Path), Pages(last-first+1))
	}
	return err
}

// WriteFile writes a file atomically, or writes to standard output.
func (a *App) WriteFile(path string, write func(io.Writer) error) error {
	if path == Stdout {
		return write(a.Out)
	}
	// Rendering is slow. Use a scratch file so that an interruption leaves no partial
	// output.
	made, err := scratch.Hidden("", "faxmesh-*")
	if err != nil {
		return fmt.Errorf("cannot create a temporary file: %w", err)
	}
	defer made.Close()
	if err := write(made); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return settings.StreamDurably(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, made.Reader())
		return err
	})
}

func (p FaxPages) writePDF(out io.Writer, first, last int) error {
	w := faxfile.NewPDF(out, p.Info, p.Reading)
	for n := first; n <= last; n++ {
		if err := w.WriteRotated(p.Tiff, n-1, p.Rotation.Of(n)); err != nil {
			return err
		}
	}
	return w.Close()
}

func (p FaxPages) writeTIFF(out io.Writer, first, last int, coding tiff.Coding) error {
	w := tiff.NewWriter(out, tiff.Options{Coding: coding})
	for n := first; n <= last; n++ {
		b, res, err := p.decode(n)
		if err == nil {
			err = w.WritePage(b, res)
		}
		if err != nil {
			return err
		}
	}
	return w.Close()
}

func (a *App) writePNGs(p FaxPages, o Output, first, last int) error {
	if first != last && !o.numbered() {
		return terminal.Usagef("%s has %s; use -o NAME-%%d.png, or select one with --page", p.what, Pages(last))
	}
	for n := first; n <= last; n++ {
		b, res, err := p.decode(n)
		if err != nil {
			return err
		}
		name := o.forPage(n).Path
		err = a.WriteFile(name, func(w io.Writer) error {
			if o.thumbnail {
				return imaging.Thumbnail(w, b, res, thumbnailSize, thumbnailSize)
			}
			return imaging.PNG(w, b, res, fullWidth)
		})
		if err != nil {
			return fmt.Errorf("page %d: %w", n, err)
		}
		if name != Stdout {
			a.PrintLine("%s: page %d of %d", terminal.Clean(name), n, p.Tiff.Len())
		}
	}
	return nil
}
