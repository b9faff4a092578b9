package consensus

import (
	"testing"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/hashicorp/raft"
)

func TestOnlyCatchUpIsBackground(t *testing.T) {
	tr := transport{catchUpClass: func(raft.ServerID) pace.Class { return pace.Background }}
	for _, c := range []struct {
		entries, committed int
		want               pace.Class
	}{{1, 0, pace.Control}, {fullBatch, fullBatch - 1, pace.Control}, {3, 3, pace.Foreground}, {fullBatch, 1000, pace.Background}} {
		q := raft.AppendEntriesRequest{LeaderCommitIndex: uint64(c.committed)}
		for i := range c.entries {
			q.Entries = append(q.Entries, &raft.Log{Index: uint64(i + 1)})
		}
		if got := tr.classOf("south", &q); got != c.want {
			t.Errorf("%+v: class %d", c, got)
		}
	}
}
