package report

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Machine returns the warnings of Report.CheckMachine.
func Machine(node string, health position.Health, suspended, answered bool) []string {
	var r Report
	r.CheckMachine(node, health, suspended, answered)
	return r.Warnings
}

// CheckMachine adds warnings about the disk and processor of the named node. Set suspended if the
// node has announced that it accepts no work, and answered if it responded to the request for
// its health.
func (r *Report) CheckMachine(node string, health position.Health, suspended, answered bool) {
	r.warn(fax.AlarmDisk, node, "latency", health.DiskLatency(node))
	r.warn(fax.AlarmDisk, node, "inodes", health.Inodes(node))
	r.warn("", node, "", health.Processor(node))
	if suspended && !health.Stalled && !health.NoInodes {
		cause := "is full"
		if !answered {
			cause = "is full or not responding"
		}
		r.warn(fax.AlarmDisk, node, "full", fmt.Sprintf("the disk of node %s %s: the node finishes its calls, "+
			"but accepts no new work and stores no cluster changes; it resumes automatically once you free some space",
			node, cause))
	}
}
