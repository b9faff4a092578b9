package disclosure

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// PasswordReset is the action of a row which tells that somebody else has set a person's password, and
// so could have acted as that person. Its Detail is the person's account.
const PasswordReset = "set-password"

// Resets collects the password resets of the people in a report.
type Resets map[string][]fax.Activity // by account, oldest first

// NewResets returns a collector for the people of rows.
func NewResets(rows []Row) Resets {
	r := Resets{}
	for _, row := range rows {
		if row.needsLogin() {
			r[accountOf(row.Who)] = nil
		}
	}
	return r
}

// needsLogin reports whether somebody had to log in to cause the row.
func (x Row) needsLogin() bool { return x.Who != x.Node && x.What != handOut }

// WantsSegment implements segments.Collector. An account is the object of its resets.
func (r Resets) WantsSegment(_, _ fax.Millis, mayConcern func(string) bool) bool {
	for account := range r {
		if mayConcern(account) {
			return true
		}
	}
	return false
}

// Wants implements segments.Collector.
func (r Resets) Wants(p activity.Preview) bool { return string(p.What) == PasswordReset }

// Add implements segments.Collector.
func (r Resets) Add(a fax.Activity) {
	if earlier, wanted := r[a.Object]; wanted && a.What == PasswordReset && a.Who != a.Object {
		r[a.Object] = append(earlier, a)
	}
}

// Insert returns rows with the last reset before each of them, also if that precedes the report's period.
func (r Resets) Insert(rows []Row) []Row {
	added := map[uint64]bool{}
	for _, row := range rows {
		for _, reset := range slices.Backward(r[accountOf(row.Who)]) {
			namesake := func(p fax.Participant) bool { return p.ID != row.Actor().ID }
			if !row.needsLogin() || reset.At > row.At || slices.ContainsFunc(reset.People(), namesake) {
				continue
			}
			if !added[reset.Seq] {
				added[reset.Seq] = true
				reset.Object, reset.Detail, reset.DetailCode = "", reset.Object, nil
				rows = append(rows, Row{Activity: reset})
			}
			break
		}
	}
	sortByTime(rows)
	return rows
}
