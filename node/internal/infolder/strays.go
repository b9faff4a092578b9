package infolder

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/node/ids"
)

// ignoredDir receives the index files of scanners.
const ignoredDir = "ignored"

// indexWindow is how long an index file may appear before or after its document.
const indexWindow = time.Minute

// mayBeIndex reports whether a file has a format in which scanners describe a scan.
func mayBeIndex(name string) bool {
	return slices.Contains([]string{".xml", ".xst", ".csv", ".dat", ".idx", ".inf", ".ini", ".met"}, strings.ToLower(path.Ext(name)))
}

// setIndexesAside returns names without the index files, which it moves to ignoredDir once they are
// complete. An index file is named after a document: scan.xml or scan.pdf.xml belongs to scan.pdf.
// A CSV file whose name has a number may also be a table to be faxed, so it is refused instead.
func (p poll) setIndexesAside(names []string) (rest []string, err error) {
	recent := map[string]time.Time{}
	for base, at := range p.documents {
		if p.now.Sub(at) < indexWindow {
			recent[base] = at
		}
	}
	for _, name := range names {
		if !mayBeIndex(name) && !isSidecar(name) {
			recent[name], recent[stem(name)] = p.now, p.now
		}
	}
	p.documents = recent
	for _, name := range names {
		_, hasDocument := recent[stem(name)]
		_, hasSidecar := p.seen[name+sidecarSuffix]
		if !mayBeIndex(name) || !hasDocument || hasSidecar {
			rest = append(rest, name)
			continue
		}
		recent[stem(name)] = p.now // the file stays an index, however long it takes to write
		switch {
		case p.now.Sub(p.seen[name].since) < p.Settle:
		case strings.EqualFold(path.Ext(name), ".csv") && addressPart(name) != "":
			err = cmp.Or(err, unlessGone(p.collectRefused(name)))
		default:
			err = cmp.Or(err, p.root.MkdirAll(ignoredDir, 0o777), unlessGone(p.rename(name, path.Join(ignoredDir, entryName(ids.New(p.now), name)))))
		}
	}
	return rest, err
}

const tableOrIndexReason = "it has the name of another document, and may be a scanner's index file; to fax it, give it a name of its own"

// collectRefused is like collect for a file that may be a table or an index. The result that it leaves
// beside the file keeps every node from faxing it.
func (p poll) collectRefused(name string) error {
	dir := path.Join(pendingDir, "."+p.seen[name].version)
	if err := p.root.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	if err := p.writeResult(dir, &result{Outcome: refusedOutcome, Reason: tableOrIndexReason}); err != nil {
		return err
	}
	return p.collect(name, "", dir)
}

// maxStrayDirs limits the subdirectories that one survey reads.
const maxStrayDirs = 200

// isSystemDir reports whether a directory holds the metadata, snapshots or deleted files of Synology,
// QNAP, Windows or macOS. Its files are named after documents, but must not be faxed.
func isSystemDir(name string) bool {
	return slices.Contains([]string{"@eadir", "#recycle", "#snapshot", "@recycle", "@recently-snapshot", "$recycle.bin", "__macosx"}, strings.ToLower(name))
}

// findStray returns a file in a subdirectory that somebody means to fax, or "".
func (p poll) findStray() (stray string) {
	dirs := 0
	_ = fs.WalkDir(p.root.FS(), ".", func(file string, e fs.DirEntry, err error) error { // never fails
		switch {
		case err != nil || file == ".":
		case e.IsDir():
			_, _, archived := bornAt(e.Name()) // a directory from sent or failed
			if dirs++; archived || dirs > maxStrayDirs || isTemporary(e.Name()) || isSystemDir(e.Name()) || slices.Contains([]string{pendingDir, sentDir, failedDir, ignoredDir}, file) {
				return fs.SkipDir
			}
		case path.Dir(file) != "." && !isTemporary(e.Name()) && (addressPart(e.Name()) != "" || isSidecar(e.Name())):
			stray = file
			return fs.SkipAll
		}
		return nil
	})
	return stray
}

// Overlooked returns the text of an alarm about files that will not be taken unless somebody acts, or ""
// if the last Poll found none.
func (f *Folder) Overlooked() string {
	switch {
	case f.heldOpen != "":
		return fmt.Sprintf("%.200q is not faxed, because a program still has it open for writing; close it there", filepath.Join(f.Dir, f.heldOpen))
	case f.stray != "":
		return fmt.Sprintf("%.200q is not faxed, because subfolders are not watched; move it up into the folder itself, or delete it", filepath.Join(f.Dir, f.stray))
	}
	return ""
}
