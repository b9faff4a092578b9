package ledger

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxGivenUp is the maximum number of documents in one GiveUp.
const MaxGivenUp = 400

// givenUp is the value in inDocs of a document that no node has and whose loss has been
// reported. A new reference, which always comes with a copy of the document, clears it.
var givenUp = []byte{1}

// GiveUp marks documents as lost, for example after quorum was lost or the node with the
// only copies was removed. Lost documents do not block later node removals. Unreferenced
// documents are ignored.
type GiveUp struct {
	Documents []string   `msgpack:"h"` // hashes
	By        string     `msgpack:"b"` // the node that searched for them
	At        fax.Millis `msgpack:"t"`
}

func (c GiveUp) apply(d *delta) (*fax.Job, error) {
	if len(c.Documents) == 0 || len(c.Documents) > MaxGivenUp {
		return nil, fax.Errorf(fax.Invalid, "1 to %d documents can be marked as lost at once, not %d", MaxGivenUp, len(c.Documents))
	}
	if err := fax.CheckName("node", c.By); err != nil {
		return nil, err
	}
	n := 0
	for _, hash := range c.Documents {
		if d.has(inDocs, hash) && len(d.get(inDocs, hash)) == 0 {
			d.put(inDocs, hash, givenUp)
			n++
		}
	}
	if n > 0 {
		d.record(fax.Activity{At: c.At, Who: c.By, Node: c.By, What: "documents-given-up", Object: c.By,
			Detail: fmt.Sprintf("%d documents that no node has any more", n)})
	}
	return nil, nil
}

// GivenUp reports whether a document was marked as lost by GiveUp.
func (l *Ledger) GivenUp(hash string) (given bool, err error) {
	err = l.view(func(st state) error {
		given = len(st.get(inDocs, []byte(hash))) > 0
		return nil
	})
	return given, err
}

// RegainDocuments undoes GiveUp for documents that a node stores again, so that a second loss is
// reported too. Unreferenced documents are ignored.
type RegainDocuments struct {
	Documents []string `msgpack:"h"` // hashes
}

func (c RegainDocuments) apply(d *delta) (*fax.Job, error) {
	for _, hash := range c.Documents {
		if len(d.get(inDocs, hash)) > 0 {
			d.mark(inDocs, hash)
		}
	}
	return nil, nil
}

// ClassifyDocuments divides the referenced documents among hashes into those that are needed and those
// that were given up.
func (l *Ledger) ClassifyDocuments(hashes []string) (needed, lost []string, err error) {
	err = l.view(func(st state) error {
		for _, hash := range hashes {
			if len(st.get(inDocs, []byte(hash))) > 0 {
				lost = append(lost, hash)
			} else if st.has(inDocs, hash) {
				needed = append(needed, hash)
			}
		}
		return nil
	})
	return needed, lost, err
}
