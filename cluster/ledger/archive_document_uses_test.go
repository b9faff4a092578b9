package ledger

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Every referenced document is listed with its record, once, across batches.
func TestDocumentUses(t *testing.T) {
	l, want := fresh(t), map[string]string{}
	document := func(use string) fax.Document {
		hash := fmt.Sprintf("%064x", len(want))
		want[hash] = use
		return fax.Document{Hash: hash, Size: 1, Pages: 1}
	}
	for i := range iterateBatch + 1 {
		id := fmt.Sprint("fax", i)
		must(t, l, Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Fax: document("received " + id)}})
	}
	must(t, l, account("signer", fax.Individual))
	signer, _, err := l.Account("signer")
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, SetSignature{Account: "signer", Born: signer.Born, Image: document("signature " + fax.Fold("signer"))})
	draft := fax.Draft{ID: "letter", Documents: []fax.DraftDocument{{Document: document("draft lettersigner")}}}
	must(t, l, PutDraft{Account: "signer", Born: signer.Born, Draft: draft})

	got := map[string]string{}
	for cursor, more := []byte(nil), true; more; more = cursor != nil {
		var uses []DocumentUse
		if uses, cursor, err = l.DocumentUses(cursor); err != nil {
			t.Fatal(err)
		}
		for _, u := range uses {
			got[u.Hash] += u.Kind + " " + u.ID + u.Account
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("the uses are %q", slices.Sorted(maps.Values(got)))
	}
}
