package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Beside an older node, a fax that requests a notification is sent with a note, and no domain can be mapped.
func TestProgramMailBesideOlderNode(t *testing.T) {
	for knows, supported := range map[int]bool{ledger.Newest: true, ledger.Revision4: false} {
		d, w := setUp(t)
		w.must(ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("a", 64), Knows: knows}})
		s := login(t, d, "admin")
		j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "a", Number: "123", Upload: upload(t, d, s, "PAGE"), DSN: &fax.DSN{To: "sap@example.com"}})
		stored, _ := d.office.Ledger.DSN("a")
		if noted := strings.Contains(strings.Join(j.Notes, " "), "no delivery notification"); err != nil || (stored != nil) != supported || noted == supported {
			t.Errorf("beside level %d: request %v, notes %q, %v", knows, stored, j.Notes, err)
		}
		err = d.VisitOf(s).PutMailAccount(t.Context(), fax.MailAccount{Account: "clerk", Address: "a@example.com", Senders: []string{"*@example.com"}})
		if (err == nil) != supported {
			t.Errorf("beside level %d, mapping a domain returns %v", knows, err)
		}
	}
}
