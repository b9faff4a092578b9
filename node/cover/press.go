package cover

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// Press prepends cover pages to documents. It is safe for concurrent use.
type Press struct {
	template  *Template
	fonts     *lettering.Fonts
	fontFiles []string
	custom    bool   // template is from a file
	language  string // default of the built-in template
}

// FontFiles returns the names of the additional font files. p may be nil.
func (p *Press) FontFiles() []string {
	if p == nil {
		return nil
	}
	return p.fontFiles
}

// Open loads a template file ("" for the built-in one) and additional font files, with the
// system's fonts as a fallback. It test-renders the template, so that missing characters
// are reported now and not when a user sends a fax.
func Open(template string, fonts []string) (*Press, error) {
	var files [][]byte
	for _, name := range fonts {
		file, err := read(name, lettering.MaxFont)
		if err != nil {
			return nil, fmt.Errorf("cannot read a cover page font: %w", err)
		}
		if _, err := lettering.Load(file); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		files = append(files, file)
	}
	p := &Press{fontFiles: fonts, custom: template != ""}
	var err error
	if p.fonts, err = lettering.Load(files...); err != nil {
		return nil, fmt.Errorf("cannot load the cover page fonts: %w", err)
	}
	p.fonts = p.fonts.WithFallback(lettering.SystemDirs()...)
	if template == "" {
		p.template, err = Standard()
	} else {
		var file []byte
		if file, err = read(template, MaxTemplate); err != nil {
			return nil, fmt.Errorf("cannot read the cover page template: %w", err)
		}
		p.template, err = Parse(filepath.Base(template), string(file))
	}
	if err != nil {
		return nil, err
	}
	filled := fax.Cover{ToName: "a", ToCompany: "a", FromName: "a", FromCompany: "a", FromDepartment: "a", FromPhone: "1", FromFax: "1", Subject: "a", Comments: "a"}
	if _, err := p.template.Draw(p.fonts, &filled, Facts{ID: "a", Number: "1", Pages: 1}, t4.Fine, t4.Fine.Width(t4.A4)); err != nil {
		return nil, fmt.Errorf("cover page template: %w", err)
	}
	return p, nil
}

// Fonts returns the fonts used for cover pages.
func (p *Press) Fonts() *lettering.Fonts { return p.fonts }

func read(name string, limit int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(data)) > limit {
		err = fmt.Errorf("the file %s has more than %d bytes", name, limit)
	}
	return data, err
}

// Bind writes a cover page followed by doc, a TIFF-F file of size bytes, to out and returns
// the total page count. The cover has the resolution and width of doc's first page; doc's
// pixels are unchanged. f.Pages is ignored. Errors come from Draw, package tiff, ctx or out.
func (p *Press) Bind(ctx context.Context, doc io.ReaderAt, size int64, c *fax.Cover, f Facts, out io.Writer) (pages int, err error) {
	file, err := tiff.Open(doc, size)
	if err != nil {
		return 0, err
	}
	f.Pages = file.Len()
	page, res, err := file.Page(0)
	if err != nil {
		return 0, err
	}
	if f.NoteFirst {
		if f.note = p.fitNote(page, c, f, res); f.note != nil {
			f.Pages--
		}
	}
	w, covers, err := p.begin(c, f, res, page.Width, out)
	if err != nil {
		return 0, err
	}
	for i := file.Len() - f.Pages; i < file.Len(); i++ {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		if err := copyPage(w, file, i); err != nil {
			return 0, err
		}
	}
	return covers + f.Pages, w.Close()
}

// Alone writes a TIFF-F file that consists of the cover page to out, at A4 width, and returns the
// page count. The zero res means t4.Fine. f.Pages is ignored.
func (p *Press) Alone(c *fax.Cover, f Facts, res t4.Resolution, out io.Writer) (pages int, err error) {
	f.Pages, res = 0, cmp.Or(res, t4.Fine)
	w, pages, err := p.begin(c, f, res, res.Width(t4.A4), out)
	if err != nil {
		return 0, err
	}
	return pages, w.Close()
}

// begin starts a TIFF-F file with the cover, and returns its writer and the cover's page count.
func (p *Press) begin(c *fax.Cover, f Facts, res t4.Resolution, width int, out io.Writer) (*tiff.Writer, int, error) {
	if res.X < 1 || res.Y < 1 {
		res = t4.Fine
	}
	covers, err := p.template.Draw(p.fonts, c, f, res, width)
	if err != nil {
		return nil, 0, err
	}
	w := tiff.NewWriter(out, tiff.Options{})
	for _, b := range covers {
		if err := w.WritePage(b, res); err != nil {
			return nil, 0, err
		}
	}
	return w, len(covers), nil
}

// copyPage copies page i of file to w. It does not re-encode Group 4 data, which all converted
// documents use, because one document may be copied for 200 recipients.
func copyPage(w *tiff.Writer, file *tiff.File, i int) error {
	code, ok, err := file.Group4(i)
	if err != nil {
		return err
	}
	if width, height, res := file.Size(i); ok && res.X > 0 && res.Y > 0 {
		return w.WriteGroup4(code, width, height, res)
	}
	b, res, err := file.Page(i)
	if err != nil {
		return err
	}
	if res.X < 1 || res.Y < 1 {
		res = t4.Fine
	}
	return w.WritePage(b, res)
}
