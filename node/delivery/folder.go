package delivery

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Folder is a directory to which received faxes are written.
type Folder struct {
	Name string // the address of the folder in a fax.Target
	Dir  string // must exist, so that a share that is not mounted is noticed
	TIFF bool   // write TIFF-F instead of PDF

	NoSidecar bool // write a received fax without its JSON file
}

// A fax reaches a folder in two steps. First its files are written to a new directory below
// stagingDir, which is then renamed to the delivery's id. That rename succeeds only once, because
// the directory keeps the file stagedMarker. Then the files are renamed into the folder. Any node
// can resume after a crash, and files that a program has already taken are not written again.
// Staged files have no extension, so that programs that search subfolders ignore them.
const (
	stagingDir     = ".faxmesh"
	stagedMarker   = "staged"
	stagedSidecar  = "sidecar"
	stagedDocument = "document"

	// folderTime is the timeout for writing one fax, which a hung network share may exceed.
	folderTime = 5 * time.Minute
)

// sidecar is the JSON file that describes a fax in a folder.
type sidecar struct {
	ID          string    `json:"id"`
	File        string    `json:"file"`
	Received    time.Time `json:"received"`
	Pages       int       `json:"pages"`
	Complete    bool      `json:"complete"`
	Warning     string    `json:"warning,omitempty"`
	Caller      string    `json:"caller"`
	CallerName  string    `json:"caller_name,omitempty"`
	Station     string    `json:"station"`
	Called      string    `json:"called"`
	Node        string    `json:"node"`
	Line        string    `json:"line"`
	Accounts    []string  `json:"accounts,omitempty"`
	Departments []string  `json:"departments,omitempty"`
	Rule        string    `json:"rule,omitempty"`

	Reading fax.ReadingState `json:"reading,omitempty"` // absent if the cluster does not read the fax
	Text    []string         `json:"text,omitempty"`    // one element per page
	Codes   []pageCode       `json:"codes,omitempty"`
}

type pageCode struct {
	Page int `json:"page"`
	fax.Code
}

func (s *sidecar) addText(t fax.FaxText) {
	if t.State != fax.ReadingNone {
		s.Reading = t.State
	}
	for _, p := range t.Pages {
		if t.State == fax.ReadingDone {
			s.Text = append(s.Text, p.Text)
		}
		for _, c := range p.Codes {
			s.Codes = append(s.Codes, pageCode{p.Page, c})
		}
	}
}

type folderWriter struct {
	folders []Folder
	rename  func(from, to string) error // durable.Rename, except in tests

	mu      sync.Mutex
	writing map[string]bool      // by folder name
	pruned  map[string]time.Time // by folder name
}

// Folders returns the delivery method that writes each received fax to one of the given folders
// exactly once, as a document and a JSON metadata file (sidecar).
func Folders(folders []Folder) Kind { return newFolderWriter(folders, durable.Rename).kind() }

func newFolderWriter(folders []Folder, rename func(from, to string) error) *folderWriter {
	return &folderWriter{folders: folders, rename: rename, writing: map[string]bool{}, pruned: map[string]time.Time{}}
}

func (w *folderWriter) kind() Kind {
	return Kind{
		Backoff: []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute, 5 * time.Minute},
		MaxAge:  7 * 24 * time.Hour,
		Serves:  func(t fax.Target) bool { return w.index(t) >= 0 },
		Deliver: w.deliver,
	}
}

func (w *folderWriter) index(t fax.Target) int {
	return slices.IndexFunc(w.folders, func(f Folder) bool { return fax.Fold(f.Name) == fax.Fold(t.Address) })
}

func (w *folderWriter) deliver(ctx context.Context, a Attempt) (string, error) {
	folder := w.folders[w.index(a.Target())]
	f, err := a.Received()
	if err != nil {
		return "", err
	}
	about := folder.describe(f, a.Target())
	files := folderFiles{id: a.UniqueID(), name: about.File, document: a.WritePDF}
	files.sidecar = func() any {
		if a.Text != nil {
			about.addText(a.Text())
		}
		return about
	}
	if folder.TIFF {
		files.document = a.WriteTIFF
	}
	return filepath.Join(folder.Dir, files.name), w.put(ctx, folder, files)
}

// folderFiles is a document and its sidecar.
type folderFiles struct {
	id         string   // files with the same id are written once
	name       string   // of the document
	subfolders []string // in which they go, from the outermost
	document   func(io.Writer) error
	sidecar    func() any // called before document, which a wait for the text makes searchable
}

// put writes files in a goroutine of its own, because calls to a hung share cannot be
// interrupted. A folder has at most one such goroutine.
func (w *folderWriter) put(ctx context.Context, folder Folder, files folderFiles) error {
	hung := Unavailable(fmt.Errorf("the folder %s does not respond; check its network share", folder.Dir))
	w.mu.Lock()
	busy, prune := w.writing[folder.Name], time.Since(w.pruned[folder.Name]) > 24*time.Hour
	if w.writing[folder.Name] = true; prune {
		w.pruned[folder.Name] = time.Now()
	}
	w.mu.Unlock()
	if busy {
		return hung
	}
	result := make(chan error, 1)
	go func() {
		err := w.write(folder, files)
		if err == nil && prune {
			pruneStaging(filepath.Join(folder.Dir, stagingDir))
		}
		w.mu.Lock()
		delete(w.writing, folder.Name)
		w.mu.Unlock()
		result <- err
	}()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(folderTime):
		return Uncertain(hung)
	}
}

// describe returns the content of a fax's JSON metadata file, including the document's file name.
// That name contains no text that the sender chose.
func (folder Folder) describe(f fax.ReceivedFax, t fax.Target) sidecar {
	name, extension := f.At.Time().UTC().Format("20060102T150405Z-")+f.ID, ".pdf"
	if f.Warning() != "" {
		name += "-" + f.Condition()
	}
	if folder.TIFF {
		extension = ".tif"
	}
	return sidecar{ID: f.ID, File: name + extension, Received: f.At.Time().UTC(), Pages: f.Fax.Pages, Complete: f.Warning() == "", Warning: f.Warning(),
		Caller: f.Caller, CallerName: f.Name, Station: f.Remote, Called: f.Called, Node: f.Node, Line: f.Line,
		Accounts: f.Assigned, Departments: f.Departments, Rule: t.Rule}
}

// write writes a fax to a staging directory, unless an earlier attempt did, and moves the files
// that are still there into the folder. The JSON metadata file is moved first, so that a program
// that waits for the document finds both.
func (w *folderWriter) write(folder Folder, files folderFiles) error {
	if !filepath.IsLocal(files.name) || filepath.Base(files.name) != files.name {
		return Permanent(errors.New("the ID or the fields of the fax cannot be used as a file name"))
	}
	staging := filepath.Join(folder.Dir, stagingDir)
	if err := os.Mkdir(staging, 0o770); err != nil && !errors.Is(err, fs.ErrExist) {
		return Unavailable(fmt.Errorf("cannot write to the folder %s; check that it is mounted and writable: %w", folder.Dir, err))
	}
	dir, err := makeSubfolders(folder.Dir, files.subfolders)
	if err != nil {
		return fmt.Errorf("cannot use the subfolder in %s: %w", folder.Dir, err)
	}
	staged := filepath.Join(staging, files.id)
	if _, err := os.Stat(staged); err != nil {
		if err := w.stage(folder, files, staged); err != nil {
			return err
		}
	}
	base := strings.TrimSuffix(files.name, filepath.Ext(files.name))
	for _, file := range [][2]string{{stagedSidecar, base + ".json"}, {stagedDocument, files.name}} {
		from := filepath.Join(staged, file[0])
		if err := w.rename(from, filepath.Join(dir, file[1])); err != nil && !alreadyMoved(from) {
			if link, ok := errors.AsType[*os.LinkError](err); ok {
				err = link.Err // the name may hold the number of a patient
			}
			return Unavailable(Uncertain(fmt.Errorf("cannot move the fax into the folder %s: %w", folder.Dir, err)))
		}
	}
	return nil
}

// makeSubfolders creates the nested subfolders of dir, and returns the path of the innermost. It refuses a link
// that leads out of dir. Its error omits the names, which may hold the number of a patient.
func makeSubfolders(dir string, names []string) (path string, err error) {
	if len(names) == 0 {
		return dir, nil
	}
	root, err := os.OpenRoot(dir)
	if err == nil {
		defer root.Close()
		err = root.MkdirAll(filepath.Join(names...), 0o770)
	}
	if err == nil {
		_, err = root.Stat(filepath.Join(names...))
	}
	for _, name := range names {
		err = cmp.Or(err, durable.SyncDir(dir))
		dir = filepath.Join(dir, name)
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return dir, err
}

// alreadyMoved reports whether an earlier attempt moved the file at path out of its staging
// directory. The directory's marker file must still exist; otherwise the network share may merely
// be gone.
func alreadyMoved(path string) bool {
	_, err := os.Stat(path)
	_, markerErr := os.Stat(filepath.Join(filepath.Dir(path), stagedMarker))
	return errors.Is(err, fs.ErrNotExist) && markerErr == nil
}

// stage atomically creates a staging directory that holds the files of a fax. staged is the
// directory's path.
func (w *folderWriter) stage(folder Folder, files folderFiles, staged string) error {
	about := files.sidecar()
	temporary := staged + "." + rand.Text()
	if err := os.Mkdir(temporary, 0o770); err != nil {
		return Unavailable(fmt.Errorf("cannot write to the folder %s: %w", folder.Dir, err))
	}
	defer os.RemoveAll(temporary)
	for name, write := range map[string]func(io.Writer) error{
		stagedDocument: files.document,
		stagedSidecar:  func(out io.Writer) error { return json.NewEncoder(out).Encode(about) },
		stagedMarker:   func(io.Writer) error { return nil },
	} {
		if name == stagedSidecar && folder.NoSidecar {
			continue // it then counts as already moved
		}
		if err := writeSynced(filepath.Join(temporary, name), write); err != nil {
			return fmt.Errorf("cannot write the fax to the folder %s: %w", folder.Dir, err)
		}
	}
	err := durable.SyncDir(temporary)
	if err == nil {
		err = w.rename(temporary, staged)
	}
	if _, missing := os.Stat(staged); err != nil && missing != nil { // otherwise another node was faster
		return Unavailable(fmt.Errorf("cannot write to the folder %s: %w", folder.Dir, err))
	}
	return nil
}

func writeSynced(path string, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o660)
	if err != nil {
		return err
	}
	if err = write(f); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// pruneStaging removes the staging directories older than MarksKept. Failures are left to the
// next call.
func pruneStaging(staging string) {
	entries, _ := os.ReadDir(staging)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > MarksKept {
			_ = os.RemoveAll(filepath.Join(staging, e.Name()))
		}
	}
}
