package sim

import (
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/simnet"
)

const hash = "$argon2id$v=19$m=65536,t=1,p=1$c2FsdHNhbHRzYWx0$aGFzaGhhc2hoYXNoaGFzaGhhc2hoYXNoaGFzaGhhc2g"

// simCluster is a cluster on a simulated network.
type simCluster struct {
	t     *testing.T
	net   *simnet.Network
	nodes map[string]*cluster.Cluster // running nodes
	dirs  map[string]string
	hosts map[string]netip.Addr
	sites map[string]string
	log   *slog.Logger

	timeouts consensus.Timeouts
	offices  map[string]*office // running nodes that have lines
	stations *stations
}

func newSimCluster(t *testing.T, first, site string) *simCluster {
	t.Helper()
	w := &simCluster{
		t:        t,
		net:      simnet.NewNetwork(),
		nodes:    map[string]*cluster.Cluster{},
		dirs:     map[string]string{},
		hosts:    map[string]netip.Addr{},
		sites:    map[string]string{},
		offices:  map[string]*office{},
		stations: newStations(t),
		log:      slog.New(slog.DiscardHandler),
	}
	if os.Getenv("FAXMESH_TEST_LOG") != "" {
		w.log = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	w.place(first, site)
	opt := w.options(first)
	opt.Admin = create.Administrator{Name: "admin", Hash: hash}
	if err := cluster.Init(w.dirs[first], opt); err != nil {
		t.Fatal(err)
	}
	w.open(first)
	return w
}

// place assigns a directory, a host and a site to a node.
func (w *simCluster) place(name, site string) {
	n := len(w.hosts) + 1
	w.dirs[name], w.sites[name] = w.t.TempDir(), site
	w.hosts[name] = netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)})
}

func (w *simCluster) options(name string) cluster.Options {
	at := netip.AddrPortFrom(w.hosts[name], 7487)
	return cluster.Options{Dir: w.dirs[name], Name: name, Site: w.sites[name], PeerListen: at.String(), ClientAddr: netip.AddrPortFrom(w.hosts[name], 7488).String(),
		Network: w.net.Host(w.hosts[name]), Storage: cluster.Storage{Plain: true}, Timeouts: w.timeouts, Logger: w.log}
}

func (w *simCluster) open(name string) *cluster.Cluster {
	w.t.Helper()
	c, err := cluster.Open(w.t.Context(), w.options(name))
	if err != nil {
		w.t.Fatalf("open %s: %v", name, err)
	}
	w.nodes[name] = c
	return c
}

// join joins a new node through node by.
func (w *simCluster) join(name, site, by string) {
	w.t.Helper()
	w.place(name, site)
	token, err := w.nodes[by].NewToken(w.t.Context(), "admin", 1, time.Hour)
	if err != nil {
		w.t.Fatal(err)
	}
	for {
		err := cluster.Join(w.t.Context(), w.dirs[name], token, netip.AddrPortFrom(w.hosts[by], 7487).String(), w.options(name))
		if err == nil {
			break
		}
		if fax.KindOf(err) != fax.Busy {
			w.t.Fatalf("%s joins: %v", name, err)
		}
		time.Sleep(time.Second)
	}
	w.open(name)
}

// stop closes a node gracefully.
func (w *simCluster) stop(name string) {
	w.t.Helper()
	if err := w.nodes[name].Close(); err != nil {
		w.t.Errorf("close %s: %v", name, err)
	}
	delete(w.nodes, name)
}

// closeAll stops all nodes.
func (w *simCluster) closeAll() {
	for name := range w.offices {
		w.closeOffice(name)
	}
	for name := range w.nodes {
		w.stop(name)
	}
	time.Sleep(time.Minute) // for goroutines that memberlist does not wait for
}

// eight returns a cluster of eight nodes with the expected numbers of voters and standbys.
func eight(t *testing.T) *simCluster {
	t.Helper()
	w := newSimCluster(t, "n0", "s0")
	for i := 1; i < 8; i++ {
		w.join(fmt.Sprint("n", i), fmt.Sprint("s", i%3), "n0")
	}
	for begun := time.Now(); ; time.Sleep(time.Second) {
		voters, standbys, seen := 0, 0, 0
		for _, m := range w.nodes["n7"].Members() {
			if m.Alive {
				seen++
			}
			if m.Voter {
				voters++
			} else if m.Standby {
				standbys++
			}
		}
		if seen == 8 && voters == 5 && standbys == 2 {
			return w
		}
		if time.Since(begun) > 2*time.Minute {
			t.Fatalf("%d are seen, %d vote, %d stand by", seen, voters, standbys)
		}
	}
}
