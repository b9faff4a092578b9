package report

import (
	"fmt"
	"slices"
	"time"
)

// rebootTime is how long a server may be away before the overview mentions its removal.
const rebootTime = 10 * time.Minute

// PageWarnings returns the warnings of r, reworded for two ordinary situations: a reboot, and a cluster of two
// servers. The report itself keeps its warnings, because scripts read them and a metric counts them.
func (r Report) PageWarnings() (warnings []string) {
	aboutVotes := Report{Members: r.Members}.siteWarnings()
	for _, w := range r.Warnings {
		away := slices.IndexFunc(r.Members, func(m Member) bool { return w == awayWarning(m.Name) })
		switch {
		case away >= 0 && r.At.Time().Sub(r.Members[away].Since.Time()) < rebootTime:
			w = fmt.Sprintf("if server %s is restarting, wait a few minutes for it to return", r.Members[away].Name)
		case (len(r.Members) == 2 || r.hasBranches() && r.mainServers() < 3) && slices.Contains(aboutVotes, w):
			continue
		case len(r.Members) == 2 && w == oneVoterWarning:
			w = "with only two servers, a sudden failure of one can hold up waiting faxes and changes to settings until it returns"
		}
		warnings = append(warnings, w)
	}
	return warnings
}
