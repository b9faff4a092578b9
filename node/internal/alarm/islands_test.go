package alarm

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestPlaceAmongIslands(t *testing.T) {
	since := time.Unix(1e9, 0)
	now := since.Add(time.Minute)
	quorumMail := func(node string, at time.Time, edit func(*fax.Delivery)) Island {
		d := fax.Delivery{ID: node, Ended: fax.At(now), Event: fax.Event{Kind: fax.EventAlarm, At: fax.At(at)}}
		d.Event.Alarm.AlarmSource = fax.AlarmSource{Kind: fax.AlarmQuorum, Node: node}
		edit(&d)
		return Island{CanMail: true, Mails: []fax.Delivery{d}}
	}
	able, sent := Island{CanMail: true}, func(*fax.Delivery) {}
	for name, c := range map[string]struct {
		all      Islands
		ahead    int
		reported bool
	}{
		"alone":                   {Islands{"m": able}, 0, false},
		"by name":                 {Islands{"a": able, "b": able, "m": able, "z": able}, 2, false},
		"the first cannot mail":   {Islands{"a": {}, "m": able}, 0, false},
		"this one cannot mail":    {Islands{"m": {}, "z": able}, 1, false},
		"none can mail":           {Islands{"a": {}, "m": {}}, 0, false},
		"a later one has mailed":  {Islands{"m": able, "z": quorumMail("z", now, sent)}, 0, true},
		"an earlier outage":       {Islands{"a": quorumMail("a", since.Add(-time.Hour), sent), "m": able}, 1, false},
		"about a merged island":   {Islands{"a": quorumMail("b", now, sent), "m": able}, 1, false},
		"the mail is pending":     {Islands{"a": quorumMail("a", now, func(d *fax.Delivery) { d.Ended = 0 }), "m": able}, 1, false},
		"the mail was refused":    {Islands{"a": quorumMail("a", now, func(d *fax.Delivery) { d.Failed = true }), "m": able}, 1, false},
		"the mail is of its line": {Islands{"a": quorumMail("a", now, func(d *fax.Delivery) { d.Event.Alarm.Kind = fax.AlarmLine }), "m": able}, 1, false},
	} {
		if p := (Place{Since: since, Reported: true}).Among(c.all, "m", now); p.ahead != c.ahead || p.Reported != c.reported {
			t.Errorf("%s: %d are ahead, and reported is %t", name, p.ahead, p.Reported)
		}
	}
}

func TestWaitForIslandsEnds(t *testing.T) {
	start := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		ahead        int
		polled, want time.Duration
	}{
		"the first":            {0, 0, 0},
		"those ahead are mute": {3, time.Hour, 3 * turn},
		"after the merge":      {36, time.Minute, time.Minute + turn},
	} {
		if got := (Place{ahead: c.ahead, Polled: start.Add(c.polled)}).Due(start).Sub(start); got != c.want {
			t.Errorf("%s: the wait lasts %v, want %v", name, got, c.want)
		}
	}
}
