package sim

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"
	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/test/ground"
)

// The nodes at folderSite watch one share for folderAccount, whose holder may leave.
const (
	folderSite    = "north"
	folderAccount = "ida"
	staffDomain   = "@staff.example.org"
)

// gateways is the oracle's record of mail, the watched folder and the fax printer.
type gateways struct {
	share     string
	addressed map[*person]*write // the people who have a mail address
	barred    map[*person]int    // a tick by which every node knew that the person had left
	mailed    map[*request]int   // the faxes whose outcome must be mailed, unless world.machines has changed from this
}

func staffAddress(p *person) string { return fmt.Sprint(p.name, ".", p.serial, staffDomain) }
func faxDomain(h *host) string      { return h.site + ".fax.example.org" }

// addGateways configures the printer and the folder of a node.
func (w *world) addGateways(h *host, cfg *node.Config) {
	if w.gateways.share == "" {
		w.gateways = gateways{w.t.TempDir(), map[*person]*write{}, map[*person]int{}, map[*request]int{}}
	}
	cfg.IPP = settings.IPP{Listen: h.port(8631), Advertise: h.port(8631), TLS: true, MaxSize: 1 << 20, PerHour: 100}
	if h.site == folderSite {
		cfg.InFolders = []settings.InFolder{{Section: "FOLDER1", Dir: w.gateways.share, Account: folderAccount, Settle: 2 * time.Second}}
	}
}

// atGateway returns a session without a client for somebody who uses a gateway. Every third is a leaver,
// if all nodes know of one.
func (w *world) atGateway(s step) (u *session, left bool) {
	v := w.lookAround(s)
	if v == nil {
		return nil, false
	}
	whole := !slices.ContainsFunc(w.hosts, func(h *host) bool { return h.node == nil || !w.probe(h) })
	var leavers []*person
	for _, p := range w.people {
		if p.department || w.works(p) {
			delete(w.gateways.barred, p) // a restore may have brought the account back
		} else if whole {
			leavers, w.gateways.barred[p] = append(leavers, p), cmp.Or(w.gateways.barred[p], w.tick)
		}
	}
	if s.how%3 == 0 && len(leavers) > 0 {
		return &session{w: w, host: v.host, person: recent(leavers, s.which)}, true
	}
	p := recent(v.people, s.who/2) // prefers those who may leave
	if known := w.gateways.addressed[p]; (known == nil || known.undone) && w.works(p) {
		if office := w.office(s); office != nil {
			w.gateways.addressed[p] = office.administer(fmt.Sprintf("give %v a mail address", p), func(ctx context.Context) error {
				return office.PutMailAccount(ctx, fax.MailAccount{Account: p.name, Address: staffAddress(p), NoCover: true, Notify: []string{fax.MailReceived, fax.MailSent, fax.MailFailed}})
			})
		}
	}
	return &session{w: w, host: v.host, person: p}, false
}

// entrances are the gateways of the model. Each must accept a fax in some story.
var entrances = []string{"mail", "printer", "folder"}

// checkEntrance records that a gateway has accepted a request, and a fault if it was that of a leaver.
func (s *session) checkEntrance(name string, left bool, c *write) {
	if c == nil || !c.sure {
		return
	}
	if s.w.entered[name] = true; left {
		s.w.fault(takesEffect, "%v has left, but %s", s.person, c.what)
	}
}

// sendByMail mails a fax to one or two numbers. Sometimes the mail server repeats the mail.
func (w *world) sendByMail(s step) {
	u, left := w.atGateway(s)
	if u == nil {
		return
	}
	doc := w.newDocument(1 + s.how%2)
	all := []*request{w.newRequest(u.person, doc, answers)}
	if s.which%2 == 0 {
		all = append(all, w.newRequest(u.person, doc, busyOnce))
	}
	var to []string
	for _, r := range all {
		to = append(to, r.number+"@"+faxDomain(u.host))
	}
	raw := fmt.Sprintf("Message-ID: <%s>\r\nSubject: Scan\r\nContent-Type: image/tiff\r\nContent-Transfer-Encoding: base64\r\n\r\n", to[0])
	for line := range slices.Chunk(doc.pages.tiff(), 57) {
		raw += base64.StdEncoding.EncodeToString(line) + "\r\n"
	}
	c := u.submit(all[0], "mails a fax", func(ctx context.Context) error {
		err := u.mail(ctx, to, raw)
		if err == nil && s.how%4 == 1 {
			_ = u.mail(ctx, to, raw) // must make no second fax, whatever the reply
		}
		return err
	})
	u.checkEntrance("mail", left, c)
	for _, r := range all[1:] {
		if r.job.change(c, "add", false); c == nil {
			w.forbid(r)
		}
	}
	if c != nil && c.sure {
		w.gateways.mailed[all[0]] = w.machines
	}
}

// mail delivers a mail from the session's person, as a trusted server does. After a temporary error the
// outcome is unknown.
func (s *session) mail(ctx context.Context, to []string, raw string) error {
	conn, err := s.w.dial(ctx, s.host, s.host.port(2525))
	if err != nil {
		return err
	}
	c := smtp.NewClient(conn)
	defer c.Close()
	err = sendWithDSN(c, staffAddress(s.person), to, raw)
	if reply, ok := errors.AsType[*smtp.SMTPError](err); ok && !reply.Temporary() {
		return fax.Errorf(fax.Invalid, "%v", err)
	}
	return err
}

// sendWithDSN is like c.SendMail, but requests a notification of success for the first recipient.
func sendWithDSN(c *smtp.Client, from string, to []string, raw string) error {
	if err := c.Mail(from, nil); err != nil {
		return err
	}
	options := &smtp.RcptOptions{Notify: []smtp.DSNNotify{smtp.DSNNotifySuccess}}
	for _, address := range to {
		if err := c.Rcpt(address, options); err != nil {
			return err
		}
		options = nil
	}
	w, err := c.Data()
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, raw)
	return cmp.Or(err, w.Close())
}

// sendByPrinter prints to a fax number. A job that is not sent must become a draft.
func (w *world) sendByPrinter(s step) {
	u, left := w.atGateway(s)
	if u == nil {
		return
	}
	r := w.newRequest(u.person, w.newDocument(1), answers)
	u.checkEntrance("printer", left, u.submit(r, "prints a fax", func(ctx context.Context) error {
		state, err := u.print(ctx, r)
		if err != nil || strings.Contains(state, "queued") {
			return err
		}
		if owner, err := w.login(u.person, u.host); err == nil {
			if page, err := owner.web("/drafts", nil); err == nil && !strings.Contains(page, "Job-"+r.number) {
				w.fault(sentOnce, "the print job to %s is neither sent nor a draft", r.number)
			}
		}
		return errors.New(state) // the draft's note may say that the outcome is unknown
	}))
}

// print sends a Print-Job request and returns the job's state message.
func (s *session) print(ctx context.Context, r *request) (state string, err error) {
	address := s.host.port(8631) + "/ipp/faxout"
	m := goipp.NewRequest(goipp.DefaultVersion, goipp.OpPrintJob, 1)
	m.Operation = goipp.Attributes{
		goipp.MakeAttribute("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttribute("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttribute("printer-uri", goipp.TagURI, goipp.String("ipps://"+address)),
		goipp.MakeAttribute("job-name", goipp.TagName, goipp.String("Job-"+r.number)),
	}
	m.Job.Add(goipp.MakeAttribute("destination-uris", goipp.TagBeginCollection, goipp.Collection{goipp.MakeAttribute("destination-uri", goipp.TagURI, goipp.String("tel:"+r.number))}))
	attributes, errEncode := m.EncodeBytes()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+address, io.MultiReader(bytes.NewReader(attributes), bytes.NewReader(r.doc.pages.tiff())))
	s.w.must("make a print job", cmp.Or(errEncode, err))
	req.Header.Set("Content-Type", goipp.ContentType)
	req.SetBasicAuth(s.person.name, s.person.password())
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // self-signed
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return s.w.dial(ctx, s.host, addr) }}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusUnauthorized {
		return "", fax.Errorf(fax.BadLogin, "%s", resp.Status)
	}
	var answer goipp.Message
	err = answer.Decode(resp.Body)
	for _, a := range answer.Job {
		if a.Name == "job-state-message" {
			return a.Values.String(), nil
		}
	}
	return "", errors.Join(err, fmt.Errorf("%s: %v", resp.Status, answer.Operation))
}

// sendByFolder puts a document into the watched folder, and takes it back if no node takes it.
func (w *world) sendByFolder(s step) {
	watchers := slices.DeleteFunc(w.up(), func(h *host) bool { return h.site != folderSite })
	if len(watchers) == 0 {
		return
	}
	v := w.look(pick(watchers, s.where))
	if v == nil {
		return
	}
	p := v.holders[folderAccount]
	if p != nil && slices.ContainsFunc(w.people, func(q *person) bool { return q.name == p.name && q.serial > p.serial }) {
		return // the node may learn of the namesake before it takes the file
	}
	for _, h := range watchers { // the oracle must know the sender
		if other := w.look(h); other == nil || other.holders[folderAccount] != p || slices.Contains(other.people, p) != slices.Contains(v.people, p) {
			return
		}
	}
	u := &session{w: w, host: v.host, person: cmp.Or(p, admin)}
	r := w.newRequest(u.person, w.newDocument(1+s.how%2), pick([]machine{answers, unreachable, busyOnce}, s.how))
	file := filepath.Join(w.gateways.share, "to="+r.number+".tif")
	w.must("write to the folder", os.WriteFile(file, r.doc.pages.tiff(), 0o600))
	c := u.submit(r, "puts a fax into the folder", func(ctx context.Context) error {
		err := w.retry(15*time.Second, func() error {
			jobs, err := v.Jobs(ctx, fax.JobFilter{All: true})
			if !slices.ContainsFunc(jobs, func(j fax.Job) bool { return w.requestTo(j.Number) == r }) {
				return cmp.Or(err, errors.New("the node shows no fax yet"))
			}
			return nil
		})
		if err != nil && os.Remove(file) == nil {
			return fax.Errorf(fax.Invalid, "no node takes the file")
		}
		return err
	})
	u.checkEntrance("folder", !slices.Contains(v.people, p), c)
	if r.doc.stored = time.Now(); c != nil && !c.sure {
		r.doc.stored = time.Now().Add(365 * 24 * time.Hour) // a node may submit it at any later time
	}
}

// checkStaffMail checks the mails to people's own addresses.
func (a audit) checkStaffMail() {
	for p := range a.gateways.addressed {
		for _, in := range a.arrivals {
			if !slices.ContainsFunc(a.mailsTo(p), func(mail string) bool { return a.announced(mail) == in }) {
				continue
			}
			given := false
			for _, part := range a.arrivals { // an excerpt has the caller of its original
				if part != in && (part.id == "" || !slices.Contains(in.offered, part.offered[0])) {
					continue
				}
				for holder, f := range part.cabinets {
					given = given || (holder == p || a.wasMember[membership{holder, p}]) && len(f.all) > 0
				}
			}
			if since, left := a.gateways.barred[p]; !given {
				a.fault(notDisclosed, "%s was mailed to %v, who never had it", in.name, p)
			} else if left && !a.works(p) && in.call.tick > since {
				a.fault(notDisclosed, "%s was mailed to %v, who had left", in.name, p)
			}
		}
	}
	for r, machines := range a.gateways.mailed {
		sent := slices.ContainsFunc(a.shown[r.owner].Jobs, func(j fax.Job) bool {
			return j.State == fax.Done && j.ResendOf == "" && a.requestTo(j.Number) == r // a resend is not the mail's fax
		})
		told := slices.ContainsFunc(a.mailsTo(r.owner), func(mail string) bool { return strings.Contains(mail, "Final-Recipient: rfc822;"+r.number+"@") })
		if sent && machines == a.machines && !told {
			a.fault(takesEffect, "the fax to %s was sent, but %v got no delivery notification", r.number, r.owner)
		}
	}
	a.checkResendsUnreported()
}

// checkResendsUnreported checks that no delivery notification is about a resend.
func (a audit) checkResendsUnreported() {
	for p := range a.gateways.addressed {
		mails := strings.Join(a.mailsTo(p), "")
		for _, j := range a.shown[admin].Jobs {
			r := a.requestTo(j.Number)
			isResend := j.ResendOf != "" || r != nil && r.resend
			if isResend && strings.Contains(mails, "Final-Log-ID: "+j.ID) {
				a.fault(keepsWorking, "%v got a delivery notification for the resend to %s", p, j.Number)
			}
		}
	}
}

// TestModelResendOfMail resends a fax that came by mail, which random stories seldom do.
func TestModelResendOfMail(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	r := play(t, layouts[2], []step{
		{action: &action{do: (*world).sendByMail}, which: 1, pause: time.Minute},
		{action: &action{do: (*world).resend}},
	})
	if len(r.faults) > 0 || !strings.Contains(r.String(), "resends the fax") {
		t.Errorf("faults: %v; want none, and a resend\n%s", r.faults, r)
	}
}

// announced returns the arrival that a mail is about, or nil. The mail about an excerpt also names the
// caller of the original.
func (a audit) announced(mail string) *arrival {
	var call *arrival
	for _, in := range a.arrivals {
		if in.id != "" && strings.Contains(mail, in.id) {
			return in
		} else if in.caller != "" && strings.Contains(mail, in.caller[1:]) {
			call = in
		}
	}
	return call
}

func (a audit) mailsTo(p *person) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.mails[staffAddress(p)])
}
