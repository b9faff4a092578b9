package web

import (
	"cmp"
	"slices"
	"strings"
)

// sheetBox is the check box for a sheet of a workbook.
type sheetBox struct {
	Name   string
	Chosen bool
}

// SheetBoxes returns the sheets that are offered, or else those that the draft has chosen.
func (p composePage) SheetBoxes() (boxes []sheetBox) {
	chosen := strings.Split(p.Draft.Sheets, "/")
	for name := range strings.SplitSeq(cmp.Or(p.Sheets, p.Draft.Sheets), "/") {
		if name != "" {
			boxes = append(boxes, sheetBox{name, slices.Contains(chosen, name)})
		}
	}
	return boxes
}
