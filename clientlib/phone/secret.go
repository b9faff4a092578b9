package phone

import (
	"errors"
	"fmt"
	"strings"
)

// A dial string may contain secret digits, such as a PIN or an account code. It has
// three forms:
//
//	marked    5550199,,{4711}#   secrets are in braces; input and storage
//	masked    5550199,,****#     output for people and other systems
//	unmarked  5550199,,4711#     output for the modem

// Masked replaces secret digits. Its length does not depend on theirs.
const Masked = "****"

// minSecret is the length of the shortest code that is secret without being marked.
// Shorter runs of digits are menu choices and prefixes for an outside line.
const minSecret = "4"

var (
	// braces also matches an unclosed brace, so that a malformed secret is masked.
	braces = compiled(`\{[^}]*(?:\}|$)`)
	// wellMarked is a string whose braces are balanced and enclose only keys and pauses.
	wellMarked = compiled(`^(?:[^{}]|\{[0-9*#,]*[0-9][0-9*#,]*\})*$`)
	// pin is a code that ends with # or that is followed by more input.
	pin = compiled(`([0-9]{` + minSecret + `,})([#*,])`)
	// code is any long run of digits.
	code = compiled(`[0-9]{` + minSecret + `,}`)
	// spacedPIN is pin in text that has not been validated and may contain separators.
	spacedPIN = compiled(`\p{Nd}(?:[ .-]?\p{Nd}){3,}( *[#*,])`)
)

var (
	errBraces = errors.New("braces, which mark a PIN as secret, are allowed only after a pause (comma), as in 5550199,,{4711}#; a code dialled before the number belongs in the line's DIALPREFIX")
	errMasked = fmt.Errorf("%s is a placeholder for hidden digits, such as a PIN; type the digits, or resend the original fax", Masked)
)

// Mask hides the secret digits of a dial string, such as a PIN. It replaces each group in
// braces, like {4711}, with the constant Masked.
func Mask(dialString string) string {
	if !HasSecret(dialString) {
		return dialString
	}
	return braces.ReplaceAllString(dialString, Masked)
}

// Unmark removes the braces around the secret digits of a dial string.
func Unmark(marked string) string { return strings.NewReplacer("{", "", "}", "").Replace(marked) }

// HasSecret reports whether a dial string contains braces, which mark digits such as a PIN
// as secret.
func HasSecret(marked string) bool { return strings.Contains(marked, "{") }

// CheckMarks returns an error if the braces in a dial string are malformed.
func CheckMarks(marked string) error {
	if !wellMarked.MatchString(marked) {
		return errors.New("each pair of braces must enclose secret digits, as in {4711}")
	}
	return nil
}

// MarkedAfter returns the digits to dial after the call is answered, with braces around
// secret ones such as a PIN. If the user typed no braces, four or more digits followed by
// #, * or a pause count as secret. Other digits are taken for an extension or a telephone
// number.
func (n Number) MarkedAfter() string {
	if n.marked != "" || n.After == "" {
		return n.marked
	}
	return pin.ReplaceAllString(n.After, "{$1}$2")
}

// MarkPrefix puts braces around the secret digits in a line's dial prefix, taking every run of four
// or more digits as secret. The prefix is returned unchanged if it already has braces or is only
// digits, such as a carrier code.
func MarkPrefix(prefix string) string {
	if HasSecret(prefix) || strings.Trim(prefix, "0123456789TPtp") == "" {
		return prefix
	}
	return code.ReplaceAllString(prefix, "{$0}")
}

// Redact masks the secret digits in a typed number. The number need not be valid.
func Redact(typed string) string {
	number, after, paused := strings.Cut(typed, ",")
	if HasSecret(typed) || !paused {
		return Mask(typed)
	}
	return number + "," + spacedPIN.ReplaceAllString(after, Masked+"$1")
}

// Scrub masks the secret digits of dialString (those in braces) wherever they appear in text,
// such as a modem transcript.
func Scrub(text, dialString string) string {
	if !HasSecret(dialString) {
		return text
	}
	text = strings.ReplaceAll(text, Unmark(dialString), Mask(dialString))
	for _, secret := range braces.FindAllStringSubmatch(dialString, -1) {
		for _, digits := range code.FindAllStringSubmatch(secret[0], -1) { // a modem may echo a part
			text = strings.ReplaceAll(text, digits[0], Masked)
		}
	}
	return text
}

// cutMarks returns a typed number without the braces that mark secret digits. If there were
// braces, the second result is the text from the first pause (comma) on, braces included;
// otherwise it is "".
func cutMarks(text string) (plain, marked string, err error) {
	number, after, paused := strings.Cut(text, ",")
	switch {
	case paused && strings.Contains(after, Masked):
		return "", "", errMasked
	case !strings.ContainsAny(text, "{}"):
		return text, "", nil
	case strings.ContainsAny(number, "{}"):
		return "", "", errBraces
	}
	marked = "," + strings.TrimRight(after, ",")
	return Unmark(text), marked, CheckMarks(marked)
}
