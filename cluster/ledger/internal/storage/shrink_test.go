package storage

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
)

// Shrink keeps every change made while it runs. A process that is killed at any step finds all
// records, and no leftover file.
func TestShrink(t *testing.T) {
	defer func(step int) { shrinkStep = step }(shrinkStep)
	shrinkStep = 8 << 10
	d, want, random := buffered(t, maxWAL), numbered(0, 200), rand.New(rand.NewPCG(1, 2))
	write(t, d, want)
	check(t, d.shrink(t.Context(), func() {
		changes := records{fmt.Sprint(random.IntN(200)): "", fmt.Sprint(random.IntN(400)): "new"}
		write(t, d, changes)
		want.apply(changes)
		again := crashed(t, d)
		expect(t, "after a kill", again, want)
		check(t, again.Close())
		if left := beside(t, again); left != nil {
			t.Errorf("files remain after a kill: %q", left)
		}
	}))
	expect(t, "afterwards", crashed(t, d), want)
}

func TestShrinkYieldsToReplace(t *testing.T) {
	d, newer, want := fresh(t), fresh(t), numbered(0, 1)
	write(t, newer, want)
	c, err := newer.Copy(nil)
	check(t, err)
	defer c.Release()
	if d.shrink(t.Context(), sync.OnceFunc(func() { check(t, replace(d, c)) })) == nil {
		t.Error("Shrink did not notice the new file")
	}
	expect(t, "afterwards", d, want)
}
