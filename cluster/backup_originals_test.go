package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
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
}
