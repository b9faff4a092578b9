package demo

import (
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// sheet identifies a page by its receiver and its pixels.
type sheet struct {
	number string
	pixels [sha256.Size]byte
}

// acceptedFax is a fax to one of the offices.
type acceptedFax struct {
	sheets   []sheet
	state    fax.State  // as the servers report it
	updated  fax.Millis // of state
	vanished bool       // no server has its record, although nobody has deleted it
}

// tally counts faxes. Accepted is the sum of Arrived, Underway and Lost.
type tally struct{ Accepted, Arrived, Underway, Lost, Doubled int }

// count compares the accepted faxes with the pages that the offices have received. A fax is lost if
// a page is missing and no server will send it, and doubled if a page has arrived too often.
func count(faxes []acceptedFax, received map[sheet]int) (t tally) {
	left := map[sheet]int{}
	maps.Copy(left, received)
	// Faxes may have equal pages. Those that are reported as sent claim them first.
	var sent, pending, others []acceptedFax
	for _, f := range faxes {
		switch {
		case f.state == fax.Done:
			sent = append(sent, f)
		case !f.state.Ended():
			pending = append(pending, f)
		default:
			others = append(others, f)
		}
	}
	for _, f := range slices.Concat(sent, pending, others) {
		switch {
		case claim(left, f.sheets) == len(f.sheets):
			t.Arrived++
		case f.state == fax.Cancelled: // the sender has withdrawn it
		case f.state.Ended() || f.vanished:
			t.Lost++
		default:
			t.Underway++
		}
	}
	for _, f := range faxes {
		if claim(left, f.sheets) > 0 {
			t.Doubled++
		}
	}
	t.Accepted = t.Arrived + t.Underway + t.Lost
	return t
}

// claim takes the sheets out of left, and returns how many were there.
func claim(left map[sheet]int, sheets []sheet) (found int) {
	for _, s := range sheets {
		if left[s] > 0 {
			left[s]--
			found++
		}
	}
	return found
}
