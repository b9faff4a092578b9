package drawers

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Paper holds the data for the receipt of a fax. It is unrelated to tokens.Receipt, a login
// proof.
type Paper struct {
	Job   fax.Job
	Calls []fax.Proof
	Name  string // the sender's name as on cover pages, or ""
	// Doubt is set if a node may have sent the fax, although it is not recorded as sent.
	Doubt bool
}

// ReceiptMaker creates a signed receipt in the given format.
type ReceiptMaker func(ctx context.Context, p Paper, form string) ([]byte, error)

// Receipt returns the signed receipt of a finished job in the given format. The caller must be
// allowed to see the job.
func (d Drawers) Receipt(ctx context.Context, id, format string) (doc fax.Document, file io.ReadCloser, err error) {
	a, err := d.WhoFor(fax.ScopeView|fax.ScopeSend, 0)
	if err != nil {
		return doc, nil, err
	}
	j, err := access.Found(ctx, d.Office, func() (fax.Job, error) { return sight.Of(d.Office, a).Job(id) })
	if err == nil && a.Key != "" && !a.Scopes.Has(fax.ScopeView) && !fax.Names([]string{a.Name}, j.Owner) {
		return doc, nil, access.ErrScope(a, fax.ScopeView) // without this scope a script sees only its account's own faxes
	}
	if fax.KindOf(err) == fax.NotFound && err != nil {
		if _, other := sight.Of(d.Office, a).Received(id); other == nil {
			return doc, nil, fax.Errorf(fax.Unsupported, "fax %.80s is a received fax; only sent faxes have receipts", id)
		}
	}
	if err != nil {
		return doc, nil, err
	}
	if j.Imported != "" {
		return doc, nil, fax.Errorf(fax.Unsupported, "fax %s was imported from another fax server and has no receipt", j.ID)
	}
	if j.Tally != nil {
		return doc, nil, fax.Errorf(fax.Conflict, "order %s has a separate fax and receipt for each number; list them with: faxmesh status %s", j.ID, j.ID)
	}
	if !j.State.Ended() {
		return doc, nil, fax.Errorf(fax.Conflict, "fax %s is %s; its receipt is available once it is sent or has failed", j.ID, j.State)
	}
	if d.cfg.Receipt == nil {
		return doc, nil, errors.New("receipts are not configured on this node")
	}
	p := Paper{Job: j}
	if p.Calls, err = d.Ledger.Proofs(j.ID); err != nil {
		return doc, nil, err
	}
	senders, err := d.Ledger.PossibleSenders(j.ID)
	if err != nil {
		return doc, nil, err
	}
	p.Doubt = len(senders) > 0
	if owner, _, err := d.Ledger.Account(j.Owner); err == nil {
		p.Name = d.cfg.Books.Sender(owner)
	}
	paper, err := d.cfg.Receipt(ctx, p, format)
	if err != nil {
		return doc, nil, fmt.Errorf("cannot write the receipt of fax %s: %w", j.ID, err)
	}
	if err := d.Disclose(a, disclosure.Receipt, j.ID); err != nil {
		return doc, nil, err
	}
	sum := sha256.Sum256(paper)
	return fax.Document{Hash: hex.EncodeToString(sum[:]), Size: int64(len(paper))}, io.NopCloser(bytes.NewReader(paper)), nil
}
