package sending

import (
	"context"
	"crypto/rand"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// Drafts returns the caller's drafts, the most recently changed first. It omits those that are with a
// colleague.
func (s Sending) Drafts(context.Context) ([]fax.Draft, error) {
	all, err := s.allDrafts()
	return slices.DeleteFunc(all, func(d fax.Draft) bool { return d.Handover.Is(fax.HandoverGiven) }), err
}

// Draft returns one of the caller's drafts, or NotFound.
func (s Sending) Draft(ctx context.Context, id string) (fax.Draft, error) {
	return access.Found(ctx, s.Office, func() (fax.Draft, error) {
		all, err := s.Drafts(ctx)
		if err != nil {
			return fax.Draft{}, err
		}
		if i := slices.IndexFunc(all, func(d fax.Draft) bool { return d.ID == id }); i >= 0 {
			return all[i], nil
		}
		return fax.Draft{}, errNoDraft()
	})
}

func errNoDraft() error {
	return fax.Errorf(fax.NotFound, "the draft has been sent, discarded, handed over or taken back")
}

func errTooManyInDraft() error {
	return fax.Errorf(fax.TooLarge, "a draft can have at most %d documents and %d recipients", fax.MaxDocuments, fax.MaxRecipients)
}

func errDraftTooLarge() error {
	return fax.Errorf(fax.TooLarge, "the draft has more than %d KiB of text; shorten the message", ledger.MaxCommand>>10)
}

// SaveDraft creates or replaces one of the caller's drafts. Each document must be a finished upload or
// belong to one of the caller's drafts. SaveDraft returns when the draft is as durable as a fax.
//
// A change to the pages, recipients or cover text removes a colleague's signature. If d.Handover is
// not nil, the draft must still exist, so that a late save does not bring back one that its giver
// has taken back.
func (s Sending) SaveDraft(ctx context.Context, d fax.Draft) error {
	return s.saveDraft(ctx, s.cfg.Pages.Blobs.Put, d, "")
}

// AutosaveDraft is like SaveDraft for a form that a person is filling in. It does not wait for the
// documents to cross a thin link.
func (s Sending) AutosaveDraft(ctx context.Context, d fax.Draft) error {
	return s.saveDraft(ctx, s.cfg.Pages.PutSoon, d, "")
}

// saveDraft is like SaveDraft, and also sends message, if set, to the caller's clients.
func (s Sending) saveDraft(ctx context.Context, put pages.PutFunc, d fax.Draft, message string) error {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return err
	}
	if len(d.Documents) > fax.MaxDocuments || len(d.To) > fax.MaxRecipients {
		return errTooManyInDraft()
	}
	d.Documents, d.Preparers = slices.Clone(d.Documents), nil
	for i := range d.Documents {
		doc := &d.Documents[i]
		if doc.Document, err = s.storeUpload(ctx, put, a, doc.Upload); err != nil {
			return diskspace.Explain(s.Node, err)
		}
	}
	return s.putDraft(ctx, a, d, message)
}

// putDraft commits a draft whose documents are in the store. It may modify d.Documents.
func (s Sending) putDraft(ctx context.Context, a fax.Account, d fax.Draft, message string) error {
	for i := range d.Documents {
		d.Documents[i].Name = naming.Clip(strings.ToValidUTF8(d.Documents[i].Name, "?"), fax.MaxTitle)
	}
	drafts, err := s.storedDrafts(a)
	if err != nil {
		return err
	}
	var old fax.Draft
	if i := slices.IndexFunc(drafts, func(other fax.Draft) bool { return other.ID == d.ID }); i >= 0 {
		if old = drafts[i]; d.Replaces != 0 && d.Replaces != old.Updated {
			return ledger.ErrDraftChanged()
		}
		d.Preparers = old.Preparers
	} else if d.Handover != nil {
		return errNoDraft()
	}
	d, err = s.linkContacts(ctx, a, checkedSignature(d, old), old)
	if err != nil {
		return err
	}
	d.Updated, d.Handover, d.Original = max(access.Now(), old.Updated+1), old.Handover, ""
	if id := d.Field("original"); id != "" {
		if f, _, _ := sight.Of(s.Office, a).Lookup(id); f != nil { // sending reports a missing fax
			d.Original = f.ID
		}
	}
	c := ledger.PutDraft{Account: a.Name, Born: a.Born, Draft: d, Replaces: d.Replaces, Message: message, Node: s.Node}
	if _, err := ledger.Encode(c); err != nil {
		return errDraftTooLarge()
	}
	_, err = s.Propose(ctx, c)
	return err
}

// storeUpload puts an upload into the document store, unless a draft of account a already has it.
func (s Sending) storeUpload(ctx context.Context, put pages.PutFunc, a fax.Account, uploadID string) (fax.Document, error) {
	if doc, found, err := s.draftDocument(a, uploadID); found || err != nil {
		return doc, err
	}
	up, err := s.openUpload(ctx, a, uploadID)
	if err != nil {
		return fax.Document{}, err
	}
	defer up.Close()
	doc, _, err := put(ctx, io.NewSectionReader(up, 0, up.Size))
	if err == nil && doc.Hash != up.Hash {
		err = fax.Errorf(fax.Invalid, "the document was corrupted on the disk of node %s; upload it again", s.Node)
	}
	return doc, err
}

// draftDocument searches the drafts of account a for the document that was uploaded as uploadID.
func (s Sending) draftDocument(a fax.Account, uploadID string) (_ fax.Document, found bool, err error) {
	drafts, err := s.Ledger.Drafts(a)
	for _, d := range drafts {
		for _, doc := range d.Documents {
			if doc.Upload == uploadID {
				return doc.Document, true, nil
			}
		}
	}
	return fax.Document{}, false, err
}

// openUpload opens a finished upload, or else its copy in a draft of account a.
func (s Sending) openUpload(ctx context.Context, a fax.Account, id string) (*uploads.Document, error) {
	up, errUpload := s.cfg.Uploads.Fetch(ctx, uploads.Of(s.Session(), a), id)
	if fax.KindOf(errUpload) != fax.NotFound {
		return up, errUpload
	}
	switch doc, found, err := s.draftDocument(a, id); {
	case err != nil:
		return nil, err
	case found:
		return s.cfg.Pages.Fetch(ctx, doc)
	}
	return nil, errUpload
}

// DiscardDraft deletes one of the caller's drafts. It does nothing if this node has no such draft.
func (s Sending) DiscardDraft(ctx context.Context, id string) error {
	a, err := s.WhoFor(fax.ScopeSend, 0)
	if err != nil {
		return err
	}
	all, err := s.Ledger.Drafts(a)
	if err == nil && slices.ContainsFunc(all, func(d fax.Draft) bool { return d.ID == id }) {
		_, err = s.Propose(ctx, ledger.DropDraft{Account: a.Name, Born: a.Born, ID: id})
	}
	return err
}

// PrinterSecret returns the secret in the address of the caller's printer. It creates a secret if
// there is none, or if replace is set, which makes the old address invalid.
func (s Sending) PrinterSecret(ctx context.Context, replace bool) (string, error) {
	a, err := s.WhoFor(access.NoScope, fax.MaySend)
	if err != nil {
		return "", err
	}
	if secret, err := s.Ledger.PrinterSecret(a.Name); err == nil && !replace {
		return secret, nil
	}
	c := ledger.SetPrinterSecret{Account: a.Name, Secret: strings.ToLower(rand.Text()), Replace: replace, Node: s.Node, At: access.Now()}
	if _, err := s.Propose(ctx, c); err != nil {
		return "", err
	}
	return s.Ledger.PrinterSecret(a.Name)
}
