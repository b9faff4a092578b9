package node

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// A relay may pass a mail for one domain to north or to south. West has a domain of its own.
func TestLocalNumberByMail(t *testing.T) {
	areas, mail := map[string]string{"north": "40", "south": "89", "west": "221"}, withMail(nil).alter
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		mail(name, c)
		if c.Cluster.Site, c.Place = name, (numbering.Place{Country: "DE", Area: areas[name]}); name == "west" {
			c.Mail.Domain, c.Mail.Mailbox = "west.example.com", ""
		}
	}}, func(t *testing.T, w *testCluster) {
		w.addEva(fax.MailAccount{})
		time.Sleep(5 * time.Second) // until the nodes have exchanged their domains
		for i, c := range []struct{ node, to, want string }{
			{"south", "5550342@fax.example.com", "needs its area code"},
			{"south", "66613@fax.example.com", "needs its area code"},
			{"south", "0405550342@fax.example.com", "<nil>"},
			{"west", "5550342@west.example.com", "<nil>"},
		} {
			if err := w.submitMail(c.node, "", evaMail, letter(fmt.Sprint(i), c.to, "Results", "text"), c.to); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("a mail to %s: %v", c.to, err)
			}
		}
	})
}

// North and south watch one share, and south takes over. West has a folder of its own.
func TestLocalNumberInFolder(t *testing.T) {
	areas, share, own := map[string]string{"north": "40", "south": "89", "west": "221"}, t.TempDir(), t.TempDir()
	dirs := map[string]string{"north": share, "south": share, "west": own}
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		c.Cluster.Site, c.Place = name, numbering.Place{Country: "DE", Area: areas[name]}
		c.InFolders = []settings.InFolder{{Section: "FOLDER1", Dir: dirs[name], Account: "admin", Settle: 2 * time.Second}}
	}}, func(t *testing.T, w *testCluster) {
		waitFor(t, "both nodes watch the share", func() bool { return len(must(filepath.Glob(filepath.Join(share, ".faxmesh-node-*")))(t)) == 2 })
		if err := w.nodes["north"].Close(); err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{filepath.Join(share, "to=5550341.txt"), filepath.Join(share, "to=0405550342.txt"), filepath.Join(own, "to=5550343.txt")} {
			if err := os.WriteFile(file, []byte(file), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		waitFor(t, "the share's local number is refused", func() bool {
			return slices.ContainsFunc(must(filepath.Glob(filepath.Join(share, "failed", "*", "faxmesh-result.json")))(t), func(result string) bool {
				return strings.Contains(string(must(os.ReadFile(result))(t)), "5550341 needs its area code")
			})
		})
		admin := w.login("west", "admin")
		waitFor(t, "only the other two are accepted", func() bool {
			var numbers []string
			for _, j := range must(admin.Jobs(testContext(t), fax.JobFilter{}))(t) {
				numbers = append(numbers, j.To)
			}
			slices.Sort(numbers)
			return slices.Equal(numbers, []string{"+492215550343", "+49405550342"})
		})
	})
}

// North and south advertise one printer address.
func TestLocalNumberAtPrinter(t *testing.T) {
	areas := map[string]string{"north": "40", "south": "89", "west": "221"}
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		c.Cluster.Site, c.Place, c.IPP.Listen = name, numbering.Place{Country: "DE", Area: areas[name]}, c.ClientListen
		if name != "west" {
			c.IPP.Advertise = "fax.example.com:8631"
		}
	}}, func(t *testing.T, w *testCluster) {
		for _, c := range []struct {
			node   string
			polled bool
			want   string
		}{{"south", false, "until node"}, {"south", true, "several sites"}, {"west", false, "+492215550342"}} {
			n := w.nodes[c.node]
			d := n.gateways.NewPrinter()
			if c.polled {
				n.background(d.WatchPeers)
				time.Sleep(2 * rpc.PollTick)
			}
			v := must(d.Login(t.Context(), "admin", password, netip.MustParseAddrPort("127.0.0.1:1000")))(t).(*desk.GatewayVisit)
			if got := fmt.Sprint(v.Numbers.Read("5550342")); !strings.Contains(got, c.want) {
				t.Errorf("%+v: %s", c, got)
			}
		}
	})
}
