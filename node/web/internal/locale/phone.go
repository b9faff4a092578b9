package locale

import (
	"regexp"
	"strings"

	"github.com/nyaruka/phonenumbers"
)

// Phone groups the digits of a telephone number as they are written in its country. It never
// adds, drops or changes a digit, and leaves anything but a complete number as it is.
func (l *Locale) Phone(number string) string {
	if name, ok := strings.CutPrefix(number, "account "); ok { // the English word comes from fax.Job.AddressTo
		return name
	}
	digits := strings.TrimPrefix(number, "+")
	if digits != phonenumbers.NormalizeDigitsOnly(digits) {
		return number
	}
	parsed, err := phonenumbers.Parse(number, l.Region)
	if err != nil || !phonenumbers.IsValidNumber(parsed) {
		return number
	}
	format := phonenumbers.NATIONAL
	if digits != number {
		format = phonenumbers.INTERNATIONAL
	}
	if grouped := phonenumbers.Format(parsed, format); phonenumbers.NormalizeDigitsOnly(grouped) == digits {
		return grouped
	}
	return number
}

var (
	nonBreaking = strings.NewReplacer(" ", "\u00a0", "-", "\u2011")
	digitGroups = regexp.MustCompile(`\d+(?:\)?[ -]\(?\d+)+`)
)

// KeepNumbers makes the spaces and hyphens between the digits in text non-breaking.
func KeepNumbers(text string) string {
	return digitGroups.ReplaceAllStringFunc(text, nonBreaking.Replace)
}

// TextPart is a result of SplitNumbers.
type TextPart struct {
	Text   string
	Number bool
}

// SplitNumbers splits text around telephone numbers and dates, so that markup can keep each on one
// line. Unlike KeepNumbers it changes no character, so the text can be copied into a command.
func SplitNumbers(text string) (parts []TextPart) {
	const maxNumber = 24 // characters; a longer one may not fit on a line
	end := 0
	for _, m := range digitGroups.FindAllStringIndex(text, -1) {
		if m[1]-m[0] <= maxNumber {
			parts = append(parts, TextPart{text[end:m[0]], false}, TextPart{text[m[0]:m[1]], true})
			end = m[1]
		}
	}
	return append(parts, TextPart{text[end:], false})
}

// InlinePhone is like Phone, for a number inside a sentence: its spaces and hyphens are
// non-breaking.
func (l *Locale) InlinePhone(number string) string { return KeepNumbers(l.Phone(number)) }
