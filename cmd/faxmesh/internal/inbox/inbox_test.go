package inbox

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestCameFrom(t *testing.T) {
	f := fax.ReceivedFax{Remote: "City Hospital", Caller: "+49 30 5550102"}
	for from, want := range map[string]bool{
		"hospital": true, "+49305550102": true, "0049 30 5550102": true, "5550102": true, "030 5550102": true, "5550103": false, "court": false,
	} {
		if got := cameFrom(f, from); got != want {
			t.Errorf("%q: %v", from, got)
		}
	}
}
