package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

var (
	// styleLink matches a reference to a style sheet and captures its URL.
	styleLink = regexp.MustCompile(`(?i)<link\b[^>]*?\shref\s*=\s*["']?([^"'\s>?]+\.css)`)
	// styleElement matches a style sheet that is part of the page.
	styleElement = regexp.MustCompile(`(?is)<style\b.*?</style>`)
	// classedTag matches a start tag. It captures its classes, and the start of the end tag if the
	// element is empty.
	classedTag = regexp.MustCompile(`(?i)<\w[^<>]*?\sclass\s*=\s*["']?([^"'<>]*)[^<>]*>\s*(</)?`)
	// displayRule matches a part of a start tag that hides it without a style sheet, or that shows it
	// on a wide screen (Bootstrap, Tailwind).
	displayRule = regexp.MustCompile(`(?i)display\s*:\s*none|["']\s+hidden[\s=>]|\bd-(?:sm|md|lg|xl|print)-|\b(?:sm|md|lg|xl|print):`)

	// By convention, these classes hide or strike out their text, or draw a mark that carries data.
	hidingClasses  = strings.Fields(`hidden hide is-hidden d-none invisible redacted strike strikethrough line-through`)
	markingClasses = strings.Fields(`barcode checked ticked paid unpaid void cancelled`)
)

// listStyleSheets adds the style sheets that a page links to, which are never loaded. Most of them
// change only its layout. They count as content if the page has a class that changes its meaning.
func listStyleSheets(list *inventory.List, page string) {
	links, kind := styleLink.FindAllStringSubmatch(page, -1), inventory.StyleSheet
	if links != nil && needsStyleSheet(page) {
		kind = inventory.Linked
	}
	for _, found := range links {
		list.Add(kind, found[1])
	}
}

// needsStyleSheet reports whether page uses one of the conventional classes without defining it.
func needsStyleSheet(page string) bool {
	used := map[string]bool{}
	for _, tag := range classedTag.FindAllStringSubmatch(page, -1) {
		hides := tag[2] == "" && !displayRule.MatchString(tag[0])
		for class := range strings.FieldsSeq(tag[1]) {
			if hides && slices.Contains(hidingClasses, class) || slices.Contains(markingClasses, class) {
				used[class] = true
			}
		}
	}
	own := strings.Join(styleElement.FindAllString(page, -1), "")
	for class := range used {
		if !strings.Contains(own, "."+class) {
			return true
		}
	}
	return false
}
