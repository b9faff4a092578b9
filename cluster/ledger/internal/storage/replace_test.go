package storage

import (
	"io"
	"testing"
)

// A node can receive snapshots from Raft and from its feed at the same time. Neither may touch the
// other's file, and a crash leaves neither behind.
func TestOverlappingReplacements(t *testing.T) {
	snapshot := func(r records) *Copy {
		source := fresh(t)
		write(t, source, r)
		c, err := source.Copy(nil)
		check(t, err)
		t.Cleanup(c.Release)
		return c
	}
	d, slow, quick := fresh(t), numbered(0, 50), numbered(100, 1)
	_, err := d.Replace(func(w io.Writer) error {
		check(t, replace(d, snapshot(quick)))
		_, err := snapshot(slow).WriteTo(w)
		again := crashed(t, d)
		expect(t, "after a kill", again, quick)
		check(t, again.Close())
		if left := beside(t, again); left != nil {
			t.Errorf("files remain after a kill: %q", left)
		}
		return err
	}, func(Position) bool { return true })
	check(t, err)
	expect(t, "afterwards", d, slow)
}
