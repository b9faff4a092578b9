package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// faxNumber is the number that reception faxes. The dial rule sends the call out from
// south, and it rings a line at west.
const faxNumber = "0401"

// pollInterval is the time between the checks of a step that has no event.
const pollInterval = 100 * time.Millisecond

// await polls until done returns true. what describes the condition, for the error.
func await(ctx context.Context, what string, done func() bool) error {
	for !done() {
		if err := pause.For(ctx, pollInterval); err != nil {
			return fmt.Errorf("wait until %s: %w", what, err)
		}
	}
	return nil
}

// runScenario runs the demo's steps. It returns an error if a step cannot run; failed
// checks are recorded in the timeline.
func runScenario(ctx context.Context, s *env) (err error) {
	adminClerk, err := logIn(ctx, s, admin, passwordOf(admin), "south")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, adminClerk.client.Logout(ctx), adminClerk.close()) }()
	if err := s.prepare(ctx, adminClerk); err != nil {
		return err
	}
	sipJob, err := s.submitOverSIP(ctx, adminClerk)
	if err != nil {
		return err
	}
	reception, err := s.addClerk(ctx, "reception", "north")
	if err != nil {
		return err
	}
	records, err := s.addClerk(ctx, "records", "south")
	if err != nil {
		return err
	}
	job, err := s.submit(ctx, reception)
	if err != nil {
		return err
	}
	sent, err := reception.wait(ctx, fax.EventSent, job.ID)
	if err != nil {
		return err
	}
	received, err := records.wait(ctx, fax.EventReceived, "")
	if err != nil {
		return err
	}
	s.checkNotified(reception, sent, "south")
	s.checkNotified(records, received, "west")
	if err := s.checkPages(ctx, records, received.Event.Fax); err != nil {
		return err
	}
	if err := s.failOver(ctx, reception, job); err != nil {
		return err
	}
	s.checkNotified(reception, sent, "south") // still exactly once after the failover
	if err := s.checkSIP(ctx, adminClerk, sipJob); err != nil {
		return err
	}
	if err := s.checkCutOff(ctx); err != nil {
		return err
	}
	s.checkCalls()
	s.checkLedgers()
	return nil
}

func (s *env) addClerk(ctx context.Context, name, node string) (*clerk, error) {
	c, err := logIn(ctx, s, name, passwordOf(name), node)
	if err != nil {
		return nil, err
	}
	s.clerks = append(s.clerks, c)
	s.timeline.print(node, "login", fmt.Sprintf("%s logs in at %s and listens for notifications on port %d", name, s.clientAddr(node), c.port),
		fields{"account": name, "client_port": port(s.clientAddr(node)), "notification_port": c.port})
	s.timeline.Check(c.session.Home == node, "%s's session belongs to node %s, not %s", name, c.session.Home, node)
	return c, nil
}

func (s *env) submit(ctx context.Context, c *clerk) (fax.Job, error) {
	s.timeline.print(c.client.Node(), "upload", fmt.Sprintf("%s submits %q (%d bytes) for number %s", c.name, "referral.tif", len(referral), faxNumber), nil)
	job, err := c.client.Submit(ctx, fax.Order{Number: faxNumber, Title: "referral.tif"}, bytes.NewReader(referral), int64(len(referral)), nil)
	if err != nil {
		return job, fmt.Errorf("submit: %w", err)
	}
	s.timeline.print(c.client.Node(), "submitted", fmt.Sprintf("job %s is stored on a majority of the nodes, and its %d pages on two nodes", short(job.ID), job.Fax.Pages),
		fields{"job": job.ID, "pages": job.Fax.Pages})
	s.timeline.Check(job.Fax.Pages == 2, "the letter has %d fax pages, not 2", job.Fax.Pages)
	return job, nil
}

// announce adds an event that a demo user received to the timeline.
func (s *env) announce(c *clerk, d clientlib.Delivery) {
	way := fmt.Sprintf("%s notifies %s on port %d", d.Node, c.name, c.port)
	if d.Via != clientlib.ViaCallback {
		way = fmt.Sprintf("%s is notified through %s (%s)", c.name, d.Node, d.Via)
	}
	e := d.Event
	s.timeline.print(e.Node, string(e.Kind), fmt.Sprintf("%s: %s", way, describe(e)),
		fields{"account": c.name, "fax": e.Fax, "seq": e.Seq, "via": string(d.Via), "told_by": d.Node, "page": e.Page, "pages": e.Pages})
}

func describe(e fax.Event) string {
	switch e.Kind {
	case fax.EventPage:
		return fmt.Sprintf("page %d of %d confirmed", e.Page, e.Pages)
	case fax.EventDialing:
		return "dialing " + e.Number
	case fax.EventSent:
		return fmt.Sprintf("SENT to %s, %d pages", e.Number, e.Pages)
	case fax.EventReceived:
		return fmt.Sprintf("RECEIVED, %d pages", e.Pages)
	}
	return strings.TrimSpace(string(e.Kind) + " " + e.Text)
}

// checkNotified checks that demo user c received event d exactly once, over a connection
// opened by the given node.
func (s *env) checkNotified(c *clerk, d clientlib.Delivery, node string) {
	kind := d.Event.Kind
	s.timeline.Check(d.Event.Node == node, "event %q came from %s, not from %s", kind, d.Event.Node, node)
	s.timeline.Check(d.Node == node && d.Via == clientlib.ViaCallback, "%s received event %q from %s via %s, not by callback from %s", c.name, kind, d.Node, d.Via, node)
	n := c.count(kind, d.Event.Fax)
	s.timeline.Check(n == 1, "%s received event %q %d times", c.name, kind, n)
}

// checkPages checks that user c can download an intact fax from a node that did not receive
// it.
func (s *env) checkPages(ctx context.Context, c *clerk, id string) error {
	var got bytes.Buffer
	if _, err := c.client.Fetch(ctx, id, &got); err != nil {
		return fmt.Errorf("view %s: %w", id, err)
	}
	node := c.client.Node()
	s.timeline.Check(node != "west", "the fax was viewed at the receiving node, west; expected a different node")
	same, err := samePages(got.Bytes(), referral)
	if err != nil {
		return err
	}
	s.timeline.Check(same == 2, "only %d of the 2 received pages are identical to those sent", same)
	s.timeline.print(node, "viewed", fmt.Sprintf("%s views fax %s at %s: %d pages, identical to the pages that reception sent", c.name, short(id), node, same),
		fields{"account": c.name, "fax": id, "identical_pages": same})
	return nil
}

// samePages counts the pages that have identical pixels in two TIFF files.
func samePages(a, b []byte) (same int, err error) {
	first, firstErr := readSheets("", a)
	second, err := readSheets("", b)
	if err := errors.Join(firstErr, err); err != nil {
		return 0, err
	}
	if len(first) != len(second) {
		return 0, fmt.Errorf("the received fax has %d pages, but the sent fax has %d", len(first), len(second))
	}
	for i := range first {
		if first[i] == second[i] {
			same++
		}
	}
	return same, nil
}

// failOver stops the node at which the user "reception" is logged in, and checks that the
// session resumes at another node.
func (s *env) failOver(ctx context.Context, c *clerk, job fax.Job) error {
	s.timeline.print("north", "stopping", "stopping north while reception is logged in there", nil)
	if err := s.site("north").stop(); err != nil {
		return fmt.Errorf("stop north: %w", err)
	}
	again, err := c.client.Job(ctx, job.ID)
	if err != nil {
		return fmt.Errorf("the client could not fail over from node north: %w", err)
	}
	node := c.client.Node()
	s.timeline.print(node, "failover", fmt.Sprintf("reception fails over to %s without logging in again; the fax's state is %s", node, again.State),
		fields{"account": c.name, "state": string(again.State)})
	s.timeline.Check(node != "north", "reception is still connected to north, which was stopped")
	s.timeline.Check(again.State == fax.Done && again.Confirmed == 2, "after the failover the fax is %s with %d pages confirmed", again.State, again.Confirmed)
	s.timeline.Check(again.Tries == 1, "the fax took %d attempts; expected 1", again.Tries)
	if err := s.start(ctx, "north"); err != nil {
		return fmt.Errorf("restart north: %w", err)
	}
	s.timeline.print("north", "back", "north has restarted and caught up with the other nodes", nil)
	return nil
}

// checkCalls checks that there was exactly one simulated call, from node "south" to node "west".
func (s *env) checkCalls() {
	calls := s.calls()
	s.timeline.Check(len(calls) == 1, "%d calls were made for one fax", len(calls))
	for _, c := range calls {
		s.timeline.Check(s.owner(c.from) == "south" && s.owner(c.to) == "west", "a call went from %s's line %s to %s's line %s; expected south to west", s.owner(c.from), c.from, s.owner(c.to), c.to)
	}
}

func short(id string) string {
	if len(id) > 8 {
		return id[len(id)-8:]
	}
	return id
}

func port(addr string) string {
	_, p, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	return p
}
