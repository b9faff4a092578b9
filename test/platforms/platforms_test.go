package platforms

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	ground.Roomy()
	os.Exit(m.Run())
}

// TestPlatforms type-checks both programs for every release platform except linux/amd64,
// which CI builds.
func TestPlatforms(t *testing.T) {
	ground.Release(t)
	for _, platform := range []string{"linux/arm64", "windows/amd64", "darwin/arm64"} {
		for _, fault := range typeErrors(t, platform, "./cmd/...") {
			t.Errorf("%s: %s", platform, fault)
		}
	}
}

// TestFaultIsFound checks that a call missing on one platform is reported there, and only
// there.
func TestFaultIsFound(t *testing.T) {
	ground.Release(t)
	const unixOnly = "./test/platforms/testdata/unixonly"
	if got := typeErrors(t, "windows/amd64", unixOnly); len(got) != 1 || !strings.Contains(got[0], "undefined: syscall.Umask") {
		t.Errorf("on Windows: %q", got)
	}
	if got := typeErrors(t, "darwin/arm64", unixOnly); len(got) != 0 {
		t.Errorf("on macOS: %q", got)
	}
}

// typeErrors returns the type errors of the matching packages and their dependencies on a
// platform.
func typeErrors(t *testing.T, platform, pattern string) (found []string) {
	t.Helper()
	root, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	system, processor, _ := strings.Cut(platform, "/")
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedModule | packages.NeedTypes,
		Dir:  root,
		Env:  append(os.Environ(), "GOOS="+system, "GOARCH="+processor, "CGO_ENABLED=0"),
	}, pattern)
	if err != nil || len(loaded) == 0 {
		t.Fatalf("%s for %s: %d packages, %v", pattern, platform, len(loaded), err)
	}
	for p := range packages.Postorder(loaded) {
		for _, e := range p.Errors {
			found = append(found, e.Error())
		}
	}
	return found
}
