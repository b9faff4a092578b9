//go:build linux

package releases

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// build returns a directory with faxmesh, faxmeshd and testdata/program, all built from a commit.
// "" stands for the work tree.
func build(t *testing.T, commit string) string {
	source, program, out := "../..", "./test/releases/testdata/program", t.TempDir()
	if commit == "" {
		ground.DependOnSource(t)
	} else {
		source, program = t.TempDir(), "./program"
		archive := filepath.Join(source, "source.tar")
		mustRun(t, exec.Command("git", "-C", "../..", "archive", "-o", archive, commit))
		mustRun(t, exec.Command("tar", "-C", source, "-xf", archive))
		must(t, os.CopyFS(filepath.Join(source, program), os.DirFS("testdata/program")))
	}
	// With -trimpath, the build cache does not depend on the directory.
	mustRun(t, exec.Command("go", "build", "-C", source, "-trimpath", "-buildvcs=false", "-o", out, "./cmd/faxmesh", "./cmd/faxmeshd", program))
	return out
}

func mustRun(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
