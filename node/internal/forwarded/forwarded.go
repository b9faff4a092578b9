// Package forwarded keeps the warning of an incomplete or damaged fax when it is
// forwarded. The warning travels as a note on the outgoing job, which every release
// stores and shows, and is printed on the pages during the call.
package forwarded

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

// The first sentences of notes. They are stored in jobs and recognized by their text.
const (
	incomplete = "The forwarded fax was received incomplete."
	damaged    = "The forwarded fax was received with damaged scan lines (%d)."
)

// The warnings on pages. Receipts are verified against saved files that have them.
const (
	IncompleteNotice = incomplete + " Pages or lines may be missing."
	DamagedNotice    = "The forwarded fax was received with damaged scan lines."
)

// Notes returns the damage warnings for a job that forwards f, or nil if f is intact.
func Notes(f fax.ReceivedFax) []string {
	switch f.Condition() {
	case "":
		return nil
	case "damaged":
		return []string{fmt.Sprintf(damaged, f.BadRows)}
	}
	reason := strings.TrimSpace(strings.TrimPrefix(cmp.Or(f.Reason, f.DescribeDamage()), incomplete))
	note := strings.TrimSpace(incomplete + " " + reason)
	if len(note) > fax.MaxJobNote {
		const more = " There are more faults."
		note = note[:strings.LastIndex(note[:fax.MaxJobNote-len(more)], ". ")+1] + more
	}
	return []string{note}
}

// Inherited returns the damage warnings (see Notes) among a job's notes, so that a resend
// can keep them.
func Inherited(notes []string) []string {
	return slices.DeleteFunc(slices.Clone(notes), func(note string) bool {
		return !strings.HasPrefix(note, incomplete) && badRows(note) == 0
	})
}

// Notice returns the warning to print on each page of a job with these notes, or "". It omits the
// details, whose page numbers are those of the original.
func Notice(notes []string) string {
	notes = Inherited(notes)
	switch {
	case len(notes) == 0:
		return ""
	case slices.ContainsFunc(notes, func(note string) bool { return badRows(note) == 0 }):
		return IncompleteNotice
	}
	return DamagedNotice
}

// Mark flags f as damaged or incomplete if notes say so. f is a forwarded fax that was
// delivered inside the cluster, and notes are those of the job that forwarded it.
func Mark(f *fax.ReceivedFax, notes []string) {
	for _, note := range Inherited(notes) {
		if f.Reason, f.BadRows = note, badRows(note); f.BadRows == 0 {
			f.Status = int(status.PageFaults)
		}
	}
}

// badRows returns the number of damaged scan lines that a job note reports, or 0.
func badRows(note string) (n int) {
	if _, err := fmt.Sscanf(note, damaged, &n); err != nil {
		return 0
	}
	return max(n, 0)
}
