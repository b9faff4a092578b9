// Package pages converts uploaded documents to fax pages and puts both into the cluster's
// document store.
package pages

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// MaxConverting is the maximum number of concurrent conversions. An image can take several
// hundred MiB.
const MaxConverting = 2

// MaxLooking is the maximum number of concurrent checks whether a document is already a
// fax. A page takes about 100 MiB at most, and typically 1 MiB.
const MaxLooking = 4

// Blobs is the document store. Put returns when the document is durable on the required
// number of nodes, and returns the number of copies. Open fetches from another node if
// necessary.
type Blobs interface {
	Put(ctx context.Context, r io.Reader) (doc fax.Document, copies int, err error)
	Open(ctx context.Context, hash string) (io.ReadCloser, error)
}

// Drawer renders documents as fax pages.
type Drawer interface {
	// Ready reports whether a document is a fax already, and how many pages it has.
	Ready(ctx context.Context, src io.ReaderAt, size int64, l fax.Layout) (pages int, is bool, err error)
	// Draw renders documents into one TIFF-F file. If progress is not nil, it receives the
	// number of pages done and the total. The error may be an *Unmade.
	Draw(ctx context.Context, all []Original, l fax.Layout, out io.Writer, progress func(done, of int)) (Drawn, error)
	// Cover writes the cover page of o followed by a TIFF-F file of size bytes, and returns
	// the total page count. at is the submission time. If o.CoverOnly is set, there is no such file.
	Cover(ctx context.Context, fax io.ReaderAt, size int64, o fax.Order, at fax.Millis, out io.Writer) (pages int, err error)
}

// Warner is a Drawer with warnings that apply to every fax, such as characters that the
// page header cannot show.
type Warner interface{ Warnings() []string }

// Config holds the dependencies of a Maker.
type Config struct {
	Node   string
	Dir    string // for temporary files
	Blobs  Blobs
	Drawer Drawer
	Log    *slog.Logger
}

// Maker converts documents with bounded concurrency and caches the results.
type Maker struct {
	Config
	checking   chan struct{} // semaphore for format checks
	converting chan struct{} // semaphore for conversions
	importing  chan struct{} // semaphore that leaves a conversion free for live faxes
	cache      conversionCache
	faxes      conversionCache // page counts of documents that need no conversion
}

// New returns a document-to-fax converter with an empty cache.
func New(cfg Config) *Maker {
	p := &Maker{Config: cfg, checking: make(chan struct{}, MaxLooking), converting: make(chan struct{}, MaxConverting), importing: make(chan struct{}, MaxConverting-1)}
	_, _ = rand.Read(p.cache.secret[:]) // never fails
	return p
}

// Original is a document to be converted.
type Original struct {
	Content io.ReaderAt
	Size    int64  // bytes
	Name    string // for messages
	// Password decrypts an encrypted document. It must not be stored.
	Password string
	Country  string // see fax.Order
}

// Drawn is the result of a conversion.
type Drawn struct {
	Pages int
	Notes []string // sentences for the sender; see fax.Job
	// Loss is the first note that reports missing content, or "". LossIn is the index of its document.
	Loss   string
	LossIn int
	// MoreLosses are the further notes about missing content. Withdrawn are those about content that
	// its author meant to remove.
	MoreLosses, Withdrawn []string
	// Sheets is set if a workbook has several sheets.
	Sheets *fax.SheetChoice
	// Documents has an element for each original.
	Documents []fax.Rendering
}

// Store converts documents to fax pages, stores the originals and the pages, and records
// their hashes and replica count in j. A single document that is already a fax and has no
// cover page is not converted.
func (m *Maker) Store(ctx context.Context, docs []*uploads.Document, o fax.Order, j *fax.Job, progress func(done, of int)) error {
	n, is, err := 0, false, error(nil)
	if len(docs) == 1 && o.Cover == nil {
		if n, is, err = m.isFaxCached(ctx, docs[0], o); err != nil {
			return err
		}
	}
	j.Fax, j.Copies = fax.Document{}, math.MaxInt
	if !is { // convert first: a rejected document must not stay in the store
		err := m.Make(ctx, docs, o, j, progress)
		var failed *Unmade
		unmade := errors.As(err, &failed) && ctx.Err() == nil
		if unmade && o.Whole && fax.KindOf(failed.Err) == fax.Unavailable {
			return failed.Err
		} else if unmade && o.Whole {
			return fax.Errorf(fax.Unsupported, "cannot convert the file to fax pages: %v", failed)
		} else if unmade && j.Order == nil { // an order to several numbers is accepted whole or not at all
			m.Log.Warn("document conversion failed", "job", j.ID, "err", failed.Err)
			j.State, j.Reason, j.Cover = fax.Undone, failed.reason(j.ID), o.Cover
		} else if err != nil {
			return err
		}
	}
	for i, src := range docs {
		doc, err := m.putOriginal(ctx, io.NewSectionReader(src, 0, src.Size), j)
		if err != nil {
			return fmt.Errorf("cannot store the document: %w", err)
		}
		if doc.Hash != src.Hash {
			return fax.Errorf(fax.Invalid, "the document was corrupted on the disk of node %s; upload it again", m.Node)
		}
		if i == 0 {
			j.Source = doc
		} else {
			j.More = append(j.More, doc)
		}
	}
	if o.CoverOnly {
		if err := m.storeCoverText(ctx, o.Cover, j); err != nil {
			return err
		}
	}
	if l := j.Layout.Or0(); l.Sheets+l.ImageEach != "" && !j.Unmade() { // only a retry needs them
		l.Sheets, l.ImageEach, j.Layout = "", "", &l
	}
	if is {
		j.Fax = j.Source
		j.Fax.Pages = n
	}
	if w, ok := m.Drawer.(Warner); ok {
		j.Notes = slices.Concat(j.Notes, w.Warnings())
	}
	return nil
}

// put stores a document and returns the number of replicas. A partitioned or standalone node
// stores a single replica; the cluster adds more later.
func (m *Maker) put(ctx context.Context, r io.Reader) (fax.Document, int, error) {
	doc, copies, err := m.Blobs.Put(ctx, r)
	if err == nil && copies < 2 {
		m.Log.Info("document stored on this node only; it will be replicated when another node is available", "hash", doc.Hash)
	}
	return doc, copies, err
}

func (m *Maker) isFax(ctx context.Context, src io.ReaderAt, size int64, l fax.Layout) (pages int, is bool, err error) {
	select {
	case m.checking <- struct{}{}:
		defer func() { <-m.checking }()
	case <-ctx.Done():
		return 0, false, ctx.Err()
	}
	return m.Drawer.Ready(ctx, src, size, l)
}

// Make converts documents to TIFF-F, adds the cover page if requested, and stores the
// result. It records the result in j, with the number of replicas.
func (m *Maker) Make(ctx context.Context, docs []*uploads.Document, o fax.Order, j *fax.Job, progress func(done, of int)) error {
	_, err := m.make(ctx, m.put, docs, o, j, progress)
	return err
}

// Preview is like Make, but the pages stay on this node.
func (m *Maker) Preview(ctx context.Context, docs []*uploads.Document, o fax.Order, j *fax.Job) error {
	_, err := m.Render(ctx, docs, o, j)
	return err
}

// Render is like Preview, and also describes the pages of each document.
func (m *Maker) Render(ctx context.Context, docs []*uploads.Document, o fax.Order, j *fax.Job) ([]fax.Rendering, error) {
	return m.make(ctx, m.putUnreferenced, docs, o, j, nil)
}

func (m *Maker) make(ctx context.Context, put PutFunc, docs []*uploads.Document, o fax.Order, j *fax.Job, progress func(done, of int)) ([]fax.Rendering, error) {
	if o.CoverOnly {
		return nil, m.storeCovered(ctx, put, strings.NewReader(""), 0, o, j)
	}
	key := m.cache.key(docs, o)
	out, done := m.readCached(ctx, key)
	known := out != nil
	var err error
	if !known {
		if out, err = scratch.Create(m.Dir, "converted-*"); err != nil {
			return nil, fmt.Errorf("cannot create a file for the converted document: %w", err)
		}
	}
	defer out.Remove()
	if !known {
		if done, err = m.draw(ctx, out, docs, o, progress); err != nil {
			return nil, err
		}
	}
	refusal := checkConsent(o, done, len(docs))
	// The pages are cached for a submission with consent, or with another cover. No job refers to
	// them, so they expire after a day.
	if !known && (refusal == nil && o.Cover != nil || refusal != nil && (o.Review || o.AskSheets || o.AskImages) && !o.Whole) {
		alone, _, err := m.putUnreferenced(ctx, out.Reader())
		if err != nil {
			return nil, fmt.Errorf("cannot store the converted document: %w", err)
		}
		m.cache.put(key, cacheEntry{done, alone.Hash})
	}
	if refusal != nil {
		return nil, refusal
	}
	if o.Cover != nil {
		j.Notes, j.BodyPages = done.Notes, done.Pages
		return done.Documents, m.storeCovered(ctx, put, out, out.Size(), o, j)
	}
	if j.Fax, j.Copies, err = put(ctx, out.Reader()); err != nil {
		return nil, fmt.Errorf("cannot store the converted document: %w", err)
	}
	j.Fax.Pages, j.Notes = done.Pages, done.Notes
	m.cache.put(key, cacheEntry{done, j.Fax.Hash})
	return done.Documents, nil
}

// draw renders the uploaded documents of o as fax pages.
func (m *Maker) draw(ctx context.Context, out io.Writer, all []*uploads.Document, o fax.Order, progress func(done, of int)) (Drawn, error) {
	var originals []Original
	for i, src := range all {
		originals = append(originals, Original{src, src.Size, documentName(o, i, len(all)), o.Password, o.Country})
	}
	return m.drawOriginals(ctx, out, originals, layoutOf(o), progress)
}

// drawOriginals renders documents as fax pages. Concurrent calls are limited, to bound memory use.
func (m *Maker) drawOriginals(ctx context.Context, out io.Writer, originals []Original, l fax.Layout, progress func(done, of int)) (Drawn, error) {
	select {
	case m.converting <- struct{}{}:
		defer func() { <-m.converting }()
	case <-ctx.Done():
		return Drawn{}, ctx.Err()
	}
	return m.Drawer.Draw(ctx, originals, l, out, progress)
}

// documentName returns the name that messages use for document i of the count documents of o.
func documentName(o fax.Order, i, count int) string {
	switch {
	case len(o.Names) == count && o.Names[i] != "":
		return fmt.Sprintf("%.60s", strings.ToValidUTF8(o.Names[i], "?"))
	case count > 1:
		return strings.TrimPrefix(fmt.Sprintf("%s, document %d", o.Title, i+1), ", ")
	}
	return o.Title
}
