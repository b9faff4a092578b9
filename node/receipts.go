package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/desk/drawers"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/receipt"
)

// Receipts configures the receipts that this node issues.
type Receipts struct {
	Language string         // two-letter code; English if empty
	Zone     *time.Location // nil means local time
}

type receipts struct {
	*parts
	// pdfCertificate returns the certificate for standard PDF signatures.
	pdfCertificate func() (*tls.Certificate, error)
}

// pdfCertificateLifetime is long because PDF readers reject a signature once its certificate has expired.
const pdfCertificateLifetime = 30 * 365 * 24 * time.Hour

func newReceipts(cfg Config, p *parts) receipts {
	var mu sync.Mutex
	return receipts{p, func() (*tls.Certificate, error) {
		mu.Lock()
		defer mu.Unlock()
		return webcert.SelfSignedFor(filepath.Join(cfg.Cluster.Dir, "cluster", "receipts.pem"), p.cluster.Name(), time.Now(), pdfCertificateLifetime)
	}}
}

// write renders and signs the receipt of a fax.
func (r receipts) write(ctx context.Context, p drawers.Paper, format string) ([]byte, error) {
	style := r.config().Receipts
	f := receipt.Facts{Job: p.Job, Calls: p.Calls, Name: p.Name, Doubt: p.Doubt, Language: style.Language, Zone: style.Zone,
		Cluster: r.cluster.ID(), Node: r.cluster.Name(), Made: time.Now()}
	if f.Zone == nil {
		f.Zone = time.Local
	}
	if err := r.readPages(ctx, &f); err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.log.Warn("cannot read the fax's pages; the receipt omits them", "fax", p.Job.ID, "err", err)
	}
	s := signed.Statement{Cluster: f.Cluster, Node: f.Node, Made: fax.At(f.Made), Fax: f.Job.ID, Text: f.Text()}
	if format == fax.ReceiptText {
		return signed.Text(s, r.cluster.Certificate())
	}
	if format == fax.ReceiptOldPDF {
		objects, tail := f.PDF(r.faxes.Fonts)
		return signed.PDF(s, objects, tail, r.cluster.Certificate())
	}
	cert, err := r.pdfCertificate()
	if cert == nil {
		return nil, err
	} else if err != nil {
		r.log.Warn("cannot store the certificate for PDF signatures; the next receipt will be signed with a new certificate", "err", err)
	}
	objects, tail := f.SignablePDF(r.faxes.Fonts)
	return signed.PAdES(s, objects, tail, r.cluster.Certificate(), *cert)
}

// readPages adds a thumbnail of the fax's first page and the hash of each page to f. If
// f.Calls already has the hashes, it reads only the first page.
func (r receipts) readPages(ctx context.Context, f *receipt.Facts) error {
	if f.Job.Fax.Hash == "" {
		return errors.New("the document was not converted to pages")
	}
	d, err := r.faxes.Open(ctx, f.Job.Fax)
	if err != nil {
		return err
	}
	defer d.Close()
	seen := 0
	for _, c := range f.Calls {
		seen += len(c.Pages)
	}
	for i := range d.Len() {
		if i > 0 && seen >= f.Job.Fax.Pages || ctx.Err() != nil {
			break
		}
		var page modem.Page
		if page, err = d.Page(i); err != nil {
			return fmt.Errorf("page %d: %w", i+1, err)
		}
		if i == 0 {
			f.Picture, f.Res = page.Image, page.Resolution
		}
		sum := page.Image.Sum()
		f.Sums = append(f.Sums, sum[:])
	}
	return nil
}
