package node

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestTextIsFoundAtEveryNodeUntilDeleted(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{alter: new(fakeReader).on("north")}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		awaitReaders(t, admin, 1)
		job := send(t, admin, "0201", 1)
		until(t, admin, job.ID, fax.EventSent)
		f := awaitOneFax(t, admin)
		awaitHits := func(node, account string, want int) {
			t.Helper()
			c := w.login(node, account)
			waitFor(t, node+" finds the faxes", func() bool {
				items, err := c.SearchFaxes(testContext(t), fax.Query{Words: "REPORT"})
				for _, item := range items {
					if s := item.Snippet(); s == nil || *s != (fax.Snippet{Page: 1, Before: "Lab ", Match: "report,", After: " LAB-7"}) {
						t.Fatalf("the snippet at %s is %+v", node, s)
					}
				}
				return err == nil && len(items) == want
			})
		}
		indexFiles := func(node string) []string {
			return must(filepath.Glob(filepath.Join(w.dirs[node], datadir.Own, datadir.TextIndex, "*")))(t)
		}
		for _, node := range names {
			awaitHits(node, "admin", 2)
		}
		if err := admin.AddAccount(testContext(t), "stranger", password, fax.Individual); err != nil {
			t.Fatal(err)
		}
		awaitHits("north", "stranger", 0)

		for _, name := range indexFiles("west") { // a running node repairs its index
			if err := os.Truncate(name, 10); err != nil {
				t.Fatal(err)
			}
		}
		awaitHits("west", "admin", 2)

		secret := must(admin.NewAPIToken(testContext(t), "script", fax.ScopeInbox|fax.ScopeStatus|fax.ScopeView, 0))(t)
		for path, want := range map[string]string{
			"/faxes/received?all=1&search=report": `"match":"report,"`, "/faxes/sent?search=lab-7": `"match":"LAB-7"`,
		} {
			if got := w.callAPI("north", secret, "GET", path, "").Body.String(); !strings.Contains(got, want) {
				t.Errorf("%s lacks %s: %.300q", path, want, got)
			}
		}
		var exported *fax.Reading
		n := w.nodes["north"]
		api.Handler(api.Config{Log: n.log,
			Who: func(r *http.Request) (api.Visit, error) {
				return n.desk.Request(r.Context(), fax.Login{Token: secret, Client: "test", Run: "north"})
			},
			Export: func(_ context.Context, _ http.ResponseWriter, _ fax.Document, _ api.Opener, o api.ExportOptions) error {
				exported = o.Reading
				return nil
			},
		}).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", api.Base+"/faxes/"+job.ID+"/pages?format=pdf", nil))
		if exported == nil {
			t.Error("the API exports a PDF without its text")
		}
		var delivered bytes.Buffer
		out := w.nodes["south"].outbox
		if err := out.WritePDF(testContext(t), ledger.Print{Fax: f.ID}, &delivered); err != nil || !bytes.Contains(delivered.Bytes(), []byte("<pdfaid:part>2")) {
			t.Errorf("a delivered PDF is not PDF/A: %v", err)
		}

		must(admin.Delete(testContext(t), f.ID, true))(t)
		awaitHits("north", "admin", 1) // the job has the same text
		must(admin.Delete(testContext(t), job.ID, true))(t)
		for _, node := range names {
			awaitHits(node, "admin", 0)
			waitFor(t, "the index of "+node+" is empty", func() bool { return len(indexFiles(node)) == 0 })
		}
	})
}

func TestSearchReportsIncompleteIndex(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		ctx, admin, c := testContext(t), w.login("north", "admin"), w.nodes["north"].cluster
		secret := must(admin.NewAPIToken(ctx, "script", fax.ScopeInbox|fax.ScopeStatus|fax.ScopeView, 0))(t)
		await := func(incomplete bool) {
			t.Helper()
			waitFor(t, "the state of the index changes", func() bool { return must(admin.TextIndexIncomplete(testContext(t)))(t) == incomplete })
			for _, path := range []string{"/search", "/faxes/received", "/faxes/sent"} {
				if got := w.callAPI("north", secret, "GET", path+"?search=report", "").Body.String(); strings.Contains(got, `"incomplete":true`) != incomplete {
					t.Errorf("incomplete is %v, but %s returns %s", incomplete, path, got)
				}
			}
		}
		await(false)

		stored := search.EncodeReading(&fax.Reading{OCR: true, Pages: []fax.PageReading{{Words: []fax.PageWord{{Text: "report"}}}}})
		text := fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256(stored)), Size: int64(len(stored))} // no node has it yet
		must(c.Propose(ctx, ledger.OfferReading{Node: "north", Codes: true, OCR: true}))(t)
		until(t, admin, send(t, admin, "0201", 1).ID, fax.EventSent)
		f := awaitOneFax(t, admin)
		must(c.Propose(testContext(t), ledger.RecordReading{Fax: f.ID, Received: true, Document: text, OCR: true, Node: "north", At: f.At}))(t)
		await(true)

		if _, _, err := c.Blobs().Put(testContext(t), bytes.NewReader(stored)); err != nil {
			t.Fatal(err)
		}
		await(false)
		if items := must(admin.SearchFaxes(testContext(t), fax.Query{Words: "report"}))(t); len(items) != 1 {
			t.Errorf("the complete index finds %d faxes", len(items))
		}
	})
}
