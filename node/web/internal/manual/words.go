package manual

import (
	"cmp"
	"regexp"
	"strings"
)

// stopWords are the parts of a question that do not name its subject.
var stopWords = stems(`a am an and are as at be by can did do does for from get has have how I if in is it make me my of on or our
	s should t that the this to want was we what when where which why with`)

// synonyms maps the stems of everyday words and irregular forms to that of the manual's word.
var synonyms = synonymStems(
	"address phonebook",
	"away absent absence holiday vacation",
	"colleague coworker",
	"department team",
	"deputy substitute",
	"fail failure",
	"find search",
	"forget forgot forgotten",
	"junk spam",
	"keep kept",
	"leave leaver left",
	"mail email e-mail",
	"notify notification",
	"person people user employee staff",
	"print printer",
	"receive incoming inbound",
	"restart reboot",
	"see saw seen",
	"send sent outgoing outbound",
	"server node",
	"several multiple",
	"somebody someone",
	"upgrade update",
)

// synonymStems maps the stem of each word of a group to that of the group's first word.
func synonymStems(groups ...string) map[string]string {
	all := map[string]string{}
	for _, group := range groups {
		words := strings.Fields(group)
		for _, w := range words[1:] {
			all[trimEnding(w)] = trimEnding(words[0])
		}
	}
	return all
}

// word matches a word, "e-mail", or the name of a standard such as T.38.
var word = regexp.MustCompile(`\pL\.\d+|(?i:e-mail\pL*)|[\pL\pN]+`)

func stems(text string) []string {
	words := word.FindAllString(text, -1)
	for i, w := range words {
		words[i] = stem(w)
	}
	return words
}

// stem returns the string under which a word, its other forms and its synonyms are indexed.
func stem(w string) string {
	w = trimEnding(w)
	return cmp.Or(synonyms[w], w)
}

// trimEnding maps the regular forms of an English word to one string: "deputy" and "deputies" to "deput".
func trimEnding(w string) string {
	const shortest = 3
	w = strings.ToLower(strings.ReplaceAll(w, ".", ""))
	for _, suffix := range []string{"s", "ing", "ed", "e", "y", "i"} {
		if len(w)-len(suffix) >= shortest {
			w = strings.TrimSuffix(w, suffix)
		}
	}
	if n := len(w); n > shortest && w[n-1] == w[n-2] && strings.Contains("glnprs", w[n-1:]) {
		return w[:n-1]
	}
	return w
}

// phrase puts spaces around stems, so that a substring search matches only whole words.
func phrase(stems ...string) string { return " " + strings.Join(stems, " ") + " " }
