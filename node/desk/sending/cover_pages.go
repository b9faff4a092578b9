package sending

import (
	"bytes"
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// chooseCoverPage sets o.CoverPage for a fax of the given account, if it has a cover page.
func (s Sending) chooseCoverPage(account string, o *fax.Order) error {
	if o.Cover == nil {
		return nil
	}
	pages, err := s.Ledger.CoverPages()
	if err != nil {
		return err
	}
	in, err := s.Ledger.Memberships(account)
	if err != nil {
		return err
	}
	if o.Department != "" {
		in = []fax.Membership{{Department: o.Department}}
	}
	o.CoverPage, err = fax.ChooseCoverPage(pages, naming.Composed(o.Cover.Page), in)
	return err
}

// CoverPages lists the cover pages that are stored in the cluster.
func (s Sending) CoverPages(context.Context) ([]fax.CoverPage, error) {
	if _, err := s.WhoFor(fax.ScopeSend|fax.ScopeAdmin, 0); err != nil {
		return nil, err
	}
	return s.Ledger.CoverPages()
}

// PreviewCoverPage returns a TIFF-F file with a sample of a stored cover page, or of the caller's
// default if name is empty. language is as in fax.Cover.
func (s Sending) PreviewCoverPage(ctx context.Context, name, language string) ([]byte, error) {
	a, err := s.WhoFor(fax.ScopeSend|fax.ScopeAdmin, 0)
	if err != nil {
		return nil, err
	}
	o := sampleOrder(name, language)
	if err := o.Cover.Check(); err != nil {
		return nil, err
	}
	if err := s.chooseCoverPage(a.Name, &o); err != nil {
		return nil, err
	}
	return s.drawCover(ctx, o)
}

func sampleOrder(name, language string) fax.Order {
	c := cover.Sample()
	c.Page, c.Language = name, language
	return fax.Order{ID: "sample", Number: "+1 202 555 0100", Cover: &c, CoverOnly: true}
}

func (s Sending) drawCover(ctx context.Context, o fax.Order) ([]byte, error) {
	var file bytes.Buffer
	_, err := s.cfg.Pages.Drawer.Cover(ctx, bytes.NewReader(nil), 0, o, access.Now(), &file)
	return file.Bytes(), err
}

// PutCoverPage adds or replaces a cover page. It draws a sample first, so that a faulty template
// fails now and not when a user sends a fax.
func (s Sending) PutCoverPage(ctx context.Context, p fax.CoverPage) error {
	check := func(fax.Account) (err error) {
		p.Name, p.Footer = naming.Composed(p.Name), strings.TrimSpace(strings.ReplaceAll(p.Footer, "\r\n", "\n"))
		if p.Logo, err = cover.ConvertLogo(p.Logo); err != nil {
			return err
		}
		if err := p.Check(); err != nil {
			return err
		}
		o := sampleOrder("", "")
		o.CoverPage = &p
		_, err = s.drawCover(ctx, o)
		return err
	}
	return s.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutCoverPage{Page: p, By: by, Node: s.Node, At: at}
	})
}

// DropCoverPage removes a stored cover page.
func (s Sending) DropCoverPage(ctx context.Context, name string) error {
	return s.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropCoverPage{Name: naming.Composed(name), By: by, Node: s.Node, At: at}
	})
}
