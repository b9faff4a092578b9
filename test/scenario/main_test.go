//go:build unix

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// binDir is the directory of the two binaries, set by TestMain.
var binDir string

// TestMain builds the binaries without debug information,
// which takes a third of the link time. They use fast password hashing.
func TestMain(m *testing.M) {
	os.Exit(withBinaries(m.Run))
}

// parentBinaries is the environment variable that passes binDir to a test that runs itself again.
const parentBinaries = "FAXMESH_SCENARIO_BINARIES"

func withBinaries(run func() int) int {
	if binDir = os.Getenv(parentBinaries); binDir != "" {
		return run()
	}
	dir, err := os.MkdirTemp("", "faxmesh-scenario-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	build := exec.Command("go", "build", "-tags=quickhashes", "-ldflags=-w", "-o", dir, "../../cmd/faxmesh", "../../cmd/faxmeshd")
	if out, err := build.CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "cannot build the programs: %v\n%s", err, out)
		return 1
	}
	binDir = dir
	ground.Most(ground.Size(16, 8)) // the tests mostly wait; the gate runs fewer of those with a browser
	ground.InMemory()               // after the build: tmpfs may forbid executables
	return ground.WithoutPeers(run)
}
