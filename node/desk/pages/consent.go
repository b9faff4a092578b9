package pages

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// activeSheets, as Layout.Sheets, makes a Drawer draw only the active sheet of each workbook.
const activeSheets = "?"

// layoutOf returns the options with which o is converted. A question about sheets need not wait for all of them.
func layoutOf(o fax.Order) fax.Layout {
	l := o.Layout.Or0()
	if o.AskSheets && l.Sheets == "" {
		l.Sheets = activeSheets
	}
	return l
}

// checkConsent returns an error if the pages converted from the count documents of o need a consent
// that o lacks. The error lists every such warning, so that one question covers them all.
func checkConsent(o fax.Order, d Drawn, count int) error {
	if d.Sheets != nil && layoutOf(o).Sheets == activeSheets {
		err := fax.Errorf(fax.Unredacted, "a workbook has several sheets; choose those to send").(*fax.Error)
		err.Sheets = d.Sheets
		return err
	}
	if i := slices.IndexFunc(d.Documents, fax.Rendering.Undecided); i >= 0 && o.AskImages {
		err := fax.Errorf(fax.Unredacted, "%q may be a paper or a photograph; choose Darker or Photo for it", documentName(o, i, count)).(*fax.Error)
		err.Images = &fax.ImageChoice{Documents: d.Documents}
		return err
	}
	var incomplete error
	if d.Loss != "" && (o.Whole || o.Review) && !o.AllowIncomplete {
		losses := strings.Join(slices.Concat([]string{d.Loss}, d.MoreLosses), "; ")
		incomplete = fax.Errorf(fax.Incomplete, "%q cannot be faxed completely: %s", documentName(o, d.LossIn, count), losses)
	}
	if len(d.Withdrawn) == 0 || o.AllowUnredacted {
		return incomplete
	}
	warnings, also := strings.Join(d.Withdrawn, "; "), fax.Kind(0)
	if incomplete != nil {
		warnings, also = warnings+"; "+incomplete.Error(), fax.Incomplete
	}
	err := fax.Errorf(fax.Unredacted, "the author meant to remove content: %s", warnings).(*fax.Error) // Errorf marks the text for translation
	err.Also = also
	return err
}
