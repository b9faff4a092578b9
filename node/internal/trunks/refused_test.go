package trunks

import (
	"net/netip"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
)

type flooded struct{ Guarded }

func (flooded) Trusts(netip.Addr) bool { return false }

func (flooded) Strangers() (all []sip.Stranger) {
	for i := range byte(100) {
		all = append(all, sip.Stranger{Addr: netip.AddrFrom4([4]byte{192, 0, 2, i}), Called: time.Now().String(), Last: time.Now()})
	}
	return all
}

func TestStrangersCannotFloodTheLedger(t *testing.T) {
	var cache lessons.Cache
	writes := 0
	for range 3 {
		noteRefused(flooded{}, "north", &cache)
		for _, l := range cache.Sync("trunk", "", nil) {
			cache.Saved(l)
			writes++
		}
	}
	if writes != maxRefused {
		t.Errorf("%d writes", writes)
	}
}

func TestOnlyARecoveryAcquits(t *testing.T) {
	trunk := ledger.Trunk{Lines: []ledger.TrunkLine{{Node: "north", Line: "line1"}, {Node: "south", Line: "line1"}}}
	for refused, want := range map[string]int{"north": 0, "south": -1} {
		recent := []calls.Call{{Node: "north", Line: "line1", Pages: 1}, {Node: refused, Line: "line1", Status: int(status.TrunkRefused)}}
		if got := recovery(trunk, recent, status.TrunkRefused); got != want {
			t.Errorf("after a refusal at %s: %d, want %d", refused, got, want)
		}
	}
}
