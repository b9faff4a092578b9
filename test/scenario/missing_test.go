//go:build linux

package scenario

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func (l *lab) deleteDocuments(t *testing.T) {
	t.Helper()
	for range 2 { // repair may copy a file between two deletions
		files, _ := filepath.Glob(l.path("*/cluster/documents/??/??/*")) // the pattern is valid
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// A reader of a fax whose pages are lost gets the reason, and not an empty sheet.
func TestBrowserExplainsLostPages(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestLostPages of package node")
	tab, w := startChromium(t), newWard(t, "NCFX_STORAGE_CACHE=0")
	w.arrive(1)
	w.lab.deleteDocuments(t)
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	b.awaitText("are lost: no server has an intact copy")
	b.checkAccessibility("a fax without pages")
}

// TestMissing deletes all documents of a running cluster, and puts them back from a backup.
func TestMissing(t *testing.T) {
	ground.Long(t, "TestLostPages of package node")
	t.Parallel()
	s := newCallFixture(t)
	l, job := s.sender.lab, s.scheduleLetter(t)
	want := s.pages(t, job)
	phrase := l.file(t, "phrase", []byte("correct horse battery staple\n"))
	l.mustRun(t, "faxmeshd", "backup", "--data", "south", "--passphrase-file", phrase, "whole.backup")
	l.mustRun(t, "faxmeshd", "backup", "--data", "south", "--passphrase-file", phrase, "--no-documents", "state.backup")
	l.deleteDocuments(t)
	restore := func(file string) []string {
		return []string{"missing", "--data", "west", "--passphrase-file", phrase, "--restore", file}
	}
	l.mustFail(t, nil, 1, []string{"lost documents: 1"}, "faxmeshd", "missing", "--data", "west") // the original does not count
	l.mustFail(t, nil, 1, []string{"this backup lacks: 1"}, "faxmeshd", restore("state.backup")...)
	if out := l.mustRun(t, "faxmeshd", restore("whole.backup")...); !strings.Contains(out, job) || strings.Count(out, "restored") != 2 {
		t.Errorf("the restore printed:\n%s", out)
	}
	if !slices.EqualFunc(s.pages(t, job), want, samePage) {
		t.Error("the restored pages differ")
	}
}
