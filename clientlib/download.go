package clientlib

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Fetch writes the pages of a job or received fax to w as TIFF-F and verifies their
// checksum. If the connection is lost, it continues at another node. After an error the
// output must be discarded.
func (c *Client) Fetch(ctx context.Context, id string, w io.Writer) (fax.Document, error) {
	d := &download{w: w, sum: sha256.New()}
	err := c.do(ctx, retryable, func(cn *conn) error { return d.request(ctx, cn, wire.AskFetch.Name, &wire.ByID{ID: id}) })
	return d.document, err
}

// FetchPDF returns the pages of a job or received fax as a PDF file. It is searchable once the text
// has been recognized, and each page of an incomplete fax carries a warning.
func (c *Client) FetchPDF(ctx context.Context, id string) ([]byte, error) {
	return c.downloadWhole(ctx, wire.AskFetchPDF.Name, &wire.ByID{ID: id})
}

// PreviewMarks is like Fetch for the pages that SubmitAll would send, with the marks of order. It
// creates no fax. The documents must implement io.Seeker for the request to continue at another node.
func (c *Client) PreviewMarks(ctx context.Context, order fax.Order, documents []Document, w io.Writer) (fax.Preview, error) {
	var sources []*source
	for _, document := range documents {
		src, err := newSource(document.Content, document.Size)
		if err != nil {
			return fax.Preview{}, err
		}
		src.separate, sources = true, append(sources, src)
	}
	order.ID = cmp.Or(order.ID, NewID())
	d := &download{w: w, sum: sha256.New()}
	err := c.do(ctx, retryable, func(cn *conn) error {
		q := &wire.Submit{Order: order}
		for i, src := range sources {
			id, err := cn.upload(ctx, src, c.instanceID, func(int64) {})
			if err != nil {
				return err
			} else if i == 0 {
				q.Order.Upload = id
			} else {
				q.Order.More = append(q.Order.More, id)
			}
		}
		return d.request(ctx, cn, wire.AskPreviewMarks.Name, q)
	})
	return fax.Preview{Pages: d.document, Notes: d.head.Notes, Cover: d.head.Cover, LongCall: d.head.LongCall}, err
}

type download struct {
	w        io.Writer
	sum      hash.Hash
	document fax.Document
	written  int64
	head     wire.Preview // the response; a wire.Document is a subset of it
}

func (d *download) request(ctx context.Context, cn *conn, command string, q wire.Message) error {
	cl, err := cn.begin(ctx, command, q)
	if err != nil {
		return err
	}
	if err := d.receive(ctx, cl); err != nil {
		cl.cancel()
		return err
	}
	cl.drop()
	return nil
}

func (d *download) receive(ctx context.Context, cl *call) error {
	var head wire.Preview
	if _, err := cl.expect(ctx, &head); err != nil {
		return err
	}
	if d.document.Hash != "" && d.document.Hash != head.Document.Hash {
		return errors.New("the document changed during the download; fetch it again")
	}
	d.document, d.head = head.Document, head
	for offset := int64(0); ; {
		f, err := cl.receive(ctx)
		if err != nil {
			return err
		}
		if f.Type != wire.DATA {
			return fmt.Errorf("%w: unexpected %s frame during a download", wire.ErrFrame, f.Type)
		}
		if err := d.write(offset, f.Payload); err != nil {
			return err
		}
		offset += int64(len(f.Payload))
		if f.Flags&wire.End != 0 {
			return d.check(offset)
		}
		if err := cl.progress(ctx, offset); err != nil {
			return err
		}
	}
}

// write writes a chunk of the document, skipping bytes already written over an earlier
// connection.
func (d *download) write(offset int64, chunk []byte) error {
	if offset+int64(len(chunk)) > wire.MaxDocument {
		return fax.Errorf(fax.TooLarge, "the download exceeds the limit of %d bytes", wire.MaxDocument)
	}
	skip := min(max(d.written-offset, 0), int64(len(chunk)))
	chunk = chunk[skip:]
	if _, err := d.w.Write(chunk); err != nil {
		return fmt.Errorf("write document: %w", err)
	}
	d.sum.Write(chunk) // never fails
	d.written += int64(len(chunk))
	return nil
}

func (d *download) check(size int64) error {
	if sum := hex.EncodeToString(d.sum.Sum(nil)); size != d.written || sum != d.document.Hash {
		return fax.Errorf(fax.Internal, "download checksum mismatch: got %s, expected %s", sum, d.document.Hash)
	}
	return nil
}

func (cl *call) progress(ctx context.Context, offset int64) error {
	payload, err := wire.Encode(&wire.Progress{Offset: offset})
	if err != nil {
		return err
	}
	return cl.send(ctx, wire.Frame{Type: wire.WINDOW, Payload: payload})
}

// Receipt returns the signed receipt of a sent or failed fax in the form fax.ReceiptPDF or
// fax.ReceiptText. Package signed can verify it offline.
func (c *Client) Receipt(ctx context.Context, id, form string) ([]byte, error) {
	return c.downloadWhole(ctx, wire.AskReceipt.Name, &wire.Receipt{Fax: id, Form: form, PAdES: true})
}

// downloadWhole returns the file with which a node responds to a request. A retry starts over,
// because each node makes its own file.
func (c *Client) downloadWhole(ctx context.Context, command string, request wire.Message) ([]byte, error) {
	var file bytes.Buffer
	err := c.do(ctx, retryable, func(cn *conn) error {
		file.Reset()
		cl, err := cn.begin(ctx, command, request)
		if err != nil {
			return err
		}
		d := &download{w: &file, sum: sha256.New()}
		if err := d.receive(ctx, cl); err != nil {
			cl.cancel()
			return err
		}
		cl.drop()
		return nil
	})
	return file.Bytes(), err
}
