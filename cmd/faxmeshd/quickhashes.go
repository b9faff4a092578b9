//go:build quickhashes

package main

import (
	"os"

	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// The quickhashes build tag makes password hashing cheap. Only test/scenario uses it;
// hashing would otherwise take a quarter of its CPU time.
func init() {
	if os.Getenv("FAXMESH_REAL_HASHES") == "1" { // for tests of memory and load
		return
	}
	passwords.Cost.Memory, passwords.Cost.Time = 64, 1
	archive.Cost.Memory, archive.Cost.Time = 64, 1
}
