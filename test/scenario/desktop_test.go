package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/godbus/dbus/v5"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	notificationService = "org.freedesktop.Notifications"
	notificationPath    = "/org/freedesktop/Notifications"
)

// desktopSession is one user's desktop: a real session bus, a simulated notification server
// that never closes a notification, and an xdg-open that records its argument.
type desktopSession struct {
	lab     *lab
	dir     string
	env     []string
	address string // of the session bus
	bus     *dbus.Conn
	daemon  *process // the session bus

	mu     sync.Mutex
	bodies []string // the ID of a notification is its index plus one
}

func (l *lab) newDesktop(t *testing.T, user string) *desktopSession {
	t.Helper()
	d := &desktopSession{lab: l, dir: l.path(user)}
	if err := os.Mkdir(d.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(l.file(t, user+"/xdg-open", []byte("#!/bin/sh\necho \"$1\" >> \"$XDG_CONFIG_HOME/opened\"\n")), 0o700); err != nil {
		t.Fatal(err)
	}
	d.address = "unix:abstract=faxmesh-" + l.ip + "-" + user
	l.file(t, user+"/bus.conf", []byte(`<busconfig><listen>`+d.address+`</listen><policy context="default">
<allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>`))
	// The name of the home directory needs every kind of quoting in the autostart entry.
	d.env = []string{"DBUS_SESSION_BUS_ADDRESS=" + d.address, "XDG_CONFIG_HOME=" + d.dir, "PATH=" + d.dir + ":" + os.Getenv("PATH"), "FAXMESH_HOME=" + d.dir + "/a \"$b\" `c` \\ 100%f"}
	d.startBus(t)
	return d
}

// startBus starts the session bus and the notification server.
func (d *desktopSession) startBus(t *testing.T) {
	t.Helper()
	d.daemon = startCommand(t, d.dir, nil, exec.Command("dbus-daemon", "--nofork", "--print-address", "--config-file", filepath.Join(d.dir, "bus.conf")))
	d.daemon.output.await(t, 0, "guid=", readyTimeout)
	var err error
	if d.bus, err = dbus.Connect(d.address); err == nil {
		t.Cleanup(func() { d.bus.Close() })
		err = d.bus.Export(d, notificationPath, notificationService)
	}
	if err == nil {
		_, err = d.bus.RequestName(notificationService, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (d *desktopSession) GetCapabilities() ([]string, *dbus.Error) {
	return []string{"actions", "body", "body-markup"}, nil
}

func (d *desktopSession) Notify(_ string, _ uint32, _, _, body string, _ []string, _ map[string]dbus.Variant, _ int32) (uint32, *dbus.Error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.bodies = append(d.bodies, body)
	return uint32(len(d.bodies)), nil
}

func (d *desktopSession) shown() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.bodies)
}

// await waits for a notification that contains text, and returns its ID.
func (d *desktopSession) await(t *testing.T, text string) (id uint32) {
	t.Helper()
	waitUntil(t, "the desktop shows "+text, requestTimeout, func() bool {
		id = uint32(1 + slices.IndexFunc(d.shown(), func(body string) bool { return strings.Contains(body, text) }))
		return id > 0
	})
	return id
}

func (d *desktopSession) faxmesh(t *testing.T, args ...string) string {
	t.Helper()
	output, status := d.lab.runCommand(t, d.env, "faxmesh", args...)
	if status != 0 {
		t.Fatalf("faxmesh %q ended with status %d:\n%s", args, status, output)
	}
	return output
}

// awaitStatus waits until the output of faxmesh notifications status contains text.
func (d *desktopSession) awaitStatus(t *testing.T, text string) {
	t.Helper()
	waitUntil(t, "the status says "+text, requestTimeout, func() bool { return strings.Contains(d.faxmesh(t, "notifications", "status"), text) })
}

// notifiers returns the process IDs of the programs that are connected to the bus.
func (d *desktopSession) notifiers(t *testing.T) (pids []int) {
	t.Helper()
	var names []string
	if err := d.bus.BusObject().Call("org.freedesktop.DBus.ListNames", 0).Store(&names); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		var pid uint32
		if name[0] == ':' && d.bus.BusObject().Call("org.freedesktop.DBus.GetConnectionUnixProcessID", 0, name).Store(&pid) == nil && int(pid) != os.Getpid() {
			pids = append(pids, int(pid))
		}
	}
	return pids
}

// logOn runs the autostart entry as a desktop does.
func (d *desktopSession) logOn(t *testing.T) {
	t.Helper()
	entries, _ := filepath.Glob(filepath.Join(d.dir, "autostart", "*.desktop"))
	if len(entries) != 1 {
		t.Fatalf("the autostart entries are %q", entries)
	}
	cmd := exec.Command("gio", "launch", entries[0])
	cmd.Env = append(append(os.Environ(), d.env...), "FAXMESH_HOME=")
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
}

func requireDesktopPrograms(t *testing.T) {
	t.Helper()
	ground.Peer(t, "dbus-daemon", "gio")
}

func TestWatchSurvivesBusRestart(t *testing.T) {
	t.Parallel()
	requireDesktopPrograms(t)
	l := newLab(t)
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	message := func(text string) {
		t.Helper()
		if _, err := admin.Tell(t.Context(), []string{"admin"}, false, text); err != nil {
			t.Fatal(err)
		}
	}
	d := l.newDesktop(t, "admin-desktop")
	d.faxmesh(t, "login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	watch := startWith(t, l.dir, d.env, "faxmesh", "watch", "--desktop")
	message("before the restart")
	d.await(t, "before the restart")
	d.daemon.kill()
	message("without a bus")
	watch.output.await(t, 0, "desktop notifications are unavailable", requestTimeout)
	d.startBus(t)
	message("after the restart")
	d.await(t, "after the restart")
}

// Two users of one machine enable notifications, and each gets their own.
func TestNotificationsAtLogon(t *testing.T) {
	t.Parallel()
	requireDesktopPrograms(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	north := l.initCluster(t, "north")
	admin := north.login(t, "admin", adminPassword)
	message := func(account, text string) {
		t.Helper()
		if _, err := admin.Tell(t.Context(), []string{account}, false, text); err != nil {
			t.Fatal(err)
		}
	}
	clerk, other := l.newDesktop(t, "clerk"), l.newDesktop(t, "other")
	for account, d := range map[string]*desktopSession{"clerk": clerk, "other": other} {
		if err := admin.AddAccount(t.Context(), account, adminPassword, fax.Individual); err != nil {
			t.Fatal(err)
		}
		d.faxmesh(t, "login", account+"@"+north.clientAddr, "--password-file", "admin.pw")
		d.faxmesh(t, "notifications", "enable")
		message(account, "<b>for "+account)
		d.await(t, "&lt;b&gt;for "+account)
	}

	t.Log("a click on an earlier notification opens its fax")
	id := strings.Fields(clerk.faxmesh(t, "send", "0302", l.file(t, "letter.txt", []byte("hello\n")), "--at", "+2d"))[1]
	clerk.faxmesh(t, "cancel", id)
	cancelled := clerk.await(t, "is cancelled")
	if output := clerk.faxmesh(t, "logout"); !strings.Contains(output, "notifications for clerk continue") {
		t.Errorf("logout: %s", output)
	}
	clerk.faxmesh(t, "--home", "unrelated", "notifications", "disable") // leaves the entry for logOn
	message("clerk", "after logout")
	clerk.await(t, "after logout")
	if err := clerk.bus.Emit(notificationPath, notificationService+".ActionInvoked", cancelled, "default"); err != nil {
		t.Fatal(err)
	}
	want := "http://" + l.ip + ":7480/fax/" + id + "\n"
	waitUntil(t, "the browser opens "+want, requestTimeout, func() bool {
		opened, _ := os.ReadFile(filepath.Join(clerk.dir, "opened"))
		return string(opened) == want
	})
	if mine, theirs := clerk.shown(), other.shown(); len(mine) != 3 || len(theirs) != 1 {
		t.Errorf("the desktops show %q and %q", mine, theirs)
	}

	t.Log("a second log-on replaces the notifier")
	first := clerk.notifiers(t)
	clerk.logOn(t)
	var second []int
	waitUntil(t, "only a new notifier runs", requestTimeout, func() bool {
		second = clerk.notifiers(t)
		return len(second) == 1 && !slices.Equal(first, second)
	})

	t.Log("events missed while the machine was off are shown at the next log-on")
	if p, err := os.FindProcess(second[0]); err != nil || p.Kill() != nil {
		t.Fatalf("cannot kill the notifier %d", second[0])
	}
	waitUntil(t, "the notifier is gone", requestTimeout, func() bool { return len(clerk.notifiers(t)) == 0 })
	clerk.awaitStatus(t, "not running")
	for i := range 5 {
		message("clerk", fmt.Sprint("missed ", i))
	}
	clerk.logOn(t)
	clerk.await(t, "while you were away: 5 message")
	if status := clerk.faxmesh(t, "notifications", "status"); !strings.Contains(status, "connected to node north") || strings.Contains(status, "not running") {
		t.Errorf("status: %s", status)
	}

	t.Log("a revoked token is reported on the desktop")
	tokens, err := admin.APITokens(t.Context(), "clerk")
	if err != nil || len(tokens) != 1 {
		t.Fatalf("tokens: %v, %v", tokens, err)
	}
	if err := admin.DropAPIToken(t.Context(), "clerk", tokens[0].Name); err != nil {
		t.Fatal(err)
	}
	clerk.await(t, "fax notifications have stopped")

	t.Log("enable outside the desktop leaves the desktop's notifier running")
	if output, _ := l.runCommand(t, append(slices.Clone(other.env), "DBUS_SESSION_BUS_ADDRESS=unix:path=none"), "faxmesh", "notifications", "enable"); !strings.Contains(output, "not started from here") {
		t.Errorf("enable: %s", output)
	}
	message("other", "enabled remotely")
	other.await(t, "enabled remotely")

	t.Log("disable leaves nothing behind, even after enable was repeated")
	other.faxmesh(t, "notifications", "enable")
	message("other", "enabled again")
	other.await(t, "enabled again")
	other.faxmesh(t, "notifications", "disable")
	waitUntil(t, "no notifier runs", requestTimeout, func() bool { return len(other.notifiers(t))+len(clerk.notifiers(t)) == 0 })
	entries, _ := os.ReadDir(filepath.Join(other.dir, "autostart"))
	if tokens, err := admin.APITokens(t.Context(), "other"); err != nil || len(tokens)+len(entries) != 0 {
		t.Errorf("tokens %v and autostart entries %v remain: %v", tokens, entries, err)
	}

	t.Log("the notifier ends with the desktop session")
	other.faxmesh(t, "notifications", "enable")
	message("other", "before log-off")
	other.await(t, "before log-off")
	other.daemon.kill()
	other.awaitStatus(t, "the desktop session has ended")
}
