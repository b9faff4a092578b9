package retention

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/test/ground"
	"go.etcd.io/bbolt"
)

// With retention on, no bucket of the ledger is larger after ten years than after five. If the
// activity record is kept forever, only the references to its segments are added.
func TestLedgerLevelsOff(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const rounds = 1218 // one every three days
	for period, perSegment := range map[string][]string{"365d": nil, "0s": {"counts", "docs", "segments"}} {
		t.Run(period, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := newOffice(t, 90)
				now := fax.At(time.Now())
				o.must(ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: strings.Repeat("1", 64), Knows: ledger.Newest, Joined: now}},
					ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.ActivityRetentionSetting, Value: period, At: now}})
				var half map[string]int
				var written int
				for n := range rounds {
					o.work(n)
					time.Sleep(3 * day)
					for _, hourly := range o.Chores() {
						if err := hourly.Step(t.Context()); err != nil {
							t.Fatalf("%s: %v", hourly.Name, err)
						}
					}
					if n == rounds/2 {
						half, written = o.bucketSizes(), len(o.segments.Documents)
					}
				}
				end := o.bucketSizes()
				for _, name := range slices.Sorted(maps.Keys(end)) {
					limit := half[name] + half[name]/10 // segments begin and end in steps of a week
					if slices.Contains(perSegment, name) {
						limit += 250 * (len(o.segments.Documents) - written)
					}
					if end[name] > 0 {
						t.Logf("%-10s %6d bytes after five years, %6d after ten", name, half[name], end[name])
					}
					if end[name] > limit {
						t.Errorf("the bucket %s has grown from %d to %d bytes", name, half[name], end[name])
					}
				}
				if first := o.verifyRecord(); (first == 1) != (period == "0s") {
					t.Errorf("the activity record starts with entry %d", first)
				}
			})
		})
	}
}

// work receives a fax, on which a user comments, and sends another. The node's queue starts a new
// series of commands, as after a restart.
func (o *office) work(n int) {
	now, received := fax.At(time.Now()), fmt.Sprintf("r%05d", n)
	o.receive(received, fax.Document{Hash: fmt.Sprintf("%064x", 2*n), Pages: 1})
	o.send(fmt.Sprintf("s%05d", n), fax.Document{Hash: fmt.Sprintf("%064x", 2*n+1), Pages: 1})
	reception, _, _ := o.Ledger.Account("reception")
	queued := ledger.Import{Node: "north", Era: fmt.Sprintf("%016x", n), First: 1, At: now}
	for _, c := range []ledger.Command{
		ledger.Note{Activity: fax.Activity{At: now, Who: "reception", Node: "north", What: "view", Object: received}},
		ledger.MarkFax{Faxes: []string{received}, Account: "reception", Born: reception.Born, Seen: true, At: now},
		ledger.PutComment{CommentFax: ledger.CommentFax{Fax: received, Account: "reception", Comment: fax.Comment{ID: "c1", By: "reception", At: now, Text: "filed"}}},
	} {
		data, err := ledger.Encode(c)
		if err != nil {
			o.t.Fatal(err)
		}
		queued.Commands = append(queued.Commands, data)
	}
	o.must(queued)
}

// bucketSizes returns the bytes of the keys and values in each bucket of the ledger.
func (o *office) bucketSizes() map[string]int {
	check := func(err error) {
		if err != nil {
			o.t.Fatal(err)
		}
	}
	snapshot, err := o.Ledger.Snapshot()
	check(err)
	defer snapshot.Release()
	var stream, file bytes.Buffer
	_, err = snapshot.WriteTo(&stream)
	check(err)
	check(ledger.CheckSnapshot(&stream, &file))
	path := filepath.Join(o.t.TempDir(), "copy.db")
	check(os.WriteFile(path, file.Bytes(), 0o600))
	db, err := bbolt.Open(path, 0o600, nil)
	check(err)
	defer db.Close()
	sizes := map[string]int{}
	check(db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
			return b.ForEach(func(k, v []byte) error {
				sizes[string(name)] += len(k) + len(v)
				return nil
			})
		})
	}))
	return sizes
}

// verifyRecord follows the hash chain from the checkpoint to the end of the activity record, and
// returns the number of its first entry.
func (o *office) verifyRecord() (first uint64) {
	parts, _ := o.Ledger.ActivityParts()
	r, chain := segments.Reader{Ledger: o.Ledger, Documents: o.segments}, parts.Checkpoint.End
	for f, more := (fax.ActivityFilter{}), true; more; more = f.After != 0 {
		entries, next, err := r.Find(o.t.Context(), f)
		if err != nil {
			o.t.Fatal(err)
		}
		for _, a := range entries {
			if !activity.Follows(chain, a) || a.What == "import-refused" {
				o.t.Fatalf("after the chain hash %s comes %+v", chain, a)
			}
			chain = a.Chain
		}
		f.After = next
	}
	if _, end, _ := o.Ledger.ActivityEnd(); chain != end {
		o.t.Error("the search misses the end of the activity record")
	}
	return parts.Checkpoint.Last + 1
}
