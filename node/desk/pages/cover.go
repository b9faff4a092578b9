package pages

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// AddCover replaces the stored pages of job j with a copy that begins with the cover page of o.
func (m *Maker) AddCover(ctx context.Context, o fax.Order, j *fax.Job) error {
	body, err := m.Fetch(ctx, j.Fax)
	if err != nil {
		return err
	}
	defer body.Close()
	j.BodyPages = j.Fax.Pages
	return m.storeCovered(ctx, m.put, body, body.Size, o, j)
}

// ReplaceCover is like AddCover, but keeps only the last bodyPages pages of j.
func (m *Maker) ReplaceCover(ctx context.Context, o fax.Order, bodyPages int, j *fax.Job) error {
	if bodyPages == 0 {
		o.CoverOnly = true
		return m.Make(ctx, nil, o, j, nil)
	}
	src, err := m.Blobs.Open(ctx, j.Fax.Hash)
	if err != nil {
		return err
	}
	defer src.Close()
	var numbers []int
	for i := range bodyPages {
		numbers = append(numbers, j.Fax.Pages-i)
	}
	body, err := Excerpt(m.Dir, src, numbers, nil)
	if err != nil {
		return err
	}
	defer body.Close()
	return m.storeCovered(ctx, m.put, body, body.Size(), o, j)
}

// storeCovered stores the cover page of o followed by body, a TIFF-F file of size bytes, as the
// pages of job j.
func (m *Maker) storeCovered(ctx context.Context, put PutFunc, body io.ReaderAt, size int64, o fax.Order, j *fax.Job) error {
	covered, err := scratch.Create(m.Dir, "covered-*")
	if err != nil {
		return fmt.Errorf("cannot create a file for the document with its cover page: %w", err)
	}
	defer covered.Remove()
	pages, err := m.Drawer.Cover(ctx, body, size, o, j.Submitted, covered)
	if err != nil {
		return err
	}
	if j.Fax, j.Copies, err = put(ctx, covered.Reader()); err != nil {
		return fmt.Errorf("cannot store the converted document: %w", err)
	}
	j.Fax.Pages = pages
	return nil
}

// storeCoverText stores the subject and comments of c as the source document of j, a fax that is
// only a cover page. Unlike the rendered page, which shows the time, this text is the same when
// the submission is retried.
func (m *Maker) storeCoverText(ctx context.Context, c *fax.Cover, j *fax.Job) error {
	doc, err := m.putOriginal(ctx, strings.NewReader(c.Subject+"\n\n"+c.Comments+"\n"), j)
	if err != nil {
		return fmt.Errorf("cannot store the document: %w", err)
	}
	j.Source = doc
	return nil
}
