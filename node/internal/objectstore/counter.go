package objectstore

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
)

// Counter records who uses a folder. The leader of the owning cluster rewrites it every few seconds.
type Counter struct {
	Count  uint64 `json:"count"`
	Writer uint64 `json:"writer"` // the leader's process, or 0 after it has stopped
	// Seq and At identify the last entry of the cluster's activity record.
	Seq uint64     `json:"seq"`
	At  fax.Millis `json:"at"`
	// Heard has a line for each node, about its last contact with the leader.
	Heard string `json:"heard,omitempty"`
}

const counterName, maxCounterSize = "/COUNTER", 64 << 10

// counterTimeout is short, because the first call after a start and a shutdown wait for the counter.
const counterTimeout = 5 * time.Second

// Counter reads the folder's counter, which is zero if none was written.
func (f Folder) Counter(ctx context.Context) (c Counter, err error) {
	ctx, cancel := context.WithTimeout(ctx, counterTimeout)
	defer cancel()
	body, _, err := f.Bucket.Get(ctx, f.Name+counterName)
	if errors.Is(err, blob.ErrNotFound) {
		return c, nil
	} else if err != nil {
		return c, err
	}
	defer body.Close()
	data, err := io.ReadAll(io.LimitReader(body, maxCounterSize))
	if json.Unmarshal(data, &c) != nil {
		c = Counter{Writer: 1} // damaged: its owner, if there is one, replaces it
	}
	return c, err
}

// SetCounter replaces the folder's counter.
func (f Folder) SetCounter(ctx context.Context, c Counter) error {
	ctx, cancel := context.WithTimeout(ctx, counterTimeout)
	defer cancel()
	data, _ := json.Marshal(c) // numbers cannot fail
	return f.Bucket.Put(ctx, f.Name+counterName, bytes.NewReader(data), int64(len(data)), true)
}

// KeepsVersions reports whether a bucket with this hazard would keep every version of the counter.
func KeepsVersions(hazard error) bool {
	return errors.Is(hazard, errLocked) || errors.Is(hazard, ErrVersioned)
}
