package send

import (
	"context"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// submit uploads the documents and submits them as one fax or, if recipients is not nil, as
// one fax per recipient.
func (a *app) submit(ctx context.Context, c *clientlib.Client, parts []document, order fax.Order, recipients []fax.Recipient) (fax.Job, error) {
	var all []clientlib.Document
	for _, d := range parts {
		r, err := d.open()
		if err != nil {
			return fax.Job{}, err
		}
		defer r.Close()
		all = append(all, clientlib.Document{Content: r, Size: d.size})
	}
	live := a.newStatusLine()
	defer live.clear()
	progress := clientlib.Progress{
		Sent: func(i int, sent int64) {
			d := parts[i]
			live.show(fmt.Sprintf("uploading %s: %d%%", d.name, sent*100/d.size))
			if sent == d.size {
				live.show(fmt.Sprintf("%s is uploaded; converting it and copying it to other nodes", d.name))
			}
		},
		Converted: func(done, of int) {
			live.show(fmt.Sprintf("converted page %d of %d", done, of))
		},
	}
	if recipients != nil {
		return c.SubmitTo(ctx, order, recipients, all, progress)
	}
	return c.SubmitAll(ctx, order, all, progress)
}
