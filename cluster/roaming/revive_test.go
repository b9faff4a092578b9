package roaming

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground/property"
	"go.etcd.io/bbolt"
	"pgregory.net/rapid"
)

// pullAsOlderRelease syncs s from other with the plain join, as a release without revival does.
func pullAsOlderRelease(t testingT, s, other *Store, now time.Time) {
	v, err := s.Vector()
	if err != nil {
		t.Fatalf("%v", err)
	}
	p, err := other.Page(now, Ask{Vector: v})
	if err == nil {
		err = s.update(func(tx *bbolt.Tx) error {
			for _, r := range p.Records {
				old, err := read(tx, r.Key)
				if err == nil {
					_, err = change(tx, old, join(old, r))
				}
				if err != nil {
					return err
				}
			}
			return advance(tx, p.Covered, nil)
		})
	}
	if err != nil {
		t.Fatalf("%v", err)
	}
}

func TestDeletedAndEdited(t *testing.T) {
	whole := map[string]string{"name": "Clinic", "note": "ward 3", "fax": "2"}
	later := noon.Add(time.Hour)
	for name, c := range map[string]struct {
		merge func(t *testing.T, deleter, editor *Store)
		want  map[string]string
	}{
		"at the deleter": {func(t *testing.T, d, e *Store) { pull(t, d, e, later) }, whole},
		"at the editor":  {func(t *testing.T, d, e *Store) { pull(t, e, d, later) }, whole},
		"by a copy":      {func(t *testing.T, d, e *Store) { fullCopy(t, e, d, later) }, whole},
		"older deleter": {func(t *testing.T, d, e *Store) {
			pullAsOlderRelease(t, d, e, later)
			pull(t, e, d, later)
			pullAsOlderRelease(t, d, e, later)
			assertEqual(t, d, e)
		}, whole},
		"older editor": {func(t *testing.T, d, e *Store) {
			pull(t, d, e, later)
			pullAsOlderRelease(t, e, d, later)
			assertEqual(t, d, e)
		}, whole},
		"tombstone purged": {func(t *testing.T, d, e *Store) {
			if n, err := d.Sweep(noon.Add(2*MaxGone), func(Mark) bool { return false }); n != 1 || err != nil {
				t.Fatal(n, err)
			}
			fullCopy(t, e, d, later)
		}, whole},
		"a later edit outlasts the revival": {func(t *testing.T, d, e *Store) {
			pull(t, d, e, later)
			write(t, e, noon.Add(time.Minute), "1", "name", "Hospital")
		}, map[string]string{"name": "Hospital", "note": "ward 3", "fax": "2"}},
		"created again": {func(t *testing.T, d, e *Store) { write(t, d, later, "1", "name", "Lab", "fax", "3") }, map[string]string{"name": "Lab", "fax": "3"}},
		"deleted again": {func(t *testing.T, d, e *Store) {
			pull(t, d, e, later)
			write(t, d, later, "1")
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			deleter, editor := pair(t)
			write(t, deleter, noon, "1", "name", "Clinic", "note", "ward 3", "fax", "1")
			pull(t, editor, deleter, noon)
			write(t, deleter, noon.Add(time.Second), "1")
			write(t, editor, noon.Add(2*time.Second), "1", "fax", "2")
			c.merge(t, deleter, editor)
			for range 2 {
				pull(t, deleter, editor, later)
				pull(t, editor, deleter, later)
			}
			assertEqual(t, deleter, editor)
			if got := fields(t, editor, "1"); !maps.Equal(got, c.want) {
				t.Errorf("%v, want %v", got, c.want)
			}
		})
	}
}

// However three nodes edit, delete and sync a record, each sees it complete or not at all, and
// they converge.
func TestGoneOrWhole(t *testing.T) {
	dir, run := t.TempDir(), 0
	property.Check(t, func(t *rapid.T) {
		run++
		base := filepath.Join(dir, fmt.Sprint(run))
		os.Mkdir(base, 0o700)
		defer os.RemoveAll(base)
		var nodes []*Store
		for _, name := range []string{"east", "north", "west"} {
			s := nodeAt(t, base, name)
			defer s.Close()
			nodes = append(nodes, s)
		}
		now := noon
		write(t, nodes[0], now, "1", "name", "a", "fax", "a", "note", "a")
		pull(t, nodes[1], nodes[0], now)
		pull(t, nodes[2], nodes[0], now)
		for step := range rapid.IntRange(5, 25).Draw(t, "steps") {
			now = now.Add(time.Second)
			i := rapid.IntRange(0, 2).Draw(t, "node")
			s, other := nodes[i], nodes[(i+rapid.IntRange(1, 2).Draw(t, "other"))%3]
			switch action := rapid.SampledFrom([]string{"name", "fax", "note", "delete", "pull", "copy"}).Draw(t, "action"); {
			case action == "pull":
				pull(t, s, other, now)
			case action == "copy":
				fullCopy(t, s, other, now)
			case action == "delete":
				write(t, s, now, "1")
			case len(fields(t, s, "1")) > 0:
				write(t, s, now, "1", action, fmt.Sprint(step))
			}
			if got := fields(t, s, "1"); len(got) != 0 && len(got) != 3 {
				t.Fatalf("incomplete: %v", got)
			}
		}
		for range 3 {
			for _, s := range nodes {
				for _, other := range nodes {
					pull(t, s, other, now)
				}
			}
		}
		assertEqual(t, nodes[0], nodes[1])
		assertEqual(t, nodes[1], nodes[2])
		if got := fields(t, nodes[0], "1"); len(got) != 0 && len(got) != 3 {
			t.Fatalf("incomplete in the end: %v", got)
		}
	})
}
