package clientlib

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

type source struct {
	r     io.Reader
	size  int64  // -1 if unknown
	sum   []byte // SHA-256; nil if r cannot seek
	start int64  // offset of the document in r, if r can seek
	// separate withholds sum from the upload request, so that the node neither resumes nor
	// shares the upload.
	separate bool
}

var hashBuffers = sync.Pool{New: func() any { return new([32 << 10]byte) }}

// newSource returns a source for r. If r can seek, it hashes the document first, so that
// the node can recognize an earlier upload.
func newSource(r io.Reader, size int64) (*source, error) {
	s := &source{r: r, size: size}
	seeker, ok := r.(io.Seeker)
	if !ok {
		return s, nil
	}
	var err error
	if s.start, err = seeker.Seek(0, io.SeekCurrent); err != nil {
		return s, nil // a pipe has a Seek method that fails
	}
	sum := sha256.New()
	buf := hashBuffers.Get().(*[32 << 10]byte)
	defer hashBuffers.Put(buf)
	n, err := io.CopyBuffer(sum, io.LimitReader(r, wire.MaxDocument+1), buf[:])
	if err != nil {
		return nil, fmt.Errorf("read document: %w", err)
	}
	if n > wire.MaxDocument {
		return nil, tooLarge(n)
	}
	if size >= 0 && size != n {
		return nil, fax.Errorf(fax.Invalid, "the document has %d bytes, expected %d; if it is still being written, send it when it is complete", n, size)
	}
	s.size, s.sum = n, sum.Sum(nil)
	return s, s.seek(0)
}

func (s *source) seek(offset int64) error {
	if s.sum == nil {
		return nil
	}
	if _, err := s.r.(io.Seeker).Seek(s.start+offset, io.SeekStart); err != nil {
		return fmt.Errorf("cannot seek in the document to resume the upload: %w", err)
	}
	return nil
}

// upload sends the part of a document that the node lacks and returns the upload ID.
func (c *conn) upload(ctx context.Context, s *source, program string, progress func(int64)) (string, error) {
	q := wire.Upload{Size: s.size}
	if s.sum != nil && s.size > 0 && !s.separate {
		q.Hash, q.Client = hex.EncodeToString(s.sum), program
	}
	cl, err := c.begin(ctx, wire.AskUpload.Name, &q)
	if err != nil {
		return "", err
	}
	id, err := cl.upload(ctx, s, progress)
	if err != nil {
		cl.cancel()
		return "", err
	}
	cl.drop()
	return id, nil
}

func (cl *call) upload(ctx context.Context, s *source, progress func(int64)) (string, error) {
	var done wire.Uploaded
	more, err := cl.expect(ctx, &done)
	if err != nil {
		return "", err
	}
	if done.Offset > 0 && (s.sum == nil || done.Offset > s.size) {
		return "", fmt.Errorf("%w: the node reports an invalid resume offset of %d bytes", wire.ErrFrame, done.Offset)
	}
	if !more {
		progress(s.size)
		return done.ID, nil
	}
	if err := s.seek(done.Offset); err != nil {
		return "", err
	}
	cl.conn.uploads.Add(1)
	defer cl.conn.uploads.Add(-1)
	r, sent := s.r, sha256.New()
	if s.sum == nil {
		r = io.TeeReader(r, sent)
	}
	u := uploader{call: cl, sent: done.Offset, acked: done.Offset, progress: progress}
	for last := false; !last; {
		size := int64(wire.Chunk)
		if u.sent <= s.size {
			size = min(size, s.size-u.sent+1) // one more byte finds the end
		}
		chunk := make([]byte, size)
		n, err := io.ReadFull(r, chunk)
		last = errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !last {
			return "", fmt.Errorf("read document: %w", err)
		}
		if err := u.send(ctx, chunk[:n]); err != nil {
			return "", err
		}
	}
	sum := s.sum // covers the whole document, including any part uploaded earlier
	if sum == nil {
		sum = sent.Sum(nil)
	}
	if err := cl.send(ctx, wire.Frame{Type: wire.DATA, Flags: wire.End, Payload: sum}); err != nil {
		return "", err
	}
	for {
		f, err := cl.receive(ctx)
		if err != nil {
			return "", err
		}
		if f.Type == wire.RES {
			err := wire.CheckThenDecode(f.Payload, &done)
			return done.ID, err
		}
		if err := u.handleWindow(f); err != nil {
			return "", err
		}
	}
}

// uploader tracks the flow control of an upload.
type uploader struct {
	call        *call
	sent, acked int64
	progress    func(int64)
}

// send sends a chunk of the document as soon as the node's flow-control window has room.
func (u *uploader) send(ctx context.Context, chunk []byte) error {
	if len(chunk) == 0 {
		return nil
	}
	for u.sent+int64(len(chunk))-u.acked > u.call.conn.window {
		f, err := u.call.receive(ctx)
		if err != nil {
			return err
		}
		if err := u.handleWindow(f); err != nil {
			return err
		}
	}
	u.sent += int64(len(chunk))
	return u.call.send(ctx, wire.Frame{Type: wire.DATA, Payload: chunk})
}

func (u *uploader) handleWindow(f wire.Frame) error {
	var p wire.Progress
	if f.Type != wire.WINDOW {
		return fmt.Errorf("%w: unexpected %s frame during an upload", wire.ErrFrame, f.Type)
	}
	if err := wire.CheckThenDecode(f.Payload, &p); err != nil {
		return err
	}
	if p.Offset < u.acked || p.Offset > u.sent {
		return fmt.Errorf("%w: the node acknowledged %d bytes, but %d were sent", wire.ErrFrame, p.Offset, u.sent)
	}
	u.acked = p.Offset
	u.progress(u.acked)
	return nil
}
