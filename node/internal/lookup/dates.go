package lookup

import (
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// typedDate returns the date that is all of text.
func typedDate(text string) (_ search.WrittenDate, ok bool) {
	words := strings.Fields(text)
	dates := search.Dates(words, time.Now().Year())
	if len(dates) != 1 || dates[0].First != 0 || dates[0].Last != len(words)-1 {
		return search.WrittenDate{}, false
	}
	return dates[0], true
}

// DateValue returns the value of the date field f for text in any usual form. It refuses text that may mean
// several days, unless that has the field's own form.
func DateValue(f fax.FilingField, text string) (string, error) {
	if text == "" || f.Matcher()(text) != "" {
		return text, nil
	}
	written, ok := typedDate(text)
	switch {
	case !ok || written.NoCentury:
		return "", fax.Errorf(fax.Invalid, "enter a date that exists, with all digits of the year, such as 24.12.1950")
	case len(written.Days) > 1:
		const form = "2 Jan 2006"
		return "", fax.Errorf(fax.Invalid, "this can mean two days; enter %s or %s", written.Days[0].Format(form), written.Days[1].Format(form))
	}
	return f.FormatDate(written.Days[0]), nil
}
