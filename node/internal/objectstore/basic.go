package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/cluster/blob"
)

// ErrNoListing is the result of List for a bucket that Extend has wrapped.
var ErrNoListing = errors.New("the bucket cannot list its objects, so unknown objects are not found")

// ErrVersioned is the hazard of a bucket whose Delete would be confirmed without erasing anything.
const ErrVersioned ruleError = "the bucket keeps versions of deleted faxes, so archiving and deletion wait; " +
	"suspend versioning and delete the old versions"

// Extend returns b if it is a Bucket or nil. Otherwise it wraps b as a bucket of release 0.5.
func Extend(b BasicBucket) Bucket {
	if full, ok := b.(Bucket); ok || b == nil {
		return full
	}
	return &extended{BasicBucket: b}
}

type extended struct {
	BasicBucket
	versioned atomic.Bool // the last successful result of Versioned
}

// Get allows for any error about a missing object, because release 0.5 exported none. Only for the
// counter must absence be told from an outage, and a write that does not replace settles that.
func (b *extended) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	body, size, err := b.BasicBucket.Get(ctx, name)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, blob.ErrNotFound) {
		return nil, 0, blob.ErrNotFound
	}
	folder, isCounter := strings.CutSuffix(name, counterName)
	if err == nil || !isCounter || (Folder{Bucket: b, Name: folder}).Check(ctx) != nil {
		return body, size, err
	}
	const zero = "{}"
	_ = b.Put(ctx, name, strings.NewReader(zero), int64(len(zero)), false) // fails if the counter exists
	return b.BasicBucket.Get(ctx, name)
}

func (*extended) List(context.Context, string, func(string, bool) error) error { return ErrNoListing }

func (b *extended) Inspect(ctx context.Context, _ string) (warnings []string, hazard error) {
	warnings = []string{ErrNoListing.Error()}
	versioned, err := false, errors.ErrUnsupported
	if v, ok := b.BasicBucket.(versioner); ok {
		versioned, err = v.Versioned(ctx)
	}
	if err != nil {
		warnings = append(warnings, fmt.Sprintf("cannot check that the bucket keeps no versions: %v", err))
	} else {
		b.versioned.Store(versioned)
	}
	if b.versioned.Load() {
		return warnings, ErrVersioned
	}
	return warnings, nil
}

type versioner interface {
	// Versioned reports whether the bucket keeps deleted objects.
	Versioned(ctx context.Context) (bool, error)
}
