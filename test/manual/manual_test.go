package manual

import (
	"flag"
	"fmt"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var repository = os.DirFS("../..")

var (
	codeBlock = regexp.MustCompile("(?ms)^```.*?^```")
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug = regexp.MustCompile(`[^\pL\pN _-]`)
	mention   = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	subject   = regexp.MustCompile(`^(Package |Command )?[^ ]+ `)
)

func read(t *testing.T, name string) string {
	t.Helper()
	data, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// files returns the names of all files outside hidden and build directories.
func files(t *testing.T) (names []string) {
	t.Helper()
	err := fs.WalkDir(repository, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case !d.IsDir():
			names = append(names, name)
		case name != "." && strings.HasPrefix(d.Name(), "."), name == "bin", name == "dist":
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// checkTarget checks that a file exists and has the heading that the anchor names.
func checkTarget(t *testing.T, from, file, anchor string) {
	t.Helper()
	if _, err := fs.Stat(repository, file); err != nil {
		t.Errorf("%s refers to %s, which does not exist", from, file)
		return
	}
	if anchor == "" {
		return
	}
	for _, h := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(read(t, file), ""), -1) {
		if strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-") == anchor {
			return
		}
	}
	t.Errorf("%s refers to %s#%s, but there is no such heading", from, file, anchor)
}

func TestLinks(t *testing.T) {
	pages, err := fs.Glob(repository, "docs/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	for _, page := range append(pages, "docs/README.md", "README.md", "CONTRIBUTING.md", "SECURITY.md") {
		for _, m := range link.FindAllStringSubmatch(codeBlock.ReplaceAllString(read(t, page), ""), -1) {
			switch file, anchor, _ := strings.Cut(m[1], "#"); {
			case strings.Contains(file, "://"):
			case file == "":
				checkTarget(t, page, page, anchor)
			default:
				checkTarget(t, page, path.Join(path.Dir(page), file), anchor)
			}
		}
	}
	index := read(t, "docs/README.md")
	for _, page := range pages {
		if !strings.Contains(index, "("+strings.TrimPrefix(page, "docs/")+")") {
			t.Errorf("docs/README.md does not link to %s", page)
		}
	}
}

func TestAlarmsHaveRemedies(t *testing.T) {
	for _, kind := range fax.AlarmKinds {
		file, anchor, _ := strings.Cut(kind.Remedy(), "#")
		checkTarget(t, "the alarm "+string(kind), file, anchor)
	}
}

// Help texts, comments and scripts refer to pages by their path.
func TestReferencesInSource(t *testing.T) {
	for _, name := range files(t) {
		for _, m := range mention.FindAllString(read(t, name), -1) {
			file, anchor, _ := strings.Cut(m, "#")
			checkTarget(t, name, file, anchor)
		}
	}
}

var rewrite = flag.Bool("rewrite", false, "regenerate the package index in docs/develop/packages.md")

// The package index has the first sentence of each package comment.
func TestPackageIndex(t *testing.T) {
	const page, begin, end = "docs/develop/packages.md", "<!-- generated: go test ./test/manual -rewrite -->\n", "<!-- end -->"
	synopses := map[string]string{}
	for _, name := range files(t) {
		dir := path.Dir(name)
		if path.Ext(name) != ".go" || synopses[dir] != "" || strings.HasSuffix(dir, "test") || strings.Contains(dir, "testdata") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		synopses[dir] = subject.ReplaceAllString(new(doc.Package).Synopsis(f.Doc.Text()), "")
	}
	var index strings.Builder
	for _, dir := range slices.Sorted(maps.Keys(synopses)) {
		if synopses[dir] == "" {
			t.Errorf("%s has no package comment", dir)
		}
		fmt.Fprintf(&index, "- `%s` %s\n", dir, synopses[dir])
	}
	head, rest, _ := strings.Cut(read(t, page), begin)
	current, tail, _ := strings.Cut(rest, end)
	if *rewrite {
		if err := os.WriteFile("../../"+page, []byte(head+begin+index.String()+end+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if current != index.String() {
		t.Errorf("the package index in %s is out of date; run this test with -rewrite", page)
	}
}
