package pages

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// Choose sorts page numbers and removes repeated ones. It fails unless all are between 1 and count.
func Choose(numbers []int, count int) ([]int, error) {
	numbers = slices.Compact(slices.Sorted(slices.Values(numbers)))
	if len(numbers) > 0 && (numbers[0] < 1 || numbers[len(numbers)-1] > count) {
		return nil, fax.Errorf(fax.Invalid, "the fax has only the pages 1 to %d", count)
	}
	return numbers, nil
}

// Source is a temporary copy of a TIFF file, from which any number of excerpts can be cut.
type Source struct {
	dir   string
	file  *scratch.File
	pages *tiff.File
}

// NewSource copies the TIFF file src to a temporary file in dir. The caller must close the Source.
func NewSource(dir string, src io.Reader) (*Source, error) {
	file, err := scratch.Hidden(dir, "whole-*")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary file for the fax pages: %w", err)
	}
	s := &Source{dir: dir, file: file}
	_, err = io.Copy(file, src)
	if err == nil {
		s.pages, err = tiff.Open(file, file.Size())
	}
	if err != nil {
		file.Close()
		return nil, fmt.Errorf("cannot read the fax pages: %w", err)
	}
	return s, nil
}

// Close discards the copy. Excerpts stay readable.
func (s *Source) Close() error { return s.file.Close() }

// Excerpt copies the pages with the given numbers to a temporary TIFF file, and rotates them. If
// numbers is empty, it copies all pages. The caller must close the file.
func (s *Source) Excerpt(numbers []int, rotation fax.Rotation) (*scratch.File, error) {
	part, err := scratch.Hidden(s.dir, "excerpt-*")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary file for the fax pages: %w", err)
	}
	out := tiff.NewWriter(part, tiff.Options{})
	if err := cmp.Or(writePages(out, s.pages, numbers, rotation), out.Close()); err != nil {
		part.Close()
		return nil, err
	}
	return part, nil
}

// Excerpt cuts a single excerpt from the TIFF file src; see Source.Excerpt.
func Excerpt(dir string, src io.Reader, numbers []int, rotation fax.Rotation) (*scratch.File, error) {
	whole, err := NewSource(dir, src)
	if err != nil {
		return nil, err
	}
	defer whole.Close()
	return whole.Excerpt(numbers, rotation)
}

func copyPages(out *tiff.Writer, from io.ReaderAt, size int64, numbers []int, rotation fax.Rotation) error {
	in, err := tiff.Open(from, size)
	if err != nil {
		return err
	}
	return writePages(out, in, numbers, rotation)
}

func writePages(out *tiff.Writer, in *tiff.File, numbers []int, rotation fax.Rotation) error {
	for n := 1; n <= in.Len(); n++ {
		if len(numbers) > 0 && !slices.Contains(numbers, n) {
			continue
		}
		b, res, err := in.RotatedPage(n-1, rotation.Of(n))
		if err == nil {
			err = out.WritePage(b, res)
		}
		if err != nil {
			return fmt.Errorf("cannot copy page %d: %w", n, err)
		}
	}
	return nil
}

// StoreExcerpt stores the given pages of the fax f, with their saved rotation, as a document that
// can be sent. A page rotated by 90 or 270 degrees is scaled down to the width of a fax.
func (m *Maker) StoreExcerpt(ctx context.Context, f fax.ReceivedFax, numbers []int) (fax.Document, error) {
	out, count, err := m.sendable(ctx, f, nil, numbers)
	if err != nil {
		return fax.Document{}, err
	}
	defer out.Close()
	doc, _, err := m.put(ctx, out.Reader())
	doc.Pages = count
	return doc, err
}

// Headed adds the header lines and the answer code to a fax that was delivered without a call.
type Headed = func(context.Context, fax.Document, fax.PageHeader) (fax.Document, io.ReadCloser, error)

// openFax opens the pages of f. headed may be nil.
func (m *Maker) openFax(ctx context.Context, f fax.ReceivedFax, headed Headed) (src io.ReadCloser, err error) {
	if f.Header != nil && headed != nil {
		_, src, err = headed(ctx, f.Fax, *f.Header)
	} else {
		src, err = m.Blobs.Open(ctx, f.Fax.Hash)
	}
	if fax.KindOf(err) == fax.NotFound {
		err = fax.Errorf(fax.Unavailable, "the pages of fax %s are stored on nodes that are currently unreachable; retry later", f.ID)
	}
	return src, err
}

// sendable converts the given pages of f, and returns them and their number. The caller must close the file.
func (m *Maker) sendable(ctx context.Context, f fax.ReceivedFax, headed Headed, numbers []int) (*scratch.File, int, error) {
	src, err := m.openFax(ctx, f, headed)
	if err != nil {
		return nil, 0, err
	}
	defer src.Close()
	part, err := Excerpt(m.Dir, src, numbers, f.Rotation)
	if err != nil {
		return nil, 0, err
	}
	defer part.Close()
	out, err := scratch.Hidden(m.Dir, "converted-*")
	if err != nil {
		return nil, 0, fmt.Errorf("cannot create a file for the converted document: %w", err)
	}
	drawn, err := m.drawOriginals(ctx, out, []Original{{Content: part, Size: part.Size(), Name: f.ID}}, fax.Layout{Turn: "none"}, nil)
	if err != nil {
		out.Close()
		return nil, 0, err
	}
	return out, drawn.Pages, nil
}
