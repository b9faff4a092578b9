package sending

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// A signature mark shows the sender's own signature, unless its By names a colleague. Only
// HandDraft sets By, to the caller, and saving other pages, recipients or cover text in the draft
// removes such marks. A colleague's signature is drawn only while the caller has such a draft.

// pagesDigest identifies the pages that a signature covers. documents holds hashes.
func pagesDigest(original, basis, ranges string, documents []string, marks []fax.Mark) string {
	marks = slices.Clone(marks)
	for i, m := range marks { // without the results of a preview
		marks[i].Lines, marks[i].Blank = 0, false
		if m.Kind != fax.MarkRedact {
			marks[i].Width = 0
		}
	}
	return idempotency.Digest(original, basis, ranges, documents, marks)
}

func draftDigest(d fax.Draft) string {
	var hashes []string
	for _, doc := range d.Documents {
		hashes = append(hashes, doc.Document.Hash)
	}
	return pagesDigest(d.Field("original"), d.Field("basis"), d.Field("only"), hashes, draftMarks(d))
}

// signedDigest identifies everything in d that a signature covers.
func signedDigest(d fax.Draft) string {
	return idempotency.Digest(draftDigest(d), addresses(d.To), d.Field("person"), d.Field("company"), d.Field("subject"), d.Field("message"))
}

// addresses returns the sorted numbers and reply tokens of recipients. Any other recipient, such as
// the name of a group, gives "": its numbers depend on who sends the fax, and when.
func addresses(recipients []fax.Recipient) (all []string) {
	for _, to := range recipients {
		if strings.HasPrefix(to.Number, extension.ReplyPrefix) {
			all = append(all, to.Number)
		} else {
			number, _ := fax.ReadNumber(to.Number)
			all = append(all, fax.Digits(number))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// draftMarks returns the marks of a draft, or nil if they are malformed. Such a draft cannot be sent.
func draftMarks(d fax.Draft) (marks []fax.Mark) {
	if json.Unmarshal([]byte(d.Field("marks")), &marks) != nil {
		return nil
	}
	return marks
}

// withMarks returns d with other marks.
func withMarks(d fax.Draft, marks []fax.Mark) fax.Draft {
	if !slices.Equal(marks, draftMarks(d)) {
		data, _ := json.Marshal(marks) // they were decoded from JSON
		d.Fields = slices.DeleteFunc(slices.Clone(d.Fields), func(f fax.DraftField) bool { return f.Name == "marks" })
		d.Fields = append(d.Fields, fax.DraftField{Name: "marks", Value: string(data)})
	}
	return d
}

// signerOf returns the colleague whose signature is among marks, or "".
func signerOf(marks []fax.Mark) string {
	if i := slices.IndexFunc(marks, func(m fax.Mark) bool { return m.By != "" }); i >= 0 {
		return marks[i].By
	}
	return ""
}

// unsigned returns marks with an empty place instead of each signature of a colleague.
func unsigned(marks []fax.Mark) []fax.Mark {
	marks = slices.Clone(marks)
	for i, m := range marks {
		if m.By != "" {
			marks[i].Kind, marks[i].By = fax.MarkSignHere, ""
		}
	}
	return marks
}

// checkedSignature returns d, the next version of old, without a colleague's signature unless old
// has it and nothing that it covers has changed.
func checkedSignature(d, old fax.Draft) fax.Draft {
	if d.Signature = old.Signature; d.Signature != "" && signedDigest(d) == signedDigest(old) {
		return d
	}
	d.Signature = ""
	return withMarks(d, unsigned(draftMarks(d)))
}

// passSignatures returns the copy of d that the account from hands to the account to.
func (s Sending) passSignatures(d fax.Draft, from, to fax.Account) (fax.Draft, error) {
	marks, signed := draftMarks(d), d.Signature
	for i, m := range marks {
		switch {
		case m.Kind != fax.MarkSignature:
		case m.By == to.Name:
			marks[i].By, d.Signature = "", ""
			if !s.hasSignature(to, signed) {
				marks[i].Kind = fax.MarkSignHere
			}
		case m.By == "":
			image, err := s.Ledger.Signature(from)
			if err != nil {
				return d, errNoSignature()
			}
			if to := addresses(d.To); len(to) == 0 || slices.Contains(to, "") {
				return d, fax.Errorf(fax.Invalid, "your signature also covers the recipients; enter their numbers before you hand the draft over")
			}
			marks[i].By, d.Signature = from.Name, image.Hash
		}
	}
	return withMarks(d, marks), nil
}

// signedDrafts returns the caller's drafts in which a colleague has signed the pages of o, whose
// documents are docs.
func (s Sending) signedDrafts(ctx context.Context, o fax.Order, docs []*uploads.Document) ([]fax.Draft, error) {
	var hashes []string
	for _, doc := range docs {
		hashes = append(hashes, doc.Hash)
	}
	digest := pagesDigest(o.Original, o.Basis, o.Layout.Or0().Pages, hashes, o.Marks)
	drafts, err := s.Drafts(ctx)
	return slices.DeleteFunc(drafts, func(d fax.Draft) bool { return d.Signature == "" || draftDigest(d) != digest }), err
}

// checkAsSigned refuses a colleague's signature on a fax that differs from the signed draft.
func (s Sending) checkAsSigned(ctx context.Context, r *request) error {
	if signerOf(r.Marks) == "" {
		return nil
	}
	to := addresses(r.written)
	if r.replyTo != "" {
		to = []string{extension.ReplyPrefix + r.replyTo}
	}
	drafts, err := s.signedDrafts(ctx, r.Order, r.documents)
	if err != nil || r.Subaddress == "" && slices.ContainsFunc(drafts, func(d fax.Draft) bool {
		return slices.Equal(to, addresses(d.To)) && (r.Cover == nil || r.Cover.Subject == d.Field("subject") && r.Cover.Comments == d.Field("message"))
	}) {
		return err
	}
	return fax.Errorf(fax.Invalid, "the fax has changed since your colleague signed it; hand it over to be signed again")
}

// colleagueSignature returns the image of the colleague's signature on o, whose documents are docs.
// It returns nil unless the caller has a draft in which the colleague has signed these pages, and
// the colleague still works with that signature.
func (s Sending) colleagueSignature(ctx context.Context, o fax.Order, docs []*uploads.Document) ([]byte, error) {
	drafts, err := s.signedDrafts(ctx, o, docs)
	if len(drafts) == 0 {
		return nil, err
	}
	if signer, _, err := s.Ledger.Account(signerOf(o.Marks)); err != nil || !s.hasSignature(signer, drafts[0].Signature) {
		return nil, nil
	}
	return s.readSignature(ctx, drafts[0].Signature)
}

// hasSignature reports whether a is enabled, and its stored signature has the given hash.
func (s Sending) hasSignature(a fax.Account, hash string) bool {
	image, err := s.Ledger.Signature(a)
	return err == nil && image.Hash == hash && !a.Disabled()
}
