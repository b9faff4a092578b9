package floors

import (
	_ "embed"
	"slices"
	"strings"
	"testing"
)

//go:embed released.txt
var released string

// Programs can import any package outside an internal directory, even one that is not promised to stay.
// So a new package that only the server links belongs in one.
func TestNewServerPackagesAreInternal(t *testing.T) {
	for _, pkg := range publicServerPackages(imports(t, repository(t))) {
		if !slices.Contains(strings.Split(strings.ReplaceAll(released, "\r", ""), "\n"), pkg) {
			t.Errorf("only the server uses the new package %s: move it below a directory named internal", pkg)
		}
	}
}

func TestPublicServerPackages(t *testing.T) {
	got := publicServerPackages(map[string][]string{
		"cmd/faxmeshd":    {module + "node", module + "shared", "os"},
		"cmd/faxmesh":     {module + "shared"},
		"node":            {module + "node/internal/a"},
		"node/internal/a": {module + "deep"},
		"test/tool":       {module + "deep"},
	})
	if want := []string{"deep", "node"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// publicServerPackages returns, sorted, the packages outside internal directories that the server
// links and the client does not.
func publicServerPackages(graph map[string][]string) (found []string) {
	client := linked(graph, "cmd/faxmesh", map[string]bool{"cmd/faxmeshd": true})
	for pkg := range linked(graph, "cmd/faxmeshd", map[string]bool{}) {
		if !client[pkg] && !isInternal(pkg) {
			found = append(found, pkg)
		}
	}
	slices.Sort(found)
	return found
}

// linked adds pkg and the packages of the module that it depends on to set, and returns set.
func linked(graph map[string][]string, pkg string, set map[string]bool) map[string]bool {
	set[pkg] = true
	for _, path := range graph[pkg] {
		if ours, ok := strings.CutPrefix(path, module); ok && !set[ours] {
			linked(graph, ours, set)
		}
	}
	return set
}
