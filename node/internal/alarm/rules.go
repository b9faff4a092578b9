package alarm

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// maxRulesNamed limits the rules that one alarm lists.
const maxRulesNamed = 3

// RuleFaults returns a fault for each disabled or removed account in orphans, which maps it to the
// names of its routing rules.
func RuleFaults(orphans map[string][]string) (faults []Condition) {
	for _, account := range slices.Sorted(maps.Keys(orphans)) {
		faults = append(faults, Condition{fax.AlarmRule, account, fmt.Sprintf(
			"the account %s is disabled or removed, but still has routing rules that mail or forward faxes: %s; "+
				"check their receivers, then remove each rule or save it again under another account",
			account, someOf(orphans[account]))})
	}
	return faults
}

// AddressFaults returns a fault that asks about the mail addresses that may be a leaver's, if there are any.
func AddressFaults(addresses []string) []Condition {
	if len(addresses) == 0 {
		return nil
	}
	const maxNamed = 15
	source, named := ledger.UnconfirmedAddressesAlarm, strings.Join(addresses[:min(len(addresses), maxNamed)], ", ")
	return []Condition{{source.Kind, source.Subject, fmt.Sprintf(
		"rules or destinations mail faxes to addresses that belong to no account (%d): %s; "+
			"remove those of people who have left, then acknowledge this alarm", len(addresses), named)}}
}

// DestinationFaults returns a fault for each of the destinations, whose authors have left.
func DestinationFaults(orphans []fax.Destination) (faults []Condition) {
	for _, d := range orphans {
		if d.Program {
			faults = append(faults, Condition{fax.AlarmRule, "webhook/" + d.Name, fmt.Sprintf(
				"the webhook %s is suspended, because the application %s is blocked; unblock it and create a new token", d.Name, d.By)})
			continue
		}
		faults = append(faults, Condition{fax.AlarmRule, "webhook/" + d.Name, fmt.Sprintf(
			"the webhook %s is suspended, because the account %s is disabled, removed or no administrator; hand it over by offboarding that account, or remove it", d.Name, d.By)})
	}
	return faults
}

// DeadEndFaults returns a fault for each absent recipient in ends, which maps it to the numbers,
// lines and rules whose faxes reach nobody else.
func DeadEndFaults(ends map[string][]string) (faults []Condition) {
	for _, recipient := range slices.Sorted(maps.Keys(ends)) {
		faults = append(faults, Condition{fax.AlarmRule, "to/" + recipient, fmt.Sprintf(
			"%s is disabled or has no members, but still has numbers or rules: %s; their faxes go to the next match or stay unassigned, so give them another recipient", recipient, someOf(ends[recipient]))})
	}
	return faults
}

var noCover = fax.DeclareMessage("no-cover",
	"nobody covers the absence of %s, because the deputy %s is disabled, removed or away too; name another on that person's page")

// CoverFaults returns a fault for each absent person whose deputy cannot act.
func CoverFaults(uncovered map[string]fax.Deputy) (faults []Condition) {
	for _, person := range slices.Sorted(maps.Keys(uncovered)) {
		faults = append(faults, Condition{fax.AlarmRule, "deputy/" + person, noCover.With(person, uncovered[person].Account).String()})
	}
	return faults
}

var allAway = fax.DeclareMessage("department-away",
	"everybody in the department %s is away, and deputies do not get its faxes; add a member who is present")

// AttendanceFaults returns a fault for each of the departments, whose members are all away.
func AttendanceFaults(unattended []string) (faults []Condition) {
	for _, department := range unattended {
		faults = append(faults, Condition{fax.AlarmRule, "away/" + department, allAway.With(department).String()})
	}
	return faults
}

func someOf(names []string) string {
	if len(names) > maxRulesNamed {
		return strings.Join(names[:maxRulesNamed], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
