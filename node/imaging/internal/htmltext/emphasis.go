package htmltext

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
)

// emphasis returns the name of the colour that marks a text, or "": that of a highlighter, or red.
func (s style) emphasis() string {
	switch {
	case s.link, s.shifted, s.signature:
	case s.marker && s.fill.name() != "":
		return s.fill.name()
	case legend.Colour{R: s.ink.r, G: s.ink.g, B: s.ink.b}.IsRed():
		return "red"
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
