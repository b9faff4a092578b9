package lines

import (
	"context"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Retry timing for a full disk.
const (
	fullRetry   = time.Second      // between attempts to write a page
	fullTimeout = 45 * time.Second // within T.30's T5, the longest that the sender can be kept waiting
)

// reserveSuffix ends the name of the file, next to the spool, that reserves disk space for
// calls in progress. No call is answered without it.
const reserveSuffix = ".reserve"

// persist encrypts and writes a spool file. If the disk is full, it frees the reserved disk
// space and retries while the sender is told to wait (RNR). It gives up before the sender
// times out.
func (s *spool) persist(ctx context.Context, name string, data []byte) error {
	data, err := s.seal.Sealed(data)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, fullTimeout)
	defer cancel()
	for {
		err := s.write(filepath.Join(s.dir, name), data, 0o600)
		if !diskspace.IsFull(err) {
			return err
		}
		s.reserve.Release()
		if err = s.write(filepath.Join(s.dir, name), data, 0o600); !diskspace.IsFull(err) {
			return err
		}
		if pause.For(ctx, fullRetry) != nil {
			return err
		}
	}
}
