package source

import (
	"regexp"
	"strings"
)

var (
	// handlerStart matches the head of a listener for a click or a form's submission, or that of a
	// named function, whose name it captures.
	handlerStart = regexp.MustCompile(`\.(?:addEventListener|on)\(\s*["'](?:click|submit)["']\s*,\s*(?:async\s*)?(?:function\s*\(\w*\)|\(?\w*\)?\s*=>)\s*\{|` +
		`[>;}\n]\s*(?:function|var|let|const)\s+(\w+)(?:\s*=\s*function)?\s*\([\w\s,]*\)\s*\{`)
	// syntheticEvent matches a call with which a script runs such a listener itself.
	syntheticEvent = regexp.MustCompile(`\.(?:(?:on)?click|(?:on)?submit|requestSubmit|dispatchEvent|trigger)\(`)
)

// maxHandlers limits the searches of a page by withoutHandlers.
const maxHandlers = 50

// withoutHandlers removes the bodies of the functions that run only when a button is pressed. They
// add nothing to the page as it opens.
func withoutHandlers(page string) string {
	if !strings.Contains(page, "<script") || syntheticEvent.MatchString(page) {
		return page
	}
	var kept strings.Builder
	done := 0
	for _, at := range handlerStart.FindAllStringSubmatchIndex(page, maxHandlers) {
		if at[1] > done && (at[2] < 0 || onlyOnClick(page, page[at[2]:at[3]])) {
			kept.WriteString(page[done:at[1]])
			done = at[1] + blockLength(page[at[1]:])
		}
	}
	return kept.String() + page[done:]
}

// onlyOnClick reports whether page uses the function name, and only in onclick attributes.
func onlyOnClick(page, name string) bool {
	clicks := strings.Count(page, `onclick="`+name+"(")
	return clicks > 0 && strings.Count(page, name) == clicks+1
}

// blockLength returns the offset of the brace that closes an open block, or 0 if the script has none.
func blockLength(script string) int {
	script, _, _ = strings.Cut(script, "</script")
	depth := 1
	for i, c := range script {
		switch c {
		case '{':
			depth++
		case '}':
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return 0
}
