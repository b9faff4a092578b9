package node

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk"
)

// Only a node's own machine can expire the passwords. A cut-off node follows when it reconnects.
func TestPasswordsExpireAtCutOffNode(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		expire := func(from, at string) error {
			_, err := w.nodes[from].cluster.Call(testContext(t), at, MethodExpirePasswords, must(json.Marshal(desk.PasswordExpiry{}))(t))
			return err
		}
		login := func(node string) error {
			_, err := w.nodes[node].desk.Login(t.Context(), fax.Login{Account: "admin", Password: password})
			return err
		}
		if err := expire("south", "north"); fax.KindOf(err) != fax.NotAllowed {
			t.Fatalf("a request from another node: %v", err)
		}
		time.Sleep(time.Minute) // until all three vote
		w.separate("west")
		waitFor(t, "west is an island", func() bool { _, alone := w.nodes["west"].cluster.Alone(); return alone })
		if err := expire("west", "west"); fax.KindOf(err) != fax.Unavailable {
			t.Fatalf("a request at the island: %v", err)
		}
		w.succeeds(expire("north", "north"))
		if err := login("south"); fax.KindOf(err) != fax.Expired {
			t.Errorf("a login at south: %v", err)
		}
		session := w.adminVisit("west")

		w.net.Cut()
		waitFor(t, "the session at west ends", func() bool { _, err := session.Account(); return fax.KindOf(err) == fax.BadLogin })
		if err := login("west"); fax.KindOf(err) != fax.Expired {
			t.Errorf("a login at west: %v", err)
		}
	})
}
