package node

import (
	"bytes"
	"context"
	"errors"
	"net"
	"slices"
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
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/test/ground"
)

// subaddressSpy records the subaddresses of the calls that a modem makes.
type subaddressSpy struct {
	modem.Modem
	seen *sync.Map
}

func (s subaddressSpy) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	s.seen.Store(out.Number+"/"+out.Subaddress, true)
	return s.Modem.Send(ctx, out)
}

// A mail becomes a fax, the fax arrives as a mail, and the outcome comes back as a reply.
func TestMailRoundTrip(t *testing.T) {
	ground.Long(t)
	var calls sync.Map
	as := withMail(func(name string, m *settings.Mail) {
		if name == "west" {
			m.Trusted, m.SMTP.Addr = nil, ""
		}
	})
	configure := as.alter
	as.alter = func(name string, c *Config) {
		configure(name, c)
		for i := range c.Lines {
			c.Lines[i].Modem = subaddressSpy{c.Lines[i].Modem, &calls}
		}
	}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		server := w.startMailServer(&mailServer{})
		const copier, to = "copier@example.com", "FAX=0301/T33S=12@fax.example.com"
		admin := w.addEva(fax.MailAccount{Notify: []string{fax.MailAllReceived}, Senders: []string{evaMail, copier}})
		if err := admin.PutMailAccount(testContext(t), fax.MailAccount{Account: "admin", Address: "Copier@example.com"}); fax.KindOf(err) != fax.Exists {
			t.Errorf("two accounts share a sender: %v", err)
		}
		for _, err := range []error{admin.PutMailAccount(testContext(t), fax.MailAccount{Account: "admin", Address: "0301@fax.example.com"}),
			admin.PutRoutingRule(testContext(t), fax.RoutingRule{Name: "loop", Mail: []string{"fax@example.com"}})} {
			if err == nil || !strings.Contains(err.Error(), "mail-to-fax address") {
				t.Errorf("a fax address as the receiver of mail: %v", err)
			}
		}
		good := letter("m1", to, "Referral", "The annex.")
		for _, c := range []struct {
			node, secret, from, raw, to string
			code                        int
			reason                      string
		}{
			{"west", "", evaMail, good, to, 530, "TRUSTED"},
			{"west", "wrong", evaMail, good, to, 535, ""},
			{"north", "", "stranger@example.com", good, to, 550, "may not send faxes"},
			{"north", "", evaMail, good, "0301@example.net", 550, "only sends faxes"},
			{"north", "", evaMail, good, "nobody@fax.example.com", 550, "address books"},
			{"north", "", evaMail, letter("m2", to, "Big", strings.Repeat("long\n", 1<<18)), to, 552, "larger than 1 MiB"},
			{"north", "", copier, letter("m3", to, "Damaged", "\x89PNG\r\n\x00\x01\x02"), to, 550, "annex"},
		} {
			var reply *smtp.SMTPError
			if err := w.submitMail(c.node, c.secret, c.from, c.raw, "0302@fax.example.com", c.to); !errors.As(err, &reply) || reply.Code != c.code || !strings.Contains(reply.Message, c.reason) {
				t.Errorf("from %s to %s: got %v, want %d %s", c.from, c.to, err, c.code, c.reason)
			}
		}
		if refusal := server.await(t, "NOT faxed"); field(refusal, "to") != evaMail || !strings.Contains(mail.Read([]byte(refusal)).Text, "Damaged") {
			t.Errorf("the refusal of the copier's mail is %s", refusal)
		}
		if err := errors.Join(w.submitMail("north", "", "", good, to), w.submitMail("north", "", evaMail, "Auto-Submitted: auto-replied\r\n"+good, to)); err != nil {
			t.Errorf("automatic replies are not dropped: %v", err)
		}
		if jobs := w.mailJobs("north"); len(jobs) > 0 {
			t.Fatalf("refused mails made faxes: %+v", jobs)
		}

		if err := errors.Join(w.submitMail("west", password, "any@example.net", good, to), w.submitMail("south", "", evaMail, good, to, "fax=03-01/t33s=12@fax.example.com")); err != nil {
			t.Fatal(err)
		}
		if reply := server.await(t, "Fax to 0301 was sent: Referral"); field(reply, "in-reply-to") != "<m1@example.com>" {
			t.Errorf("the outcome is no reply: %s", reply)
		}
		got := mail.Read([]byte(server.await(t, ", 2 pages"))) // received at west, which has no mail server
		if len(got.Files) != 1 || !bytes.Contains(got.Files[0].Content, []byte("/Count 2")) {
			t.Errorf("the mail has no PDF with the cover and the annex: %.300v", got)
		}
		bounce := "Action: failed\r\nStatus: 5.1.1\r\nMessage-ID: " + field(server.await(t, ", 2 pages"), "message-id")
		if err := w.submitMail("north", "", "", "Subject: Undeliverable\r\n\r\n"+bounce, "no-reply@example.com"); err != nil {
			t.Error(err)
		}
		waitFor(t, "the bounce fails the delivery", func() bool {
			failed := must(w.nodes["north"].Cluster().Ledger().FindDeliveries(fax.DeliveryFilter{State: fax.DeliveryFailed}, 10))(t)
			return len(failed) == 1 && failed[0].Event.Kind == fax.EventReceived && strings.Contains(failed[0].Text, "5.1.1")
		})
		if _, ok := calls.Load("0301/12"); !ok {
			t.Error("the subaddress was not sent")
		}
		jobs := w.mailJobs("north")
		if len(jobs) != 1 {
			t.Fatalf("one mail made %d faxes", len(jobs))
		}
		must(admin.Delete(testContext(t), jobs[0].ID, true))(t)
		if err := w.submitMail("north", "", evaMail, good, to); err != nil || len(w.mailJobs("north")) > 0 {
			t.Errorf("the mail of a deleted fax is sent again, or refused: %v", err)
		}
	})
}

func TestMailToAddressBook(t *testing.T) {
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		w.addEva(fax.MailAccount{})
		var changes []fax.EntryChange
		for i, e := range [][2]string{
			{"North Pharmacy", "0301"},
			{"Twin", "0302"},
			{"Twin", "0201"},
			{"Dr. Falk", "0301"},
			{"St. Anna", "0302"},
			{"St Anna", "0301"},
			{"Dr. Ek-Berg", "0302"},
			{"Dr. Ek Berg", "0201"},
			{"Eva Meyer-Lund", "0301"},
			{"Martin, Thomas", "0302"},
		} {
			changes = append(changes, fax.EntryChange{Now: &fax.Entry{ID: strings.Repeat(string(rune('a'+i)), 20), Name: e[0], Numbers: []fax.Reachable{{Number: e[1], Kind: fax.FaxNumber}}}})
		}
		eva, group := w.login("north", "eva"), "All Wards"
		must(eva.EditBook(testContext(t), "", changes...))(t)
		for name, refusal := range map[string]string{"north.pharmacy": "", "North_Pharmacy": "", "north": "full name", "twin": "several entries",
			"dr.falk": "", "Dr-Falk": "", "dr.fal": "full name", "st.anna": "", "dr.ek.berg": "several entries", "eva.meyer.lund": "", "martin.thomas": "full name"} {
			err := w.submitMail("north", "", evaMail, letter("m1", "x@example.com", "s", "text"), name+"@fax.example.com")
			if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if jobs := w.mailJobs("north"); len(jobs) != 1 || jobs[0].Number != "0301" {
			t.Errorf("got %+v", jobs)
		}
		members := []fax.Member{{Entry: changes[0].Now.ID}, {Entry: changes[1].Now.ID}}
		if err := errors.Join(eva.EditBookGroup(testContext(t), "", fax.BookGroupChange{ID: strings.Repeat("g", 20), Name: &group, Add: members}),
			w.submitMail("north", "", evaMail, letter("m1", "x@example.com", "s", "text"), "all.wards@fax.example.com")); err != nil {
			t.Fatal(err)
		}
		if jobs := w.mailJobs("north"); len(jobs) != 2 || !slices.ContainsFunc(jobs, func(j fax.Job) bool { return j.Number == "0302" }) {
			t.Errorf("the same mail to a group must add only the member who lacks it: %+v", jobs)
		}
	})
}

// A mail makes all of its faxes with all of its content, or none.
func TestMailIsFaxedWhole(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin := w.addEva(fax.MailAccount{})
		withImage := func(attributes string) string {
			return strings.Replace(letter("m1", "x@example.com", "s", "text"), "\r\nHello", "Content-Type: text/html\r\n\r\nHello<img src=https://example.com/i "+attributes+">", 1)
		}
		expect := func(raw, refusal string, jobs int) {
			t.Helper()
			err := w.submitMail("north", "", evaMail, raw, "0301/cp=off@fax.example.com", "0302@fax.example.com")
			if n := len(w.mailJobs("north")); (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) || n != jobs {
				t.Errorf("got %v and %d faxes, want %q and %d", err, n, refusal, jobs)
			}
		}
		const noFont = "\U00013000" // an Egyptian hieroglyph
		expect(letter("m1", "x@example.com", "s", "Take "+noFont+" tablets"), `"annex" cannot be faxed completely`, 0)
		expect(letter("m1", "x@example.com", noFont, "text"), "cover page", 0) // only the second fax has a cover
		expect(withImage("width=800 height=600"), "cannot be faxed completely", 0)
		expect(withImage(""), "", 2) // a linked image in the note to a document
		if err := admin.PutMailAccount(testContext(t), fax.MailAccount{Account: "eva", Address: evaMail, NoCover: true}); err != nil {
			t.Fatal(err)
		}
		expect(strings.Replace(withImage(""), "m1", "m2", 1), "", 4) // the text is not faxed
	})
}

// The mail waits while its server is away and across a restart, unless the account has lost access to the fax meanwhile.
func TestMailServerAway(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin := w.addEva(fax.MailAccount{Notify: []string{fax.MailAllReceived}, Link: true})
		for _, name := range []string{"former", "unknown"} {
			if err := errors.Join(admin.AddAccount(testContext(t), name, password, fax.IndividualReceived),
				admin.PutMailAccount(testContext(t), fax.MailAccount{Account: name, Address: name + "@example.com", Notify: []string{fax.MailAllReceived}})); err != nil {
				t.Fatal(err)
			}
		}
		send(t, admin, "0301", 1)
		until(t, admin, "", fax.EventReceived)
		if err := admin.SetRights(testContext(t), "former", fax.Individual); err != nil {
			t.Fatal(err)
		}
		admin.Close()
		time.Sleep(ground.Size(2*time.Minute, 10*time.Minute))
		for _, name := range names { // mailout.TestServerAwayForADay covers a day of retries
			w.nodes[name].Close()
		}
		time.Sleep(24 * time.Hour)
		for _, name := range names {
			w.open(name)
		}
		time.Sleep(time.Minute)
		var refusals atomic.Int32
		server := w.startMailServer(&mailServer{hook: func(step, to string) error {
			if step == "rcpt" && to == "unknown@example.com" {
				refusals.Add(1)
				return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "no such user"}
			}
			return nil
		}})
		if m := mail.Read([]byte(server.await(t, "New fax"))); len(m.Files) > 0 || !strings.Contains(m.Text, "https://fax.example.com/fax/") {
			t.Errorf("the mail with only a link is %.300v", m)
		}
		time.Sleep(6 * time.Minute)
		if n := len(server.with("")); n != 1 || refusals.Load() != 1 {
			t.Errorf("%d mails were delivered, and the unknown recipient was tried %d times", n, refusals.Load())
		}
	})
}

func TestWaitingMailObeysNewSettings(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		received := []string{fax.MailAllReceived}
		admin := w.addEva(fax.MailAccount{Notify: received})
		put := func(account, address string, link bool) {
			if err := admin.PutMailAccount(testContext(t), fax.MailAccount{Account: account, Address: address, Notify: received, Link: link}); err != nil {
				t.Fatal(err)
			}
		}
		put("admin", "wrong@example.com", false)
		send(t, admin, "0301", 1)
		until(t, admin, "", fax.EventReceived)
		put("eva", evaMail, true)
		put("admin", "right@example.com", false)
		server := w.startMailServer(&mailServer{})
		time.Sleep(2 * time.Minute)
		if mails := server.with(""); len(mails) != 1 || !strings.Contains(mails[0], "To: "+evaMail) || mail.Read([]byte(mails[0])).Files != nil {
			t.Fatalf("got the mails %.300q, want only a link for eva", mails)
		}
		failed, err := admin.FindDeliveries(testContext(t), fax.DeliveryFilter{State: "failed"})
		if err != nil || len(failed) != 1 {
			t.Fatalf("the failed deliveries are %+v, %v", failed, err)
		}
		if err := admin.RepeatDelivery(testContext(t), failed[0].ID, fax.Target{Kind: fax.KindMail, Address: "deputy@example.com"}); err != nil {
			t.Fatal(err)
		}
		if m := mail.Read([]byte(server.await(t, "Fax from"))); len(m.Files) != 1 {
			t.Errorf("the redirected mail has %d files", len(m.Files))
		}
	})
}

// The node that sends a mail stops at each step of the SMTP dialogue and does not return.
func TestMailSurvivesNode(t *testing.T) {
	ground.Long(t)
	for _, step := range ground.Size([]string{"stored"}, []string{"mail", "rcpt", "stored"}) {
		t.Run(step, func(t *testing.T) {
			inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
				var stopped atomic.Bool
				server := w.startMailServer(&mailServer{hook: func(at, _ string) error {
					if at == step && !stopped.Swap(true) {
						time.Sleep(10 * time.Second) // the fax call ends
						return w.nodes["west"].Close()
					}
					return nil
				}})
				send(t, w.addEva(fax.MailAccount{Notify: []string{fax.MailAllReceived}}), "0301", 1)
				first := server.await(t, "Fax from")
				if step == "stored" { // the reply was lost, so another node repeats the mail
					for start := time.Now(); len(server.with("")) < 2; time.Sleep(time.Second) {
						if time.Since(start) > 20*time.Minute {
							t.Fatal("no node took over")
						}
					}
				}
				for _, raw := range server.with("") {
					if id := field(raw, "message-id"); id == "" || id != field(first, "message-id") {
						t.Errorf("the Message-ID changed to %q", id)
					}
				}
			})
		})
	}
}

// hookedMailbox calls hook before it fetches or moves a mail.
type hookedMailbox struct {
	imapserver.SessionIMAP4rev2
	hook func(step string) error
}

func (h hookedMailbox) Fetch(w *imapserver.FetchWriter, set imap.NumSet, o *imap.FetchOptions) error {
	if err := h.hook("fetch"); err != nil {
		return err
	}
	return h.SessionIMAP4rev2.Fetch(w, set, o)
}

func (h hookedMailbox) Move(w *imapserver.MoveWriter, set imap.NumSet, folder string) error {
	if err := h.hook("move"); err != nil {
		return err
	}
	return h.SessionIMAP4rev2.Move(w, set, folder)
}

// One node reads the mailbox. It stops before or after it has submitted a mail, and another continues.
func TestMailboxSurvivesNode(t *testing.T) {
	ground.Long(t)
	as := withMail(func(_ string, m *settings.Mail) {
		m.IMAP = settings.MailServer{Addr: imapAddr, Security: "none", User: "fax", Password: password}
	})
	for _, step := range ground.Size([]string{"move"}, []string{"fetch", "move"}) {
		t.Run(step, func(t *testing.T) {
			inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
				replies := w.startMailServer(&mailServer{})
				w.addEva(fax.MailAccount{}).Close()
				store, user := imapmemserver.New(), imapmemserver.NewUser("fax", password)
				store.AddUser(user)
				if err := user.Create("INBOX", nil); err != nil {
					t.Fatal(err)
				}
				const verified = "Authentication-Results: mx; dmarc=pass header.from=example.com\r\n"
				for _, raw := range []string{verified + letter("m1", "fax@example.com", "03011: Results", "text"), letter("m2", "0302@fax.example.com", "Forged", "text"),
					verified + letter("m3", "fax@example.com", "No number", "text")} {
					must(user.Append("INBOX", strings.NewReader(raw), &imap.AppendOptions{}))(t)
				}
				var stopped atomic.Bool
				var readers sync.Map
				server := imapserver.New(&imapserver.Options{InsecureAuth: true, Caps: imap.CapSet{imap.CapIMAP4rev1: {}, imap.CapMove: {}},
					NewSession: func(c *imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
						host, _, _ := net.SplitHostPort(c.NetConn().RemoteAddr().String())
						readers.Store(host, true)
						return hookedMailbox{store.NewSession().(imapserver.SessionIMAP4rev2), func(at string) error {
							if at == step && !stopped.Swap(true) {
								return errors.Join(w.nodes["north"].Close(), errors.New("the client is gone"))
							}
							return nil
						}}, nil, nil
					}})
				network, _ := w.host("")
				ln := must(network.Listen(imapAddr))(t)
				go func() { _ = server.Serve(ln) }() // ends with Close
				t.Cleanup(func() { server.Close() })

				replies.await(t, "NOT faxed")
				counts := func() (n []uint32) {
					for _, folder := range []string{"INBOX", "Faxed", "NotFaxed"} {
						if status, err := user.Status(folder, &imap.StatusOptions{NumMessages: true}); err == nil {
							n = append(n, *status.NumMessages)
						}
					}
					return n
				}
				waitFor(t, "the mails are moved", func() bool { return slices.Equal(counts(), []uint32{0, 1, 2}) })
				if jobs := w.mailJobs("south"); len(jobs) != 1 || jobs[0].Title != "Results" {
					t.Errorf("got %+v", jobs)
				}
				time.Sleep(30 * time.Second)
				readers.Clear()
				time.Sleep(30 * time.Second)
				_, west := w.host("west")
				if _, polled := readers.Load(west); polled || len(replies.with("NOT faxed")) != 1 {
					t.Errorf("a second node polls (%t), or the unverified mail was answered", polled)
				}
			})
		})
	}
}

func TestTakingAFaxSendsNoMail(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		w.addEva(fax.MailAccount{Notify: []string{fax.MailAllReceived}})
		server := w.startMailServer(&mailServer{})
		for _, c := range []ledger.Command{
			ledger.PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"eva"}}},
			ledger.Receive{Fax: fax.ReceivedFax{ID: "referral", Node: "north", At: fax.At(time.Now()), Departments: []string{"ward"}}},
		} {
			must(w.nodes["north"].Cluster().Propose(testContext(t), c))(t)
		}
		server.await(t, "Fax from")
		if got := must(w.login("north", "eva").Triage(testContext(t), fax.ActionTake, []string{"referral"}))(t); !got[0].Changed {
			t.Fatalf("the fax was not taken: %+v", got)
		}
		time.Sleep(time.Minute)
		if mails := server.with(""); len(mails) != 1 {
			t.Errorf("got the mails %.200q, want only that of the arrival", mails)
		}
	})
}
