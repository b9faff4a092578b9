//go:build linux

package scenario

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/test/ground"
)

// network is a set of hosts in network namespaces, connected by the kernel's routing and
// firewall.
type network struct {
	l    *lab
	name string // prefix of the namespace names
}

// newNetwork needs root and network namespaces; see ground.Peer.
func newNetwork(t *testing.T) *network {
	t.Helper()
	ground.Peer(t)
	ground.DependOnSource(t)
	s := &network{l: &lab{dir: t.TempDir(), ip: "10.78.0.1"}, name: fmt.Sprintf("fm%d", os.Getpid()%100_000)}
	trial := s.name + "-try"
	out, err := exec.Command("sh", "-c", fmt.Sprintf("ip netns add %s && ip netns exec %s nft add table inet filter; e=$?; ip netns del %s; exit $e", trial, trial, trial)).CombinedOutput()
	if err == nil {
		return s
	}
	why := fmt.Sprintf("clients behind real routers and firewalls are not tested: that needs root, iproute2, nftables and network namespaces (%v: %s)", err, bytes.TrimSpace(out))
	t.Fatal(why)
	return nil
}

func (s *network) namespace(host string) string { return s.name + "-" + host }

// host creates a host with one interface, attached to another host's bridge.
func (s *network) host(t *testing.T, name, into, addr, gateway string) {
	t.Helper()
	s.sh(t, "ip netns add "+s.namespace(name))
	t.Cleanup(func() { _ = exec.Command("ip", "netns", "del", s.namespace(name)).Run() })
	s.sh(t, "ip -n "+s.namespace(name)+" link set lo up")
	s.sh(t, "ip -n "+s.namespace(name)+" link add br0 type bridge")
	s.sh(t, "ip -n "+s.namespace(name)+" link set br0 up")
	if into != "" {
		s.plug(t, name, into, addr)
	}
	if gateway != "" {
		s.sh(t, "ip -n "+s.namespace(name)+" route add default via "+gateway)
	}
}

func (s *network) plug(t *testing.T, name, into, addr string) {
	t.Helper()
	s.sh(t, fmt.Sprintf("ip link add p-%s netns %s type veth peer name eth0 netns %s", name, s.namespace(into), s.namespace(name)))
	s.sh(t, fmt.Sprintf("ip -n %s link set p-%s master br0 up", s.namespace(into), name))
	s.sh(t, fmt.Sprintf("ip -n %s addr add %s/24 dev eth0", s.namespace(name), addr))
	s.sh(t, fmt.Sprintf("ip -n %s link set eth0 up", s.namespace(name)))
}

// sh runs a command line of system tools; the method on does so on a given host.
func (s *network) sh(t *testing.T, line string) {
	t.Helper()
	if out, err := exec.Command("sh", "-c", line).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
}

func (s *network) on(t *testing.T, host, line string) {
	t.Helper()
	s.sh(t, "ip netns exec "+s.namespace(host)+" "+line)
}

// command returns a command that runs program on host with its own home directory.
func (s *network) command(ctx context.Context, host, home, program string, args ...string) *exec.Cmd {
	all := append([]string{"netns", "exec", s.namespace(host), filepath.Join(binDir, program)}, args...)
	cmd := exec.CommandContext(ctx, "ip", all...)
	cmd.Dir = s.l.dir
	cmd.Env = append(os.Environ(), "FAXMESH_HOME="+s.l.path(home))
	return cmd
}

// run runs a command and checks its exit status.
func (s *network) run(t *testing.T, status int, env []string, host, home, program string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := s.command(ctx, host, home, program, args...)
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || ctx.Err() != nil || cmd.ProcessState.ExitCode() != status {
		t.Fatalf("%s %q on %s: %v, want status %d\n%s", program, args, host, err, status, out)
	}
	return string(out)
}

// node creates and starts a node on host. For the first node, via is empty.
func (s *network) node(t *testing.T, host, ip, number, via string) *process {
	t.Helper()
	args := []string{"--data", host, "--name", host, "--listen", ip + ":7487", "--client-listen", ip + ":7488", "--line", number + "@exchange:10.78.0.1:7499"}
	if via == "" {
		s.run(t, 0, nil, host, "none", "faxmeshd", append([]string{"init", "--password-file", "admin.pw", "--token-file", "token"}, args...)...)
	} else {
		s.run(t, 0, nil, host, "none", "faxmeshd", append(append([]string{"join", "--token-file", "token"}, args...), via)...)
	}
	p := startCommand(t, s.l.dir, nil, s.command(context.Background(), host, "none", "faxmeshd", "run", "--data", host))
	p.output.await(t, 0, "ready: "+host+" serves", readyTimeout)
	return p
}

// eventRoutes sends a fax from host over north's line to south's, and returns the routes by
// which its events reached a client watching on host.
func (s *network) eventRoutes(t *testing.T, host string, env []string) map[string]bool {
	t.Helper()
	watcher := startCommand(t, s.l.dir, env, s.command(context.Background(), host, "watch-"+host, "faxmesh", "watch", "--json"))
	defer watcher.kill()
	watcher.output.await(t, 0, "watching:", readyTimeout)
	watcher.output.awaitMatch(t, 0, regexp.MustCompile(`watching: node north (calls back|cannot connect to the notification port) at`), readyTimeout)
	begun := time.Now().UnixMilli() // all hosts share this machine's clock
	s.run(t, 0, nil, host, "clerk-"+host, "faxmesh", "send", "200", "page.txt", "--wait")
	ways := map[string]bool{}
	waitUntil(t, "the watching client is told that the fax is sent, by north, and received, by south", readyTimeout, func() bool {
		clear(ways)
		told := map[string]bool{}
		for line := range strings.Lines(watcher.output.String()) {
			var e struct {
				Kind, Via, Node string
				At              int64
			}
			if json.Unmarshal([]byte(line), &e) == nil && e.Kind != "" && e.Kind != "changed" && e.At >= begun { // drawer counts are not events and only use the connection
				ways[e.Via], told[e.Kind+" "+e.Node] = true, true
			}
		}
		return told["sent north"] && told["received south"]
	})
	return ways
}

// expectRoute fails the test unless all events arrived by one route. Catch-up does not
// count: one node's event may overtake another's, for example during a failing callback,
// and the client then fetches the missing event.
func expectRoute(t *testing.T, what, way string, ways map[string]bool) {
	t.Helper()
	delete(ways, string(clientlib.ViaCatchUp))
	if len(ways) != 1 || !ways[way] {
		t.Errorf("%s: the nodes told events by %v, want all by %s", what, ways, way)
	}
}

// expectDiagnosis fails the test unless doctor's output contains all of words.
func expectDiagnosis(t *testing.T, what, output string, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(output, w) {
			t.Errorf("%s: doctor does not say %q:\n%s", what, w, output)
		}
	}
}

// TestFirewalls checks that every event arrives behind a NAT router, with and without port
// forwarding, and behind an outbound-only firewall. Doctor must name the route and the
// problem, and its suggested command must work.
func TestFirewalls(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/notify and clientlib/doctor")
	s := newNetwork(t)
	s.l.file(t, "admin.pw", []byte(adminPassword+"\n"))
	s.l.file(t, "page.txt", []byte("good morning\n"))
	s.host(t, "wan", "", "", "")
	s.host(t, "north", "wan", "10.78.0.1", "")
	s.host(t, "south", "wan", "10.78.0.2", "")
	s.host(t, "router", "wan", "10.78.0.100", "")
	s.host(t, "inside", "router", "192.168.77.2", "")
	s.host(t, "walled", "wan", "10.78.0.50", "")
	s.on(t, "router", "ip addr add 192.168.77.1/24 dev br0")
	s.on(t, "router", "sysctl -qw net.ipv4.ip_forward=1")
	s.on(t, "inside", "ip route add default via 192.168.77.1")
	s.on(t, "router", "nft add table ip nat")
	s.on(t, "router", "nft 'add chain ip nat postrouting { type nat hook postrouting priority 100; }'")
	s.on(t, "router", "nft 'add chain ip nat prerouting { type nat hook prerouting priority -100; }'")
	s.on(t, "router", "nft add rule ip nat postrouting oifname eth0 masquerade fully-random")

	exchange := startCommand(t, s.l.dir, nil, s.command(
		context.Background(), "north", "none", "faxmeshd", "exchange", "--listen", "10.78.0.1:7499",
		"--not-only-loopback", "--speed", fmt.Sprint(lineSpeed),
	))
	exchange.output.await(t, 0, "simulated telephone exchange", readyTimeout)
	north := s.node(t, "north", "10.78.0.1", "100", "")
	s.node(t, "south", "10.78.0.2", "200", "10.78.0.1:7487")
	for _, host := range []string{"inside", "walled"} {
		for _, home := range []string{"watch-", "clerk-"} {
			s.run(t, 0, nil, host, home+host, "faxmesh", "login", "admin@10.78.0.1", "--password-file", "admin.pw")
		}
	}

	t.Run("all", func(t *testing.T) {
		t.Run("router", func(t *testing.T) { t.Parallel(); s.behindRouter(t, north) })
		t.Run("firewall", func(t *testing.T) { t.Parallel(); s.behindFirewall(t) })
	})
}

func (s *network) behindRouter(t *testing.T, north *process) {
	t.Run("without a mapping", func(t *testing.T) {
		output := s.run(t, 1, nil, "inside", "clerk-inside", "faxmesh", "doctor")
		expectDiagnosis(t, "no mapping", output, "address translation (NAT): this client has address 192.168.77.2, but node north sees it as 10.78.0.100", "the port was rewritten",
			"On the router 10.78.0.100 forward TCP ports 1500 to 20000", "events arrive over the client's own connection")
		mark := north.output.mark()
		expectRoute(t, "no mapping", "connection", s.eventRoutes(t, "inside", nil))
		north.output.awaitMatch(t, mark, regexp.MustCompile(`client cannot be called back.*10\.78\.0\.100`), readyTimeout)
	})
	t.Run("with a mapping", func(t *testing.T) {
		s.on(t, "router", "nft add rule ip nat prerouting iifname eth0 tcp dport 17485 dnat to 192.168.77.2:7485")
		fixed := []string{"NCFX_SYSTEM_USETCPDYNAMICPORT=0", "NCFX_NETWORK_ADVERTISECLIENTTCPPORT=17485"}
		output := s.run(t, 0, fixed, "inside", "clerk-inside", "faxmesh", "doctor")
		expectDiagnosis(t, "a mapping", output, "advertised to nodes as 17485", "each of the 2 nodes connects to this client directly")
		output = s.run(t, 1, nil, "inside", "clerk-inside", "faxmesh", "doctor", "--notify-port", "7486", "--advertise-port", "17486")
		expectDiagnosis(t, "another port", output, "forward TCP port 17486 to 192.168.77.2, port 7486")
		expectRoute(t, "a mapping", "callback", s.eventRoutes(t, "inside", fixed))
	})
}

func (s *network) behindFirewall(t *testing.T) {
	s.on(t, "walled", "nft add table inet filter")
	s.on(t, "walled", "nft 'add chain inet filter input { type filter hook input priority 0; policy drop; }'")
	s.on(t, "walled", "nft add rule inet filter input ct state established,related accept")
	var output string
	t.Run("outbound only", func(t *testing.T) { // failing callbacks are slow
		t.Run("doctor", func(t *testing.T) {
			t.Parallel()
			output = s.run(t, 1, nil, "walled", "clerk-walled", "faxmesh", "doctor")
			expectDiagnosis(t, "outbound only", output, "no address translation", "the connection to 10.78.0.50:150", // the watching client may have the first port
				"from 10.78.0.1 and 10.78.0.2 to 10.78.0.50, TCP ports 1500 to 20000", "events arrive over the client's own connection")
		})
		t.Run("events", func(t *testing.T) {
			t.Parallel()
			expectRoute(t, "outbound only", "connection", s.eventRoutes(t, "walled", nil))
		})
	})
	t.Run("the line is typed", func(t *testing.T) {
		line := regexp.MustCompile(`nft add rule inet filter input .*`).FindString(output)
		s.on(t, "walled", strings.NewReplacer("{", "'{", "}", "}'").Replace(line))
		output = s.run(t, 0, nil, "walled", "clerk-walled", "faxmesh", "doctor")
		expectDiagnosis(t, "the line was typed", output, "each of the 2 nodes connects to this client directly")
		expectRoute(t, "the line was typed", "callback", s.eventRoutes(t, "walled", nil))
	})
	t.Run("a server is shut off", func(t *testing.T) {
		s.on(t, "walled", "nft 'add chain inet filter output { type filter hook output priority 0; policy accept; }'")
		s.on(t, "walled", "nft add rule inet filter output ip daddr 10.78.0.2 tcp dport 7488 reject")
		output := s.run(t, 1, nil, "walled", "clerk-walled", "faxmesh", "doctor")
		expectDiagnosis(t, "7488 is shut", output, "(node south) at 10.78.0.2:7488 does not answer", "to 10.78.0.2, TCP port 7488")
	})
}
