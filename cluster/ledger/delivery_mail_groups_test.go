package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMailGroups(t *testing.T) {
	l := fresh(t)
	for _, name := range []string{"nurse", "clerk", "porter"} {
		must(t, l, account(name, fax.Individual))
		must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: name, Address: name + "@example.com"}})
	}
	must(t, l, PutDepartment{Name: "icu", New: true, Edit: fax.DepartmentEdit{Members: []string{"nurse"}}})
	must(t, l, SetGroups{Name: "clerk", Groups: []string{"supervisor"}})
	for value, want := range map[string][]string{"none": nil, "@ICU,Supervisor": {"nurse", "clerk"}, "*": {"nurse", "clerk", "porter"}} {
		c := PutSetting{Setting: fax.ClusterSetting{Name: MailGroupsSetting, Value: value}}
		if must(t, l, c); neededFor(c) != Revision4 {
			t.Error("an older node may receive the setting")
		}
		for _, name := range []string{"nurse", "clerk", "porter"} {
			for kind, mailable := range map[fax.EventKind]bool{fax.EventReceived: true, fax.EventFailed: true, fax.EventSent: false} {
				err := l.view(func(st state) error {
					d := newDelta(st, 100)
					if d.mailEvent(name, fax.Event{Kind: kind, Fax: "f"}); (len(d.writes) > 0) != (mailable && fax.Names(want, name)) {
						t.Errorf("with %s, the event %v of %s causes %d writes", value, kind, name, len(d.writes))
					}
					return d.fault
				})
				if err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

func TestReadingsRejectAStaleProposer(t *testing.T) {
	l := fresh(t)
	put := func(disabled bool) Command {
		return PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: "1", Login: "anna", Disabled: disabled}, Readings: &Readings{Disabled: disabled}}
	}
	must(t, l, put(true))
	refused(t, l, fax.Conflict, put(false))
	if p, err := l.ExternalPerson(fax.SourceDirectory, "1"); !p.Disabled || p.Account != "" || err != nil {
		t.Errorf("got %+v, %v", p, err)
	}
}
