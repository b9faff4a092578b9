package feed

import (
	"encoding/binary"
	"errors"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Frame types. The follower sends one frame with its index, or snapshotOnly, as a
// big-endian uint64. The first byte of each frame it receives is the type.
const (
	kindStatus   = 'n' // status as JSON: first, every heartbeatInterval, and while a snapshot is taken
	kindBatch    = 'b' // repeated entries: index u64, length u32, command
	kindSnapshot = 's' // up to maxPart bytes of a snapshot; an empty frame ends it
)

// Limits and timeouts.
const (
	maxFollowers      = 32        // per node; further followers try another node
	maxPart           = 256 << 10 // content bytes per frame, unless a single command is longer
	maxFrame          = maxPart + consensus.MaxCommand + 64
	maxBatch          = 512 // entries per frame
	heartbeatInterval = time.Second
	readTimeout       = 5 * time.Second  // a source that sends nothing for this long is considered lost
	writeTimeout      = 30 * time.Second // for sending one frame to a follower
	followAfter       = 2 * time.Second  // time without a Raft leader before following
	switchAfter       = 30 * time.Second // before a source is left for a better one, which may refuse
	retryInterval     = time.Second
)

// status describes the Raft cluster to followers.
type status struct {
	Leader string          `json:"leader"`
	Parts  map[string]bool `json:"parts"` // Raft members, and whether each is a voter
}

func send(conn net.Conn, kind byte, content []byte) error {
	conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	return peer.WriteFrame(conn, append([]byte{kind}, content...))
}

func encodeEntries(entries []consensus.Entry) (b []byte) {
	for _, e := range entries {
		b = binary.BigEndian.AppendUint64(b, e.Index)
		b = binary.BigEndian.AppendUint32(b, uint32(len(e.Data)))
		b = append(b, e.Data...)
	}
	return b
}

// errNoLeader ends a feed whose source has no leader and may be stale.
var errNoLeader = errors.New("the cluster has no leader")

var errFrame = errors.New("malformed feed frame")

func decodeEntries(b []byte) (entries []consensus.Entry, err error) {
	for len(b) > 0 {
		if len(b) < 12 || len(entries) == maxBatch {
			return nil, errFrame
		}
		n := binary.BigEndian.Uint32(b[8:])
		if n > consensus.MaxCommand || int(n) > len(b)-12 {
			return nil, errFrame
		}
		entries = append(entries, consensus.Entry{Index: binary.BigEndian.Uint64(b), Data: b[12 : 12+n]})
		b = b[12+n:]
	}
	return entries, nil
}
