package queue

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Queued faxes join a call in progress to their number.
func TestTogether(t *testing.T) {
	call := running("r", "+45 1", "north", "1")
	call.Last.Begun = now - 1000
	begun, elsewhere := call, queued("elsewhere", "+451", 1)
	begun.State = fax.Assigned
	elsewhere.Site = "cph"
	retry := func(id string, ended, in fax.Millis) fax.Job {
		j := queued(id, "+451", 1)
		j.Tries, j.NotBefore, j.Last = 1, now+in, &fax.Attempt{Number: 1, Ended: ended}
		return j
	}
	chosen := retry("chosen", now-5000, 1000)
	chosen.Updated = now - 4000
	later := queued("later", "+451", 1)
	later.NotBefore = now + 1000
	ward := queued("ward", "+451", 1)
	ward.Subaddress = "12"
	branded := queued("branded", "+451", 1)
	branded.SenderID = "12"
	ahead := fax.Millis(Ahead.Milliseconds())
	var many []fax.Job
	for i := range 20 {
		many = append(many, queued(string(rune('A'+i)), "+451", fax.Millis(i)))
	}
	for _, c := range []struct {
		what    string
		running []fax.Job
		waits   []fax.Job
		want    []string
	}{
		{
			"urgent ones first, then the oldest",
			[]fax.Job{call},
			[]fax.Job{
				queued("b", "+451", 2),
				queued("a", "+45-1", 1),
				with(fax.Urgent, queued("c", "+451", 3)),
				queued("other", "+452", 1),
			},
			[]string{"c", "a"},
		},
		{"nobody much younger than a fax that waits for the line", []fax.Job{call}, []fax.Job{queued("a", "+451", ahead), queued("b", "+451", ahead+1), queued("other", "+452", 0)}, []string{"a"}},
		{"not before somebody is called", []fax.Job{begun}, []fax.Job{queued("a", "+451", 1)}, nil},
		{"not with another telephone of that number", []fax.Job{call}, []fax.Job{elsewhere, queued("extension", "+451,,12", 1)}, nil},
		{"not with another subaddress or sender ID", []fax.Job{call}, []fax.Job{ward, branded}, nil},
		{"a retry that is due soon", []fax.Job{call}, []fax.Job{retry("soon", now-5000, 60_000), retry("later", now-5000, 600_000)}, []string{"soon"}},
		{"but not one that this call has put off", []fax.Job{call}, []fax.Job{retry("a", now-500, 60_000)}, nil},
		{"nobody before the time that was chosen", []fax.Job{call}, []fax.Job{later, chosen}, nil},
		{"not more than a call takes", []fax.Job{call}, many, []string{"A", "B"}},
		{"a call that has ended takes none", []fax.Job{call}, []fax.Job{queued("r", "+451", 1), queued("a", "+451", 1)}, nil},
	} {
		var got []string
		for _, a := range waiting(now, 0, c.waits...).Together(c.running, func(*fax.Job) bool { return true }) {
			if got = append(got, a.Job); a.Line != (Line{"north", "1"}) {
				t.Errorf("%s: %s goes to %v", c.what, a.Job, a.Line)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.what, got, c.want)
		}
	}
	if got := waiting(now, 0, many...).Together([]fax.Job{call}, func(*fax.Job) bool { return false }); got != nil {
		t.Errorf("where each gets a call of its own: %v", got)
	}
}
