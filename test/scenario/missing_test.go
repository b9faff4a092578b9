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
	for range 2 { // repair may copy a file between two deletions
		files, _ := filepath.Glob(l.path("*/cluster/documents/??/??/*")) // the pattern is valid
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
	}
	restore := func(file string) []string {
		return []string{"missing", "--data", "west", "--passphrase-file", phrase, "--restore", file}
	}
	l.mustFail(t, nil, 1, []string{"lost documents: 2"}, "faxmeshd", "missing", "--data", "west")
	l.mustFail(t, nil, 1, []string{"this backup lacks: 2"}, "faxmeshd", restore("state.backup")...)
	if out := l.mustRun(t, "faxmeshd", restore("whole.backup")...); !strings.Contains(out, job) || strings.Count(out, "restored") != 2 {
		t.Errorf("the restore printed:\n%s", out)
	}
	if !slices.EqualFunc(s.pages(t, job), want, samePage) {
		t.Error("the restored pages differ")
	}
}
