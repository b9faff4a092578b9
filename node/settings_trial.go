package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodTestSettings runs a test at the called node.
const methodTestSettings rpc.Method[fax.SettingsTest, fax.SettingsTestResult] = "test-settings"

const (
	trialTimeout = peer.CallTime - 4*time.Second
	trialPoll    = 50 * time.Millisecond
)

// TestSettings implements rules.SettingsTester.
func (p *parts) TestSettings(ctx context.Context, t fax.SettingsTest) (r fax.SettingsTestResult, err error) {
	r, err = methodTestSettings.Call(ctx, p.cluster.Call, t.Node, t)
	return r, rpc.Explain(t.Node, err)
}

func (n *Node) openSettingsTests(p *parts) {
	methodTestTrunk.Handle(n.cluster, n.handleTestTrunk)
	methodTestSettings.Handle(n.cluster, func(ctx context.Context, _ string, test fax.SettingsTest) (fax.SettingsTestResult, error) {
		t := &trial{SettingsTest: test, node: n, parts: p}
		ctx, cancel := context.WithTimeout(ctx, trialTimeout)
		defer cancel()
		t.run(ctx)
		return fax.SettingsTestResult{Node: n.Name(), Steps: t.steps}, nil
	})
}

// trial is a test of the settings in progress.
type trial struct {
	fax.SettingsTest
	node  *Node
	parts *parts
	cfg   *Config
	steps []fax.TestStep
}

func (t *trial) run(ctx context.Context) {
	topic, known := map[string]struct {
		section string
		run     func(context.Context)
	}{
		fax.TestLocation:  {"TELEPHONE", t.location},
		fax.TestTrunk:     {"LINE", t.trunks},
		fax.TestMail:      {"MAIL", t.mail},
		fax.TestDirectory: {"DIRECTORY", t.directory},
		fax.TestOIDC:      {"OIDC", t.oidc},
		fax.TestBackup:    {"BACKUP", t.backup},
		fax.TestStorage:   {"OBJECTSTORE", t.storage},
	}[t.Topic]
	if !known {
		t.add(fax.StepFailed, fmt.Sprintf("node %s has no test %.40q", t.node.Name(), t.Topic))
		return
	}
	if err := t.node.catchUpSettings(ctx); err != nil {
		t.add(fax.StepWarning, fmt.Sprintf("node %s may lack the latest settings: %v", t.node.Name(), err))
	}
	t.cfg = t.node.config()
	for section, why := range t.cfg.Off {
		otherLine := t.Topic == fax.TestTrunk && t.Subject != "" && !strings.EqualFold(section, t.Subject)
		if strings.HasPrefix(section, topic.section) && !otherLine {
			t.add(fax.StepFailed, why.Error())
			return
		}
	}
	stored, _ := t.node.StoredSettings() // catchUpSettings has reported both errors
	resolved, _ := stored.Resolve(t.node.settings.Local())
	for _, ignored := range resolved.Ignored {
		if strings.HasPrefix(ignored.Section, topic.section) {
			t.add(fax.StepWarning, ignored.Error())
		}
	}
	topic.run(ctx)
}

// add records a step. In a full list it replaces the last one, unless that is a failure.
func (t *trial) add(result, text string, keys ...string) {
	step := fax.TestStep{Result: result, Text: strings.ToValidUTF8(text[:min(len(text), fax.MaxStepText)], ""), Keys: keys}
	if last := fax.MaxTestSteps - 1; len(t.steps) <= last {
		t.steps = append(t.steps, step)
	} else if t.steps[last].Result != fax.StepFailed {
		t.steps[last] = step
	}
}

// check records err with the settings to review or, if err is nil, success.
func (t *trial) check(err error, success string, keys ...string) {
	if err != nil {
		t.add(fax.StepFailed, err.Error(), keys...)
	} else {
		t.add(fax.StepOK, success)
	}
}

func (t *trial) addDiagnosis(d SignOnDiagnosis, keys ...string) {
	for _, step := range d.Steps {
		t.add(fax.StepOK, step)
	}
	for _, warning := range d.Warnings {
		t.add(fax.StepWarning, warning)
	}
	if d.Failure != "" {
		t.add(fax.StepFailed, d.Failure, keys...)
	}
}

// lacks records that the topic is not configured.
func (t *trial) lacks(what string, keys ...string) {
	t.add(fax.StepFailed, fmt.Sprintf("node %s has no %s", t.node.Name(), what), keys...)
}

// pollUntil reports whether done became true before the timeout.
func pollUntil(ctx context.Context, timeout time.Duration, done func() bool) bool {
	for end := time.Now().Add(timeout); !done(); {
		if time.Now().After(end) || pause.For(ctx, trialPoll) != nil {
			return false
		}
	}
	return true
}

func (t *trial) location(ctx context.Context) {
	home := t.cfg.Place.Home()
	if len(home) == 0 {
		t.lacks("country", "COUNTRY")
		return
	}
	t.add(fax.StepOK, "numbers without a country code begin with "+home[0])
	if len(home) > 1 {
		t.add(fax.StepOK, "numbers without an area code begin with "+home[1])
	}
	if t.Subject == "" {
		return
	}
	n, err := t.parts.TestNumber(ctx, t.Subject)
	if err == nil && n.Refused+n.Now.Refused != "" {
		err = errors.New(n.Refused + n.Now.Refused)
	}
	switch t.check(err, fmt.Sprintf("the number %s means %s", n.Typed, n.Number)); {
	case err != nil:
	case n.Inside != "":
		t.add(fax.StepOK, "a fax to it is delivered without a call, to "+n.Inside)
	case n.Now.Dials != "":
		t.add(fax.StepOK, fmt.Sprintf("line %s/%s would dial %s", n.Now.Node, n.Now.Line, n.Now.Dials))
	}
}

func (t *trial) mail(ctx context.Context) {
	m := &t.cfg.Mail
	sending, cancel := context.WithTimeout(ctx, trialTimeout/2) // leaves time for the mailbox
	defer cancel()
	switch invalid := fax.CheckMailAddress(t.Subject); {
	case m.SMTP.Addr == "" && m.IMAP.Addr == "":
		t.lacks("mail server", "SERVER", "FROM")
	case m.SMTP.Addr == "":
		t.add(fax.StepWarning, "no server is set for outgoing mail", "SERVER", "FROM")
	case t.Subject == "":
		t.add(fax.StepFailed, "specify the address that gets the test mail")
	case invalid != nil:
		t.add(fax.StepFailed, invalid.Error())
	case m.addresses().MakesFax(t.Subject):
		t.add(fax.StepFailed, t.Subject+" is a mail-to-fax address; specify a person's address")
	default:
		reply, err := m.SendTest(sending, t.Subject)
		t.check(explainSilence(sending, m.SMTP.Addr, err), fmt.Sprintf("%s accepted the mail to %s: %q", m.SMTP.Addr, t.Subject, reply), suspectMailKeys(err)...)
	}
	if m.IMAP.Addr != "" {
		waiting, err := m.CountMailbox(ctx)
		t.check(explainSilence(ctx, m.IMAP.Addr, err), fmt.Sprintf("logged in to %s as %s; mails in the inbox: %d", m.IMAP.Addr, m.IMAP.User, waiting), "IMAPSERVER", "IMAPSECURITY", "IMAPUSER", "IMAPPASSWORD")
	}
}

// suspectMailKeys returns the settings that can have caused a failure to send mail.
func suspectMailKeys(err error) []string {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return []string{"SERVER"}
	}
	if errors.Is(err, mailconn.ErrTLS) {
		return []string{"SERVER", "SECURITY"}
	}
	return []string{"SERVER", "SECURITY", "FROM", "USER", "PASSWORD"}
}

// explainSilence replaces an error that the end of ctx has caused.
func explainSilence(ctx context.Context, server string, err error) error {
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%s did not respond in time; check the firewall, and that the kind of encryption suits the port", server)
	}
	return err
}

func (t *trial) directory(ctx context.Context) {
	book := t.cfg.Directory
	if book == nil || t.cfg.SignOn.Source != nil || t.Subject != "" {
		var password *string
		if t.Password != "" {
			password = &t.Password
		}
		t.addDiagnosis(t.node.signOn.Load().Diagnose(ctx, naming.Composed(t.Subject), password), "SIGNON", "ACCOUNT", "PASSWORD")
	}
	if book != nil && t.Subject == "" {
		_, err := book.Source.Read(ctx)
		t.check(err, "read the entries for the address book", "ADDRESS", "ACCOUNT", "PASSWORD")
		_, err = t.node.mirroredBook(book)
		t.check(err, fmt.Sprintf("the shared address book %q exists", book.Book), "BOOK")
	}
}

func (t *trial) oidc(ctx context.Context) {
	t.addDiagnosis(t.node.diagnoseOIDC(ctx), "ISSUER", "CLIENTID", "SECRET")
}

func (t *trial) backup(ctx context.Context) {
	if t.cfg.Backups == nil {
		t.lacks("passphrase for backups", "PASSPHRASE")
		return
	}
	var s *backupService
	if !pollUntil(ctx, trialTimeout, func() bool { s = t.node.backups.Load(); return s != nil && s.digest == t.cfg.Digests["BACKUP"] }) {
		t.add(fax.StepFailed, "a backup with the earlier settings has not stopped; check the disk of its folder")
		return
	}
	folder, err := t.cfg.Backups.Folder, s.Now(ctx)
	if err != nil && ctx.Err() != nil {
		t.add(fax.StepWarning, "a backup to "+folder+" is still being written; the activity record lists it once it is verified")
		return
	}
	if t.check(err, "wrote a backup to "+folder+" and verified it", "FOLDER", "PASSPHRASE"); err != nil {
		return
	}
	if problem := s.Problem(); problem != "" {
		t.add(fax.StepWarning, problem)
	}
	if store, _ := t.node.cluster.Ledger().ObjectStore(); store.Archived() > 0 && !t.cfg.Backups.Archived { // the backup has just read the ledger
		t.add(fax.StepWarning, "the backup does not include the documents in the object store", "ARCHIVED")
	}
	if within, err := filepath.Rel(t.cfg.Cluster.Dir, folder); err == nil && filepath.IsLocal(within) {
		t.add(fax.StepWarning, "the folder is in the node's data directory; copy it to another machine regularly, or set [BACKUP] FOLDER in the node's file")
	}
}
