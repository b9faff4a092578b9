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
