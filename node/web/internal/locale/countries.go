package locale

import (
	"cmp"
	"slices"

	"github.com/nyaruka/phonenumbers"
	"golang.org/x/text/language"
	"golang.org/x/text/language/display"
	"golang.org/x/text/unicode/norm"
)

// Country is a country or territory with a telephone numbering plan.
type Country struct{ Code, Name string }

// Countries returns all countries, sorted by their names in l's language.
func (l *Locale) Countries() (all []Country) {
	names := display.Regions(l.tag)
	for code := range phonenumbers.GetSupportedRegions() {
		if region, err := language.ParseRegion(code); err == nil {
			all = append(all, Country{code, cmp.Or(names.Name(region), code)})
		}
	}
	slices.SortFunc(all, func(a, b Country) int { return cmp.Compare(norm.NFD.String(a.Name), norm.NFD.String(b.Name)) }) // Ö sorts under O
	return all
}
