package web

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// An alarm is listed until it has both ended and been acknowledged.
func TestAlarmsArePresented(t *testing.T) {
	c := newCluster(t)
	disk := func(id, node, text string) ledger.Command {
		return ledger.SetAlarm{Source: fax.AlarmSource{Kind: fax.AlarmDisk, Node: node}, Text: text, ID: id, Node: "north", At: fax.At(time.Now())}
	}
	c.Apply(disk("a1", "north", "the disk is slow"), disk("a1", "north", ""), disk("a1", "north", "the disk is slow"),
		disk("a2", "south", "the disk is full"), disk("a2", "south", ""))
	b := c.browser(fax.Administrator)
	page := b.get("/admin").Body.String()
	if !strings.Contains(page, "the disk is slow (2 times)") || strings.Count(page, ">Acknowledge<") != 2 || strings.Contains(page, "/fax/a1") {
		t.Errorf("before the acknowledgements:\n%s", page)
	}
	for _, list := range []string{page, b.get("/admin/alarms").Body.String()} {
		if strings.Count(list, `href="/docs/operate/alarms.md#disk"`) != 2 {
			t.Errorf("the alarms do not link to their remedy:\n%s", list)
		}
		if !strings.Contains(list, `data-is="Server">south<`) {
			t.Errorf("the alarms do not name their server:\n%s", list)
		}
	}
	for _, id := range []string{"a1", "a2"} {
		if w := b.post("/admin/alarms/acknowledge", fields("id="+id)); w.Code != http.StatusSeeOther {
			t.Errorf("acknowledging %s: %d", id, w.Code)
		}
	}
	page = b.get("/admin").Body.String()
	if !strings.Contains(page, ">clerk</td>") || strings.Contains(page, "the disk is full") || strings.Contains(page, ">Acknowledge<") {
		t.Errorf("after the acknowledgements:\n%s", page)
	}
}
