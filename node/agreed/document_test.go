package agreed

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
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
	for _, s := range List(nil) {
		if s.Name == Apart.name { // superseded by shared-calls
			continue
		}
		want += fmt.Sprintf("| `%s` | `%s` | %s |\n", s.Name, s.Default, strings.ReplaceAll(s.Meaning, "|", `\|`))
	}
	want += "\n"
	if *rewrite {
		if err := os.WriteFile(file, []byte(head+tableBegin+want+tableEnd+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if table != want {
		t.Errorf("the table of %s is not that of the source: run this test with -rewrite, and read the difference", file)
	}
}
