package fax

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// CheckNumber validates a telephone number: at least one digit, plus an optional leading +,
// and any of * # and the usual separators.
func CheckNumber(s string) error {
	if len(s) > MaxNumber {
		return Errorf(Invalid, "the number is %d characters long; at most %d are allowed", len(s), MaxNumber)
	}
	digits := 0
	for i, r := range s {
		switch {
		case r >= '0' && r <= '9':
			digits++
		case r == '+' && i == 0, strings.ContainsRune("*#-./() ", r):
		default:
			return Errorf(Invalid, "the number %q has the character %q; a number is made of digits, + * # and - . / ( )", phone.Redact(s), r)
		}
	}
	if digits == 0 {
		return Errorf(Invalid, "the number %q has no digits", s)
	}
	return nil
}

// CheckSubaddress validates a T.33 subaddress: at most 20 digits, * and #.
func CheckSubaddress(s string) error {
	if len(s) > StationLen || strings.Trim(s, "0123456789*#") != "" {
		return Errorf(Invalid, "the subaddress %.40q is invalid; use at most %d digits, * and #", s, StationLen)
	}
	return nil
}

// ReadNumber parses a typed or pasted telephone number and returns a form that passes
// CheckNumber: the trimmed input if possible, otherwise the normalized number. It rejects
// input that could be two numbers.
func ReadNumber(input string) (string, error) {
	n, err := phone.Read(input)
	if err != nil {
		return "", Errorf(Invalid, "%v", err)
	}
	if input = strings.TrimSpace(input); CheckNumber(input) == nil {
		return input, nil
	}
	return n.String(), nil
}

// Digits removes the separators from a telephone number. The result is used for dialling and
// for matching routing rules.
func Digits(number string) string { return strings.Map(dropSeparator, number) }

func dropSeparator(r rune) rune {
	if strings.ContainsRune("-./() ", r) {
		return -1
	}
	return r
}

// InternationalNumber returns the job's number in international form, without any extension
// or PIN. It returns "" if there is no such form or if j.Number is already in that form.
func (j *Job) InternationalNumber() string {
	to, _, _ := strings.Cut(j.To, ",")
	if !strings.HasPrefix(to, "+") || to == Digits(j.Number) {
		return ""
	}
	return to
}

// RedactNumber masks the secret digits, such as a PIN, in a typed number.
func RedactNumber(typed string) string { return phone.Redact(typed) }

// BlockedNumber is a number that the cluster never dials.
type BlockedNumber struct {
	// Number is in canonical form. A trailing * makes it a prefix.
	Number string `msgpack:"n" json:"number"`
	Why    string `msgpack:"w,omitempty" json:"why,omitempty"` // the administrator's reason, as free text
	By     string `msgpack:"b,omitempty" json:"by,omitempty"`  // the account that blocked the number
	At     Millis `msgpack:"t,omitempty" json:"at,omitempty"`  // when the number was blocked
}

// MaxWhy is the maximum length of BlockedNumber.Why, in bytes.
const MaxWhy = 300

// Doubt is a warning that a recipient's number may be wrong. It blocks dialling only if the
// field Twice or Never is set.
type Doubt struct {
	Number string `msgpack:"n" json:"number"` // as typed
	Why    string `msgpack:"w" json:"why"`    // human-readable reason
	// Twice is set if the number must be confirmed by typing it again (Order.Confirm). If
	// Never is set, the number is not dialled even then.
	Twice bool `msgpack:"t,omitempty" json:"twice,omitempty"`
	Never bool `msgpack:"v,omitempty" json:"never,omitempty"` // the number is not dialled, even if confirmed
	// WhyCode is Why as a code with values. Older nodes omit it.
	WhyCode *Message `msgpack:"m,omitempty" json:"why_code,omitempty"`
	// Choices, if set, are the numbers that Number may stand for. The fax goes to the one in Order.Confirm.
	Choices []string `msgpack:"c,omitempty" json:"choices,omitempty"`
}

// HeldForArea is the reason of a job whose number could be in several areas.
var HeldForArea = DeclareMessage("held-for-area",
	"The address book has no area code for this number. Change it to the complete number.")

// NeedsArea reports whether j is held until its sender chooses the area of its number.
func (j *Job) NeedsArea() bool { return j.State == Held && j.ReasonCode.Is(HeldForArea) }

// Chosen returns the element of d.Choices that is among confirmed, or "".
func (d *Doubt) Chosen(confirmed []string) string {
	for _, number := range d.Choices {
		if slices.ContainsFunc(confirmed, func(c string) bool { return Digits(c) == Digits(number) }) {
			return number
		}
	}
	return ""
}
