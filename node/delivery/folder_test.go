package delivery

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

var folderTarget = fax.Target{Kind: fax.KindFolder, Address: "Records", Rule: "lab"}

func folderAttempt(f fax.ReceivedFax) Attempt {
	writes := func(text string) func(io.Writer) error {
		return func(w io.Writer) error { _, err := io.WriteString(w, text); return err }
	}
	return Attempt{
		Delivery: ledger.Delivery{Kind: fax.KindFolder, Event: fax.Delivery{ID: "msg_1", Target: folderTarget}},
		Received: func() (fax.ReceivedFax, error) { return f, nil }, WritePDF: writes("PDF"), WriteTIFF: writes("TIFF"),
	}
}

// takeFiles removes and returns the files in dir, as a records system does.
func takeFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, e := range entries {
		if path := filepath.Join(dir, e.Name()); !e.IsDir() {
			data, err := os.ReadFile(path)
			if err = errors.Join(err, os.Remove(path)); err != nil {
				t.Fatal(err)
			}
			files[e.Name()] = string(data)
		}
	}
	return files
}

// The folder is copied before and after each rename. Another node resumes from each copy, after
// a program has taken the files that were there.
func TestFolderAfterCrashAtEachStep(t *testing.T) {
	dir, a := t.TempDir(), folderAttempt(fax.ReceivedFax{ID: "f1", At: 1_700_000_000_000})
	var crashes []string
	crash := func() {
		crashes = append(crashes, t.TempDir())
		if err := os.CopyFS(crashes[len(crashes)-1], os.DirFS(dir)); err != nil {
			t.Error(err)
		}
	}
	w := newFolderWriter([]Folder{{Name: "records", Dir: dir}}, func(from, to string) error {
		crash()
		defer crash()
		return os.Rename(from, to)
	})
	if _, err := w.deliver(t.Context(), a); err != nil || len(crashes) != 6 {
		t.Fatalf("%d steps, %v", len(crashes), err)
	}
	want := takeFiles(t, dir)
	if len(want) != 2 || want["20231114T221320Z-f1.pdf"] != "PDF" {
		t.Fatalf("the folder has %q", want)
	}
	for step, dir := range crashes {
		early := takeFiles(t, dir)
		if len(early) == 1 && early["20231114T221320Z-f1.json"] == "" {
			t.Errorf("step %d: the document appears before its sidecar", step)
		}
		if _, err := Folders([]Folder{{Name: "records", Dir: dir}}).Deliver(t.Context(), a); err != nil {
			t.Fatalf("step %d: %v", step, err)
		}
		got := takeFiles(t, dir)
		count := len(early) + len(got)
		if maps.Copy(got, early); count != 2 || !maps.Equal(got, want) {
			t.Errorf("step %d: the program got %d files: %q", step, count, got)
		}
	}
}

// A node that is cut off and the node that took over may write at the same time.
func TestFolderWithTwoWriters(t *testing.T) {
	dir, a := t.TempDir(), folderAttempt(fax.ReceivedFax{ID: "f1"})
	folders := []Folder{{Name: "records", Dir: dir}}
	var first map[string]string
	slow := newFolderWriter(folders, func(from, to string) error {
		if first == nil {
			if _, err := Folders(folders).Deliver(t.Context(), a); err != nil {
				return err
			}
			first = takeFiles(t, dir)
		}
		return os.Rename(from, to)
	})
	_, err := slow.deliver(t.Context(), a)
	if second := takeFiles(t, dir); err != nil || len(first) != 2 || len(second) != 0 {
		t.Errorf("written are %q, then %q: %v", first, second, err)
	}
	a.Event.Repeats++
	if _, err := slow.deliver(t.Context(), a); err != nil || len(takeFiles(t, dir)) != 2 {
		t.Errorf("a repeat by an administrator writes nothing: %v", err)
	}
}

func TestFolderMarksIncompleteFax(t *testing.T) {
	dir := t.TempDir()
	f := fax.ReceivedFax{ID: "f1", Remote: `../"x`, Status: 71, Reason: "The call was cut off.", Fax: fax.Document{Pages: 3}}
	if _, err := Folders([]Folder{{Name: "records", Dir: dir, TIFF: true}}).Deliver(t.Context(), folderAttempt(f)); err != nil {
		t.Fatal(err)
	}
	files := takeFiles(t, dir)
	var about sidecar
	if err := json.Unmarshal([]byte(files["19700101T000000Z-f1-incomplete.json"]), &about); err != nil {
		t.Fatalf("%q: %v", slices.Collect(maps.Keys(files)), err)
	}
	if files[about.File] != "TIFF" || filepath.Ext(about.File) != ".tif" || about.Complete || about.Warning != f.Warning() || about.Station != f.Remote || about.Pages != 3 || about.Rule != "lab" {
		t.Errorf("the sidecar is %+v", about)
	}
}

func TestFolderUnavailable(t *testing.T) {
	a := folderAttempt(fax.ReceivedFax{ID: "f1"})
	unmounted := filepath.Join(t.TempDir(), "share")
	if _, err := Folders([]Folder{{Name: "records", Dir: unmounted}}).Deliver(t.Context(), a); !errors.As(err, &unavailable{}) {
		t.Errorf("without the share: %v", err)
	}
	if _, err := os.Stat(unmounted); err == nil {
		t.Error("the folder was created")
	}
	synctest.Test(t, func(t *testing.T) {
		dir, back := t.TempDir(), make(chan struct{})
		w := newFolderWriter([]Folder{{Name: "records", Dir: dir}}, func(from, to string) error {
			<-back
			return os.Rename(from, to)
		})
		for range 2 {
			if _, err := w.deliver(context.Background(), a); !errors.As(err, &unavailable{}) {
				t.Errorf("while the share hangs: %v", err)
			}
		}
		close(back)
		synctest.Wait()
		if _, err := w.deliver(context.Background(), a); err != nil || len(takeFiles(t, dir)) != 2 {
			t.Errorf("when the share is back: %v", err)
		}
	})
}

func TestFolderWithoutSidecar(t *testing.T) {
	dir := t.TempDir()
	_, err := Folders([]Folder{{Name: "records", Dir: dir, NoSidecar: true}}).Deliver(t.Context(), folderAttempt(fax.ReceivedFax{ID: "f1"}))
	if files := takeFiles(t, dir); err != nil || len(files) != 1 || files["19700101T000000Z-f1.pdf"] != "PDF" {
		t.Errorf("the folder has %q, %v", files, err)
	}
}
