//go:build linux

package scenario

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// awaitAlarm waits until an alarm of the given kind and subject is active, or has ended.
func awaitAlarm(t *testing.T, admin *clientlib.Client, kind fax.AlarmKind, subject string, active bool) (found fax.Alarm) {
	t.Helper()
	// A starved server delays its alarms by five minutes.
	waitUntil(t, fmt.Sprintf("the alarm %s %s has active = %v", kind, subject, active), 6*time.Minute, func() bool {
		all := must(admin.Alarms(t.Context()))(t)
		i := slices.IndexFunc(all, func(a fax.Alarm) bool { return a.Kind == kind && a.Subject == subject && a.Active() == active })
		if i >= 0 {
			found = all[i]
		}
		return i >= 0
	})
	return found
}

// TestRestoreOfSingleServer files two faxes after a backup, which has only the first. The restored server and
// the old machine bring both back, and neither can be filed again unasked.
func TestRestoreOfSingleServer(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	records := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer records.Close()
	l := newLab(t)
	l.env = []string{"NCFX_READING_TESSERACT=off"}
	l.exchange(t, lineSpeed)
	north, ctx := l.initCluster(t, "north", "0301", "0302"), t.Context()
	admin := north.login(t, "admin", adminPassword)
	run := func(args ...string) string { return l.mustRun(t, "faxmesh", args...) }
	run("login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	run("admin", "setting", "set", "alarm-delay", "5s")
	run("admin", "destination", "add", "Archive", "webhook", records.URL, "--everybody")
	run("admin", "destination", "field", "Archive", "Patient")
	must(admin.NewAPIToken(ctx, "records", fax.ScopeSend, 0))(t)
	receive := func() string {
		before := len(must(admin.Inbox(ctx, 0))(t))
		run("send", "0302", l.file(t, "letter.txt", fmt.Append(nil, "Referral ", before)), "--wait")
		waitUntil(t, "the fax has arrived", sendTimeout, func() bool { return len(must(admin.Inbox(ctx, 0))(t)) > before })
		return must(admin.Inbox(ctx, 0))(t)[0].ID
	}

	early, phrase := receive(), l.file(t, "phrase", []byte(backupPassphrase))
	l.mustRun(t, "faxmeshd", "backup", "--data", "north", "--passphrase-file", phrase, "night.backup")
	late := receive()
	run("file", early, "Archive", "Patient=1", "--wait")
	run("file", late, "Archive", "Patient=2", "--wait")
	north.proc.stop(t)

	output := l.mustRun(t, "faxmeshd", "restore", "--data", "restored", "--passphrase-file", phrase, "night.backup")
	north.name = "restored"
	north.prepare(t)
	north.proc = startWith(t, l.dir, l.env, "faxmeshd", "run", "--data", "restored")
	north.name = "north"
	north.awaitReady(t)
	admin = north.login(t, "admin", adminPassword)
	run("login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	asks := func(id string) {
		t.Helper()
		l.mustFail(t, nil, 1, []string{"may have been filed", "--again"}, "faxmesh", "file", id, "Archive", "Patient=3")
		run("file", id, "Archive", "Patient=3", "--again", "--wait")
	}
	asks(early)
	run("file", receive(), "Archive", "Patient=4", "--wait")

	// The tokens' alarm outlasts the delay, which the start of another alarm shows to have passed.
	awaitAlarm(t, admin, fax.AlarmBackup, fax.SoleCopySubject, true)
	attention, _ := l.runCommand(t, nil, "faxmesh", "admin", "attention")
	tokens := awaitAlarm(t, admin, fax.AlarmHistory, "tokens", true)
	if !strings.Contains(attention, "one disk") || !strings.HasSuffix(tokens.Text, ": admin/records") || !strings.Contains(output, "admin/records") {
		t.Errorf("attention lists\n%s\nthe alarm says %q, and restore has printed\n%s", attention, tokens.Text, output)
	}
	must(0, admin.AcknowledgeAlarm(ctx, tokens.ID))(t)
	awaitAlarm(t, admin, fax.AlarmHistory, "tokens", false)

	old := l.newNode("south", 1)
	join := []string{"join", "--fresh", "--token", must(admin.NewToken(ctx, 1, 1))(t), north.clusterAddr}
	l.mustRun(t, "faxmeshd", slices.Concat(join, old.flags(nil), []string{"--data", "north"})...)
	startWith(t, l.dir, l.env, "faxmeshd", "run", "--data", "north")
	waitUntil(t, "the old machine has handed its fax over", readyTimeout, func() bool {
		return slices.ContainsFunc(must(admin.Inbox(ctx, 0))(t), func(f fax.ReceivedFax) bool { return f.ID == late })
	})
	asks(late)
	awaitAlarm(t, admin, fax.AlarmBackup, fax.SoleCopySubject, false)
}
