//go:build linux

package scenario

import (
	"context"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	// settleTimeout allows for a starved server, which delays its alarms by five minutes.
	settleTimeout = 8 * time.Minute
	// restTimeout allows for a second redial, and for the ten quiet minutes after which a reopened alarm ends.
	restTimeout = 15 * time.Minute
)

// expect waits until the faxes, mails and alarms agree with the model. alarms are regular expressions for
// "KIND SOURCE: TEXT". A duplicate or a wrong receiver fails the test at once.
func (o *organisation) expect(t *testing.T, state string, alarms ...string) {
	t.Helper()
	o.formerAlarms = append(o.formerAlarms, alarms...)
	o.await(t, state, settleTimeout, alarms)
}

// expectRest waits for the redials and reopened alarms that expect tolerates, and then opens every fax.
func (o *organisation) expectRest(t *testing.T) {
	t.Helper()
	o.formerAlarms, o.atRest = nil, true
	o.await(t, "at rest", restTimeout, nil)
	admin := o.branch.server.node().login(t, "admin", adminPassword)
	ids := o.receivedIDs()
	for _, f := range o.outgoing {
		ids = append(ids, f.id)
	}
	expectPages(t, admin, ids)
}

// expectPages checks that each fax opens.
func expectPages(t *testing.T, c *clientlib.Client, ids []string) {
	t.Helper()
	for _, id := range ids {
		if pages := decodePages(t, fetchTIFF(t, c, id)); len(pages) != 1 {
			t.Errorf("fax %s has %d pages, want 1", id, len(pages))
		}
	}
}

// await repeats the checks until they find no difference.
func (o *organisation) await(t *testing.T, state string, within time.Duration, alarms []string) {
	t.Helper()
	in := &inspection{organisation: o, t: t, sessions: map[string]*clientlib.Client{}}
	defer in.closeSessions()
	for begun := time.Now(); ; time.Sleep(3 * time.Second) { // poll interval
		if n := o.pbx.crashes(); n > o.pbxCrashes {
			t.Log("the PBX has crashed")
			o.pbxCrashes = n
			o.interrupt()
		}
		in.calls, in.differences = o.callList(), nil
		in.checkOutgoing()
		in.checkIncoming()
		in.checkMail()
		in.checkAlarms(alarms)
		if len(in.differences) == 0 {
			t.Logf("%s: settled in %v; %d faxes out, %d in", state, time.Since(begun).Round(time.Second), len(o.outgoing), len(o.receivedIDs()))
			return
		}
		if time.Since(begun) > within {
			t.Fatalf("%s: after %v:\n%s", state, within, strings.Join(in.differences, "\n"))
		}
	}
}

// An inspection compares the servers with the model.
type inspection struct {
	*organisation
	t           *testing.T
	calls       map[string]carrierCalls
	sessions    map[string]*clientlib.Client // by account and server
	differences []string                     // those that time may remove
}

func (in *inspection) differs(format string, args ...any) {
	in.differences = append(in.differences, fmt.Sprintf(format, args...))
}

// as calls do in a session of an account at the server of s. An error counts as a difference.
func (in *inspection) as(account string, s *site, do func(context.Context, *clientlib.Client) error) {
	ctx, cancel := requestContext(in.t)
	defer cancel()
	key, password := account+" at "+s.server.name, ownPassword
	if account == "admin" {
		password = adminPassword
	}
	var err error
	c := in.sessions[key]
	if c == nil {
		if c, err = clientlib.Dial(ctx, []string{s.server.node().clientAddr}, trustAny()); err != nil {
			in.differs("%s: %v", key, err)
			return
		}
		in.sessions[key] = c
		_, err = c.Login(ctx, account, password)
	}
	if err == nil {
		err = do(ctx, c)
	}
	if err != nil {
		in.differs("%s: %v", key, err)
		c.Close()
		delete(in.sessions, key)
	}
}

func (in *inspection) closeSessions() {
	for _, c := range in.sessions {
		c.Close()
	}
}

// checkOutgoing checks that each accepted fax has arrived once, or waits for a true reason. It uses the
// sender's list at the sender's site, or at another if that has no server.
func (in *inspection) checkOutgoing() {
	for _, home := range in.sites() {
		at := home
		if at.server == nil {
			at = in.running()[0]
		}
		faxes := slices.DeleteFunc(slices.Clone(in.outgoing), func(f *outgoingFax) bool { return f.site != home })
		if len(faxes) == 0 {
			continue
		}
		in.as(home.clerk, at, func(ctx context.Context, c *clientlib.Client) error {
			jobs := map[string]fax.Job{}
			if err := c.EachJob(ctx, fax.JobFilter{}, func(j fax.Job) error { jobs[j.ID] = j; return nil }); err != nil {
				return err
			}
			for _, f := range faxes {
				job, pages := jobs[f.id], in.calls[f.to].pages
				f.sent = job.State == fax.Done
				if pages > 1 {
					in.t.Fatalf("the fax to %s has arrived %d times", f.to, pages)
				}
				if !(f.sent && pages == 1 || in.waitsRightly(f, job, at)) {
					in.differs("the fax to %s has arrived %d times, and is %q at %s: %s %s", f.to, pages, job.State, at.server.name, job.Reason, job.Waits)
				}
			}
			return nil
		})
	}
}

// waitsRightly reports whether the server of s gives a reason for a job's wait that the model confirms.
func (in *inspection) waitsRightly(f *outgoingFax, job fax.Job, s *site) bool {
	arrivals := in.calls[f.to].pages
	says := func(words string) bool { return strings.Contains(job.Reason+job.Waits, words) }
	island := len(in.side(s)) == 1 && !in.recovered
	switch {
	case job.State.Ended(): // only the sender can decide whether to send it again
		return f.interrupted && says("may have arrived")
	case says("is cut off from the other servers and will not dial this fax"):
		return island
	case says("is cut off from the other servers and has no working line"):
		return island && s != &in.branch && !in.hasSharedTrunk(s) && arrivals == 0
	case says("stopped responding during the call"):
		return !in.reaches(s, job.Last.Node)
	case job.State == fax.Held && says("may have been sent"):
		return in.recovered
	case job.State == fax.Queued && job.Reason != "" && job.NotBefore > fax.At(time.Now()): // for its redial
		return f.interrupted && arrivals == 0 && !in.atRest
	}
	return false
}

// checkIncoming checks that each fax for which the carrier has a confirmation is with its owners once,
// at every server that reaches the receiving one, and that nobody else sees it.
func (in *inspection) checkIncoming() {
	for _, f := range slices.Clone(in.incoming) {
		_, answered := in.trunkOf(f.to)
		switch calls := in.calls[f.from]; {
		case calls.ended == 0 && answered:
			in.differs("the call from %s to %s has not ended", f.from, f.to)
		case calls.ended > calls.succeeded && !f.redialled:
			in.differs("the call from %s to %s has failed", f.from, f.to)
			f.redialled = true
			in.call(in.t, f.to)
		}
	}
	for _, s := range in.running() {
		for _, account := range in.people {
			in.as(account, s, func(ctx context.Context, c *clientlib.Client) error { return in.checkInbox(ctx, c, account, s) })
		}
	}
}

func (in *inspection) checkInbox(ctx context.Context, c *clientlib.Client, account string, s *site) error {
	inbox := map[string][]fax.ReceivedFax{} // by caller
	if err := c.EachReceived(ctx, fax.InboxFilter{}, func(r fax.ReceivedFax) error { inbox[r.Caller] = append(inbox[r.Caller], r); return nil }); err != nil {
		return err
	}
	for _, f := range in.incoming {
		copies, owns := inbox[f.from], slices.Contains(in.readers(f.to), account)
		delete(inbox, f.from)
		trunk, _ := in.trunkOf(f.to)
		switch {
		case len(copies) > 1, len(copies) == 1 && !owns:
			in.t.Fatalf("%s has %d faxes from %s to %s at %s", account, len(copies), f.from, f.to, s.server.name)
		case !owns || in.calls[f.from].succeeded == 0:
		case len(copies) == 0:
			if in.cut == nil || f.id != "" && f.cut != in.cut || slices.Contains(in.side(trunk), s) {
				in.differs("%s lacks the fax from %s to %s at %s", account, f.from, f.to, s.server.name)
			}
		case copies[0].Status != 0 || copies[0].Fax.Pages != 1:
			in.t.Fatalf("the confirmed fax from %s is incomplete: %+v", f.from, copies[0])
		case f.id == "":
			if _, err := c.Fetch(ctx, copies[0].ID, io.Discard); err != nil {
				return err
			}
			f.id, f.cut = copies[0].ID, in.cut
		}
	}
	if len(inbox) > 0 {
		in.t.Fatalf("%s has faxes that the carrier has not sent, from %v", account, slices.Sorted(maps.Keys(inbox)))
	}
	return nil
}

var mailRecipient = regexp.MustCompile(`Delivered-To: (\w+)@`)

// checkMail checks that each received fax is mailed once to its owners, and to nobody else. Mail may
// wait while a site is cut off.
func (in *inspection) checkMail() {
	mails := in.mail.read(in.t)
	for _, f := range in.incoming {
		if f.id == "" {
			continue
		}
		missing := slices.Clone(f.mailTo)
		for _, mail := range mails {
			if !strings.Contains(mail, "/fax/"+f.id) {
				continue
			}
			to := mailRecipient.FindStringSubmatch(mail)[1]
			i := slices.Index(missing, to)
			if i < 0 {
				in.t.Fatalf("the fax from %s to %s was mailed to %s wrongly or again", f.from, f.to, to)
			}
			missing = slices.Delete(missing, i, i+1)
		}
		if len(missing) > 0 && (in.cut == nil || f.cut != in.cut) {
			in.differs("the fax from %s to %s was not mailed to %v", f.from, f.to, missing)
		}
	}
}

// checkAlarms checks that each pattern matches an active alarm at some server, and that there is no
// other. It tolerates the reopened alarms of former faults, which end only after ten quiet minutes.
func (in *inspection) checkAlarms(patterns []string) {
	var active []string
	for _, s := range in.running() {
		in.as("admin", s, func(ctx context.Context, c *clientlib.Client) error {
			alarms, err := c.Alarms(ctx)
			for _, a := range in.withoutThirdOutages(alarms) {
				if !a.Active() {
					continue
				}
				text := fmt.Sprintf("%s %s: %s", a.Kind, a.Name(), a.Text)
				matches := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(text) }
				former := slices.ContainsFunc(in.formerAlarms, matches)
				if !slices.ContainsFunc(patterns, matches) && !(a.Count > 1 && former) {
					in.differs("%s has the alarm %s", s.server.name, text)
				}
				active = append(active, text)
			}
			return err
		})
	}
	for _, pattern := range patterns {
		if !slices.ContainsFunc(active, regexp.MustCompile(pattern).MatchString) {
			in.differs("no server has the alarm %s", pattern)
		}
	}
}
