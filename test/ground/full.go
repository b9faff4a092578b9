package ground

import (
	"os"
	"testing"
)

// Full enables the complete test suite, which takes minutes. .ci/run sets it.
var Full = full()

// full reads the variable again, because the test cache ignores reads before the first test.
func full() bool { return os.Getenv("FAXMESH_TEST_FULL") == "1" }

// Long skips a slow test unless Full is set. short names the faster test that covers the
// same behaviour.
func Long(t testing.TB, short string) {
	t.Helper()
	if !full() {
		t.Skip("needs FAXMESH_TEST_FULL=1; shorter coverage: " + short)
	}
}

// Size returns long if Full is set, and short otherwise.
func Size[T any](short, long T) T {
	if full() {
		return long
	}
	return short
}

// Release skips a test unless .ci/run full is running. It is for slow tests of the development
// tools and of the build for other platforms.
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
