package web

import (
	"encoding/json"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/printed"
)

// read gives the fax "one" a text. A slash ends a line.
func (c *testCluster) read(t *testing.T, pages ...string) {
	c.PutReading("one", printed.Reading(strings.ReplaceAll(strings.Join(pages, "\f"), " / ", "\n")))
}

// withLookup gives the destination Records a lookup, and returns its register. While that is nil, the lookup fails.
func (c *testCluster) withLookup(t *testing.T) *atomic.Pointer[[]fax.FoundPerson] {
	var register atomic.Pointer[[]fax.FoundPerson]
	register.Store(&[]fax.FoundPerson{
		{Number: "1", Name: "Quinn", Given: "Grace", Born: "1974-02-23"},
		{Number: "2", Name: "Quinn", Given: hostile, Born: "1991-07-30"},
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(register.Load())
	}))
	t.Cleanup(server.Close)
	l := fax.FilingLookup{Destination: "Records", URL: server.URL + "?n={number}&b={born}&s={name}", Fill: []string{"Patient=number"}}
	c.setUp(c.admin.PutFilingLookup(t.Context(), fax.FilingLookupChange{FilingLookup: l}))
	return &register
}

// personTokens returns the values of the rows on a filing screen.
func personTokens(page string) (tokens []string) {
	for _, m := range regexp.MustCompile(`=person" value="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		tokens = append(tokens, html.UnescapeString(m[1]))
	}
	return tokens
}

func TestPaperIsFiledOnlyForTheNamedPerson(t *testing.T) {
	c, b := filingDesk(t)
	register := c.withLookup(t)
	c.read(t, "Patient: Grace Quinn / born 23.02.1974 / MRN: 2", "", "")
	const address = "/fax/one/file"
	page, form := b.get(address).Body.String(), b.filingForm(address)
	key, candidates := form.Get("part"), personTokens(page)
	if len(candidates) != 1 || strings.Contains(page, `1974" checked`) || !strings.Contains(page, ">File 1 paper<") {
		t.Fatalf("want one candidate, who is not chosen:\n%s", page)
	}
	expect := func(more url.Values, want string) string {
		t.Helper()
		for name := range more {
			form.Set(name, more.Get(name))
		}
		page := b.post(address, form).Body.String()
		filings := must(c.admin.Filings(t.Context(), "one"))(t)
		if !strings.Contains(html.UnescapeString(page), want) || unescaped(page) || len(filings) > 0 {
			t.Fatalf("want %q and no filing, got %v and:\n%s", want, filings, page)
		}
		return page
	}
	choose := func(token string) url.Values { return url.Values{key + "=person": {token}, key + "=named": {token}} }
	expect(url.Values{key + "Patient": {"2"}}, "Choose whose paper this is")
	expect(url.Values{key + "=person": candidates}, ">File for Grace Quinn, 23 February 1974<")
	found := personTokens(expect(url.Values{"search": {key}, key + "=search": {"Qui 30.7.1991"}}, ">File 1 paper<"))
	form.Del("search")
	expect(choose(found[0]), "Page 1 fits another record: Grace Quinn, 23 February 1974")

	known := register.Swap(nil)
	expect(choose(candidates[0]), "Nothing was filed: the lookup in the records system has failed")
	register.Store(&[]fax.FoundPerson{{Number: "1", Name: "Lowe"}})
	expect(nil, "This record has changed")
	register.Store(known)
	b.submit(address, form.Encode())
	equal(t, must(c.admin.Filings(t.Context(), "one"))(t)[0].Fields, []fax.FieldValue{{Name: "Patient", Value: "1"}})
}

func TestTwoNamesAreNotFiledAsOne(t *testing.T) {
	c, b := filingDesk(t)
	c.read(t, "Patient: Olga Winter", "Findings", "Patient: Aylin Novak / born 28.04.1944")
	equal(t, strings.Contains(b.get("/fax/one/file").Body.String(), ">Olga Winter · Aylin Novak<"), true)
	w := b.post("/fax/one/file", b.filingForm("/fax/one/file", "1"))
	equal(t, w.Code, http.StatusPreconditionRequired)
	equal(t, strings.Contains(w.Body.String(), "Page 1 names “Olga Winter”, but page 3 names “Aylin Novak”."), true)
	b.submit("/fax/one/file", b.filingForm("/fax/one/file?page=3", "1", "2").Encode()+"&page=3")
}

var tickField = regexp.MustCompile(`name="[^"]*=override" value="([^"]*)" aria-describedby="[^"]*">`)

// choosing returns the form of the fax "one" with one of its candidates chosen.
func (b *browser) choosing(row int) url.Values {
	form, token := b.filingForm("/fax/one/file"), personTokens(b.get("/fax/one/file").Body.String())[row]
	form.Set(form.Get("part")+"=person", token)
	form.Set(form.Get("part")+"=named", token)
	return form
}

func TestDoubtNeedsItsOwnTick(t *testing.T) {
	c, b := filingDesk(t)
	c.withLookup(t).Store(&[]fax.FoundPerson{
		{Number: "1", Name: "Ward", Given: "Dorothy", Born: "1968-12-26"},
		{Number: "2", Name: "Ward", Given: "Amir", Born: "1998-10-15"},
		{Number: "3", Name: "Ward", Given: "Amir", Born: "1998-10-15"},
	})
	c.read(t, "Patient: Ward, Amir 15.10.1998 / Next of kin: Dorothy Ward 26.12.1968", "", "")
	equal(t, strings.Contains(b.get("/fax/one/file").Body.String(), `data-title="Amir Ward, 15 October 1998 · 3"`), true)
	refuse := func(form url.Values, want string) (tick string) {
		t.Helper()
		w := b.post("/fax/one/file", form)
		page := w.Body.String()
		if w.Code != http.StatusUnprocessableEntity || !strings.Contains(page, want) || !strings.Contains(page, "tick the box") {
			t.Fatalf("want a refusal with %q, got %d:\n%s", want, w.Code, page)
		}
		return tickField.FindStringSubmatch(page)[1]
	}
	son, mother := b.choosing(0), b.choosing(2)
	override := son.Get("part") + "=override"
	son.Set(override, refuse(mother, "This is Dorothy Ward’s paper"))
	son.Set("duplicate", "1")
	son.Set(override, refuse(son, "Page 1 fits another record: Amir Ward, 15 October 1998 · 3."))
	b.submit("/fax/one/file", son.Encode())

	equal(t, must(c.admin.Filings(t.Context(), "one"))(t)[0].Evidence, fax.EvidenceUnconfirmed)
	equal(t, strings.Contains(b.get("/fax/one/history").Body.String(), "Confirmed whose paper it is, despite a doubt"), true)
	equal(t, strings.Contains(b.get("/all/faxes").Body.String(), ">Amir Ward</span>"), true)
	equal(t, strings.Contains(b.get("/fax/one/fax.pdf").Header().Get("Content-Disposition"), "Amir"), true)
}

func TestEvidenceIsOnTheScreen(t *testing.T) {
	for _, x := range []struct{ rest, want string }{
		{"Findings", `<p>Name and date of birth found</p><p class="note">Without the name: Pages 2`},
		{"Last name Yardley / Birth date 7 September 1951", "page 2 seems to be 7 September 1951. The record has 23 February 1974."},
		{"Appendectomy 15.4.1990\fPatient: Priya Raman", `<p class="note">Page 3 names “Priya Raman”.`},
		{"Patient: Ada " + hostile, "Page 2 names “Ada"},
	} {
		c, b := filingDesk(t)
		c.withLookup(t)
		c.read(t, "I saw Grace Quinn, born 23.02.1974", x.rest)
		page := b.get("/fax/one/file").Body.String()
		if !strings.Contains(page, x.want) || unescaped(page) || !strings.Contains(page, ".png?turn=0&amp;area=") {
			t.Errorf("want %q with an image:\n%s", x.want, page)
		}
	}
}

func TestProposedCutsAreAcceptedAtOnce(t *testing.T) {
	c, b := filingDesk(t)
	c.withLookup(t).Store(&[]fax.FoundPerson{
		{Number: "1", Name: "Quinn", Given: "Grace", Born: "1974-02-23"},
		{Number: "2", Name: "Winter", Given: "Olga", Born: "1942-03-26"},
	})
	c.read(t, "Grace Quinn 23.02.1974", "Aylin Novak 28.04.1944", "Olga Winter 26.03.1942")
	page, form := b.get("/fax/one/file").Body.String(), b.filingForm("/fax/one/file")
	equal(t, len(form["part"]), 1)
	equal(t, strings.Count(page, "Somebody else’s?"), 1)
	form.Set("cuts", regexp.MustCompile(`name="cuts" value="([^"]*)"`).FindStringSubmatch(page)[1])
	page = b.post("/fax/one/file", form).Body.String()
	equal(t, regexp.MustCompile(`<legend>.*?<|data-title="\w+|name="cuts"|=person"[^>]* checked`).FindAllString(page, -1),
		[]string{"<legend>Pages 1 and 2<", `data-title="Grace`, "<legend>Page 3<", `data-title="Olga`})
}

func TestLookupForms(t *testing.T) {
	c, b := filingDeskFor(t, fax.Administrator)
	c.withLookup(t)
	const path = "/admin/destination/Records"
	page := b.post(path+"/test-lookup", fields("search=Quinn")).Body.String()
	for _, want := range []string{"The lookup works", "?s=Quinn", "200 OK", "Grace Quinn"} {
		equal(t, strings.Contains(page, want) && !unescaped(page), true)
	}
	equal(t, strings.Contains(b.post(path+"/test-lookup", fields("search=Lowe")).Body.String(), "Nobody was found"), true)
	equal(t, b.post(path+"/remove-field", fields("field=Patient")).Code, http.StatusConflict)

	b.submit(path+"/field", "field=Kind&hl7=TXA-2&choices=57133-1+%3D+Referral%0Aa%3Db%3D")
	kind := must(c.admin.FilingDestinations(t.Context()))(t)[0].Fields[1]
	equal(t, choiceLines(kind), []string{"57133-1=Referral", "a=b="})
	equal(t, strings.Contains(b.get("/fax/one/file").Body.String(), `<option value="57133-1">Referral<`), true)

	b.submit(path+"/lookup", "url=https://127.0.0.1/?n={number}&fill-number=Patient&header=X-Key:+s3cret")
	equal(t, must(c.admin.FilingLookups(t.Context()))(t)[0].HeaderName, "X-Key")
	equal(t, strings.Contains(b.get(path).Body.String(), "s3cret"), false)
	b.submit(path+"/remove-lookup", "")
	equal(t, len(must(c.admin.FilingLookups(t.Context()))(t)), 0)
}
