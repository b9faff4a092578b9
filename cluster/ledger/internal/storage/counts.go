package storage

import (
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// No checksum reveals a record that has vanished, as after damage to a page's header. The low 32
// bits of each bucket's sequence number therefore count its records. Above them, the bucket "meta"
// holds the number of buckets (8 bits) and the ID of the last transaction that kept these counts
// (24 bits). An older release does not keep them, so after its transactions they are taken anew.

// counted runs change in a write transaction that keeps the counts.
func counted(db *bbolt.DB, change func(*bbolt.Tx) error) error {
	return db.Update(func(tx *bbolt.Tx) error {
		meta, want := tx.Bucket([]byte(inMeta)), stamp(tx, tx.ID()-1)
		switch {
		case meta == nil && uint8(want) == 0: // a new file
		case meta != nil && uint32(meta.Sequence()>>40) != want>>8:
			_ = durable.Intact(func() error { // a damaged file must still open; verification reports it
				return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error { return b.SetSequence(uint64(count(b.Cursor()))) })
			})
		case meta == nil || uint32(meta.Sequence()>>32) != want:
			return fmt.Errorf("%w: buckets of the ledger are missing", durable.ErrDamaged)
		}
		if err := change(tx); err != nil {
			return err
		}
		meta = tx.Bucket([]byte(inMeta))
		return meta.SetSequence(uint64(stamp(tx, tx.ID()))<<32 | uint64(uint32(meta.Sequence())))
	})
}

func stamp(tx *bbolt.Tx, id int) uint32 { return uint32(id)<<8 | count(tx.Cursor())&0xff }

func count(c *bbolt.Cursor) (n uint32) {
	for k, _ := c.First(); k != nil; k, _ = c.Next() {
		n++
	}
	return n
}

// verifyCounts counts the records of the buckets that should have at most limit.
func (s Schema) verifyCounts(tx *bbolt.Tx, limit uint32) error {
	for _, in := range s.Buckets {
		b := tx.Bucket([]byte(in))
		if want := uint32(b.Sequence()); want <= limit && count(b.Cursor()) != want {
			return fmt.Errorf("%w: the ledger's bucket %s does not have its %d records", durable.ErrDamaged, in, want)
		}
	}
	return nil
}

func (d *DB) verifyCounts(limit uint32) error {
	return d.ViewCommitted(func(tx Tx) error { return d.schema.verifyCounts(tx.base, limit) })
}
