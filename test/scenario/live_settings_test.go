//go:build linux

package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// administer logs in at n. It returns a function that runs faxmesh admin, and checks the exit
// status and a part of the output.
func (l *lab) administer(t *testing.T, n *node) func(status int, want, args string) {
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", "admin.pw", "--fingerprint", l.fingerprint(t, n))
	return func(status int, want, args string) {
		t.Helper()
		l.mustFail(t, nil, status, []string{want}, "faxmesh", strings.Fields("admin "+args)...)
	}
}

func TestLiveLocationAndBackup(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	admin := l.administer(t, north)
	admin(1, "has no passphrase", "test backup")
	admin(0, "", "blocked add +49405550777")
	l.mustFail(t, nil, 1, []string{"[TELEPHONE] COUNTRY"}, "faxmesh", "send", "040 5550777", l.file(t, "letter.txt", []byte("A letter")))

	// A change in the cluster does not apply a file that is being edited.
	file := l.path("north/DATA/NCFXSERVER.DAT")
	l.file(t, "north/DATA/NCFXSERVER.DAT", bytes.Replace(must(os.ReadFile(file))(t), []byte("\n[TELEPHONE]\n"), []byte("\n[TELEPHONE]\nAREA=89\n"), 1))
	l.file(t, "phrase", []byte("several words that nobody guesses\n"))
	admin(0, "", "setting set TELEPHONE.COUNTRY=DE TELEPHONE.AREA=40 --from-file BACKUP.PASSPHRASE=phrase")
	admin(1, "+49405550777 is on the list", "test location 5550777")
	l.mustFail(t, nil, 0, []string{"applied: [TELEPHONE] AREA\n"}, "faxmeshd", "reload", "--data", "north")
	admin(0, "means +49895550777", "test location 5550777")

	l.join(t, north, "south", 1)
	admin(0, "means +49405550102", "test location 5550102 --node south")
	admin(0, "and verified it", "test backup --node south")
	backups := must(filepath.Glob(l.path("south/backups/*/*.backup")))(t)
	if len(backups) == 0 {
		t.Fatal("the default folder has no backup")
	}
	l.mustRun(t, "faxmeshd", "restore", "--check", "--passphrase-file", "phrase", backups[0])
}

// Two nodes get trunks that point at each other. Both trunks are changed during a call.
func TestLiveTrunks(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestChangedTrunkFinishesItsCall in package node")
	l := newLab(t)
	l.env = []string{"NCFX_LINE1_SIPADDRESS=" + l.ip, "NCFX_LINE1_SIPPORT=5160"}
	north := l.initCluster(t, "north")
	l.env[1] = "NCFX_LINE1_SIPPORT=5260"
	south := l.join(t, north, "south", 1)
	admin := l.administer(t, north)
	admin(0, "", "setting set --node south LINE1.USE=RECEIVE LINE1.SERVER="+l.ip+":5160")
	admin(0, "", "setting set --node north LINE1.NUMBER=0301 LINE1.SERVER="+l.ip+":5260")
	admin(0, ":5260", "test trunk")
	l.mustFail(t, nil, 0, []string{"responds"}, "faxmeshd", "lines", "test", "line1", "--data", "south")

	l.mustRun(t, "faxmesh", "send", "0402", l.file(t, "letter.txt", []byte("A letter")))
	south.proc.output.await(t, 0, "ringing", readyTimeout)
	admin(0, "", "setting set --node south LINE1.CHANNELS=3")
	admin(0, "", "setting reset --node north LINE1")
	for _, n := range []*node{north, south} {
		n.proc.output.await(t, 0, "closed a SIP trunk", readyTimeout)
	}
	north.proc.output.await(t, 0, "confirmed=1", readyTimeout)
	admin(1, "node north has no SIP trunk", "test trunk")
}

func TestLiveDirectory(t *testing.T) {
	t.Parallel()
	server, l := directorytest.Start(t, directorytest.People(3)), newLab(t)
	north := l.initCluster(t, "north")
	admin := l.administer(t, north)
	l.file(t, "directory.pw", []byte(directorytest.Password))
	admin(0, "", "setting set DIRECTORY.SIGNON="+server.Plain+"/ou=people,o=court DIRECTORY.ACCOUNT="+directorytest.Reader+
		" DIRECTORY.PASSWORD=mistyped --from-file DIRECTORY.AUTHORITYPEM="+server.Authority)
	admin(1, "PASSWORD", "test directory")
	admin(0, "", "setting set --from-file DIRECTORY.PASSWORD=directory.pw")
	admin(0, "logs in to account p1", "test directory p1 --password-file directory.pw")
	north.awaitSignOn(t, "p1")
	admin(0, "", "setting reset DIRECTORY")
	admin(1, "SIGNON", "test directory")
	if _, err := north.trySignOn(t.Context(), "p2", directorytest.Password); err == nil {
		t.Error("the removed directory still admits people")
	}
}

func TestLiveOpenIDConnect(t *testing.T) {
	t.Parallel()
	ground.Peer(t, "node")
	l := newLab(t)
	admin := l.administer(t, l.initCluster(t, "north"))
	l.startProvider(t, "http://"+l.ip+"/sign-on/callback")
	_, issuer, _ := strings.Cut(l.env[0], "=")
	admin(1, "no identity provider", "test oidc")
	admin(0, "", "setting set OIDC.ISSUER="+issuer+" OIDC.CLIENTID=faxmesh OIDC.REQUIRE=everybody OIDC.SECRET=mistyped --from-file OIDC.AUTHORITYPEM=provider.pem")
	admin(1, "token request", "test oidc")
	admin(0, "", "setting set --from-file OIDC.SECRET=oidc.secret")
	admin(0, "did not reject the client", "test oidc")
}
