//go:build unix

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/datadir"
)

// A package gives the data directory to the service's user, but administrators run commands
// with sudo. Short commands stay root, because their arguments may name files that only root
// can use, and hand their files over at the end. A running node switches to the owner.

// owner is the user and group of a file.
type owner struct{ uid, gid int }

func ownerOf(info fs.FileInfo) owner {
	stat := info.Sys().(*syscall.Stat_t)
	return owner{int(stat.Uid), int(stat.Gid)}
}

// serviceOwner returns the user who should own the files that this process, running as root,
// creates in dir: the owner of dir. ok is false if the process is not root, or if root owns dir
// or both its settings and cluster state.
func serviceOwner(dir string) (o owner, ok bool) {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 || ownerOf(info).uid == 0 {
		return o, false
	}
	for _, path := range []string{serverPath(dir), filepath.Join(dir, datadir.Own)} {
		if entry, err := os.Stat(path); err != nil || ownerOf(entry).uid != 0 {
			return ownerOf(info), true
		}
	}
	return o, false
}

// nodeEntries lists the entries of a data directory that a node must be able to write.
var nodeEntries = []string{settings.ServerFolder, datadir.Own, datadir.New, datadir.Former, datadir.Spool, "calls", "sip", "uploads",
	"scratch", "cache", "printed", "lines.json", "stations.json"}

// prepareHandOver returns a function to call after writing to dir as root. The function chowns
// the new files to the owner of dir, if serviceOwner reports one.
func prepareHandOver(dir string) func() error {
	o, ok := serviceOwner(dir)
	if !ok {
		return func() error { return nil }
	}
	entries := append([]string{}, nodeEntries...)
	if _, err := os.Lstat(filepath.Join(dir, settings.ShippedFile)); errors.Is(err, fs.ErrNotExist) {
		entries = append(entries, settings.ShippedFile)
	}
	return func() error { return o.take(dir, entries) }
}

// handOverFolder gives a folder outside dir to the owner of dir, if serviceOwner reports one.
func handOverFolder(dir, folder string) error {
	if o, ok := serviceOwner(dir); ok {
		return os.Lchown(folder, o.uid, o.gid)
	}
	return nil
}

// take recursively chowns root's files under the given entries of dir to o. It follows no
// symlink out of dir, and skips hard-linked files, whose other name may be anywhere. It also
// skips settings files that o can already read, since they may be write-protected on purpose.
func (o owner) take(dir string, entries []string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, entry := range entries {
		if info, err := root.Lstat(entry); err != nil || info.Mode()&fs.ModeSymlink != 0 {
			continue
		}
		err := fs.WalkDir(root.FS(), entry, func(path string, _ fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := root.Lstat(path)
			if err != nil || ownerOf(info).uid != 0 || !info.IsDir() && info.Sys().(*syscall.Stat_t).Nlink > 1 {
				return err
			}
			readable := info.Mode()&0o004 != 0 || info.Mode()&0o040 != 0 && ownerOf(info).gid == o.gid
			if readable && filepath.Dir(path) == settings.ServerFolder {
				return nil
			}
			return root.Lchown(path, o.uid, o.gid)
		})
		if err != nil {
			return fmt.Errorf("cannot give the files in %s to its owner: %w; run: chown -R %d:%d %s", dir, err, o.uid, o.gid, dir)
		}
	}
	return nil
}

// becomeOwner switches a root process to the user who owns dir, with that user's groups.
func becomeOwner(dir string, log *slog.Logger) error {
	o, ok := serviceOwner(dir)
	if _, err := os.Stat(serverPath(dir)); !ok || err != nil {
		return nil
	}
	if err := o.take(dir, nodeEntries); err != nil {
		return err
	}
	log.Info("started as root; running as the owner of the data directory", "user", userName(o.uid))
	return switchToOwner(dir)
}

// switchToOwner is like becomeOwner, but changes no file.
func switchToOwner(dir string) error {
	o, ok := serviceOwner(dir)
	if !ok {
		return nil
	}
	groups := []int{o.gid}
	if u, err := user.LookupId(strconv.Itoa(o.uid)); err == nil {
		ids, _ := u.GroupIds() // a missing group shows when a modem is opened
		for _, id := range ids {
			if gid, err := strconv.Atoi(id); err == nil {
				groups = append(groups, gid)
			}
		}
	}
	if err := errors.Join(syscall.Setgroups(groups), syscall.Setgid(o.gid), syscall.Setuid(o.uid)); err != nil {
		return fmt.Errorf("cannot switch to the owner of %s: %w; run the command with sudo -u %s", dir, err, userName(o.uid))
	}
	return nil
}

// maxOwnerDepth limits checkOwnership to the folders of the document store, without its files.
const maxOwnerDepth = 2

// checkOwnership returns an error with the remedy if this user cannot use dir because the
// directory, or a file in it, belongs to another user.
func checkOwnership(dir string) (found error) {
	self := os.Geteuid()
	info, err := os.Stat(dir)
	if err != nil || self == 0 {
		return nil
	}
	if o := ownerOf(info); o.uid != self && unix.Access(dir, unix.R_OK|unix.W_OK|unix.X_OK) != nil {
		if o.uid == 0 { // as a container's bind mount does
			return fmt.Errorf("the directory %s belongs to root: give it to this user with chown -R %d:%d (for a container, on the host), or use sudo", dir, self, os.Getegid())
		}
		return fmt.Errorf("the directory %s belongs to %s: run the command with sudo -u %[2]s", dir, userName(o.uid))
	}
	for _, entry := range nodeEntries {
		top := filepath.Join(dir, entry)
		_ = filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error { // the result is in found
			if err != nil {
				return nil
			}
			need := uint32(unix.R_OK | unix.W_OK)
			if path == serverPath(dir) {
				need = unix.R_OK
			} else if entry == settings.ServerFolder && path != top && d.Name() != lockName {
				return nil // the administrator's own files
			}
			if info, err := d.Info(); err == nil && ownerOf(info).uid != self && errors.Is(unix.Access(path, need), unix.EACCES) {
				found = fmt.Errorf("%s belongs to %s, so %s cannot use it; repair the directory with: sudo chown -R %[3]s %s", path, userName(ownerOf(info).uid), userName(self), dir)
				return fs.SkipAll
			}
			if d.IsDir() && strings.Count(path[len(top):], "/") >= maxOwnerDepth {
				return fs.SkipDir
			}
			return nil
		})
		if found != nil {
			return found
		}
	}
	return nil
}

// userName returns the name of a user, or its number if it has none.
func userName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}
