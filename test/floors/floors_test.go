package floors

import (
	_ "embed"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

//go:embed floors.txt
var table string

const module = "github.com/faxmesh/faxmesh/"

// rules holds the sections of floors.txt.
type rules struct {
	layers, forbidden, libraries map[string][]string
}

func readRules(t *testing.T) rules {
	t.Helper()
	r := rules{map[string][]string{}, map[string][]string{}, map[string][]string{}}
	sections := map[string]map[string][]string{"[layers]": r.layers, "[forbidden]": r.forbidden, "[libraries]": r.libraries}
	var section map[string][]string
	for i, line := range strings.Split(table, "\n") {
		text, _, _ := strings.Cut(line, "#")
		words := strings.Fields(text)
		switch {
		case len(words) == 0:
		case sections[words[0]] != nil:
			section = sections[words[0]]
		case section == nil || len(words) < 2 || words[1] != ":":
			t.Fatalf("floors.txt:%d: want a section, or NAME : NAMES…", i+1)
		case section[words[0]] != nil:
			t.Fatalf("floors.txt:%d: %s is listed twice", i+1, words[0])
		default:
			section[words[0]] = words[2:]
		}
	}
	return r
}

// violations returns, sorted, a message for each import in graph that breaks a rule.
func (r rules) violations(graph map[string][]string) (found []string) {
	report := func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) }
	for pkg, list := range graph {
		allowed, ok := longestMatch(r.layers, pkg, "")
		if !ok {
			report("%s is in no layer", pkg)
			continue
		}
		for _, imported := range list {
			ours, isOurs := strings.CutPrefix(imported, module)
			host, _, _ := strings.Cut(imported, "/")
			users, _ := longestMatch(r.libraries, imported, "/...")
			if isOurs && !matches(allowed, ours) {
				report("%s imports %s, which its layer may not", pkg, ours)
			} else if !isOurs && strings.Contains(host, ".") && !matches(users, pkg) {
				report("%s imports %s, but is not listed for that library", pkg, imported)
			}
		}
		for pattern, forbidden := range r.forbidden {
			if !matches([]string{pattern}, pkg) {
				continue
			}
			for dependency := range linked(graph, pkg, map[string]bool{}) {
				if matches(forbidden, dependency) {
					report("%s depends on %s, which is forbidden", pkg, dependency)
				}
			}
		}
	}
	slices.Sort(found)
	return found
}

// imports returns the imports of every package in the module, excluding test files.
func imports(t *testing.T, root string) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if base := d.Name(); name != root && (strings.HasPrefix(base, ".") || base == "testdata") {
				return filepath.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		dir, err := filepath.Rel(root, filepath.Dir(name))
		if err != nil {
			return err
		}
		pkg := filepath.ToSlash(dir)
		if found[pkg] == nil {
			found[pkg] = []string{} // include packages without imports
		}
		for _, spec := range file.Imports {
			what, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				return err
			}
			if !slices.Contains(found[pkg], what) {
				found[pkg] = append(found[pkg], what)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestImports(t *testing.T) {
	for _, violation := range readRules(t).violations(imports(t, repository(t))) {
		t.Errorf("%s; see test/floors/floors.txt", violation)
	}
}

// A rule would lose its effect unnoticed if its package were renamed.
func TestRulesNameExistingPackages(t *testing.T) {
	r := readRules(t)
	packages := slices.Collect(maps.Keys(imports(t, repository(t))))
	for _, section := range []map[string][]string{r.layers, r.forbidden} {
		for name, list := range section {
			for _, pattern := range append([]string{name}, list...) {
				if !slices.ContainsFunc(packages, func(pkg string) bool { return matches([]string{pattern}, pkg) }) {
					t.Errorf("floors.txt names %s, which does not exist", pattern)
				}
			}
		}
	}
}

// TestViolations adds one import at a time to the module's real imports.
func TestViolations(t *testing.T) {
	r, graph := readRules(t), imports(t, repository(t))
	for _, c := range []struct{ pkg, imported, want string }{
		{"modem/t30", module + "clientlib/fax", "modem/t30 imports clientlib/fax, which its layer may not"},
		{"clientlib", module + "cluster/pause", "clientlib imports cluster/pause, which its layer may not"},
		{"cluster/new", module + "node/ids", "cluster/new imports node/ids, which its layer may not"},
		{"node", module + "cmd/terminal", "node imports cmd/terminal, which its layer may not"},
		{"internal/new", "os", "internal/new is in no layer"},
		{"node/web", module + "cluster/ledger", "node/web depends on cluster/ledger, which is forbidden"},
		{"node/internal/bookio", module + "node/desk", "node/api depends on cluster/ledger, which is forbidden"},
		{"node/cover", module + "cluster/pause", "cmd/faxmesh depends on cluster/pause, which is forbidden"},
		{"node", "github.com/hashicorp/raft", "node imports github.com/hashicorp/raft, but is not listed for that library"},
		{"node", "example.com/new", "node imports example.com/new, but is not listed for that library"},
	} {
		changed := maps.Clone(graph)
		changed[c.pkg] = append(slices.Clone(graph[c.pkg]), c.imported)
		if got := r.violations(changed); !slices.Contains(got, c.want) {
			t.Errorf("%s imports %s: got %q, want %q", c.pkg, c.imported, got, c.want)
		}
	}
}

// TestNoGenericPackageNames rejects names such as util and common.
func TestNoGenericPackageNames(t *testing.T) {
	refused := []string{"util", "utils", "common", "core", "manager", "handler", "types", "models", "service", "base", "helpers"}
	for pkg := range imports(t, repository(t)) {
		if slices.Contains(refused, path.Base(pkg)) {
			t.Errorf("package %s: the name says nothing", pkg)
		}
	}
}

// matches reports whether name is in list. An entry ending in /... matches everything below
// it, and * matches everything.
func matches(list []string, name string) bool {
	return slices.ContainsFunc(list, func(entry string) bool {
		if below, ok := strings.CutSuffix(entry, "/..."); ok {
			return name == below || strings.HasPrefix(name, below+"/")
		}
		return entry == name || entry == "*"
	})
}

// longestMatch returns the list of the longest key that, with suffix appended, matches name.
func longestMatch(section map[string][]string, name, suffix string) ([]string, bool) {
	best := ""
	for key := range section {
		if len(key) > len(best) && matches([]string{key + suffix}, name) {
			best = key
		}
	}
	return section[best], best != ""
}

// repository returns the root directory of the module.
func repository(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
		t.Fatal(err)
	}
	return dir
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
