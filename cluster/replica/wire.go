package replica

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// A connection carries a sequence of operations. The dialler sends a frame
//
//	'p' · hash, 32 bytes · size u64       store this document
//	's' · hash · content                  store this short document
//	'g' · hash                            send this document
//	'b' · hash                            send this document as background work
//	'h' · hashes, up to maxAsk            which of these are stored?
//	'n' · hashes, up to maxAsk            which of these are referenced?
//	'c' · hashes, up to maxAsk            which of these are cached?
//	'o' · hashes, up to maxAsk            which of these are being sent?
//	'u' · hashes, up to maxAsk            likewise, and send them in the foreground from now on
//
// The response is a frame that starts with one of the codes below. For 'p' it is codeDone
// if the document is already stored; otherwise it is codeSend, the dialler sends the
// content, and codeDone follows once that is on disk. For 's' it is codeDone at that
// point. For 'g' and 'b' it is codeSend with a u64 size, followed by the content.
// For a query it is codeDone with one byte, 0 or 1, per hash. The connection is closed after
// codeFailed or any aborted operation. All operations are idempotent.
//
// While a request or content is arriving, the receiver sends codeProgress about once a second. The
// dialler's writes cannot show progress, because buffers may hold many seconds of a slow link.
const (
	opPut      = 'p'
	opPutShort = 's'
	opGet      = 'g'
	opHas      = 'h'
	opNamed    = 'n'
	opCached   = 'c'

	opGetBackground = 'b'
	opSending       = 'o'
	opHurry         = 'u'

	codeDone     = 0
	codeSend     = 1
	codeMissing  = 2
	codeFailed   = 3 // followed by an error message
	codeProgress = 4

	hashLen     = 32
	maxShort    = 64 << 10 // bytes
	maxOpFrame  = 1 + max(hashLen*maxAsk, hashLen+maxShort)
	maxText     = 1024
	maxResponse = 1 + max(maxText, maxAsk)
)

var (
	errWire    = errors.New("document protocol violation")
	errRefused = errors.New("remote node error")
	errMissing = fmt.Errorf("remote node: %w", blob.ErrNotFound)
)

func framed(request []byte) io.Reader {
	var frame bytes.Buffer
	_ = peer.WriteFrame(&frame, request) // never fails
	return &frame
}

// exchange sends a framed request or content, and reads the response. It reads while it writes, to
// receive the progress reports.
func exchange(conn deadlineConn, data io.Reader) (code byte, rest []byte, err error) {
	written := make(chan error, 1)
	go func() {
		_, err := io.Copy(conn, data)
		if written <- err; err != nil {
			conn.Close()
		}
	}()
	for code = codeProgress; code == codeProgress; {
		code, rest, err = readResponse(conn)
	}
	if err != nil && len(written) == 0 {
		conn.Close()
		<-written // its error only follows from err
		return 0, nil, err
	}
	return code, rest, cmp.Or(<-written, err)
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

// send starts copying a document to node, or joins the transfer that does. If the transfer
// succeeds, the copy is on that node's disk. short, if not nil, is the content: it goes with the
// request, which saves a round trip.
func (r *Replica) send(ctx context.Context, node string, doc fax.Document, short []byte) *transfer {
	op, err := putRequest(doc)
	if err == nil && short != nil {
		op = slices.Concat([]byte{opPutShort}, op[1:1+hashLen], short)
	}
	own := newTransfer(doc.Hash, copying, node, pace.Of(ctx))
	t := r.share(own, func(ctx context.Context) error {
		if err != nil {
			return err
		}
		return r.upload(ctx, own, op)
	})
	if own.urgent.Load() {
		t.hurry()
	}
	return t
}

func (r *Replica) upload(ctx context.Context, t *transfer, request []byte) error {
	return r.operate(ctx, t, t.node, request, func(conn deadlineConn, code byte, _ []byte) error {
		if code == codeDone {
			return nil
		}
		content, err := r.cfg.Store.Open(t.hash)
		if err != nil {
			return err
		}
		defer content.Close()
		return sendContent(conn, code, content)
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
	code, _, err := exchange(conn, content)
	if err == nil && code != codeDone {
		err = errWire
	}
	return err
}

// receive downloads a document from node and stores it. Its error wraps blob.ErrNotFound if node
// does not have it.
func (r *Replica) receive(ctx context.Context, into *blob.Store, node string, t *transfer) error {
	opcode := byte(opGet)
	if !t.urgent.Load() {
		opcode = opGetBackground
	}
	op, err := hex.AppendDecode([]byte{opcode}, []byte(t.hash))
	if err != nil {
		return blob.ErrBadHash
	}
	return r.operate(ctx, t, node, op, func(conn deadlineConn, code byte, rest []byte) error {
		if code == codeMissing {
			return errMissing
		}
		if code != codeSend || len(rest) != 8 {
			return errWire
		}
		size := binary.BigEndian.Uint64(rest)
		if size > blob.MaxSize {
			return blob.ErrTooLarge
		}
		return into.PutAs(io.LimitReader(conn, int64(size)), t.hash, int64(size))
	})
}

// query asks node a question, such as opHas, about each of up to maxAsk documents.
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
	err := r.operate(ctx, newTransfer("", fetching, "", pace.Of(ctx)), node, op, func(_ deadlineConn, code byte, rest []byte) error {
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
