package hostcheck

import (
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
)

// Isolation checks that the programs that read untrusted documents are kept from the node's files.
func Isolation(can fence.Strength, programs []string) []Finding {
	if can.Files || len(programs) == 0 {
		return nil
	}
	return finding("[DOCUMENTS]", "converters run without isolation and can read this node's keys: %s; use Linux with Landlock, or turn them off", strings.Join(programs, ", "))
}
