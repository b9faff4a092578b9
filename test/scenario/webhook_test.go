//go:build linux

package scenario

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestWebhookExample checks that the receiver in docs/reference/api.md accepts a cluster's webhooks
// and rejects those signed with another secret.
func TestWebhookExample(t *testing.T) {
	ground.Peer(t)
	t.Parallel()
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Fatal(err)
	}
	manual, err := os.ReadFile(filepath.Join(repository(t), "docs", "reference", "api.md"))
	if err != nil {
		t.Fatal(err)
	}
	program := regexp.MustCompile("(?s)```python\n(.*?)```").FindSubmatch(manual)
	if program == nil || !strings.Contains(string(program[1]), `("127.0.0.1", 8000)`) {
		t.Fatal("the manual has no receiver at 127.0.0.1, port 8000")
	}
	l := newLab(t)
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	asked, done := requestContext(t)
	defer done()
	addr := ground.FreePort(t)
	_, port, _ := strings.Cut(addr, ":")
	secret, err := admin.AddDestination(asked, fax.Destination{Name: "here", Kind: fax.KindWebhook, Address: "http://" + addr + "/", Events: []fax.EventKind{fax.EventQueued}})
	if err != nil {
		t.Fatal(err)
	}
	stranger, err := admin.AddDestination(asked, fax.Destination{Name: "stranger", Kind: fax.KindWebhook, Address: "http://" + addr + "/", Events: []fax.EventKind{fax.EventQueued}})
	if err != nil || stranger == secret {
		t.Fatal(stranger, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := exec.CommandContext(ctx, python, "-c", strings.Replace(string(program[1]), "8000", port, 1))
	cmd.Dir = l.dir
	cmd.Env = append(os.Environ(), "SECRET="+secret)
	var output strings.Builder // read after the process exits
	cmd.Stdout = &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitUntil(t, "the receiver listens", readyTimeout, func() bool {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
	if _, err := admin.Submit(asked, fax.Order{Number: "0301"}, strings.NewReader("a letter"), 8, nil); err != nil {
		t.Fatal(err)
	}
	ends := func(name string, kind fax.EventKind) fax.Delivery {
		t.Helper()
		for {
			all, err := admin.Deliveries(asked, name)
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range all {
				if d.Event.Kind == kind && (d.Ended != 0 || strings.Contains(d.Text, "401")) {
					return d
				}
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
	if d := ends("here", fax.EventQueued); d.Failed || d.Text != "204 No Content" {
		t.Errorf("%+v", d)
	}
	if d := ends("stranger", fax.EventQueued); d.Ended != 0 || !strings.Contains(d.Text, "401 Unauthorized") {
		t.Errorf("with another secret: %+v", d)
	}
	if id, err := admin.TestDestination(asked, "here"); err != nil || ends("here", fax.EventTest).Event.Fax != id {
		t.Errorf("the test %q, %v", id, err)
	}
	cancel()
	_ = cmd.Wait() // it was killed
	if got := output.String(); !strings.HasPrefix(got, "queued msg_") || strings.Count(got, "\n") != 2 || !strings.Contains(got, "\ntest msg_") {
		t.Errorf("the receiver says %q", got)
	}
}
