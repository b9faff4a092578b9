package backup

import (
	"context"
	"errors"
	"iter"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

const (
	minFree    = 2 << 30 // bytes that backups leave free, or a tenth of the disk if that is less
	sizeSample = 64      // archived documents from which the size of all is estimated
	blockSize  = 4096    // the space that a file may take beyond its size
)

// admit returns an error if size more bytes would fill the disk, or take the space that new faxes need.
func (x *Series) admit(size int64) error {
	free, total, unknown := diskspace.Free(x.dir)
	if x.source.Fits != nil && !x.source.Fits(size) || x.source.Fits == nil && unknown == nil && free < uint64(size)+min(minFree, total/10) {
		return errors.New("the disk has too little space for backups; free some space, or choose another disk with faxmeshd backup-folder")
	}
	return nil
}

// unfit returns the number of archived documents that the pool lacks, if the disk cannot take them
// beside the other documents, and otherwise 0. A bucket may be far larger than any node's disk.
func (w *seriesWriter) unfit(ctx context.Context, hashes iter.Seq[string]) (archived int) {
	var lacking, sampled, size int64
	for hash := range hashes {
		if !w.Archived || w.pool.has(hash) {
			continue
		}
		if lacking++; !w.source.Ledger.Archived(hash) {
			continue
		}
		if archived++; archived <= sizeSample { // the order of hashes is random
			if content, ok := w.source.readArchived(ctx, hash); ok {
				sampled, size = sampled+1, size+int64(len(content))+blockSize
			}
		}
	}
	if sampled == 0 || w.admit(size/sampled*lacking) == nil {
		return 0
	}
	return archived
}
