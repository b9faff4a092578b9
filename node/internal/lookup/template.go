package lookup

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

const maxURL = 2000 // bytes

// query is one request, which has a value for one parameter.
type query struct{ column, value string }

// madeUp returns a query for the same column that describes nobody.
func (q query) madeUp() query {
	return query{q.column, map[string]string{fax.ColumnNumber: "0", fax.ColumnBorn: "1850-01-01", fax.ColumnName: "Zzzz"}[q.column]}
}

// template is the parsed URL of a lookup.
type template struct {
	base       url.URL // without a query
	parameters []parameter
	system     string // of FHIR's identifiers; "" for a SQL gateway
}

// parameter is a decoded part of a URL's query.
type parameter struct {
	key, value string
	column     string // the name in the braces within value, if any
}

var braces = regexp.MustCompile(`\{[^{}]*\}`)

func parseTemplate(address string) (t template, err error) {
	u, err := httpout.ParseURL(address)
	if err != nil {
		return t, err
	}
	errBraces := fax.Errorf(fax.Invalid,
		"the query of the URL must have {number}, and may have {born} and {name}, each in a parameter of its own")
	for text := range strings.FieldsFuncSeq(u.RawQuery, func(r rune) bool { return r == '&' }) {
		key, value, _ := strings.Cut(text, "=")
		key, errKey := url.QueryUnescape(key)
		value, errValue := url.QueryUnescape(value)
		if errKey != nil || errValue != nil {
			return t, fax.Errorf(fax.Invalid, "write a percent sign in the URL as %s", "%25")
		}
		p := parameter{key, value, strings.Trim(braces.FindString(value), "{}")}
		known := slices.Contains([]string{fax.ColumnNumber, fax.ColumnBorn, fax.ColumnName}, p.column)
		if strings.ContainsAny(key+value, "{}") && (!known || strings.Count(key+value, "{") > 1) {
			return t, errBraces
		}
		if system, ok := strings.CutSuffix(value, "|{number}"); ok && key == "identifier" {
			t.system = system
		}
		t.parameters = append(t.parameters, p)
	}
	t.base, t.base.RawQuery = *u, ""
	switch {
	case !t.has(fax.ColumnNumber) || strings.ContainsAny(u.Path, "{}"):
		return t, errBraces
	case t.system == "" && strings.HasSuffix(strings.TrimSuffix(u.Path, "/"), "/Patient"):
		return t, errNoSystem
	}
	return t, nil
}

var errNoSystem = fax.Errorf(fax.Invalid, "a FHIR URL needs the identifier system before {number}, or other hospitals' numbers would match")

func (t template) has(column string) bool {
	return slices.ContainsFunc(t.parameters, func(p parameter) bool { return p.column == column })
}

// supports reports whether the URL for q has its value. Otherwise it would ask for everybody.
func (t template) supports(q query) bool { return q.value != "" && t.has(q.column) }

// fhirEscaper escapes the characters that have a meaning in a value of a FHIR search (R4, 3.1.1.4.19).
var fhirEscaper = strings.NewReplacer(`\`, `\\`, `,`, `\,`, `|`, `\|`, `$`, `\$`)

// expand returns the URL for q, without the parameters of other columns.
func (t template) expand(q query) string {
	if t.system != "" {
		q.value = fhirEscaper.Replace(q.value)
	}
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
	var pairs []string
	for _, p := range t.parameters {
		if p.column == "" || p.column == q.column {
			pairs = append(pairs, escape(p.key)+"="+escape(strings.Replace(p.value, "{"+q.column+"}", q.value, 1)))
		}
	}
	t.base.RawQuery = strings.Join(pairs, "&")
	return t.base.String()
}

// Check validates a lookup for a destination with the given fields, except for its credentials.
func Check(l fax.FilingLookup, fields []fax.FilingField) error {
	if len(l.URL) > maxURL || len(l.TokenURL)+len(l.ClientID)+len(l.Scope) > maxURL {
		return fax.Errorf(fax.Invalid, "a URL can have at most %d bytes", maxURL)
	}
	_, err := parseTemplate(l.URL)
	return cmp.Or(err, checkFill(l.Fill, fields), checkOAuth(l))
}

func checkFill(fill []string, fields []fax.FilingField) error {
	var names, columns []string
	for _, pair := range fill {
		name, column, _ := strings.Cut(pair, "=")
		switch {
		case !slices.Contains(fax.LookupColumns, column) || slices.Contains(columns, column) || fax.Names(names, name):
			return fax.Errorf(fax.Invalid, "%.60q must have the form FIELD=number, name, given or born, and repeat no field or column", pair)
		case !slices.ContainsFunc(fields, func(f fax.FilingField) bool { return fax.Fold(f.Name) == fax.Fold(name) }):
			return fax.Errorf(fax.Invalid, "the destination has no field %.60q; add it first", name)
		}
		names, columns = append(names, name), append(columns, column)
	}
	if !slices.Contains(columns, fax.ColumnNumber) {
		return fax.Errorf(fax.Invalid, "choose the field that gets the number; on the command line, add --fill FIELD=number")
	}
	return nil
}

func checkOAuth(l fax.FilingLookup) error {
	switch {
	case l.TokenURL+l.ClientID+l.Scope == "":
		return nil
	case l.TokenURL == "" || l.ClientID == "":
		return fax.Errorf(fax.Invalid, "OAuth needs a token URL and a client ID")
	case strings.EqualFold(l.HeaderName, "Authorization"):
		return fax.Errorf(fax.Invalid, "use either OAuth or the header Authorization")
	}
	_, err := httpout.ParseURL(l.TokenURL)
	return err
}
