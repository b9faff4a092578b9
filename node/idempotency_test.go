package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// An island replays the keys that it knows, and accepts a new key only at the caller's risk.
func TestKeyOnAnIsland(t *testing.T) {
	inVirtualTime(t, testCluster{after: 3 * time.Second}, func(t *testing.T, w *testCluster) {
		admin, doc := w.login("north", "admin"), text(1)
		submit := func(key string, allow bool) (fax.Job, error) {
			return admin.Submit(testContext(t), fax.Order{Number: "0399", Key: key, AllowDuplicate: allow}, strings.NewReader(doc), int64(len(doc)), nil)
		}
		known := must(submit("known-1", false))(t)
		for _, name := range names[1:] {
			if err := w.nodes[name].Close(); err != nil {
				t.Fatal(err)
			}
		}
		if j, err := submit("early-1", false); err == nil { // before north has detected the partition
			t.Errorf("accepted without a quorum: %+v", j)
		}
		waitFor(t, "north knows that it is cut off", func() bool { _, alone := w.nodes["north"].Cluster().Alone(); return alone })
		if j, err := submit("known-1", false); err != nil || j.ID != known.ID {
			t.Errorf("a known key: %+v, %v", j, err)
		}
		if _, err := submit("new-1", false); fax.KindOf(err) != fax.Apart {
			t.Errorf("a new key: %v", err)
		}
		_, err := admin.Resend(testContext(t), known.ID, fax.Order{Number: "0398", Key: "resend-1"})
		if fax.KindOf(err) != fax.Unavailable ||
			!strings.Contains(err.Error(), "resending or forwarding this fax needs a quorum") {
			t.Errorf("a resend: %v", err)
		}
		first := must(submit("new-1", true))(t)
		if again, err := submit("new-1", false); err != nil || first.Alone != "north" || again.ID != first.ID {
			t.Errorf("with AllowDuplicate: %+v; its retry: %+v, %v", first, again, err)
		}
	})
}

// An island queues scheduled faxes, and the merge resolves their keys: a retry at the other
// nodes is the same fax, and a different fax under the same key or id is not lost.
func TestScheduledKeyOnAnIsland(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{after: 3 * time.Second}, func(t *testing.T, w *testCluster) {
		if err := w.login("north", "admin").AddAccount(testContext(t), "other", password, fax.Individual); err != nil {
			t.Fatal(err)
		}
		tomorrow := fax.At(time.Now().Add(24 * time.Hour))
		submit := func(c *clientlib.Client, key, title string) fax.Job {
			t.Helper()
			order := fax.Order{Number: "0399", Key: key, Title: title, NotBefore: tomorrow}
			return must(c.Submit(testContext(t), order, strings.NewReader(title), int64(len(title)), nil))(t)
		}
		stop := func(names ...string) {
			for _, name := range names {
				if err := w.nodes[name].Close(); err != nil {
					t.Fatal(err)
				}
			}
		}

		north := w.login("north", "admin")
		stop("south", "west")
		waitFor(t, "north is an island", func() bool { _, alone := w.nodes["north"].Cluster().Alone(); return alone })
		for _, key := range []string{"only-here", "re-tried", "re-used", "other-account"} {
			if j := submit(north, key, "island "+key); j.ID != key || j.Alone != "" {
				t.Errorf("%s has the id %q, and is reserved for %q", key, j.ID, j.Alone)
			}
		}
		north.Close()
		stop("north")

		w.open("south")
		w.open("west")
		waitFor(t, "a leader", func() bool { return w.nodes["south"].Cluster().IsLeader() || w.nodes["west"].Cluster().IsLeader() })
		admin := w.login("south", "admin")
		submit(admin, "re-tried", "island re-tried")
		submit(admin, "re-used", "majority")
		submit(w.login("south", "other"), "other-account", "not the admin's")

		w.open("north")
		var got []string
		waitFor(t, "the merge", func() bool {
			got = nil
			for _, j := range must(admin.Jobs(testContext(t), fax.JobFilter{}))(t) {
				got = append(got, fmt.Sprint(j.Title, ": ", j.State))
			}
			slices.Sort(got)
			return slices.Contains(got, "island other-account: queued") // imported last
		})
		want := []string{"island only-here: queued", "island other-account: queued", "island re-tried: queued", "island re-used: held", "majority: queued"}
		if !slices.Equal(got, want) {
			t.Errorf("faxes after the merge:\n got %q\nwant %q", got, want)
		}
	})
}

// The leader gets a request, and its response is lost.
func TestKeyInDoubt(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		at := names[slices.IndexFunc(names, func(name string) bool { return !w.nodes[name].cluster.IsLeader() })]
		admin, leader := w.login(at, "admin"), w.nodes[w.nodes[at].cluster.Leader()].cluster
		for i, to := range [][]fax.Recipient{{{Number: "0399"}}, {{Number: "0399"}, {Number: "0398"}}} {
			submit := func() error {
				order := fax.Order{Key: fmt.Sprint("key-", i)}
				files := []clientlib.Document{{Content: strings.NewReader("findings"), Size: 8}}
				_, err := admin.SubmitTo(t.Context(), order, to, files, clientlib.Progress{})
				return err
			}
			time.Sleep(time.Minute)
			for _, other := range names { // so that the cut precedes the commit
				w.net.Delay(w.addr(other), w.addr(leader.Name()), 50*time.Millisecond)
			}
			go func(before uint64) {
				for leader.Position().Logged == before && t.Context().Err() == nil {
					time.Sleep(5 * time.Millisecond)
				}
				for _, other := range names {
					w.net.Break(w.addr(other), w.addr(at))
				}
			}(leader.Position().Logged)
			for range 2 {
				if err := submit(); fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "may have been accepted") {
					t.Errorf("to %v: %v", to, err)
				}
			}
			w.net.Mend()
			time.Sleep(2 * time.Minute)
			w.succeeds(submit())
		}
		if jobs := must(admin.Jobs(t.Context(), fax.JobFilter{}))(t); len(jobs) != 3 {
			t.Errorf("%d faxes, want 3", len(jobs))
		}
	})
}
