//go:build linux

package scenario

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPreviewOfMarks checks that send --preview creates no fax, and shows the pixels that the same
// command line sends.
func TestPreviewOfMarks(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north") // without lines, so that the fax stays queued
	admin := north.login(t, "admin", adminPassword)
	l.mustRun(t, "faxmesh", "login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	send := []string{"send", "0301", l.file(t, "letter.txt", []byte(strings.Repeat("Name of the patient\n", 20))), "--margin", "20"}
	l.mustFail(t, nil, 2, []string{"--join"}, "faxmesh", append(send, "letter.txt", "--preview", "none.png")...)

	marked := slices.Concat(send, []string{"--mark", "redact:1:15,40,90x12"})
	l.mustRun(t, "faxmesh", slices.Concat(marked, []string{"--preview", "preview.png"})...)
	if jobs := must(admin.Jobs(t.Context(), fax.JobFilter{}))(t); len(jobs) > 0 {
		t.Fatalf("the preview made a fax: %+v", jobs)
	}
	preview := must(os.ReadFile(l.path("preview.png")))(t)
	for name, args := range map[string][]string{"marked": marked, "plain": send} {
		l.mustRun(t, "faxmesh", slices.Concat(args, []string{"--title", name})...)
		jobs := must(admin.Jobs(t.Context(), fax.JobFilter{}))(t)
		l.mustRun(t, "faxmesh", "view", jobs[slices.IndexFunc(jobs, func(j fax.Job) bool { return j.Title == name })].ID, "--out", name+".png")
		if same := bytes.Equal(preview, must(os.ReadFile(l.path(name+".png")))(t)); same != (name == "marked") {
			t.Errorf("the %s fax equals the preview: %v", name, same)
		}
	}
}
