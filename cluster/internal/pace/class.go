// Package pace sends background transfers between sites no faster than the link carries them, so that
// calls and heartbeats do not queue behind them in a router. It also enforces the sites' rate limits.
package pace

import (
	"context"
	"net"
)

// Class is the priority of a transfer.
type Class int

// Classes of transfer.
const (
	Foreground Class = iota // a person waits for it, so only TCP and rate limits slow it down
	Background              // yields to all other traffic
	Control                 // like Foreground, but exempt from rate limits, because it has a deadline to meet
)

type classKey struct{}

// With returns a context whose transfers have the given class.
func With(ctx context.Context, class Class) context.Context {
	return context.WithValue(ctx, classKey{}, class)
}

// Of returns the class that With set, or Foreground.
func Of(ctx context.Context) Class {
	class, _ := ctx.Value(classKey{}).(Class)
	return class
}

// Mark sets the class of later writes to conn. It has no effect on a connection that is not paced.
func Mark(conn net.Conn, class Class) {
	if c, ok := conn.(interface{ SetClass(Class) }); ok {
		c.SetClass(class)
	}
}
