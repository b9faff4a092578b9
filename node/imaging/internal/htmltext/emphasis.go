package htmltext

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
)

// styleWords lists the phrases with which a text refers to its own styles.
var styleWords = map[string][]string{
	"bold":        {"in bold", "bolded", "fettgedruckt", "fett markiert", "en gras", "en negrita"},
	"underlined":  {"underlined", "unterstrichen", "souligné", "subrayad"},
	"highlighted": {"highlighted", "markiert", "surligné", "resaltad"},
	"red":         {"answers below", "responses below", "comments below", "answers inline", "comments inline"},
}

// namedStyles returns the colours and the keys of styleWords to which text refers.
func namedStyles(text string) map[string]bool {
	named, lower := map[string]bool{}, strings.ToLower(text)
	for _, r := range legend.References(text) {
		named[r.Colour] = true
	}
	for name, phrases := range styleWords {
		for _, phrase := range phrases {
			named[name] = named[name] || strings.Contains(lower, phrase)
		}
	}
	return named
}

// emphasis returns the name of the style that gives text a meaning, or "": the colour of a highlighter, or a style to
// which the page refers, as in "my answers are in red".
func (b *builder) emphasis(s style) string {
	switch fill := s.fill.name(); {
	case s.link, s.shifted:
	case b.named[s.ink.name()]:
		return s.ink.name()
	case s.marker && fill != "" && (fill == "yellow" || b.named[fill] || b.named["highlighted"]):
		return fill
	case s.bold && b.named["bold"]:
		return "bold"
	case s.underlined && b.named["underlined"]:
		return "underlined"
	}
	return ""
}

// underlinedSign returns the sign for which people type the underlined element n, or "" if n is part of an underlined phrase.
func (b *builder) underlinedSign(n *html.Node) string {
	sign := map[string]string{">": "≥", "<": "≤", "+": "±"}[strings.TrimSpace(firstText(n))]
	if sign == "" || !b.underlines(n) || !startsWithNumber.MatchString(firstText(n.NextSibling)) || len(textOf(n)) > 1 {
		return ""
	}
	isRun := func(n *html.Node) bool {
		return n != nil && (n.Data == "span" || slices.Contains(formatting, n.DataAtom))
	}
	others := slices.Collect(n.Ancestors())
	for next := n.NextSibling; isRun(next); next = next.FirstChild {
		others = append(others, next)
	}
	for previous := n.PrevSibling; isRun(previous); previous = previous.LastChild {
		others = append(others, previous)
	}
	if slices.ContainsFunc(others, b.underlines) {
		return ""
	}
	return sign
}

func (b *builder) underlines(n *html.Node) bool {
	return n.Type == html.ElementNode && (n.Data == "u" || strings.Contains(b.sheet.of(n)["text-decoration"], "underline"))
}

var startsWithNumber = regexp.MustCompile(`^[\s\x{a0}\p{Sc}]*\d`)

var boldWeight = regexp.MustCompile(`^(?:bold|[6-9]00)`)
