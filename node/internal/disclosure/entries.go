package disclosure

import (
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// IsRecorded reports whether a Recorder writes the action when content of a fax is disclosed.
func IsRecorded(action string) bool {
	switch action {
	case view, download, browserPrint, receipt, recording, handOut, activity.List, activity.Search:
		return true
	}
	return false
}

// endsCall reports whether the action is the end of a call or of an internal delivery.
func endsCall(action string) bool {
	return slices.Contains([]string{"sent", "failed", "cancelled", "retry", "stranger", "end-learned"}, action)
}

// accountOf returns the account of an actor, which may be one of its API tokens.
func accountOf(who string) string {
	account, _, _ := strings.Cut(who, "/")
	return account
}

// withheldPages reports whether a is the end of a delivery whose target did not get the pages.
func withheldPages(a fax.Activity) bool {
	return strings.HasSuffix(a.What, "-failed") || strings.Contains(a.Detail, ": "+WithoutPages)
}

// discloses reports whether a may belong in a report.
func discloses(a fax.Activity) bool {
	v := a.Values
	return IsRecorded(a.What) || v.Copy != "" || v.Pages > 0 || v.Target != "" && !strings.Contains(a.Detail, ": "+NotSent)
}

// startsFax reports whether the action is a fax's first, which names the other party.
func startsFax(action string) bool {
	return action == "receive" || action == "submit" || action == "import-fax"
}

// minNumber is the number of digits that identify a fax number without its prefixes.
const minNumber = 6

// exchangedWith reports whether a is the first entry of a fax from or to number. The record has
// numbers as each site's carrier gave them, so they are compared from the end.
func exchangedWith(a fax.Activity, number string) bool {
	if significantDigits(a.Values.Number) == "" || !startsFax(a.What) {
		return false
	}
	x, y := significantDigits(a.Values.Number), significantDigits(number)
	return x == y || min(len(x), len(y)) >= minNumber && (strings.HasSuffix(x, y) || strings.HasSuffix(y, x))
}

var nonDigits = regexp.MustCompile(`\(0\)|\D`)

func significantDigits(number string) string {
	return strings.TrimLeft(nonDigits.ReplaceAllString(number, ""), "0")
}
