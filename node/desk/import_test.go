package desk

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func previewImport(ctx context.Context, v *Visit) error {
	_, _, err := v.ImportFax(ctx, fax.Import{Key: "1", Origin: "1", Drawer: fax.Received, At: 1}, nil)
	return err
}
