//go:build linux

package scenario

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// islandTimeout limits the wait for a node to detect loss of quorum, and for the others to
// catch up after it reconnects.
const islandTimeout = 2 * time.Minute

// TestIsland kills two of three nodes. The third must keep sending and receiving, even
// after its own crash. When the others return, every node must have each fax exactly once.
func TestIsland(t *testing.T) {
	ground.Long(t, "TestIsland of package node")
	t.Parallel()
	l := newLab(t)
	l.exchange(t, lineSpeed)
	north := l.initCluster(t, "north", "0301", "0302")
	nodes := []*node{north, l.join(t, north, "south", 1), l.join(t, north, "west", 2)}
	awaitLeader(t, nodes)
	mark := north.proc.output.mark()
	for _, n := range nodes[1:] {
		n.proc.kill()
	}
	north.proc.output.await(t, mark, "no quorum; this node goes on alone", islandTimeout)
	clerk := north.login(t, "admin", adminPassword)
	first := submitFax(t, clerk, "first")
	if first.Alone != "north" {
		t.Errorf("the clerk is not told that north alone has the fax: %+v", first)
	}
	awaitSent(t, north, clerk, first.ID)
	ctx, cancel := context.WithTimeout(t.Context(), 5*islandTimeout) // for the rest of the test
	defer cancel()
	expectError(t, "a new account", clerk.AddAccount(ctx, "late", adminPassword, fax.Individual), fax.Unavailable, "north", "changing accounts or rights needs a quorum", "after the node reconnects")
	nodesSeen, err := clerk.Cluster(ctx)
	if err != nil || !isIsland(nodesSeen, "north") {
		t.Errorf("the clerk does not see that north is cut off: %+v, %v", nodesSeen, err)
	}
	token := clerk.Session().Token
	if err := clerk.Logout(ctx); err != nil {
		t.Fatal(err)
	}

	firstLost := lostCalls(first.ID, north.proc)
	north.proc.kill() // the island's state must be durable
	north.run(t)
	expectError(t, "the session that was logged out", resume(ctx, north.clientAddr, token), fax.BadLogin)
	clerk = north.login(t, "admin", adminPassword)
	if j, err := clerk.Job(ctx, first.ID); err != nil || j.State != fax.Done {
		t.Errorf("after the restart: %+v, %v", j, err)
	}
	second := submitFax(t, clerk, "second")
	awaitSent(t, north, clerk, second.ID)

	mark = north.proc.output.mark()
	for _, n := range nodes[1:] {
		n.run(t)
	}
	north.proc.output.await(t, mark, "quorum restored", islandTimeout)
	for _, n := range nodes {
		checkMerged(t, n, map[string]int{first.ID: firstLost, second.ID: lostCalls(second.ID, north.proc)})
		// The logout is committed after the merge.
		waitUntil(t, "the session that was logged out is refused at "+n.name, islandTimeout, func() bool {
			err := resume(ctx, n.clientAddr, token)
			return err != nil && fax.KindOf(err) == fax.BadLogin
		})
	}
	if isIsland(must(clerk.Cluster(ctx))(t), "north") {
		t.Error("north still counts as cut off")
	}
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func submitFax(t *testing.T, c *clientlib.Client, title string) fax.Job {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	text := []byte("from an island: " + title + "\n")
	return must(c.Submit(ctx, fax.Order{Number: "0302", Title: title}, bytes.NewReader(text), int64(len(text)), nil))(t)
}

func awaitSent(t *testing.T, n *node, c *clientlib.Client, id string) {
	t.Helper()
	waitUntil(t, "the fax is sent by "+n.name+" alone", sendTimeout, func() bool {
		ctx, cancel := requestContext(t)
		defer cancel()
		return must(c.Job(ctx, id))(t).State == fax.Done
	})
}

func isIsland(nodes []fax.NodeStatus, name string) bool {
	for _, n := range nodes {
		if n.Node.Name == name {
			return n.Alone != 0
		}
	}
	return false
}

// checkMerged checks that a node has each of the island's faxes exactly once. ids maps each
// job to its number of lost calls, each of which may have delivered a duplicate page.
func checkMerged(t *testing.T, n *node, ids map[string]int) {
	t.Helper()
	least, most := len(ids), len(ids)
	for _, lost := range ids {
		most += lost
	}
	c := n.login(t, "admin", adminPassword)
	waitUntil(t, n.name+" has what came in", islandTimeout, func() bool {
		ctx, cancel := requestContext(t)
		defer cancel()
		come := len(must(c.Inbox(ctx, 0))(t))
		return come >= least && come <= most
	})
	ctx, cancel := requestContext(t)
	defer cancel()
	for id, lost := range ids {
		if j, err := c.Job(ctx, id); err != nil || j.State != fax.Done || j.Tries != 1+lost || j.Alone != "" {
			t.Errorf("at %s: %+v, %v", n.name, j, err)
		}
		var pages bytes.Buffer
		waitUntil(t, "the pages can be had at "+n.name, islandTimeout, func() bool {
			pages.Reset()
			_, err := c.Fetch(ctx, id, &pages)
			return err == nil
		})
	}
	seen := map[string]int{}
	for i, e := range must(c.EventsAfter(ctx, 0, 0))(t) {
		if e.Seq != uint64(i+1) {
			t.Errorf("at %s event %d has number %d", n.name, i+1, e.Seq)
		}
		seen[fmt.Sprint(e.Kind, " ", e.Fax)]++
	}
	for id, lost := range ids {
		for kind, want := range map[fax.EventKind]int{fax.EventQueued: 1, fax.EventDialing: 1 + lost, fax.EventPage: 1, fax.EventSent: 1} {
			if seen[fmt.Sprint(kind, " ", id)] != want {
				t.Errorf("at %s %s is told of %s %d times", n.name, kind, id, seen[fmt.Sprint(kind, " ", id)])
			}
		}
	}
}
