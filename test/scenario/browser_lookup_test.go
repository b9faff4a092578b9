//go:build linux

package scenario

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestBrowserFilesForConfirmedPerson(t *testing.T) {
	w := newRecordsWard(t)
	var down atomic.Bool
	var stalled sync.RWMutex
	records := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		stalled.RLock()
		defer stalled.RUnlock()
		if down.Load() {
			out.WriteHeader(http.StatusBadGateway)
		}
		_ = json.NewEncoder(out).Encode([]fax.FoundPerson{
			{Number: "1000001", Name: "Quinn", Given: "Grace", Born: "1974-02-23"},
			{Number: "1000002", Name: "Quinn", Given: "Grace", Born: "1991-07-30"},
			{Number: "1000003", Name: "Winter", Given: "Olga", Born: "1942-03-26"},
		})
	}))
	defer records.Close()
	l := fax.FilingLookup{Destination: "Records", URL: records.URL + "?n={number}&b={born}&s={name}", Fill: []string{"Patient=number"}}
	must(0, w.admin.PutFilingLookup(t.Context(), fax.FilingLookupChange{FilingLookup: l}))(t)
	const (
		grace   = "Patient: Grace Quinn\n\nDate of birth: 23.02.1974\n\nMRN: 1000003\n\n"
		olga    = "Patient: Olga Winter\n\nDate of birth: 26.03.1942\n\n"
		focused = `document.activeElement.dataset.title ?? document.activeElement.type`
		button  = `document.querySelector("footer .main").textContent`
		gap     = `document.querySelector("footer .main").getBoundingClientRect().top -
			[...document.querySelectorAll(".finding:not([hidden])")].at(-1).getBoundingClientRect().bottom`
	)
	b, batch := w.b, w.receive(olga+"Sheet 22\n", "Unreadable\n\nSheet 23\n", grace+"Sheet 24\n")
	w.receive(grace + "Sheet 21\n")

	// Enter chooses nobody. A choice survives a reload.
	b.open("/todo")
	b.keys("b")
	w.awaitScript(b, focused, "Grace Quinn, 23 February 1974")
	b.keys("\r\r")
	b.awaitText("Press Space")
	b.expect(button, "File 1 paper")
	b.keys(" ")
	b.expect(button, "File for Grace Quinn, 23 February 1974")
	b.awaitText("Name and date of birth found")
	w.awaitScript(b, `document.querySelector(".finding:not([hidden]) img").naturalHeight > 30`, "true")
	b.expect(gap+" < 40", "true")
	w.look("person")
	b.open(b.script("location.pathname + location.search"))
	w.awaitScript(b, button, "File for Grace Quinn, 23 February 1974")

	// The choice cannot change while it is being confirmed.
	stalled.Lock()
	b.keys("r\r")
	w.awaitScript(b, `document.querySelector("#parts").inert`, "true")
	stalled.Unlock()
	w.await("1000001 Report 21;", w.filed)
	w.awaitScript(b, shownFax, batch)

	// The screen does not wait for a slow records system. Enter does not file a missed cut.
	stalled.Lock()
	b.keys("b")
	b.awaitText("Looking for the people")
	stalled.Unlock()
	w.awaitScript(b, "document.activeElement.textContent", "Make 1 cut")
	w.click("fieldset .people input")
	// The second half of a double click may land on the tick, which has just appeared.
	b.script(`document.querySelector(".finding input:enabled").dispatchEvent(new MouseEvent("click", {detail: 2, cancelable: true})); ""`)
	b.expect(`document.querySelectorAll(".finding :checked").length`, "0")
	b.keys("l\r l\r") // the keys of a next paper set no tick
	b.awaitText("Page 3 fits another record: Grace Quinn, 23 February 1974")
	b.awaitText("tick the box with Tab and Space")
	w.look("doubt")
	w.click("[name=page][value='2']")
	w.awaitScript(b, button, "File 2 papers")
	w.click("[name=page][value='3']")
	w.awaitScript(b, button, "File 3 papers")

	// Typing takes a choice back, and an outage keeps all input.
	w.click("fieldset .people input")
	b.keys("\rl\rqui\r")
	w.awaitScript(b, focused, "Grace Quinn, 23 February 1974")
	w.click("fieldset:focus-within .people input")
	w.click("fieldset:focus-within [type=search]")
	b.keys("\b\b\bqui 30.7.91")
	b.expect(`document.querySelectorAll(".people :checked").length`, "1")
	b.keys("\r")
	w.awaitScript(b, focused, "Grace Quinn, 30 July 1991")
	down.Store(true)
	b.keys(" l\r\t \r l\r") // the second part has no name, and needs the tick
	b.awaitText("502 Bad Gateway")
	b.expect(`[...document.querySelectorAll(".whose")].map(e => e.textContent).join("|")`,
		"Olga Winter, 26 March 1942|Grace Quinn, 30 July 1991|Grace Quinn, 23 February 1974")
	w.look("people")
	b.do("use a phone", chromedp.EmulateViewport(360, 740))
	b.expect(`document.documentElement.scrollWidth`, "360")
	w.look("people-phone")
	down.Store(false)
	b.open(b.script("location.pathname + location.search"))
	w.awaitScript(b, `document.querySelectorAll(".people :checked").length`, "3") // also the one who was searched for
	w.click("footer .main")
	b.awaitText("tick the box if the person is right") // a tick does not survive a reload
	b.keys("\t ")
	w.click("footer .main")
	w.await("1000001 Letter 24;1000001 Report 21;1000002 Letter 23;1000003 Letter 22;", w.filed)
}

// Each paper takes three keys: the person, the kind and Enter.
func TestBrowserFilesBatchWithItsCuts(t *testing.T) {
	w := newRecordsWard(t)
	var people []fax.FoundPerson
	var pages []string
	var want string
	for i, name := range []string{"Quinn", "Winter", "Novak", "Hartley", "Berg"} {
		people = append(people, fax.FoundPerson{Number: fmt.Sprint(1000001 + i), Name: name, Given: "Anna", Born: fmt.Sprint(1951+i, "-03-26")})
		pages = append(pages, fmt.Sprintf("Patient: Anna %s\n\nDate of birth: 26.03.%d\n\nSheet 2%d\n", name, 1951+i, 1+i))
		want += fmt.Sprintf("%d Report 2%d;", 1000001+i, 1+i)
	}
	records := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(out).Encode(people)
	}))
	defer records.Close()
	l := fax.FilingLookup{Destination: "Records", URL: records.URL + "?n={number}&b={born}", Fill: []string{"Patient=number"}}
	must(0, w.admin.PutFilingLookup(t.Context(), fax.FilingLookupChange{FilingLookup: l}))(t)
	w.receive(pages...)

	w.b.open("/todo")
	w.b.keys("b")
	w.awaitScript(w.b, "document.activeElement.textContent", "Make 4 cuts")
	w.b.script(`document.querySelector("fieldset > select").focus(); ""`) // as after choosing one of several destinations
	w.look("cuts")
	w.b.keys("\r")
	for _, p := range people {
		w.awaitScript(w.b, `document.activeElement.dataset.title?.split(",")[0]`, p.FullName())
		w.b.keys(" r\r")
	}
	w.await(want, w.filed)
}
