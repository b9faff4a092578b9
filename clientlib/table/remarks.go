package table

import (
	"regexp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// values returns the text of r for each column. A fax number that is struck out, or that the row shows
// to be a telephone's, gets a remark for which it is refused.
func (r record) values(columns []column) []string {
	texts := r.texts(len(columns))
	for i, c := range columns {
		switch {
		case !c.isFax() && c.field != "values", isPlaceholder(texts[i]):
		case slices.Contains(r.struck, i):
			texts[i] += intake.StruckOut
		case c.isFax() && isTelephone(columns, texts, i):
			texts[i] += intake.Telephone
		}
	}
	return texts
}

// voiceKind matches a cell that gives the kind of a number in its row, unless that is a fax.
var voiceKind = regexp.MustCompile(`(?i)^(?:t[eé]l\.?|t[eé]l[eé](?:fono?|phone)|phone|voice|mobile?|cell|handy)$`)

// isTelephone reports whether the fax cell i of a row repeats its mobile number, or is in a column such as
// Number and the row has a voiceKind. A telephone and a fax often share a fixed line.
func isTelephone(columns []column, texts []string, i int) bool {
	for k, c := range columns {
		switch {
		case c.kind == fax.MobileNumber && texts[k] == texts[i] && isFullNumber(texts[i]):
			return true
		case c.field == "" && voiceKind.MatchString(texts[k]) && slices.Contains(kindHeadings, normalize(c.name)) && !intake.SaysFax(columns[i].name):
			return true
		}
	}
	return false
}
