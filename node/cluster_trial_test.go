package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// The relay admits every node but the leader, which raises the alarms.
func TestRelayThatRefusesOneNode(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) {
		if err := FollowSettings(c); err != nil {
			t.Error(err)
		}
	}}, func(t *testing.T, w *testCluster) {
		refused, at := w.nodes["north"].cluster.Leader(), "south"
		if refused == at {
			at = "west"
		}
		server, admin := w.startMailServer(new(mailServer)), w.login(at, "admin")
		_, ip := w.host(refused)
		server.refused.Store(ip, true)
		if err := admin.PutMailAccount(testContext(t), fax.MailAccount{Account: "admin", Address: evaMail, Notify: []string{fax.MailAlarms}}); err != nil {
			t.Fatal(err)
		}
		visit, test := must(w.nodes[at].desk.Login(t.Context(), fax.Login{Account: "admin", Password: password}))(t), fax.SettingsTest{Topic: fax.TestMail}
		try := func(saved bool, text string, edits ...fax.SettingEdit) {
			t.Helper()
			before := must(visit.SettingsHistory(t.Context()))(t)
			r, _, err := visit.TestAndChangeSettings(t.Context(), test, fax.SettingScope{}, edits)
			if changed := len(must(visit.SettingsHistory(t.Context()))(t)) > len(before); err != nil || changed != saved || r.OK() != saved || !strings.Contains(fmt.Sprint(r), text) {
				t.Fatalf("%v: saved %t, %+v, %v; want %q", edits, changed, r, err, text)
			}
		}
		relay := []fax.SettingEdit{{Name: "MAIL.SERVER", Value: smtpAddr}, {Name: "MAIL.SECURITY", Value: "none"}, {Name: "MAIL.FROM", Value: "fax@example.com"}}
		if try(false, "at node "+refused+": mail server", relay...); len(server.with("")) != 1 {
			t.Errorf("one test sent %d mails", len(server.with("")))
		}

		t.Log("the administrator insists")
		storeSettings(t, admin, "alarm-delay=5s")
		must(admin.ChangeSettings(testContext(t), relay))(t)
		wantSteps(t, admin, test, true, "warning at node "+refused)
		source := fax.AlarmSource{Kind: fax.AlarmGateway, Node: refused, Subject: "test-mail"}
		awaitAlarm(t, admin, source, true)
		d := awaitDelivery(t, admin, fax.KindMail, "the alarm is mailed", isDelivered)
		server.refused.Clear()
		if mails := len(server.with("")) - len(server.with("Test mail")); mails != 1 || d.Node == refused || strings.Contains(d.Text, "duplicate") {
			t.Errorf("%d mails for %+v", mails, d)
		}
		try(false, "cannot connect", fax.SettingEdit{Name: "MAIL.SERVER", Value: "127.0.1.1:26"})
		wantSteps(t, admin, test, true, "also passed at node "+refused)
		awaitAlarm(t, admin, source, false)

		t.Log("a later refusal raises the alarm, and mail to another domain does not end it")
		server.refused.Store(ip, true)
		wantSteps(t, admin, test, true, "relay mail from node "+refused)
		w.nodes[refused].mailer.NoteResult("it@local.example", nil)
		awaitAlarm(t, admin, source, true)
		server.refused.Clear()

		t.Log("a node with its own value is not asked, and one that is down does not block a change")
		must(admin.ChangeSettings(testContext(t), []fax.SettingEdit{{Name: "MAIL.SERVER", Node: at, Value: "127.0.1.1:26"}, {Name: "MAIL.FROM", Node: at, Value: "own@example.com"}}))(t)
		w.stop(refused)
		time.Sleep(20 * time.Second)
		try(true, refused+" does not respond", fax.SettingEdit{Name: "MAIL.FROM", Value: "new@example.com"})
	})
}
