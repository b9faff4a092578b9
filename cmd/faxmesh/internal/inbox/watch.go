package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type watchOptions struct {
	count   int
	timeout time.Duration
	json    bool
	exec    string // command for each event; "" for none
	desktop bool
	verbose bool
	all     bool // ignore the profile's notify settings
	port    cli.NotifyFlags
	show    showFunc // nil without --desktop
}

// eventLine is one line of watch --json.
type eventLine struct {
	fax.Event
	Via  string `json:"via"`
	From string `json:"from"`
}

func (a *app) watchCommand() *cobra.Command {
	var w watchOptions
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Print fax events as they happen",
		Long: `Print fax events as they happen, starting with any that you missed.

watch listens on a notification port (see faxmesh settings), and the server that
handles a fax connects to it. Each line shows the server and the route: callback,
the client's own connection (if the port is unreachable or none is free), or
catch-up. --verbose also shows whether another server relayed the event. Behind a
router that forwards a port, give both ports; see docs/setup/network.md.

watch also prints changes that other clients make to your profile or address
books, and new drawer totals.

Your profile can turn events off (notify.received=off; likewise sent, failed and
page) or give them a sound (sound.received=bell, or a system sound's name). Events
that are off are not printed, sounded or passed to --exec, unless you give --all.

--exec runs a shell command for each event, one at a time. The event is on standard
input as JSON, and in the variables FAXMESH_EVENT and FAXMESH_EVENT_SEQ, _ACCOUNT,
_FAX, _NODE, _NUMBER, _PAGE, _PAGES, _TEXT, _BY and _WORDS (a description).`,
		Example: `  faxmesh watch
  faxmesh watch --exec 'logger "fax: $FAXMESH_EVENT_WORDS"'
  faxmesh watch --desktop
  faxmesh watch --notify-port 7485 --advertise-port 17485
  faxmesh watch --count 1 --timeout 2m --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if w.count < 0 || w.timeout < 0 {
				return terminal.Usagef("--count and --timeout cannot be negative")
			}
			p, err := a.Profile()
			if err != nil {
				return err
			}
			port, err := a.NotifyPort(cmd, p, w.port)
			if err != nil {
				return err
			}
			return a.watch(cmd.Context(), p, w, port)
		},
	}
	w.port.Flags(cmd)
	cmd.Flags().IntVar(&w.count, "count", 0, "exit after this many events (0: never)")
	cmd.Flags().DurationVar(&w.timeout, "timeout", 0, "exit after this time, e.g. 2m (0: never)")
	cmd.Flags().BoolVar(&w.json, "json", false, "print JSON lines")
	cmd.Flags().StringVar(&w.exec, "exec", "", "run this command for each event")
	cmd.Flags().BoolVar(&w.desktop, "desktop", false, "also show each event as a desktop notification")
	cmd.Flags().BoolVar(&w.all, "all", false, "include events turned off by notify.* in your profile, unless the setting is locked")
	cmd.Flags().BoolVarP(&w.verbose, "verbose", "v", false, "explain how each event was delivered")
	return cmd
}

func (a *app) watch(ctx context.Context, p home.Profile, w watchOptions, port settings.NotifyPort) error {
	if w.desktop {
		show, disconnect, err := openDesktop(ctx)
		if err != nil {
			return err
		}
		defer disconnect()
		w.show = show
	}
	defer a.awaitSound()
	var late <-chan time.Time
	if w.timeout > 0 {
		timer := time.NewTimer(w.timeout)
		defer timer.Stop()
		late = timer.C
	}
	var l home.Login
	var after *uint64 // nil means new events only, as on a token's first watch
	var err error
	token := os.Getenv(cli.TokenVariable)
	if token != "" {
		after, err = p.TokenCursor(token)
	} else if l, err = p.Session(time.Now()); err == nil {
		after = &l.Seen
	}
	if err != nil {
		return err
	}
	var listener *clientlib.Listener
	if token == "" { // token clients get events only over their own connection
		var err error
		if listener, err = a.listen(port); err != nil {
			return err
		}
	}
	if listener != nil {
		defer listener.Close()
	}
	c, err := a.Connect(ctx, clientlib.Options{Listener: listener, After: after, Logger: a.Log()})
	if err != nil {
		return err
	}
	defer c.Close()
	seen := c.Session().Last
	if after != nil {
		seen = *after
	}
	if token != "" {
		if _, err := c.EventsAfter(ctx, c.Session().Last, 1); fax.KindOf(err) == fax.NotAllowed {
			return err
		}
		a.Warn(p.SaveTokenCursor(token, seen)) // save now, so that no event is missed if the process is killed
	}
	if listener != nil && policy.Rules(c.Session().Locks).CheckPort(cmp.Or(port.Advertise, listener.Port())) != nil {
		listener = nil // the lock is newer than the cached ones; the node sends a notice
	}
	route := "events arrive over the client's own connection"
	if listener != nil {
		route = fmt.Sprintf("notifications to TCP port %d", listener.Port())
	}
	fmt.Fprintf(a.Err, "watching: %s, logged in at %s\n", route, c.Node())
	a.printDrawers(ctx, c)
	trying, stop := context.WithCancel(ctx)
	var tried sync.WaitGroup
	if listener != nil {
		tried.Go(func() { a.probeCallback(trying, c, listener) })
	}
	last, err := a.watchEvents(ctx, c, w, late)
	stop()
	tried.Wait()
	if token != "" {
		a.Warn(p.SaveTokenCursor(token, max(last, seen)))
		return err
	}
	return errors.Join(p.EndVisitIfLoggedOut(err), p.SaveCursor(l.Account, max(last, seen)))
}

// listen binds the port on which nodes deliver events. If all ports of a configured range are
// busy it returns nil, and events arrive over the client's own connection. A busy fixed port
// is an error, because the user relies on it.
func (a *app) listen(port settings.NotifyPort) (*clientlib.Listener, error) {
	l, err := clientlib.Listen(port)
	if err != nil && port.Fixed == 0 && fax.KindOf(err) == fax.Conflict {
		a.Warn(err)
		return nil, nil
	}
	return l, err
}

// probeCallback tests whether the session's node can connect to l, and prints how events will
// arrive.
func (a *app) probeCallback(ctx context.Context, c *clientlib.Client, l *clientlib.Listener) {
	ctx, cancel := context.WithTimeout(ctx, cli.DialTimeout)
	defer cancel()
	p, err := c.Probe(ctx, c.Session().Home, l)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		fmt.Fprintf(a.Err, "watching: could not test the notification port: %s\n", terminal.Clean(err.Error()))
	case p.Reach == fax.ReachOpen && p.Proved:
		fmt.Fprintf(a.Err, "watching: node %s calls back at %s to deliver events\n", terminal.Clean(p.Node), terminal.Clean(p.Dialled))
	default:
		fmt.Fprintf(a.Err, "watching: node %s cannot connect to the notification port at %s (%s): "+
			"events arrive over the client's own connection; see faxmesh doctor\n",
			terminal.Clean(p.Node), terminal.Clean(p.Dialled), terminal.Clean(string(p.Reach)))
	}
}

func (a *app) printDrawers(ctx context.Context, c *clientlib.Client) {
	ctx, cancel := context.WithTimeout(ctx, cli.DialTimeout)
	defer cancel()
	counts, err := c.Counts(ctx)
	if err != nil {
		fmt.Fprintf(a.Err, "watching: could not get the number of faxes in each drawer: %s\n", terminal.Clean(err.Error()))
		return
	}
	fmt.Fprintf(a.Err, "watching: %s\n", describeDrawers(counts))
}

// watchEvents prints events as they arrive and returns the last sequence number. timedOut
// fires when --timeout expires.
func (a *app) watchEvents(ctx context.Context, c *clientlib.Client, w watchOptions, timedOut <-chan time.Time) (last uint64, err error) {
	wanted := a.Preferences(ctx, c)
	who := cli.ContactNames{}
	for seen := 0; w.count == 0 || seen < w.count; {
		select {
		case <-ctx.Done():
			if w.count == 0 {
				return last, nil // the normal way to stop watching
			}
			return last, ctx.Err()
		case <-timedOut:
			if w.count == 0 {
				return last, nil
			}
			return last, &terminal.Error{Status: cli.StatusTimeout, Err: fmt.Errorf("timed out after %d of %d events", seen, w.count)}
		case news := <-c.Changed():
			if err := a.printChanges(c.Session().Account, news, fax.At(time.Now()), w.json); err != nil {
				return last, err
			}
			if len(news.Books) > 0 {
				who = cli.ContactNames{}
			}
			if news.Profile {
				wanted = a.Preferences(ctx, c)
			}
		case d, open := <-c.Events():
			if !open {
				return last, cmp.Or(c.Err(), errors.New("the session has ended; log in again"))
			}
			if w.all && !wanted.Locked(d.Event.Kind) || wanted.Notifies(d.Event.Kind) {
				if _, asked := who[d.Event.Number]; !asked && !w.json {
					who[d.Event.Number] = a.LookupNames(ctx, c, d.Event.Number)[d.Event.Number]
				}
				if err := a.printEvent(d, w, who); err != nil {
					return last, err
				}
				a.react(ctx, c, d, w, wanted.Sound(d.Event.Kind))
				seen++
			}
			if !d.Event.Tentative() {
				last = d.Event.Seq
			}
		}
	}
	return last, nil
}

func (a *app) printEvent(d clientlib.Delivery, w watchOptions, who cli.ContactNames) error {
	if w.json {
		return a.JSONLine(eventLine{Event: d.Event, Via: string(d.Via), From: d.Node})
	}
	route := fmt.Sprintf("%s from %s", d.Via, cli.Dash(d.Node))
	if w.verbose {
		route += routeDetail(d)
	}
	route = "  [" + route + "]"
	named := d.Event
	named.Number = who.Label(named.Number)
	line := cli.TimeOfDay(d.Event.At) + "  " + cli.Describe(named)
	if a.Lively() && !w.verbose {
		line, route = fitEventLine(line, route, a.Width())
	}
	_, err := fmt.Fprintln(a.Out, line+route)
	return err
}

// fitEventLine shortens an event's line and deliveryNote to fit width together. It drops the
// note before truncating the line.
func fitEventLine(line, deliveryNote string, width int) (string, string) {
	if cli.Cells(line)+cli.Cells(deliveryNote) > width {
		deliveryNote = ""
	}
	return cli.Truncate(line, width-cli.Cells(deliveryNote)), deliveryNote
}

// routeDetail explains how an event was delivered, for --verbose.
func routeDetail(d clientlib.Delivery) string {
	switch {
	case d.Via == clientlib.ViaCallback && d.Node == d.Event.Node:
		return ", which handled the fax and connected to this client"
	case d.Via == clientlib.ViaCallback:
		return ", where this client is logged in, on behalf of " + cli.Dash(terminal.Clean(d.Event.Node))
	case d.Via == clientlib.ViaConnection:
		return ": this client has no notification port that a node could reach"
	}
	return ": the event happened while this client was offline, or the notification was lost"
}

// react plays the sound, shows the desktop notification and runs the --exec command for an
// event. Errors are only printed.
func (a *app) react(ctx context.Context, c *clientlib.Client, d clientlib.Delivery, w watchOptions, sound string) {
	a.playInBackground(ctx, sound)
	if w.show != nil {
		a.Warn(w.show(ctx, cli.Describe(d.Event), eventLink(c.Session().Web, d.Event)))
	}
	if w.exec != "" {
		if err := (hook{w.exec, a.Err}).run(ctx, d); err != nil {
			fmt.Fprintln(a.Err, err)
		}
	}
}
