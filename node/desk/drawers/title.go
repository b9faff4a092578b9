package drawers

import (
	"context"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// SetTitle sets the title under which everybody sees and finds a received fax. An empty title removes it.
func (d Drawers) SetTitle(ctx context.Context, id, title string) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return err
	}
	if title, err = cleanTitle(title); err != nil {
		return err
	}
	f, err := access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return sight.Of(d.Office, a).Received(id) })
	if err != nil {
		return err
	}
	c := ledger.TitleFax{Fax: f.ID, Title: title, By: a.By(), Node: d.Node, At: access.Now()}
	_, err = d.Propose(ctx, c)
	return err
}

func cleanTitle(title string) (string, error) {
	if len(title) > fax.MaxTitle || !utf8.ValidString(title) || strings.ContainsFunc(title, unicode.IsControl) {
		return "", fax.Errorf(fax.Invalid, "the title must be one line of text of at most %d bytes; choose another", fax.MaxTitle)
	}
	return strings.TrimSpace(title), nil
}
