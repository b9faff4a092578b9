package drawing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/imaging"
)

// maxNotes is the share of a job's notes that documents may use. The rest is for warnings
// about the number and the page header.
const maxNotes = fax.MaxJobNotes / 2

// drawn returns the result of a conversion. The serious warnings come first, so that they are the
// last to be cut.
func drawn(info imaging.Info) pages.Drawn {
	serious := slices.Concat(info.Withdrawn, info.Losses)
	harmless := slices.DeleteFunc(slices.Clone(info.Notes), func(note string) bool { return slices.Contains(serious, note) })
	d := pages.Drawn{Pages: info.Pages, Notes: fitNotes(append(serious, harmless...)), Withdrawn: fitNotes(info.Withdrawn)}
	if losses := fitNotes(info.Losses); len(losses) > 0 {
		d.Loss, d.LossIn, d.MoreLosses = losses[0], info.LossIn, losses[1:]
	}
	if info.Sheets != nil {
		d.Sheets = &fax.SheetChoice{All: strings.Join(info.Sheets, "/"), Active: strings.Join(info.ActiveSheets, "/")}
	}
	return d
}

// fitNotes cuts conversion warnings to the count and length that the ledger allows for a
// job. An e-mail can have any number of attachments, with names of any length.
func fitNotes(notes []string) (fitted []string) {
	if len(notes) > maxNotes {
		notes = append(notes[:maxNotes-1:maxNotes-1], fmt.Sprintf("there are %d more warnings; faxmesh preview lists them all", len(notes)-maxNotes+1))
	}
	for _, note := range notes {
		if len(note) > fax.MaxJobNote {
			const half = (fax.MaxJobNote - len("...")) / 2 // the end has the cause or the remedy
			note = note[:half] + "..." + note[len(note)-half:]
		}
		fitted = append(fitted, strings.ToValidUTF8(note, ""))
	}
	return fitted
}

// Warnings returns the node-wide warnings shown to every user who submits a fax here.
func (d *Drawer) Warnings() []string { return *d.warnings.Load() }
