//go:build linux

package scenario

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPythonClient runs a client written from docs/develop/protocol.md alone against a node.
func TestPythonClient(t *testing.T) {
	ground.Peer(t)
	t.Parallel()
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Fatal(err)
	}
	l := newLab(t)
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	script, err := filepath.Abs("testdata/client.py")
	if err != nil {
		t.Fatal(err)
	}
	document := noisyImage(t) // spans many frames and exceeds the flow-control window
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, python, script, north.clientAddr, admin.Fingerprint(), "admin", "0301", l.file(t, "scan.png", document))
	cmd.Stdin = strings.NewReader(adminPassword + "\n")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, words := range []string{"logged in as admin at north\n", "inbox: 0\n", " queued\n", "again: True\n", "job: 2 ", "dance: 9 ", "logged out\n"} {
		if !strings.Contains(string(out), words) {
			t.Errorf("it does not say %q:\n%s", words, out)
		}
	}
	asked, done := requestContext(t)
	defer done()
	jobs, err := admin.Jobs(asked, fax.JobFilter{})
	if err != nil || len(jobs) != 1 || jobs[0].Title != "from python" || jobs[0].Source.Size != int64(len(document)) {
		t.Errorf("jobs %+v, %v", jobs, err)
	}
}
