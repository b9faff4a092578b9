package alarm

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

// spreadDelay is the time within which all nodes notice that a SIP server or the object store has
// failed or returned.
const spreadDelay = 45 * time.Second

// SharedStorage is the source of the alarm for a fault of the object store that all nodes report.
var SharedStorage = fax.AlarmSource{Kind: fax.AlarmStorage}

// MergeStorage is like MergeTrunk for the object store, which all nodes share. Faults stay separate
// if they differ in more than the details after a colon, such as a connection's port.
func (s *Survey) MergeStorage(nodes []string) {
	var parts []fax.AlarmSource
	causes := map[string]bool{}
	for _, node := range slices.Sorted(slices.Values(nodes)) {
		source := fax.AlarmSource{Kind: fax.AlarmStorage, Node: node}
		parts = append(parts, source)
		cause, _, _ := strings.Cut(s.Faults[source], ": ")
		if cause != "" {
			causes[cause] = true
		}
	}
	switch {
	case len(causes) > 1:
		s.spreading = append(s.spreading, parts...)
	case len(parts) > 1:
		s.merge(parts, SharedStorage, func(text string) string { return text })
	}
}

// merge replaces the faults of parts with one of whole, if every surveyed part has a fault. Otherwise
// it delays their alarms. describe derives the new text from that of the first fault.
func (s *Survey) merge(parts []fax.AlarmSource, whole fax.AlarmSource, describe func(string) string) {
	var down []fax.AlarmSource
	works := false
	for _, source := range parts {
		if s.Faults[source] != "" {
			down = append(down, source)
		} else if s.Covers(source) {
			works = true
		}
	}
	if works || len(down) == 0 {
		s.spreading = append(s.spreading, down...)
		return
	}
	whole, text := ledger.StoredAlarm(whole, describe(s.Faults[down[0]]))
	s.Faults[whole] = text
	for _, source := range down {
		delete(s.Faults, source)
	}
	covers := s.Covers
	s.Covers = func(source fax.AlarmSource) bool { return covers(source) && !slices.Contains(down, source) }
}

// mailRecovery is the time within which waiting mails are retried once the mail server works again.
const mailRecovery = 10 * time.Minute

// isLogin reports whether a fault, which nodes exchange as text, is a failed login at a mail server.
func isLogin(text string) bool { return strings.Contains(text, mailconn.ErrLogin.Error()) }

// RequireSubject is the subject of the alarm that asks who may get an account by single sign-on.
const RequireSubject = "OIDC.REQUIRE"

// Cause returns a key that the reports of one fault have in common at all nodes, or "" for a fault
// that is not shared in this way. For settings that fail, it is their TestSubject.
func Cause(source fax.AlarmSource, text string) string {
	switch {
	case source.Kind == fax.AlarmCertificate, source.Kind == fax.AlarmSettings && source.Subject == RequireSubject:
		return text
	case source.Kind == fax.AlarmMail && isLogin(text):
		return TestSubject(fax.TestMail)
	case source.Kind == fax.AlarmGateway && strings.HasPrefix(source.Subject, TestSubject("")):
		return source.Subject
	}
	return ""
}

// MergeCauses leaves one fault for each Cause. Nodes may notice it hours apart, so the alarm of the
// first one stands for all, and lasts while any of them has the fault.
func (s *Survey) MergeCauses(active []fax.Alarm) {
	first := map[string]fax.AlarmSource{}
	for _, a := range active {
		first[Cause(a.AlarmSource, cmp.Or(s.Faults[a.AlarmSource], a.Text))] = a.AlarmSource
	}
	byName := func(a, b fax.AlarmSource) int { return cmp.Compare(a.Name(), b.Name()) }
	texts := map[string]map[fax.AlarmKind]string{} // by cause; the mailbox and outgoing mail may both fail
	for _, source := range slices.SortedFunc(maps.Keys(s.Faults), byName) {
		cause := Cause(source, s.Faults[source])
		if cause == "" {
			continue
		}
		if texts[cause] == nil {
			first[cause], texts[cause] = cmp.Or(first[cause], source), map[fax.AlarmKind]string{}
		}
		texts[cause][source.Kind] = cmp.Or(texts[cause][source.Kind], s.Faults[source])
		delete(s.Faults, source)
	}
	for cause, byKind := range texts {
		source, text := ledger.StoredAlarm(first[cause], strings.Join(slices.Sorted(maps.Values(byKind)), "; "))
		s.Faults[source] = text
	}
	s.replaceWarnings(active)
}

// replaceWarnings removes the warning about an expired secret once the resulting failure has an alarm.
// Rewording the warning instead would notify nobody.
func (s *Survey) replaceWarnings(active []fax.Alarm) {
	for failure, text := range s.Faults {
		section := strings.ToUpper(strings.TrimPrefix(Cause(failure, text), TestSubject("")))
		if failure.Kind == fax.AlarmStorage && failure.Subject == "" {
			section = "OBJECTSTORE"
		}
		for warning, text := range s.Faults {
			key, inSection := strings.CutPrefix(warning.Subject, section+".")
			expiredSecret := inSection && key != "CERTIFICATE" && strings.HasSuffix(text, expiry.HasExpired)
			if expiredSecret && (IndexActive(active, failure) >= 0 || IndexActive(active, warning) < 0) {
				delete(s.Faults, warning)
				s.replaced = append(s.replaced, warning)
			}
		}
	}
}

// Unexplained removes the mails from undelivered for which an alarm about the mail settings accounts:
// those that wait, or were given up after days. Refused mails stay.
func Unexplained(undelivered []fax.Delivery, alarms []fax.Alarm, now time.Time) []fax.Delivery {
	outage := slices.ContainsFunc(alarms, func(a fax.Alarm) bool {
		return Cause(a.AlarmSource, a.Text) == TestSubject(fax.TestMail) && (a.Active() || now.Sub(a.Ended.Time()) < mailRecovery)
	})
	return slices.DeleteFunc(undelivered, func(d fax.Delivery) bool {
		return outage && d.Target.Kind == fax.KindMail && (!d.Failed || d.Ended.Time().Sub(d.Since().Time()) > 24*time.Hour)
	})
}
