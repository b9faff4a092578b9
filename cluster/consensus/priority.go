package consensus

import (
	"io"
	"net"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/hashicorp/raft"
)

// fullBatch is the number of entries in a request to a follower that has more to catch up on.
var fullBatch = raft.DefaultConfig().MaxAppendEntries

// classOf returns the priority of a request with entries.
func (t transport) classOf(id raft.ServerID, q *raft.AppendEntriesRequest) pace.Class {
	switch {
	case q.Entries[len(q.Entries)-1].Index > q.LeaderCommitIndex:
		return pace.Control
	case len(q.Entries) < fullBatch:
		return pace.Foreground
	}
	return t.catchUpClass(id)
}

// catchUpClass returns the priority of a follower that is far behind. The quorum may need a voter.
func (n *Node) catchUpClass(id raft.ServerID) pace.Class {
	if members, _ := n.Members(); slices.Contains(members, Member{Name: string(id)}) {
		return pace.Background
	}
	return pace.Foreground
}

func (t transport) InstallSnapshot(id raft.ServerID, at raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	t.streams.classes.Store(at, t.catchUpClass(id))
	return t.NetworkTransport.InstallSnapshot(id, at, q, a, data)
}

// outgoing is a dialled connection. Raft picks one from a pool, but sends each follower only one
// large request at a time, so the class is stored by follower.
type outgoing struct {
	net.Conn
	to      raft.ServerAddress
	classes *sync.Map
}

func (c outgoing) Write(b []byte) (int, error) {
	if class, ok := c.classes.Load(c.to); ok {
		pace.Mark(c.Conn, class.(pace.Class))
	}
	return c.Conn.Write(b)
}

// ReadFrom makes a snapshot bypass Raft's send buffer, which a thin link cannot empty within stallTimeout.
func (c *stream) ReadFrom(r io.Reader) (int64, error) { return io.Copy(c.Conn, r) }
