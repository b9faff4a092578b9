package mailin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapserver"
	"github.com/emersion/go-imap/v2/imapserver/imapmemserver"
	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

const ida = "ida@example.com"

// testDesk has the one account ida, and records what happens to it.
type testDesk struct {
	Account // methods that no test needs

	mu     sync.Mutex
	jobs   map[string]fax.Job
	events []string
}

func newTestGateway() (*Gateway, *testDesk) {
	d := &testDesk{jobs: map[string]fax.Job{}}
	return &Gateway{Addresses: addresses, From: "no-reply@example.com", Desk: d, MaxSize: 2 << 20, PerHour: 100, Log: slog.New(slog.DiscardHandler)}, d
}

func (d *testDesk) record(event ...any) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events = append(d.events, fmt.Sprint(event...))
	return nil
}

// drain returns the events since the last call.
func (d *testDesk) drain() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer func() { d.events = nil }()
	return strings.Join(d.events, "; ")
}

func (d *testDesk) Login(context.Context, string, string, netip.AddrPort) (Sender, error) {
	return Sender{}, fax.Errorf(fax.NotAllowed, "no logins")
}

func (d *testDesk) Sender(_ context.Context, address string) (Sender, error) {
	if address != ida {
		return Sender{}, fax.Errorf(fax.NotAllowed, "unknown sender")
	}
	return Sender{Account: d, Settings: fax.MailAccount{Account: "ida", Address: ida}}, nil
}

func (d *testDesk) Knows(address string) bool                 { return address == ida }
func (d *testDesk) Bounced(_ context.Context, b Bounce) error { return d.record("bounce ", b) }
func (d *testDesk) Refused(context.Context, fax.MailAccount, string, string) error {
	return d.record("refusal")
}

func (d *testDesk) Store(context.Context, []byte) (string, error)             { return "upload", nil }
func (d *testDesk) Discard(string)                                            {}
func (d *testDesk) Canonical(_ context.Context, typed string) (string, error) { return typed, nil }
func (d *testDesk) Complete(typed string) string                              { return danish(typed) }
func (d *testDesk) Doubts(context.Context, []string) ([]fax.Doubt, error)     { return nil, nil }

func (d *testDesk) Submitted(ctx context.Context, key string) (bool, error) {
	_, err := d.JobByKey(ctx, key)
	return err == nil, nil
}

func (d *testDesk) JobByKey(_ context.Context, key string) (fax.Job, error) {
	if j, ok := d.jobs[key]; ok {
		return j, nil
	}
	return fax.Job{}, fax.Errorf(fax.NotFound, "no fax")
}

func (d *testDesk) SubmitAll(_ context.Context, collect func(add func(fax.Order) error) error) error {
	return collect(func(o fax.Order) error {
		d.jobs[o.Key] = fax.Job{Submitted: fax.At(time.Now())}
		return d.record("fax ", o.Number, " from ", o.Cover.FromName)
	})
}

func fromIda(fields string) string {
	return strings.ReplaceAll(fields+"\nFrom: Ida Holm <"+ida+">\nTo: 1@fax.example.com\n\nHello\n", "\n", "\r\n")
}

const deliveryID = "msg_0123456789abcdef01234567"

func report(action string) string {
	return "Content-Type: multipart/report; boundary=b\r\n\r\n--b\r\n\r\nAction: " + action + "\r\nStatus: 5.1.1\r\n--b\r\n\r\nMessage-ID: <" + deliveryID + "_2@example.com>\r\n--b--\r\n"
}

func TestEmptyReturnPathIsReported(t *testing.T) {
	for fields, alarm := range map[string]bool{"Return-Path: <>": true, "Return-Path: <>\nAuto-Submitted: auto-replied": false} {
		g, d := newTestGateway()
		folder, err := g.process(t.Context(), ByMailbox, []byte(fromIda(fields)), true)
		if err != nil || folder != refusedFolder || len(d.jobs) > 0 || (g.Untold() != "") != alarm {
			t.Errorf("%q: folder %q, %v, alarm %q", fields, folder, err, g.Untold())
		}
	}
}

func TestDMARCFailureInTrustedMailbox(t *testing.T) {
	g, d := newTestGateway()
	folder, err := g.process(t.Context(), ByMailbox, []byte(fromIda("Authentication-Results: mx; dmarc=fail")), true)
	if got := d.drain(); err != nil || folder != refusedFolder || !strings.HasPrefix(got, "draft") || len(d.jobs) > 0 {
		t.Errorf("folder %q, %v, events %q", folder, err, got)
	}
}

// Each mail is faxed, refused or certainly automatic, while other clients pause within their mails.
func TestListener(t *testing.T) {
	g, d := newTestGateway()
	undated := idempotency.Digest([]string{"<2@a>", "", "Hello"}) // a mail that release 0.3 has accepted
	d.jobs[fax.MailKey(idempotency.Digest(undated, "1", ""), "<2@a>")] = fax.Job{Submitted: fax.At(time.Now())}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go g.Serve(t.Context(), ln, Listener{Trusted: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}})
	dial := func() *smtp.Client {
		c, err := smtp.Dial(ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	for range 2 * maxAccepting {
		c := dial()
		if err := errors.Join(c.Mail(ida, nil), c.Rcpt("1@fax.example.com", nil)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Data(); err != nil {
			t.Fatal(err)
		}
	}
	const faxed, to = "fax 1 from Ida Holm", "1@fax.example.com"
	for _, c := range []struct {
		from, to, raw, outcome string
	}{
		{ida, to, fromIda("Subject: a\nPrecedence: bulk\nReferences: <case@example.com>"), faxed},
		{"prvs=0123abcd=" + ida, to, fromIda("Subject: b"), faxed},
		{ida, to, fromIda("Precedence: bulk\nIn-Reply-To: <case@example.com>"), "550"},
		{ida, to, fromIda(LoopHeader + ": x"), "550"},
		{ida, to, fromIda("Auto-Submitted: auto-replied"), ""},
		{ida, to, fromIda("Subject: d\nAuthentication-Results: mx; dmarc=fail (p=none) header.from=example.com"), "draft550"},
		{ida, to, fromIda("Subject: e\nAuthentication-Results: mx; dkim=none\nAuthentication-Results: mx;\n DMARC=Fail"), "draft550"},
		{ida, to, fromIda("Subject: f\nAuthentication-Results: mx; dmarc=pass; arc=pass (i=1; dmarc=fail)"), faxed},
		{ida, to, fromIda("Subject: g\nAuthentication-Results: mx; spf=fail; dmarc=none"), faxed},
		{ida, g.From, fromIda("Subject: c"), "550"},
		{"", g.From, report("delayed"), ""},
		{"", g.From, report("failed"), "bounce {" + deliveryID + " 2 5.1.1}"},

		{ida, to, fromIda("Message-ID: <1@a>\nDate: 1 Dec 2026 08:00 +0000"), faxed},
		{ida, to, fromIda("Message-ID: <1@a>\nDate: 1 Dec 2026 08:00 +0000"), ""},
		{ida, to, fromIda("Message-ID: <1@a>\nDate: 2 Dec 2026 08:00 +0000"), faxed},
		{ida, to, fromIda("Message-ID: <2@a>\nDate: 2 Dec 2026 08:00 +0000"), ""}, // repeated after the upgrade
	} {
		err := dial().SendMail(c.from, []string{c.to}, strings.NewReader(c.raw))
		got := d.drain()
		if reply, ok := errors.AsType[*smtp.SMTPError](err); ok {
			got += fmt.Sprint(reply.Code)
		} else if err != nil {
			t.Fatal(err)
		}
		if got != c.outcome {
			t.Errorf("%q: got %q, want %q", c.raw, got, c.outcome)
		}
	}
}

func TestMemoryBudget(t *testing.T) {
	var available atomic.Int64
	available.Store(10)
	read := func(size int) (*chargedReader, error) {
		r := &chargedReader{r: strings.NewReader(strings.Repeat("x", size)), available: &available}
		_, err := io.ReadAll(r)
		return r, err
	}
	first, errFirst := read(freeBytes + 10)
	second, errSecond := read(freeBytes + 1)
	_, errSmall := read(freeBytes)
	first.release()
	second.release()
	if errFirst != nil || !isTemporary(errSecond) || errSmall != nil || available.Load() != 10 {
		t.Errorf("got %v, %v, %v; %d bytes are available afterwards", errFirst, errSecond, errSmall, available.Load())
	}
}

// prefixedSession has its folders below INBOX, and cannot move mails to the folder for refusals.
type prefixedSession struct{ imapserver.SessionIMAP4rev2 }

func (prefixedSession) Namespace() (*imap.NamespaceData, error) {
	return &imap.NamespaceData{Personal: []imap.NamespaceDescriptor{{Prefix: "INBOX.", Delim: '.'}}}, nil
}

func (s prefixedSession) Create(name string, o *imap.CreateOptions) error {
	if name != "INBOX."+acceptedFolder {
		return &imap.Error{Type: imap.StatusResponseTypeNo, Text: "not allowed"}
	}
	return s.SessionIMAP4rev2.Create(name, o)
}

const internal = "X-MS-Exchange-Organization-AuthAs: Internal"

// serveMailbox returns a mailbox with the given mails in each folder.
func serveMailbox(t *testing.T, folders map[string][]string) *Mailbox {
	store, user := imapmemserver.New(), imapmemserver.NewUser("fax", "secret")
	store.AddUser(user)
	for folder, mails := range folders {
		if err := user.Create(folder, nil); err != nil {
			t.Fatal(err)
		}
		for _, raw := range mails {
			if _, err := user.Append(folder, strings.NewReader(raw), &imap.AppendOptions{}); err != nil {
				t.Fatal(err)
			}
		}
	}
	server := imapserver.New(&imapserver.Options{InsecureAuth: true, Caps: imap.CapSet{imap.CapIMAP4rev1: {}, imap.CapMove: {}, imap.CapNamespace: {}},
		NewSession: func(*imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
			return prefixedSession{store.NewSession().(imapserver.SessionIMAP4rev2)}, nil, nil
		}})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = server.Serve(ln) }() // ends with Close
	t.Cleanup(func() { server.Close() })
	return &Mailbox{Server: mailconn.Server{Addr: ln.Addr().String(), Security: mailconn.None, User: "fax", Password: "secret"}, Verifier: ByMicrosoft}
}

func TestMailsThatWait(t *testing.T) {
	scanning := func(age time.Duration) []string {
		return []string{fromIda(internal + "\nDate: " + time.Now().Add(-age).Format(time.RFC1123Z) +
			"\nContent-Type: message/rfc822; name=\"Safe Attachments Scan In Progress\"")}
	}
	for name, c := range map[string]struct {
		inbox, junk []string
		alarm       string
	}{
		"scan":          {inbox: scanning(0), alarm: "<nil>"},
		"endless scan":  {inbox: scanning(2 * scanTimeout), alarm: "virus scanner"},
		"staff in junk": {junk: []string{fromIda(internal)}, alarm: "folder Junk Email"},
		"forgery":       {junk: []string{fromIda("Subject: unverified")}, alarm: "<nil>"},
	} {
		g, d := newTestGateway()
		m := serveMailbox(t, map[string][]string{"INBOX": c.inbox, "Junk Email": c.junk})
		err := g.Poll(t.Context(), m)
		if got := d.drain(); got != "" || !strings.Contains(fmt.Sprint(err), c.alarm) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
		if n, err := m.Count(t.Context()); n != len(c.inbox) || err != nil {
			t.Errorf("%s: %d mails are left, %v", name, n, err)
		}
	}
}

func TestStuckMailsBlockNoOther(t *testing.T) {
	g, d := newTestGateway()
	m := serveMailbox(t, map[string][]string{"INBOX": {fromIda(internal + "\nCc: fax@example.com"), fromIda("Subject: unverified"), "From: stranger@example.net\r\n\r\nHello", fromIda(internal)}})
	for _, want := range []string{"draft; refusal; fax 1 from Ida Holm", ""} {
		err := g.Poll(t.Context(), m)
		if got := d.drain(); got != want || !strings.Contains(fmt.Sprint(err), "INBOX.NotFaxed") {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	if n, err := m.Count(t.Context()); n != 3 || err != nil {
		t.Errorf("%d mails are left, %v", n, err)
	}
	if alarm := g.Untold(); !strings.Contains(alarm, ": 1;") || !strings.Contains(alarm, ida) {
		t.Errorf("the alarm is %q", alarm)
	}
}
