package gateways

import (
	"bytes"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
)

// showFirstPage adds a page to m, the mail about a sent fax, if its account wants that. The outcome
// matters more than the page, so the mail does not wait for a page that is out of reach.
func (s *Mailer) showFirstPage(ctx context.Context, a delivery.Attempt, m *mailout.Message) {
	account, _, err := s.Cluster.Ledger().Account(a.Event.Event.Account)
	if err != nil || !s.wantsFirstPage(account) {
		return
	}
	linkOnly, err := s.isLinkOnly(a)
	if err != nil || linkOnly {
		return
	}
	page, err := s.firstPage(ctx, account, a.Event.Event.Fax)
	if err == nil {
		err = a.Disclose()
	}
	if err != nil {
		s.Log.Warn("the mail about a sent fax lacks its first page", "fax", a.Event.Event.Fax, "err", err)
		m.Text += "\nThe first page could not be attached.\n"
		return
	}
	m.File, m.FileName = page, "first-page.png"
}

func (s *Mailer) wantsFirstPage(a fax.Account) bool {
	profiles := books.New(s.office(), nil)
	profiles.Fill(s.Cluster.Roaming())
	p, err := profiles.ProfileOf(a)
	return err == nil && p.On("notify.first-page")
}

// firstPage returns the first page after the cover page as a PNG image, if the account may still see the fax.
func (s *Mailer) firstPage(ctx context.Context, a fax.Account, id string) ([]byte, error) {
	if _, err := sight.Of(s.office(), a).Job(id); err != nil {
		return nil, err
	}
	j, _, err := s.Cluster.Ledger().JobForMail(id)
	if err != nil {
		return nil, err
	}
	file, err := s.Faxes.Open(ctx, j.Fax)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	index := 0
	if cover, _ := s.Cluster.Ledger().JobCover(j.ID); cover != nil && cover.Body > 0 { // otherwise the cover page is shown
		index = file.Len() - cover.Body
	}
	page, err := file.Page(index)
	if err != nil {
		return nil, err
	}
	var image bytes.Buffer
	err = imaging.PNG(&image, page.Image, page.Resolution, 0)
	return image.Bytes(), err
}
