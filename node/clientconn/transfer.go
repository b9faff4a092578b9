package clientconn

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// fetch sends a fax document in low-priority frames, at most one flow-control window ahead
// of the client.
func fetch(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.ByID
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	doc, pages, err := c.visit.OpenFax(ctx, q.ID)
	return s.document(ctx, doc, pages, err)
}

func fetchPDF(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.ByID
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	doc, file, err := c.visit.OpenPDF(ctx, q.ID)
	return s.document(ctx, doc, file, err)
}

func receipt(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.Receipt
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	if q.Form == fax.ReceiptPDF && !q.PAdES {
		q.Form = fax.ReceiptOldPDF
	}
	doc, file, err := c.visit.Receipt(ctx, q.Fax, q.Form)
	return s.document(ctx, doc, file, err)
}

func previewMarks(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.Submit
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	p, err := c.visit.PreviewMarks(ctx, q.Order)
	if err != nil {
		return err
	}
	long, err := c.visit.LongCall(ctx, q.Order, p.Pages)
	if err != nil {
		return err
	}
	pages, err := p.Open(ctx)
	if err != nil {
		return err
	}
	return s.download(ctx, &wire.Preview{Document: p.Pages, Notes: p.Notes, Cover: p.Cover, LongCall: long}, pages)
}

// document responds with an opened document, or returns the error from opening it.
func (s *stream) document(ctx context.Context, doc fax.Document, pages io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	return s.download(ctx, &wire.Document{Document: doc}, pages)
}

// download responds with head and then sends pages, which it closes.
func (s *stream) download(ctx context.Context, head wire.Message, pages io.ReadCloser) error {
	defer pages.Close() // read-only, so the error is irrelevant
	if err := s.respond(ctx, wire.More, head); err != nil {
		return err
	}
	return s.send(ctx, pages)
}

func (s *stream) send(ctx context.Context, r io.Reader) error {
	var sent, taken int64
	for {
		for sent-taken+wire.Chunk > wire.Window {
			var err error
			if taken, err = s.window(ctx, taken, sent); err != nil {
				return err
			}
		}
		chunk := make([]byte, wire.Chunk)
		n, err := io.ReadFull(r, chunk)
		last := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !last {
			return fmt.Errorf("read document: %w", err)
		}
		f := wire.Frame{Type: wire.DATA, Stream: s.id, Payload: chunk[:n]}
		if last {
			f.Flags = wire.End
		}
		if err := s.conn.link.SendBulk(ctx, f); err != nil || last {
			return err
		}
		sent += int64(n)
	}
}

// window waits for the client to report how many bytes it has downloaded, and returns that
// count.
func (s *stream) window(ctx context.Context, lastReported, sent int64) (int64, error) {
	f, err := s.next(ctx, wire.WINDOW)
	if err != nil {
		return 0, err
	}
	var p wire.Progress
	if err := wire.CheckThenDecode(f.Payload, &p); err != nil {
		return 0, err
	}
	if p.Offset < lastReported || p.Offset > sent {
		return 0, fax.Errorf(fax.Invalid, "invalid download progress: the client reports %d bytes received, but only %d were sent", p.Offset, sent)
	}
	return p.Offset, nil
}

// upload receives a document. For flow control, WINDOW frames tell the client how many
// bytes the desk has accepted.
func upload(ctx context.Context, c *conn, s *stream, body []byte) error {
	var q wire.Upload
	if err := wire.CheckThenDecode(body, &q); err != nil {
		return err
	}
	if q.Size > wire.MaxDocument {
		return tooLarge()
	}
	up, err := c.visit.BeginUpload(ctx, q.Announced())
	if err != nil {
		return err
	}
	defer up.Leave()
	begun := up.State()
	done := &wire.Uploaded{ID: begun.ID, Offset: begun.Offset}
	if begun.Done {
		return s.respond(ctx, 0, done)
	}
	if err := s.respond(ctx, wire.More, done); err != nil {
		return err
	}
	sum, err := s.receive(ctx, up, q.Size)
	if err != nil {
		return err
	}
	if err := up.Commit(ctx, sum); err != nil {
		return err
	}
	done.Offset = up.State().Offset
	return s.respond(ctx, 0, done)
}

// receive copies DATA frames into an upload until the End frame, and returns the hash in
// that frame.
func (s *stream) receive(ctx context.Context, up Upload, size int64) (string, error) {
	offset := up.State().Offset
	for {
		f, err := s.next(ctx, wire.DATA)
		if err != nil {
			return "", err
		}
		if f.Flags&wire.End != 0 {
			if len(f.Payload) != sha256.Size {
				return "", fax.Errorf(fax.Invalid, "the final upload frame must contain a 32-byte SHA-256 hash, but has %d bytes", len(f.Payload))
			}
			if size >= 0 && offset != size {
				return "", fax.Errorf(fax.Invalid, "the document was announced with %d bytes but has %d", size, offset)
			}
			return hex.EncodeToString(f.Payload), nil
		}
		n := int64(len(f.Payload))
		switch {
		case n == 0:
			return "", fax.Errorf(fax.Invalid, "empty data frame in upload")
		case size >= 0 && offset+n > size:
			return "", fax.Errorf(fax.Invalid, "the document was announced with %d bytes but has more", size)
		case offset+n > wire.MaxDocument:
			return "", tooLarge()
		}
		if _, err := up.Write(f.Payload); err != nil {
			return "", err
		}
		offset += n
		if err := s.progress(ctx, offset, up.State().Durable); err != nil {
			return "", err
		}
	}
}

func (s *stream) progress(ctx context.Context, offset, durable int64) error {
	payload, err := wire.Encode(&wire.Progress{Offset: offset, Durable: durable})
	if err != nil {
		return err
	}
	return s.conn.link.Send(ctx, wire.Frame{Type: wire.WINDOW, Stream: s.id, Payload: payload})
}

func tooLarge() error {
	return fax.Errorf(fax.TooLarge, "the document is over the limit of %d MiB: send it in parts", wire.MaxDocument>>20)
}
