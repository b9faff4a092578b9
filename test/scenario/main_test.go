//go:build unix

package scenario

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

const buildTime = 30 * time.Minute

// binDir is the directory of the two binaries, set by TestMain.
var binDir string

// TestMain builds the binaries as the README describes, but without debug information,
// which takes a third of the link time. Except in a full run, they use fast password
// hashing.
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
	ctx, cancel := context.WithTimeout(context.Background(), buildTime)
	defer cancel()
	tags := "-tags=quickhashes"
	if ground.Full {
		tags = "-tags="
	}
	for _, program := range []string{"faxmesh", "faxmeshd"} {
		// go run caches the linked binary; go build would link it every time.
		build := exec.CommandContext(ctx, "go", "run", tags, "-ldflags=-w", "-exec=cp -t "+dir, "./cmd/"+program)
		build.Dir = filepath.Join("..", "..")
		if out, err := build.CombinedOutput(); err != nil {
			fmt.Fprintf(os.Stderr, "%s cannot be built: %v\n%s", program, err, out)
			return 1
		}
	}
	binDir = dir
	ground.Most(16)   // the tests mostly wait
	ground.InMemory() // after the build: tmpfs may forbid executables
	return run()
}
