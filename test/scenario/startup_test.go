//go:build linux

package scenario

import (
	"bytes"
	"context"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPortsInUse checks that a program whose port is taken exits at once, names the port
// and its setting, and does not disturb the port's owner.
func TestPortsInUse(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	exchange := l.exchange(t, lineSpeed)
	north.startBystander(t)
	taken := func(env, addr string) []string {
		_, port, _ := net.SplitHostPort(addr)
		return []string{env + "=" + port}
	}
	south := l.newNode("south", 1)
	l.mustRun(t, "faxmeshd", append(append([]string{"join", "--token-file", "token"}, south.flags(nil)...), north.clusterAddr)...)
	run := []string{"run", "--data", "south"}
	l.mustFail(t, taken("NCFX_NETWORK_SERVERTCPPORT", north.clientAddr), 1,
		[]string{"tcp port " + north.clientAddr + " is in use by another program", "[NETWORK] SERVERTCPPORT"}, "faxmeshd", run...)
	l.mustFail(t, taken("NCFX_NETWORK_SERVERUDPPORT", north.clusterAddr), 1,
		[]string{"tcp port " + north.clusterAddr + " is in use by another program", "[NETWORK] SERVERUDPPORT"}, "faxmeshd", run...)
	udp, err := net.ListenPacket("udp", south.clusterAddr)
	if err != nil {
		t.Fatal(err)
	}
	l.mustFail(t, nil, 1, []string{"udp port " + south.clusterAddr + " is in use by another program", "[NETWORK] SERVERUDPPORT"}, "faxmeshd", run...)
	_ = udp.Close()
	l.mustFail(t, nil, 1, []string{"tcp port " + l.ip + ":7499 is in use by another program", "--listen"},
		"faxmeshd", "exchange", "--listen", l.ip+":7499")
	l.mustFail(t, nil, 1, []string{"tcp port " + north.clientAddr + " is in use by another program", "[NETWORK] SERVERTCPPORT"},
		"faxmeshd", "init", "--data", "other", "--name", "other", "--listen", l.ip+":7990", "--client-listen", north.clientAddr)
	l.expectAbsent(t, "other")

	south.run(t) // the failed starts did no damage
	south.proc.stop(t)
	exchange.stop(t)
}

// expectAbsent checks that a failed command did not create name.
func (l *lab) expectAbsent(t *testing.T, name string) {
	t.Helper()
	if entries, err := os.ReadDir(l.path(name)); err == nil && len(entries) > 0 {
		t.Errorf("%s was made, with %d entries", name, len(entries))
	}
}

// TestWrongDirectories checks that a data directory is bound to one process, one node name
// and one cluster.
func TestWrongDirectories(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	north.startBystander(t)
	pid := strconv.Itoa(north.proc.cmd.Process.Pid)
	l.mustFail(t, nil, 1, []string{"the directory north is in use by a running faxmeshd (process " + pid + "); stop it first"}, "faxmeshd", "run", "--data", "north")
	l.mustFail(t, nil, 1, []string{"north already contains a node"}, "faxmeshd", append([]string{"init"}, l.newNode("north", 3).flags(nil)...)...)
	l.mustFail(t, nil, 1, []string{"nowhere"}, "faxmeshd", "run", "--data", "nowhere")
	l.expectAbsent(t, "nowhere")
	if err := os.MkdirAll(l.path("bare/DATA"), 0o700); err != nil {
		t.Fatal(err)
	}
	l.file(t, "bare/DATA/NCFXSERVER.DAT", []byte("[NODE]\nNAME=bare\n[NETWORK]\nSERVERTCPADDRESS="+l.ip+"\nSERVERUDPADDRESS="+l.ip+"\nSERVERTCPPORT=7988\nSERVERUDPPORT=7987\n"))
	l.mustFail(t, nil, 1, []string{"belongs to no cluster yet; create one with faxmeshd init, or join one with faxmeshd join"}, "faxmeshd", "run", "--data", "bare")
	l.file(t, "bare/DATA/NCFXSERVER.DAT", []byte("[NODE]\nNAME=bare\n[NETWORK]\nSERVERTCPPORT=many\n"))
	l.mustFail(t, nil, 1, []string{"NCFXSERVER.DAT:4", "SERVERTCPPORT"}, "faxmeshd", "run", "--data", "bare")
}

// TestAnotherClustersDirectory starts a node of another cluster with the name and addresses
// of one of ours. Nodes and clients must reject it, and the real node must be able to
// return.
func TestAnotherClustersDirectory(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	ours := newLab(t)
	north := ours.initCluster(t, "north")
	south := ours.join(t, north, "south", 1)
	south.proc.stop(t)
	mark := north.proc.output.mark()

	theirs := &lab{dir: t.TempDir(), ip: ours.ip}
	foreign := theirs.newNode("south", 1) // same name and addresses as our node
	password := theirs.file(t, "admin.pw", []byte(adminPassword+"\n"))
	theirs.mustRun(t, "faxmeshd", append([]string{"init", "--password-file", password, "--token-file", "token"}, foreign.flags(nil)...)...)

	// With our settings, which specify a different node name.
	theirs.mustFail(t, []string{"NCFX_NODE_NAME=north"}, 1, []string{`south is the directory of node "south" of cluster`, `not of "north"`},
		"faxmeshd", "run", "--data", "south")

	north.startBystander(t)
	admin := north.login(t, "admin", adminPassword)
	foreign.run(t)
	// The reason is logged whichever side dials first, but is rate-limited, and the foreign
	// node has already connected briefly.
	north.proc.output.awaitMatch(t, mark, regexp.MustCompile(`cluster connection rejected.*certificate|is node \\"south\\" of cluster`), readyTimeout)
	alive := func() bool {
		ctx, cancel := requestContext(t)
		defer cancel()
		nodes, err := admin.Cluster(ctx)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes {
			if n.Node.Name == "south" {
				return n.Alive
			}
		}
		t.Fatalf("south is no member any more: %+v", nodes)
		return false
	}
	if alive() {
		t.Error("the stranger passes for south")
	}

	// A client that has pinned our cluster rejects theirs.
	ours.mustRun(t, "faxmesh", "login", "admin@"+north.clientAddr, "--password-file", ours.path("admin.pw"))
	ours.mustFail(t, nil, 1, []string{"fingerprint"}, "faxmesh", "login", "admin@"+south.clientAddr, "--password-file", ours.path("admin.pw"), "--fingerprint", admin.Fingerprint())
	err := resumePinned(t, south.clientAddr, admin)
	if err == nil || !strings.Contains(err.Error(), "fingerprint") {
		t.Errorf("our session at their node: %v", err)
	}

	foreign.proc.stop(t)
	south.run(t)
	waitUntil(t, "our south is back", readyTimeout, alive)
	ctx, cancel := requestContext(t)
	defer cancel()
	job, err := admin.Submit(ctx, fax.Order{Number: "0999", Title: "after all", NotBefore: fax.At(time.Now().Add(time.Hour))}, bytes.NewReader([]byte("a\n")), 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	at := south.login(t, "admin", adminPassword)
	waitUntil(t, "south has heard of the new fax", readyTimeout, func() bool {
		got, err := at.Job(ctx, job.ID)
		if err != nil && fax.KindOf(err) != fax.NotFound {
			t.Fatal(err)
		}
		return got.ID == job.ID
	})
}

// resumePinned resumes c's session at addr, with c's cluster pinned.
func resumePinned(t *testing.T, addr string, c *clientlib.Client) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
	defer cancel()
	other, err := clientlib.Dial(ctx, []string{addr}, clientlib.Options{Fingerprint: c.Fingerprint()})
	if err != nil {
		return err
	}
	defer other.Close()
	_, err = other.Resume(ctx, c.Session().Token)
	return err
}

// TestBadJoins checks that used, mistyped, unknown and foreign tokens and a duplicate node
// name each give a distinct error and have no side effects.
func TestBadJoins(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	north := l.initCluster(t, "north")
	north.startBystander(t)
	admin := north.login(t, "admin", adminPassword)
	ctx, cancel := requestContext(t)
	defer cancel()
	once, err := admin.NewToken(ctx, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	other, err := admin.NewToken(ctx, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := &lab{dir: t.TempDir(), ip: l.ip}
	foreign := elsewhere.foreignToken(t)
	middle := len(once) / 2
	mistyped := once[:middle] + string('a'+(once[middle]-'a'+1)%20) + once[middle+1:]
	join := func(name, token, at string) []string {
		n := l.newNode("south", 1)
		return []string{"join", "--token", token, "--data", "south", "--name", name, "--listen", n.clusterAddr, "--client-listen", n.clientAddr, at}
	}
	for _, c := range []struct {
		name, token, at, words string
	}{
		{"south", "", north.clusterAddr, "a join token is required: use --token or --token-file"},
		{"south", "hello", north.clusterAddr, "not a join token"},
		{"south", once[:len(once)-1], north.clusterAddr, "not a join token"},
		{"south", mistyped, north.clusterAddr, "the join token is mistyped (checksum mismatch); copy the whole token"},
		{"south", foreign, north.clusterAddr, "CA does not match the join token"},
		{"north", other, north.clusterAddr, `the name "north" belongs to another node; choose another name`},
		{"so/uth", once, north.clusterAddr, "which names may not have"},
		{"south", once, north.clientAddr, "is not a faxmesh cluster port; the default cluster port is 7487"},
		{"south", once, l.ip + ":9", "connection refused"},
	} {
		status := 1
		if c.token == "" || c.name == "so/uth" {
			status = 2 // usage error
		}
		l.mustFail(t, nil, status, []string{c.words}, "faxmeshd", join(c.name, c.token, c.at)...)
		if _, err := os.Stat(l.path("south/DATA/NCFXSERVER.DAT")); err == nil {
			t.Errorf("%s: the directory is a node's", c.words)
		}
	}
	l.mustRun(t, "faxmeshd", join("south", once, north.clusterAddr)...)
	l.mustFail(t, nil, 1, []string{"the join token is used up; create another"}, "faxmeshd",
		append(append([]string{"join", "--token", once}, l.newNode("west", 2).flags(nil)...), north.clusterAddr)...)
	nodes, err := admin.Cluster(ctx)
	if err != nil || len(nodes) != 2 {
		t.Errorf("after all that the cluster has %d nodes, %v", len(nodes), err)
	}
}

// foreignToken returns a join token of another cluster, which is not running.
func (l *lab) foreignToken(t *testing.T) string {
	t.Helper()
	password := l.file(t, "admin.pw", []byte(adminPassword+"\n"))
	l.mustRun(t, "faxmeshd", append([]string{"init", "--password-file", password, "--token-file", "token"}, l.newNode("north", 9).flags(nil)...)...)
	token, err := os.ReadFile(l.path("token"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(token))
}
