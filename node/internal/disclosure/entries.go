package disclosure

import (
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// This file reads the entries of the activity record. Archived entries have only their text, whose
// wording never changes.

// IsRecorded reports whether a Recorder writes the action when content of a fax is disclosed.
func IsRecorded(action string) bool {
	switch action {
	case view, download, browserPrint, receipt, recording, handOut, activity.List, activity.Search:
		return true
	}
	return false
}

// copyDetails finds the ID of the new fax in the detail of each action that may copy one.
var copyDetails = map[string]*regexp.Regexp{
	"resend": regexp.MustCompile(`^as (\S+) to `),
	"mark":   regexp.MustCompile(`^(\S+)$`),
	"split":  regexp.MustCompile(`^into (\S+): `),
	"sent":   regexp.MustCompile(`, as received fax (\S+), \d+ pages$`),
}

// copyIn returns the ID of the copy that a has made of its object, or "".
func copyIn(a fax.Activity) string {
	if pattern := copyDetails[a.What]; pattern != nil {
		if m := pattern.FindStringSubmatch(a.Detail); m != nil {
			return m[1]
		}
	}
	return ""
}

// confirmedPages matches the end of a call after which the other machine has some pages.
var confirmedPages = regexp.MustCompile(`, status \d+, [1-9]\d* pages confirmed: `)

// deliveryEntry matches the action and detail of a hand-out, or of the end of a delivery that may have
// had pages. Its one nonempty group is the target's address.
var deliveryEntry = regexp.MustCompile(`^(?:hand-out \S+ (.+)|print\S* on (\S+) for |\S+-(?:delivered|failed) (?:received|assigned), to (?:[^/@:]+/)?(.+?): )`)

// targetOf returns the address of the delivery that a is about, or "".
func targetOf(a fax.Activity) string {
	if m := deliveryEntry.FindStringSubmatch(a.What + " " + a.Detail); m != nil {
		return strings.Join(m[1:], "")
	}
	return ""
}

// withheldPages reports whether a is the end of a delivery whose target did not get the pages.
func withheldPages(a fax.Activity) bool {
	return strings.HasSuffix(a.What, "-failed") || strings.Contains(a.Detail, ": "+WithoutPages) || strings.Contains(a.Detail, ": "+NotSent)
}

// discloses reports whether a may belong in a report.
func discloses(a fax.Activity) bool {
	return IsRecorded(a.What) || copyDetails[a.What] != nil || targetOf(a) != "" || confirmedPages.MatchString(a.Detail)
}

// startsFax reports whether the action is a fax's first, whose detail names the other party.
func startsFax(action string) bool {
	return action == "receive" || action == "submit" || action == "import-fax"
}

var otherParty = regexp.MustCompile(`\b(?:from|to) ([+(\d][\d ()/.-]*)`)

// minNumber is the number of digits that identify a fax number without its prefixes.
const minNumber = 6

// exchangedWith reports whether a is the first entry of a fax from or to number. The record has
// numbers as each site's carrier gave them, so they are compared from the end.
func exchangedWith(a fax.Activity, number string) bool {
	m := otherParty.FindStringSubmatch(a.Detail)
	if m == nil || !startsFax(a.What) {
		return false
	}
	x, y := significantDigits(m[1]), significantDigits(number)
	return x == y || min(len(x), len(y)) >= minNumber && (strings.HasSuffix(x, y) || strings.HasSuffix(y, x))
}

var nonDigits = regexp.MustCompile(`\(0\)|\D`)

func significantDigits(number string) string {
	return strings.TrimLeft(nonDigits.ReplaceAllString(number, ""), "0")
}
