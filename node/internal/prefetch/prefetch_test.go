package prefetch

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// The cache follows the faxes, drafts and accounts of the node's users, also across a restart.
func TestRunFollowsUsersDocuments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, agree := ledgertest.Open(t)
		must := func(commands ...ledger.Command) {
			t.Helper()
			for _, c := range commands {
				if _, err := agree(t.Context(), c); err != nil {
					t.Fatalf("%+v: %v", c, err)
				}
			}
		}
		add := func(name string, rights fax.Rights) fax.Account {
			must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: rights}, Hash: "$argon2id$x"})
			a, _, err := l.Account(name)
			if err != nil {
				t.Fatal(err)
			}
			return a
		}
		var mu sync.Mutex
		var cached []string
		names := map[string]string{}
		document := func(name string) fax.Document {
			doc := fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256([]byte(name))), Size: 1, Pages: 1}
			mu.Lock()
			defer mu.Unlock()
			names[doc.Hash] = name
			return doc
		}
		receive := func(id, to string) {
			time.Sleep(time.Second)
			must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Line: "line1", At: fax.At(time.Now()), Fax: document(id), Assigned: []string{to}}})
		}
		want := func(when, documents string) {
			t.Helper()
			time.Sleep(2 * minPause)
			synctest.Wait()
			mu.Lock()
			defer mu.Unlock()
			if got := strings.Join(cached, " "); got != documents {
				t.Errorf("%s: cached %q, want %q", when, got, documents)
			}
		}
		path := filepath.Join(t.TempDir(), "users.json")
		start := func() (users *Users, stop func()) {
			c := Config{Ledger: l, Users: OpenUsers(path), Changed: l.Watch,
				Prefetch: func(_ context.Context, docs []fax.Document) (bool, error) {
					mu.Lock()
					defer mu.Unlock()
					cached = nil
					for _, doc := range docs {
						cached = append(cached, names[doc.Hash])
					}
					return true, nil
				}}
			ctx, cancel := context.WithCancel(t.Context())
			var done sync.WaitGroup
			done.Go(func() { c.Run(ctx) })
			return c.Users, func() { cancel(); done.Wait() }
		}

		nurse, reception := add("nurse", fax.Individual), add("reception", fax.Individual|fax.MaySeeReceived)
		add("doctor", fax.Individual)
		users, stop := start()
		receive("old", "nurse")
		receive("new", "nurse")
		receive("other", "doctor")
		want("without users", "")
		users.Note(nurse)
		want("after a request", "new old")
		must(ledger.MarkFax{Faxes: []string{"new"}, Account: "nurse", Born: nurse.Born, Seen: true},
			ledger.PutDraft{Account: "nurse", Born: nurse.Born, Draft: fax.Draft{ID: "d", Updated: fax.At(time.Now()), Documents: []fax.DraftDocument{{Document: document("draft")}}}})
		want("after reading", "draft old new")
		stop()
		users, stop = start()
		defer stop()
		must(ledger.MoveFaxes{Faxes: []string{"old"}, Action: fax.ActionDone, Account: "nurse", Cluster: true})
		want("after a restart and closing", "draft new")
		users.Note(reception)
		want("for a user who sees all faxes", "draft new other")
		must(ledger.DeleteFax{ID: "new", Received: true})
		want("after deletion", "draft other")
		if !ground.Full {
			return // simulating the absence takes seconds
		}
		time.Sleep(userLife / 2)
		users.Note(nurse)
		time.Sleep(userLife/2 + 2*idleAfter)
		want("after a long absence", "draft")
		must(ledger.DropAccount{Name: "nurse"})
		add("nurse", fax.Individual)
		receive("namesake", "nurse")
		want("for a namesake who works elsewhere", "")
	})
}
