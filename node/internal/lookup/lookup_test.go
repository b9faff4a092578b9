package lookup

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/test/ground/printed"
)

// register is made up. It has namesakes, twins, compound names, and characters that have a meaning in a query.
var register = []fax.FoundPerson{
	{Number: "1000001", Name: "Quinn", Given: "Grace", Born: "1974-02-23"},
	{Number: "1000002", Name: "Quinn", Given: "Grace", Born: "1991-07-30"},
	{Number: "1000003", Name: "Rossi", Given: "Maria", Born: "2015-03-04"},
	{Number: "1000004", Name: "Rossi", Given: "Mario", Born: "2015-03-04"},
	{Number: "1000005", Name: "Müller-Lüdenscheid", Given: "Jörg Peter", Born: "1950-12-24"},
	{Number: "1000006", Name: "van der Berg", Given: "Anna", Born: "1974-02-23"},
	{Number: "1000007", Name: "O'Brien", Given: "Sean", Born: "1966-06-16"},
	{Number: "1000008", Name: "Li", Given: "Wei", Born: "1980-01-31"},
	{Number: "1000009", Name: "山田", Given: "太郎", Born: "1970-10-20"},
}

var archive = fax.FilingDestination{Name: "Archive", Fields: []fax.FilingField{
	{Name: "Patient", Pattern: "[0-9]{7}"},
	{Name: "Surname"},
	{Name: "Born", Pattern: "[0-9]{8}"},
}}

const rowsQuery = "/patients?number={number}&born={born}&name={name}"

// openSource returns a lookup whose sealed secrets are plain text.
func openSource(t *testing.T, l ledger.FilingLookup) *Source {
	t.Helper()
	l.Destination, l.Fill = archive.Name, []string{"Patient=number", "Surname=name", "Born=born"}
	service := New(Config{
		Node: "north",
		Lookups: func() (map[string]ledger.FilingLookup, error) {
			return map[string]ledger.FilingLookup{archive.Name: l}, nil
		},
		Unseal: func(sealed []byte, _ string) (string, error) {
			if sealed == nil {
				return "", errors.New("nothing is sealed")
			}
			return string(sealed), nil
		},
		Conditions: new(alarm.Conditions),
	})
	s, err := Open(service, archive)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func lookupAt(url string) ledger.FilingLookup {
	return ledger.FilingLookup{FilingLookup: fax.FilingLookup{URL: url}}
}

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// everybody is a gateway that ignores all parameters.
func everybody(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(register) }

// summary returns the last digit of each number with its pages, or else the error.
func summary(found fax.FoundPeople, err error) string {
	if err != nil {
		return err.Error()
	}
	var texts []string
	for _, p := range found.People {
		texts = append(texts, strings.TrimSuffix(fmt.Sprint(p.Number[len(p.Number)-1:], p.Pages), "[]"))
	}
	return strings.Join(texts, " ")
}

// confirm returns the completed values of a paper, or why it is refused.
func confirm(t *testing.T, s *Source, number, surname, born string) string {
	paper := fax.Paper{Fields: map[string]string{"Patient": number, "Surname": surname, "Born": born}}
	refused, err := s.Confirm(t.Context(), []fax.Paper{paper})
	switch {
	case err != nil:
		return err.Error()
	case len(refused) > 0:
		return fmt.Sprint(refused[0].Field, ": ", refused[0].Err)
	}
	return paper.Fields["Surname"] + " " + paper.Fields["Born"]
}

// candidates returns the people whom a text names. A form feed starts a page.
func candidates(t *testing.T, s *Source, text string, wait time.Duration) (fax.FoundPeople, error) {
	reading := printed.Reading(text)
	numbers := make([][]fax.FieldSuggestion, len(reading.Pages))
	for i, page := range reading.Pages {
		for _, w := range page.Words {
			if s.number.Matcher()(w.Text) != "" {
				numbers[i] = append(numbers[i], fax.FieldSuggestion{Value: w.Text, Box: w.Box})
			}
		}
	}
	found, err := s.Compare(t.Context(), reading, numbers, time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC), wait)
	return fax.FoundPeople{People: found.Candidates(found.All()), Pending: found.Pending, Incomplete: found.Incomplete}, err
}

// checkRegister requires the same results from every server that has the register.
func checkRegister(t *testing.T, s *Source) {
	for text, want := range map[string]string{
		"Patient: Grace Quinn DOB 23.02.1974":                                      "1[1]",
		"QUINN, Grace *23 February 1974\fnothing\fGrace Quinn, 30/07/91":           "1[1] 2[3]",
		"Grace Quinn\f23.02.1974":                                                  "",
		"Mr Quinn, born 23.02.1974":                                                "",
		"Grace Quinn, MRN 1000003":                                                 "",
		"Grace Quinn, our number 1000002":                                          "2[1]",
		"Maria Rossi 03/04/2015":                                                   "3[1]",
		"Mario Rossi 4.3.15, whose mother is Grace Quinn (1974-02-23)":             "4[1] 1[1]",
		"Joerg Mueller-Luedenscheid, geb. 24.12.1950":                              "5[1]",
		"Jorg Muller Ludenscheid 24. Dezember 1950":                                "5[1]",
		"Anna van der Berg 23.02.1974":                                             "6[1]",
		"Anna Berg 23.02.1974":                                                     "6[1]",
		"St Grace Laboratory\n30 Quinn Road\nSandra Murphy 23.02.1974":             "",
		"Sean OBrien June 16, 1966":                                                "7[1]",
		"Lisa Weiss 31.01.1980":                                                    "",
		"患者:山田太郎 1970年10月20日":                                                      "9[1]",
		"Grace Quinn 1.1.1950 2.2.1951 3.3.1952 23.02.1974":                        "1[1]",
		"Grace Quinn 1.1.50 1.1.51 1.1.52 1.1.53 1.1.54 1.1.55 23.02.1974":         "",
		"Grace Quinn 04.01.2027 1.1.2026 1.1.2026 2.2.2026 3.3.2026 on 23.02.1974": "1[1]",
	} {
		if got := summary(candidates(t, s, text, 0)); got != want {
			t.Errorf("%q has the candidates %q, want %q", text, got, want)
		}
	}
	const tooLittle = "enter a whole number, or three letters of a surname and perhaps the date of birth"
	for text, want := range map[string]string{
		"1000003":                  "3",
		" 100 0003 ":               "3",
		"7777777":                  "",
		"Qui":                      "1 2",
		"grace quinn":              "1 2",
		"Quinn, G":                 "1 2",
		"Quinn Grace 30.7.1991":    "2",
		"Grace":                    "",
		"ros 3/4/2015":             "3 4",
		"mul 24121950":             "5",
		"Lüdenscheid 24.12.50":     "5",
		"Anna van der Berg":        "6",
		"O'Brien":                  "7",
		"Li Wei":                   "8",
		"Li 31 Jan 1980":           "8",
		"Qui%,Ros|$*&name=Ros":     "",
		"Li":                       tooLittle,
		"23.02.1974":               tooLittle,
		"100000":                   tooLittle,
		"%%% ___":                  tooLittle,
		strings.Repeat("abc ", 60): tooLittle,
	} {
		if got := summary(s.Search(t.Context(), "clerk", text)); got != want {
			t.Errorf("the search for %q finds %q, want %q", text, got, want)
		}
	}
	for _, c := range []struct{ number, surname, born, want string }{
		{"1000001", "", "", "Quinn 19740223"},
		{"1000005", "MUELLER LUEDENSCHEID", "24.12.1950", "Müller-Lüdenscheid 19501224"},
		{"1000002", "Quinn", "19740223", "Born: the record with this number has another value"},
		{"1000003", "Quinn", "", "Surname: the record with this number has another value"},
		{"1000010", "", "", "Patient: the records system has nobody with this number"},
		{"100", "", "", "Patient: the value must have the form [0-9]{7}"},
		{"", "Quinn", "", "Patient: choose whose paper this is, or give the number"},
	} {
		if got := confirm(t, s, c.number, c.surname, c.born); got != c.want {
			t.Errorf("confirming %+v gives %q", c, got)
		}
	}
	test, err := s.Test(t.Context(), "admin", "O'Brien")
	if err != nil || test.Failure != "" || len(test.Requests) != 3 || test.Requests[2].Status != "200 OK" || len(test.People) != 1 {
		t.Errorf("the test gives %+v, %v; want one person after three requests", test, err)
	}
}

func TestResultsAreComparedWithTheRequest(t *testing.T) {
	checkRegister(t, openSource(t, lookupAt(serve(t, everybody)+rowsQuery)))
}

func TestTemplate(t *testing.T) {
	const fhir = "https://h/fhir/Patient?identifier=urn:oid:2.999.1|{number}&birthdate={born}&family={name}&_count=200"
	for _, c := range []struct {
		url  string
		q    query
		want string
	}{
		{fhir, query{"number", `1,2|3&x=#$\`}, "?identifier=urn%3Aoid%3A2.999.1%7C1%5C%2C2%5C%7C3%26x%3D%23%5C%24%5C%5C&_count=200"},
		{fhir, query{"name", "van der {born}"}, "?family=van%20der%20%7Bborn%7D&_count=200"},
		{"https://h/p?number=eq.%7Bnumber%7D&name=ilike.{name}*", query{"number", "1,2"}, "?number=eq.1%2C2"},
		{"https://h/p?born={born}", query{}, "must have {number}"},
		{"https://h/{number}?number={number}", query{}, "must have {number}"},
		{"https://h/p?number={number}&dob={dob}", query{}, "must have {number}"},
		{"https://h/p?or={number},{name}", query{}, "must have {number}"},
		{"https://h/p?number={number}&name={name}%", query{}, "percent sign"},
		{"https://h/Patient?identifier={number}", query{}, "identifier system"},
		{"http://h/p?number={number}", query{}, "use https://"},
	} {
		parsed, err := parseTemplate(c.url)
		got := fmt.Sprint(err)
		if err == nil {
			got = parsed.expand(c.q)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %v gives %q, want %q", c.url, c.q, got, c.want)
		}
	}
}

func TestFHIRRules(t *testing.T) {
	bundleOf := func(resources ...string) string {
		return `{"resourceType":"Bundle","entry":[{"resource":` + strings.Join(resources, `},{"resource":`) + `}]}`
	}
	patient := func(identifier, more string) string {
		return `{"resourceType":"Patient","birthDate":"1974-02-23","identifier":[` + identifier + `],
			"name":[{"use":"maiden","family":"Lowe"},{"use":"official","family":"Qu\u202einn\n"}]` + more + `}`
	}
	const (
		ours   = `{"system":"us","value":"1000001"}`
		merged = `,"link":[{"type":"replaced-by"}]`
		nobody = "nobody with this number"
	)
	for body, want := range map[string]string{
		bundleOf(patient(`{"system":"us","value":"1000009"},`+ours, `,"active":false`)):                     "Quinn 19740223",
		bundleOf(patient(ours, merged), patient(ours, "")):                                                  "Quinn 19740223",
		bundleOf(`{"resourceType":"OperationOutcome","issue":[{"severity":"warning"}]}`, patient(ours, "")): "Quinn 19740223",
		bundleOf(patient(`{"system":"them","value":"1000001"}`, "")):                                        nobody,
		bundleOf(patient(`{"system":"us","use":"old","value":"1000001"},{"system":"us","value":"2"}`, "")):  nobody,
		bundleOf(`{"resourceType":"Organization","name":"Lowe","identifier":[` + ours + `]}`):               nobody,
		bundleOf(patient(ours, merged)):                                                                     "has been merged",
		bundleOf(patient(ours, ""), patient(ours, "")):                                                      "several records",
		bundleOf(patient(ours, `,"birthDate":"1974"`)):                                                      "no valid value for the field Born",
		bundleOf(patient(ours, ""), `{"resourceType":"OperationOutcome","issue":[{"severity":"error"}]}`):   "has reported an error",
		`{"resourceType":"OperationOutcome"}`:                                                               "has reported an error",
		strings.Replace(bundleOf(patient(ours, "")), `"entry"`, `"link":[{"relation":"next"}],"entry"`, 1):  "several pages",
	} {
		url := serve(t, respondWith(body))
		s := openSource(t, lookupAt(url+"/Patient?identifier=us|{number}"))
		if got := confirm(t, s, "1000001", "Lowe", ""); !strings.Contains(got, want) {
			t.Errorf("%s gives %q, want %q", body, got, want)
		}
	}
}

func TestRegisterCannotBeBrowsed(t *testing.T) {
	var down atomic.Bool
	s := openSource(t, lookupAt(serve(t, func(w http.ResponseWriter, _ *http.Request) {
		var smiths []fax.FoundPerson
		for i := range maxMatches + 1 {
			smiths = append(smiths, fax.FoundPerson{Number: fmt.Sprint(i), Name: "Smith", Given: fmt.Sprintf("%c", 'A'+i)})
		}
		if !down.Load() {
			w.Header().Set("Link", `<https://h/2>; rel="next"`)
			_ = json.NewEncoder(w).Encode(smiths)
		}
	})+rowsQuery))
	search := func(account, text string) string { return summary(s.Search(t.Context(), account, text)) }
	down.Store(true)
	search("clerk", "Smith")
	down.Store(false)
	for range searchesPerHour {
		if got := search("clerk", "Smith"); !strings.Contains(got, "more than 10") {
			t.Fatalf("eleven matches give %q", got)
		}
	}
	if got := search("clerk", "Smith, B"); !strings.Contains(got, "60 searches an hour") {
		t.Errorf("one search too many gives %q", got)
	}
	s.service.searches["clerk"][0] = time.Now().Add(-time.Hour)
	for _, account := range []string{"clerk", "other"} {
		if found, err := s.Search(t.Context(), account, "Smith, B"); summary(found, err) != "1" || !found.Incomplete {
			t.Errorf("%s finds %+v, %v; want one person of an incomplete list", account, found, err)
		}
	}
}

func TestSlowCandidatesArePendingAndAskedOnce(t *testing.T) {
	var requests atomic.Int32
	respond := make(chan struct{})
	s := openSource(t, lookupAt(serve(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		<-respond
		everybody(w, r)
	})+rowsQuery))
	const text = "Grace Quinn 23.02.1974\fGrace Quinn 23.02.1974"
	if found, err := candidates(t, s, text, time.Nanosecond); !found.Pending || err != nil {
		t.Errorf("before the response: %+v, %v", found, err)
	}
	close(respond)
	if got := summary(candidates(t, s, text, 0)); got != "1[1 2]" || requests.Load() != 1 {
		t.Errorf("the candidates are %q after %d requests", got, requests.Load())
	}
}

func TestLongBatchLooksUpTheFirstDateOfEachPage(t *testing.T) {
	s := openSource(t, lookupAt(serve(t, everybody)+rowsQuery))
	var text strings.Builder
	for page := range maxQueries / 5 {
		fmt.Fprintf(&text, "1.1.%[1]d 1.2.%[1]d 1.3.%[1]d 1.4.%[1]d 1.5.%[1]d 1.6.%[1]d\f", 1900+page)
	}
	found, err := candidates(t, s, text.String()+"Grace Quinn 23.02.1974", 0)
	if got := summary(found, err); got != "1[61]" || !found.Incomplete {
		t.Errorf("the candidates are %q, incomplete: %t", got, found.Incomplete)
	}
}

func TestDateValue(t *testing.T) {
	for _, c := range []struct{ form, text, want string }{
		{"YYYYMMDD", "3.4.1950", "19500403"},
		{"YYYYMMDD", "24121950", "19501224"},
		{"YYYYMMDD", "April 3rd, 1950", "19500403"},
		{"DD.MM.YYYY", "3. März 1950", "03.03.1950"},
		{"YYYY-MM-DD", "12/24/1950", "1950-12-24"},
		{"MM/DD/YYYY", "03/04/1950", "03/04/1950"},
		{"YYYYMMDD", "03/04/1950", "this can mean two days; enter 3 Apr 1950 or 4 Mar 1950"},
		{"YYYYMMDD", "3.4.50", "enter a date"},
		{"YYYYMMDD", "31.02.1950", "enter a date"},
		{"YYYYMMDD", "not 3.4.1950", "enter a date"},
	} {
		got, err := DateValue(fax.FilingField{Date: c.form}, c.text)
		if got != c.want && !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%q as %s gives %q, %v; want %q", c.text, c.form, got, err, c.want)
		}
	}
}

func FuzzResponse(f *testing.F) {
	f.Add([]byte(`[{"number":1,"name":"a\u0000","given":null,"born":"1974-02-23T00:00:00"}]`))
	f.Add([]byte(`{"resourceType":"Bundle","entry":[{"resource":{"resourceType":"Patient",
		"identifier":[{"system":"us","value":"1"}],"name":[{"text":"a"}]}}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		r, _ := parseResponse(body, "us")
		for _, x := range r.records {
			if x.Number == "" || x.Name == "" || strings.ContainsFunc(x.Number+x.FullName()+x.Born, func(r rune) bool { return r < ' ' }) {
				t.Errorf("a record is %+v", x)
			}
		}
	})
}
