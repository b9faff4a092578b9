package pages

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// StoreImported stores documents as the pages of an imported fax. Fax pages keep their pixels, and
// others are converted; loss then describes any content that is missing.
func (m *Maker) StoreImported(ctx context.Context, docs []*uploads.Document, name string) (doc fax.Document, loss string, err error) {
	var done Drawn
	content, ready := io.Reader(io.NewSectionReader(docs[0], 0, docs[0].Size)), false
	if len(docs) == 1 {
		if done.Pages, ready, err = m.isFax(ctx, docs[0], docs[0].Size, fax.Layout{}); err != nil {
			return doc, "", err
		}
	}
	if !ready {
		out, err := scratch.Hidden(m.Dir, "converted-*")
		if err != nil {
			return doc, "", fmt.Errorf("cannot create a file for the converted document: %w", err)
		}
		defer out.Close()
		m.importing <- struct{}{}
		done, err = m.draw(ctx, out, docs, fax.Order{Title: name}, nil)
		<-m.importing
		if err != nil {
			return doc, "", fax.Errorf(fax.Unsupported, "cannot convert the file to fax pages: %v", err)
		}
		content = out.Reader()
	}
	doc, _, err = m.Blobs.Put(ctx, content)
	doc.Pages = done.Pages
	return doc, strings.Join(append([]string{done.Loss}, done.MoreLosses...), "; "), err
}
