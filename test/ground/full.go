package ground

import (
	"os"
	"testing"
)

// Full asks for all that tests can do, which takes minutes: .ci/run does.
var Full = os.Getenv("FAXMESH_TEST_FULL") == "1"

// Long skips a test that takes long, unless all is asked for. It names what shows the
// same in short.
func Long(t testing.TB, short string) {
	t.Helper()
	if !Full {
		t.Skip("is left to FAXMESH_TEST_FULL=1; in short: " + short)
	}
}

// Size is how large a test makes something: short, unless all is asked for.
func Size[T any](short, full T) T {
	if Full {
		return full
	}
	return short
}

// Bulk skips a test under the race detector. It is for tests that work through much data
// in one goroutine, or in those that other tests of the package start too. The detector
// makes them ten times slower, and sees nothing new.
func Bulk(t testing.TB) {
	t.Helper()
	if race {
		t.Skip("runs without the race detector only: its goroutines are those of other tests")
	}
}
