package peer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A frame is a big-endian u32 length followed by that many bytes. On a request connection
// the dialler sends
//
//	timeout u32, milliseconds · length of method u8 · method · body
//
//
// and must wait for the response before sending the next request:
//
//	0 · body        or        1 · error kind u8 · text

const (
	statusOK    = 0
	statusError = 1
	overhead    = 4 + 1 + MaxMethod // request bytes other than the body
	maxText     = 4096              // bytes in an error message
)

var errFrame = errors.New("frame too large")

// WriteFrame writes payload, preceded by its length as 4 big-endian bytes.
func WriteFrame(w io.Writer, payload []byte) error {
	frame := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(payload)), uint32(len(payload)))
	_, err := w.Write(append(frame, payload...))
	return err
}

// ReadFrame reads a payload written by WriteFrame. It fails if the payload exceeds limit
// bytes.
func ReadFrame(r io.Reader, limit int) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if uint64(n) > uint64(limit) {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", errFrame, n, limit)
	}
	payload := make([]byte, n)
	if _, err := io.ReadFull(r, payload); err != nil {
		return nil, err
	}
	return payload, nil
}

func encodeRequest(timeout time.Duration, method string, body []byte) []byte {
	b := binary.BigEndian.AppendUint32(make([]byte, 0, overhead+len(body)), uint32(timeout.Milliseconds()))
	b = append(b, byte(len(method)))
	return append(append(b, method...), body...)
}

func decodeRequest(b []byte) (timeout time.Duration, method string, body []byte, err error) {
	if len(b) < 5 || b[4] > MaxMethod || len(b) < 5+int(b[4]) {
		return 0, "", nil, errors.New("malformed request")
	}
	timeout = min(CallTime, time.Duration(binary.BigEndian.Uint32(b))*time.Millisecond)
	n := 5 + int(b[4])
	return timeout, string(b[5:n]), b[n:], nil
}

func encodeResponse(body []byte, err error) []byte {
	if err == nil && len(body) > MaxBody {
		err = fax.Errorf(fax.TooLarge, "response too large: %d bytes, limit %d", len(body), MaxBody)
	}
	if err == nil {
		return append([]byte{statusOK}, body...)
	}
	text := err.Error()
	return append([]byte{statusError, byte(fax.KindOf(err))}, text[:min(len(text), maxText)]...)
}

func decodeResponse(b []byte) ([]byte, error) {
	switch {
	case len(b) >= 1 && b[0] == statusOK:
		return b[1:], nil
	case len(b) >= 2 && b[0] == statusError:
		return nil, &fax.Error{Kind: fax.Kind(b[1]), Text: string(b[2:])}
	}
	return nil, errors.New("malformed response")
}

// Handler serves a request from the named node. ctx is done when the caller's timeout
// expires. A fax.Error reaches the caller with its kind; other errors keep only their text.
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

// Server serves requests from other nodes.
type Server struct {
	logger *slog.Logger
	ctx    context.Context
	cancel context.CancelFunc
	listen net.Listener
	work   sync.WaitGroup

	mu       sync.Mutex
	handlers map[string]Handler
	conns    map[net.Conn]struct{}
}

// Serve serves the requests that arrive on l until Close.
func Serve(l net.Listener, logger *slog.Logger) *Server {
	s := &Server{logger: logger, listen: l, handlers: map[string]Handler{}, conns: map[net.Conn]struct{}{}}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.work.Go(s.accept)
	return s
}

// Handle registers the handler for a method. The method name must be 1 to MaxMethod bytes
// long.
func (s *Server) Handle(method string, h Handler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handlers[method] = h
}

func (s *Server) accept() {
	for {
		conn, err := s.listen.Accept()
		if err != nil {
			return
		}
		s.mu.Lock()
		if s.ctx.Err() != nil {
			s.mu.Unlock()
			conn.Close()
			return
		}
		s.conns[conn] = struct{}{}
		s.mu.Unlock()
		s.work.Go(func() {
			err := s.serve(conn)
			conn.Close()
			s.mu.Lock()
			delete(s.conns, conn)
			s.mu.Unlock()
			if !errors.Is(err, io.EOF) && s.ctx.Err() == nil {
				s.logger.Debug("request connection closed", "peer", nameOf(conn), "err", err)
			}
		})
	}
}

// wrapper is a connection that runs over another.
type wrapper interface{ NetConn() net.Conn }

func nameOf(conn net.Conn) string {
	switch c := conn.(type) {
	case *Conn:
		return c.Peer
	case wrapper:
		return nameOf(c.NetConn())
	}
	return ""
}

// serve handles a connection's requests in order and returns the error that ended the
// connection.
func (s *Server) serve(conn net.Conn) error {
	for {
		conn.SetReadDeadline(time.Now().Add(IdleTime))
		frame, err := ReadFrame(conn, overhead+MaxBody)
		if err != nil {
			return err
		}
		timeout, method, body, err := decodeRequest(frame)
		if err != nil {
			return err
		}
		answer := encodeResponse(s.dispatch(nameOf(conn), timeout, method, body))
		conn.SetWriteDeadline(time.Now().Add(CallTime))
		if err := WriteFrame(conn, answer); err != nil {
			return err
		}
	}
}

func (s *Server) dispatch(from string, timeout time.Duration, method string, body []byte) ([]byte, error) {
	s.mu.Lock()
	h := s.handlers[method]
	s.mu.Unlock()
	if h == nil {
		return nil, fax.Errorf(fax.Unsupported, "unknown request method %q; the node may run an older version", method)
	}
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	return h(ctx, from, body)
}

// Close cancels all requests in progress and waits for their handlers to return.
func (s *Server) Close() error {
	s.cancel()
	s.listen.Close()
	s.mu.Lock()
	for c := range s.conns {
		c.Close()
	}
	s.mu.Unlock()
	s.work.Wait()
	return nil
}
