package disclosure

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Entries up to release 0.6 have only their text. These expressions find the values in it.
var (
	otherParty     = regexp.MustCompile(`\b(?:from|to) ([+(\d][\d ()/.-]*)`)
	confirmedPages = regexp.MustCompile(`, status \d+, (\d+) pages confirmed: `)
	madeCopy       = regexp.MustCompile(`^(?:resend as (\S+) to |mark (\S+)$|split into (\S+): |sent .*, as received fax (\S+), \d+ pages$)`)
	deliveryTarget = regexp.MustCompile(
		`^(?:hand-out \S+ (.+)|print\S* on (\S+) for |\S+-(?:delivered|failed) (?:received|assigned), to (?:[^/@:]+/)?(.+?): )`)
)

// valuesOf returns the values of an entry. Those of an old entry identify no people.
func valuesOf(a fax.Activity) (v fax.ActivityValues) {
	if a.Values != nil {
		v = *a.Values
		if a.What != handOut || v.Target != "" { // a hand-out may have been noted before the upgrade, and committed after it
			return v
		}
	}
	find := func(pattern *regexp.Regexp) string {
		if m := pattern.FindStringSubmatch(a.What + " " + a.Detail); m != nil {
			return strings.Join(m[1:], "") // only one group matches
		}
		return ""
	}
	v.Number, v.Copy, v.Target = find(otherParty), find(madeCopy), find(deliveryTarget)
	v.Pages, _ = strconv.Atoi(find(confirmedPages))
	return v
}
