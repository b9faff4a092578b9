package reading

import (
	"slices"

	"golang.org/x/text/language"
)

// furtherLanguages lists the languages of a country besides its most common one.
var furtherLanguages = map[string][]string{"BE": {"fr"}, "CA": {"fr"}, "CH": {"fr", "it"}, "LU": {"de"}}

// LanguagesOf returns the tags of the languages to expect in a country such as DE, which may be "".
// English is always among them.
func LanguagesOf(country string) []string {
	var tags []string
	if tag, err := language.Parse("und-" + country); err == nil {
		if base, _ := tag.Base(); base.String() != "en" {
			tags = append(tags, base.String()+"-"+country) // the country selects the script of Chinese
		}
	}
	return slices.Concat(tags, furtherLanguages[country], []string{"en"})
}
