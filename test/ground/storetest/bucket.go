// Package storetest simulates an S3 bucket in memory.
package storetest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/cluster/blob"
)

// Bucket is an objectstore.Bucket. The zero value is empty.
type Bucket struct {
	Objects       sync.Map // name -> []byte
	Down, Expires atomic.Bool
	Changes       atomic.Int64 // requests to write or delete
}

var errDown = errors.New("connection refused")

// Put implements objectstore.Bucket.
func (b *Bucket) Put(_ context.Context, name string, content io.Reader, size int64, replace bool) error {
	data, err := io.ReadAll(content)
	if b.Changes.Add(1); err != nil || int64(len(data)) != size || b.Down.Load() {
		return errDown
	}
	if _, exists := b.Objects.LoadOrStore(name, data); exists && !replace {
		return errors.New("precondition failed")
	}
	b.Objects.Store(name, data)
	return nil
}

// Get implements objectstore.Bucket.
func (b *Bucket) Get(_ context.Context, name string) (io.ReadCloser, int64, error) {
	if b.Down.Load() {
		return nil, 0, errDown
	}
	data, exists := b.Objects.Load(name)
	if !exists {
		return nil, 0, blob.ErrNotFound
	}
	r := bytes.NewReader(data.([]byte))
	return io.NopCloser(r), r.Size(), nil
}

// Delete implements objectstore.Bucket.
func (b *Bucket) Delete(_ context.Context, name string) error {
	if b.Changes.Add(1); b.Down.Load() {
		return errDown
	}
	b.Objects.Delete(name)
	return nil
}

// List implements objectstore.Bucket.
func (b *Bucket) List(_ context.Context, prefix string, visit func(string, bool) error) (err error) {
	if b.Down.Load() {
		return errDown
	}
	var names []string
	for name := range b.Objects.Range {
		names = append(names, name.(string))
	}
	slices.Sort(names)
	for _, name := range names {
		if err == nil && strings.HasPrefix(name, prefix) {
			err = visit(name, true)
		}
	}
	return err
}

// Inspect implements objectstore.Bucket.
func (b *Bucket) Inspect(context.Context, string) ([]string, error) {
	if b.Expires.Load() {
		return nil, errors.New("a rule deletes objects")
	}
	return nil, nil
}

// Documents returns the objects other than markers, by name.
func (b *Bucket) Documents() map[string][]byte {
	all := map[string][]byte{}
	for name, data := range b.Objects.Range {
		if !strings.HasSuffix(name.(string), "/README") && !strings.HasSuffix(name.(string), "/COUNTER") {
			all[name.(string)] = data.([]byte)
		}
	}
	return all
}
