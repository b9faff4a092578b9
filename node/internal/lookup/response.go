package lookup

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// response is the result of one request.
type response struct {
	records    []record
	incomplete bool // the server has further pages, which are never fetched
	unnumbered bool // a patient was ignored for lacking a number in the identifier system
}

// record is a person as the records system describes it.
type record struct {
	evidence.Person
	merged bool // another record has replaced this one
}

var errNoList = fax.Errorf(fax.Unavailable, "the response is neither a FHIR Bundle nor a JSON array of rows")

// parseResponse reads a FHIR Bundle with identifiers of the given system, or the rows of a gateway.
func parseResponse(body []byte, system string) (response, error) {
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	if bytes.HasPrefix(body, []byte("[")) {
		return parseRows(body)
	}
	return parseBundle(body, system)
}

func parseRows(body []byte) (r response, err error) {
	var rows []map[string]json.RawMessage
	if json.Unmarshal(body, &rows) != nil {
		return r, errNoList
	}
	for _, row := range rows {
		values := map[string]string{}
		for _, column := range fax.LookupColumns {
			text, ok := cellText(row[column])
			if !ok && (row[column] != nil || column == fax.ColumnNumber || column == fax.ColumnName) {
				return r, fax.Errorf(fax.Unavailable, "the column %s is missing, or is no text of at most %d bytes", column, fax.MaxFieldValue)
			}
			values[column] = text
		}
		p := fax.FoundPerson{Number: values[fax.ColumnNumber], Name: values[fax.ColumnName], Given: values[fax.ColumnGiven]}
		p.Born, err = birthDate(values[fax.ColumnBorn])
		if err != nil {
			return r, err
		}
		if p.Number != "" && p.Name != "" {
			r.records = append(r.records, record{Person: evidence.NewPerson(p)})
		}
	}
	return r, nil
}

// cellText returns a JSON string or number as text, and null as "".
func cellText(cell json.RawMessage) (text string, ok bool) {
	var number json.Number
	if json.Unmarshal(cell, &text) != nil {
		if json.Unmarshal(cell, &number) != nil {
			return "", false
		}
		text = number.String()
	}
	return plainText(text), len(text) <= fax.MaxFieldValue
}

// birthDate returns a date without the time of day that a database may append. FHIR may omit the day and the month.
func birthDate(text string) (string, error) {
	text, _, _ = strings.Cut(strings.Replace(text, "T", " ", 1), " ")
	_, err := time.Parse(time.DateOnly[:min(len(text), len(time.DateOnly))], text)
	if err != nil || !slices.Contains([]int{0, len("2006"), len("2006-01"), len(time.DateOnly)}, len(text)) {
		return "", fax.Errorf(fax.Unavailable, "a date of birth does not have the form YYYY-MM-DD")
	}
	return text, nil
}

// plainText returns text as one line, without invisible characters such as those that reverse its direction.
func plainText(text string) string {
	visible := strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, text)
	return naming.Composed(strings.Join(strings.Fields(visible), " "))
}

// matching returns the records that a query for a number or a date has asked for. Each shows the number that was asked.
func (r response) matching(q query) (found []record) {
	for _, x := range r.records {
		i := slices.IndexFunc(x.Numbers, func(number string) bool { return fax.Fold(number) == fax.Fold(q.value) })
		switch {
		case q.column == fax.ColumnNumber && i < 0, q.column == fax.ColumnBorn && x.Born != q.value:
			continue
		case q.column == fax.ColumnNumber:
			x.Number = x.Numbers[i]
		}
		found = append(found, x)
	}
	return found
}

// samePerson reports whether a clerk would see no difference between a and b.
func samePerson(a, b fax.FoundPerson) bool {
	return a.Number == b.Number && a.Name == b.Name && a.Given == b.Given && a.Born == b.Born
}
