package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// forwardedJobs returns the jobs that rules have created for the client's account.
func forwardedJobs(t *testing.T, c *clientlib.Client) []fax.Job {
	jobs := must(c.Jobs(testContext(t), fax.JobFilter{}))(t)
	return slices.DeleteFunc(jobs, func(j fax.Job) bool { return !strings.Contains(j.Title, "forwarded by rule") })
}

// A fax that arrives by telephone is junk at first. Once restored, it is assigned and forwarded.
func TestJunkRestoreAndForward(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin, ctx := w.login("north", "admin"), testContext(t)
		if err := errors.Join(admin.AddAccount(ctx, "reception", password, fax.Individual),
			admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "ward", Called: []string{"0201..2"}, Accounts: []string{"reception"}, Forward: []string{"0301"}}),
			admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "adverts", Lines: []string{"south/*"}, Junk: true, Place: 1})); err != nil {
			t.Fatal(err)
		}
		if err := admin.BlockNumber(ctx, "0900123", ""); err != nil {
			t.Fatal(err)
		}
		if err := admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "costly", Forward: []string{"0900123"}}); fax.KindOf(err) != fax.Invalid {
			t.Errorf("a rule that forwards to a blocked number: %v", err)
		}
		until(t, admin, send(t, admin, "0201", 2).ID, fax.EventSent)
		var junk []fax.ReceivedFax
		waitFor(t, "the fax is filed as junk", func() bool {
			junk = must(admin.Received(testContext(t), fax.InboxFilter{Junk: true}))(t)
			return len(junk) == 1
		})
		if in, jobs := must(admin.Inbox(testContext(t), 0))(t), forwardedJobs(t, admin); len(in)+len(jobs) > 0 {
			t.Fatalf("junk was listed or forwarded: %+v, %+v", in, jobs)
		}
		if err := admin.RestoreJunk(testContext(t), junk[0].ID); err != nil {
			t.Fatal(err)
		}
		if err := admin.RestoreJunk(testContext(t), junk[0].ID); fax.KindOf(err) != fax.Conflict {
			t.Errorf("restoring twice: %v", err)
		}
		in := must(w.login("north", "reception").Inbox(testContext(t), 0))(t)
		if len(in) != 1 || in[0].Junk || !slices.Equal(in[0].Rules, []string{"ward"}) {
			t.Errorf("reception has %+v", in)
		}
		jobs := forwardedJobs(t, admin)
		if len(jobs) != 1 {
			t.Fatalf("forwarded: %+v", jobs)
		}
		until(t, admin, jobs[0].ID, fax.EventSent)
		waitFor(t, "the forwarded fax arrives", func() bool {
			return slices.ContainsFunc(must(admin.Inbox(testContext(t), 0))(t), func(f fax.ReceivedFax) bool { return f.Called == "0301" && f.Fax.Pages == 2 })
		})
	})
}

// Two rules forward to each other inside the cluster. The fax goes round once and is then held.
func TestForwardingLoopIsHeld(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) { c.Inside = true }}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		waitFor(t, "all nodes have announced their numbers", func() bool {
			all, err := w.nodes["north"].Cluster().Ledger().Offices()
			return err == nil && len(all) == len(names)
		})
		for _, hop := range [][2]string{{"0201", "0202"}, {"0202", "0201"}} {
			if err := admin.PutRoutingRule(testContext(t), fax.RoutingRule{Name: "to" + hop[1], Called: hop[:1], Forward: hop[1:]}); err != nil {
				t.Fatal(err)
			}
		}
		send(t, admin, "0201", 1)
		held := func(j fax.Job) bool { return j.State == fax.Held && strings.Contains(j.Reason, "loop") }
		waitFor(t, "a forward is held", func() bool { return slices.ContainsFunc(forwardedJobs(t, admin), held) })
		time.Sleep(time.Minute) // virtual time in which a loop would go on
		if jobs := forwardedJobs(t, admin); len(jobs) > 3 {
			t.Errorf("%d forwards: %+v", len(jobs), jobs)
		}
	})
}

// An island applies the rules and dials the forward, which the cluster does not repeat.
func TestIslandForwardsOnce(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{after: 3 * time.Second}, func(t *testing.T, w *testCluster) {
		admin, north := w.login("north", "admin"), w.nodes["north"].Cluster()
		if err := admin.PutRoutingRule(testContext(t), fax.RoutingRule{Name: "on", Called: []string{"0102"}, Forward: []string{"0399"}}); err != nil {
			t.Fatal(err)
		}
		for _, name := range names[1:] {
			if err := w.nodes[name].Close(); err != nil {
				t.Fatal(err)
			}
		}
		waitFor(t, "north is an island", func() bool { _, alone := north.Alone(); return alone })
		send(t, admin, "0102", 1)
		var jobs []fax.Job
		waitFor(t, "the island dials the forward", func() bool {
			jobs = forwardedJobs(t, admin)
			return len(jobs) == 1 && jobs[0].Tries > 0
		})
		if jobs[0].Alone != "north" {
			t.Errorf("not reserved for the island: %+v", jobs[0])
		}
		for _, name := range names[1:] {
			w.open(name)
		}
		waitFor(t, "north has merged", func() bool { _, alone := north.Alone(); return !alone })
		south := w.login("south", "admin")
		waitFor(t, "south has the same forward", func() bool {
			merged := forwardedJobs(t, south)
			return len(merged) == 1 && merged[0].ID == jobs[0].ID && merged[0].Tries >= jobs[0].Tries && merged[0].Alone == ""
		})
	})
}

// The sub-address reaches the rules both over a telephone line and inside the cluster.
func TestRuleMatchesSubaddress(t *testing.T) {
	ground.Long(t)
	for _, inside := range []bool{false, true} {
		t.Run(fmt.Sprint("inside=", inside), func(t *testing.T) {
			inVirtualTime(t, testCluster{alter: func(_ string, c *Config) { c.Inside = inside }}, func(t *testing.T, w *testCluster) {
				admin, v := w.login("north", "admin"), w.actAsAdmin("north")
				if err := admin.PutRoutingRule(testContext(t), fax.RoutingRule{Name: "ward", Subaddresses: []string{"10..19"}, Accounts: []string{"admin"}}); err != nil {
					t.Fatal(err)
				}
				for _, subaddress := range []string{"12", "20", ""} {
					upload, _, err := v.StoreFrom(testContext(t), strings.NewReader(text(1)))
					if err != nil {
						t.Fatal(err)
					}
					j := must(v.SubmitTo(testContext(t), fax.Order{ID: "sub" + subaddress, Upload: upload, Subaddress: subaddress}, []fax.Recipient{{Number: "0201"}}))(t)
					until(t, admin, j.ID, fax.EventSent)
				}
				rules := map[string]string{}
				waitFor(t, "the faxes arrive with their sub-addresses", func() bool {
					for _, f := range must(admin.Received(testContext(t), fax.InboxFilter{}))(t) {
						rules[f.Subaddress] = strings.Join(f.Rules, " ")
					}
					return len(rules) == 3
				})
				if rules["12"] != "ward" || rules["20"] != "" || rules[""] != "" {
					t.Errorf("rules by sub-address: %q", rules)
				}
			})
		})
	}
}

func TestRuleOfBlockedAuthorRaisesAlarm(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		if err := admin.AddAccount(testContext(t), "leaver", password, fax.Administrator); err != nil {
			t.Fatal(err)
		}
		rule := fax.RoutingRule{Name: "home", Mail: []string{"leaver@example.org"}}
		if err := errors.Join(w.login("north", "leaver").PutRoutingRule(testContext(t), rule), admin.BlockAccount(testContext(t), "leaver")); err != nil {
			t.Fatal(err)
		}
		source := fax.AlarmSource{Kind: fax.AlarmRule, Subject: "leaver"}
		if alarm := awaitAlarm(t, admin, source, true); !strings.Contains(alarm.Text, "faxes: home;") {
			t.Errorf("the alarm does not name the rule: %s", alarm.Text)
		}
		if err := admin.PutRoutingRule(testContext(t), rule); err != nil {
			t.Fatal(err)
		}
		awaitAlarm(t, admin, source, false)
	})
}
