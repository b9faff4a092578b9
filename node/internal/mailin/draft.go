package mailin

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxWarning leaves room for the remedy in an SMTP reply.
const maxWarning = 340

// leaveDraft saves a refused mail as a draft, which its sender can correct or consent to. It returns
// the refusal with that remedy.
func (g *Gateway) leaveDraft(ctx context.Context, from Sender, d fax.Draft, documents []document, refusal error) error {
	err := g.checkRate(from.Settings.Account, 1, time.Now()) // a draft takes as much space as a fax
	if err == nil {
		err = saveDraft(ctx, from, d, documents)
	}
	if err != nil {
		g.Log.Warn("cannot save a refused mail as a draft", "account", from.Settings.Account, "err", err)
		return refusal
	}
	g.count(from.Settings.Account, time.Now())
	remedy := "the mail is saved under Drafts in the web client"
	if fax.NeedsConsent(refusal) {
		remedy = "to send it anyway, open it under Drafts in the web client"
	}
	return fax.Errorf(fax.KindOf(refusal), "%s; %s", strings.TrimSuffix(oneLine(refusal.Error(), maxWarning), "."), remedy)
}

// draftOf returns a draft of the mail to the given recipients, of which there may be none, and its
// documents. The form has one cover option, one company and no subaddress. Recipients that it cannot
// express are named in the draft's note instead.
func (c *content) draftOf(to []recipient, subject string, account fax.MailAccount, refusal error) (d fax.Draft, _ []document) {
	var first recipient
	if len(to) > 0 {
		first = to[0]
	}
	cover, documents := c.arrange(first, subject, account)
	var omitted []string
	for _, r := range to {
		own, _ := c.arrange(r, subject, account)
		if number := cmp.Or(r.number, r.entry); r.subaddress != "" || !shareForm(own, cover) {
			omitted = append(omitted, fax.RedactNumber(number))
		} else {
			d.To = append(d.To, fax.Recipient{Number: number, Name: oneLine(cmp.Or(c.codes["TONAME"], r.name), fax.MaxCoverText)})
		}
	}
	if d.Note = oneLine(refusal.Error(), fax.MaxReason); len(omitted) > 0 {
		d.Note = oneLine(fmt.Sprintf("%s; a draft cannot hold the subaddress or cover page for %s", oneLine(d.Note, maxWarning), strings.Join(omitted, ", ")), fax.MaxReason)
	}
	if len(c.codes) > 0 {
		d.Note = oneLine(d.Note+"; a draft does not keep the labels, time and other options of the mail's codes", fax.MaxReason)
	}
	set := func(name, value string) { d.Fields = append(d.Fields, fax.DraftField{Name: name, Value: value}) }
	set("subject", oneLine(subject, fax.MaxCoverText))
	if cover != nil {
		set("cover", "on")
		set("message", cover.Comments)
	}
	if cover != nil && cover.ToCompany != "" { // the form then ignores the names of its recipients
		set("person", cover.ToName)
		set("company", cover.ToCompany)
	}
	return d, documents
}

// shareForm reports whether one form can make both cover pages, either of which may be nil.
func shareForm(a, b *fax.Cover) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.ToCompany == b.ToCompany && (a.ToCompany == "" || a.ToName == b.ToName)
}

func saveDraft(ctx context.Context, from Sender, d fax.Draft, documents []document) error {
	for _, doc := range documents {
		id, err := from.Store(ctx, doc.content)
		defer from.Discard(id)
		if err != nil {
			return err
		}
		d.Documents = append(d.Documents, fax.DraftDocument{Upload: id, Name: doc.name})
	}
	return from.SaveDraft(ctx, d)
}
