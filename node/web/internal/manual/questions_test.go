package manual

import (
	"slices"
	"strings"
	"testing"
)

// TestEverydayQuestions requires the page that answers a question among the first three results.
func TestEverydayQuestions(t *testing.T) {
	for _, c := range []struct{ question, page string }{
		{"send a fax by email", "use/send.md"},
		{"How do I send a fax to multiple recipients?", "use/send.md"},
		{"did my fax go through", "use/send.md"},
		{"I sent a fax to the wrong number", "use/send.md"},
		{"my fax failed", "use/receive.md#when-a-fax-fails"},
		{"cancel a fax", "use/send.md"},
		{"proof that a fax was sent", "use/send.md"},
		{"search for an old fax", "use/receive.md"},
		{"who gets my faxes when I am on vacation", "use/receive.md"},
		{"give a fax to a coworker", "use/receive.md"},
		{"split a fax", "use/receive.md"},
		{"block spam faxes", "use/receive.md"},
		{"add my signature", "use/sign.md"},
		{"import contacts from Outlook", "use/address-book.md"},
		{"add a new user", "setup/people.md"},
		{"reset a forgotten password", "setup/people.md"},
		{"an employee is leaving", "setup/people.md"},
		{"receive faxes by e-mail", "setup/mail.md"},
		{"put our logo on the cover sheet", "setup/cover-pages.md"},
		{"print incoming faxes automatically", "setup/routing.md"},
		{"dial 9 for an outside line", "setup/sip.md"},
		{"log in with Active Directory", "setup/sign-on.md"},
		{"two-factor authentication", "setup/one-time-codes.md"},
		{"which firewall ports must be open", "setup/network.md"},
		{"add a second server", "start/add-a-site.md"},
		{"reboot a server", "operate/cluster.md"},
		{"restore a backup", "operate/backup.md"},
		{"update to a new version", "operate/upgrades.md"},
		{"delete old faxes automatically", "operate/retention.md"},
		{"make a backup", "operate/backup.md"},
		{"back up the server", "operate/backup.md"},
		{"an employee left", "setup/people.md"},
		{"add a new fax number", "setup/routing.md"},
		{"block junk faxes", "setup/routing.md"},
		{"save a fax to the patient's chart", "use/receive.md#file-a-paper"},
		{"I filed a fax under the wrong patient", "use/receive.md#file-a-paper"},
		{"who has seen a fax", "operate/privacy.md"},
	} {
		results, _ := search(sections(), c.question)
		var found []string
		for _, r := range results[:min(len(results), 3)] {
			found = append(found, strings.TrimPrefix(r.URL, Root))
		}
		if !slices.ContainsFunc(found, func(url string) bool { return strings.HasPrefix(url, c.page) }) {
			t.Errorf("%q finds %v, want %s", c.question, found, c.page)
		}
	}
}
