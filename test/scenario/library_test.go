//go:build linux

package scenario

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestLibraryWaitsAndFetches follows the examples of Client.Wait and Client.FetchPDF.
func TestLibraryWaitsAndFetches(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	ground.Peer(t, "pdfinfo")
	c, ctx := newWard(t).admin, t.Context()
	job := must(c.Submit(ctx, fax.Order{Number: ownNumber}, strings.NewReader("first\fsecond"), -1, nil))(t)
	if job = must(c.Wait(ctx, job.ID))(t); job.State != fax.Done {
		t.Fatalf("the fax is %s: %s", job.State, job.Reason)
	}
	if _, err := c.Wait(ctx, "nosuchfax"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("waiting for an unknown fax: %v", err)
	}
	info := exec.CommandContext(ctx, "pdfinfo", "-")
	info.Stdin = bytes.NewReader(must(c.FetchPDF(ctx, job.ID))(t))
	if out := string(must(info.Output())(t)); !strings.Contains(strings.Join(strings.Fields(out), " "), "Pages: 2 ") {
		t.Errorf("pdfinfo:\n%s", out)
	}
}
