//go:build linux

package scenario

import (
	"fmt"
	"html"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// manualBlock returns the first code block in a language on a page of the manual.
func manualBlock(t *testing.T, page, language string) string {
	t.Helper()
	_, rest, found := strings.Cut(string(must(os.ReadFile(repository(t)+"/docs/"+page))(t)), "```"+language+"\n")
	if !found {
		t.Fatalf("%s has no %s block", page, language)
	}
	block, _, _ := strings.Cut(rest, "```")
	return block
}

// addApplication submits the form of the page "Applications" as the named administrator.
func (l *lab) addApplication(t *testing.T, by, form string) fax.ApplicationSecrets {
	t.Helper()
	page, ok := lockedOffice{lab: l}.signIn(t, by, adminPassword).post("/admin/applications/save", form)
	if !ok {
		t.Fatal(page)
	}
	return fax.ApplicationSecrets{
		Token:   regexp.MustCompile(`faxmesh-[\w-]{43}`).FindString(page),
		Webhook: html.UnescapeString(regexp.MustCompile(`whsec_[^<]+`).FindString(page)),
	}
}

// TestActivityReachesRsyslog follows the manual with a real rsyslog. The collector must get every entry although
// the file is rotated, each program is restarted, and a backup is restored.
func TestActivityReachesRsyslog(t *testing.T) {
	ground.Peer(t, "rsyslogd")
	t.Parallel()
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	north := l.initCluster(t, "north")
	token := l.addApplication(t, "admin", "name=collector&right=audit").Token
	head := must(north.login(t, "admin", adminPassword).ExportActivity(t.Context(), 0, io.Discard))(t)
	servers := l.ip + ":1," + north.clientAddr // the first is down
	env := []string{"FAXMESH_TOKEN=" + token, "FAXMESH_SERVER=" + servers, "FAXMESH_FINGERPRINT=" + activity.Fingerprint(head)}

	listener, collected := must(net.Listen("tcp", l.ip+":5514"))(t), newTranscript()
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = io.Copy(collected, conn)
			conn.Close()
		}
	}()
	logs := t.TempDir()
	local := strings.NewReplacer("/var/log/faxmesh-activity", logs, "/var/lib/faxmesh-activity", t.TempDir(),
		"collector.example.org", l.ip, `"514"`, `"5514"`, "global(", fmt.Sprintf(`global(workDirectory=%q net.enableDNS="off" `, t.TempDir()))
	config := l.file(t, "rsyslog.conf", []byte(local.Replace(manualBlock(t, "operate/activity.md", "rsyslog"))))
	command := regexp.MustCompile(`ExecStart=faxmesh (.*)`).FindStringSubmatch(local.Replace(manualBlock(t, "operate/activity.md", "ini")))[1]
	follow := func() *process { return startWith(t, l.dir, env, "faxmesh", strings.Fields(command)...) }
	ship := func() *process {
		return startCommand(t, l.dir, nil, exec.Command("rsyslogd", "-n", "-iNONE", "-f", config))
	}
	work := func(step string) {
		t.Log(step)
		admin := north.login(t, "admin", adminPassword)
		defer admin.Close()
		for i := range 20 {
			must(0, admin.SetFullName(t.Context(), "admin", fmt.Sprint(step, i)))(t)
		}
	}
	check := func() {
		admin := north.login(t, "admin", adminPassword)
		defer admin.Close()
		must(0, admin.FindActivity(t.Context(), fax.ActivityFilter{}, func(e fax.Activity) error {
			collected.await(t, 0, `"chain":"`+e.Chain, commandTimeout)
			return nil
		}))(t)
	}
	follower, shipper := follow(), ship()
	check()
	collected.await(t, 0, `"client":"127.`, commandTimeout)
	phrase := l.file(t, "phrase", []byte(backupPassphrase))
	l.mustRun(t, "faxmeshd", "backup", "--data", "north", "--passphrase-file", phrase, "early.backup")

	work("before the rotation")
	must(0, os.Rename(logs+"/activity.jsonl", logs+"/activity.jsonl.1"))(t)
	work("after the rotation")
	check()

	follower.kill()
	shipper.stop(t)
	work("while both are down")
	follower = follow()
	ship()
	check()

	north.proc.kill()
	north.run(t)
	work("after a restart of the server")
	check()
	follower.stop(t)
	if strings.Count(collected.String(), `{"seq":1,`) != 1 || strings.Contains(collected.String(), activity.Gap) {
		t.Errorf("the follower has lost its position:\n%s", collected)
	}

	north.proc.kill()
	must(0, os.RemoveAll(l.path("north")))(t)
	l.mustRun(t, "faxmeshd", "restore", "--data", "north", "--passphrase-file", phrase, "early.backup")
	north.run(t)
	work("after a restore")
	follow()
	check()
	collected.await(t, 0, "a restore or recovery has undone entries", commandTimeout)
}
