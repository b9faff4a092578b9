package offload

import (
	"context"
	"io"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

// pacedBucket is a bucket whose transfers leave room on the site's link.
type pacedBucket struct {
	objectstore.Bucket
	cluster *cluster.Cluster
}

func (b pacedBucket) Put(ctx context.Context, name string, content io.Reader, size int64, replace bool) error {
	return b.Bucket.Put(ctx, name, b.cluster.PaceBackground(ctx, content), size, replace)
}

func (b pacedBucket) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	body, size, err := b.Bucket.Get(ctx, name)
	if err != nil {
		return nil, 0, err
	}
	return struct {
		io.Reader
		io.Closer
	}{b.cluster.PaceBackground(ctx, body), body}, size, nil
}
