package mailout

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestAlarmNamesRemedy(t *testing.T) {
	const page = "docs/operate/alarms.md#disk"
	e := fax.Event{Kind: fax.EventAlarm, Alarm: fax.AlarmRef{ID: "a1", AlarmSource: fax.AlarmSource{Kind: fax.AlarmDisk}}}
	for link, want := range map[string]string{"": page, "https://fax.example/" + page: "https://fax.example/" + page} {
		if text := Notice(e, fax.Job{}, link, time.UTC).Text; !strings.Contains(text, " "+want) {
			t.Errorf("the mail lacks %s:\n%s", want, text)
		}
	}
}

// A mail system would drop a repeated mail with further alarms if it had the ID of the earlier one.
func TestIDOfSharedMailFollowsItsAlarms(t *testing.T) {
	key := func(ids ...string) string {
		var all []fax.Delivery
		for _, id := range ids {
			all = append(all, fax.Delivery{ID: id, Event: fax.Event{Kind: fax.EventAlarm, Text: id}})
		}
		return Alarms(all, "", time.UTC).key
	}
	if key("a", "b") != key("b", "a") || key("a", "b") == key("a", "b", "c") {
		t.Errorf("the IDs are %s, %s and %s", key("a", "b"), key("b", "a"), key("a", "b", "c"))
	}
}
