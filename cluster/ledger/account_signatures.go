package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// SetSignature sets the image of an account's handwritten signature, or removes it if Image is
// zero. Born is the creation index of the account.
type SetSignature struct {
	Account string       `msgpack:"a"`
	Born    uint64       `msgpack:"o"`
	Image   fax.Document `msgpack:"i"`
	By      string       `msgpack:"b"`
	Node    string       `msgpack:"d"`
	At      fax.Millis   `msgpack:"t"`
}

func (c SetSignature) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Account)
	switch {
	case err != nil || r.Born != c.Born:
		return nil, errNotFound("account", c.Account)
	case r.Account.Visitor:
		return nil, errVisitor(r.Account.Name)
	case c.Image == fax.Document{}:
		d.removeSignature(r.owner(), c.By, c.Node, c.At)
		return nil, nil
	}
	if err := checkDocument(c.Image); err != nil {
		return nil, err
	}
	d.refDocuments([]fax.Document{c.Image}, 1)
	d.dropSignature(r.owner())
	d.store(inSignatures, r.owner().prefix(), c.Image)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-signature", Object: r.Account.Name})
	return nil, nil
}

// dropSignature deletes the signature of an account, and reports whether it had one.
func (d *delta) dropSignature(o owner) bool {
	image := load[fax.Document](d, inSignatures, o.prefix())
	if image != nil {
		d.refDocuments([]fax.Document{*image}, -1)
		d.delete(inSignatures, o.prefix())
	}
	return image != nil
}

// removeSignature is dropSignature with an entry in the activity record. Commands that can give
// another person access to an account call it, so that this person cannot sign.
func (d *delta) removeSignature(o owner, by, node string, at fax.Millis) {
	if d.dropSignature(o) {
		d.record(fax.Activity{At: at, Who: who(by, node), Node: node, What: "remove-signature", Object: o.Name})
	}
}

// Signature returns the image of an account's signature, or NotFound.
func (l *Ledger) Signature(a fax.Account) (image fax.Document, err error) {
	err = l.view(func(st state) error {
		image, err = readOne[fax.Document](st, inSignatures, owner{Name: a.Name, Born: a.Born}.prefix(), "signature", a.Name)
		return err
	})
	return image, err
}

// recordMarks adds the original of the new job j, and its use of a signature, to the activity record.
func (d *delta) recordMarks(j *jobRecord, by string) {
	entry := fax.Activity{At: j.Submitted, Who: who(by, j.Owner), Node: j.Home}
	if j.Original != "" {
		entry.What, entry.Object, entry.Detail = "mark", j.Original, j.ID
		entry.Values = &fax.ActivityValues{Copy: j.ID}
		d.record(entry)
	}
	if j.Signed {
		entry.What, entry.Object, entry.Detail, entry.Values = "sign", j.ID, "", nil
		if j.Request != nil && j.Request.Signer != "" {
			entry.Who = j.Request.Signer
		}
		d.record(entry)
	}
}

// marked reports whether c has a field that came with marks.
func (c Submit) marked() bool {
	return c.Job.Original != "" || c.Job.Signed || c.Request != nil && len(c.Request.Hashes) > 0
}
