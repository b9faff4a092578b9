package locale

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Coded translates english by its code m. It returns "" if m is nil, unknown to this release or
// not the source of english: the text is authoritative, and the activity hash covers nothing else.
func (l *Locale) Coded(m *fax.Message, english string) string {
	if m.String() != english {
		return ""
	}
	if l.index == 0 {
		return m.Render(func(format string, args ...any) string { return l.T(sayServer(format), args...) })
	}
	return m.Render(l.T)
}

// Message is like Sentence for a text that may have a code.
func (l *Locale) Message(m *fax.Message, english string) string {
	if text := l.Coded(m, english); text != "" {
		return l.sentence(text)
	}
	return l.Sentence(english)
}

// ErrorText is like Sentence for an error. If fax.Errorf has created err on this node, its format is
// translated, so that punctuation in a value cannot be mistaken for the end of a clause.
func (l *Locale) ErrorText(err error) string {
	if e, ok := errors.AsType[*fax.Error](err); ok && l.index > 0 && e.Text == err.Error() {
		format, args := e.Source()
		if text, ok := l.format(format, args); ok {
			return l.sentence(text)
		}
	}
	return l.Sentence(err.Error())
}

// format translates a format, whole or clause by clause, and fills in args. It reports false if the
// catalogue lacks a clause, or if the verbs do not take the arguments in order.
func (l *Locale) format(format string, args []any) (string, bool) {
	verbs := verb.FindAllString(format, -1)
	if len(verbs) != len(args) || strings.Contains(strings.Join(verbs, ""), "[") {
		return "", false
	}
	if b, ok := l.catalog.shapes[shape(format)]; ok {
		return ReplaceVerbs(b.Texts[l.index], func(arg int, letter string) string {
			return l.value(letter, fmt.Sprintf(verbs[arg], args[arg]))
		}), true
	}
	for _, cut := range slices.Backward(separator.FindAllStringIndex(format, -1)) {
		n := len(verb.FindAllString(format[:cut[0]], -1))
		if head, ok := l.format(format[:cut[0]], args[:n]); ok {
			rest, ok := l.format(format[cut[1]:], args[n:])
			return l.joinClauses(head, format[cut[0]:cut[1]], rest, true), ok
		}
	}
	return "", false
}

// shape returns a format without the letters and widths of its verbs.
func shape(format string) string { return verb.ReplaceAllString(format, "%") }
