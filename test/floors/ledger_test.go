package floors

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// familyParagraph matches the start of a comment's paragraph that describes a family of files.
var familyParagraph = regexp.MustCompile(`(?m)^//\r?\n// ([a-z]+)_\* `)

// The ledger is one large package, so the names of its files must show its structure.
func TestLedgerFilesAreInFamilies(t *testing.T) {
	dir := filepath.Join(repository(t), "cluster", "ledger")
	doc, err := os.ReadFile(filepath.Join(dir, "doc.go"))
	if err != nil {
		t.Fatal(err)
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	strays, empty := checkFamilies(string(doc), paths)
	for _, name := range strays {
		t.Errorf("cluster/ledger/%s is in no family; name it FAMILY_SUBJECT.go after one in doc.go", name)
	}
	for _, family := range empty {
		t.Errorf("the family %s has no source file; delete its paragraph from cluster/ledger/doc.go", family)
	}
}

func TestCheckFamilies(t *testing.T) {
	const doc = `// Package p has families.
//
// job_* has jobs, but
// mail_* does not start a paragraph.
//
// task_* has only a test.
package p`
	strays, empty := checkFamilies(doc, []string{
		"doc.go", "job_lists.go", "job_lists_test.go", "task_undo_test.go",
		"job.go", "job_test.go", "jobs_old.go", "mail_dsn.go",
	})
	if want := []string{"job.go", "job_test.go", "jobs_old.go", "mail_dsn.go"}; !slices.Equal(strays, want) {
		t.Errorf("got the strays %v, want %v", strays, want)
	}
	if want := []string{"task"}; !slices.Equal(empty, want) {
		t.Errorf("got the empty families %v, want %v", empty, want)
	}
}

// checkFamilies returns the names of the files that are in none of the families that doc describes, and
// the families without a source file.
func checkFamilies(doc string, paths []string) (strays, empty []string) {
	families := map[string]bool{}
	for _, m := range familyParagraph.FindAllStringSubmatch(doc, -1) {
		families[m[1]] = true
	}
	unused := maps.Clone(families)
	for _, path := range paths {
		name := filepath.Base(path)
		stem, isTest := strings.CutSuffix(name, "_test.go")
		family, _, hasSubject := strings.Cut(stem, "_")
		switch {
		case name == "doc.go":
		case !hasSubject || !families[family]:
			strays = append(strays, name)
		case !isTest:
			delete(unused, family)
		}
	}
	return strays, slices.Sorted(maps.Keys(unused))
}
