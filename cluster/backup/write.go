package backup

import (
	"archive/tar"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/url"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// write writes a whole backup to out as a tar stream; contents.go describes the layout.
func (s *Source) write(ctx context.Context, out *stream, request Order) (mark ledger.SnapshotMark, err error) {
	w := tar.NewWriter(out)
	out.alone = s.Alone()
	m, documents, err := s.writeState(w, request, format, out.alone, out.meter)
	mark, out.archive = m.SnapshotMark, m.Archive
	if err != nil {
		return mark, err
	}
	if err := s.writeRoaming(w); err != nil {
		return mark, err
	}
	ctx = pace.With(ctx, pace.Background)
	defer s.startFetching(ctx, documents, s.remote)()
	var unread []string
	for hash := range metered(documents, out.meter) {
		if err := s.writeDocument(ctx, w, out, hash); errors.Is(err, errUnread) {
			unread = append(unread, hash)
		} else if err != nil {
			return mark, err
		}
	}
	lost, err := s.missing(ctx, unread)
	if err != nil {
		return mark, err
	}
	for _, hash := range lost {
		out.count(hash, false)
	}
	if err := writeJSON(w, nameEnd, out.result()); err != nil {
		return mark, err
	}
	return mark, w.Close()
}

// writeState writes the manifest, CA, settings and a ledger snapshot to w, and returns the
// hashes of the documents to back up. It releases the snapshot right afterwards, to free disk space.
func (s *Source) writeState(w *tar.Writer, request Order, version int, alone bool, meter *progress.Meter) (m Manifest, documents iter.Seq[string], err error) {
	root, err := s.ID.Root()
	if err != nil {
		return m, nil, err
	}
	meter.Step("taking a snapshot of the ledger", 0)
	snapshot, err := s.Ledger.BackupSnapshot()
	if err != nil {
		return m, nil, err
	}
	defer snapshot.Release()
	mark, errMark := snapshot.Mark()
	archived, err := snapshot.StoredObjects()
	if err := errors.Join(errMark, err); err != nil {
		return m, nil, err
	}
	m = Manifest{Format: version, Cluster: s.ID.Cluster, Node: s.ID.Name, Made: fax.At(time.Now()),
		SnapshotMark: mark, Documents: request.Documents, Unagreed: s.Unagreed(), Alone: alone, Archive: Archive{archived, request.Documents && request.Archived}}
	err = writeJSON(w, nameManifest, m)
	if err == nil {
		err = writeJSON(w, nameAuthority, root)
	}
	if err == nil {
		err = writeFiles(w, request.Files)
	}
	if err == nil {
		err = w.WriteHeader(&tar.Header{Name: nameLedger, Mode: 0o600, Size: snapshot.Size()})
	}
	if err == nil {
		meter.Transfer("writing the ledger", snapshot.Size())
		_, err = snapshot.WriteTo(io.MultiWriter(w, meter))
	}
	switch {
	case err != nil:
	case !request.Documents:
		documents, err = snapshot.SegmentHashes()
	case request.Archived || archived == 0:
		documents, err = snapshot.DocumentHashes()
	default:
		documents, err = snapshot.UnarchivedHashes()
	}
	return m, documents, err
}

// metered returns a sequence that yields hashes and counts them as a step of meter.
func metered(hashes iter.Seq[string], meter *progress.Meter) iter.Seq[string] {
	return func(yield func(string) bool) {
		total := int64(0)
		for range hashes {
			total++
		}
		meter.Step("writing documents", total)
		for hash := range hashes {
			if !yield(hash) {
				return
			}
			meter.Add(1)
		}
	}
}

// writeFiles writes the settings files, which must come first, and the files that they name.
func writeFiles(w *tar.Writer, files []File) (err error) {
	room := MaxNamed
	for i, f := range files {
		switch name := folderNamed + url.QueryEscape(f.Name); {
		case f.Err != nil:
		case !f.Named && i >= maxFiles:
			err = fax.Errorf(fax.TooLarge, "too many settings files for a backup: the limit is %d", maxFiles)
		case !f.Named:
			err = writeEntry(w, folderSettings+f.Name, f.Content)
		default:
			if room -= len(f.Content) + len(name); room < 0 {
				return fax.Errorf(fax.TooLarge, "the files that the settings name are too large for a backup: the limit is %d MiB", MaxNamed>>20)
			}
			err = writeContent(w, name, f.Content)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func writeJSON(w *tar.Writer, name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return writeEntry(w, name, b)
}

func writeEntry(w *tar.Writer, name string, content []byte) error {
	if len(content) > maxFile {
		return fax.Errorf(fax.TooLarge, "%s is too large for a backup: %d bytes, limit %d", name, len(content), maxFile)
	}
	return writeContent(w, name, content)
}

func writeContent(w *tar.Writer, name string, content []byte) error {
	if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content))}); err != nil {
		return err
	}
	_, err := w.Write(content)
	return err
}

func (s *Source) readArchived(ctx context.Context, hash string) (content []byte, ok bool) {
	if s.ReadArchived == nil {
		return nil, false
	}
	return s.ReadArchived(ctx, hash)
}

// errUnread is the error of writeDocument after which a backup continues.
var errUnread = errors.New("cannot read the document")

// writeDocument writes a document, fetching it from a peer if necessary. It verifies the
// document before sending any of it, so a damaged local copy is fetched again.
func (s *Source) writeDocument(ctx context.Context, w *tar.Writer, out *stream, hash string) error {
	if content, ok := s.readArchived(ctx, hash); ok {
		out.count(hash, true)
		return writeContent(w, folderDocuments+hash, content)
	}
	var r *blob.Reader
	var err error
	for range 2 {
		if r, err = s.Open(ctx, hash); err == nil {
			_, err = io.Copy(io.Discard, r)
			r.Close()
		}
		if !errors.Is(err, blob.ErrDamaged) {
			break
		}
	}
	if err == nil {
		r, err = s.Open(ctx, hash)
	}
	if err != nil {
		s.Logger.Warn("cannot read a document; the backup continues without it", "hash", hash, "err", err)
		return cmp.Or(ctx.Err(), errUnread)
	}
	defer r.Close()
	if err := w.WriteHeader(&tar.Header{Name: folderDocuments + hash, Mode: 0o600, Size: r.Size()}); err != nil {
		return err
	}
	if _, err := io.Copy(w, r); err != nil {
		return fmt.Errorf("cannot read document %.12s for the backup: %w", hash, err)
	}
	out.count(hash, true)
	return nil
}
