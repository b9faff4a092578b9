package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// writeBackupFile writes a node's backup to path, atomically. It first deletes the partial files
// that killed backups of the same node have left in that folder: each can be as large as a backup.
func writeBackupFile(path, node string, write func(io.Writer) error) error {
	folder, suffix := filepath.Dir(path), "@"+url.QueryEscape(node)+".faxmesh-partial"
	entries, _ := os.ReadDir(folder) // a folder may be writable but not readable
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), suffix) {
			removeUnlocked(filepath.Join(folder, e.Name()))
		}
	}
	f, err := os.CreateTemp(folder, "*"+suffix)
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	defer os.Remove(f.Name()) // fails once the file is published
	defer f.Close()
	_ = lockFile(f) // on a file system without locks, removeUnlocked deletes nothing
	if err = write(f); err == nil {
		err = durable.Publish(f, path)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// removeUnlocked deletes a file, if possible, unless a process has locked it.
func removeUnlocked(path string) {
	if f, err := os.OpenFile(path, os.O_RDWR, 0); err == nil && errors.Join(lockFile(f), f.Close()) == nil {
		_ = os.Remove(path)
	}
}

// checkNotFolder returns an error if path, given as a backup, is a folder. The error names the newest
// scheduled backup in that folder or in its nodes' subfolders.
func checkNotFolder(path string) error {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return nil
	}
	own, _ := fs.Glob(os.DirFS(path), "*.backup") // the patterns are valid
	ofNodes, _ := fs.Glob(os.DirFS(path), "*/*.backup")
	if len(own)+len(ofNodes) == 0 {
		return fmt.Errorf("%s is a folder; name a backup file", path)
	}
	newest := slices.MaxFunc(append(own, ofNodes...), func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
	return fmt.Errorf("%s is a folder; name a backup file, such as %s", path, filepath.Join(path, newest))
}
