package ledger

import (
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestTrunks(t *testing.T) {
	l := fresh(t)
	join := func(node string, channels int) SetTrunkLines {
		return SetTrunkLines{Node: node, Lines: []TrunkLine{{Trunk: "fax@pbx", Line: "line1", Channels: channels}}}
	}
	check := func(want ...Trunk) {
		t.Helper()
		if got, err := l.Trunks(); err != nil || len(got) != len(want) || len(got) > 0 && !reflect.DeepEqual(got, want) {
			t.Fatalf("trunks %+v, %v; want %+v", got, err, want)
		}
	}
	for _, name := range []string{"a", "b"} {
		must(t, l, PutNode{Node: fax.Node{Name: name, PeerAddr: name + ":1", ClientAddr: name + ":2", Fingerprint: strings.Repeat(name, 64)}})
	}
	refused(t, l, fax.NotFound, join("nobody", 2))
	refused(t, l, fax.Invalid, join("a", 0))
	must(t, l, join("a", 30))
	refused(t, l, fax.NotFound, HoldTrunk{Trunk: "fax@pbx", To: "b"})
	must(t, l, join("b", 4))
	must(t, l, HoldTrunk{Trunk: "fax@pbx", To: "a"})
	refused(t, l, fax.Conflict, HoldTrunk{Trunk: "fax@pbx", To: "b"})
	must(t, l, join("a", 8))
	a, b := TrunkLine{"fax@pbx", "a", "line1", 8}, TrunkLine{"fax@pbx", "b", "line1", 4}
	shared := Trunk{Name: "fax@pbx", Lines: []TrunkLine{b, a}, Holder: "a"}
	check(shared)
	if shared.Limit() != 4 || !shared.Has("a", "line1.7") || shared.Has("a", "line10.1") {
		t.Errorf("limit %d, or wrong channels", shared.Limit())
	}
	must(t, l, DropNode{Name: "a"})
	check(Trunk{Name: "fax@pbx", Lines: []TrunkLine{b}})
	must(t, l, SetTrunkLines{Node: "b"})
	check()
}
