package sim

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A distant site gets its share of the second copies, unless its link is thin or cut.
func TestCopiesSpreadToDistantSite(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const documents = 60
		w := newSimCluster(t, "a1", "a")
		defer w.closeAll()
		w.join("b1", "b", "a1")
		w.join("far", "c", "a1")
		w.net.DelayPackets(w.hosts["far"], 76*time.Millisecond)
		want := func(when string, least, most int) {
			t.Helper()
			time.Sleep(30 * time.Second)
			stored := 0
			for i := range documents {
				doc, copies, err := w.nodes["a1"].Blobs().Put(t.Context(), strings.NewReader(fmt.Sprint(when, i)))
				if copies != 2 || err != nil {
					t.Fatalf("%s: %d copies, %v", when, copies, err)
				}
				if w.nodes["far"].Blobs().Local().Has(doc.Hash) {
					stored++
				}
			}
			if link := w.nodes["a1"].Links()["far"]; link.Grade == 0 || stored < least || stored > most {
				t.Errorf("%s: %d of %d copies are behind the link %+v", when, stored, documents, link)
			}
		}
		w.nodes["far"].SetRateLimit(600_000 / 8)
		want("thin", 0, 0)
		w.nodes["far"].SetRateLimit(0)
		want("broad", documents/3, 2*documents/3)
		w.net.Cut([]netip.Addr{w.hosts["far"]}, []netip.Addr{w.hosts["a1"], w.hosts["b1"]})
		want("cut off", 0, 0)
	})
}
