package table

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// The values of a yes/no column, as people and localized spreadsheets write them.
var (
	yesWords = words(`yes y true t 1 -1 x ✓ ✔ ja j wahr oui vrai sí si sì verdadero vero sim waar はい`)
	noWords  = words(`no n false f 0 nein falsch non faux falso não nee onwaar いいえ`)
)

// YesNo parses a cell of the named yes/no column. It returns blank for an empty cell, and refuses an unknown value.
func YesNo(column, value string, blank bool) (bool, error) {
	switch value = strings.TrimSpace(Unescape(value)); {
	case value == "":
		return blank, nil
	case fax.Names(yesWords, value):
		return true, nil
	case fax.Names(noWords, value):
		return false, nil
	}
	return false, fmt.Errorf("the value %.40q in the column %.60q is not understood; write yes or no", value, column)
}

// Fields of the columns that say whether a recipient accepts faxes.
const (
	optOut = "fax opt-out"
	optIn  = "fax opt-in"
)

// Names of those columns, without spaces and punctuation.
var (
	optOutName = regexp.MustCompile(`^((has|is)?(fax)?(opt(ed)?out|unsubscribed?)(of|from)?(fax(es|ing)?)?|` +
		`(donot|dont|never)(allow|send)?(fax(es)?|contact)|nofaxes|faxblocked|keine?fax(e|werbung)?|nichtfaxen|` +
		`fax(sperre|verbot|widerspruch)|werbesperre|nepasfaxer|noenviarfax|fax(不可|禁止|拒否))(flag|c)?$`)
	optInName = regexp.MustCompile(`^(fax(opt(ed)?in|consent|permission|allowed|erlaubt|einwilligung)|(allow|okto)fax(es)?)(flag|c)?$`)
)

// consentField returns optOut or optIn for the heading of such a column, and otherwise "".
func (h heading) consentField() string {
	switch name := strings.Join(h.words, ""); {
	case optOutName.MatchString(name):
		return optOut
	case optInName.MatchString(name):
		return optIn
	}
	return ""
}

// markOptOuts sets optedOut or unclear in the rows that must get no fax, and reports their count to f. An
// empty cell gives no consent, unless its whole column is empty.
func markOptOuts(f *intake.File, line int, columns []column, rows []record) {
	for i, c := range columns {
		if c.field != optOut && c.field != optIn || !slices.ContainsFunc(rows, func(row record) bool { return row.has(i) }) {
			continue
		}
		count := 0
		for k, row := range rows {
			yes, err := YesNo(c.name, row.texts(i + 1)[i], false)
			if err != nil {
				rows[k].unclear = err
			} else if yes == (c.field == optOut) && !row.optedOut {
				rows[k].optedOut = true
				count++
			}
		}
		if count > 0 {
			f.Fault(line, "rows that are left out because of the column %.60q: %d", c.name, count)
		}
	}
}
