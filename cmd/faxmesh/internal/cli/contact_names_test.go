package cli

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A local number that was dialled in Munich is not that of the contact in Berlin.
func TestJobIsNamedByItsDialledNumber(t *testing.T) {
	j := fax.Job{Number: "5550102", To: "+49895550102"}
	names := ContactNames{"5550102": "Berlin", "+49895550102": "Munich"}
	if asked, label := CalledNumbers([]fax.Job{j}), names.JobLabel(j); !slices.Equal(asked, []string{j.To}) || label != "5550102 (Munich)" {
		t.Errorf("the lookup asks for %q, and the label is %q", asked, label)
	}
}
