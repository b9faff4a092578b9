package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// addLabelledNumbers adds the numbers whose kind is in the column before theirs, as in Google's export.
// Such a label counts as the name of a column does.
func addLabelledNumbers(f *intake.File, e *fax.Entry, line int, columns []column, row []string) {
	var labels []column
	var indexes []int // of each label's numbers in row
	name := ""
	for i, c := range columns {
		switch c.field {
		case "type":
			name = Unescape(row[i])
		case "values":
			kind, label := kindOf(name)
			labels = append(labels, column{field: "number", name: name, kind: kind, label: label})
			indexes, name = append(indexes, i), ""
		}
	}
	for _, k := range readingOrder(markReplaced(labels)) {
		c, i := labels[k], indexes[k]
		switch value := strings.TrimSpace(Unescape(row[i])); {
		case value == "":
		case c.isFormer() && !slices.ContainsFunc(e.Numbers, intake.IsFax):
			f.BadNumber(e, line, fax.Reachable{Kind: c.kind}, fmt.Errorf("the label %.60q marks the number as out of date", c.name))
			keep(f, e, line, columns[i].name, value)
		default:
			for number := range strings.SplitSeq(value, " ::: ") {
				addNumber(f, e, line, columns[i].name, number, c.kind, c.label)
			}
		}
	}
}

// kindOf converts a Google Contacts number type, such as "Work Fax", to a kind and a label.
func kindOf(word string) (fax.NumberKind, string) {
	if kind, label := headingOf(strings.TrimPrefix(strings.TrimSpace(word), "* ")).number(); kind != "" {
		return kind, label
	}
	return fax.OtherNumber, strings.ToLower(strings.TrimSpace(word))
}
