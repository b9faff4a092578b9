// Package legend finds the colours to which a document gives a meaning, in words, with a key or as highlighter. All other
// colours are taken for decoration, which a fax may lose.
package legend

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Colour is an RGB colour with channels from 0 to 255.
type Colour struct{ R, G, B int }

func (c Colour) chroma() int { return max(c.R, c.G, c.B) - min(c.R, c.G, c.B) }

// Name returns the common English name of c, or "" if it is nearly grey.
func (c Colour) Name() string {
	const minChroma = 40
	chroma := c.chroma()
	switch {
	case chroma < minChroma:
		return ""
	case 2*(c.B-min(c.R, c.G)) > chroma && 3*(c.R-c.G) > chroma:
		return "purple"
	case 2*(c.B-min(c.R, c.G)) > chroma:
		return "blue"
	case 4*(c.G-c.R) > chroma:
		return "green"
	case 4*(c.G-c.B) < chroma:
		return "red"
	case 10*(c.G-c.B) < 7*chroma:
		return "orange"
	}
	return "yellow"
}

// names maps the words for a colour in English, German, French, Spanish, Italian, Portuguese and Dutch to its Name.
var names = func() map[string]string {
	m := map[string]string{}
	for _, line := range []string{
		"red rot rote roten roter rouge rouges rojo rosso vermelho rood rode",
		"green grün grüne grünen grüner vert verts verde groen groene",
		"blue blau blaue blauen blauer bleu bleus azul blu blauw blauwe",
		"yellow gelb gelbe gelben jaune amarillo giallo amarelo geel gele",
		"orange amber naranja arancione laranja oranje",
		"purple violet violett lila morado viola roxo paars",
	} {
		words := strings.Fields(line)
		for _, word := range words {
			m[word] = words[0]
		}
	}
	return m
}()

var (
	// before and after match the words around a colour that refer to a part of the document.
	before = regexp.MustCompile(`\b(?:marked|shown|highlighted|indicated|noted|listed|displayed|printed|appears?|are|is|below|inline|those|anything|` +
		`text|values?|items|fields|names|dates|numbers|figures|changes|comments|answers|responses|replies|notes|edits|corrections|` +
		`werte|felder|antworten|kommentare|\pL*nderungen|unten|valeurs|champs|réponses|commentaires|modifications|indiqu\pL+|marqu\pL+|` +
		`valores|campos|cambios|respuestas|marcad\pL+|destacad\pL+|valori|campi|evidenziat\pL)[ ,(]+(?:in|en|em)(?: bold| colou?r| couleur)? $|` +
		`\b(?:marked|colou?red|in het) $|(?:^|[(*] ?)(?:in|en) $`)
	after = regexp.MustCompile(`^(?: ?=| (?:text|font|type|print|letter(?:s|ing)|numbers|figures|values|items|entries|names|dates|indicates|denotes|means|` +
		`schrift|zahlen|werte|bedeutet|markiert\w*|gedruckt\w*|geschrieben\w*|hervorgehoben\w*|gekennzeichnet\w*|tekst)\b)`)
	// penColour matches the words before the colour that the reader is to write in.
	penColour = regexp.MustCompile(`\b(?:sign|complete|please write|please print)(?: (?:the|this) form| clearly)? in $`)
	// verb matches a word that can follow "in BLUE", unlike a name or "ink".
	verb = regexp.MustCompile(`^(?:and|are|[a-z]+s)$`)
	// drawn matches the words before a colour that refer to a map or drawing.
	drawn = regexp.MustCompile(`\b(?:(?:out)?lined|edged|circled|hatched|shaded|drawn|plotted|entour\pL+|hachur\pL+)(?: in| en)? $`)
	// phraseEnd matches the words after "in red", unless the colour describes a thing, as in "in red blood cells".
	phraseEnd = regexp.MustCompile(`^(?:$| ?[^\pL -]| -| (?:are|is|were|was|have|has|must|will|should|need|indicate|denote|represent|require|below|above|inline|and|for|to|on|in|the|` +
		`sind|ist|und|unten|sont|est|et|les|ci|dans|son|es|se|y|los|las|sono|e|são|zijn)\b)`)
)

// Reference is a phrase that points to a part of its document by colour, such as "changes are in red".
type Reference struct {
	Colour string // its Name
	Phrase string
	Drawn  bool // it points to a part of a drawing
}

// References returns the first reference to each colour in text.
func References(text string) (found []Reference) {
	const context = 4 // words to either side
	seen := map[string]bool{"": true}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		for i, word := range words {
			word = strings.TrimLeftFunc(strings.ToLower(word), func(r rune) bool { return !unicode.IsLetter(r) })
			rest := strings.TrimLeftFunc(word, unicode.IsLetter)
			name := names[strings.TrimSuffix(word, rest)]
			if seen[name] {
				continue
			}
			from, to := max(i-context, 0), min(i+1+context, len(words))
			head, tail := strings.ToLower(strings.Join(words[from:i], " "))+" ", strings.ToLower(strings.Join(append([]string{rest}, words[i+1:to]...), " "))
			// Little else is described as being "in red".
			marked := drawn.MatchString(head) || before.MatchString(head) || strings.HasSuffix(head, " in ") && (name == "red" || strings.HasPrefix(tail, " are "))
			stressed := i > 0 && words[i-1] == "in" && words[i] == strings.ToUpper(words[i]) && (to == i+1 || verb.MatchString(words[i+1]))
			if name == "blue" && penColour.MatchString(head) {
				continue
			}
			if stressed || after.MatchString(tail) || marked && phraseEnd.MatchString(tail) {
				seen[name], found = true, append(found, Reference{name, strings.Join(words[from:to], " "), drawn.MatchString(head)})
			}
		}
	}
	return found
}

// Lost returns the references that the reader of a fax with the given marks cannot follow. Coloured text
// becomes black. A fill remains as shading, which is enough unless several colours have a meaning.
// A large image may have any colour.
func Lost(references []Reference, marks []Mark) []Reference {
	several := len(references) > 1
	return slices.DeleteFunc(references, func(r Reference) bool {
		return !slices.ContainsFunc(marks, func(m Mark) bool {
			const minFigure = 150 // points
			if m.Kind == Image {
				return (r.Drawn || several) && min(m.width(), m.height()) >= minFigure
			}
			return (m.Kind == Text || r.Drawn || several) && m.Name() == r.Colour
		})
	})
}
