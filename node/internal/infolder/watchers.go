package infolder

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
)

// marker returns the path of the empty, hidden file which shows that a node watches the folder.
// Unlike its settings, that file can be read while the node is down.
func (f *Folder) marker(node string) string {
	return filepath.Join(f.Dir, ".faxmesh-node-"+url.QueryEscape(node))
}

// Announce records in the folder that this node watches it.
func (f *Folder) Announce() error {
	file, err := os.OpenFile(f.marker(f.Node), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666) // follows no link
	if errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	return file.Close()
}

// WatchedBy reports whether a node has called Announce for this folder, under any path.
func (f *Folder) WatchedBy(node string) (yes, known bool) {
	_, err := os.Lstat(f.marker(node))
	return err == nil, err == nil || errors.Is(err, fs.ErrNotExist)
}
