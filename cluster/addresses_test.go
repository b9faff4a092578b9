package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/address"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/test/ground"
)

func hostAt(n int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(n)}) }

func portAt(n int) string { return hostAt(n).String() + ":7487" }

// moveTo restarts a node on simulated host number n. change may adjust its options.
func (w *testCluster) moveTo(name string, n int, change func(*Options)) *Cluster {
	w.t.Helper()
	w.nodes[name].Close()
	w.alter = func(o *Options) {
		if o.Network = w.net.Host(hostAt(n)); change != nil {
			change(o)
		}
	}
	defer func() { w.alter = nil }()
	return w.open(name, portAt(n))
}

// waitRecorded waits until every node sees the named members up at the given addresses.
func (w *testCluster) waitRecorded(addrs map[string]string) {
	w.t.Helper()
	waitFor(w.t, fmt.Sprint("all nodes know ", addrs), func() bool {
		for _, c := range w.nodes {
			if slices.ContainsFunc(c.Members(), func(m members.Status) bool { return addrs[m.Name] != "" && (m.PeerAddr != addrs[m.Name] || !m.Alive) }) {
				return false
			}
		}
		return true
	})
}

func (w *testCluster) waitWarning(node, text string, present bool) {
	w.t.Helper()
	waitFor(w.t, fmt.Sprintf("the warning %q at %s is present: %v", text, node, present), func() bool {
		time.Sleep(time.Second)
		r, err := w.nodes[node].Report(testContext(w.t))
		return err == nil && strings.Contains(strings.Join(r.Warnings, "\n"), text) == present
	})
}

func TestMajorityMovesThenAllMove(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.nodes["south"].Close()
		w.nodes["west"].Close()
		w.moveTo("south", 2, nil)
		w.moveTo("west", 3, nil)
		w.waitRecorded(map[string]string{"south": portAt(2), "west": portAt(3)})

		for _, c := range w.nodes {
			c.Close()
		}
		for i, name := range []string{"north", "south", "west"} {
			w.moveTo(name, 11+i, nil)
		}
		w.waitWarning("north", "faxmeshd locate", true)
		request, _ := json.Marshal([]string{portAt(13), portAt(12), portAt(14)})
		answer, err := w.nodes["north"].Call(testContext(t), "north", members.MethodLocate, request)
		var found []members.Located
		if err != nil || json.Unmarshal(answer, &found) != nil || found[0].Node != "west" || found[1].Node != "south" || found[2].Error == "" {
			t.Fatalf("located %s, %v", answer, err)
		}
		start := time.Now()
		w.waitRecorded(map[string]string{"north": portAt(11), "south": portAt(12), "west": portAt(13)})
		w.propose("west", "after the move")
		if took := time.Since(start); took > 20*time.Second {
			t.Errorf("the cluster recovered after %v of virtual time", took)
		}
	})
}

func TestDNSOutageIsBridged(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		hosts := map[string]int{"north": 1, "south": 2}
		var down atomic.Bool
		restart := func(name string) {
			w.moveTo(name, hosts[name], func(o *Options) {
				o.PeerAdvertise = name + ":7487"
				o.lookupHost = func(_ context.Context, host string) ([]netip.Addr, error) {
					if down.Load() {
						return nil, &net.DNSError{Name: host, Err: "server misbehaving"}
					}
					return []netip.Addr{hostAt(hosts[host])}, nil
				}
			})
		}
		w.waitConverged()
		restart("north")
		w.waitRecorded(map[string]string{"north": "north:7487"})
		w.nodes["south"].Close()
		restart("south")
		w.waitRecorded(map[string]string{"north": "north:7487", "south": "south:7487"})
		w.propose("south", "before the outage")

		down.Store(true)
		w.nodes["north"].Close()
		restart("south")
		restart("north")
		w.propose("south", "during the outage")
		w.waitWarning("south", "last known addresses of north, south", true)
		down.Store(false)
		w.waitWarning("south", "DNS", false)
	})
}

func TestWrongAdvertisedAddressIsNamed(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		w.moveTo("south", 2, func(o *Options) { o.PeerAdvertise = portAt(9) })
		for _, node := range []string{"north", "south"} {
			w.waitWarning(node, "remove [NETWORK] ADVERTISEUDP or set it to "+portAt(2), true)
			w.waitWarning(node, "firewall", false)
		}
		w.moveTo("south", 2, nil)
		w.waitWarning("north", "ADVERTISEUDP", false)
	})
}

func TestAddressChangesWhileRunning(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		var current atomic.Pointer[netip.Prefix]
		current.Store(new(netip.MustParsePrefix("10.0.0.1/24")))
		c := w.moveTo("north", 1, func(o *Options) {
			o.PeerAdvertise, o.ClientAddr = ":7487", ":7488"
			o.inspectHost = func([]netip.AddrPort) address.Machine {
				return address.Machine{Prefixes: []netip.Prefix{*current.Load()}}
			}
		})
		w.waitRecorded(map[string]string{"north": "10.0.0.1:7487"})
		current.Store(new(netip.MustParsePrefix("10.0.0.2/24")))
		w.waitRecorded(map[string]string{"north": "10.0.0.2:7487"})
		if got := c.Members()[0].ClientAddr; got != "10.0.0.2:7488" {
			t.Errorf("clients are sent to %s", got)
		}
	})
}

func TestJoinTestsTheWayBack(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, dir := w.nodes["north"], t.TempDir()
		token, err := north.NewToken(testContext(t), "admin", 1, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		join := func(advertise string) error {
			return Join(testContext(t), dir, token, north.PeerAddr().String(),
				Options{Name: "south", PeerListen: portAt(2), PeerAdvertise: advertise, ProbeJoin: true, Network: w.net.Host(hostAt(2))})
		}
		refused := func(advertise, want string) {
			t.Helper()
			if err := join(advertise); err == nil || !strings.Contains(err.Error(), want) || len(north.Members()) != 1 {
				t.Errorf("advertising %s: %v with %d members, want %q", advertise, err, len(north.Members()), want)
			}
		}
		refused(portAt(9), "The request came from "+hostAt(2).String())
		w.net.Bar(simulatedHost, hostAt(2))
		refused(portAt(2), "Allow TCP and UDP port 7487")
		w.net.Mend()
		if err := join(portAt(2)); err != nil {
			t.Errorf("the same single-use token no longer works: %v", err)
		}
	})
}

func TestRoamingConvergesOverUDP(t *testing.T) {
	ground.Long(t)
	for _, when := range []string{"while running", "before the start"} {
		t.Run(when, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.addNodes("south")
				w.waitConverged()
				w.moveTo("south", 2, nil)
				w.waitRecorded(map[string]string{"south": portAt(2)})
				w.net.Bar(simulatedHost, hostAt(2))
				w.net.Bar(hostAt(2), simulatedHost)
				w.net.Reset(hostAt(2))
				if when == "before the start" {
					w.moveTo("south", 2, nil)
				}
				start := time.Now()
				for name, c := range w.nodes {
					var edits []roaming.Edit
					for i := range 1000 {
						key := roaming.Key{Kind: roaming.Personal, Owner: name, ID: fmt.Sprint(i)}
						edits = append(edits, roaming.Edit{Key: key, Set: map[string]string{"name": strings.Repeat("n", 300)}})
					}
					if err := c.Roaming().Edit(edits...); err != nil {
						t.Fatal(err)
					}
				}
				waitFor(t, "both nodes have all entries", func() bool {
					time.Sleep(time.Second)
					north, _, err := w.nodes["north"].Roaming().Digests()
					south, _, southErr := w.nodes["south"].Roaming().Digests()
					return err == nil && southErr == nil && slices.Equal(north, south)
				})
				took := time.Since(start)
				if t.Logf("converged after %v of virtual time", took); took > time.Minute {
					t.Error("that is more than a minute")
				}
				for name := range w.nodes {
					w.waitWarning(name, "open TCP port", true)
					w.waitWarning(name, "faxmeshd recover", false)
				}
				w.nodes["south"].Close()
				w.waitWarning("north", "open TCP port", false)
			})
		})
	}
}
