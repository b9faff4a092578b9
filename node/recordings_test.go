package node

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

const tappedText, tappedCopies = "a patient's page", 40000 // more than one segment

// tappedModem stands in for a SIP channel: it passes made-up packets to the tap of each call.
type tappedModem struct{ modem.Modem }

func feedTap(ctx context.Context) {
	for i, tap := 0, modem.TapOf(ctx); tap != nil && i < tappedCopies/100; i++ {
		tap(modem.Packet{Data: bytes.Repeat([]byte(tappedText), 100)})
	}
}

func (m tappedModem) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	feedTap(ctx)
	return m.Modem.Send(ctx, out)
}

func (m tappedModem) Receive(ctx context.Context, in modem.Incoming) modem.Report {
	feedTap(ctx)
	return m.Modem.Receive(ctx, in)
}

func TestRecordings(t *testing.T) {
	ground.Long(t)
	dirs := map[string]string{}
	asTrunks := func(name string, c *Config) {
		dirs[name], c.Cluster.Plain = c.Cluster.Dir, true // recordings are encrypted even so
		for i, l := range c.Lines {
			c.Lines[i] = Line{Name: l.Name, Number: l.Number, Kind: "sip", Trunk: &fakeTrunk{info: linekind.TrunkInfo{Name: l.Name, Channels: 1}, idle: []modem.Modem{tappedModem{l.Modem}}}}
		}
	}
	files := func(node string) []string {
		return must(filepath.Glob(filepath.Join(dirs[node], "calls", "recordings", "*", "*")))(t)
	}
	inVirtualTime(t, testCluster{alter: asTrunks}, func(t *testing.T, w *testCluster) {
		admin, ctx := w.login("north", "admin"), t.Context()
		record := func(p calls.Plan) []calls.Recording {
			must(admin.RecordCalls(ctx, &p))(t)
			until(t, admin, send(t, admin, "0301", 1).ID, fax.EventSent)
			time.Sleep(20 * time.Second)
			return must(admin.Recordings(ctx))(t).Stored
		}
		if _, err := admin.RecordCalls(ctx, &calls.Plan{Line: "east"}); err == nil {
			t.Error("an unknown trunk is accepted")
		}
		if got := record(calls.Plan{Number: "0999"}); len(got) != 0 {
			t.Fatalf("another number was recorded: %+v", got)
		}
		both := record(calls.Plan{Number: "03 01"})
		if len(both) != 2 {
			t.Fatalf("want the call at both its ends: %+v", both)
		}
		for _, r := range both {
			if pcap := must(admin.Recording(ctx, r.Call.ID))(t); bytes.Count(pcap, []byte(tappedText)) != tappedCopies || len(files(r.Call.Node)) == 0 {
				t.Errorf("%+v has %d bytes", r, len(pcap))
			}
			for _, name := range files(r.Call.Node) {
				if data := string(must(os.ReadFile(name))(t)); strings.Contains(data, tappedText) || strings.Contains(data, r.Call.Fax) {
					t.Errorf("%s is not encrypted", name)
				}
			}
			time.Sleep(5 * time.Second)
			if !slices.ContainsFunc(must(admin.History(ctx, r.Call.Fax))(t), func(a fax.Activity) bool { return a.What == "recording-download" && a.Who == "admin" }) {
				t.Error("the download is not in the fax's history")
			}
			must(admin.Delete(ctx, r.Call.Fax, true))(t)
			time.Sleep(time.Second)
			if _, err := admin.Recording(ctx, r.Call.ID); err == nil {
				t.Error("the recording of a deleted fax can be downloaded")
			}
			if time.Sleep(time.Minute); len(files(r.Call.Node)) > 0 {
				t.Errorf("left after the deletion: %v", files(r.Call.Node))
			}
		}
		w.nodes["west"].Close()
		if l := must(admin.RecordCalls(ctx, nil))(t); len(l.Active) != 0 || !slices.Equal(l.Missing, []string{"west"}) {
			t.Errorf("after stop: %+v", l)
		}
	})
}
