package backup

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
)

// Names in the directory of a Series.
const (
	timeLayout    = "2006-01-02T150405Z" // a backup's name without its suffix, in UTC
	suffixBackup  = ".backup"
	suffixIndex   = ".index"   // the names of the backup's files in the pool, one per line
	suffixWarning = ".warning" // the backup's Saved.Warning, if it has one
	suffixSummary = ".summary" // a fax.Backup as JSON
	suffixPartial = ".partial" // a file that is being written or has not been verified
)

// hashesPerEntry keeps an entry of folderPooled below maxFile.
const hashesPerEntry = 8192

// Series is the directory that holds one node's scheduled backups. Each backup has the whole
// cluster state, but a document is stored only once, in a pool that the backups share. A Series
// must not be used concurrently.
type Series struct {
	Archived bool // see Order

	source   *Source
	dir      string
	own      string // directory of the file with state; "" if there is none
	state    seriesState
	stateErr error // why state could not be read
}

// Series is like StoredSeries, but records nothing in the node's data directory.
func (s *Source) Series(folder string) *Series { return s.StoredSeries("", folder) }

// StoredSeries returns this node's series of backups in folder. Each node of each cluster has its
// own subdirectory, so nodes can share a folder. own is the node's datadir.Own directory, where the
// series records its location.
func (s *Source) StoredSeries(own, folder string) *Series {
	state, err := readSeriesState(own)
	name := fmt.Sprintf("%s-%.8s%s", url.QueryEscape(s.ID.Name), s.ID.Cluster, state.Suffix)
	return &Series{source: s, dir: filepath.Join(folder, name), own: own, state: state, stateErr: err}
}

// Made returns the times of the backups in StoredSeries or, if folder is "", where the node last
// wrote one. It returns none for an unreadable directory.
func (s *Source) Made(own, folder string) []time.Time {
	x := s.StoredSeries(own, folder)
	if folder == "" {
		x.dir = x.state.Written
	}
	times, _ := x.Times()
	return times
}

// Saved describes a backup that Series.Add has written.
type Saved struct {
	Path string
	Result
	Copied int // documents that were not yet in the pool
	// Warning says why the backup may be incomplete, or is "". It is stored with the backup.
	Warning string
}

// Add writes a new backup, named after the given time, and verifies it by reading it back with all
// its documents. The backup gets its final name only if it is intact. Damaged files in the shared
// document folder are replaced.
func (x *Series) Add(ctx context.Context, now time.Time, passphrase string, files []File) (Saved, error) {
	if err := x.prepare(); err != nil {
		return Saved{}, err
	}
	if err := x.admit(0); err != nil {
		return Saved{}, err
	}
	if x.source.Begin != nil {
		if err := x.source.Begin(); err != nil {
			return Saved{}, err
		}
	}
	root, err := x.source.ID.Root()
	if err != nil {
		return Saved{}, err
	}
	// A new passphrase or CA yields a new secret, so that the old one opens no newer document.
	w := &seriesWriter{Series: x, passphrase: passphrase, files: files, unreadable: map[string]bool{}, secret: mac(root.Key, "faxmesh backup pool "+passphrase)}
	if w.pool, err = openPool(x.dir, w.secret); err != nil {
		return Saved{}, err
	}
	var stop func()
	w.meter, stop = progress.Log(x.source.Logger, "making a scheduled backup")
	defer stop()
	stem := x.stem(now)
	saved, err := w.save(ctx, stem)
	if errors.Is(err, errPoolDamaged) {
		x.source.Logger.Warn("found damaged documents in the backup folder and will copy them again; check the folder's disk", "err", err)
		saved, err = w.save(ctx, stem)
	}
	if err == nil {
		x.source.Note(
			"backup",
			x.source.ID.Name,
			fmt.Sprintf("scheduled and verified: %s, %d documents, %d copied, %d missing",
				filepath.Base(saved.Path), saved.Documents, saved.Copied, saved.Lost)+saved.note(),
		)
	}
	return saved, err
}

var errPoolDamaged = errors.New("documents in the backup folder are damaged")

// seriesWriter writes one backup of a Series.
type seriesWriter struct {
	*Series
	passphrase string
	files      []File
	secret     []byte
	pool       *pool
	meter      *progress.Meter
	unreadable map[string]bool // hashes of the documents that verify could not read from the pool
}

// save writes and verifies a backup, then renames it into place. stem is the backup's path without
// a suffix.
func (w *seriesWriter) save(ctx context.Context, stem string) (saved Saved, err error) {
	var partial [2]*os.File
	for i, suffix := range []string{suffixBackup, suffixIndex} {
		if partial[i], err = os.OpenFile(stem+suffix+suffixPartial, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600); err != nil {
			return saved, err
		}
		defer os.Remove(partial[i].Name()) // fails once the file is published
		defer partial[i].Close()
	}
	file, index := partial[0], partial[1]
	encrypted, err := archive.NewWriter(file, w.passphrase)
	if err != nil {
		return saved, err
	}
	names := bufio.NewWriter(index)
	if saved, err = w.write(ctx, tar.NewWriter(encrypted), names); err != nil {
		return saved, err
	}
	if err := errors.Join(encrypted.Close(), names.Flush(), file.Sync()); err != nil {
		return saved, err
	}
	if err := w.verify(ctx, file.Name()); err != nil {
		return saved, fmt.Errorf("verify the backup: %w", err)
	}
	if err := durable.Publish(index, stem+suffixIndex); err != nil {
		return saved, err
	}
	saved.Path, saved.Warning = stem+suffixBackup, incompleteness(saved.Result, w.Archived, w.files)
	if err := errors.Join(writeWarning(stem, saved.Warning), writeSummary(stem, saved.Result)); err != nil {
		return saved, err
	}
	return saved, durable.Publish(file, saved.Path)
}

// write writes the backup's tar stream to out and copies new documents to the shared document
// folder. It lists the file names of all the backup's documents in index.
func (w *seriesWriter) write(ctx context.Context, out *tar.Writer, index io.Writer) (saved Saved, err error) {
	s := w.source
	saved.Alone = s.Alone()
	m, documents, err := s.writeState(out, Order{Documents: true, Archived: w.Archived, Files: w.files}, formatPooled, saved.Alone, w.meter)
	if err != nil {
		return saved, err
	}
	saved.Archive = m.Archive
	if err := errors.Join(s.writeRoaming(out), writeEntry(out, namePoolSecret, w.secret)); err != nil {
		return saved, err
	}
	omitted, err := w.omitted(ctx, documents)
	if err != nil {
		return saved, err
	}
	ctx = pace.With(ctx, pace.Background)
	unfit := w.unfit(ctx, documents)
	if unfit > 0 {
		saved.Archive = Archive{Archived: unfit}
	}
	defer s.startFetching(ctx, documents, func(hash string) bool { return !contains(omitted, hash) && !w.pool.has(hash) && s.remote(hash) })()
	var hashes, unread []string
	flush := func() error {
		defer func() { hashes = nil }()
		return writeEntry(out, fmt.Sprintf("%s%012d", folderPooled, saved.Documents-len(hashes)), []byte(strings.Join(hashes, "\n")))
	}
	for hash := range metered(documents, w.meter) {
		if err := ctx.Err(); err != nil {
			return saved, err
		}
		if contains(omitted, hash) || unfit > 0 && !w.pool.has(hash) && s.Ledger.Archived(hash) {
			continue
		}
		if w.unreadable[hash] || !w.pool.has(hash) {
			content, err := s.readDocument(ctx, hash)
			if err != nil {
				if s.wanted(hash) {
					s.Logger.Warn("cannot read a document; the backup continues without it", "hash", hash, "err", err)
					unread = append(unread, hash)
				}
				continue
			}
			if err := w.admit(int64(len(content))); err != nil {
				return saved, err
			}
			if err := w.pool.put(hash, content); err != nil {
				return saved, err
			}
			saved.Copied++
		}
		if _, err := fmt.Fprintln(index, w.pool.name(hash)); err != nil {
			return saved, err
		}
		if hashes, saved.Documents = append(hashes, hash), saved.Documents+1; len(hashes) == hashesPerEntry {
			if err := flush(); err != nil {
				return saved, err
			}
		}
	}
	lost, err := s.missing(ctx, unread)
	saved.Lost = len(lost)
	return saved, errors.Join(err, ctx.Err(), flush(), writeJSON(out, nameEnd, saved.Result), out.Close())
}

// readDocument returns a document's verified content. A damaged local copy is fetched again.
func (s *Source) readDocument(ctx context.Context, hash string) (content []byte, err error) {
	if content, ok := s.readArchived(ctx, hash); ok {
		return content, nil
	}
	for range 2 {
		var r *blob.Reader
		if r, err = s.Open(ctx, hash); err == nil {
			content, err = io.ReadAll(r)
			r.Close()
		}
		if !errors.Is(err, blob.ErrDamaged) {
			break
		}
	}
	return content, err
}

// wanted reports whether a backup must include the document to be complete. It returns false if the
// document has been deleted meanwhile or is known to be lost.
func (s *Source) wanted(hash string) bool {
	named, err1 := s.Ledger.NamesDocument(hash)
	lost, err2 := s.Ledger.GivenUp(hash)
	return named && !lost || err1 != nil || err2 != nil
}

// verify reads the backup at path as a restore would. It records unreadable documents in
// w.unreadable and returns errPoolDamaged if there are any. Their files are not deleted: the fault
// may be temporary, and older backups need them.
func (w *seriesWriter) verify(ctx context.Context, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() // read-only
	decrypted, err := archive.NewReader(f, w.passphrase)
	if err != nil {
		return err
	}
	r := resolveWith(decrypted, w.dir, func(hash string) { w.unreadable[hash] = true })
	defer r.Close()
	defer context.AfterFunc(ctx, func() { r.Close() })()
	w.meter.Transfer("verifying the backup", 0)
	found, err := Check(io.TeeReader(r, w.meter))
	if err == nil && found.Result.Unreadable > 0 {
		err = fmt.Errorf("%d %w", found.Result.Unreadable, errPoolDamaged)
	}
	return err
}
