package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskTestSettings is the command that tries a node's settings. It may send a mail or write a backup.
var AskTestSettings = once[TestSettings, SettingsTested]("test-settings", administrators)

// TestSettings requests a test of the settings in force at a node.
type TestSettings struct {
	Test fax.SettingsTest `msgpack:"t"`
}

// Check implements Message.
func (t *TestSettings) Check() error {
	var f validator
	f.text("the topic", t.Test.Topic, fax.MaxName)
	f.text("the node", t.Test.Node, fax.MaxName)
	f.text("the subject", t.Test.Subject, fax.MaxMailAddress)
	f.size("the password", len(t.Test.Password), MaxPassword)
	return f.err
}

// SettingsTested is the response to TestSettings.
type SettingsTested struct {
	Result fax.SettingsTestResult `msgpack:"r"`
}

// Check implements Message.
func (t *SettingsTested) Check() error {
	var f validator
	f.text("the node", t.Result.Node, fax.MaxName)
	f.count("the steps", len(t.Result.Steps), fax.MaxTestSteps)
	for _, s := range t.Result.Steps {
		f.text("the result", s.Result, fax.MaxName)
		f.text("the step", s.Text, fax.MaxStepText)
		f.texts("the keys", s.Keys, MaxList, fax.MaxName)
	}
	return f.err
}
