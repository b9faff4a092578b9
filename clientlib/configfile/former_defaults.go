package configfile

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// formerDefaults holds the defaults of release 0.4 that have changed since.
var formerDefaults = map[string]string{"sign-on-max-age": "0s", "whole-documents": "off"}

// withoutFormerDefaults migrates the settings of an export of release 0.4, which listed all 33, also those that
// nobody had chosen. Applying it must not turn a safeguard off. Later releases have shared-calls, and omit defaults.
func withoutFormerDefaults(settings []entry) []entry {
	const exportedBy04 = 33
	settingOf := func(e entry) *fax.ClusterSetting { return e.value.(*fax.ClusterSetting) }
	if len(settings) != exportedBy04 || slices.ContainsFunc(settings, func(e entry) bool { return settingOf(e).Name == "shared-calls" }) {
		return settings
	}
	return slices.DeleteFunc(settings, func(e entry) bool {
		former, changed := formerDefaults[settingOf(e).Name]
		return changed && settingOf(e).Value == former
	})
}
