//go:build linux

package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// disk models the durable state of a node's disk: each file's content and each directory's
// entries as of their last fsync.
type disk struct {
	root  string
	delay atomic.Int64 // time.Duration that each flush takes

	mu    sync.Mutex
	files map[uint64]sparseFile       // by inode
	dirs  map[uint64]map[string]entry // by inode
	hang  chan struct{}               // non-nil while flushes hang; closed to release them
	fail  syscall.Errno               // of each flush, unless it is 0

	flushes int
}

type entry struct {
	inode uint64
	dir   bool
}

// newDisk returns a disk on which everything under root counts as flushed.
func newDisk(root string) (*disk, error) {
	d := &disk{root: root}
	return d, d.markFlushed()
}

// markFlushed treats everything under root as flushed.
func (d *disk) markFlushed() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.files, d.dirs = map[uint64]sparseFile{}, map[uint64]map[string]entry{}
	return d.recordLocked(wholeDisk)
}

// wholeDisk stands for the path in a flush of the whole file system.
const wholeDisk = ""

func (d *disk) recordAllLocked() error {
	return filepath.WalkDir(d.root, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = d.recordLocked(path)
		}
		if errors.Is(err, fs.ErrNotExist) && path != d.root {
			return nil // removed meanwhile
		}
		return err
	})
}

// flush simulates fsync of path and returns the errno for the node.
func (d *disk) flush(path string) syscall.Errno {
	time.Sleep(time.Duration(d.delay.Load()))
	d.mu.Lock()
	hang := d.hang
	d.mu.Unlock()
	if hang != nil {
		<-hang
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.fail != 0 {
		return d.fail
	}
	if err := d.recordLocked(path); err != nil {
		return syscall.EIO
	}
	d.flushes++
	return 0
}

// recordLocked records the current content of a file or directory as durable.
func (d *disk) recordLocked(path string) error {
	if path == wholeDisk {
		return d.recordAllLocked()
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() {
		names, err := listing(f)
		if err == nil {
			d.dirs[inodeOf(info)] = names
		}
		return err
	}
	if !info.Mode().IsRegular() {
		return nil
	}
	end := dataEnd(f, info.Size())
	data := slices.Grow(d.files[inodeOf(info)].data[:0], int(end))[:end]
	n, err := f.ReadAt(data, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	file := sparseFile{data: data[:n]}
	if n == len(data) { // otherwise it was truncated meanwhile
		file.zeros = info.Size() - end
	}
	d.files[inodeOf(info)] = file
	return nil
}

// sparseFile is the content of a file that may end in a hole. bbolt extends its files by many
// megabytes at once, and copying those at every flush would make a healthy disk slow.
type sparseFile struct {
	data  []byte
	zeros int64 // length of the final hole
}

func (f sparseFile) bytes() []byte { return slices.Concat(f.data, make([]byte, f.zeros)) }

// dataEnd returns the offset at which the final hole of f starts, or size if there is none.
func dataEnd(f *os.File, size int64) (end int64) {
	for end < size {
		start, err := f.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return end
		}
		if err == nil {
			end, err = f.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil {
			break
		}
	}
	return size
}

// listing returns the entries of an open directory. It looks names up relative to the
// descriptor, because a /proc path vanishes with its process.
func listing(dir *os.File) (map[string]entry, error) {
	list, err := dir.Readdirnames(-1)
	if err != nil {
		return nil, err
	}
	names := make(map[string]entry, len(list))
	for _, name := range list {
		var is unix.Stat_t
		switch err := unix.Fstatat(int(dir.Fd()), name, &is, unix.AT_SYMLINK_NOFOLLOW); {
		case errors.Is(err, unix.ENOENT):
			continue // removed meanwhile
		case err != nil:
			return nil, fmt.Errorf("stat %s in %s: %w", name, dir.Name(), err)
		}
		switch is.Mode & unix.S_IFMT {
		case unix.S_IFDIR:
			names[name] = entry{is.Ino, true}
		case unix.S_IFREG:
			names[name] = entry{is.Ino, false}
		}
	}
	return names, nil
}

func inodeOf(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

// setHang blocks or releases flushes.
func (d *disk) setHang(on bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case on && d.hang == nil:
		d.hang = make(chan struct{})
	case !on && d.hang != nil:
		close(d.hang)
		d.hang = nil
	}
}

func (d *disk) setFail(errno syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fail = errno
}

// loseUnflushed simulates a power failure: unflushed writes are lost in whole or in part.
// The node's process must have exited.
func (d *disk) loseUnflushed(rng *rand.Rand) (lost int, err error) {
	d.mu.Lock()
	r := restorer{disk: d, rng: rng, now: map[uint64][]byte{}}
	err = r.read()
	var top uint64
	if err == nil {
		var info fs.FileInfo
		if info, err = os.Stat(d.root); err == nil {
			top = inodeOf(info)
		}
	}
	rebuilt := d.root + ".power"
	if err == nil {
		err = r.build(rebuilt, top, 0)
	}
	d.mu.Unlock()
	if err == nil {
		err = replaceTree(d.root, rebuilt)
	}
	if err != nil {
		return 0, fmt.Errorf("discard unflushed writes in %s: %w", d.root, err)
	}
	return r.lost, d.markFlushed()
}

// replaceTree replaces the contents of directory to with those of from.
func replaceTree(to, from string) error {
	old, err := os.ReadDir(to)
	if err != nil {
		return err
	}
	for _, e := range old {
		if err := os.RemoveAll(filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := os.Rename(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return os.Remove(from)
}
