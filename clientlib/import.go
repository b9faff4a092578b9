package clientlib

import (
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// ImportFax stores a fax from the archive of another server, with the documents as its pages, and
// returns its ID. Nothing is dialled, routed or announced, and repeating a call is harmless.
// Without documents, ImportFax only reports what would happen.
func (c *Client) ImportFax(ctx context.Context, m fax.Import, documents ...*io.SectionReader) (id string, outcome fax.ImportOutcome, err error) {
	var answer wire.Imported
	attempt := func(cn *conn) error {
		q := wire.ImportFax{Fax: m}
		for _, d := range documents {
			upload, err := cn.upload(ctx, &source{r: io.NewSectionReader(d, 0, d.Size()), size: d.Size()}, "", func(int64) {})
			if err != nil {
				return err
			}
			q.Uploads = append(q.Uploads, upload)
		}
		return cn.ask(ctx, wire.AskImportFax.Name, &q, &answer)
	}
	for range 1 + maxRetries {
		if err = c.do(ctx, retryable, attempt); fax.KindOf(err) != fax.NotFound { // concurrent uploads can evict one
			break
		}
	}
	return answer.ID, answer.Outcome, err
}
