package node

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/lines"
)

func TestOverviewNamesUncheckedNodes(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		for _, method := range []string{"faults", "file-rules"} {
			w.nodes["south"].cluster.Handle(method, nil) // as in an older release
			w.nodes["west"].cluster.Handle(method, func(context.Context, string, []byte) ([]byte, error) {
				time.Sleep(2 * rpc.SurveyTimeout)
				return nil, nil
			})
		}
		want := []string{
			"cannot compare the settings files of node south: node south runs an older release",
			"cannot compare the settings files of node west: node west does not respond",
			"cannot check node south for faults: node south runs an older release",
			"cannot check node west for faults: node west does not respond",
		}
		if got := w.nodes["north"].overview.Warnings(t.Context()); !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("the warnings are %q", got)
		}
	})
}

// The bodies are those of release 0.5.
func TestCallsKeepTheirBytes(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		c := w.nodes["north"].cluster
		for _, call := range [][3]string{
			{"sends-mail", "", "false"}, {"folders", "", "null"}, {"mailbox", "", ""}, {"call-dialogue", "no JSON", ""},
			{"document-misses", "", ""}, {"notify-word", "[]", ""}, {"drained", "null", "[]"},
		} {
			if got, err := c.Call(t.Context(), "north", call[0], []byte(call[1])); err != nil || string(got) != call[2] {
				t.Errorf("%q: got %q, %v", call, got, err)
			}
		}
		if _, err := c.Call(t.Context(), "north", "calls", []byte("{")); fax.KindOf(err) != fax.Invalid {
			t.Errorf("a malformed request: %v", err)
		}
	})
}

// An alarm replaces the warning with its source, whatever their texts are.
func TestAlarmReplacesItsWarning(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		n := w.nodes["north"]
		waitFor(t, "both lines are free", func() bool {
			return !slices.ContainsFunc(n.lines.States(), func(l fax.LineState) bool { return l.State != lines.Free })
		})
		synctest.Wait() // until they have published that
		for _, l := range n.lines.States() {
			l.State = lines.Down
			if err := n.cluster.Show().SetLine(l); err != nil {
				t.Fatal(err)
			}
		}
		source := fax.AlarmSource{Kind: fax.AlarmLine, Node: "north", Subject: "north-1"}
		must(n.cluster.Propose(t.Context(), ledger.SetAlarm{Source: source, Text: "another wording", ID: "a1", Node: "north", At: fax.At(time.Now())}))(t)
		if got := n.overview.Warnings(t.Context()); len(got) != 1 || !strings.HasPrefix(got[0], "line north-2 of node north is down") {
			t.Errorf("the warnings are %q", got)
		}
	})
}
