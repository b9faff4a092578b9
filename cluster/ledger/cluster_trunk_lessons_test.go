package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestTrunkLessons(t *testing.T) {
	l := fresh(t)
	learn := func(subject, value string, at, until fax.Millis) fax.TrunkLesson {
		lesson := fax.TrunkLesson{Trunk: "pbx", Site: "Ulm", Topic: fax.LessonMedia, Subject: subject, Value: value, At: at, Until: until}
		must(t, l, LearnTrunk{lesson})
		return lesson
	}
	want := func(count int, first ...fax.TrunkLesson) {
		t.Helper()
		if got, err := l.TrunkLessons(); err != nil || len(got) != count || !slices.Equal(got[:len(first)], first) {
			t.Fatalf("got %v, %v; want %d that start with %v", got, err, count, first)
		}
	}
	general := learn("", "g711", 2, 9000)
	learn("", "t38", 1, 9000) // merged late
	want(1, general)
	for i := range maxTrunkLessons {
		learn(fmt.Sprint(i), "g711", 3, 1000)
	}
	want(maxTrunkLessons, general)
	want(2, general, learn("7", "t38", 1000, 2000))

	must(t, l, PutNode{Node: fax.Node{Name: "north", PeerAddr: "a:1", ClientAddr: "a:2", Fingerprint: strings.Repeat("a", 64)}})
	must(t, l, SetTrunkLines{Node: "north", Lines: []TrunkLine{{Trunk: "pbx", Line: "line1", Channels: 1}}})
	must(t, l, SetTrunkLines{Node: "north"})
	want(0)
}

func TestOlderTrunks(t *testing.T) {
	l := fresh(t)
	announce := func(trunks ...string) {
		c := SetTrunkLines{Node: "north"}
		for i, name := range trunks {
			c.Lines = append(c.Lines, TrunkLine{Trunk: name, Line: fmt.Sprint("line", i), Channels: 1})
		}
		must(t, l, c)
	}
	expect := func(when string) {
		t.Helper()
		for name, want := range map[string]bool{"old": true, "new": false} {
			if got, err := l.IsOlderTrunk(name); got != want || err != nil {
				t.Errorf("%s: got %v, %v for the %s trunk", when, got, err, name)
			}
		}
	}
	must(t, l, PutNode{Node: fax.Node{Name: "north", PeerAddr: "a:1", ClientAddr: "a:2", Fingerprint: strings.Repeat("a", 64)}})
	announce("old")
	expect("before the upgrade")
	must(t, l, FinishUpgrade{At: 1, Level: Revision10})
	announce()
	expect("while the trunk cannot be opened")
	announce("old", "new")
	must(t, l, FinishUpgrade{At: 2, Level: Revision10})
	expect("after the upgrade")
}
