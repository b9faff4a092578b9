package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

const (
	chainSettling = 70 * time.Second // after the last start; a server's first backup and repair come after a minute
	chainIdle     = 6 * time.Minute  // twice the period of the slowest routine, the link measurement
	month         = 30 * 24 * time.Hour
)

var chainExchange = netlab.HostAddr(netlab.OutsideHost).String() + ":7499"

// chain is a cluster of three main sites and many branches. Each site has one server, one line and a
// fast link, because servers spare a thin link anyway.
type chain struct {
	*wan
	small *chain // has one branch, for comparison
	api   *faxAPI
}

func (c *chain) mains() []*server       { return c.servers[:fastSites] }
func (c *chain) allBranches() []*server { return c.servers[fastSites:] }

func measureChain(w *wan, ctx context.Context) error {
	if err := netlab.SetUpSandbox(w.wire); err != nil {
		return err
	}
	c := &chain{wan: w}
	return w.perform(ctx, []sitesStep{
		{"starting the exchange", true, c.startExchange},
		{"starting four servers", w.wants(rowTraffic), c.startSmall},
		{fmt.Sprintf("starting %d servers", w.chainSize), true, func(ctx context.Context) error { return c.create(ctx, w.chainSize) }},
		{"submitting faxes", true, c.submitEverywhere},
		{"rebooting", w.wants(rowReboots), c.reboots},
		{"opening Sites", w.wants(rowHeight), c.sitesHeight},
		{"settling", w.wants(rowTraffic, rowHoldings, rowMails), c.settle},
		{"idling", w.wants(rowTraffic), c.idleTraffic},
		{"searching the branches", w.wants(rowHoldings), c.holdings},
		{"cutting the power", w.wants(rowMails), c.outages},
	})
}

func (c *chain) startExchange(ctx context.Context) error {
	exchange, err := c.cluster.run("exchange", "--listen", chainExchange, "--allow-remote")
	if err != nil {
		return err
	}
	return exchange.wait(ctx, "simulated telephone exchange on", nodeReady)
}

func (c *chain) startSmall(ctx context.Context) error {
	dir, err := os.MkdirTemp(c.cluster.dir, "")
	if err != nil {
		return err
	}
	c.small = &chain{wan: &wan{sitesOptions: c.sitesOptions, cluster: nodes{dir: dir, program: c.program}, wire: c.wire, offset: c.chainSize}}
	return c.small.create(ctx, fastSites+1)
}

// create starts a cluster of size servers, with scheduled backups.
func (c *chain) create(ctx context.Context, size int) (err error) {
	if err := os.WriteFile(filepath.Join(c.cluster.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return err
	}
	if err := c.addSite(ctx, "office"); err != nil {
		return err
	}
	if c.office().admin, err = c.cluster.login(ctx, 0); err != nil {
		return err
	}
	if err := c.change(ctx, fax.SettingEdit{Name: "BACKUP.PASSPHRASE", Value: benchPassword}); err != nil {
		return err
	}
	for i := 1; i < size; i++ {
		name := fmt.Sprint("centre", i)
		if i >= fastSites {
			name = fmt.Sprintf("branch%02d", i-fastSites+1)
		}
		if err := c.addSite(ctx, name); err != nil {
			return err
		}
	}
	c.joined = time.Now()
	return c.awaitWhole(ctx)
}

// addSite joins a server and starts it. A branch is declared before its first start.
func (c *chain) addSite(ctx context.Context, name string) error {
	line := fmt.Sprintf("030555%03d@exchange:%s", c.offset+len(c.servers), chainExchange)
	s, err := c.setUp(ctx, name, name, siteLink(fastRate, fastRate, fastDelay), "--line", line)
	if err != nil {
		return err
	}
	if len(c.servers) > fastSites {
		if err := c.change(ctx, fax.SettingEdit{Name: fax.BranchSetting, Site: name, Value: "1"}); err != nil {
			return err
		}
	}
	s.env = []string{"NCFX_WEB_ADDRESS=" + s.Addr.String(), "NCFX_WEB_PORT=7480"}
	return c.start(ctx, s)
}

func (s *server) url(path string) string { return "https://" + s.Addr.String() + ":7480" + path }

func (c *chain) change(ctx context.Context, edits ...fax.SettingEdit) error {
	_, err := c.office().admin.ChangeSettings(ctx, edits)
	return err
}

// awaitWhole waits until all servers are up, and at least three vote.
func (c *chain) awaitWhole(ctx context.Context) error {
	return poll(ctx, func() error {
		members, err := c.office().admin.Cluster(ctx)
		up, voters := count(members, func(m fax.NodeStatus) bool { return m.Alive }), count(members, func(m fax.NodeStatus) bool { return m.Voter })
		if err == nil && (up < len(c.servers) || voters < fastSites) {
			return fmt.Errorf("%d of %d servers are up, and %d vote", up, len(c.servers), voters)
		}
		return err
	})
}

// poll calls check until it succeeds. After nodeReady, it returns the last error.
func poll(ctx context.Context, check func() error) error {
	for end := time.Now().Add(nodeReady); ; {
		err := check()
		if err == nil || time.Now().After(end) || pause.For(ctx, 500*time.Millisecond) != nil {
			return err
		}
	}
}

func count[T any](all []T, is func(T) bool) (n int) {
	for _, one := range all {
		if is(one) {
			n++
		}
	}
	return n
}

func (c *chain) settle(ctx context.Context) error {
	return pause.For(ctx, time.Until(c.joined.Add(chainSettling)))
}

// idleTraffic measures both clusters in the same period. It takes the busier direction of each link.
func (c *chain) idleTraffic(ctx context.Context) error {
	branches := slices.Concat(c.small.allBranches(), c.allBranches())
	var up, down []int64
	for _, s := range branches {
		up, down = append(up, s.Up.Carried().All), append(down, s.Down.Carried().All)
	}
	if err := pause.For(ctx, chainIdle); err != nil {
		return err
	}
	var monthly []float64
	for i, s := range branches {
		bytes := max(s.Up.Carried().All-up[i], s.Down.Carried().All-down[i])
		monthly = append(monthly, float64(bytes)/1e9*float64(month/chainIdle))
	}
	if err := errors.Join(c.awaitWhole(ctx), c.small.awaitWhole(ctx)); err != nil {
		return err
	}
	for _, s := range c.small.servers {
		s.proc.kill()
	}
	few, many := monthly[0], monthly[1:]
	c.logf("GB a month: %.1f with four servers, and %.1f", few, many)
	slices.Sort(many)
	c.report(rowTraffic,
		atMost("busiest idle branch, GB a month", slices.Max(many), 10),
		atMost("busiest idle branch / the branch of four servers", slices.Max(many)/few, 1.2),
		info("median idle branch, GB a month", many[len(many)/2]),
		info("idle branch of four servers, GB a month", few))
	return nil
}

// holdings counts the votes, backups and other sites' documents at branches. It also searches the main
// sites, to prove that it would find them.
func (c *chain) holdings(ctx context.Context) error {
	members, err := c.office().admin.Cluster(ctx)
	if err != nil {
		return err
	}
	votes := count(members, func(m fax.NodeStatus) bool { return m.Voter && strings.HasPrefix(m.Node.Name, "branch") })
	own, err := c.api.documents(ctx, c.office().admin)
	if err != nil {
		return err
	}
	search := func(servers []*server) (backups, documents int) {
		for _, s := range servers {
			sets, _ := filepath.Glob(filepath.Join(c.cluster.dir, s.name, "backups/*/*.backup")) // the patterns are valid
			files, _ := filepath.Glob(filepath.Join(c.cluster.dir, s.name, "cluster/documents/??/??/*.sealed"))
			backups += len(sets)
			documents += count(files, func(path string) bool { return own[strings.TrimSuffix(filepath.Base(path), ".sealed")] != s })
		}
		return backups, documents
	}
	if backups, documents := search(c.mains()); backups == 0 || documents == 0 {
		return fmt.Errorf("the main sites have %d backups and %d documents of other sites", backups, documents)
	}
	backups, documents := search(c.allBranches())
	c.report(rowHoldings,
		atMost("votes at branches", float64(votes), 0),
		atMost("backups at branches", float64(backups), 0),
		atMost("other sites' documents at branches", float64(documents), 0))
	return nil
}
