package node

import (
	"bytes"
	"encoding/hex"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/header"
)

// An incomplete fax that is forwarded to a number of the cluster, and forwarded again
// from the job, warns the sender and arrives marked.
func TestForwardIncompleteFax(t *testing.T) {
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) { c.Inside = true }}, func(t *testing.T, w *testCluster) {
		admin, cluster := w.login("north", "admin"), w.nodes["north"].Cluster()
		waitFor(t, "all nodes have announced their numbers", func() bool {
			all, err := cluster.Ledger().Offices()
			return err == nil && len(all) == len(names)
		})
		source := send(t, admin, "0201", 2)
		until(t, admin, source.ID, fax.EventSent)
		const reason = "Page 2 was interrupted and may be partial."
		must(cluster.Propose(testContext(t), ledger.Receive{Fax: fax.ReceivedFax{ID: "broken", Node: "north", Line: "line1", At: 5, Fax: source.Fax, Status: 18, Reason: reason}}))(t)
		id := "broken"
		for _, number := range []string{"0202", "0301"} {
			j := must(admin.Resend(testContext(t), id, fax.Order{ID: "to" + number, Number: number, Confirm: []string{number}}))(t)
			if !strings.Contains(strings.Join(j.Notes, " "), reason) {
				t.Errorf("notes of the fax to %s: %q", number, j.Notes)
			}
			until(t, admin, j.ID, fax.EventSent)
			inbox := must(admin.Inbox(testContext(t), 0))(t)
			at := slices.IndexFunc(inbox, func(f fax.ReceivedFax) bool { return f.SentAs == j.ID })
			if at < 0 {
				t.Fatalf("nothing arrived at %s", number)
			}
			if in := inbox[at]; in.Condition() != "incomplete" || !strings.Contains(in.Warning(), reason) {
				t.Errorf("received at %s: %+v", number, in)
			}
			id = j.ID
		}
		must(0, admin.AddAccount(testContext(t), "doctor", "quiet otter 4711", fax.Individual))(t)
		j := must(admin.Resend(testContext(t), id, fax.Order{ID: "copy", Colleague: "doctor"}))(t)
		until(t, admin, j.ID, fax.EventSent)
		all := must(admin.Received(testContext(t), fax.InboxFilter{}))(t)
		if !slices.ContainsFunc(all, func(f fax.ReceivedFax) bool { return f.SentAs == j.ID && f.Condition() == "incomplete" }) {
			t.Errorf("the colleague's copy is not marked: %+v", all)
		}
	})
}

// The pages of an incomplete fax carry a warning after a call, and in a folder's TIFF file.
func TestIncompleteFaxWarnsOnItsPages(t *testing.T) {
	share := t.TempDir()
	as := testCluster{alter: func(_ string, c *Config) { c.OutFolders = []delivery.Folder{{Name: "records", Dir: share, TIFF: true}} }}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admin, cluster := w.login("north", "admin"), w.nodes["north"].Cluster()
		source := send(t, admin, "0201", 2)
		until(t, admin, source.ID, fax.EventSent)
		original := fetch(t, admin, source.ID)
		broken := fax.ReceivedFax{ID: "broken", Node: "north", Line: "line1", At: 5, Fax: source.Fax, Status: 18}
		broken.Targets = []fax.Target{{Kind: fax.KindFolder, Address: "records"}}
		must(cluster.Propose(testContext(t), ledger.Receive{Fax: broken}))(t)

		file := must(os.ReadFile(awaitDelivery(t, admin, fax.KindFolder, "the fax is in the folder", isDelivered).Text))(t)
		page, res, err := must(tiff.Open(bytes.NewReader(file), int64(len(file))))(t).Page(1)
		if err != nil || page.Height <= original[1].Height || !page.Equal(must(header.NoticeBelow(original[1], res, broken.Warning()))(t)) {
			t.Errorf("the page in the folder lacks the warning: %v", err)
		}

		j := must(admin.Resend(testContext(t), "broken", fax.Order{Number: "0301", Confirm: []string{"0301"}}))(t)
		until(t, admin, j.ID, fax.EventSent)
		stored := must(admin.FetchPDF(testContext(t), j.ID))(t)
		if n := bytes.Count(stored, []byte(hex.EncodeToString([]byte("forwarded")))); n != 2 {
			t.Errorf("%d of the 2 pages of the stored copy have the warning", n)
		}
		var inbox []fax.ReceivedFax
		waitFor(t, "the forwarded fax has arrived", func() bool {
			inbox = slices.DeleteFunc(must(admin.Inbox(testContext(t), 0))(t), func(f fax.ReceivedFax) bool { return f.Called != "0301" })
			return len(inbox) > 0
		})
		const notice = "The forwarded fax was received incomplete. Pages or lines may be missing."
		for i, page := range fetch(t, admin, inbox[0].ID) {
			if page.Equal(original[i]) || !page.Equal(must(header.NoticeAbove(original[i], res, notice))(t)) {
				t.Errorf("forwarded page %d lacks the warning", i+1)
			}
		}
	})
}
