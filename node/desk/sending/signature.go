package sending

import (
	"bytes"
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// SetSignature makes the first page of an upload the caller's handwritten signature, and releases
// the upload. An empty uploadID removes the signature.
func (s Sending) SetSignature(ctx context.Context, uploadID string) error {
	a, err := s.Who(fax.MaySend)
	if uploadID == "" { // also after the right was withdrawn
		a, err = s.WhoFor(fax.ScopeSend, 0)
	}
	if err != nil {
		return err
	}
	c := ledger.SetSignature{Account: a.Name, Born: a.Born, By: a.By(), Node: s.Node, At: access.Now()}
	if uploadID != "" {
		if c.Image, err = s.storeSignature(ctx, a, uploadID); err != nil {
			return diskspace.Explain(s.Node, err)
		}
	}
	if _, err = s.Propose(ctx, c); err == nil && uploadID != "" {
		s.cfg.Uploads.Release(ctx, uploads.Of(s.Session(), a), uploadID)
	}
	return err
}

func (s Sending) storeSignature(ctx context.Context, a fax.Account, uploadID string) (fax.Document, error) {
	up, err := s.openUpload(ctx, a, uploadID)
	if err != nil {
		return fax.Document{}, err
	}
	defer up.Close()
	image, err := s.cfg.Pages.Signature(ctx, up)
	if err != nil {
		return fax.Document{}, err
	}
	doc, _, err := s.cfg.Pages.Blobs.Put(ctx, bytes.NewReader(image))
	return doc, err
}

// Signature returns the caller's signature as a PNG image, or NotFound. No method returns the
// signature of another account.
func (s Sending) Signature(ctx context.Context) ([]byte, error) {
	a, err := s.WhoFor(fax.ScopeSend, 0)
	if err != nil {
		return nil, err
	}
	doc, err := access.Found(ctx, s.Office, func() (fax.Document, error) { return s.Ledger.Signature(a) })
	if fax.KindOf(err) == fax.NotFound {
		return nil, errNoSignature()
	} else if err != nil {
		return nil, err
	}
	return s.readSignature(ctx, doc.Hash)
}

func errNoSignature() error {
	return fax.Errorf(fax.NotFound, "you have no signature yet; draw or upload one first")
}

func (s Sending) readSignature(ctx context.Context, hash string) ([]byte, error) {
	r, err := s.cfg.Pages.Blobs.Open(ctx, hash)
	if fax.KindOf(err) == fax.NotFound {
		return nil, fax.Errorf(fax.Unavailable, "your signature is stored on nodes that are currently unreachable; retry later")
	} else if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}
