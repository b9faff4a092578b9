package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// archiveUpTo returns the command that archives the entries up to last.
func archiveUpTo(t *testing.T, l *Ledger, last uint64) ArchiveActivity {
	t.Helper()
	p, _ := l.ActivityParts()
	end, err := l.ActivityUpTo(last)
	if err != nil {
		t.Fatal(err)
	}
	return ArchiveActivity{Document: fax.Document{Hash: hashOf(int(last))}, First: p.Archived + 1, Last: last, End: end, At: 1}
}

func TestArchiveChecksItsEntries(t *testing.T) {
	l := fresh(t)
	for range 4 {
		must(t, l, Note{Activity: fax.Activity{What: "login"}})
	}
	good := archiveUpTo(t, l, 2)
	gap, forked := good, good
	gap.First, forked.End = 2, hashOf(1)
	for _, c := range []ArchiveActivity{gap, forked, archiveUpTo(t, l, 4)} {
		refused(t, l, fax.Conflict, c)
	}
	must(t, l, good)
	refused(t, l, fax.Conflict, good) // from a former leader
	named, _ := l.NamesDocument(good.Document.Hash)
	if left, err := l.Activity(0, 0); len(left) != 2 || !named {
		t.Errorf("%d entries are left, %v; the segment is referenced: %t", len(left), err, named)
	}

	must(t, l, PutSetting{Setting: fax.ClusterSetting{Name: ActivityRetentionSetting, Value: "9d"}})
	must(t, l, ExpireActivity{Before: 9, Period: "1d"})
	if _, err := l.SegmentAt(1); err != nil {
		t.Errorf("a segment has expired under a former period: %v", err)
	}
}

func TestRewindsOutliveArchiving(t *testing.T) {
	l := fresh(t)
	must(t, l, Rebuild{Node: putNode("north", Newest).Node})
	must(t, l, PassRewind("collector", 2, "north", 1))
	must(t, l, Note{Activity: fax.Activity{What: "login"}})
	end, _, _ := l.ActivityEnd()
	must(t, l, archiveUpTo(t, l, end-1))
	for reader, want := range map[string]uint64{"collector": 0, "absent": 1} {
		if got, err := l.NextRewind(reader); got != want || err != nil {
			t.Errorf("the next rewind for %s is %d, %v; want %d", reader, got, err, want)
		}
	}
}

// Setting the period of the activity record must not resume a paused purge of faxes.
func TestActivityRetentionStartsTheClock(t *testing.T) {
	l := fresh(t)
	for _, at := range []fax.Millis{5, 9} {
		must(t, l, PutSetting{Setting: fax.ClusterSetting{Name: ActivityRetentionSetting, Value: "1d", At: at}})
		if c, err := l.RetentionClock(); c.At != 5 {
			t.Errorf("the clock is %+v, %v", c, err)
		}
		must(t, l, SetRetention{Change: fax.RetentionChange{Days: 1}, At: 5})
	}
}
