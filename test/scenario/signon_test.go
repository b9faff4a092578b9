//go:build linux

package scenario

import (
	"context"
	"fmt"
	"os/user"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// signOnLimit is the time within which a change in the directory must take effect.
const signOnLimit = 5 * time.Minute

// trySignOn logs in at the node and returns the name of the account.
func (n *node) trySignOn(ctx context.Context, name, password string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := clientlib.Dial(ctx, []string{n.clientAddr}, trustAny())
	if err != nil {
		return "", err
	}
	defer c.Close()
	s, err := c.Login(ctx, name, password)
	return s.Account, err
}

// awaitSignOn retries a directory login until it succeeds, and returns the name of the account.
func (n *node) awaitSignOn(t *testing.T, name string) (account string) {
	t.Helper()
	waitUntil(t, name+" can log in at "+n.name, signOnLimit, func() bool {
		var err error
		if account, err = n.trySignOn(t.Context(), name, directorytest.Password); fax.KindOf(err) == fax.BadLogin {
			t.Fatalf("%s at %s: %v", name, n.name, err)
		}
		return err == nil
	})
	return account
}

// TestDirectorySignOn runs three nodes against OpenLDAP with its default limits. North and south
// have directory settings; west forwards logins to them.
func TestDirectorySignOn(t *testing.T) {
	ground.Long(t, "clientlib/directory and node/internal/signon test against OpenLDAP")
	t.Parallel()
	const people = 2000
	dn := directorytest.DN
	server := directorytest.Start(t, directorytest.People(people), directorytest.Person("impostor", "admin"),
		directorytest.Group("night shift", dn("person 1")), directorytest.Group("Ward 3", "cn=night shift,o=court"))
	l := newLab(t)
	password := l.file(t, "directory.pw", []byte(directorytest.Password+"\n"))
	l.env = []string{"NCFX_DIRECTORY_SIGNON=" + server.Plain + "/ou=people,o=court", "NCFX_DIRECTORY_ACCOUNT=" + directorytest.Reader,
		"NCFX_DIRECTORY_PASSWORD=" + password, "NCFX_DIRECTORY_AUTHORITY=" + server.Authority, "NCFX_DIRECTORY_SYNCSECONDS=3", "NCFX_DIRECTORY_CREATEALL=0"}
	north := l.initCluster(t, "north")
	south := l.join(t, north, "south", 1)
	directoryEnv := l.env
	l.env = nil
	west := l.join(t, north, "west", 2)
	awaitLeader(t, []*node{north, south, west})
	admin := func(args ...string) string { return l.mustRun(t, "faxmesh", append([]string{"admin"}, args...)...) }
	l.mustRun(t, "faxmesh", "login", "admin@"+west.clientAddr, "--password-file", "admin.pw", "--fingerprint", l.fingerprint(t, west))
	admin("department", "add", "wards")
	admin("setting", "set", "sign-on-departments", "Ward 3 = wards")
	admin("setting", "set", "sign-on-offline", "1d")

	// North dies while it creates accounts. Every person gets exactly one account all the same.
	north.awaitSignOn(t, "p0")
	var logins sync.WaitGroup
	first := make(chan error, 20)
	for i := range cap(first) {
		logins.Go(func() {
			_, err := north.trySignOn(t.Context(), fmt.Sprint("p", 100+i), directorytest.Password)
			first <- err
		})
	}
	<-first
	north.proc.kill()
	logins.Wait()
	for i := range cap(first) {
		if name := fmt.Sprint("p", 100+i); west.awaitSignOn(t, name) != name {
			t.Errorf("%s got a second account", name)
		}
	}

	north.run(t, append(directoryEnv, "NCFX_DIRECTORY_CREATEALL=1")...)
	chief := west.login(t, "admin", adminPassword)
	count := func() (enabled, all int) {
		accounts := must(chief.Accounts(t.Context()))(t)
		for _, a := range accounts {
			if a.From(fax.SourceDirectory) && !a.Disabled() {
				enabled++
			}
		}
		return enabled, len(accounts)
	}
	waitUntil(t, "everybody has an account", signOnLimit, func() bool {
		time.Sleep(time.Second) // poll slowly, because the list is long
		enabled, all := count()
		return enabled == people && all == people+1
	})
	for name, password := range map[string]string{"admin": directorytest.Password, "p2": "", "p3": "wrong", "nobody": directorytest.Password} {
		if _, err := west.trySignOn(t.Context(), name, password); fax.KindOf(err) != fax.BadLogin {
			t.Errorf("%s with the password %q: %v", name, password, err)
		}
	}
	for name, want := range map[string]string{"p1": "departments: wards; rights: send", "admin": "is a local account", "nobody": "has no person"} {
		if got, _ := l.runCommand(t, nil, "faxmeshd", "directory", "test", "--data", "south", name, "--password-file", password); !strings.Contains(got, want) {
			t.Errorf("the test of %s does not say %q:\n%s", name, want, got)
		}
	}
	checkSystemLogin(t, l, server, west)
	checkLink(t, l, west)
	checkUnknownGroup(t, l, chief)

	// South takes over the synchronization, and a leaver's session ends.
	leaver, stayer := west.login(t, "p5", directorytest.Password), west.login(t, "p6", directorytest.Password)
	north.proc.kill()
	server.Disable(dn("person 5"))
	waitUntil(t, "the leaver's session has ended", signOnLimit, func() bool {
		_, err := leaver.Cluster(t.Context())
		return fax.KindOf(err) == fax.BadLogin
	})

	server.Stop()
	south.proc.output.await(t, south.proc.output.mark(), "cannot synchronize accounts", signOnLimit)
	must(stayer.Cluster(t.Context()))(t)
	west.awaitSignOn(t, "p6")
	for _, name := range []string{"p5", "p7"} {
		_, err := west.trySignOn(t.Context(), name, directorytest.Password)
		expectError(t, name+" during an outage", err, fax.Unavailable, "directory is unreachable")
	}
	if enabled, _ := count(); enabled != people-1 {
		t.Errorf("%d accounts are enabled during an outage", enabled)
	}
}

// fingerprint returns the fingerprint of the node's cluster.
func (l *lab) fingerprint(t *testing.T, n *node) (fingerprint string) {
	t.Helper()
	c := must(clientlib.Dial(t.Context(), []string{n.clientAddr}, clientlib.Options{Program: "scenario", OnFirstUse: func(f string) error { fingerprint = f; return nil }}))(t)
	c.Close()
	return fingerprint
}

// checkUnknownGroup mistypes a mapped group, and corrects it. The administrator must be logged in.
func checkUnknownGroup(t *testing.T, l *lab, admin *clientlib.Client) {
	t.Helper()
	raised := func() bool {
		return slices.ContainsFunc(must(admin.Alarms(t.Context()))(t), func(a fax.Alarm) bool {
			return a.Ended == 0 && strings.Contains(a.Text, `no group "Wrad 4"`)
		})
	}
	l.mustRun(t, "faxmesh", "admin", "setting", "set", "sign-on-departments", "Ward 3 = wards; Wrad 4 = wards")
	waitUntil(t, "an alarm names the unknown group", signOnLimit, raised)
	l.mustRun(t, "faxmesh", "admin", "setting", "set", "sign-on-departments", "Ward 3 = wards")
	waitUntil(t, "the alarm has ended", signOnLimit, func() bool { return !raised() })
}

// checkLink gives person 8 a local account that has a fax. The administrator must be logged in.
func checkLink(t *testing.T, l *lab, n *node) {
	t.Helper()
	as := func(args ...string) string {
		return l.mustRun(t, "faxmesh", append([]string{"--home", "records"}, args...)...)
	}
	l.mustRun(t, "faxmesh", "admin", "account", "add", "records", "--password-file", "admin.pw")
	as("login", "records@"+n.clientAddr, "--password-file", "admin.pw", "--fingerprint", l.fingerprint(t, n))
	as("send", "0305550", l.file(t, "letter.txt", []byte("a letter\n")))
	link := []string{"admin", "account", "link", "records=p8", "--yes"}
	if got, status := l.runCommand(t, nil, "faxmesh", link...); status == 0 || !strings.Contains(got, "--replace") {
		t.Errorf("linking a person who has an account: %s", got)
	}
	l.mustRun(t, "faxmesh", append(link, "--replace")...)
	as("login", "p8@example.org@"+n.clientAddr, "--password-file", "directory.pw")
	if got := as("status"); !strings.Contains(got, "0305550") {
		t.Errorf("the linked account lacks its fax: %s", got)
	}
}

// checkSystemLogin gives a person the name of the operating-system user, and logs in with
// USEWINDOWSLOGINNAME and SAVEWINDOWSPW.
func checkSystemLogin(t *testing.T, l *lab, server *directorytest.Server, n *node) {
	t.Helper()
	server.Set(directorytest.DN("person 4"), "uid", must(user.Current())(t).Username)
	env := []string{"FAXMESH_HOME=" + l.path("clerk"), "NCFX_SYSTEM_USEWINDOWSLOGINNAME=1", "NCFX_SYSTEM_SAVEWINDOWSPW=1", "PATH="} // no keyring
	login := []string{"login", n.clientAddr, "--fingerprint", l.fingerprint(t, n)}
	for _, args := range [][]string{append(login, "--password-file", "directory.pw"), login} {
		if got, status := l.runCommand(t, env, "faxmesh", args...); status != 0 || !strings.Contains(got, "logged in as p4 ") {
			t.Errorf("%q: %s", args, got)
		}
	}
}
