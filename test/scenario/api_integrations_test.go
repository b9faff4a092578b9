//go:build linux

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestManualIntegrations runs the sender and the receiver of docs/reference/api.md. Their author leaves, the
// receiver is down, one fax's events always fail, the leader is killed, and a colleague resends a failed fax.
func TestManualIntegrations(t *testing.T) {
	ground.Peer(t, "curl", "jq", "python3")
	t.Parallel()
	l, ctx := newLab(t), t.Context()
	l.exchange(t, lineSpeed)
	leader := l.initCluster(t, "north")
	l.join(t, leader, "east", 1)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	south := l.join(t, leader, "south", 2, ownNumber, "0202")
	admin := south.login(t, "admin", adminPassword)
	for name, rights := range map[string]fax.Rights{"author": fax.Administrator, "doctor": fax.Individual, "nurse": fax.Individual} {
		must(0, admin.AddAccount(ctx, name, adminPassword, rights))(t)
	}
	surgery := fax.DepartmentEdit{Members: []string{"doctor", "nurse"}, Lines: []string{"south/line1", "south/line2"}}
	must(0, admin.AddDepartment(ctx, "surgery", surgery))(t)
	secrets := l.addApplication(t, "author", "name=records&sends-for=surgery&department=surgery&webhook=http://"+l.ip+":8000/")
	must(0, admin.DropAccount(ctx, "author"))(t)
	records := apiNode{t, "http://" + l.ip + ":7480/api/v1", secrets.Token}
	env := []string{"FAXMESH_TOKEN=" + secrets.Token, "SECRET=" + secrets.Webhook, "API=" + records.base}
	run := func(program, script string) (string, error) {
		cmd := exec.CommandContext(ctx, program, "-c", script)
		cmd.Dir, cmd.Env = l.dir, append(os.Environ(), env...)
		output, err := cmd.Output()
		return strings.TrimSpace(string(output)), err
	}
	l.file(t, "letter.pdf", []byte("Dear colleagues,\n"))
	send := func(letter, to string) string {
		return must(run("bash", strings.NewReplacer("4711", letter, "0401", to).Replace(manualBlock(t, "reference/api.md", "bash"))))(t)
	}
	awaitRows := func(table string, want ...string) {
		t.Helper()
		slices.Sort(want)
		waitUntil(t, fmt.Sprint("the records system has ", want), 2*time.Minute, func() bool {
			const query = `import sqlite3; print(*sorted(r[0] for r in sqlite3.connect("records.db").execute(%q)))`
			got, _ := run("python3", fmt.Sprintf(query, "select "+table)) // the table may not exist yet
			return got == strings.Join(want, " ")
		})
	}
	const nobody, results = "0999 -F tries=1", "id || '=' || result from sent"

	poisoned := send("1", nobody)
	records.await("/faxes/"+poisoned, `"state":"failed"`)
	failed, early := send("2", nobody), send("3", ownNumber)
	faulty := strings.NewReplacer("127.0.0.1", l.ip,
		"def store(kind, data):", fmt.Sprintf("def store(kind, data):\n    assert data['fax'] != %q", poisoned),
		"http.server.HTTPServer", "__import__('socketserver').TCPServer") // HTTPServer looks up the name of its address
	startCommand(t, l.dir, env, exec.Command("python3", "-c", faulty.Replace(manualBlock(t, "reference/api.md", "python"))))
	awaitRows(results, failed+"=failed", early+"=sent")

	waitUntil(t, "north leads three voters", commandTimeout, func() bool {
		unready := func(n fax.NodeStatus) bool { return !n.Voter || n.Leader != (n.Node.Name == "north") }
		return !slices.ContainsFunc(must(admin.Cluster(ctx))(t), unready)
	})
	leader.proc.kill()
	late := send("4", ownNumber)
	if again := send("3", ownNumber); again != early {
		t.Errorf("a retry has made the fax %s beside %s", again, early)
	}
	records.await("/faxes/"+late, `"state":"sent"`)
	must(south.login(t, "nurse", adminPassword).Resend(ctx, failed, fax.Order{Number: ownNumber}))(t)
	awaitRows(results, failed+"=sent", early+"=sent", late+"=sent")
	awaitRows("cast(substr(pdf, 1, 4) as text) from received", "%PDF", "%PDF", "%PDF")
}
