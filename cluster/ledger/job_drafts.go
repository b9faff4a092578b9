package ledger

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for drafts of faxes, and for the printers that create them. Born is the creation index
// of the account.
type (
	// PutDraft creates or replaces a draft. It fails with Conflict if a fax has the draft's ID,
	// so that a late save does not bring back a draft that has been sent.
	PutDraft struct {
		Account string    `msgpack:"a"`
		Born    uint64    `msgpack:"o"`
		Draft   fax.Draft `msgpack:"f"`
		Message string    `msgpack:"m,omitempty"` // if set, sent to the account's clients
		Node    string    `msgpack:"d"`
		// Replaces is as in fax.Draft, and needs Revision6. A merge keeps both versions instead.
		Replaces fax.Millis `msgpack:"r,omitempty"`
	}
	// DropDraft deletes a draft, if it exists.
	DropDraft struct {
		Account string `msgpack:"a"`
		Born    uint64 `msgpack:"o"`
		ID      string `msgpack:"i"`
	}
	// SetPrinterSecret sets the secret in the address of an account's printer. An existing
	// secret is kept unless Replace is set.
	SetPrinterSecret struct {
		Account string     `msgpack:"a"`
		Secret  string     `msgpack:"s"`
		Replace bool       `msgpack:"r,omitempty"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
)

// printerName is the sender of a PutDraft.Message.
const printerName = "fax printer"

type draftRecord struct {
	Owner owner     `msgpack:"o"`
	Draft fax.Draft `msgpack:"f"`
}

func (r *draftRecord) key() string { return r.Owner.prefix() + r.Draft.ID }

func (r *draftRecord) documents() (all []fax.Document) {
	for _, doc := range r.Draft.Documents {
		all = append(all, doc.Document)
	}
	return all
}

func (c PutDraft) apply(d *delta) (*fax.Job, error) {
	account, err := d.account(c.Account)
	if err != nil || account.Born != c.Born {
		return nil, errNotFound("account", c.Account)
	}
	r, id := draftRecord{account.owner(), c.Draft}, c.Draft.ID
	err = checkID("draft", id)
	for _, doc := range r.documents() {
		err = cmp.Or(err, checkDocument(doc))
	}
	old, original := load[draftRecord](d, inDrafts, r.key()), c.Draft.Original
	switch {
	case err != nil:
		return nil, err
	case d.has(inJobs, id) || d.has(inJobs, fax.JobID(id, 0)):
		return nil, fax.Errorf(fax.Conflict, "the draft has already been sent")
	case old != nil && old.Draft.Handover.Is(fax.HandoverGiven), old == nil && c.Draft.Handover != nil:
		return nil, errDraftGone()
	case old != nil && c.Replaces != 0 && c.Replaces != old.Draft.Updated && !d.merging():
		return nil, ErrDraftChanged()
	case original != "" && !d.has(inReceived, original):
		return nil, errNotFound("received fax", original)
	case old == nil && len(d.keys(inDrafts, r.Owner.prefix())) >= fax.MaxDrafts:
		return nil, fax.Errorf(fax.Busy, "the account has the maximum of %d drafts; send or discard some", fax.MaxDrafts)
	}
	d.storeFaxDraft(r)
	if c.Message != "" {
		d.notify(r.Owner, fax.Event{Kind: fax.EventMessage, Node: c.Node, At: c.Draft.Updated, By: printerName, Text: clip(c.Message, fax.MaxReason)})
	}
	return nil, nil
}

// ErrDraftChanged returns the error for a save that would overwrite a version which its author has not seen.
func ErrDraftChanged() error {
	return fax.Errorf(fax.Conflict, "the draft was changed in another window")
}

func (c DropDraft) apply(d *delta) (*fax.Job, error) {
	d.discardFaxDraft(owner{Name: c.Account, Born: c.Born}.prefix() + c.ID)
	return nil, nil
}

// storeFaxDraft creates or replaces a draft.
func (d *delta) storeFaxDraft(r draftRecord) {
	if d.usesRevision10() {
		old := orZero(load[draftRecord](d, inDrafts, r.key())).Draft
		r.Draft.Created = cmp.Or(old.Created, old.Updated, r.Draft.Created, r.Draft.Updated)
	}
	d.refDocuments(r.documents(), 1)
	d.dropFaxDraft(r.key())
	d.store(inDrafts, r.key(), r)
	if r.Draft.Original != "" {
		d.mark(inAnswers, draftsPrefix(r.Draft.Original)+r.key())
	}
}

func (d *delta) dropFaxDraft(key string) {
	if r := load[draftRecord](d, inDrafts, key); r != nil {
		d.refDocuments(r.documents(), -1)
		d.delete(inDrafts, key)
		if r.Draft.Original != "" {
			d.delete(inAnswers, draftsPrefix(r.Draft.Original)+key)
		}
	}
}

// dropDraftsAndPrinter deletes the drafts, the printer secret and the signature of an account.
func (d *delta) dropDraftsAndPrinter(o owner) {
	for _, key := range d.keys(inDrafts, o.prefix()) {
		d.discardFaxDraft(key)
	}
	d.dropPrinterSecret(o.Name)
	d.dropSignature(o)
}

// Drafts returns an account's drafts, the most recently changed first.
func (l *Ledger) Drafts(a fax.Account) (drafts []fax.Draft, err error) {
	err = l.view(func(st state) error {
		return each(st, inDrafts, owner{Name: a.Name, Born: a.Born}.prefix(), func(r draftRecord) bool {
			drafts = append(drafts, r.Draft)
			return true
		})
	})
	slices.SortStableFunc(drafts, func(a, b fax.Draft) int { return cmp.Compare(b.Updated, a.Updated) })
	return drafts, err
}

// ExpiredDrafts returns the commands that delete the drafts which are older than fax.DraftLife.
func (l *Ledger) ExpiredDrafts(now fax.Millis) (drops []DropDraft, err error) {
	err = l.view(func(st state) error {
		return each(st, inDrafts, "", func(r draftRecord) bool {
			if now.Time().Sub(r.Draft.Updated.Time()) > fax.DraftLife {
				drops = append(drops, DropDraft{r.Owner.Name, r.Owner.Born, r.Draft.ID})
			}
			return true
		})
	})
	return drops, err
}

func printerOwnerKey(account string) string { return "a" + fax.Fold(account) }

// printerSecretKey hashes the secret, so that the duration of a lookup reveals nothing about it.
func printerSecretKey(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return "s" + string(sum[:])
}

func (c SetPrinterSecret) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Account)
	switch {
	case err != nil:
		return nil, err
	case r.Account.Visitor:
		return nil, errVisitor(r.Account.Name)
	case !c.Replace && d.has(inPrinters, printerOwnerKey(c.Account)):
		return nil, nil
	}
	if err := checkID("printer", c.Secret); err != nil {
		return nil, err
	}
	d.dropPrinterSecret(c.Account)
	d.store(inPrinters, printerOwnerKey(c.Account), c.Secret)
	d.store(inPrinters, printerSecretKey(c.Secret), r.Account.Name)
	d.record(fax.Activity{At: c.At, Who: r.Account.Name, Node: c.Node, What: "set-printer-address", Object: r.Account.Name})
	return nil, nil
}

func (d *delta) dropPrinterSecret(account string) {
	if secret := load[string](d, inPrinters, printerOwnerKey(account)); secret != nil {
		d.delete(inPrinters, printerSecretKey(*secret))
		d.delete(inPrinters, printerOwnerKey(account))
	}
}

// PrinterSecret returns the secret in the address of an account's printer, or NotFound.
func (l *Ledger) PrinterSecret(account string) (string, error) {
	return l.readPrinter(printerOwnerKey(account))
}

// PrinterOwner returns the name of the account whose printer has the given secret, or NotFound.
func (l *Ledger) PrinterOwner(secret string) (string, error) {
	return l.readPrinter(printerSecretKey(secret))
}

func (l *Ledger) readPrinter(key string) (value string, err error) {
	err = l.view(func(st state) error {
		value, err = readOne[string](st, inPrinters, key, "printer", "")
		return err
	})
	return value, err
}
