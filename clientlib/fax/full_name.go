package fax

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// PersonName returns the full name of the account's person, or "". The name that an identity
// provider reports takes precedence.
func (a Account) PersonName() string {
	if a.External != nil && a.External.FullName != "" {
		return a.External.FullName
	}
	return a.FullName
}

// CheckFullName validates the full name of a person. It may be empty.
func CheckFullName(name string) error {
	if len(name) > MaxExternalText || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		return Errorf(Invalid, "a full name must be one line of at most %d bytes", MaxExternalText)
	}
	return nil
}
