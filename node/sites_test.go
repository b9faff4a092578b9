package node

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
	"github.com/faxmesh/faxmesh/test/ground"
)

// withSites returns a cluster whose nodes read their [NODE] SITE from files at each start.
func withSites(t *testing.T, files map[string]string) testCluster {
	return testCluster{after: 3 * time.Second, alter: func(name string, c *Config) {
		c.Cluster.Site = files[name]
		if err := FollowSettings(c); err != nil {
			t.Error(err)
		}
	}}
}

func (w *testCluster) adminVisit(node string) *desk.Visit {
	return must(w.nodes[node].desk.Login(w.t.Context(), fax.Login{Account: "admin", Password: password}))(w.t)
}

func (w *testCluster) separate(nodes ...string) {
	var addrs []netip.Addr
	for _, name := range nodes {
		_, ip := w.host(name)
		addrs = append(addrs, netip.MustParseAddr(ip))
	}
	w.net.Cut(addrs)
}

func (w *testCluster) succeeds(errs ...error) {
	w.t.Helper()
	if err := errors.Join(errs...); err != nil {
		w.t.Fatal(err)
	}
}

func TestRenamedSite(t *testing.T) {
	files := map[string]string{"north": "Koeln"}
	as := withSites(t, files)
	as.lone = true
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		ctx, admin := t.Context(), w.login("north", "admin")
		waitFor(t, "the site is stored", func() bool { return len(must(w.nodes["north"].cluster.Ledger().SiteRecords())(t)) == 1 })
		must(admin.ChangeSettings(ctx, []fax.SettingEdit{{Name: "TELEPHONE.COUNTRY", Value: "DE"}, {Name: "TELEPHONE.AREA", Site: "Koeln", Value: "221"},
			{Name: "OIDC.SECRET", Site: "Koeln", Value: "hunter2"}, {Name: "lines-for-receiving", Value: "0, Koeln=1"}}))(t)
		w.succeeds(admin.PutPlanRule(ctx, fax.PlanRule{Name: "local", Numbers: "+49221*", Site: "Koeln"}),
			admin.PutPolicy(ctx, fax.PolicyRule{Key: "send.priority", Site: "Koeln", Value: "normal"}))
		before := must(configfile.Read(ctx, admin))(t).String()

		w.stop("north")
		files["north"] = "Köln"
		w.open("north")
		n, admin := w.nodes["north"], w.login("north", "admin")
		inForce := func() {
			t.Helper()
			if c := n.config(); c.Place.Area != "221" || c.Values.Text("OIDC", "SECRET") != "hunter2" {
				t.Errorf("the site's settings are lost: %+v", c.Place)
			}
		}
		misspelt := fax.AlarmSource{Kind: fax.AlarmSettings, Node: "north", Subject: "site"}
		awaitAlarm(t, admin, misspelt, true)
		inForce()
		w.succeeds(w.adminVisit("north").RenameSite(ctx, "Koeln", "Köln"))
		awaitAlarm(t, admin, misspelt, false)
		w.succeeds(w.adminVisit("north").RenameSite(ctx, "Köln", "Cologne"))
		waitFor(t, "the header has the new name", func() bool { return n.config().Header.Name == "Cologne" })
		inForce()

		after := must(configfile.Read(ctx, admin))(t).String()
		if after != strings.ReplaceAll(before, "Koeln", "Cologne") {
			t.Errorf("the configuration was\n%s\nand is\n%s", before, after)
		}
		for _, file := range []string{before, after} {
			if changes := must(w.adminVisit("north").PreviewConfiguration(ctx, []byte(file), true))(t); len(changes) > 0 {
				t.Errorf("applying an export changes %+v", changes)
			}
		}
		if test := must(admin.TestNumber(ctx, "+492215550100"))(t); test.Rules[0].Rule.Site != "Cologne" || test.Rules[0].Rule.Gone {
			t.Errorf("the rule is %+v", test.Rules[0])
		}

		must(admin.ChangeSettings(ctx, []fax.SettingEdit{{Name: "OIDC.SECRET", Site: "Cologne", Reset: true}}))(t)
		file := "node_settings:\n  - {name: OIDC.SECRET, site: Koeln, secret: 'env:PASSWORD'}\n"
		lacking := file + "  - {name: OIDC.SECRET, site: Bonn, secret: stored}\n"
		if _, err := w.adminVisit("north").PreviewConfiguration(ctx, []byte(lacking), false); err == nil {
			t.Error("one site's secret stands in for another's")
		}
		changes := must(w.adminVisit("north").PreviewConfiguration(ctx, []byte(file), false))(t)
		if _, _, err := configfile.ApplyNodeSettings(ctx, admin, changes, []fax.SettingEdit{{Name: "OIDC.SECRET", Site: "Koeln", Value: "hunter3"}}); err != nil {
			t.Errorf("a new secret under a former name: %v", err)
		}

		token := must(n.cluster.NewToken(ctx, "admin", 1, time.Minute))(t)
		network, _ := w.host("south")
		if sites := must(join.Sites(ctx, network, token, w.peer["north"]))(t); len(sites) != 1 || sites[0].Name != "Cologne" {
			t.Errorf("join offers %+v", sites)
		}
		time.Sleep(2 * time.Minute)
		if sites := must(join.Sites(ctx, network, token, w.peer["north"]))(t); len(sites) > 0 {
			t.Errorf("an expired token gets %+v", sites)
		}
	})
}

func TestSiteFromNamingToRemoval(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withSites(t, map[string]string{"north": "Kiel", "south": "Ulm"}), func(t *testing.T, w *testCluster) {
		ctx, admin, l := t.Context(), w.adminVisit("north"), w.nodes["north"].cluster.Ledger()
		must(admin.ChangeSettings(ctx, []fax.SettingEdit{{Name: "TELEPHONE.COUNTRY", Value: "DE"}, {Name: "TELEPHONE.AREA", Node: "west", Value: "228"}}))(t)
		w.separate("west")
		time.Sleep(20 * time.Second)
		w.succeeds(admin.RenameSite(ctx, "", "Bonn"))
		w.net.Cut()
		waitFor(t, "west is at its site", func() bool {
			recorded := slices.ContainsFunc(must(l.SiteRecords())(t), func(r ledger.SiteRecord) bool {
				return r.Site.Name == "Bonn" && len(r.Servers) == 1 && r.Servers[0].Location.Area == "228"
			})
			return w.nodes["west"].config().Cluster.Site == "Bonn" && recorded
		})
		if err := admin.RemoveNode(ctx, "west", false); fax.KindOf(err) != fax.Conflict {
			t.Fatalf("removal of a running server: %v", err)
		}
		w.stop("west")
		w.succeeds(admin.RemoveNode(ctx, "west", false))
		waitFor(t, "the site has the area code", func() bool {
			return slices.ContainsFunc(must(admin.StoredSettings(ctx))(t), func(s fax.StoredSetting) bool { return s.Site == "Bonn" && s.Value == "228" })
		})
		w.succeeds(admin.RemoveSite(ctx, "Bonn"), admin.RenameSite(ctx, "Ulm", "Bonn"))
	})
}

// A server on a congested link is surveyed like any other, is not mistaken for a lost one, and completes a quorum.
func TestDistantServer(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		_, far := w.host("west")
		for _, name := range []string{"north", "south"} {
			_, near := w.host(name)
			w.net.Delay(netip.MustParseAddr(far), netip.MustParseAddr(near), 1500*time.Millisecond)
			w.net.Delay(netip.MustParseAddr(near), netip.MustParseAddr(far), 1500*time.Millisecond)
		}
		time.Sleep(time.Minute)
		survey := alarm.Survey{Faults: map[fax.AlarmSource]string{}}
		if missing := w.nodes["north"].monitor.SurveyNodes(t.Context(), &survey, []string{"west"}); len(missing) > 0 {
			t.Errorf("the survey lacks %v", missing)
		}
		if err := w.adminVisit("north").RemoveNode(t.Context(), "west", false); fax.KindOf(err) != fax.Conflict {
			t.Errorf("removal of a running server: %v", err)
		}

		w.stop("south") // each commit now needs west
		time.Sleep(2 * time.Minute)
		w.succeeds(w.adminVisit("north").PutPlanRule(t.Context(), fax.PlanRule{Name: "local", Numbers: "+49221*", Node: "north"}))
	})
}

// TestOutageHappensAsPredicted cuts off the site A, and sends faxes from each node.
func TestOutageHappensAsPredicted(t *testing.T) {
	ground.Long(t)
	for _, c := range []struct{ sites, drained string }{{"ABC", ""}, {"ABC", "north south"}, {"AAB", "west"}, {"ABB", "south west"}, {"BAA", "south"}} {
		t.Run(c.sites+" "+c.drained, func(t *testing.T) {
			as := testCluster{after: 3 * time.Second, alter: func(name string, cfg *Config) { cfg.Cluster.Site = string(c.sites[slices.Index(names, name)]) }}
			inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
				ctx, admin := t.Context(), w.adminVisit("north")
				w.succeeds(admin.PutPlanRule(ctx, fax.PlanRule{Name: "only A", Numbers: "+4989*", Site: "A", Down: fax.Stay}))
				for name := range strings.FieldsSeq(c.drained) {
					w.succeeds(admin.Drain(ctx, fax.Drain{Node: name}))
				}
				time.Sleep(10 * time.Second)
				outage := must(admin.SurveySites(ctx))(t)[0].Outage
				inside := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return w.nodes[name].cluster.Site() != "A" })
				w.separate(inside...)
				time.Sleep(time.Minute)
				for _, name := range names {
					if slices.Contains(inside, name) {
						w.checkSide(name, outage.Inside, outage.Refusals)
					} else {
						w.checkSide(name, outage.Others, outage.Refusals)
					}
				}
			})
		})
	}
}

func (w *testCluster) checkSide(name string, predicted sitestate.Side, refusals []string) {
	t, n := w.t, w.nodes[name]
	network, _ := w.host(name)
	client := must(clientlib.Dial(t.Context(), []string{n.ClientAddr().String()}, clientlib.Options{Dial: network.Dial, OnFirstUse: func(string) error { return nil }}))(t)
	defer client.Close()
	must(client.Login(t.Context(), "admin", password))(t)
	plain, ruled := send(t, client, "+49305550100", 1), send(t, client, "+49895550100", 1)
	time.Sleep(20 * time.Second)
	dialled := func(j fax.Job) bool { return must(n.cluster.Ledger().Job(j.ID))(t).Last != nil }
	sends := !slices.Contains(predicted.CannotSend, name)
	if _, alone := n.cluster.Alone(); alone != predicted.NoQuorum || dialled(plain) != sends || dialled(ruled) != (sends && len(predicted.Rules) == 0) {
		t.Errorf("%s: island %t, dials %t, dials by the rule %t; predicted %+v", name, alone, dialled(plain), dialled(ruled), predicted)
	}
	if !predicted.NoQuorum {
		return
	}
	for _, c := range []ledger.Command{ledger.TryCode{}, ledger.AddAccount{}, ledger.FileFax{}, ledger.Resend{Of: "earlier"}} {
		_, err := n.cluster.Propose(t.Context(), c)
		if err == nil || !slices.ContainsFunc(refusals, func(clause string) bool { return strings.HasPrefix(err.Error(), clause) }) {
			t.Errorf("%s: the forecast lacks the refusal of %T: %v", name, c, err)
		}
	}
}
