package ledger

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func mailTo(name string, topics ...string) PutMailAccount {
	return PutMailAccount{Mail: fax.MailAccount{Account: name, Address: name + "@example.com", Notify: topics}}
}

func TestMailOfObservers(t *testing.T) {
	const pages, link = "received false pending", "unassigned false pending"
	byRule := []fax.Target{{Kind: fax.KindMail, Address: "Chief@example.com"}}
	for name, c := range map[string]struct {
		topic string
		fax   fax.ReceivedFax
		want  string
	}{
		"another department's":     {fax.MailReceived, fax.ReceivedFax{Departments: []string{"ward"}}, ""},
		"a colleague's":            {fax.MailReceived, fax.ReceivedFax{Assigned: []string{"nurse"}}, ""},
		"the observer's own":       {fax.MailReceived, fax.ReceivedFax{Assigned: []string{"chief"}}, pages},
		"their department's":       {fax.MailReceived, fax.ReceivedFax{Departments: []string{"office"}}, pages},
		"unassigned":               {fax.MailReceived, fax.ReceivedFax{}, link},
		"a department's, no staff": {fax.MailReceived, fax.ReceivedFax{Departments: []string{"closed"}}, link},
		"unassigned, with a rule":  {fax.MailReceived, fax.ReceivedFax{Targets: byRule}, pages},
		"unassigned, no topic":     {fax.MailAlarms, fax.ReceivedFax{}, ""},
		"all: a department's":      {fax.MailAllReceived, fax.ReceivedFax{Departments: []string{"ward"}}, pages},
		"all: unassigned":          {fax.MailAllReceived, fax.ReceivedFax{}, pages},
		"all: the observer's own":  {fax.MailAllReceived, fax.ReceivedFax{Assigned: []string{"chief"}}, pages},
	} {
		l := fresh(t)
		must(t, l, FinishUpgrade{Level: Revision10})
		must(t, l, account("chief", fax.Administrator))
		must(t, l, account("nurse", fax.Individual))
		for department, members := range map[string][]string{"ward": {"nurse"}, "office": {"chief"}, "closed": nil} {
			must(t, l, PutDepartment{Name: department, New: true, Edit: fax.DepartmentEdit{Members: members}})
		}
		must(t, l, mailTo("chief", c.topic))
		must(t, l, MergeMail{})
		c.fax.ID, c.fax.Node, c.fax.At = "r1", "north", 5
		must(t, l, Receive{Fax: c.fax})
		if _, got := mailsOf(t, l); got != c.want {
			t.Errorf("%s: the mails are %q, want %q", name, got, c.want)
		}
		events, err := l.Events("chief", 0, 10)
		if err != nil || !slices.ContainsFunc(events, func(e fax.Event) bool { return e.Kind == fax.EventReceived }) {
			t.Errorf("%s: the events are %+v, %v", name, events, err)
		}
	}
}

func TestUpgradeEndsMailOfEveryFaxToAdministrators(t *testing.T) {
	l := fresh(t)
	for name, rights := range map[string]fax.Rights{"chief": fax.Administrator, "reception": fax.IndividualReceived, "nurse": fax.Individual} {
		must(t, l, account(name, rights))
		must(t, l, mailTo(name, fax.MailReceived))
	}
	refused(t, l, fax.Invalid, mailTo("chief", fax.MailAllReceived)) // as a member of release 0.9 does
	for at := range fax.Millis(2) {                                  // a new leader may repeat the command
		must(t, l, FinishUpgrade{At: 1 + at, Level: Revision10, Node: "north"})
	}
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "r1", Node: "north", At: 5, Assigned: []string{"nurse"}}})
	deliveries, _ := mailsOf(t, l)
	var got []string
	for _, d := range deliveries {
		got = append(got, string(d.Event.Kind)+" to "+d.Event.Account+" by "+d.Node)
	}
	slices.Sort(got)
	if want := []string{"message to chief by north", "received to nurse by north", "received to reception by north"}; !slices.Equal(got, want) {
		t.Errorf("the mails are %q, want %q", got, want)
	}
}
