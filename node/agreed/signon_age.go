package agreed

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SignOnMaxAge is how long an account from OpenID Connect stays enabled without a sign-on.
var SignOnMaxAge = span("sign-on-max-age",
	"How long an account that is known only through OpenID Connect keeps its access without a new sign-on. It is then disabled until the next one. 0s means no limit.",
	"90d", 0, 730*24*time.Hour)

// SignOnCutoff returns the time after which an account must have signed on to be enabled at the given
// time, or 0 if there is no limit yet. The default counts from upgraded, which is
// ledger.Ledger.UpgradedTo10, because earlier releases had none.
func SignOnCutoff(stored Stored, upgraded fax.Millis, at time.Time) fax.Millis {
	maxAge := SignOnMaxAge.In(stored)
	cutoff := fax.At(at.Add(-maxAge))
	_, isSet := stored.find(SignOnMaxAge.name)
	if maxAge == 0 || !isSet && (upgraded == 0 || cutoff < upgraded) {
		return 0
	}
	return cutoff
}

// SignOnMaxAgeSet returns when SignOnMaxAge was set, or 0 if it has its default.
func SignOnMaxAgeSet(stored Stored) fax.Millis {
	s, _ := stored.find(SignOnMaxAge.name)
	return s.At
}

// BrowserIdleLimit is the idle timeout of the web client. It spares programs that only wait for events.
var BrowserIdleLimit = span("browser-idle-limit",
	"How long a browser stays signed in without activity. 0s means no limit.",
	"8h", 0, 30*24*time.Hour)
