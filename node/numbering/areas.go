package numbering

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// minLocal is the fewest digits of a local number. A shorter one may be an extension that no setting declares.
const minLocal = 5

// WithArea returns the international form of a number that is local at site. Any other text stays as typed.
func WithArea(site Site, typed string) string {
	n, _ := phone.Read(typed) // site reports the error
	if to, err := site.Read(typed); err == nil && isLocal(site.Home(), n, to) {
		return site.Home()[1] + n.String()
	}
	return typed
}

// isLocal reports whether n gets its canonical form from the area code in home.
func isLocal(home []string, n phone.Number, canonical string) bool {
	number, _, _ := strings.Cut(canonical, ",")
	return len(home) > 1 && len(n.Digits) >= minLocal && number == home[1]+n.Digits
}

// Areas lists the distinct locations of a cluster.
type Areas []Place

// AreasOf returns the locations of nodes. A node without an area code has that of its site, if any.
func AreasOf(nodes []fax.Node) (all Areas) {
	for _, n := range nodes {
		located := func(other fax.Node) bool { return other.Site == n.Site && other.Location.Area != "" }
		if (n.Location.Area != "" || !slices.ContainsFunc(nodes, located)) && !slices.Contains(all, Place(n.Location)) {
			all = append(all, Place(n.Location))
		}
	}
	return all
}

// Readings returns the international numbers that a local number may stand for, if it is not known where it
// was typed. certain is set if it means the same everywhere. Extensions and other numbers have no readings.
func (areas Areas) Readings(typed string) (numbers []string, certain bool) {
	n, err := phone.Read(typed)
	if err != nil || strings.IndexAny(n.Digits, "+0") == 0 {
		return nil, false
	}
	var local, unknown bool
	for _, p := range areas {
		switch canonical := p.Canonical(n); {
		case p.extension(n.Digits):
			return nil, false
		case !strings.HasPrefix(canonical, "+"):
			unknown = true
		default:
			local = local || isLocal(p.Home(), n, canonical)
			numbers = append(numbers, canonical+n.MarkedAfter())
		}
	}
	if !local {
		return nil, false
	}
	slices.Sort(numbers)
	numbers = slices.Compact(numbers)
	return numbers, len(numbers) == 1 && !unknown
}
