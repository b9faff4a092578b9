package directory

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// restrictedPause is the pause after a refusal that does not count towards a lockout.
const restrictedPause = time.Minute

// Guard keeps the Sources that share it from locking their search account. After a wrong password,
// it fails their logins until Resume is called. A nil Guard allows every login.
type Guard struct {
	settings string
	turn     chan struct{} // serializes logins while accepted is false
	accepted atomic.Bool
	pause    atomic.Pointer[pause]
}

type pause struct {
	err   error
	until time.Time // zero means until Resume
}

// For returns g if it was made for the settings with the given digest, and otherwise a new Guard.
func (g *Guard) For(digest string) *Guard {
	if g != nil && g.settings == digest {
		return g
	}
	return &Guard{settings: digest, turn: make(chan struct{}, 1)}
}

// Resume ends the pause. The next refusal starts another.
func (g *Guard) Resume() {
	if g != nil {
		g.pause.Store(nil)
	}
}

// bind logs in to conn as the search account of s, unless logins are paused.
func (g *Guard) bind(ctx context.Context, conn *ldap.Conn, s *Source, server string) error {
	if g == nil {
		g = g.For("")
	}
	if !g.accepted.Load() {
		select {
		case g.turn <- struct{}{}:
			defer func() { <-g.turn }()
		case <-ctx.Done():
			return explain(server, ctx.Err())
		}
	}
	if p := g.pause.Load(); p != nil && (p.until.IsZero() || time.Now().Before(p.until)) {
		return p.err
	}
	refusal := conn.Bind(s.Account, s.Password)
	if refusal == nil {
		g.accepted.Store(true)
		return nil
	}
	err := explain(server, refusal)
	if fax.KindOf(err) != fax.BadLogin {
		return err
	}
	p := &pause{err: err, until: time.Now().Add(restrictedPause)}
	if _, restricted := restrictions[refusalCode(refusal)]; !restricted {
		p = &pause{err: AccountError{fax.Errorf(fax.BadLogin, "%v; to avoid a lockout, it is tried again only after a change of the settings or in a test", err)}}
	}
	g.accepted.Store(false)
	g.pause.Store(p)
	return err
}
