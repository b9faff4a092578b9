package replica

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"golang.org/x/time/rate"
)

// A connection carries a sequence of operations. The dialler sends a frame
//
//	'p' · hash, 32 bytes · size u64       store this document
//	's' · hash · content                  store this short document (see Config.Upgraded)
//	'g' · hash                            send this document
//	'h' · hashes, up to maxAsk            which of these are stored?
//	'n' · hashes, up to maxAsk            which of these are referenced?
//	'c' · hashes, up to maxAsk            which of these are cached? (unknown to releases without a cache)
//
// The response is a frame that starts with one of the codes below. For 'p' it is codeDone
// if the document is already stored; otherwise it is codeSend, the dialler sends the
// content, and codeDone follows once that is on disk. For 's' it is codeDone at that
// point. For 'g' it is codeSend with a u64 size, followed by the content.
// For a query it is codeDone with one byte, 0 or 1, per hash. The connection is closed after
// codeFailed or any aborted operation. All operations are idempotent.
const (
	opPut      = 'p'
	opPutShort = 's'
	opGet      = 'g'
	opHas      = 'h'
	opNamed    = 'n'
	opCached   = 'c'

	codeDone    = 0
	codeSend    = 1
	codeMissing = 2
	codeFailed  = 3 // followed by an error message

	hashLen     = 32
	maxShort    = 64 << 10 // bytes; a slow link must carry them within pooledTimeout
	maxOpFrame  = 1 + max(hashLen*maxAsk, hashLen+maxShort)
	maxText     = 1024
	maxResponse = 1 + max(maxText, maxAsk)
)

var (
	errWire    = errors.New("document protocol violation")
	errRefused = errors.New("remote node error")
)

// deadlineConn sets a fresh deadline for each read and write.
type deadlineConn struct{ net.Conn }

func (p deadlineConn) Read(b []byte) (int, error) {
	p.SetReadDeadline(time.Now().Add(stallTime))
	return p.Conn.Read(b)
}

func (p deadlineConn) Write(b []byte) (int, error) {
	p.SetWriteDeadline(time.Now().Add(stallTime))
	return p.Conn.Write(b)
}

// exchange sends a request and reads its first response.
func exchange(conn deadlineConn, request []byte) (code byte, rest []byte, err error) {
	if err := peer.WriteFrame(conn, request); err != nil {
		return 0, nil, err
	}
	return readResponse(conn)
}

func readResponse(conn io.Reader) (code byte, rest []byte, err error) {
	answer, err := peer.ReadFrame(conn, maxResponse)
	switch {
	case err != nil:
		return 0, nil, err
	case len(answer) == 0:
		return 0, nil, errWire
	case answer[0] == codeFailed:
		return 0, nil, fmt.Errorf("%w: %.*q", errRefused, maxText, answer[1:])
	}
	return answer[0], answer[1:], nil
}

// send copies a document to node. If it returns nil, the copy is on that node's disk.
func (r *Replica) send(ctx context.Context, node string, doc fax.Document, pace *rate.Limiter) error {
	op, err := putRequest(doc)
	if err != nil {
		return err
	}
	return r.operate(ctx, node, op, func(conn deadlineConn, code byte, _ []byte) error {
		if code == codeDone {
			return nil
		}
		content, err := r.cfg.Store.Open(doc.Hash)
		if err != nil {
			return err
		}
		defer content.Close()
		return sendContent(conn, code, &throttledReader{ctx, content, pace})
	})
}

func putRequest(doc fax.Document) ([]byte, error) {
	op, err := hex.AppendDecode([]byte{opPut}, []byte(doc.Hash))
	if err != nil {
		return nil, blob.ErrBadHash
	}
	return binary.BigEndian.AppendUint64(op, uint64(doc.Size)), nil
}

// sendContent finishes an opPut whose first response had the given code.
func sendContent(conn deadlineConn, code byte, content io.Reader) error {
	if code != codeSend {
		return errWire
	}
	if _, err := io.Copy(conn, content); err != nil {
		return err
	}
	code, _, err := readResponse(conn)
	if err == nil && code != codeDone {
		err = errWire
	}
	return err
}

// sendShort is like send for a document in memory, and needs one round trip instead of two.
func (r *Replica) sendShort(ctx context.Context, node, hash string, content []byte) error {
	op, err := hex.AppendDecode([]byte{opPutShort}, []byte(hash))
	if err != nil {
		return blob.ErrBadHash
	}
	return r.operate(ctx, node, append(op, content...), func(_ deadlineConn, code byte, _ []byte) error {
		if code != codeDone {
			return errWire
		}
		return nil
	})
}

type throttledReader struct {
	ctx     context.Context
	content io.Reader
	pace    *rate.Limiter
}

func (s *throttledReader) Read(p []byte) (int, error) {
	n, err := s.content.Read(p[:min(len(p), rateBurst)])
	if s.pace != nil && n > 0 {
		if late := s.pace.WaitN(s.ctx, n); late != nil {
			return 0, late
		}
	}
	return n, err
}

// receive downloads a document from node and stores it. It returns blob.ErrNotFound if node
// does not have it.
func (r *Replica) receive(ctx context.Context, into *blob.Store, node, hash string) error {
	raw, err := hex.DecodeString(hash)
	if err != nil {
		return blob.ErrBadHash
	}
	return r.operate(ctx, node, append([]byte{opGet}, raw...), func(conn deadlineConn, code byte, rest []byte) error {
		if code == codeMissing {
			return blob.ErrNotFound
		}
		if code != codeSend || len(rest) != 8 {
			return errWire
		}
		size := binary.BigEndian.Uint64(rest)
		if size > blob.MaxSize {
			return blob.ErrTooLarge
		}
		return into.PutAs(io.LimitReader(conn, int64(size)), hash, int64(size))
	})
}

// query asks node whether it stores (opHas), caches (opCached) or references (opNamed) each of
// up to maxAsk documents.
func (r *Replica) query(ctx context.Context, opcode byte, node string, hashes []string) ([]bool, error) {
	op := []byte{opcode}
	for _, h := range hashes {
		raw, err := hex.DecodeString(h)
		if err != nil || len(raw) != hashLen {
			raw = make([]byte, hashLen) // matches no document
		}
		op = append(op, raw...)
	}
	has := make([]bool, len(hashes))
	err := r.operate(ctx, node, op, func(_ deadlineConn, code byte, rest []byte) error {
		if code != codeDone || len(rest) != len(hashes) {
			return errWire
		}
		for i := range has {
			has[i] = rest[i] == 1
		}
		return nil
	})
	return has, err
}

func (r *Replica) serve(conn deadlineConn, op []byte) error {
	switch {
	case len(op) == 1+hashLen+8 && op[0] == opPut:
		return r.servePut(conn, hex.EncodeToString(op[1:1+hashLen]), binary.BigEndian.Uint64(op[1+hashLen:]), nil)
	case len(op) >= 1+hashLen && op[0] == opPutShort:
		return r.servePut(conn, hex.EncodeToString(op[1:1+hashLen]), uint64(len(op)-1-hashLen), bytes.NewReader(op[1+hashLen:]))
	case len(op) == 1+hashLen && op[0] == opGet:
		return r.serveGet(conn, hex.EncodeToString(op[1:]))
	case len(op)%hashLen == 1 && op[0] == opHas:
		return r.serveEach(conn, op[1:], func(hash string) (bool, error) { return r.cfg.Store.Has(hash), nil })
	case len(op)%hashLen == 1 && op[0] == opNamed:
		return r.serveEach(conn, op[1:], r.cfg.Records.Named)
	case len(op)%hashLen == 1 && op[0] == opCached:
		return r.serveEach(conn, op[1:], func(hash string) (bool, error) { return r.isCached(hash), nil })
	}
	return errWire
}

// serveEach answers a peer's query about documents with one byte per hash: the result of
// test.
func (r *Replica) serveEach(conn deadlineConn, hashes []byte, test func(hash string) (bool, error)) error {
	answer := []byte{codeDone}
	for h := hashes; len(h) > 0; h = h[hashLen:] {
		yes, err := test(hex.EncodeToString(h[:hashLen]))
		if err != nil {
			return refuse(conn, err)
		}
		answer = append(answer, b2i(yes))
	}
	return peer.WriteFrame(conn, answer)
}

func b2i(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// servePut stores a document. If content is nil, it requests the content from the peer.
func (r *Replica) servePut(conn deadlineConn, hash string, size uint64, content io.Reader) error {
	if size > blob.MaxSize {
		return refuse(conn, blob.ErrTooLarge)
	}
	switch stored, err := r.cfg.Store.Reuse(fax.Document{Hash: hash, Size: int64(size)}); {
	case err != nil:
		return refuse(conn, err)
	case stored:
		return peer.WriteFrame(conn, []byte{codeDone})
	}
	if err := r.cfg.Admit(int64(size)); err != nil {
		return refuse(conn, err)
	}
	if content == nil {
		if err := peer.WriteFrame(conn, []byte{codeSend}); err != nil {
			return err
		}
		content = io.LimitReader(conn, int64(size))
	}
	if err := r.cfg.Store.PutAs(content, hash, int64(size)); err != nil {
		return refuse(conn, err)
	}
	return peer.WriteFrame(conn, []byte{codeDone})
}

func (r *Replica) serveGet(conn deadlineConn, hash string) error {
	content, err := r.openLocal(hash)
	if errors.Is(err, blob.ErrNotFound) {
		return peer.WriteFrame(conn, []byte{codeMissing})
	}
	if err != nil {
		return refuse(conn, err)
	}
	defer content.Close()
	head := binary.BigEndian.AppendUint64([]byte{codeSend}, uint64(content.Size()))
	if err := peer.WriteFrame(conn, head); err != nil {
		return err
	}
	_, err = io.Copy(conn, content)
	return err
}

// refuse sends err to the other node and returns it for local logging.
func refuse(conn io.Writer, err error) error {
	text := err.Error()
	peer.WriteFrame(conn, append([]byte{codeFailed}, text[:min(len(text), maxText)]...))
	return err
}
