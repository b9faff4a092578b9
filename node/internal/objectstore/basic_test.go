package objectstore_test

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/node/internal/objectstore"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// oldBucket has the methods of release 0.5.
type oldBucket struct {
	objectstore.BasicBucket
	missing    error  // the result of Get for a missing object
	unreadable string // an object for which Get fails likewise
	versioned  bool
	unsure     error
}

func (b *oldBucket) Versioned(context.Context) (bool, error) { return b.versioned, b.unsure }

func (b *oldBucket) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	body, size, err := b.BasicBucket.Get(ctx, name)
	if err != nil || name == b.unreadable {
		return nil, 0, b.missing
	}
	return body, size, nil
}

func TestExtend(t *testing.T) {
	full, ctx := &storetest.Bucket{}, t.Context()
	if objectstore.Extend(full) != full || objectstore.Extend(nil) != nil {
		t.Error("Extend has wrapped a complete bucket or nil")
	}
	old := &oldBucket{BasicBucket: full, missing: fs.ErrNotExist}
	f := objectstore.NewFolder(objectstore.Extend(old), nil)
	if err := objectstore.Try(ctx, f.Bucket); err != nil {
		t.Errorf("Try: %v", err)
	}
	if err := f.List(ctx, func(*objectstore.Listing) error { return nil }); !errors.Is(err, objectstore.ErrNoListing) {
		t.Errorf("List = %v, want ErrNoListing", err)
	}
	for _, step := range []struct {
		versioned      bool
		unsure, hazard error
		warnings       int
	}{
		{unsure: fs.ErrPermission, warnings: 2},
		{versioned: true, hazard: objectstore.ErrVersioned, warnings: 1},
		{unsure: fs.ErrPermission, hazard: objectstore.ErrVersioned, warnings: 2},
		{warnings: 1},
	} {
		old.versioned, old.unsure = step.versioned, step.unsure
		warnings, hazard := f.Inspect(ctx)
		if hazard != step.hazard || len(warnings) != step.warnings || !slices.Contains(warnings, objectstore.ErrNoListing.Error()) {
			t.Errorf("Inspect = %q, %v; want %d warnings and %v", warnings, hazard, step.warnings, step.hazard)
		}
	}
}

func TestCounterWithUnknownErrors(t *testing.T) {
	objects, ctx := &storetest.Bucket{}, t.Context()
	old := &oldBucket{BasicBucket: objects, missing: errors.New("failed")}
	f := objectstore.NewFolder(objectstore.Extend(old), nil)
	expect := func(when string, count uint64, want error) {
		t.Helper()
		if c, err := f.Counter(ctx); c != (objectstore.Counter{Count: count}) || err != want {
			t.Errorf("%s: Counter = %+v, %v; want count %d, %v", when, c, err, count, want)
		}
	}
	expect("without the folder", 0, old.missing)
	if err := f.Mark(ctx); err != nil {
		t.Fatal(err)
	}
	expect("in a folder of 0.5", 0, nil)
	if err := f.SetCounter(ctx, objectstore.Counter{Count: 7}); err != nil {
		t.Fatal(err)
	}
	old.unreadable = f.Name + "/COUNTER"
	expect("during a failure", 0, old.missing)
	old.unreadable = ""
	expect("after the failure", 7, nil)
}
