package inbox

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// changeLine is a line of watch --json that reports a change instead of an event.
type changeLine struct {
	Account string      `json:"account"` // owner of the changed data
	Kind    string      `json:"kind"`    // always "changed", which is not an event kind
	At      fax.Millis  `json:"at"`
	Changed fax.Changed `json:"changed"`
}

// printChanges prints changes to the profile, the address books and the fax counts.
func (a *app) printChanges(account string, c fax.Changed, at fax.Millis, asJSON bool) error {
	if asJSON {
		return a.JSONLine(changeLine{account, "changed", at, c})
	}
	for _, line := range describeChanges(c) {
		if _, err := fmt.Fprintln(a.Out, a.TruncateLine(cli.TimeOfDay(at)+"  "+line)); err != nil {
			return err
		}
	}
	return nil
}

func describeChanges(c fax.Changed) (lines []string) {
	if c.Profile {
		lines = append(lines, "your profile was changed elsewhere; see: faxmesh profile")
	}
	if len(c.Books) > 0 {
		names := make([]string, len(c.Books))
		for i, name := range c.Books {
			names[i] = cmp.Or(terminal.Clean(name), "your own")
		}
		lines = append(lines, "another client changed the address "+plural(len(names), "book", "books")+": "+strings.Join(names, ", "))
	}
	if c.Counts != nil {
		lines = append(lines, describeDrawers(c.Counts))
	}
	return lines
}

func plural(n int, one, more string) string {
	if n == 1 {
		return one
	}
	return more
}

// describeDrawers summarizes the non-empty fax folders, such as Sent, of each account or
// department.
func describeDrawers(counts []fax.Count) string {
	var cabinets []string
	var drawers [][]string
	for _, n := range counts {
		if n.Total == 0 {
			continue
		}
		if whose := cabinetName(n); len(cabinets) == 0 || cabinets[len(cabinets)-1] != whose {
			cabinets, drawers = append(cabinets, whose), append(drawers, nil)
		}
		text := fmt.Sprintf("%s %d", terminal.Clean(string(n.Drawer)), n.Total)
		if n.Unseen > 0 {
			text += fmt.Sprintf(" (%d new)", n.Unseen)
		}
		drawers[len(drawers)-1] = append(drawers[len(drawers)-1], text)
	}
	if len(cabinets) == 0 {
		return "drawers: all are empty"
	}
	var all []string
	for i, whose := range cabinets {
		all = append(all, whose+": "+strings.Join(drawers[i], ", "))
	}
	return "drawers of " + strings.Join(all, "; ")
}

func cabinetName(n fax.Count) string {
	if n.All {
		return "everybody"
	}
	return cmp.Or(terminal.Clean(n.Department), "own")
}
