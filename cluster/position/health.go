package position

import (
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
)

// Health is the state of a node's machine. It is zero if the machine is healthy or runs a
// release that does not report it.
type Health struct {
	consensus.Strain
	NoInodes bool `json:"no_inodes,omitempty"` // the data directory's file system cannot create files
	// AtOneSite is the node's share of the documents that are stored at one site only.
	AtOneSite int `json:"at_one_site,omitempty"`
	// Owed counts the documents that the node has yet to copy to another node or site.
	Owed int `json:"owed,omitempty"`
}

// DiskLatency describes a stalled or slow disk.
func (h Health) DiskLatency(node string) string {
	switch {
	case h.Stalled:
		return fmt.Sprintf("the disk of node %s is not responding: the node accepts no new work, "+
			"and resumes automatically when the disk responds; check the storage, and backups or snapshots of the machine",
			node)
	case h.SlowDisk():
		return fmt.Sprintf("the disk of node %s is slow: a write takes %v, so changes and failover take longer; "+
			"move the data directory to faster storage, or set [NODE] VOTE=0",
			node, h.Write.Round(10*time.Millisecond))
	}
	return ""
}

// Inodes describes a file system without free inodes.
func (h Health) Inodes(node string) string {
	if !h.NoInodes {
		return ""
	}
	return fmt.Sprintf("the disk of node %s has no free inodes: the node cannot create files, so it accepts no faxes; delete files on that file system (see df -i)", node)
}

// Processor describes a process that gets too little processor time.
func (h Health) Processor(node string) string {
	if !h.Starved() {
		return ""
	}
	return fmt.Sprintf("node %s repeatedly gets no processor time for %v, so calls may fail and failover takes longer; reduce the load on its machine or host", node, h.Pause.Round(10*time.Millisecond))
}
