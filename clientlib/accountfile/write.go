package accountfile

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/table"
)

// WriteCSV writes the local accounts in the form that Read accepts, without passwords.
func (s State) WriteCSV(w io.Writer) error {
	known, departments := newPlanner(s), map[string][]string{}
	for pair := range known.members {
		departments[pair[1]] = append(departments[pair[1]], pair[0])
	}
	rows := [][]string{{"Account", "Name", "Rights", "Groups", "Departments", "Mail", "Enabled"}}
	numbers := map[string][]string{}
	for _, o := range s.Numbers {
		if o.Owned || o.Rule != "" {
			numbers[o.Account] = append(numbers[o.Account], o.Number)
		}
	}
	if len(numbers) > 0 {
		rows[0] = append(rows[0], "Fax")
	}
	for _, a := range s.Accounts {
		if key := fax.Fold(a.Name); !a.Visitor && a.External == nil {
			slices.Sort(departments[key])
			row := []string{
				a.Name,
				a.FullName,
				a.Own.String(),
				strings.Join(a.Groups, "; "),
				strings.Join(departments[key], "; "),
				known.mail[key].Address,
				strconv.FormatBool(!a.Blocked),
				strings.Join(numbers[a.Name], "; "),
			}
			rows = append(rows, row[:len(rows[0])])
		}
	}
	return table.WriteRows(w, slices.Values(rows))
}
