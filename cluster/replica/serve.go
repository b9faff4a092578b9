package replica

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// progressEvery is the time between progress reports. It must be well below hedgeDelay.
const progressEvery = time.Second

// reporting returns a reader of conn that reports to the sender that its bytes are arriving. The
// first interval starts at last or, if that is zero, with the first byte.
func (r *Replica) reporting(conn deadlineConn, last time.Time) io.Reader {
	return watchedReader{conn, func() {
		if now := time.Now(); last.IsZero() {
			last = now
		} else if now.Sub(last) >= progressEvery {
			last = now
			_ = peer.WriteFrame(conn, []byte{codeProgress}) // the response fails, too
		}
	}}
}

func (r *Replica) serve(conn deadlineConn, op []byte) error {
	switch {
	case len(op) == 1+hashLen+8 && op[0] == opPut:
		return r.servePut(conn, hex.EncodeToString(op[1:1+hashLen]), binary.BigEndian.Uint64(op[1+hashLen:]), nil)
	case len(op) >= 1+hashLen && op[0] == opPutShort:
		return r.servePut(conn, hex.EncodeToString(op[1:1+hashLen]), uint64(len(op)-1-hashLen), bytes.NewReader(op[1+hashLen:]))
	case len(op) == 1+hashLen && op[0] == opGet:
		return r.serveGet(conn, hex.EncodeToString(op[1:]), pace.Foreground)
	case len(op) == 1+hashLen && op[0] == opGetBackground:
		return r.serveGet(conn, hex.EncodeToString(op[1:]), pace.Background)
	case len(op)%hashLen == 1 && op[0] == opHas:
		return r.serveEach(conn, op[1:], func(hash string) (bool, error) { return r.cfg.Store.Has(hash), nil })
	case len(op)%hashLen == 1 && op[0] == opNamed:
		return r.serveEach(conn, op[1:], r.cfg.Records.Named)
	case len(op)%hashLen == 1 && op[0] == opCached:
		return r.serveEach(conn, op[1:], func(hash string) (bool, error) { return r.isCached(hash), nil })
	case len(op)%hashLen == 1 && (op[0] == opSending || op[0] == opHurry):
		return r.serveEach(conn, op[1:], func(hash string) (bool, error) {
			for _, t := range r.transfersOf(hash) {
				if op[0] == opHurry && t.outgoing() {
					t.hurry()
				}
			}
			return r.sending(hash), nil
		})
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
	t := newTransfer(hash, arriving, "", pace.Background) // only the sender knows the class
	if conn.moved = t.advance; content == nil {
		if err := peer.WriteFrame(conn, []byte{codeSend}); err != nil {
			return err
		}
		content = io.LimitReader(r.reporting(conn, time.Now()), int64(size))
	}
	if err := r.track(t, func() error { return r.cfg.Store.PutAs(content, hash, int64(size)) }); err != nil {
		return refuse(conn, err)
	}
	return peer.WriteFrame(conn, []byte{codeDone})
}

func (r *Replica) serveGet(conn deadlineConn, hash string, class pace.Class) error {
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
	t := newTransfer(hash, serving, "", class)
	t.use(conn.Conn)
	defer pace.Mark(conn.Conn, pace.Foreground)
	return r.track(t, func() error {
		begun := time.Now()
		_, err := io.Copy(conn, content)
		if err == nil && time.Since(begun) > hedgeDelay {
			// The receiver has yet to store the document. Until then, repair would find neither a copy
			// nor a transfer, and send it over the slow link again.
			r.share(newTransfer(hash, served, "", class), func(ctx context.Context) error { return pause.For(ctx, hedgeDelay) })
		}
		return err
	})
}

// refuse sends err to the other node and returns it for local logging.
func refuse(conn io.Writer, err error) error {
	text := err.Error()
	peer.WriteFrame(conn, append([]byte{codeFailed}, text[:min(len(text), maxText)]...))
	return err
}
