package overview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/report"
)

// rebootTime is how long a server may be away before the overview mentions its removal.
const rebootTime = 10 * time.Minute

// pageAdvice returns the warnings of r, reworded for two ordinary situations: a reboot, and a cluster of two
// servers. The report itself keeps its warnings, because scripts read them and a metric counts them.
func pageAdvice(r report.Report) (warnings []string) {
	for _, w := range r.Warnings {
		away := slices.IndexFunc(r.Members, func(m report.Member) bool { return strings.HasPrefix(w, "node "+m.Name+" is away;") })
		switch {
		case away >= 0 && r.At.Time().Sub(r.Members[away].Since.Time()) < rebootTime:
			w = fmt.Sprintf("if server %s is restarting, wait a few minutes for it to return", r.Members[away].Name)
		case len(r.Members) == 2 && strings.HasPrefix(w, "the quorum depends on"):
			continue
		case len(r.Members) == 2 && strings.HasPrefix(w, "only one node is a voter"):
			w = "with only two servers, a sudden failure of one can hold up waiting faxes and changes to settings until it returns"
		}
		warnings = append(warnings, w)
	}
	return warnings
}
