package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var repository = os.DirFS("../..")

var (
	codeBlock = regexp.MustCompile("(?ms)^```.*?^```")
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug = regexp.MustCompile(`[^\pL\pN _-]`)
	mention   = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	code      = regexp.MustCompile("`([^`]+)`")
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
	for _, page := range append(pages, "README.md", "CONTRIBUTING.md", "SECURITY.md") {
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
	readme := read(t, "README.md")
	for _, page := range pages {
		if !strings.Contains(readme, "("+page+")") {
			t.Errorf("README.md does not link to %s", page)
		}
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

func TestPackageMap(t *testing.T) {
	_, table, _ := strings.Cut(read(t, "docs/develop/architecture.md"), "\n## Packages\n")
	table, _, _ = strings.Cut(table, "\n## ")
	listed := map[string]bool{}
	for row := range strings.Lines(table) {
		if names := code.FindAllStringSubmatch(row, -1); strings.HasPrefix(row, "|") && len(names) > 1 {
			for _, name := range names[1:] {
				listed[path.Join(names[0][1], name[1])] = true
			}
		}
	}
	exists := map[string]bool{}
	for _, name := range files(t) {
		dir := path.Dir(name)
		if path.Ext(name) != ".go" || exists[dir] || strings.HasSuffix(dir, "test") || strings.Contains(dir, "testdata") {
			continue
		}
		if exists[dir] = true; !listed[dir] {
			t.Errorf("the package map lacks %s", dir)
		}
	}
	for dir := range listed {
		if !exists[dir] {
			t.Errorf("the package map lists %s, which does not exist", dir)
		}
	}
}
