package web

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

type alarmDesk struct {
	*fakeDesk
	alarms []fax.Alarm
}

func (d *alarmDesk) Alarms(context.Context) ([]fax.Alarm, error) { return d.alarms, nil }

func (d *alarmDesk) AcknowledgeAlarm(_ context.Context, id string) error {
	for i := range d.alarms {
		if d.alarms[i].ID == id {
			d.alarms[i].Acknowledged, d.alarms[i].AcknowledgedBy = 3, "chief"
		}
	}
	return nil
}

// An alarm is listed until it has both ended and been acknowledged.
func TestAlarmsArePresented(t *testing.T) {
	disk := fax.AlarmSource{Kind: fax.AlarmDisk}
	d := &alarmDesk{&fakeDesk{rights: fax.MayAdminister}, []fax.Alarm{
		{AlarmRef: fax.AlarmRef{ID: "a1", AlarmSource: disk}, Text: "the disk is slow", Started: 1, Count: 2},
		{AlarmRef: fax.AlarmRef{ID: "a2", AlarmSource: disk}, Text: "the disk is full", Started: 1, Ended: 2},
	}}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	page := b.get("/admin").Body.String()
	if !strings.Contains(page, "the disk is slow (2 times)") || strings.Count(page, ">Acknowledge<") != 2 || strings.Contains(page, "/fax/a1") {
		t.Errorf("before the acknowledgements:\n%s", page)
	}
	for _, list := range []string{page, b.get("/admin/alarms").Body.String()} {
		if strings.Count(list, `href="/docs/operate/alarms.md#disk"`) != 2 {
			t.Errorf("the alarms do not link to their remedy:\n%s", list)
		}
	}
	for _, id := range []string{"a1", "a2"} {
		if w := b.post("/admin/alarms/acknowledge", fields("id="+id)); w.Code != http.StatusSeeOther {
			t.Errorf("acknowledging %s: %d", id, w.Code)
		}
	}
	page = b.get("/admin").Body.String()
	if !strings.Contains(page, ">chief<") || strings.Contains(page, "the disk is full") || strings.Contains(page, ">Acknowledge<") {
		t.Errorf("after the acknowledgements:\n%s", page)
	}
}
