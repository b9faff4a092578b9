package dispatch

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// memory implements Memory for a test cluster.
type memory struct {
	*cluster
	ifOther atomicString
}

// atomicString is a string that a test changes while others read it.
type atomicString struct{ atomic.Value }

func (s *atomicString) text() string { return s.Load().(string) }

func (c *cluster) memory(ifOther string) *memory {
	m := &memory{cluster: c}
	m.ifOther.Store(ifOther)
	return m
}

func (m *memory) Shared() bool                                  { return true }
func (m *memory) IfOther() string                               { return m.ifOther.text() }
func (m *memory) Canonical(number string) string                { return "+" + strings.TrimPrefix(number, "+") }
func (m *memory) Station(number string) (ledger.Station, error) { return m.ledger.Station(number) }
func (m *memory) Past() (ledger.Past, error)                    { return m.ledger.Past() }
func (m *memory) Sent(after fax.Place, limit int) ([]fax.Job, error) {
	return m.ledger.Jobs(ledger.JobFilter{States: []fax.State{fax.Done}, Oldest: true, After: ledger.Place{Submitted: after.At, ID: after.ID}, Limit: limit})
}

func (c *cluster) serveWith(m Memory, dir string, dial dialler) *server {
	return c.openWith("south", true, dir, dial, func(_ context.Context, doc fax.Document) (Document, error) { return document(doc.Pages), nil },
		func(cfg *Config) { cfg.Memory = m })
}

// as returns a dialler for a machine with the given ID that accepts every fax.
func as(name *atomicString) dialler {
	return func(ctx context.Context, l, job string, out modem.Outgoing) modem.Report {
		if err := out.Answered(name.text()); err != nil {
			return modem.Report{Status: status.OtherStation, Remote: name.text(), Err: err, Known: out.Known}
		}
		rep := sends(ctx, l, job, out)
		rep.Remote = name.text()
		return rep
	}
}

// The answering station and the other-station setting decide whether the fax is sent.
func TestAnotherStationAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		m := c.memory(agreed.Hold)
		var name atomicString
		name.Store("CLINIC")
		s := c.serveWith(m, t.TempDir(), as(&name))
		defer s.close()
		send := func(id string, want fax.State, says string) fax.Job {
			t.Helper()
			c.submit(id, "+4930555", 1)
			time.Sleep(10 * time.Second)
			j := c.job(id)
			if j.State != want || !strings.Contains(j.Reason, says) || says == "" && j.Reason != "" {
				t.Errorf("%s ends as %s: %s", id, j.State, j.Reason)
			}
			return j
		}
		send("first", fax.Done, "")
		name.Store("clinic.")
		send("same", fax.Done, "")

		name.Store("SHOP")
		held := send("another", fax.Held, `"SHOP", not "clinic." or "CLINIC"`)
		if want := (&fax.Stranger{Name: "SHOP", Known: []string{"clinic.", "CLINIC"}}); !reflect.DeepEqual(held.Stranger, want) || held.Confirmed != 0 {
			t.Errorf("%+v is held for %+v", held, held.Stranger)
		}
		if _, err := c.apply(ledger.Direct{Job: "another", State: fax.Queued, By: "reception", Node: "south", At: fax.At(time.Now())}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if j := c.job("another"); j.State != fax.Done {
			t.Errorf("after its sender has agreed it is %s: %s", j.State, j.Reason)
		}
		send("both", fax.Done, "")

		m.ifOther.Store(agreed.Warn)
		name.Store("")
		send("warned", fax.Done, "one without a name")
		m.ifOther.Store(agreed.Off)
		name.Store("BAR")
		send("unlooked", fax.Done, "")
		known, err := c.ledger.Station("+4930555")
		if err != nil || !slices.Equal(known.Known(), []string{"BAR", "", "SHOP", "clinic.", "CLINIC"}) {
			t.Errorf("known are %q, %v", known.Known(), err)
		}
	})
}

// A node's stations file and earlier sent faxes are imported into the shared record.
func TestStationImport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		m, dir := c.memory(agreed.Hold), t.TempDir()
		var name atomicString
		name.Store("CLINIC")
		slow := station.Known{Can: "00ae8044", ECM: station.Trouble{Count: 2, Last: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}}
		file, err := openStations(filepath.Join(dir, "stations.json"))
		if err != nil {
			t.Fatal(err)
		}
		if err := file.learn("4930555", slow, 7); err != nil {
			t.Fatal(err)
		}
		given := make(chan station.Known, 9)
		dial := func(ctx context.Context, l, job string, out modem.Outgoing) modem.Report {
			given <- out.Known
			return as(&name)(ctx, l, job, out)
		}
		s := c.serveWith(nil, dir, dial)
		c.submit("old", "+4930555", 1)
		time.Sleep(10 * time.Second)
		name.Store("SHOP")
		c.submit("unjudged", "+4930555", 1)
		time.Sleep(10 * time.Second)
		if j := c.job("unjudged"); j.State != fax.Done {
			t.Errorf("without the shared record, it ends as %s", j.State)
		}
		s.close()
		defer c.serveWith(m, dir, dial).close()
		time.Sleep(2 * idle)
		known, err := c.ledger.Station("+4930555")
		if err != nil || !slices.Equal(known.Known(), []string{"SHOP", "CLINIC"}) || knownBy(known.Traits) != slow {
			t.Errorf("taken over is %+v, %v", known, err)
		}
		if past, err := c.ledger.Past(); err != nil || !past.Done {
			t.Errorf("the past is read up to %+v, %v", past, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "stations.json")); !os.IsNotExist(err) {
			t.Errorf("the file is still there: %v", err)
		}
		<-given
		<-given
		c.submit("new", "+4930555", 1)
		if k := <-given; k != slow {
			t.Errorf("the next call knows %+v", k)
		}
	})
}

// Traits round-trip, and only changed ones are proposed.
func TestTraits(t *testing.T) {
	at := station.Trouble{Count: 2, Last: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}
	was := station.Known{Can: "00", V17: at, ECM: at}
	old := changed(nil, was, 10)
	if len(old) != 3 || knownBy(old) != was {
		t.Errorf("%+v are read as %+v", old, knownBy(old))
	}
	is := station.Known{Can: "00", ECM: at, MR: at}
	news := changed(old, is, 5) // by a clock that is behind
	if want := []string{"mr", "v17"}; len(news) != 2 || news[0].Name != want[0] || news[1].Name != want[1] {
		t.Errorf("news are %+v", news)
	}
	all := ledger.Station{Traits: old}.Merge(ledger.Station{Traits: news})
	if knownBy(all.Traits) != is || len(changed(all.Traits, is, 20)) > 0 {
		t.Errorf("after both %+v", knownBy(all.Traits))
	}
	if k := knownBy([]ledger.Trait{{Name: "can", Value: `"01"`}, {Name: "ecm", Value: "{"}, {Name: "later", Value: "[1]"}, {Name: "mr", Value: `"x"`}}); k != (station.Known{Can: "01"}) {
		t.Errorf("damage is read as %+v", k)
	}
}

// The first call is cut off after two of five pages. The remaining pages go only
// to the same machine; another one gets nothing until it is accepted, and then all.
func TestMachineChangesMidway(t *testing.T) {
	const number = "+4122555"
	all := []int{0, 1, 2, 3, 4}
	for _, tc := range []struct {
		name, setting, first, second string
		known                        []ledger.StationName
		held                         bool
	}{
		{"same machine", agreed.Hold, "REGISTRY", "Registry.", nil, false},
		{"another machine", agreed.Hold, "REGISTRY", "BAKERY", nil, true},
		{"only a warning is set", agreed.Warn, "REGISTRY", "BAKERY", nil, true},
		{"both are known", agreed.Hold, "DESK 1", "DESK 2", []ledger.StationName{{Text: "DESK 1", At: 1}, {Text: "DESK 2", At: 1}}, true},
		{"the first has no name", agreed.Hold, "", "BAKERY", nil, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				if _, err := c.apply(ledger.Learn{Stations: []ledger.Station{{Number: number, Names: tc.known}}}); err != nil {
					t.Fatal(err)
				}
				var mu sync.Mutex
				got, calls := map[string][]int{}, 0
				dial := func(_ context.Context, _, _ string, out modem.Outgoing) modem.Report {
					mu.Lock()
					defer mu.Unlock()
					rep := modem.Report{Status: status.OK, Remote: tc.second, Duration: time.Second}
					if calls++; calls == 1 {
						rep.Remote = tc.first
					}
					if rep.Err = out.Answered(rep.Remote); rep.Err != nil {
						rep.Status = status.OtherStation
						return rep
					}
					for i := out.First; i < out.Pages.Len(); i++ {
						if calls == 1 && i == 2 {
							rep.Status = status.LineDropped
							break
						}
						if err := out.Confirmed(i); err != nil {
							t.Error(err)
						}
						got[rep.Remote] = append(got[rep.Remote], i)
					}
					return rep
				}
				received := func(name string) []int {
					mu.Lock()
					defer mu.Unlock()
					return got[name]
				}
				fetch := func(_ context.Context, doc fax.Document) (Document, error) { return sheets(doc.Pages), nil }
				s := c.openWith("south", true, t.TempDir(), dial, fetch, func(cfg *Config) {
					cfg.Memory, cfg.Proofs = c.memory(tc.setting), c.ledger.Proofs
					cfg.Prove = func(_ context.Context, p ledger.PutProof) error { _, err := c.apply(p); return err }
				})
				defer s.close()
				c.submit("a", number, 5)
				time.Sleep(30 * time.Minute)
				if record, err := c.ledger.Station(number); err != nil || !slices.Contains(record.Known(), tc.first) {
					t.Errorf("known stations = %q, %v", record.Known(), err)
				}
				want := all[2:]
				if j := c.job("a"); tc.held {
					if j.State != fax.Held || len(received(tc.second)) > 0 || !strings.Contains(j.Reason, "confirmed 2 of 5 pages. To send all pages") {
						t.Fatalf("the job is %s (%s), and the second machine has pages %v", j.State, j.Reason, received(tc.second))
					}
					if _, err := c.apply(ledger.Direct{Job: "a", State: fax.Queued, By: "reception", Node: "south", At: fax.At(time.Now())}); err != nil {
						t.Fatal(err)
					}
					time.Sleep(time.Minute)
					want = all
				}
				if j := c.job("a"); j.State != fax.Done || !slices.Equal(received(tc.second), want) {
					t.Errorf("the job is %s (%s); the second machine has pages %v, want %v", j.State, j.Reason, received(tc.second), want)
				}
			})
		})
	}
}

// Service codes around a number do not hide a change of station.
func TestStationBehindServiceCodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		var name atomicString
		name.Store("NOTARY")
		s := c.serveWith(c.memory(agreed.Hold), t.TempDir(), as(&name))
		defer s.close()
		c.submit("plain", "+4122555", 1)
		time.Sleep(10 * time.Second)
		name.Store("GARAGE")
		for id, number := range map[string]string{"before": "#31#4122555", "after": "4122555#", "american": "*674122555"} {
			c.submit(id, number, 1)
			time.Sleep(10 * time.Second)
			if j := c.job(id); j.State != fax.Held {
				t.Errorf("the fax to %s is %s, want held", number, j.State)
			}
		}
		if _, err := c.apply(ledger.Direct{Job: "before", State: fax.Queued, By: "reception", Node: "south", At: fax.At(time.Now())}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if j := c.job("before"); j.State != fax.Done {
			t.Errorf("the accepted fax is %s: %s", j.State, j.Reason)
		}
	})
}
