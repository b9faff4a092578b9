package sip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
)

const (
	// pingInterval is shorter than the 30 seconds after which many NATs forget a UDP binding.
	pingInterval = 25 * time.Second
	// pingTimeout is how long the last server has to respond to OPTIONS.
	pingTimeout = 16 * time.Second
	// connectionPoll is the interval at which a registered connection is checked for closure,
	// and the Memory for the contacts of other holders.
	connectionPoll = 2 * time.Second

	// The pause after a failed check doubles up to a limit. It is longer after a refusal,
	// because servers lock accounts that keep trying.
	firstRetry, lastRetry               = 2 * time.Second, 30 * time.Second
	firstRefusedRetry, lastRefusedRetry = 30 * time.Second, 10 * time.Minute
	// occupiedDoublings lengthens the pause while queries show when to retry.
	occupiedDoublings = 4
)

// ErrStarting is State.Err until the first check of the server has finished.
var ErrStarting = errors.New("the SIP trunk is connecting")

// ErrUnregistered matches State.Err if the server refuses the registration without rejecting the
// password. Calls may still be possible.
var ErrUnregistered = errors.New("refused the registration")

// State is the condition of a Trunk.
type State struct {
	// Up reports whether the server responds and, where required, has accepted the registration.
	Up bool
	// Registered reports whether this Trunk holds a registration.
	Registered bool
	// Server is the address and transport of the server in use, or "".
	Server string
	// Err names the cause and the remedy if Up is false.
	Err error
}

// State returns the condition of the Trunk.
func (t *Trunk) State() State {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state
}

func (t *Trunk) setState(s State) {
	t.mu.Lock()
	old := t.state
	t.state = s
	t.mu.Unlock()
	if t.cfg.OnState != nil && fmt.Sprint(s) != fmt.Sprint(old) {
		t.cfg.OnState(s)
	}
}

// SetStandby unregisters the trunk if standby is true, and registers it again if false. Both
// happen in the background. A Trunk on standby still checks its server and can place calls.
func (t *Trunk) SetStandby(standby bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if standby != t.standby {
		t.standby = standby
		t.interrupt()
	}
}

// monitor maintains the State and the registration until the Trunk closes. It starts over
// whenever the standby setting changes.
func (t *Trunk) monitor() {
	for r := t.newRegistration(); t.closing.Err() == nil; {
		round, cancel := context.WithCancel(t.closing)
		t.mu.Lock()
		register := t.cfg.Register && !t.standby
		t.interrupt = cancel
		t.mu.Unlock()
		if register {
			t.keepRegistered(round, r)
			r.remove(t.ctx)
			if s := t.State(); s.Registered && t.closing.Err() == nil {
				s.Registered = false
				t.setState(s)
			}
		} else {
			t.keepChecking(round)
		}
		cancel()
	}
}

// keepRegistered registers and refreshes the registration until ctx ends.
func (t *Trunk) keepRegistered(ctx context.Context, r *registration) {
	for failures, doubts := 0, 0; ctx.Err() == nil; {
		var res *sipgo.Response
		_, err := t.lookup(ctx, true)
		if err == nil {
			res, err = r.renew(ctx)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			t.backOff(ctx, r, failures, res, err)
			failures++
		default:
			failures = 0
			t.setState(State{Up: true, Registered: true, Server: r.server.String()})
			refresh := r.granted / 2
			if m := t.nat.Load(); t.cfg.NoPing && m != nil && m.public != m.local { // nothing else keeps the NAT open
				refresh = min(refresh, pingInterval)
			}
			valid, cancel := context.WithTimeout(ctx, refresh)
			began := time.Now()
			t.watch(valid, r)
			if doubts++; valid.Err() != nil || time.Since(began) > lastRetry {
				doubts = 0
			} else { // do not flood a server that closes every connection
				sleep(valid, retryPause(doubts-1, nil))
			}
			cancel()
		}
	}
}

// backOff publishes the failure of a registration, and waits until another attempt is due or the
// contact that was in the way has gone. res is the server's refusal, or nil.
func (t *Trunk) backOff(ctx context.Context, r *registration, failures int, res *sipgo.Response, err error) {
	began := time.Now()
	var rivals []string
	if errors.Is(err, ErrUnregistered) && value(res, "Retry-After") == "" {
		rivals = r.rivals(ctx)
	}
	if len(rivals) > 0 {
		uri, _ := addressURI(rivals[0]) // the parser has accepted it
		err = r.refusal(res, fmt.Sprintf("the password is correct, but the account is registered at %s; if that is no node of this cluster, remove that device or allow more contacts", printable(uri.Host)))
		failures += occupiedDoublings
	}
	t.setState(State{Err: err})
	waiting, cancel := context.WithDeadline(ctx, began.Add(retryPause(failures, res)))
	defer cancel()
	for queried := began; sleep(waiting, connectionPoll) && (res == nil || !r.outdated()); {
		if len(rivals) > 0 && time.Since(queried) >= pingInterval {
			if queried = time.Now(); len(r.rivals(ctx)) < len(rivals) {
				return
			}
		}
	}
}

// watch sends keep-alives to the registrar. It returns when ctx ends or the registration may be
// lost: the connection has closed, the server has stopped responding, the public address has
// changed, or another holder has registered.
func (t *Trunk) watch(ctx context.Context, r *registration) {
	server := r.server
	conn := t.endpoint.connection(server)
	var last *sipgo.Response // some servers never respond to OPTIONS
	for due := time.Now(); ; {
		if !t.cfg.NoPing && !time.Now().Before(due) {
			due = time.Now().Add(pingInterval)
			res, err := t.do(ctx, t.ping(server, pingTimeout))
			if last != nil && errors.Is(err, errNoResponse) {
				t.setState(State{Err: unreachable(server, err)})
			}
			if last != nil && (err != nil || reportedSource(res) != reportedSource(last)) {
				return
			}
			last = res
		}
		if !sleep(ctx, connectionPoll) || r.outdated() || server.transport != UDP && (conn == nil || t.endpoint.connection(server) != conn) {
			return
		}
		select {
		case <-t.recheck:
			return
		default:
		}
	}
}

// keepChecking tracks whether a server responds, until ctx ends.
func (t *Trunk) keepChecking(ctx context.Context) {
	for failures := 0; ; {
		server, err := t.findServer(ctx)
		pause := pingInterval
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			t.setState(State{Err: err})
			pause = retryPause(failures, nil)
			failures++
		default:
			failures = 0
			t.setState(State{Up: true, Server: server.String()})
		}
		select {
		case <-time.After(pause):
		case <-t.recheck:
		case <-ctx.Done():
			return
		}
	}
}

// findServer returns the first server that is in service.
func (t *Trunk) findServer(ctx context.Context) (hop, error) {
	servers, err := t.lookup(ctx, true)
	if err != nil {
		return hop{}, err
	} else if t.cfg.NoPing {
		return servers[0], nil
	}
	ping := func(to hop, patience time.Duration) (*sipgo.Response, error) {
		return t.check(ctx, t.ping(to, cmp.Or(patience, pingTimeout)), to)
	}
	inService := func(res *sipgo.Response) bool { return res.StatusCode != sipgo.StatusServiceUnavailable }
	res, server, err := t.contactServers(ctx, ping, inService)
	switch {
	case errors.Is(err, errNoResponse):
		return server, fmt.Errorf("%w; if the server ignores OPTIONS requests, turn them off", err)
	case err != nil:
		return server, err
	case !inService(res):
		return server, fmt.Errorf("the SIP server %v is out of service (%s); %s", server, statusLine(res), remedy(res.StatusCode))
	}
	t.prefer(server, nil)
	t.learnAddress(ctx, server, res)
	return server, nil
}

// ping returns an OPTIONS request to a server.
func (t *Trunk) ping(to hop, patience time.Duration) request {
	cfg := t.configFor(to)
	from, _ := cfg.identity("", AccountInFrom)
	d := newDialog(from, "<sip:"+cfg.domain()+">", "sip:"+cfg.domain())
	d.via(to)
	return request{method: sipgo.OPTIONS, next: d.next, patience: patience, headers: []sipgo.Header{header("Accept", "application/sdp")}}
}

// check sends a request as Trunk.do does. If the server does not respond, check closes the
// connection as dead, so that the next request opens a new one.
func (t *Trunk) check(ctx context.Context, r request, to hop) (*sipgo.Response, error) {
	res, err := t.do(ctx, r)
	if conn := t.endpoint.connection(to); conn != nil && errors.Is(err, errNoResponse) {
		conn.Close()
	}
	return res, err
}

// suspectServer asks the monitor to check the server now.
func (t *Trunk) suspectServer() {
	select {
	case t.recheck <- struct{}{}:
	default:
	}
}

// retryPause returns the backoff after a failed registration or server check. failures counts
// the earlier failures in a row. res is the server's error response, or nil.
func retryPause(failures int, res *sipgo.Response) time.Duration {
	first, last := firstRetry, lastRetry
	if res != nil && res.IsClientError() && res.StatusCode != sipgo.StatusRequestTimeout {
		first, last = firstRefusedRetry, lastRefusedRetry
	}
	pause := min(first<<min(failures, 10), last)
	if res != nil {
		pause = max(pause, min(seconds(value(res, "Retry-After")), lastRefusedRetry))
	}
	return pause
}
