package ground

import (
	"flag"
	"fmt"
	"os"
	"testing"
)

// Full enables the complete test suite, which takes minutes. .ci/run sets it.
var Full = full()

// full reads the variable again, because the test cache ignores reads before the first test.
func full() bool { return os.Getenv("FAXMESH_TEST_FULL") == "1" }

// runsLong reports whether slow tests run: if Full is set, under the race detector, and if -run
// selects the tests.
func runsLong() bool { return full() || race || flag.Lookup("test.run").Value.String() != "" }

// Long leaves a slow test out of a plain go test. The test runs if Full is set, with -race, and if
// -run selects it. shorter optionally names faster tests of the same behaviour.
func Long(t testing.TB, shorter ...string) {
	t.Helper()
	if runsLong() {
		return
	}
	for _, name := range shorter {
		t.Log("shorter coverage: " + name)
	}
	t.Skip("needs FAXMESH_TEST_FULL=1 or -run")
}

// ScriptCondition implements testscript's Params.Condition. The line "[!long] skip" does for a
// script what Long does for a test.
func ScriptCondition(name string) (bool, error) {
	if name != "long" {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	return runsLong(), nil
}

// Size returns long if Full is set, and short otherwise.
func Size[T any](short, long T) T {
	if full() {
		return long
	}
	return short
}

// Release skips a test unless .ci/run full is running. It is for slow tests of the development
// tools, of the build for other platforms, and with a second domain controller.
func Release(t testing.TB) {
	t.Helper()
	if os.Getenv("FAXMESH_TEST_RELEASE") != "1" {
		t.Skip("needs FAXMESH_TEST_RELEASE=1")
	}
	DependOnSource(t)
}

// Bulk skips the test under the race detector. Use it for data-heavy tests whose
// concurrency, if any, other tests cover: the detector would make them ten times slower and
// find nothing new.
func Bulk(t testing.TB) {
	t.Helper()
	if race {
		t.Skip("skipped under the race detector: other tests cover its goroutines")
	}
}
