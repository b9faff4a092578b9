package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestScheduledBackupFetchesNoOriginalsOverThinLink(t *testing.T) {
	ground.Long(t)
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	opt := Options{Dir: t.TempDir(), Name: "north", PeerListen: "127.0.0.1:0", ClientAddr: "127.0.0.1:1", Admin: create.Administrator{Name: "admin", Hash: "$argon2id$x"}}
	check(nil, Init(opt.Dir, opt))
	c, err := Open(t.Context(), opt)
	check(c, err)
	defer c.Close()
	put := func(content string) fax.Document {
		doc, err := c.Blobs().PutHere(strings.NewReader(content))
		check(doc, err)
		doc.Pages = 1
		return doc
	}
	job := fax.Job{ID: "a", Owner: "admin", Number: "0301", State: fax.Queued, Home: "north", Fax: put("pages"), Source: put("scan")}
	check(c.Propose(t.Context(), ledger.Submit{Job: job}))
	for _, tc := range []struct {
		thin, stored bool
		documents    int
	}{{true, false, 1}, {true, true, 2}, {false, false, 2}} {
		source := c.backups()
		source.Thin, source.Stored = func() bool { return tc.thin }, func(string) bool { return tc.stored }
		saved, err := source.Series(t.TempDir()).Add(t.Context(), time.Now(), "the first passphrase", nil)
		if err != nil || saved.Documents != tc.documents || saved.Warning != "" {
			t.Errorf("%+v: saved %+v, %v", tc, saved, err)
		}
	}
	for down, lost := range map[bool]int{false: 0, true: 1} {
		source := c.backups()
		source.MemberDown = func() bool { return down }
		source.Open = func(ctx context.Context, hash string) (*blob.Reader, error) {
			if hash == job.Source.Hash {
				return nil, fax.Errorf(fax.NotFound, "no copy")
			}
			return c.documents.Open(ctx, hash)
		}
		if saved, err := source.Series(t.TempDir()).Add(t.Context(), time.Now(), "the first passphrase", nil); err != nil || saved.Lost != lost {
			t.Errorf("without the original, a node down %t: saved %+v, %v", down, saved, err)
		}
	}
}
