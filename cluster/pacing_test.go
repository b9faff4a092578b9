package cluster

import (
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A site's limit applies to what it sends and to what it receives, but not within the site.
func TestSiteRateLimit(t *testing.T) {
	ground.Long(t)
	for site, want := range map[string]time.Duration{"south": 10 * time.Second, "north": 0} {
		t.Run(site, func(t *testing.T) {
			simulate(t, func(t *testing.T, w *testCluster) {
				w.alter = func(o *Options) { o.Site = map[string]string{"north": "north", "south": site}[o.Name] }
				w.bootstrap()
				w.addNodes("south")
				time.Sleep(2 * time.Minute) // virtual; the connections from before the sites were known expire
				w.nodes["south"].SetRateLimit(100_000)
				random := rand.NewChaCha8([32]byte{})
				for name, c := range w.nodes {
					begun := time.Now()
					_, copies, err := c.Blobs().Put(testContext(t), io.LimitReader(random, 1e6))
					if took := time.Since(begun); err != nil || copies != 2 || (took-want).Abs() > time.Second {
						t.Errorf("from %s: %d copies after %v, want %v: %v", name, copies, took, want, err)
					}
				}
			})
		})
	}
}
