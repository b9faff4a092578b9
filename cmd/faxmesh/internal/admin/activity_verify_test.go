package admin

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// An export starts at a checkpoint only if one of its entries records that expiry.
func TestVerifyRecognizesCheckpoint(t *testing.T) {
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	before := sha256.Sum256([]byte("entry 7"))
	checkpoint := hex.EncodeToString(before[:])
	for object, want := range map[string]bool{checkpoint: true, activity.Start: false} {
		entry := fax.Activity{Seq: 8, What: activity.Expiry, Object: object}
		path, _ := writeExport(t, id, before, entry)
		if _, expired, err := verifyExports([]string{path}); expired != want || err != nil {
			t.Errorf("with an expiry at %s: %t, %v", object, expired, err)
		}
	}
}

// Exports under two CAs are compared only if the newer CA is trusted.
func TestVerifyAcrossAuthorities(t *testing.T) {
	t.Setenv("FAXMESH_HOME", t.TempDir())
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	entry := fax.Activity{Seq: 1, What: "login"}
	older, oldCA := writeExport(t, id, [32]byte{}, entry)
	salt := bytes.Repeat([]byte{1}, 32)
	ca, err := id.NewAuthority(salt, time.Now())
	if err == nil {
		err = id.Install([]peer.Generation{{Serial: 1, Salt: salt, Authority: ca}}, 1)
	}
	if err != nil {
		t.Fatal(err)
	}
	newer, newCA := writeExport(t, id, [32]byte{}, entry)
	entry.What = "logout"
	altered, _ := writeExport(t, id, [32]byte{}, entry)
	for _, c := range []struct {
		file, fingerprint, says string
		ok                      bool
	}{
		{newer, newCA, "signed under another CA", true},
		{newer, "", "pass the cluster's current fingerprint", false},
		{newer, oldCA, "from a different cluster", false},
		{altered, newCA, "differs between the exports", false},
	} {
		var out bytes.Buffer
		term := terminal.Terminal{In: strings.NewReader(""), Out: &out, Err: &out}
		root := (&app{&cli.App{Terminal: term}}).adminCommand()
		root.SetArgs([]string{"activity", "verify", older, c.file, "--fingerprint=" + c.fingerprint})
		if status := term.Execute(t.Context(), root); (status == terminal.OK) != c.ok || !strings.Contains(out.String(), c.says) {
			t.Errorf("status %d, want %q in: %s", status, c.says, &out)
		}
	}
}

// writeExport writes an export of one entry, signed by id.
func writeExport(t *testing.T, id *peer.Identity, before [32]byte, entry fax.Activity) (path, fingerprint string) {
	t.Helper()
	chain := activity.Chain(before, entry)
	entry.Chain = hex.EncodeToString(chain[:])
	head, err := activity.Sign(fax.ActivityHead{Cluster: id.Cluster, Node: id.Name, Made: fax.At(time.Now()),
		First: entry.Seq, Last: entry.Seq, Before: hex.EncodeToString(before[:]), End: entry.Chain}, id.Certificate())
	if err != nil {
		t.Fatal(err)
	}
	var export bytes.Buffer
	w, err := activity.NewWriter(&export, head)
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), "record.jsonl")
	if err := errors.Join(w.Add(entry), os.WriteFile(path, export.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path, activity.Fingerprint(head)
}
