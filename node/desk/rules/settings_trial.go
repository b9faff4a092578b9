package rules

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A SettingsTester runs a test at the node that the test names.
type SettingsTester interface {
	TestSettings(ctx context.Context, t fax.SettingsTest) (fax.SettingsTestResult, error)
}

// TestSettings makes a node try its settings for one topic against the real server or disk. A
// failed test is not an error.
func (r Rules) TestSettings(ctx context.Context, t fax.SettingsTest) (none fax.SettingsTestResult, err error) {
	a, err := r.Administrator(ctx)
	if err != nil {
		return none, err
	}
	if !slices.Contains(fax.TestTopics(), t.Topic) {
		return none, fax.Errorf(fax.Invalid, "there is no test %.40q; choose one of: %s", t.Topic, strings.Join(fax.TestTopics(), ", "))
	}
	if t.Subject = strings.TrimSpace(t.Subject); len(t.Subject) > fax.MaxMailAddress {
		return none, fax.Errorf(fax.Invalid, "the subject of the test is longer than %d bytes", fax.MaxMailAddress)
	}
	node, err := r.Ledger.Node(cmp.Or(t.Node, r.Node))
	if err != nil {
		return none, err
	}
	if r.cfg.Tester == nil {
		return none, fax.Errorf(fax.Unsupported, "this server cannot test settings")
	}
	if t.Node = node.Name; t.Topic == fax.TestMail && t.Subject == "" {
		own, err := r.Ledger.MailAccount(a.Name)
		if err != nil {
			return none, err
		}
		t.Subject = own.Address
	}
	if t.Topic != fax.TestLocation { // which has no effect, and whose subject may contain a PIN
		r.Note(fax.Activity{At: fax.At(time.Now()), Who: a.By(), Node: r.Node, What: "test-settings", Object: t.Node, Detail: strings.TrimSpace(t.Topic + " " + t.Subject)})
	}
	return r.cfg.Tester.TestSettings(ctx, t)
}
