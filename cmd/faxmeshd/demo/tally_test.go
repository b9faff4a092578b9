package demo

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestCount(t *testing.T) {
	a, b, elsewhere := sheet{"1", [32]byte{1}}, sheet{"1", [32]byte{2}}, sheet{"2", [32]byte{1}}
	letters := func(states ...fax.State) (faxes []acceptedFax) {
		for _, state := range states {
			faxes = append(faxes, acceptedFax{sheets: []sheet{a, b}, state: state})
		}
		return faxes
	}
	type pages = map[sheet]int
	for _, tc := range []struct {
		name     string
		faxes    []acceptedFax
		received pages
		want     tally
	}{
		{"sent", letters(fax.Done), pages{a: 1, b: 1}, tally{Accepted: 1, Arrived: 1}},
		{"arrived before the report", letters(fax.Sending), pages{a: 1, b: 1}, tally{Accepted: 1, Arrived: 1}},
		{"half sent", letters(fax.Sending), pages{a: 1}, tally{Accepted: 1, Underway: 1}},
		{"a missing page", letters(fax.Done), pages{a: 1}, tally{Accepted: 1, Lost: 1}},
		{"a wrong receiver", letters(fax.Done), pages{elsewhere: 1, b: 1}, tally{Accepted: 1, Lost: 1}},
		{"failed", letters(fax.Undone), nil, tally{Accepted: 1, Lost: 1}},
		{"vanished", []acceptedFax{{sheets: []sheet{a}, state: fax.Queued, vanished: true}}, nil, tally{Accepted: 1, Lost: 1}},
		{"withdrawn", letters(fax.Cancelled), pages{a: 1}, tally{}},
		{"a repeated page", letters(fax.Done), pages{a: 2, b: 1}, tally{Accepted: 1, Arrived: 1, Doubled: 1}},
		{"submitted twice", letters(fax.Done, fax.Done), pages{a: 2, b: 2}, tally{Accepted: 2, Arrived: 2}},
		{"an equal fax waits", letters(fax.Queued, fax.Done), pages{a: 1, b: 1}, tally{Accepted: 2, Arrived: 1, Underway: 1}},
	} {
		got := count(tc.faxes, tc.received)
		if got != tc.want {
			t.Errorf("%s: got %+v, want %+v", tc.name, got, tc.want)
		}
	}
}
