package sending

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// A signature mark shows the sender's own signature, unless its By names a colleague. Only
// HandDraft sets By, to the caller, and saving other pages in the draft removes such marks. A
// colleague's signature is drawn only on pages for which the caller has such a draft.

// pagesDigest identifies the pages that a signature covers. documents holds hashes. Documents that
// follow an original are enclosures: they take no marks, and the signature does not cover them.
func pagesDigest(original, basis, ranges string, documents []string, marks []fax.Mark) string {
	if original != "" {
		documents = nil
	}
	marks = slices.Clone(marks)
	for i, m := range marks { // without the results of a preview
		if marks[i].Lines, marks[i].Blank = 0, false; m.Kind != fax.MarkRedact {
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
// has it on the same pages.
func checkedSignature(d, old fax.Draft) fax.Draft {
	if d.Signature = old.Signature; d.Signature != "" && draftDigest(d) == draftDigest(old) {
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
			marks[i].By, d.Signature = from.Name, image.Hash
		}
	}
	return withMarks(d, marks), nil
}

// colleagueSignature returns the image of the colleague's signature on o, whose documents are docs.
// It returns nil unless the caller has a draft in which the colleague has signed these pages, and
// the colleague still works with that signature.
func (s Sending) colleagueSignature(ctx context.Context, o fax.Order, docs []*uploads.Document) ([]byte, error) {
	var hashes []string
	for _, doc := range docs {
		hashes = append(hashes, doc.Hash)
	}
	digest := pagesDigest(o.Original, o.Basis, o.Layout.Or0().Pages, hashes, o.Marks)
	drafts, err := s.Drafts(ctx)
	i := slices.IndexFunc(drafts, func(d fax.Draft) bool { return d.Signature != "" && draftDigest(d) == digest })
	if i < 0 {
		return nil, err
	}
	if signer, _, err := s.Ledger.Account(signerOf(o.Marks)); err != nil || !s.hasSignature(signer, drafts[i].Signature) {
		return nil, nil
	}
	return s.readSignature(ctx, drafts[i].Signature)
}

// hasSignature reports whether a is enabled, and its stored signature has the given hash.
func (s Sending) hasSignature(a fax.Account, hash string) bool {
	image, err := s.Ledger.Signature(a)
	return err == nil && image.Hash == hash && !a.Disabled()
}
