package cli

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestActivityDetail(t *testing.T) {
	for _, c := range []struct{ what, stored, want string }{
		{"split", "into b: pages [1 4 5]", "pages 1, 4 and 5 copied to fax b"},
		{"split-from", "from a: pages [4]", "page 4 copied from fax a"},
		{"split", "into b: pages [1 2 1", "into b: pages [1 2 1"}, // truncated
		{"comment", "from a: pages [4]", "from a: pages [4]"},
	} {
		if got := ActivityDetail(fax.Activity{What: c.what, Detail: c.stored}); got != c.want {
			t.Errorf("%s %q: got %q, want %q", c.what, c.stored, got, c.want)
		}
	}
}
