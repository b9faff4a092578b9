package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var importFax = unary(wire.AskImportFax, func(ctx context.Context, v fullVisit, q *wire.ImportFax) (a wire.Imported, err error) {
	a.ID, a.Outcome, err = v.ImportFax(ctx, q.Fax, q.Uploads)
	return a, err
})

var importCommands = []entry{{wire.AskImportFax.Name, command{run: importFax.run, slow: true}}}
