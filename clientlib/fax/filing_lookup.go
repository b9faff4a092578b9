package fax

import (
	"slices"
	"strings"
)

// The columns of a lookup's result. They are also the names in the braces of its URL, except ColumnGiven.
const (
	ColumnNumber = "number"
	ColumnName   = "name"
	ColumnGiven  = "given"
	ColumnBorn   = "born"
)

// LookupColumns lists the columns with which a lookup can fill fields.
var LookupColumns = []string{ColumnNumber, ColumnName, ColumnGiven, ColumnBorn}

// FilingLookup asks a records system for the person, case or customer for whom a paper is filed.
type FilingLookup struct {
	Destination string `msgpack:"n" json:"destination,omitempty"` // its name
	// URL has {number}, and optionally {born} and {name}, in its query. It returns a FHIR Bundle or a JSON array.
	URL string `msgpack:"u" json:"url"`
	// Fill maps fields to the columns number, name, given and born, such as "Patient=number". One field must get the number.
	Fill []string `msgpack:"f,omitempty" json:"fill"`
	// CA holds the PEM certificates of a private CA, for both URLs.
	CA string `msgpack:"ca,omitempty" json:"ca,omitempty"`
	// HeaderName names the HTTP header that authorizes the requests, if there is one; read-only.
	HeaderName string `msgpack:"h,omitempty" json:"header_name,omitempty"`

	TokenURL string `msgpack:"t,omitempty" json:"token_url,omitempty"` // the endpoint for OAuth client credentials
	ClientID string `msgpack:"c,omitempty" json:"client_id,omitempty"` // for that endpoint
	Scope    string `msgpack:"s,omitempty" json:"scope,omitempty"`     // the OAuth scopes, separated by spaces
}

// Column returns the column that fills a field, or "".
func (l FilingLookup) Column(field string) string {
	for _, pair := range l.Fill {
		name, column, _ := strings.Cut(pair, "=")
		if Fold(name) == Fold(field) {
			return column
		}
	}
	return ""
}

// Filling returns a copy of fields with FilledWith set.
func (l FilingLookup) Filling(fields []FilingField) []FilingField {
	fields = slices.Clone(fields)
	for i, f := range fields {
		fields[i].FilledWith = l.Column(f.Name)
	}
	return fields
}

// NumberField returns the field that the lookup of a usable destination fills with the number. ok is false without a lookup.
func (t FilingDestination) NumberField() (_ FilingField, ok bool) {
	for _, f := range t.Fields {
		if f.FilledWith == ColumnNumber {
			return f, true
		}
	}
	return FilingField{}, false
}

// FilingLookupChange sets the lookup of a destination. An empty URL removes it.
type FilingLookupChange struct {
	FilingLookup `msgpack:",inline"`
	// Header authorizes the requests, as "Name: value". The empty text removes it. If it is absent, the header
	// stays, which requires the same host.
	Header *string `msgpack:"hd,omitempty" json:"header,omitempty"`
	// ClientSecret belongs to the client ID. If it is empty, the secret stays, which requires the same host and token URL.
	ClientSecret string `msgpack:"cs,omitempty" json:"client_secret,omitempty"`
}

// FoundPerson is a patient, case or customer in a records system.
type FoundPerson struct {
	Number   string `msgpack:"n" json:"number"`                       // identifies the record
	Name     string `msgpack:"s" json:"name"`                         // the surname, or the name of a case or company
	Given    string `msgpack:"g,omitempty" json:"given,omitempty"`    // the given names
	Born     string `msgpack:"b,omitempty" json:"born,omitempty"`     // YYYY-MM-DD; FHIR may omit the day and the month
	Inactive bool   `msgpack:"i,omitempty" json:"inactive,omitempty"` // the record is not in active use
	Pages    []int  `msgpack:"p,omitempty" json:"pages,omitempty"`    // those that name a candidate, counted from 1
	// ConfirmedOn lists the pages that start with the candidate's name and date of birth or number.
	ConfirmedOn []int `msgpack:"c,omitempty" json:"confirmed_on,omitempty"`
}

// FullName returns the given names and the surname.
func (p FoundPerson) FullName() string { return strings.TrimSpace(p.Given + " " + p.Name) }

// FoundPeople is the result of a search, or the candidates of a fax.
type FoundPeople struct {
	People     []FoundPerson `msgpack:"p" json:"items"`                          // candidates whom a page confirms come first
	Incomplete bool          `msgpack:"i,omitempty" json:"incomplete,omitempty"` // the records system may have more
	Pending    bool          `msgpack:"w,omitempty" json:"pending,omitempty"`    // the pages are still being read; ask again later
	// Cuts lists the pages that confirm another candidate than the nearest earlier page that confirms one.
	Cuts []int `msgpack:"c,omitempty" json:"cuts,omitempty"`
}

// LookupTest is the result of a search by an administrator.
type LookupTest struct {
	Node     string          `msgpack:"n" json:"node"`                        // the server that made the requests
	Requests []LookupRequest `msgpack:"r" json:"requests"`                    // those of the search, and those that check its first result
	People   []FoundPerson   `msgpack:"p" json:"people"`                      // what a clerk would find
	Failure  string          `msgpack:"f,omitempty" json:"failure,omitempty"` // empty if the test has passed
}

// LookupRequest is one request of a LookupTest.
type LookupRequest struct {
	URL     string `msgpack:"u" json:"url"`                        // with the values
	Status  string `msgpack:"s,omitempty" json:"status,omitempty"` // such as "200 OK"; empty without a response
	Records int    `msgpack:"r" json:"records"`                    // the number that the response has
	Detail  string `msgpack:"d,omitempty" json:"detail,omitempty"` // the start of an unusable response
}
