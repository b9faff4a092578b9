//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestPowerFailure checks that flushed data survives, unflushed data may, and nothing else
// appears.
func TestPowerFailure(t *testing.T) {
	outcomes := map[string]bool{}
	for seed := range uint64(40) {
		root := filepath.Join(t.TempDir(), "data")
		path := func(name string) string { return filepath.Join(root, name) }
		put := func(name, content string) {
			if err := os.WriteFile(path(name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.MkdirAll(path("sub"), 0o700); err != nil {
			t.Fatal(err)
		}
		put("old", "old")
		put("changed", "before")
		d, err := newDisk(root)
		if err != nil {
			t.Fatal(err)
		}
		put("flushed", "flushed")
		put("changed", "behind")
		put("sub/lost", "lost")
		for _, name := range []string{"flushed", "."} {
			if errno := d.flush(path(name)); errno != 0 {
				t.Fatal(errno)
			}
		}
		put("never", "never")
		if _, err := d.loseUnflushed(rand.New(rand.NewPCG(seed, 1))); err != nil {
			t.Fatal(err)
		}
		read := func(name string) string {
			content, err := os.ReadFile(path(name))
			if err != nil {
				return "-"
			}
			return string(content)
		}
		if read("old") != "old" || read("flushed") != "flushed" {
			t.Fatalf("seed %d: flushed files are %q and %q", seed, read("old"), read("flushed"))
		}
		for name, may := range map[string][]string{"changed": {"before", "behind"}, "sub/lost": {"-", "", "lost"}, "never": {"-", "", "never"}} {
			got := read(name)
			outcomes[name+" "+got] = true
			if !bytes.Contains([]byte("|"+join(may)+"|"), []byte("|"+got+"|")) {
				t.Errorf("seed %d: %s holds %q", seed, name, got)
			}
		}
		if errno := d.flush(path("old")); errno != 0 {
			t.Errorf("the disk does not work any more: %v", errno)
		}
	}
	if len(outcomes) != 8 {
		t.Errorf("not all that can happen has happened: %v", outcomes)
	}
}

func join(words []string) (all string) {
	for i, w := range words {
		if i > 0 {
			all += "|"
		}
		all += w
	}
	return all
}

func TestTear(t *testing.T) {
	old, now := bytes.Repeat([]byte{1}, 3*pageSize), bytes.Repeat([]byte{2}, 5*pageSize)
	torn := 0
	for seed := range uint64(60) {
		got := tear(old, now, rand.New(rand.NewPCG(seed, 2)))
		if len(got) < len(old) || len(got) > len(now) {
			t.Fatalf("%d bytes", len(got))
		}
		for at := 0; at < len(got); at += sectorSize {
			sector := got[at:min(at+sectorSize, len(got))]
			if bytes.Count(sector, sector[:1]) != len(sector) {
				t.Fatalf("the sector at %d is torn itself", at)
			}
			if at%pageSize != 0 && sector[0] != got[at-1] {
				torn++
			}
		}
	}
	if torn == 0 {
		t.Error("no page was ever torn")
	}
}

func TestBadDisk(t *testing.T) {
	root := t.TempDir()
	d, err := newDisk(root)
	if err != nil {
		t.Fatal(err)
	}
	d.setFail(syscall.EIO)
	if errno := d.flush(root); errno != syscall.EIO {
		t.Errorf("a failing disk answers %v", errno)
	}
	d.setFail(0)
	d.setHang(true)
	answered := make(chan syscall.Errno)
	go func() { answered <- d.flush(root) }()
	select {
	case <-answered:
		t.Error("a hanging disk answers")
	default:
	}
	d.setHang(false)
	if errno := <-answered; errno != 0 {
		t.Errorf("behind a hang: %v", errno)
	}
}

// TestListingOutlivesPath checks that an open directory can be listed after its path is
// gone, like the /proc path of a killed process.
func TestListingOutlivesPath(t *testing.T) {
	root := t.TempDir()
	if err := errors.Join(os.WriteFile(filepath.Join(root, "file"), nil, 0o600), os.Mkdir(filepath.Join(root, "dir"), 0o700), os.Symlink("file", filepath.Join(root, "link"))); err != nil {
		t.Fatal(err)
	}
	by, err := os.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	dir, err := os.Open(fmt.Sprintf("/proc/self/fd/%d", by.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	by.Close()
	names, err := listing(dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(names) != 2 || !names["dir"].dir || names["file"].dir || names["file"].inode == 0 {
		t.Errorf("the directory holds %v", names)
	}
}

func TestFlushKeepsHoles(t *testing.T) {
	root := t.TempDir()
	f, err := os.Create(filepath.Join(root, "sparse"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	want := make([]byte, 1<<20)
	for _, at := range []int{0, 300_000} {
		copy(want[at:], "data")
		if _, err := f.WriteAt([]byte("data"), int64(at)); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.Truncate(int64(len(want))); err != nil {
		t.Fatal(err)
	}
	d, err := newDisk(root)
	if err != nil || len(d.files) != 1 {
		t.Fatalf("%d files, error %v", len(d.files), err)
	}
	for _, file := range d.files {
		if !bytes.Equal(file.bytes(), want) {
			t.Errorf("recorded %d bytes and %d zeros, which differ from the file", len(file.data), file.zeros)
		}
	}
}
