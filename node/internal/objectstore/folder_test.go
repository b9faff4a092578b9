package objectstore_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

func document(size int) (hash string, open objectstore.Source) {
	text := strings.Repeat("patient ", size/8+1)[:size]
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text))), func() (io.ReadCloser, int64, error) {
		return io.NopCloser(strings.NewReader(text)), int64(size), nil
	}
}

func TestDamageIsFoundAndRepaired(t *testing.T) {
	for _, size := range []int{0, 100, 64 << 10, 64<<10 + 1, 200_000} {
		b, ctx := &storetest.Bucket{}, t.Context()
		f := objectstore.NewFolder(b, []byte("key"))
		hash, open := document(size)
		if err := errors.Join(f.Mark(ctx), f.Store(ctx, hash, open)); err != nil || len(b.Documents()) != 1 {
			t.Fatal(size, err)
		}
		for name, data := range b.Documents() {
			if strings.Contains(name, hash[:16]) || bytes.Contains(data, []byte("patient")) {
				t.Error("the store sees the hash or the content")
			}
			if err := f.Store(ctx, hash, open); err != nil || !bytes.Equal(b.Documents()[name], data) {
				t.Errorf("an intact object was not kept: %v", err)
			}
			flipped := bytes.Clone(data)
			flipped[len(data)/2] ^= 1
			for i, damaged := range [][]byte{nil, flipped, data[:len(data)-1], slices.Concat(data, []byte{0})} {
				b.Objects.Store(name, damaged)
				if err := f.Verify(ctx, hash); !errors.Is(err, objectstore.ErrLost) {
					t.Errorf("%d bytes, damage %d: %v", size, i, err)
				}
				if err := errors.Join(f.Store(ctx, hash, open), f.Verify(ctx, hash)); err != nil {
					t.Errorf("%d bytes, repair %d: %v", size, i, err)
				}
			}
		}
	}
}

// faulty acknowledges writes without storing them, and breaks downloads off.
type faulty struct{ objectstore.Bucket }

func (faulty) Put(context.Context, string, io.Reader, int64, bool) error { return nil }

func (b faulty) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	r, size, err := b.Bucket.Get(ctx, name)
	if size > 500 {
		r = io.NopCloser(io.MultiReader(io.LimitReader(r, 500), iotest.ErrReader(io.ErrUnexpectedEOF)))
	}
	return r, size, err
}

func TestFaultsOfTheStoreAreNoLoss(t *testing.T) {
	f, ctx := objectstore.NewFolder(&storetest.Bucket{}, nil), t.Context()
	hash, open := document(1000)
	if err := f.Verify(ctx, hash); !errors.Is(err, objectstore.ErrNoFolder) {
		t.Errorf("in the wrong bucket: %v", err)
	}
	broken := f
	broken.Bucket = faulty{f.Bucket}
	if broken.Store(ctx, hash, open) == nil || objectstore.Try(ctx, broken.Bucket) == nil {
		t.Error("a write that was only acknowledged counts")
	}
	if err := errors.Join(f.Mark(ctx), f.Store(ctx, hash, open), objectstore.Try(ctx, f.Bucket)); err != nil {
		t.Fatal(err)
	}
	if err := broken.Verify(ctx, hash); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("after a broken download: %v", err)
	}
}

// A bucket has no version number. Any other README, name or key would make its documents unreadable.
func TestReleasedLayout(t *testing.T) {
	const (
		readme = "This folder holds the encrypted documents of a faxmesh cluster. Do not change it.\n"
		name   = "faxmesh-a/74/74a019efc607e7350e2a25dad5f63ce2cf80efbe9146a8be6a751c88b4059929"
	)
	b := &storetest.Bucket{}
	f := objectstore.Folder{Bucket: b, Name: "faxmesh-a", Key: []byte("key")}
	b.Objects.Store("faxmesh-a/README", []byte(readme))
	hash, open := document(8)
	if err := errors.Join(f.Check(t.Context()), f.Store(t.Context(), hash, open)); err != nil {
		t.Fatal(err)
	}
	key, _ := hex.DecodeString("77dd9ca93f25558821f41b0c09a6f0a3bf120ccbbd17b52d8909235a6bde08ac")
	object := b.Documents()[name]
	content, _, err := blob.Decrypt(bytes.NewReader(object), int64(len(object)), key)
	if err != nil {
		t.Fatalf("no object has the released name and key: %v", err)
	}
	if text, err := io.ReadAll(content); string(text) != "patient " {
		t.Errorf("the object holds %q, %v", text, err)
	}
}
