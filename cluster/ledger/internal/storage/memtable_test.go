package storage

import (
	"maps"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground/property"
	"go.etcd.io/bbolt"
	"pgregory.net/rapid"
)

// The file, the memtable and an island's changes read as one sorted map, whichever way a cursor
// turns. A published memtable never changes.
func TestMemtableAgainstMap(t *testing.T) {
	d := fresh(t)
	check(t, d.OpenOverlay(d.path+".overlay", "north", 1))
	defer d.CloseOverlay()
	key := rapid.StringOfN(rapid.SampledFrom([]rune("abcd")), 1, 2, -1)
	property.Check(t, func(rt *rapid.T) {
		begin := func(db *bbolt.DB) *bbolt.Tx {
			tx, err := db.Begin(true)
			if err != nil {
				rt.Fatal(err)
			}
			return tx
		}
		st, over := Tx{base: begin(d.bolt)}, begin(d.overlay.bolt)
		defer st.base.Rollback()
		defer over.Rollback()
		var states []Tx
		var wants []map[string]string
		want := map[string]string{}
		for layer := range 5 {
			if layer == 4 {
				st.over = &overlayTx{over, d.overlay}
			} else if layer > 0 {
				st.recent = st.recent.edit()
			}
			for range rapid.IntRange(0, 15).Draw(rt, "writes") {
				k, value := key.Draw(rt, "key"), []byte(nil)
				if delete(want, k); rapid.IntRange(0, 2).Draw(rt, "kind") > 0 {
					want[k] = rapid.StringN(0, 2, -1).Draw(rt, "value")
					value = []byte(want[k])
				}
				if err := st.Put(inDocs, []byte(k), value); err != nil {
					rt.Fatal(err)
				}
			}
			states, wants = append(states, st), append(wants, maps.Clone(want))
		}
		for i, st := range states {
			order := slices.Sorted(maps.Keys(wants[i]))
			c, at := st.Cursor(inDocs), -1
			for range 30 {
				var k, v []byte
				switch move := rapid.IntRange(0, 7).Draw(rt, "move"); {
				case move == 0:
					at = len(order) - 1
					k, v = c.Last()
				case move == 1 || at < 0 || at == len(order):
					from := key.Draw(rt, "from")
					at, _ = slices.BinarySearch(order, from)
					if value, ok := wants[i][from]; (st.Get(inDocs, []byte(from)) != nil) != ok || string(st.Get(inDocs, []byte(from))) != value {
						rt.Fatalf("layer %d: wrong value for %q", i, from)
					}
					if k, v = c.Seek([]byte(from)); move%2 == 0 {
						at--
						k, v = c.Prev()
					}
				case move%2 == 0:
					at--
					k, v = c.Prev()
				default:
					at++
					k, v = c.Next()
				}
				if inside := at >= 0 && at < len(order); inside != (k != nil) || inside && (string(k) != order[at] || string(v) != wants[i][order[at]]) {
					rt.Fatalf("layer %d: the cursor is at %q = %q, want position %d of %q", i, k, v, at, wants[i])
				}
			}
		}
	})
}
