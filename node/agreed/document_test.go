package agreed

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the table of docs/reference/settings.md again")

const (
	tableBegin = "<!-- from the source: go test ./node/agreed -run TestDocument -rewrite -->\n"
	tableEnd   = "<!-- end of the cluster's settings -->\n"
)

// TestDocument compares the table in docs/reference/settings.md with the declarations.
func TestDocument(t *testing.T) {
	file := filepath.Join("..", "..", "docs", "reference", "settings.md")
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	head, rest, ok := strings.Cut(string(data), tableBegin)
	table, tail, closed := strings.Cut(rest, tableEnd)
	if !ok || !closed {
		t.Fatalf("%s has no place for the table", file)
	}
	want := "\n| setting | default | meaning |\n|---|---|---|\n"
	redials, listed := redialTable()
	for _, s := range List(nil) {
		if listed[s.Name] || s.Name == Apart.name { // Apart is superseded by shared-calls
			continue
		}
		want += fmt.Sprintf("| `%s` | `%s` | %s |\n", s.Name, s.Default, strings.ReplaceAll(s.Meaning, "|", `\|`))
	}
	want += "\n" + redials + "\n"
	if *rewrite {
		if err := os.WriteFile(file, []byte(head+tableBegin+want+tableEnd+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if table != want {
		t.Errorf("the table of %s is not that of the source: run this test with -rewrite, and read the difference", file)
	}
}

// redialTable returns a table with one row for each pair of redial settings, and the names in it.
func redialTable() (table string, listed map[string]bool) {
	defaults := map[string]string{}
	for _, s := range List(nil) {
		defaults[s.Name] = s.Default
	}
	limit := regexp.MustCompile(`^If (.+), the fax fails after this many (.+)\.$`)
	table = "A failed call is redialled after each delay in turn, and the last delay repeats.\n\n" +
		"| if | delays | the fax fails after |\n|---|---|---|\n"
	listed = map[string]bool{}
	for _, s := range List(nil) {
		m := limit.FindStringSubmatch(s.Meaning)
		if m == nil {
			continue
		}
		delays := strings.TrimSuffix(s.Name, "-most")
		table += fmt.Sprintf("| %s | `%s`: `%s` | `%s`: %s %s |\n", m[1], delays, defaults[delays], s.Name, s.Default, m[2])
		listed[delays], listed[s.Name] = true, true
	}
	return table, listed
}
