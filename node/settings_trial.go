package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/signon"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

const trialTimeout = peer.CallTime - 4*time.Second

// trialRequest is a test at one node.
type trialRequest struct {
	fax.SettingsTest
	// Values is an unsaved change. A node that it does not affect returns no steps.
	Values []ledger.SettingValue `json:"values,omitempty"`
	// Passive sends no mail, registers no trunk and writes no backup. A node that does not use the
	// topic returns no steps.
	Passive bool `json:"passive,omitempty"`
}

func (q trialRequest) unsaved() bool { return len(q.Values) > 0 }

// trial is a test of the settings in progress.
type trial struct {
	trialRequest
	node  *Node
	parts *parts
	cfg   *Config
	steps testSteps

	loginRefused bool
}

func (n *Node) runTrial(ctx context.Context, p *parts, q trialRequest) fax.SettingsTestResult {
	t := &trial{trialRequest: q, node: n, parts: p}
	t.run(ctx)
	return fax.SettingsTestResult{Node: n.Name(), Steps: t.steps}
}

func (t *trial) run(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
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
	if t.node.inactive != "" {
		t.add(fax.StepFailed, t.node.inactiveText())
		return
	}
	if err := t.node.catchUpSettings(ctx); err != nil {
		t.add(fax.StepWarning, fmt.Sprintf("node %s may lack the latest settings: %v", t.node.Name(), err))
	}
	stored, _ := t.node.StoredSettings() // catchUpSettings has reported the error
	stored = stored.With(t.Values)
	if err := t.load(stored); err != nil {
		t.add(fax.StepFailed, err.Error())
		return
	}
	concerns := func(section string) bool {
		otherLine := t.Topic == fax.TestTrunk && t.Subject != "" && !strings.EqualFold(section, t.Subject)
		return strings.HasPrefix(section, topic.section) && !otherLine
	}
	for section, why := range t.cfg.Off {
		if concerns(section) {
			t.add(fax.StepFailed, why.Error())
			return
		}
	}
	if t.unsaved() && maps.Equal(t.cfg.Digests, t.node.config().Digests) {
		t.steps = nil
		return
	}
	resolved, _ := stored.Resolve(t.node.settings.Local()) // catchUpSettings or load has reported the error
	for _, ignored := range resolved.Ignored {
		if concerns(ignored.Section) {
			t.add(fax.StepWarning, ignored.Error())
		}
	}
	if topic.run(ctx); !t.unsaved() && t.steps.failure() == "" {
		t.node.conditions.TestPassed(t.Topic)
	}
}

// load sets t.cfg to the configuration under test.
func (t *trial) load(stored nodesettings.Snapshot) error {
	if t.cfg = t.node.config(); !t.unsaved() || t.cfg.Preview == nil {
		return nil
	}
	next, err := t.cfg.Preview(stored)
	if next.Mail = t.node.completeMail(next.Mail, t.cfg); next.Mail.OAuthRefresh != t.cfg.Mail.OAuthRefresh {
		next.Mail.RefreshStore = nil // the store must keep the token that is in use
	}
	t.cfg = &next
	return err
}

// testSteps is a list of steps within the limits of a fax.SettingsTestResult.
type testSteps []fax.TestStep

// add records a step. In a full list it replaces the last one, unless that is a failure.
func (s *testSteps) add(step fax.TestStep) {
	step.Text = strings.ToValidUTF8(step.Text[:min(len(step.Text), fax.MaxStepText)], "")
	if last := fax.MaxTestSteps - 1; len(*s) <= last {
		*s = append(*s, step)
	} else if (*s)[last].Result != fax.StepFailed {
		(*s)[last] = step
	}
}

// failure returns the text of the first failed step, or "".
func (s testSteps) failure() string {
	if i := slices.IndexFunc(s, func(step fax.TestStep) bool { return step.Result == fax.StepFailed }); i >= 0 {
		return s[i].Text
	}
	return ""
}

func (t *trial) add(result, text string, keys ...string) {
	t.steps.add(fax.TestStep{Result: result, Text: text, Keys: keys})
}

// check records err with the settings to review or, if err is nil, success.
func (t *trial) check(err error, success string, keys ...string) {
	if err != nil {
		t.loginRefused = t.loginRefused || errors.Is(err, mailconn.ErrLogin)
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
	if !t.Passive {
		t.add(fax.StepFailed, fmt.Sprintf("node %s has no %s", t.node.Name(), what), keys...)
	}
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
	if t.Subject == "" || t.Passive || t.unsaved() { // the dial plan reads the settings in force
		return
	}
	n, err := t.parts.outgoing.TestNumber(ctx, t.Subject)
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

func (t *trial) directory(ctx context.Context) {
	book, signOn := t.cfg.Directory, t.node.signOn.Load()
	if t.unsaved() {
		signOn = &signon.Service{Settings: t.cfg.SignOn, Cluster: signOn.Cluster, Alive: signOn.Alive, Log: signOn.Log}
	}
	if t.Passive { // reading a whole directory at every site would load the links
		var d SignOnDiagnosis
		d, t.loginRefused = signOn.Probe(ctx)
		t.addDiagnosis(d, "SIGNON", "ACCOUNT", "PASSWORD")
		return
	}
	if book == nil || t.cfg.SignOn.Source != nil || t.Subject != "" {
		var password *string
		if t.Password != "" {
			password = &t.Password
		}
		t.addDiagnosis(signOn.Diagnose(ctx, naming.Composed(t.Subject), password), "SIGNON", "ACCOUNT", "PASSWORD")
	}
	if book != nil && t.Subject == "" {
		_, err := book.Source.Read(ctx)
		t.check(err, "read the entries for the address book", "ADDRESS", "ACCOUNT", "PASSWORD")
		_, err = t.node.mirror.Book((*bookmirror.Directory)(book))
		t.check(err, fmt.Sprintf("the shared address book %q exists", book.Book), "BOOK")
	}
}

func (t *trial) oidc(ctx context.Context) {
	var d SignOnDiagnosis
	if !t.Passive && !t.unsaved() {
		d = diagnosisOf(t.node.desk.DiagnoseOIDC(ctx))
	} else if t.cfg.OIDC != nil {
		d = diagnosisOf(t.cfg.OIDC.Diagnose(ctx))
	} else {
		t.lacks("identity provider", "ISSUER")
	}
	t.addDiagnosis(d, "ISSUER", "CLIENTID", "SECRET")
}

func (t *trial) backup(ctx context.Context) {
	if t.cfg.Backups == nil {
		t.lacks("passphrase for backups", "PASSPHRASE")
		return
	}
	if t.Passive || t.unsaved() {
		t.check((*autobackup.Settings)(t.cfg.Backups).Probe(), fmt.Sprintf("the folder %s is writable", t.cfg.Backups.Folder), "FOLDER", "PASSPHRASE")
		return
	}
	var s *autobackup.Scheduler
	started := func() bool {
		s = t.node.backups.Scheduler(t.cfg.Digests["BACKUP"])
		return s != nil
	}
	if !task.Await(ctx, trialTimeout, started) {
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
		t.add(fax.StepWarning, "the backup does not include the documents in the object store", "NOARCHIVED", "ARCHIVED")
	}
	if within, err := filepath.Rel(t.cfg.Cluster.Dir, folder); err == nil && filepath.IsLocal(within) {
		t.add(fax.StepWarning, "the folder is in the node's data directory; copy it to another machine regularly, or choose another disk with faxmeshd backup-folder")
	}
}
