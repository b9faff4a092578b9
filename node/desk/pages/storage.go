package pages

import (
	"context"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

// LocalBlobs is a Blobs that can store a document without waiting for other nodes.
type LocalBlobs interface {
	// PutHere stores a document on this node only.
	PutHere(r io.Reader) (fax.Document, error)
	// PutLater also copies the document in the background, once a record references it.
	PutLater(r io.Reader) (fax.Document, error)
}

// A PutFunc stores a document and returns the number of its copies.
type PutFunc func(context.Context, io.Reader) (fax.Document, int, error)

// putUnreferenced is the PutFunc for pages that no job refers to, and that can be made again.
func (m *Maker) putUnreferenced(ctx context.Context, r io.Reader) (fax.Document, int, error) {
	if local, ok := m.Blobs.(LocalBlobs); ok {
		doc, err := local.PutHere(r)
		return doc, 1, err
	}
	return m.put(ctx, r)
}

// putOriginal stores a sender's file for j. Once j has its pages, the fax does not depend on the
// file, so its copies follow later. Otherwise they count in j.Copies.
func (m *Maker) putOriginal(ctx context.Context, r io.Reader, j *fax.Job) (fax.Document, error) {
	if local, ok := m.Blobs.(LocalBlobs); ok && j.Fax.Hash != "" {
		return local.PutLater(r)
	}
	doc, copies, err := m.put(ctx, r)
	j.Copies = min(j.Copies, copies)
	return doc, err
}

// draftPatience is how long PutSoon waits for other nodes.
const draftPatience = 2 * time.Second

// PutSoon is like Blobs.Put for a file that its owner still has. It copies the file as background
// work, which on a thin link continues after PutSoon has returned.
func (m *Maker) PutSoon(ctx context.Context, r io.Reader) (fax.Document, int, error) {
	waiting, cancel := context.WithTimeout(replica.InBackground(ctx), draftPatience)
	defer cancel()
	doc, copies, err := m.Blobs.Put(waiting, r)
	if copies > 0 {
		err = ctx.Err()
	}
	return doc, copies, err
}
