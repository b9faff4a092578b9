package inbox

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/desktop"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Timing of the background notifier.
const (
	ownerPoll   = time.Second      // between checks that it is still the one that should run
	maxBackoff  = 30 * time.Second // between attempts to reach the desktop and the cluster
	catchUpLull = time.Second      // without a further missed event, after which all have arrived
	goneDelay   = time.Second      // after a failed notification, for a log-off to be detected
)

// maxMissed is the most missed events that are shown one by one. More are summarized.
const maxMissed = 3

// Reasons for which a notifier ends.
var (
	errReplaced     = errors.New("notifications were disabled, or a newer process has taken them over")
	errLoggedOff    = errors.New("the desktop session has ended")
	errTokenRefused = errors.New("fax notifications have stopped; log in and type: faxmesh notifications enable")
)

// notifierFile returns the name of a state file of the background notification process. The file
// with extension "json" holds the ID of the process that should run; "log" holds its latest
// message. The name includes the host, because machines may share a home directory.
func notifierFile(extension string) string {
	host, _ := os.Hostname() // if unknown, such machines share one notifier
	return "notifier-" + url.PathEscape(host) + "." + extension
}

// lastMessage is a file that holds only the latest write, with its time.
type lastMessage string

func (path lastMessage) Write(b []byte) (int, error) {
	line := fmt.Appendf(nil, "%s %s", time.Now().Format(time.DateTime), bytes.TrimSpace(b))
	return len(b), settings.WriteDurably(string(path), line, 0o600)
}

// runNotifier shows notifications until they are disabled, the user logs off or a newer notifier
// starts. It retries while the desktop or the cluster is unavailable, as is common after log-on.
func (a *app) runNotifier(ctx context.Context, p home.Profile) error {
	desktop.CloseConsole()
	a.Out, a.Err = io.Discard, lastMessage(p.Path(notifierFile("log")))
	id := os.Getpid()
	if err := p.Write(notifierFile("json"), id); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go func() {
		for range time.Tick(ownerPoll) {
			var owner int
			if err := p.Read(notifierFile("json"), &owner); errors.Is(err, fs.ErrNotExist) || err == nil && owner != id {
				stop(errReplaced)
				return
			}
		}
	}()
	for backoff := time.Second; ctx.Err() == nil; backoff = min(2*backoff, maxBackoff) {
		s, err := p.Subscription()
		if s == nil && err == nil {
			return nil
		}
		if err == nil {
			err = a.notifyDesktop(ctx, p, *s)
		}
		if ctx.Err() != nil {
			break
		}
		a.Warn(err)
		if errors.Is(err, errTokenRefused) || errors.Is(err, errLoggedOff) {
			return nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(backoff):
		}
	}
	if context.Cause(ctx) != errReplaced {
		fmt.Fprint(a.Err, "stopped")
	}
	return nil
}

// notifyDesktop connects to the desktop and the cluster, and shows events until either fails.
func (a *app) notifyDesktop(ctx context.Context, p home.Profile, s home.Subscription) error {
	screen, err := desktop.Open(ctx)
	if err != nil {
		return err
	}
	defer screen.Close()
	c, err := a.subscribe(ctx, p, s)
	if fax.KindOf(err) == fax.BadLogin {
		if now, _ := p.Subscription(); now == nil || now.Token != s.Token { // the user revoked it, with disable or enable
			return err
		}
		return cmp.Or(screen.Show(ctx, errTokenRefused.Error(), ""), fmt.Errorf("%w (%w)", errTokenRefused, err))
	}
	if err != nil {
		return err
	}
	defer c.Close()
	fmt.Fprintf(a.Err, "connected to node %s", c.Node())
	wanted := a.Preferences(ctx, c)
	var pending []fax.Event // received, but not yet shown
	var cursor uint64
	var lull <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-screen.Gone():
			return errLoggedOff
		case news := <-c.Changed():
			if news.Profile {
				wanted = a.Preferences(ctx, c)
			}
			continue
		case d, open := <-c.Events():
			if !open {
				return cmp.Or(c.Err(), errors.New("the session has ended"))
			}
			if wanted.Notifies(d.Event.Kind) && !isProgress(d.Event.Kind) {
				pending = append(pending, d.Event)
			}
			if !d.Event.Tentative() {
				cursor = d.Event.Seq
			}
			if d.Via == clientlib.ViaCatchUp {
				lull = time.After(catchUpLull)
				continue
			}
		case <-lull:
		}
		if err := a.showEvents(ctx, screen, c, pending); err != nil {
			// The cursor is unchanged, so the events are delivered again.
			select {
			case <-screen.Gone():
				return errLoggedOff
			case <-time.After(goneDelay):
				return err
			}
		}
		if len(pending) > 0 {
			a.playInBackground(ctx, wanted.Sound(pending[len(pending)-1].Kind))
		}
		pending, lull = nil, nil
		a.Warn(p.SaveTokenCursor(s.Token, cursor))
	}
}

// subscribe opens a session with the API token in s. The session delivers events from after the
// last one shown. Changes to the node addresses and CA fingerprint are saved.
func (a *app) subscribe(ctx context.Context, p home.Profile, s home.Subscription) (*clientlib.Client, error) {
	after, err := p.TokenCursor(s.Token)
	if err != nil {
		return nil, err
	}
	update := func(edit func(*home.Subscription)) {
		if saved, _ := p.Subscription(); saved != nil && saved.Token == s.Token {
			edit(saved)
			a.Warn(p.Write(home.SubscriptionFile, saved))
		}
	}
	c, err := a.DialWithToken(ctx, p, s.Token, s.Addresses(), clientlib.Options{
		Fingerprint: s.Fingerprint, After: after,
		OnAuthority: func(_, fingerprint string) { update(func(s *home.Subscription) { s.Fingerprint = fingerprint }) },
	})
	if err != nil {
		return nil, err
	}
	if nodes := (home.Login{}).Renewed(c.Session()).Nodes; len(nodes) > 0 && !slices.Equal(nodes, s.Nodes) {
		update(func(s *home.Subscription) { s.Nodes = nodes })
	}
	return c, nil
}

// isProgress reports whether an event only describes the progress of an outgoing fax.
func isProgress(kind fax.EventKind) bool {
	return kind == fax.EventQueued || kind == fax.EventDialing || kind == fax.EventPage || kind == fax.EventRetry
}

// showEvents shows each event, or one summary if there are more than maxMissed.
func (a *app) showEvents(ctx context.Context, screen *desktop.Notifier, c *clientlib.Client, events []fax.Event) error {
	if len(events) > maxMissed {
		return screen.Show(ctx, summarize(events), c.Session().Web)
	}
	for _, e := range events {
		e.Number = a.LookupNames(ctx, c, e.Number).Label(e.Number)
		if err := screen.Show(ctx, cli.Describe(e), eventLink(c.Session().Web, e)); err != nil {
			return err
		}
	}
	return nil
}

// summarize counts missed events by kind, in order of first occurrence.
func summarize(events []fax.Event) string {
	var kinds []fax.EventKind
	count := map[fax.EventKind]int{}
	for _, e := range events {
		if count[e.Kind]++; count[e.Kind] == 1 {
			kinds = append(kinds, e.Kind)
		}
	}
	parts := make([]string, len(kinds))
	for i, kind := range kinds {
		parts[i] = fmt.Sprintf("%d %s", count[kind], terminal.Clean(string(kind)))
	}
	return "while you were away: " + strings.Join(parts, ", ")
}

// eventLink returns the page for an event in the web client at webURL, or "" if webURL is
// empty.
func eventLink(webURL string, e fax.Event) string {
	if webURL == "" || e.Fax == "" || e.Kind == fax.EventDeleted || e.Kind == fax.EventWithdrawn {
		return webURL
	}
	if e.Kind == fax.EventHanded {
		return webURL + "/todo"
	}
	return webURL + "/fax/" + url.PathEscape(e.Fax)
}
