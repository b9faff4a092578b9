package modem

import (
	"context"
	"net/netip"
	"time"
)

// Packet is a signalling message or a media datagram of a call over IP.
type Packet struct {
	At       time.Time
	From, To netip.AddrPort
	Data     []byte
}

type tapKey struct{}

// WithTap returns a context that makes a call pass its packets to tap, if its line uses IP. They
// are decrypted and hold no passwords or keys. tap is called from several goroutines, also shortly
// after the call. It must not block or retain the data.
func WithTap(ctx context.Context, tap func(Packet)) context.Context {
	return context.WithValue(ctx, tapKey{}, tap)
}

// TapOf returns the function that WithTap stored in ctx, or nil.
func TapOf(ctx context.Context) func(Packet) {
	tap, _ := ctx.Value(tapKey{}).(func(Packet))
	return tap
}
