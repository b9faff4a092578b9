package connectivity

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// access is a site's line to the network's core: rates in Mbit/s, and the one-way delay in ms.
type access struct{ up, down, delay float64 }

var kinds = map[byte]access{
	'F': {100, 100, 2},   // fast
	'D': {100, 100, 50},  // distant
	'S': {100, 100, 300}, // satellite
	'B': {1, 8, 20},      // branch
	'N': {2, 2, 1},       // near but thin
}

// network runs a Meter for each word of a layout. The word is the node's site, and its first letter
// the kind of line.
type network struct {
	Table
	queue atomic.Int64 // time.Duration; on the line of the first node
	limit atomic.Int64 // of every site
}

func start(t *testing.T, layout string, jitter time.Duration) *network {
	n, sites := new(network), map[string]string{}
	for i, site := range strings.Fields(layout) {
		sites[string(rune('a'+i))] = site
	}
	n.SetMembers(sites)
	for name, site := range sites {
		others := slices.DeleteFunc(slices.Sorted(maps.Keys(sites)), func(o string) bool { return o == name })
		var echoes atomic.Uint64
		go Meter{
			Name: name, Table: &n.Table, Sites: func() map[string]string { return sites }, Others: func() []string { return others },
			Limit:   n.limit.Load,
			Publish: func(b []byte) { n.Learn(name, b) },
			Echo: func(_ context.Context, to string, padding int) (time.Duration, bool) {
				took := time.Duration(rand.New(rand.NewPCG(echoes.Add(1), 0)).Float64() * float64(jitter))
				if a, b := kinds[site[0]], kinds[sites[to][0]]; site != sites[to] {
					took += time.Duration(2e6*(a.delay+b.delay) + 8e3*float64(padding)/min(a.up, b.down))
				}
				if name == "a" || to == "a" {
					took += time.Duration(n.queue.Load())
				}
				return took, true
			},
		}.Run(t.Context())
	}
	return n
}

// poor returns a digit for each node: 0 if it has the best grade, otherwise 1.
func (t *Table) poor() (digits string) {
	for _, node := range slices.Sorted(maps.Keys(t.Links())) {
		digits += fmt.Sprint(min(t.Links()[node].Grade, 1))
	}
	return digits
}

func TestLayouts(t *testing.T) {
	for _, c := range []struct {
		why, layout, want string
		jitter            time.Duration
	}{
		{"mostly branches", "B1 B2 B3 B4 B5 B6 F1 F2 F3", "111111000", time.Millisecond},
		{"one head office", "B1 B2 B3 F1", "1110", time.Millisecond},
		{"two sites", "B1 F1", "10", time.Millisecond},
		{"a thin link with a short round trip", "N1 F1 F2 F3", "1000", time.Millisecond},
		{"a distant data centre", "D1 F1 F2 F3", "1000", time.Millisecond},
		{"two servers in one branch", "B1 B1 F1 F2", "1100", time.Millisecond},
		{"only branches", "B1 B2 B3", "000", time.Millisecond},
		{"a busy LAN", "F F F F F F", "000000", 8 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := start(t, c.layout, c.jitter)
			time.Sleep(5 * time.Minute)
			if got := n.poor(); got != c.want {
				t.Errorf("%s: got %s, want %s: %v", c.why, got, c.want, n.Links())
			}
		})
	}
}

func TestBroadLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, "F1 F2 F3 D1 B1 N1 S1", time.Millisecond)
		want := func(when, want string) {
			t.Helper()
			got := ""
			for _, node := range slices.Sorted(maps.Keys(n.Links())) {
				got += fmt.Sprint(min(n.Links()[node].BulkGrade(), 1))
			}
			if got != want {
				t.Errorf("%s: got %s, want %s: %v", when, got, want, n.Links())
			}
		}
		time.Sleep(5 * time.Minute)
		want("without a limit", "0000111")
		n.limit.Store(600_000 / 8)
		time.Sleep(time.Minute)
		want("with a rate limit", "0001111")
		n.limit.Store(0)
		time.Sleep(time.Minute)
		want("after the limit", "0000111")
		n.Learn("d", []byte(`{"rate":12500000,"rtt":104000000,"rtt2":104000000}`))
		want("with release 0.6 at the distant site", "0001111")
	})
}

func TestOnlyLastingDelayCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, "F1 F2 F3 F4", 0)
		for i, step := range []struct {
			queue, lasts time.Duration
			want         string
		}{{0, 20 * time.Minute, "0000"}, {300 * time.Millisecond, 10 * time.Minute, "0000"}, {300 * time.Millisecond, 6 * time.Minute, "1000"}, {0, 5 * time.Minute, "0000"}} {
			n.queue.Store(int64(step.queue))
			time.Sleep(step.lasts)
			if got := n.poor(); got != step.want {
				t.Errorf("step %d: got %s, want %s", i, got, step.want)
			}
		}
	})
}

func TestUnmeasuredNodes(t *testing.T) {
	var table Table
	table.SetMembers(map[string]string{"a": "", "b": "", "c": ""})
	table.Learn("a", []byte(`{"rate":12500000}`))
	table.Learn("b", []byte(`{"rate":125000}`))
	for _, bad := range []string{"", "{}", `{"rate":-1}`, `{"rate":1,"rtt":-1}`, `{"rate":1,"rtt2":9223372036854775807}`} {
		if table.Learn("a", []byte(bad)) {
			t.Errorf("%q was stored", bad)
		}
	}
	if got := table.poor(); got != "011" {
		t.Errorf("beside a branch: %s", got)
	}
	table.SetMembers(map[string]string{"a": "", "c": ""})
	if got := table.poor(); got != "00" {
		t.Errorf("after the branch has left: %s", got)
	}
}

func TestSimilarLinksShareAGrade(t *testing.T) {
	for rate := int64(10_000); rate < thinRate; rate += rate / 10 {
		links := map[string]Link{"office": {Rate: MaxRate}, "a": {Rate: rate}, "b": {Rate: rate + rate/4}}
		if grade(links); links["a"].Grade != 1 || links["b"].Grade != 1 {
			t.Errorf("%v", links)
		}
	}
}
