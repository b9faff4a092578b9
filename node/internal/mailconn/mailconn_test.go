package mailconn

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
)

// The end of the context must be harmless after a failed handshake.
func TestFailedHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		server.Close()
		s := Server{Addr: "mail.example:465", Security: TLS, Dial: func(context.Context, string) (net.Conn, error) { return client, nil }}
		ctx, cancel := context.WithCancel(t.Context())
		if _, err := s.Connect(ctx); !errors.Is(err, ErrTLS) {
			t.Errorf("got %v, want %v", err, ErrTLS)
		}
		cancel()
		synctest.Wait()
	})
}
