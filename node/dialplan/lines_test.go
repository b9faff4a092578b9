package dialplan

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestLinesHas(t *testing.T) {
	some := linesOf(&fax.PlanRule{Lines: []string{"south/line2", "north/line1"}}, nil)
	for name, want := range map[string]bool{"line2": true, "line2.1": true, "line2.12": true, "line1": false, "line21": false} {
		if got := some.Has("south", name, ""); got != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
