package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// formatNumber is the file format version. Open rejects higher versions.
const formatNumber = 2

// schema returns the layout of the ledger's file.
func (l *Ledger) schema() storage.Schema {
	s := storage.Schema{Counters: string(inCounts), Prepare: withState(prepare), Reindex: l.rebuildSummaries, Load: withState(l.load)}
	for _, in := range buckets {
		s.Buckets = append(s.Buckets, string(in))
	}
	return s
}

// prepare creates missing buckets and indexes, and checks the file's format.
func prepare(st state) error {
	tx := st.Bolt()
	if meta := tx.Bucket([]byte(inMeta)); meta != nil && len(meta.Get([]byte(keyFormat))) == 2 {
		return errors.New("unsupported pre-release file format without checksums; join the cluster again with a new directory")
	}
	if err := checkBucketNames(st); err != nil {
		return err
	}
	indexes, err := staleIndexes(st)
	if err != nil {
		return err
	}
	unnamed := tx.Bucket([]byte(inJobs)) != nil && tx.Bucket([]byte(inDeleted)) == nil
	for _, b := range buckets {
		if _, err := tx.CreateBucketIfNotExists([]byte(b)); err != nil {
			return err
		}
	}
	for _, fill := range indexes {
		if err := fill(st); err != nil {
			return err
		}
	}
	if unnamed {
		if err := buildRefCounts(st); err != nil {
			return err
		}
	}
	switch format := st.get(inMeta, []byte(keyFormat)); {
	case format == nil:
		return st.put(inMeta, []byte(keyFormat), binary.BigEndian.AppendUint16(nil, formatNumber))
	case len(format) != 2:
		return fmt.Errorf("not a ledger file: the format number is %d bytes long", len(format))
	case binary.BigEndian.Uint16(format) > formatNumber:
		return fmt.Errorf("file format %d is newer than the supported format %d; use a newer release",
			binary.BigEndian.Uint16(format), formatNumber)
	}
	return checkNeeds(numberOr0(st.get(inMeta, []byte(keyNeeds))))
}

// checkBucketNames detects a corrupt name, which has no checksum and would be replaced by an empty
// bucket. An older file lacks buckets and a newer one has unknown ones, but no file does both.
func checkBucketNames(st state) error {
	c := st.Bolt().Cursor()
	for name, _ := c.First(); name != nil; name, _ = c.Next() {
		if st.Bolt().Bucket(name) == nil { // its flags or the order of the names are corrupt
			return fmt.Errorf("%w: the ledger's entry %.40q is not a bucket", durable.ErrDamaged, name)
		}
		if string(name) == earlierWatchers || slices.Contains(buckets[:], bucket(name)) {
			continue
		}
		for _, in := range buckets {
			shorter := min(len(in), len(name))
			similar := len(in) == len(name) || string(in[:shorter]) == string(name[:shorter])
			if similar && st.Bolt().Bucket([]byte(in)) == nil {
				return fmt.Errorf("%w: the ledger has a bucket %q instead of %q", durable.ErrDamaged, name, in)
			}
		}
	}
	return nil
}

// earlierWatchers is the bucket in which the first release indexes rights. That release
// recreates the bucket if it is missing, and does not update the newer indexes. If the
// bucket exists, the newer indexes are therefore stale.
const earlierWatchers = "watchers"

// newerIndexes lists the indexes unknown to the first release and the functions that build
// them. The functions see the file without its write-ahead log, which the first release never leaves.
var newerIndexes = [...]struct {
	in   bucket
	fill func(state) error
}{{inRightsIndex, buildRightsIndex}, {inVisitorIndex, buildVisitorIndex}}

// staleIndexes deletes outdated index buckets. It returns functions that rebuild the
// missing indexes; call them after all buckets exist.
func staleIndexes(st state) (fill []func(state) error, err error) {
	tx := st.Bolt()
	if tx.Bucket([]byte(inAccounts)) == nil {
		return nil, nil // new file
	}
	earlier := tx.Bucket([]byte(earlierWatchers)) != nil
	if earlier {
		err = tx.DeleteBucket([]byte(earlierWatchers))
	}
	for _, index := range newerIndexes {
		there := tx.Bucket([]byte(index.in)) != nil
		if there && earlier {
			err = errors.Join(err, tx.DeleteBucket([]byte(index.in)))
		}
		if !there || earlier {
			fill = append(fill, index.fill)
		}
	}
	return fill, err
}
