package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// workers is the number of faxes in flight. It lets the node share each fsync among several.
const workers = 12

// Bridged is the outcome of an entry that is skipped because of Entry.Bridged.
const Bridged fax.ImportOutcome = "bridged"

// Cluster is the part of clientlib.Client that an import needs.
type Cluster interface {
	ImportFax(ctx context.Context, m fax.Import, documents ...*io.SectionReader) (string, fax.ImportOutcome, error)
}

// Run imports the entries of s, and passes each to report, one at a time, with either an outcome or
// Entry.Err. It stops only for an error that all further entries would have too.
func Run(ctx context.Context, c Cluster, s *Source, o Options, report func(Entry, fax.ImportOutcome)) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var reporting sync.Mutex
	var working sync.WaitGroup
	slots := make(chan struct{}, workers)
	err := s.Each(func(e Entry) bool {
		slots <- struct{}{}
		working.Go(func() {
			defer func() { <-slots }()
			outcome, err := o.importEntry(ctx, c, &e)
			if err != nil {
				stop(err)
				return
			}
			reporting.Lock()
			defer reporting.Unlock()
			report(e, outcome)
		})
		return ctx.Err() == nil
	})
	working.Wait()
	return cmp.Or(context.Cause(ctx), err)
}

// importEntry imports one fax. It stores a problem of that fax in e.Err, and returns any other error.
func (o *Options) importEntry(ctx context.Context, c Cluster, e *Entry) (outcome fax.ImportOutcome, err error) {
	if e.Bridged {
		return Bridged, nil
	}
	if n := len(e.Files); e.Err == nil && (n == 0 || n > fax.MaxDocuments) {
		e.Err = fmt.Errorf("the fax has %d files; it needs 1 to %d", n, fax.MaxDocuments)
	}
	key := sha256.New() // the cluster remembers keys, so their derivation must not change
	fmt.Fprintf(key, "%q %q", o.Edition, e.Key)
	var documents []*io.SectionReader
	for i := 0; i < len(e.Files) && e.Err == nil; i++ {
		var f file
		if f, e.Err = openFile(e.Files[i]); e.Err == nil {
			defer f.Close()
			if err := inspect(e, f.content, key); err != nil {
				e.Err = fmt.Errorf("%s: %w", e.Files[i], err)
			}
			documents = append(documents, f.content)
		}
	}
	e.Key, e.AllowUnknown = hex.EncodeToString(key.Sum(nil)), o.AllowUnknown
	o.mapOwners(e)
	if e.Err = cmp.Or(e.Err, e.Check()); e.Err != nil {
		return "", nil
	}
	_, outcome, err = c.ImportFax(ctx, e.Import)
	for i := 0; i < len(documents) && err == nil && outcome == fax.ImportNew; i++ {
		if documents[i], err = salvage(e, documents[i]); err != nil {
			e.Err = fmt.Errorf("%s: %w", e.Files[i], err)
			return "", nil
		}
	}
	uploads := err == nil && outcome == fax.ImportNew && !o.DryRun
	if uploads {
		_, outcome, err = c.ImportFax(ctx, e.Import, documents...)
	}
	// Before an upload, Unsupported comes from an older node.
	if kind := fax.KindOf(err); kind == fax.Invalid || uploads && (kind == fax.Unsupported || kind == fax.TooLarge || kind == fax.NotFound) {
		e.Err = err
		return "", nil
	}
	return outcome, err
}

type file struct {
	*os.File
	content *io.SectionReader
}

// openFile opens a regular file. Opening a FIFO, of which a spool has several, would block.
func openFile(path string) (file, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return file{}, fmt.Errorf("%s is not a regular file", path)
	}
	f, errOpen := os.Open(path)
	if err = cmp.Or(errOpen, err); err != nil {
		return file{}, err
	}
	return file{f, io.NewSectionReader(f, 0, info.Size())}, nil
}

// inspect checks a document, copies it to hash, and adds its damaged rows to e.
func inspect(e *Entry, document *io.SectionReader, hash io.Writer) error {
	if document.Size() > wire.MaxDocument {
		return fmt.Errorf("the file is larger than %d MiB", wire.MaxDocument>>20)
	}
	if _, err := io.Copy(hash, document); err != nil {
		return err
	}
	head := make([]byte, 1024)
	_, _ = document.ReadAt(head, 0) // the file may be shorter
	if start := string(head[:2]); start != "II" && start != "MM" {
		if head[0] == '\x1b' || bytes.Contains(head, []byte("%PDF-")) || bytes.Contains(head[:8], []byte("%!")) {
			return nil
		}
		return fmt.Errorf("the file of %d bytes is not TIFF, PDF, PostScript or PCL", document.Size())
	}
	pages, err := tiff.OpenPartial(document, document.Size())
	if pages == nil {
		return err
	}
	for i := range pages.Len() {
		e.BadRows += int(pages.Number(i, tagBadFaxLines))
	}
	return nil
}
