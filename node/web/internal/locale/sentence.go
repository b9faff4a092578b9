package locale

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Some errors and reasons reach the web client as finished English text: from the ledger, from other
// nodes and from older releases. They are translated by matching them against the catalogue.

// maxRecognized is the length in bytes of the longest text that is matched against patterns.
const maxRecognized = 2000

// pattern recognizes the texts that one English format produces.
type pattern struct {
	block    Block
	fragment bool   // only Locale.Fragment uses the pattern
	form     int    // 0 for the singular, 1 for the plural
	anchor   string // the longest part without verbs, in lower case
	match    func() *regexp.Regexp
}

// Sentence translates an error or a reason that was formatted in English, and returns it with a
// capital letter and a full stop. Parts that the catalogue lacks stay in English. The name of a
// setting or a file at the start keeps its case.
func (l *Locale) Sentence(english string) string { return l.sentence(l.Phrase(english)) }

func (l *Locale) sentence(text string) string {
	if !leadingName.MatchString(text) {
		text = Capitalize(text)
	}
	return l.Stop(text)
}

// leadingName matches a text that starts with a name such as "alarm-delay:", "send.priority" or a mail address.
var leadingName = regexp.MustCompile(`^\w+((-\w+)+:|[\w-]*\.\w\w|\S*@)`)

// Stop ends text with a full stop, unless text is empty or has one.
func (l *Locale) Stop(text string) string {
	last, size := utf8.DecodeLastRuneInString(text)
	switch {
	case size == 0 || strings.ContainsRune(".!?。！？", last):
		return text
	case l.Language.Code == "ja" && strings.ContainsFunc(text, func(c rune) bool { return unicode.In(c, unicode.Han, unicode.Hiragana, unicode.Katakana) }):
		return text + "。"
	}
	return text + "."
}

// Capitalize converts the first letter of text to upper case.
func Capitalize(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

// Continue lowers the first letter of sentence for use after a colon, except in German, which keeps
// the capital letter.
func (l *Locale) Continue(sentence string) string {
	first, size := utf8.DecodeRuneInString(sentence)
	if size == 0 || l.Language.Code == "de" {
		return sentence
	}
	return string(unicode.ToLower(first)) + sentence[size:]
}

var separator = regexp.MustCompile(`[:;.] `)

// Phrase is like Sentence, but adds no capital letter or full stop. If the catalogue lacks the
// whole text, Phrase splits it at colons, semicolons and full stops, and translates the parts.
func (l *Locale) Phrase(english string) string { return l.phrase(english, false) }

// Fragment is like Phrase, but also matches the catalogue's short messages marked "#fragment", such
// as the one for "to 030 5550102". Details in the activity record start with such phrases.
func (l *Locale) Fragment(english string) string {
	english = emptyList.ReplaceAllString(english, "$1 –;")
	if l.index == 0 {
		english = storedEnglish.Replace(english)
	}
	return l.phrase(english, true)
}

// emptyList matches an empty list in the stored description of a department.
var emptyList = regexp.MustCompile(`\b(members|supervisors|numbers|lines) nobody;`)

// storedEnglish corrects details whose wording cannot change, because the ledger stores them.
var storedEnglish = strings.NewReplacer(" nobody; department ", " department ", ", 1 pages", ", 1 page")

func (l *Locale) phrase(english string, fragment bool) string {
	if l.index == 0 && !nodeWord.MatchString(english) || len(english) > maxRecognized {
		return english
	}
	if text, ok := l.recognize(english, fragment); ok {
		return text
	}
	cuts := separator.FindAllStringIndex(english, 8)
	for _, cut := range slices.Backward(cuts) {
		head, ok := l.recognize(english[:cut[0]], fragment)
		if !ok && cut[0] != cuts[0][0] {
			continue
		}
		return l.joinClauses(cmp.Or(head, english[:cut[0]]), english[cut[0]:cut[1]], l.Phrase(english[cut[1]:]), ok)
	}
	return english
}

// nodeWord matches the word "node", and the command and the flag that contain it.
var nodeWord = regexp.MustCompile(`(admin |--)?\b[Nn]odes?\b`)

var serverWords = map[string]string{"node": "server", "nodes": "servers", "Node": "Server", "Nodes": "Servers"}

// sayServer rewords an English format for the web client, which calls a node a server in every
// language. It must not get formatted text, whose values may contain the word.
func sayServer(format string) string {
	return nodeWord.ReplaceAllStringFunc(format, func(word string) string { return cmp.Or(serverWords[word], word) })
}

// wording returns the format of b in the locale's language.
func (l *Locale) wording(b Block) string {
	if l.index == 0 {
		return sayServer(strings.TrimSuffix(b.Texts[0], "#fragment"))
	}
	return b.Texts[l.index]
}

// joinClauses joins two clauses that sep separates in English.
func (l *Locale) joinClauses(head, sep, rest string, headTranslated bool) string {
	switch {
	case l.index == 0:
		return head + sep + rest
	case headTranslated && l.Language.Code == "ja" && sep != ": ":
		sep = "。"
	case sep == ". ":
		rest = Capitalize(rest)
	}
	return strings.TrimRight(head, ".。") + sep + rest
}

// recognize translates english, an already formatted text, if it matches a single catalogue
// message. It ignores an initial capital and a final full stop. Messages marked "#fragment" match
// only if fragment is true.
func (l *Locale) recognize(english string, fragment bool) (string, bool) {
	bare := strings.TrimSuffix(english, ".")
	if bare == "" {
		return "", false
	}
	for _, key := range []string{english, bare, bare + ".", strings.ToLower(bare[:1]) + bare[1:]} {
		if block, ok := l.catalog.messages[key]; ok {
			return l.wording(block), true
		}
	}
	lower := strings.ToLower(bare)
	for _, p := range l.catalog.patterns() {
		if p.fragment && !fragment || !strings.Contains(lower, p.anchor) {
			continue
		}
		if values := p.match().FindStringSubmatch(bare); values != nil {
			forms := strings.Split(l.wording(p.block), "|")
			return ReplaceVerbs(forms[min(p.form, len(forms)-1)], func(arg int, letter string) string {
				if arg+1 >= len(values) {
					return ""
				}
				return l.value(letter, values[arg+1])
			}), true
		}
	}
	return "", false
}

// value translates the output of a verb if it is a list of choices or another message.
func (l *Locale) value(letter, text string) string {
	switch {
	case letter == "s" && choices.MatchString(text):
		return l.choices(text)
	case letter == "w" || letter == "v" || letter == "s" && strings.Count(text, " ") >= minPatternWords:
		return l.Phrase(text)
	}
	return text
}

// choices matches a list of values to type, such as "fit or fill or crop".
var choices = regexp.MustCompile(`^[\w-]+( or [\w-]+)+$`)

// choices translates the conjunctions in a list of values. The values stay as they are.
func (l *Locale) choices(list string) string {
	if first, rest, ok := strings.Cut(list, " or "); ok {
		return l.T("%s or %s", first, l.choices(rest))
	}
	return list
}

// valuePatterns holds, by the letter of a verb, the expression for the verb's output. Only a
// wrapped error or a quoted value may contain a separator.
var valuePatterns = map[string]string{"d": `(-?\d+)`, "q": `("(?:[^"\\]|\\.)*"|'[^ ]+')`, "w": `(.+?)`, "v": `(.+?)`}

const plainValue = `((?:[^:;.]|[:;.]\S)+?)`

// minPatternWords keeps short messages such as "Edit %s" from matching unrelated texts. It does not
// apply to the files server-*.txt, whose messages exist to be matched.
const minPatternWords = 3

// compilePatterns returns a pattern for each message that has formatting verbs, to recognize the
// message in formatted text. The most specific patterns come first.
func (c *Catalog) compilePatterns() (all []pattern) {
	for _, b := range c.Blocks {
		english, fragment := strings.CutSuffix(b.Texts[0], "#fragment")
		for form, format := range strings.Split(english, "|") {
			var values []string
			parts := strings.Split(ReplaceVerbs(strings.TrimSuffix(format, "."), func(_ int, letter string) string {
				values = append(values, cmp.Or(valuePatterns[letter], plainValue))
				return "\x00"
			}), "\x00")
			if len(values) == 0 || !fragment && !strings.Contains(b.File, "/server-") && len(strings.Fields(strings.Join(parts, " "))) < minPatternWords {
				continue
			}
			expr := "(?is)^" + regexp.QuoteMeta(parts[0])
			for i, value := range values {
				expr += value + regexp.QuoteMeta(parts[i+1])
			}
			anchor := slices.MaxFunc(parts, func(a, b string) int { return len(a) - len(b) })
			all = append(all, pattern{b, fragment, form, strings.ToLower(anchor), sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr + "$") })})
		}
	}
	slices.SortStableFunc(all, func(a, b pattern) int { return len(b.block.Texts[0]) - len(a.block.Texts[0]) })
	return all
}
