package monitor

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

const (
	day          = 24 * time.Hour
	signOnNotice = 14 * day // between the alarm and the day on which its accounts are disabled
)

// The names come last, because the ledger clips a long text.
var signOnsExpire = fax.DeclareMessage("sign-ons-expire",
	"on %s, sign-on-max-age disables accounts (%s) and revokes their API tokens, unless these people sign on before: %s")

// signOnFaults returns one fault for each of the next days on which sign-on-max-age disables accounts.
// A single alarm, once acknowledged, would hide the accounts that follow.
func signOnFaults(l *ledger.Ledger, settings agreed.Stored, now time.Time) (faults []alarm.Condition, err error) {
	upgraded, err := l.UpgradedTo10()
	maxAge := agreed.SignOnMaxAge.In(settings)
	horizon := now.Add(signOnNotice).Truncate(day).Add(day - time.Millisecond)
	cutoff := agreed.SignOnCutoff(settings, upgraded, horizon)
	if err != nil || cutoff == 0 || maxAge < 2*signOnNotice { // a shorter limit would name people who are merely on holiday
		return nil, err
	}
	set := agreed.SignOnMaxAgeSet(settings)
	absent, err := l.NotSignedOnSince(cutoff, set)
	byDate := map[string][]string{}
	for _, last := range absent {
		if set == 0 {
			last.At = max(last.At, upgraded)
		}
		if !last.Account.Blocked {
			date := last.At.Time().Add(maxAge).UTC().Format(time.DateOnly)
			byDate[date] = append(byDate[date], last.Account.Name)
		}
	}
	for _, date := range slices.Sorted(maps.Keys(byDate)) {
		names := slices.Sorted(slices.Values(byDate[date]))
		text := signOnsExpire.With(date, len(names), strings.Join(names, ", ")).String()
		faults = append(faults, alarm.Condition{Kind: fax.AlarmCertificate, Subject: "sign-on/" + date, Text: text})
	}
	return faults, err
}
