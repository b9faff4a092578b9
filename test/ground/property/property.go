// Package property runs property tests with a fixed seed, so that a commit always gets the same
// verdict. RAPID_SEED or -rapid.seed selects another; 0 draws a new one.
package property

import (
	"flag"
	"os"

	"pgregory.net/rapid"
)

func init() {
	if os.Getenv("RAPID_SEED") == "" {
		if err := flag.Set("rapid.seed", "1"); err != nil {
			panic(err)
		}
	}
}

// Check is rapid.Check with the fixed seed.
func Check(t rapid.TB, property func(*rapid.T)) {
	t.Helper()
	t.Logf("RAPID_SEED=%s", os.Getenv("RAPID_SEED")) // the test cache sees only variables that a test reads
	rapid.Check(t, property)
}
