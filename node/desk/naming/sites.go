package naming

import (
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// CheckSite validates the name of a site. Place names often have an apostrophe, so the error
// suggests a name without it.
func CheckSite(name string) error {
	if plain := strings.ReplaceAll(name, "'", ""); plain != name && fax.CheckName("site", plain) == nil {
		return fax.Errorf(fax.Invalid, "a site name cannot contain an apostrophe; write %q", plain)
	}
	return fax.CheckName("site", name)
}
