package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DocumentUse describes a record's reference to a document.
type DocumentUse struct {
	Hash string `json:"document"`
	// Kind is the kind of record: "received", "outgoing", "draft", "signature" or "activity".
	Kind string `json:"kind"`
	// ID is the ID of a fax or draft, or a range of activity entries such as "1-5000".
	ID string `json:"id,omitempty"`
	// Part is the document's role: "pages", "original", "text", "image" or "entries".
	Part    string     `json:"part"`
	Account string     `json:"account,omitempty"`
	Number  string     `json:"number,omitempty"` // of the other party
	At      fax.Millis `json:"at,omitempty"`
	Node    string     `json:"-"` // that accepted or received the fax; "" for other records
}

// of returns a use like u for each of the documents.
func (u DocumentUse) of(part string, documents ...fax.Document) (uses []DocumentUse) {
	for _, doc := range documents {
		if doc.Hash != "" {
			u.Hash, u.Part = doc.Hash, part
			uses = append(uses, u)
		}
	}
	return uses
}

// documentUsers lists the records for which refDocuments is called.
var documentUsers = []struct {
	in     bucket
	prefix string
	uses   func(key string, value []byte) ([]DocumentUse, error)
}{
	{inReceived, "", usesOf(func(_ string, f receivedRecord) []DocumentUse {
		u := DocumentUse{Kind: "received", ID: f.ID, Number: sender(f.ReceivedFax), At: f.At, Node: f.Node}
		return append(u.of("pages", f.Fax), u.of("text", withReading(nil, f.Reading)...)...)
	})},
	{inJobs, "", usesOf(func(_ string, j jobRecord) []DocumentUse {
		u := DocumentUse{Kind: "outgoing", ID: j.ID, Account: j.Owner, Number: j.Number, At: j.Submitted, Node: j.Home}
		uses := append(u.of("pages", j.Fax), u.of("original", j.Sources()...)...)
		return append(uses, u.of("text", withReading(nil, j.Reading)...)...)
	})},
	{inDrafts, "", usesOf(func(_ string, r draftRecord) []DocumentUse {
		return DocumentUse{Kind: "draft", ID: r.Draft.ID, Account: r.Owner.Name, At: r.Draft.Updated}.of("original", r.documents()...)
	})},
	{inSignatures, "", usesOf(func(key string, image fax.Document) []DocumentUse {
		account, _, _ := strings.Cut(key, "\x00")
		return DocumentUse{Kind: "signature", Account: account}.of("image", image)
	})},
	{inSegments, segmentByLast, usesOf(func(_ string, s Segment) []DocumentUse {
		return DocumentUse{Kind: "activity", ID: fmt.Sprintf("%d-%d", s.First, s.Last), At: s.Earliest}.of("entries", s.Document)
	})},
}

func usesOf[R any](uses func(key string, record R) []DocumentUse) func(string, []byte) ([]DocumentUse, error) {
	return func(key string, value []byte) ([]DocumentUse, error) {
		var record R
		if err := unmarshal(value, &record); err != nil {
			return nil, err
		}
		return uses(key, record), nil
	}
}

// DocumentUses returns the references to documents in the next batch of records, which may have
// none. The first cursor is nil, and so is the one after the last batch.
func (l *Ledger) DocumentUses(cursor []byte) (uses []DocumentUse, next []byte, err error) {
	kind, from := 0, "" // a cursor is an index into documentUsers, followed by a key
	if len(cursor) > 0 {
		kind, from = int(cursor[0]), string(cursor[1:])
	}
	if kind >= len(documentUsers) {
		return nil, nil, nil
	}
	user, next := documentUsers[kind], []byte{byte(kind + 1)}
	err = l.view(func(st state) error {
		c, records := st.cursor(user.in), 0
		for k, v := c.Seek([]byte(max(from, user.prefix))); k != nil && hasPrefix(k, user.prefix); k, v = c.Next() {
			if records++; records > iterateBatch {
				next = append([]byte{byte(kind)}, k...)
				break
			}
			found, err := user.uses(string(k), v)
			if err != nil {
				return damaged(user.in, string(k), err)
			}
			uses = append(uses, found...)
		}
		return nil
	})
	return uses, next, err
}
