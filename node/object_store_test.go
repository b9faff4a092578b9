package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// ownBucket has only the methods that the manual asks of a program's bucket. Its errors are its own.
type ownBucket struct {
	objectstore.BasicBucket
	versioned atomic.Bool
}

func (b *ownBucket) Versioned(context.Context) (bool, error) { return b.versioned.Load(), nil }

func (b *ownBucket) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	body, size, err := b.BasicBucket.Get(ctx, name)
	if err != nil {
		err = errors.New("no such key")
	}
	return body, size, err
}

func TestOwnBucket(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		north, objects := w.nodes["north"], &storetest.Bucket{}
		bucket := &ownBucket{BasicBucket: objects}
		reconfigure(t, north, "OBJECTSTORE", func(c *Config) { c.ObjectStore.Bucket = bucket })
		admin := w.login("north", "admin")
		job := sendAt(t, admin, "0221123456", time.Now().Add(time.Hour))
		must(admin.Direct(testContext(t), job.ID, fax.Cancelled))(t)
		waitFor(t, "the fax is only in the bucket", func() bool {
			return len(objects.Documents()) > 0 && !w.stores("north", job.Fax.Hash)
		})
		if _, err := north.objectStore().Compare(testContext(t), "admin"); !errors.Is(err, objectstore.ErrNoListing) {
			t.Errorf("Compare = %v, want ErrNoListing", err)
		}
		if pages := fetch(t, admin, job.ID); len(pages) != 1 {
			t.Errorf("fetched %d pages, want 1", len(pages))
		}
		time.Sleep(20 * time.Minute)
		if alarms := fmt.Sprint(north.conditions.Current()); strings.Contains(alarms, "bucket") {
			t.Errorf("alarms about a working bucket: %s", alarms)
		}

		bucket.versioned.Store(true)
		waitFor(t, "versioning raises an alarm", func() bool {
			return strings.Contains(fmt.Sprint(north.conditions.Current()), "keeps versions")
		})
		changes := objects.Changes.Load()
		must(admin.Delete(testContext(t), job.ID, true))(t)
		time.Sleep(70 * time.Minute) // an upload settles for an hour
		if n := objects.Changes.Load() - changes; n > 0 {
			t.Errorf("%d writes and deletions in a versioned bucket, want none", n)
		}
		bucket.versioned.Store(false)
		waitFor(t, "the fax is erased", func() bool { return len(objects.Documents()) == 0 })
	})
}
