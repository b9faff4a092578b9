package storage

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground/property"
	"go.etcd.io/bbolt"
	"pgregory.net/rapid"
)

// The two layers read as one, forwards and backwards.
func TestLayers(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		d := fresh(t)
		check(t, d.OpenOverlay(d.path+".overlay", "north", 1))
		keys := []string{"a", "b", "c", "d", "e", "f"}
		want := map[string]string{}
		write := func(st Tx, name string) {
			for range rapid.IntRange(0, 8).Draw(rt, name) {
				k, v := rapid.SampledFrom(keys).Draw(rt, "key"), rapid.StringN(0, 2, -1).Draw(rt, "value")
				if rapid.Bool().Draw(rt, "delete") {
					delete(want, k)
					if err := st.Put(inDocs, []byte(k), nil); err != nil {
						rt.Fatal(err)
					}
					continue
				}
				want[k] = v
				if err := st.Put(inDocs, []byte(k), []byte(v)); err != nil {
					rt.Fatal(err)
				}
			}
		}
		d.bolt.NoSync = true
		if err := d.bolt.Update(func(tx *bbolt.Tx) error { write(Tx{base: tx}, "base"); return nil }); err != nil {
			rt.Fatal(err)
		}
		if err := d.UpdateOverlay(func(st Tx) error { write(st, "over"); return nil }); err != nil {
			rt.Fatal(err)
		}
		order := make([]string, 0, len(want))
		for k := range want {
			order = append(order, k)
		}
		slices.Sort(order)
		if err := d.View(func(st Tx) error {
			var up, down []string
			c := st.Cursor(inDocs)
			for k, v := c.Seek([]byte("a")); k != nil; k, v = c.Next() {
				if up = append(up, string(k)); string(v) != want[string(k)] || string(st.Get(inDocs, k)) != string(v) {
					rt.Errorf("%s is %q, want %q", k, v, want[string(k)])
				}
			}
			for k, _ := c.Last(); k != nil; k, _ = c.Prev() {
				down = append(down, string(k))
			}
			slices.Reverse(down)
			if !slices.Equal(up, order) || !slices.Equal(down, order) {
				rt.Errorf("up %q, down %q, want %q", up, down, order)
			}
			for _, from := range append(keys, "", "g") {
				at, _ := slices.BinarySearch(order, from)
				k, _ := c.Seek([]byte(from))
				p, _ := c.Prev()
				if at < len(order) != (k != nil) || k != nil && string(k) != order[at] || at > 0 != (p != nil) || p != nil && string(p) != order[at-1] {
					rt.Errorf("from %q: %q, before it %q, in %q", from, k, p, order)
				}
			}
			return nil
		}); err != nil {
			rt.Fatal(err)
		}
		if _, err := d.CloseOverlay(); err != nil {
			rt.Fatal(err)
		}
	})
}
