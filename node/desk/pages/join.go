package pages

import (
	"context"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// StoreJoined is like StoreExcerpt for all pages of several faxes.
func (m *Maker) StoreJoined(ctx context.Context, faxes []fax.ReceivedFax) (fax.Document, error) {
	file, err := scratch.Hidden(m.Dir, "converted-*")
	if err != nil {
		return fax.Document{}, fmt.Errorf("cannot create a file for the converted document: %w", err)
	}
	defer file.Close()
	out, total := tiff.NewWriter(file, tiff.Options{}), 0
	for _, f := range faxes {
		part, count, err := m.sendable(ctx, f, nil, nil)
		if err == nil {
			err = copyPages(out, part, part.Size(), nil, nil)
			part.Close()
		}
		if err != nil {
			return fax.Document{}, final(err)
		}
		total += count
	}
	if err := out.Close(); err != nil {
		return fax.Document{}, err
	}
	doc, _, err := m.put(ctx, file.Reader())
	doc.Pages = total
	return doc, err
}
