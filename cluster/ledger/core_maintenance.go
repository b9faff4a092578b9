package ledger

import (
	"context"
	"errors"
	"os"

	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// Damage is an error that describes a corrupt record in the ledger's file. It wraps
// durable.ErrDamaged.
type Damage storage.Damage

func (d *Damage) Error() string { return (*storage.Damage)(d).Error() }

// Unwrap returns durable.ErrDamaged.
func (d *Damage) Unwrap() error { return (*storage.Damage)(d).Unwrap() }

// Damage returns the first corruption found in the ledger's file, or nil.
func (l *Ledger) Damage() error { return l.db.Damage() }

// Damaged returns a channel that is closed when corruption is found. All reads and writes then fail.
func (l *Ledger) Damaged() <-chan struct{} { return l.db.Damaged() }

// Scrub repeatedly verifies the whole state in small steps until ctx ends or it finds corruption.
func (l *Ledger) Scrub(ctx context.Context) error { return l.db.Scrub(ctx) }

// Wipe overwrites the former versions of records in the ledger's file and write-ahead log.
func (l *Ledger) Wipe(ctx context.Context) error { return l.db.Wipe(ctx) }

// Shrink rewrites the ledger's file without its free pages, while commands are applied.
func (l *Ledger) Shrink(ctx context.Context) error { return l.db.Shrink(ctx) }

// Sync stores all applied entries in the file, where older releases find them too, and returns
// the applied index and chain hash. On a full disk they stay in the write-ahead log.
func (l *Ledger) Sync() (index uint64, chain [32]byte, err error) {
	p, err := l.db.Sync()
	return p.Index, p.Chain, err
}

// Usage is the size of the ledger's file, in bytes.
type Usage struct {
	Size   int64 `json:"size"`
	Unused int64 `json:"unused"` // the part of Size in free pages
}

// A file is worth rewriting if at least minUnused bytes and a quarter of it are unused.
const minUnused = 8 << 20

// Wasteful reports whether Shrink would return enough space to be worth its cost.
func (u Usage) Wasteful() bool { return u.Unused >= max(minUnused, u.Size/4) }

// Usage returns the size of the ledger's file.
func (l *Ledger) Usage() (u Usage, err error) {
	u.Size, u.Unused, err = l.db.Usage()
	return u, err
}

// Probe writes and syncs a small file next to the ledger. It tests the disk without taking
// any of the ledger's locks.
func (l *Ledger) Probe() error {
	path := l.path + ".probe"
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString("the disk answers\n")
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(path))
}
