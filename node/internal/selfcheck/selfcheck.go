// Package selfcheck tests settings against the real mail server, trunk, directory or store: when an
// administrator asks, before a change is saved, when they are new to a node, and daily.
package selfcheck

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/signon"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Config configures New. It lists the components whose settings can be tested.
type Config struct {
	Cluster      *cluster.Cluster
	Source       Source
	Stored       *nodesettings.Store
	Planner      rules.Planner
	Trunks       *trunks.Set
	Mailer       *gateways.Mailer // nil on an inactive node
	Mirror       *bookmirror.Mirror
	Backups      *autobackup.Service
	SignOn       func() *signon.Service // returns the one in force
	DiagnoseOIDC func(context.Context) (steps, warnings []string, err error)
	Conditions   *alarm.Conditions
	Dir          string // the node's data directory
	Inactive     string // the reason why this node tests nothing; "" if it is active
	Log          *slog.Logger
}

// Source supplies the settings under test.
type Source interface {
	// CatchUp puts all committed settings into force.
	CatchUp(context.Context) error
	// Current returns the settings in force.
	Current() Settings
	// Preview returns the settings that other stored values would result in.
	Preview(nodesettings.Snapshot) (Settings, error)
}

// Settings is the part of node.Config that can be tested.
type Settings struct {
	Place       numbering.Place
	Trunks      trunks.Settings
	Mail        *gateways.Mail
	Directory   *bookmirror.Directory
	SignOn      signon.Settings
	OIDC        *desk.OIDC
	Backups     *autobackup.Settings
	ObjectStore offload.Settings
	Off         map[string]error
	Digests     map[string]string
}

// Service runs the tests at one node.
type Service struct{ Config }

// New returns a Service that serves the requests of each node's Client.
func New(cfg Config) *Service {
	s := &Service{cfg}
	trunks.MethodTest.Handle(cfg.Cluster, cfg.Trunks.ServeTest)
	MethodTest.Handle(cfg.Cluster, func(ctx context.Context, _ string, t fax.SettingsTest) (fax.SettingsTestResult, error) {
		return s.runTrial(ctx, trialRequest{SettingsTest: t, only: true}), nil
	})
	methodTry.Handle(cfg.Cluster, func(ctx context.Context, _ string, q trialRequest) (fax.SettingsTestResult, error) {
		return s.runTrial(ctx, q), nil
	})
	return s
}

// Timing of Watch.
const (
	selfTestDelay = 5 * time.Second
	selfTestRetry = 30 * time.Minute
	selfTestEvery = 24 * time.Hour
)

// Watch tries a topic's settings when they are new to this node, daily, and when their use has failed, and
// keeps an alarm raised until they work. Each node does so, because the others would hide its fault by doing
// the work. The directory is tried only until it works, since its synchronization has an alarm.
//
// A wrong password could lock its account. So directory.Guard blocks the directory's, and a mail server's is rarely repeated.
// With a mail password, the nodes also take turns, and the later ones skip theirs after another's alarm.
func (s *Service) Watch(ctx context.Context, topic string) {
	defer s.Conditions.TestPassed(topic)
	once, turn := topic == fax.TestDirectory, time.Duration(s.turn(topic))
	due, retry := time.Now().Add(turn*time.Minute), time.Duration(0)
	since := time.Now() // of the last check, or the start of the failure
	for pause.For(ctx, selfTestDelay) == nil {
		failure := s.Conditions.TestFailure(topic)
		if failure == "" {
			since, retry = time.Now(), 0
		}
		refused := strings.Contains(failure, mailconn.ErrRefused.Error())
		switch {
		case once && len(s.Cluster.OtherNodes()) == 0:
			return
		case s.Source.Current().Off[strings.ToUpper(topic)] != nil: // that has its own alarm
		case time.Since(since) < retry:
		case refused && !s.mayRepeatLogin(since):
		case failure == "" && time.Now().Before(due):
		case failure == "" && turn > 0 && s.failsElsewhere(topic):
			due = time.Now().Add(selfTestEvery)
		default:
			passed := s.check(ctx, topic)
			if passed && once {
				<-ctx.Done()
			}
			since, due = time.Now(), time.Now().Add(selfTestEvery)
			retry = min(max(4*retry, 30*time.Second), selfTestRetry)
		}
	}
}

// turn returns the number of nodes that check a topic before this one.
func (s *Service) turn(topic string) int {
	if m := s.Source.Current().Mail; topic != fax.TestMail || m.SMTP.Password+m.IMAP.Password == "" {
		return 0
	}
	before, _ := slices.BinarySearch(slices.Sorted(slices.Values(s.Cluster.OtherNodes())), s.Cluster.Name())
	return before
}

// mayRepeatLogin reports whether this node may check a refused mail password. The clock gives
// each node a turn of one LoginPause, so the number of logins does not grow with the cluster.
func (s *Service) mayRepeatLogin(refusedAt time.Time) bool {
	const pause = gateways.LoginPause
	turn := int(time.Now().UnixNano()/int64(pause)) % (len(s.Cluster.OtherNodes()) + 1)
	return turn == s.turn(fax.TestMail) && time.Since(refusedAt) > pause*3/2
}

// check makes one test for Watch. It reports whether that has passed.
func (s *Service) check(ctx context.Context, topic string) (passed bool) {
	t := &trial{trialRequest: trialRequest{SettingsTest: fax.SettingsTest{Topic: topic}, Passive: true}, Config: s.Config, automatic: true}
	t.run(ctx)
	failure := t.steps.failure()
	if failure != "" {
		s.Conditions.TestFailed(s.Cluster.Name(), topic, failure)
	}
	return failure == ""
}

func (s *Service) failsElsewhere(topic string) bool {
	active, _ := s.Cluster.Ledger().ActiveAlarms() // the monitor reports an unreadable ledger
	return slices.ContainsFunc(active, func(a fax.Alarm) bool {
		return a.Node != s.Cluster.Name() && alarm.Cause(a.AlarmSource, a.Text) == alarm.TestSubject(topic)
	})
}

const trialTimeout = peer.CallTime - 4*time.Second

// trialRequest is a test at one node.
type trialRequest struct {
	fax.SettingsTest
	// Values is an unsaved change. A node that it does not affect returns no steps.
	Values []ledger.SettingValue `json:"values,omitempty"`
	// Passive sends no mail, registers no trunk and writes no backup. A node that does not use the
	// topic returns no steps.
	Passive bool `json:"passive,omitempty"`

	only bool // no other node is asked
}

func (q trialRequest) unsaved() bool { return len(q.Values) > 0 }

// trial is a test of the settings in progress.
type trial struct {
	trialRequest
	Config
	cfg   Settings
	steps testSteps

	automatic bool // no administrator has asked for it
}

func (s *Service) runTrial(ctx context.Context, q trialRequest) fax.SettingsTestResult {
	t := &trial{trialRequest: q, Config: s.Config}
	t.run(ctx)
	return fax.SettingsTestResult{Node: s.Cluster.Name(), Steps: t.steps}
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
		t.add(fax.StepFailed, fmt.Sprintf("node %s has no test %.40q", t.Cluster.Name(), t.Topic))
		return
	}
	if t.Inactive != "" {
		t.add(fax.StepFailed, t.Inactive)
		return
	}
	if err := t.Source.CatchUp(ctx); err != nil {
		t.add(fax.StepWarning, fmt.Sprintf("node %s may lack the latest settings: %v", t.Cluster.Name(), err))
	}
	stored, _ := t.Stored.Snapshot() // CatchUp has reported the error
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
	if t.unsaved() && maps.Equal(t.cfg.Digests, t.Source.Current().Digests) {
		t.steps = nil
		return
	}
	resolved, _ := stored.Resolve(t.Stored.Local()) // CatchUp or load has reported the error
	for _, ignored := range resolved.Ignored {
		if concerns(ignored.Section) {
			t.add(fax.StepWarning, ignored.Error())
		}
	}
	topic.run(ctx)
	if !t.unsaved() && t.steps.failure() == "" {
		t.Conditions.TestPassed(t.Topic)
	}
}

// load sets t.cfg to the settings under test.
func (t *trial) load(stored nodesettings.Snapshot) (err error) {
	t.cfg = t.Source.Current()
	if t.unsaved() {
		t.cfg, err = t.Source.Preview(stored)
	}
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

// failure returns the texts of the failed steps, or "".
func (s testSteps) failure() string {
	var texts []string
	for _, step := range s {
		if step.Result == fax.StepFailed {
			texts = append(texts, step.Text)
		}
	}
	return strings.Join(texts, "; ")
}

func (t *trial) add(result, text string, keys ...string) {
	t.steps.add(fax.TestStep{Result: result, Text: text, Keys: keys})
}

// check records err with the settings to review or, if err is nil, success.
func (t *trial) check(err error, success string, keys ...string) {
	if err != nil {
		t.add(fax.StepFailed, err.Error(), keys...)
	} else {
		t.add(fax.StepOK, success)
	}
}

func (t *trial) addDiagnosis(d signon.Diagnosis, keys ...string) {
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
		t.add(fax.StepFailed, fmt.Sprintf("node %s has no %s", t.Cluster.Name(), what), keys...)
	}
}
