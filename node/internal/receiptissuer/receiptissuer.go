// Package receiptissuer collects the evidence for a receipt, has package receipt render it, and signs it.
package receiptissuer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/desk/drawers"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/receipt"
)

// Issuer issues the receipts of one node. All exported fields are required.
type Issuer struct {
	Cluster *cluster.Cluster
	Faxes   faxstore.Store
	Style   func() Style // returns the one in force
	KeyFile string       // holds the key and certificate for standard PDF signatures; created on first use
	Log     *slog.Logger

	mu sync.Mutex // guards the file KeyFile
}

// Style is the language and time zone of a receipt.
type Style struct {
	Language string         // two-letter code; English if empty
	Zone     *time.Location // nil means local time
}

// pdfCertificateLifetime is long because PDF readers reject a signature once its certificate has expired.
const pdfCertificateLifetime = 30 * 365 * 24 * time.Hour

func (r *Issuer) pdfCertificate() (*tls.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return webcert.SelfSignedFor(r.KeyFile, r.Cluster.Name(), time.Now(), pdfCertificateLifetime)
}

// Write renders and signs the receipt of a fax.
func (r *Issuer) Write(ctx context.Context, p drawers.Paper, format string) ([]byte, error) {
	style := r.Style()
	f := receipt.Facts{
		Job:      p.Job,
		Calls:    p.Calls,
		Name:     p.Name,
		Doubt:    p.Doubt,
		Language: style.Language,
		Zone:     style.Zone,
		Cluster:  r.Cluster.ID(),
		Node:     r.Cluster.Name(),
		Made:     time.Now(),
	}
	if f.Zone == nil {
		f.Zone = time.Local
	}
	if err := r.readPages(ctx, &f); err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.Log.Warn("cannot read the fax's pages; the receipt omits them", "fax", p.Job.ID, "err", err)
	}
	s := signed.Statement{Cluster: f.Cluster, Node: f.Node, Made: fax.At(f.Made), Fax: f.Job.ID, Text: f.Text()}
	if format == fax.ReceiptText {
		return signed.Text(s, r.Cluster.Certificate())
	}
	if format == fax.ReceiptOldPDF {
		objects, tail := f.PDF(r.Faxes.Fonts)
		return signed.PDF(s, objects, tail, r.Cluster.Certificate())
	}
	cert, err := r.pdfCertificate()
	if cert == nil {
		return nil, err
	} else if err != nil {
		r.Log.Warn("cannot store the certificate for PDF signatures; the next receipt will be signed with a new certificate", "err", err)
	}
	objects, tail := f.SignablePDF(r.Faxes.Fonts)
	return signed.PAdES(s, objects, tail, r.Cluster.Certificate(), *cert)
}

// readPages adds a thumbnail of the fax's first page and the hash of each page to f. If
// f.Calls already has the hashes, it reads only the first page.
func (r *Issuer) readPages(ctx context.Context, f *receipt.Facts) error {
	if f.Job.Fax.Hash == "" {
		return errors.New("the document was not converted to pages")
	}
	d, err := r.Faxes.Open(ctx, f.Job.Fax)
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
