package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// keepSenders records in j, which c cancels, the other nodes that may be sending it as islands.
// An ended job has neither Asked nor Alone, so the doubt would otherwise be lost.
func (c Direct) keepSenders(j *jobRecord) {
	if !c.KeepSenders {
		return
	}
	j.Islands = slices.DeleteFunc(append(slices.Clone(j.Asked), j.Alone), func(node string) bool { return node == "" || node == c.Node })
	if j.Islands = slices.Compact(j.Islands); len(j.Islands) > 0 {
		j.Reason = clip(fmt.Sprintf("%s; server %s could not be reached and may have sent it", j.Reason, strings.Join(j.Islands, ", ")), fax.MaxReason)
	}
}

// PossibleSenders returns the nodes that may have sent a job without the ledger knowing: those
// whose call has no known result, and the islands that had the job when it was cancelled. It
// returns none for a sent job.
func (l *Ledger) PossibleSenders(id string) ([]string, error) {
	j, err := read[jobRecord](l, inJobs, id, "job", id)
	if err != nil || j.State == fax.Done {
		return nil, err
	}
	nodes := j.Islands
	for _, lost := range j.Lost {
		nodes = append(nodes, lost.Node)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes), nil
}
