package courier

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// placeByName puts node "x-1" at site "x". Branches have thin links.
func placeByName(node string) (site string, grade int) {
	site, _, _ = strings.Cut(node, "-")
	if strings.HasPrefix(site, "branch") {
		grade = 1
	}
	return site, grade
}

// carry counts bytes on the thin links between two nodes, and returns how long they take at 1 Mbit/s.
func (w *testCluster) carry(a, b string, size int) (took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for near, far := range map[string]string{a: b, b: a} {
		site, grade := placeByName(near)
		if other, _ := placeByName(far); other != site && grade > 0 {
			w.carried[site] += size
			took = time.Duration(size) * 8 * time.Microsecond
		}
	}
	return took
}

// importBook writes random entries and returns their size. They compress to no less than five eighths,
// so a second transfer exceeds that size.
func (w *testCluster) importBook(node string, batches int) (size int) {
	for batch := range batches {
		var edits []roaming.Edit
		for i := range 200 {
			note := ""
			for range 35 {
				note += rand.Text()
			}
			edits = append(edits, edit(fmt.Sprint(batch, "-", i), "note", note))
			size += len(note)
		}
		w.write(node, edits...)
		time.Sleep(100 * time.Millisecond)
	}
	w.nodes[node].Flush(w.t.Context())
	return size
}

func TestLargeChangeCrossesAThinLinkOnce(t *testing.T) {
	t.Parallel() // disk-bound
	for _, writer := range []string{"branch1-2", "office"} {
		synctest.Test(t, func(t *testing.T) {
			w := newTestCluster(t, 0, "branch1-1", "branch1-2", "branch2-1", "branch2-2", "centre", "office")
			defer w.close()
			time.Sleep(syncEvery - 2*time.Second) // anti-entropy runs during the transfer
			size := w.importBook(writer, 3)
			time.Sleep(10 * time.Second)
			w.awaitConverged(time.Second)
			w.mu.Lock()
			defer w.mu.Unlock()
			t.Logf("%d bytes written at %s; carried: %v", size, writer, w.carried)
			if max(w.carried["branch1"], w.carried["branch2"]) > size {
				t.Error("the change crossed a link more than once")
			}
		})
	}
}

func TestLargeChangeBesideAnOlderNode(t *testing.T) {
	t.Parallel()                                         // disk-bound
	for _, older := range []string{"branch", "centre"} { // the writer, the relay
		synctest.Test(t, func(t *testing.T) {
			w := newTestCluster(t, 0, "branch", "centre", "office")
			defer w.close()
			w.mu.Lock()
			delete(w.nodes[older].answers, methodPeek)
			delete(w.nodes[older].answers, methodRelay)
			w.mu.Unlock()
			w.importBook("branch", 1)
			w.awaitConverged(3 * time.Second)
		})
	}
}
