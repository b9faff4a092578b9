package node

import (
	"context"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

// Releases 0.5 and 0.6 exposed internal types through this package. Programs use their fields and
// methods, which apidiff does not check, so this file must keep compiling without a change.

// commonBucket holds the methods that ObjectStore.Bucket had in both releases.
type commonBucket interface {
	Put(ctx context.Context, name string, content io.Reader, size int64, replace bool) error
	Get(ctx context.Context, name string) (io.ReadCloser, int64, error)
	Delete(ctx context.Context, name string) error
}

type bucket05 interface {
	commonBucket
	Versioned(ctx context.Context) (bool, error)
}

type bucket06 interface {
	commonBucket
	List(ctx context.Context, prefix string, visit func(name string, readable bool) error) error
	Inspect(ctx context.Context, name string) (warnings []string, hazard error)
}

var (
	_                    = ObjectStore{Bucket: bucket05(nil)}
	_                    = ObjectStore{Bucket: bucket06(nil)}
	_ commonBucket       = Config{}.ObjectStore.Bucket
	_ objectstore.Bucket = bucket06(nil) // otherwise it would be taken for a bucket of 0.5
)

func _(cfg *Config, age time.Duration, recall bool) {
	cfg.ObjectStore.Age, cfg.ObjectStore.Recall = age, recall
}

func _(c *StoreComparison) (unknown, deleted int, names []string, problem string) {
	return c.Unknown, c.Deleted, c.Names, c.Problem()
}

func _(n *Node) (uint64, fax.SettingScope, []ledger.SettingValue, error) {
	s, err := n.StoredSettings()
	return s.Version, s.Scope, s.Values, err
}

func _(n *Node, local settings.Layer) (_ *settings.Values, warnings, ignored []*settings.Fault, _ error) {
	s, _ := n.StoredSettings()
	r, err := s.Resolve(local)
	return r.Values, r.Warnings, r.Ignored, err
}
