package fax

import "slices"

// The topics of a SettingsTest.
const (
	TestLocation  = "location"  // Subject is a number to interpret
	TestTrunk     = "trunk"     // Subject is a line; by default, all SIP trunks are tested
	TestMail      = "mail"      // Subject is the receiver of the test mail; by default, the caller
	TestDirectory = "directory" // Subject is a login name; by default, a synchronization is previewed
	TestOIDC      = "oidc"
	TestBackup    = "backup"
	TestStorage   = "storage"
)

// TestTopics returns all topics of a SettingsTest.
func TestTopics() []string {
	return []string{TestLocation, TestTrunk, TestMail, TestDirectory, TestOIDC, TestBackup, TestStorage}
}

// SettingsTest asks a node to try the settings that are in force there.
type SettingsTest struct {
	Topic    string `msgpack:"t" json:"topic"`
	Node     string `msgpack:"n,omitempty" json:"node,omitempty"`     // empty means the caller's node, with warnings from the others
	Subject  string `msgpack:"s,omitempty" json:"subject,omitempty"`  // optional; depends on Topic
	Password string `msgpack:"p,omitempty" json:"password,omitempty"` // of a directory login; empty skips the check
}

// The results of a TestStep.
const (
	StepOK      = "ok"
	StepWarning = "warning"
	StepFailed  = "failed"
)

// Limits of a SettingsTestResult.
const (
	MaxTestSteps = 200
	MaxStepText  = 2000 // bytes
)

// TestStep is one observation of a SettingsTest.
type TestStep struct {
	Result string   `msgpack:"r" json:"result"`
	Text   string   `msgpack:"t" json:"text"`
	Keys   []string `msgpack:"k,omitempty" json:"keys,omitempty"` // settings to review, such as PASSWORD
	// Certificate is the mail server's untrusted certificate, as PEM text for MAIL.AUTHORITYPEM.
	Certificate string `msgpack:"c,omitempty" json:"certificate,omitempty"`
}

// SettingsTestResult lists the steps of a SettingsTest, in order.
type SettingsTestResult struct {
	Node  string     `msgpack:"n" json:"node"`
	Steps []TestStep `msgpack:"s" json:"steps"`
}

// OK reports whether no step has failed.
func (r SettingsTestResult) OK() bool {
	return !slices.ContainsFunc(r.Steps, func(s TestStep) bool { return s.Result == StepFailed })
}
