//go:build linux

// Package diskspacetest provides a small real file system for disk-full tests.
package diskspacetest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// Small mounts an empty file system of size bytes until the test ends. It needs root; see ground.Peer.
func Small(t *testing.T, size int) (dir string) {
	t.Helper()
	ground.Peer(t)
	dir = t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d", size)); err != nil {
		t.Fatalf("cannot mount a small file system: %v", err)
	}
	t.Cleanup(func() {
		err := syscall.Unmount(dir, 0)
		for end := time.Now().Add(10 * time.Second); errors.Is(err, syscall.EBUSY) && time.Now().Before(end); err = syscall.Unmount(dir, 0) {
			time.Sleep(10 * time.Millisecond) // a file is being closed
		}
		if err != nil {
			t.Errorf("cannot unmount the small test disk: %v", err)
		}
	})
	return dir
}

// Fill uses up all free space on the file system of dir, until release is called.
func Fill(t *testing.T, dir string) (release func()) {
	t.Helper()
	f, err := os.Create(filepath.Join(dir, "ballast"))
	if err != nil {
		t.Fatal(err)
	}
	for size := 1 << 20; size > 0; {
		if _, err := f.Write(make([]byte, size)); errors.Is(err, syscall.ENOSPC) {
			size /= 2
		} else if err != nil {
			t.Fatal(err)
		}
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	return func() {
		t.Helper()
		if err := os.Remove(f.Name()); err != nil {
			t.Error(err)
		}
	}
}
