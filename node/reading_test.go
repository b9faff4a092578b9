package node

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/test/ground"
)

// fakeReader finds the same words and bar code on every page, which it takes for inverted.
type fakeReader struct {
	delay time.Duration
	pages atomic.Int32
}

func (f *fakeReader) on(nodes ...string) func(string, *Config) {
	return func(name string, c *Config) {
		if c.Reading.FolderWait = time.Minute; slices.Contains(nodes, name) {
			c.Reading.On, c.Reading.Simulated = true, f.read
		}
	}
}

func (f *fakeReader) read(ctx context.Context, _ modem.Page) (fax.PageReading, error) {
	f.pages.Add(1)
	return fax.PageReading{Words: []fax.PageWord{{Text: "Lab"}, {Text: "report,"}}, Codes: []fax.Code{{Kind: "qr", Value: "LAB-7"}}, Inverted: true}, pause.For(ctx, f.delay)
}

func awaitReaders(t *testing.T, admin *clientlib.Client, n int) {
	waitFor(t, "the readers are known", func() bool { return len(must(admin.ReadingProgress(testContext(t)))(t).OCRNodes) == n })
}

func awaitText(t *testing.T, c *clientlib.Client, id string) (text fax.FaxText) {
	waitFor(t, "the fax is read", func() bool {
		text = must(c.Text(testContext(t), id))(t)
		return text.State == fax.ReadingDone
	})
	return text
}

func awaitOneFax(t *testing.T, c *clientlib.Client) fax.ReceivedFax {
	var in []fax.ReceivedFax
	waitFor(t, "the fax is listed", func() bool {
		in = must(c.Inbox(testContext(t), 0))(t)
		return len(in) == 1
	})
	return in[0]
}

func TestFaxesAreReadOnceTurnedSplitAndErased(t *testing.T) {
	ground.Long(t)
	reader := &fakeReader{delay: 3 * time.Second}
	fonts := must(lettering.Load())(t)
	alter := func(name string, c *Config) {
		reader.on(names...)(name, c)
		c.Header = &Header{Zone: time.UTC, Fonts: fonts} // the received pages differ from the sent ones
	}
	inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		awaitReaders(t, admin, len(names))
		job := send(t, admin, "0201", 2)
		until(t, admin, job.ID, fax.EventSent)
		f := awaitOneFax(t, admin)
		if err := admin.RotatePages(testContext(t), f.ID, []int{1}, 0); err != nil || f.Reading != nil {
			t.Fatalf("the fax is listed with the reading %v; rotating it: %v", f.Reading, err)
		}
		part := clientlib.NewID()
		awaitText(t, admin, job.ID)
		if text := awaitText(t, admin, f.ID); len(text.Pages) != 2 || text.Pages[1].Text != "Lab report,\n" || text.Pages[1].Codes[0].Value != "LAB-7" {
			t.Errorf("the text is %+v", text)
		}
		if f = awaitOneFax(t, admin); !slices.Equal(f.Rotation, fax.Rotation{0, 180}) {
			t.Errorf("the rotation is %v, although a user has set that of page 1", f.Rotation)
		}
		if err := admin.Split(testContext(t), f.ID, part, []int{1}); err != nil {
			t.Fatal(err)
		}
		l := w.nodes["north"].Cluster().Ledger()
		if text := awaitText(t, admin, part); len(text.Pages) != 1 || reader.pages.Load() != 4 || len(must(l.Received(part))(t).Rotation) > 0 {
			t.Errorf("%d pages were read, and the part has %+v", reader.pages.Load(), text)
		}
		if err := admin.AddAccount(testContext(t), "stranger", password, fax.Individual); err != nil {
			t.Fatal(err)
		}
		if _, err := w.login("north", "stranger").Text(testContext(t), f.ID); fax.KindOf(err) != fax.NotFound {
			t.Errorf("a stranger asks for the text: %v", err)
		}
		for _, id := range []string{f.ID, job.ID} {
			must(admin.Delete(testContext(t), id, true))(t)
		}
		if must(l.NamesDocument(f.Reading.Hash))(t) {
			t.Error("the text outlives its fax")
		}
	})
}

func TestRuleWaitsForReading(t *testing.T) {
	ground.Long(t)
	for name, c := range map[string]struct {
		delay time.Duration
		code  string
		rule  string
	}{
		"match":    {time.Second, "LAB-*", "lab"},
		"mismatch": {time.Second, "LAB-", "rest"},
		"too slow": {time.Hour, "LAB-*", "rest"},
	} {
		t.Run(name, func(t *testing.T) {
			reader, folder := &fakeReader{delay: c.delay}, t.TempDir()
			alter := func(name string, c *Config) {
				reader.on("north")(name, c) // south receives the fax
				c.OutFolders = []delivery.Folder{{Name: "records", Dir: folder}}
			}
			inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
				admin, ctx := w.login("north", "admin"), testContext(t)
				awaitReaders(t, admin, 1)
				if err := errors.Join(admin.AddAccount(ctx, "clerk", password, fax.Individual),
					admin.PutRoutingRule(ctx, fax.RoutingRule{
						Name:     "lab",
						Lines:    []string{"south/*"},
						Codes:    []string{c.code},
						Texts:    []string{"lab  REPORT"},
						Wait:     10,
						Accounts: []string{"clerk"},
						Folders:  []string{"records"},
					}),
					admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "rest", Accounts: []string{"clerk"}})); err != nil {
					t.Fatal(err)
				}
				until(t, admin, send(t, admin, "0201", 1).ID, fax.EventSent)
				if f := awaitOneFax(t, w.login("north", "clerk")); !slices.Equal(f.Rules, []string{c.rule}) {
					t.Fatalf("the rules %v were applied, want %s", f.Rules, c.rule)
				}
				if c.rule != "lab" {
					return
				}
				var files []string
				waitFor(t, "the folder has the fax", func() bool {
					files = must(filepath.Glob(filepath.Join(folder, "*.json")))(t)
					return len(files) == 1
				})
				var about struct {
					Text  []string
					Codes []fax.Code
				}
				if err := json.Unmarshal(must(os.ReadFile(files[0]))(t), &about); err != nil || len(about.Text) != 1 || len(about.Codes) != 1 {
					t.Errorf("the sidecar has %+v, %v", about, err)
				}
			})
		})
	}
}

func TestUnreadablePageBlocksNothing(t *testing.T) {
	alter := func(_ string, c *Config) {
		var first atomic.Value
		c.Reading = Reading{On: true, Tesseract: "off", Simulated: func(_ context.Context, p modem.Page) (fax.PageReading, error) {
			first.CompareAndSwap(nil, p.Image.Sum())
			if first.Load() == p.Image.Sum() {
				panic("a bug in a decoder")
			}
			return fax.PageReading{Codes: []fax.Code{{Kind: "qr", Value: "7"}}}, nil
		}}
	}
	inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		job := send(t, admin, "0201", 2)
		until(t, admin, job.ID, fax.EventSent)
		var text fax.FaxText
		waitFor(t, "the codes are read", func() bool {
			text = must(admin.Text(testContext(t), job.ID))(t)
			return text.State == fax.ReadingCodes
		})
		if len(text.Pages) != 2 || !text.Pages[0].Failed || text.Pages[1].Failed || len(text.Pages[1].Codes) != 1 {
			t.Errorf("the text is %+v", text)
		}
	})
}

// A fax from before reading was switched on is read on request, also if another node has died with its lease.
func TestExistingFaxIsReadAfterLeaseExpires(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin, cluster := w.login("north", "admin"), w.nodes["north"].Cluster()
		until(t, admin, send(t, admin, "0201", 1).ID, fax.EventSent)
		f := awaitOneFax(t, admin)
		if err := admin.ReadExisting(testContext(t)); fax.KindOf(err) != fax.Conflict {
			t.Errorf("without a reader: %v", err)
		}
		now := fax.At(time.Now())
		ctx, stop := context.WithCancel(t.Context())
		for _, c := range []ledger.Command{ledger.OfferReading{Node: "south", OCR: true}, ledger.ReadExisting{Node: "north", At: now},
			ledger.ClaimReading{Fax: f.ID, Received: true, Node: "south", At: now, Until: now + 15_000}} {
			must(cluster.Propose(ctx, c))(t)
		}
		defer stop()
		if p := must(admin.ReadingProgress(ctx))(t); !p.Running || p.Done != 0 || p.Existing != 2 {
			t.Errorf("the progress is %+v", p)
		}
		n := w.nodes["north"]
		reconfigure(t, n, "READING", func(c *Config) { c.Reading = Reading{On: true, Simulated: new(fakeReader).read} })
		awaitText(t, admin, f.ID)
		if early := time.Until((now + 15_000).Time()); early > 0 {
			t.Errorf("the fax was read %v before the end of another node's lease", early)
		}
		if p := must(admin.ReadingProgress(ctx))(t); p.Running || p.Done != 2 {
			t.Errorf("the progress is %+v", p)
		}
	})
}
