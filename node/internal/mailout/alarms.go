package mailout

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Alarms returns one mail for the starts and ends of several alarms. It lists the starts first. webURL may be "".
func Alarms(all []fax.Delivery, webURL string, zone *time.Location) Message {
	all = slices.SortedFunc(slices.Values(all), func(a, b fax.Delivery) int {
		return cmp.Or(cmp.Compare(a.Event.Kind, b.Event.Kind), cmp.Compare(a.Event.At, b.Event.At), cmp.Compare(a.Event.Text, b.Event.Text))
	})
	var texts []string
	ids, count := sha256.New(), map[fax.EventKind]int{}
	for _, d := range all {
		link := ""
		if webURL != "" {
			link = webURL + "/" + d.Event.Alarm.Kind.Remedy()
		}
		texts = append(texts, Notice(d.Event, fax.Job{}, link, zone).Text)
		count[d.Event.Kind]++
		fmt.Fprintln(ids, d.ID)
	}
	first := all[0].Event
	if started := count[fax.EventAlarm]; started > 0 {
		first.Text = fmt.Sprintf("%d started, %d ended; %s", started, count[fax.EventAlarmEnded], first.Text)
	} else {
		first.Text = fmt.Sprintf("%d faults are over", len(all))
	}
	return Message{
		Subject: Notice(first, fax.Job{}, "", zone).Subject,
		Text:    paragraphs(texts...),
		key:     fmt.Sprintf("msg_%x", ids.Sum(nil)[:12]),
	}
}
