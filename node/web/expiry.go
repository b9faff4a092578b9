package web

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
)

// expiringTokens returns the user's own API tokens that need replacing. Their alarms reach only administrators.
func (r *request) expiringTokens() []fax.APIToken {
	tokens, _ := r.visit.APITokens(r.Context(), "") // not every session may have tokens
	return slices.DeleteFunc(tokens, func(t fax.APIToken) bool { return !expiry.Token(t, r.Now).Due(r.Now) })
}

// Form returns the address of the settings that the alarm is about, or "".
func (a alarmRow) Form() string {
	var section string
	switch a.Kind {
	case fax.AlarmCertificate, fax.AlarmSettings:
		section, _, _ = strings.Cut(a.Subject, ".")
	case fax.AlarmMail:
		section = "MAIL"
	}
	for _, t := range topics {
		if section != "" && section == t.section || a.Subject == "test-"+t.Test {
			return t.Path
		}
	}
	return ""
}
