package agreed

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Kept is the number of lines per site that are reserved for receiving.
type Kept struct {
	each  int // default for sites not listed
	sites map[string]int
}

// Of returns the number of telephone lines reserved for receiving at site.
func (k Kept) Of(site string) int {
	if n, named := k.sites[site]; named {
		return n
	}
	return k.each
}

const (
	forReceiving = "lines-for-receiving"
	maxKept      = 1000
)

// ForReceiving reserves lines for incoming faxes.
var ForReceiving = setting(forReceiving,
	"Number of lines per site reserved for receiving, such as `1` or, with an exception for one site, `1, Berlin=2`. A site's last line that can send is never reserved.",
	"0", readKept, writeKept)

func readKept(value string) (k Kept, err error) {
	k.sites = make(map[string]int)
	several := false
	for part := range strings.SplitSeq(value, ",") {
		site, count, named := strings.Cut(part, "=")
		if !named {
			site, count = "", part
		}
		n, err := strconv.Atoi(strings.TrimSpace(count))
		if site = strings.TrimSpace(site); err != nil || n < 0 || n > maxKept || !named && several || named && fax.CheckName("site", site) != nil {
			return Kept{}, fmt.Errorf("invalid line count %.40q; use a number from 0 to %d, optionally followed by counts for single sites, as in \"1, Berlin=2\"", strings.TrimSpace(part), maxKept)
		}
		if named {
			k.sites[site] = n
		} else {
			k.each, several = n, true
		}
	}
	return k, nil
}

func writeKept(k Kept) string {
	text := strconv.Itoa(k.each)
	for _, site := range slices.Sorted(maps.Keys(k.sites)) {
		text += fmt.Sprintf(", %s=%d", site, k.sites[site])
	}
	return text
}

// MapSites returns stored with each site that a value names replaced by the result of name.
func MapSites(stored Stored, name func(site string) string) Stored {
	old := ForReceiving.In(stored)
	if len(old.sites) == 0 {
		return stored
	}
	mapped := Kept{old.each, map[string]int{}}
	for _, site := range slices.Sorted(maps.Keys(old.sites)) {
		mapped.sites[name(site)] = old.sites[site]
	}
	stored = slices.Clone(stored)
	stored[slices.IndexFunc(stored, func(s fax.ClusterSetting) bool { return s.Name == forReceiving })].Value = writeKept(mapped)
	return stored
}
