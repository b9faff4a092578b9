package web

import (
	"bytes"
	"html"
	"image/png"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// filingDesk returns a clerk with the destination Records and the faxes one and two. Each of their three pages
// has a black square at its top left.
func filingDesk(t *testing.T) (*testCluster, *browser) { return filingDeskFor(t, fax.Individual) }

func filingDeskFor(t *testing.T, rights fax.Rights) (*testCluster, *browser) {
	c := newCluster(t)
	b := c.browser(rights)
	var file bytes.Buffer
	out, page := tiff.NewWriter(&file, tiff.Options{}), t4.NewBitmap(1728, 2000)
	for y := range 8 {
		page.Row(y)[0] = 0xff
	}
	c.setUp(out.WritePage(page, t4.Fine), out.WritePage(page, t4.Fine), out.WritePage(page, t4.Fine), out.Close())
	for _, id := range []string{"one", "two"} {
		c.PutReceived(fax.ReceivedFax{ID: id, At: fax.At(time.Now()), Fax: fax.Document{Pages: 3}, Assigned: []string{"clerk"}}, file.Bytes())
	}
	must(c.admin.PutFilingDestination(t.Context(), fax.FilingDestinationChange{FilingDestination: fax.FilingDestination{
		Name:      "Records",
		Kind:      "hl7",
		Address:   "127.0.0.1:2575", // a testCluster delivers nothing
		Everybody: true,
		Fields:    []fax.FilingField{{Name: "Patient", HL7: "PID-3"}},
	}}))(t)
	return c, b
}

var hiddenField = regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`)

// filingForm returns the form of a filing screen, with the patients entered for its parts.
func (b *browser) filingForm(address string, patients ...string) url.Values {
	_, page, _ := strings.Cut(b.get(address).Body.String(), `id="filing"`)
	form := url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(page, -1) {
		form.Add(m[1], html.UnescapeString(m[2]))
	}
	for i, patient := range patients {
		form.Set(form["part"][i]+"Patient", patient)
	}
	return form
}

func TestFilingKeepsValuesWithTheirPages(t *testing.T) {
	c, b := filingDesk(t)
	form := b.filingForm("/fax/one/file?page=2", hostile, "")
	form.Set("page", "2")
	page := b.post("/fax/one/file", form).Body.String()
	equal(t, strings.Contains(page, form["part"][1]+`-0-error">Enter a value`), true)
	equal(t, strings.Contains(page, html.EscapeString(hostile)) && !unescaped(page), true)

	form = b.filingForm("/fax/one/file?page=2", "Berg", "Novak")
	form.Set("page", "3")
	c.changes()
	page = b.post("/fax/one/file", form).Body.String()
	equal(t, strings.Contains(page, "The parts have changed"), true)
	equal(t, strings.Contains(page, "Berg") || strings.Contains(page, "Novak"), false)
	equal(t, strings.Contains(c.changes(), "file"), false)
}

func TestFilingAsksAfterColleague(t *testing.T) {
	c, b := filingDesk(t)
	form := b.filingForm("/fax/one/file", hostile)
	c.setUp(c.admin.Act(t.Context(), fax.TaskRequest{ID: "note", Fax: "one", Action: fax.ActionNote, Text: "Wrong patient"}))
	w := b.post("/fax/one/file", form)
	equal(t, w.Code, http.StatusPreconditionRequired)
	equal(t, strings.Contains(w.Body.String(), "Wrong patient"), true)
	for _, m := range hiddenField.FindAllStringSubmatch(w.Body.String(), -1) {
		form.Set(m[1], html.UnescapeString(m[2]))
	}
	b.submit("/fax/one/file", form.Encode())
	signedInAt(t, realDesk{c.At("north").Real()}).submit("/fax/one/file", form.Encode()) // a repeat at another server
	equal(t, len(must(c.admin.Filings(t.Context(), "one"))(t)), 1)
	page := b.get("/waiting/one").Body.String()
	equal(t, strings.Contains(page, "Being delivered to Records") && !unescaped(page), true)
}

func TestFilingAsksAfterLostHistory(t *testing.T) {
	c, b := filingDesk(t)
	b.submit("/fax/two/file", b.filingForm("/fax/two/file", "Novak").Encode()) // its paper waits
	now := fax.At(time.Now())
	c.Apply(ledger.MarkMayBeFiled{Faxes: []string{"one", "two"}, Until: now, Node: "north", At: now})

	const mark = "May have been filed already"
	equal(t, strings.Contains(b.get("/todo/two").Body.String(), "Not confirmed by Records"), true)
	equal(t, strings.Contains(b.get("/todo/one").Body.String(), mark), true)
	b.submit("/fax/one/split", "page=2&"+formKeyField+"=k")
	withPart := must(c.admin.Received(t.Context(), fax.InboxFilter{}))(t)
	equal(t, len(withPart), 3)
	for _, f := range withPart {
		equal(t, strings.Contains(b.get("/fax/"+f.ID+"/file").Body.String(), mark), true)
	}
	form := b.filingForm("/fax/one/file", "Berg")
	equal(t, strings.Contains(b.post("/fax/one/file", form).Body.String(), "may have been filed before a restore"), true)
	equal(t, len(must(c.admin.Filings(t.Context(), "one"))(t)), 0)
	form.Set("duplicate", "1")
	b.submit("/fax/one/file", form.Encode())
	equal(t, must(c.admin.Filings(t.Context(), "one"))(t)[0].Surplus, false)
	equal(t, must(c.admin.Work(t.Context(), "", "one", ""))(t).MayBeFiled, false)
}

func TestSendToDestination(t *testing.T) {
	c, b := filingDesk(t)
	next := func(path string, form url.Values) string { return b.post(path, form).Header().Get("Location") }
	form := b.filingForm(next("/fax/two/forward", fields("who=records&page=2")), "Berg")
	equal(t, b.post("/fax/two/file", fields(form.Encode()+"&to-2=")).Code, http.StatusUnprocessableEntity)
	b.submit("/fax/two/file", form.Encode())
	equal(t, strings.Contains(b.get("/todo").Body.String(), "row-two"), true) // with its other pages

	form = b.filingForm(next("/triage", fields("do=assign&fax=one+two&who=records")), "Novak")
	equal(t, strings.HasPrefix(next("/fax/one/file", form), "/fax/two/file?"), true)

	c.setUp(c.admin.PutDepartment(t.Context(), "records", true, fax.Department{}.EditTo(fax.Department{Members: []string{"clerk"}})))
	page := b.post("/fax/two/forward", fields("who=records")).Body.String()
	equal(t, strings.Contains(page, "to @records") && strings.Contains(page, "File in Records"), true)
}

func TestExcerptFollowsRotation(t *testing.T) {
	_, b := filingDesk(t)
	for degrees := 0; degrees < 360; degrees += 90 {
		for box, want := range map[fax.Box]bool{{W: 100, H: 100}: true, {X: 9900, Y: 9900, W: 100, H: 100}: false} {
			img := must(png.Decode(b.get(excerptURL("one", 1, box, degrees)).Body))(t)
			size, black := img.Bounds().Size(), false
			for i := range size.X * size.Y {
				red, _, _, _ := img.At(i%size.X, i/size.X).RGBA()
				black = black || red == 0
			}
			if black != want {
				t.Errorf("%v turned by %d: black is %v", box, degrees, black)
			}
		}
	}
	for _, area := range []string{"", "1,2", "20000,0,30000,10", "-9,-9,0,0"} {
		equal(t, b.get("/fax/one/1.png?area="+area).Code, http.StatusNotFound)
	}
}

func TestRefusedFilingIsCorrected(t *testing.T) {
	c, b := filingDesk(t)
	b.submit("/fax/one/file", b.filingForm("/fax/one/file", "Berg").Encode())
	refusal := ledger.Outcome{Node: "north", At: fax.At(time.Now()), Tries: 1, Failed: true, Text: hostile}
	c.Apply(ledger.SettleDelivery{ID: must(c.admin.Filings(t.Context(), "one"))(t)[0].ID, Outcome: refusal})
	page := b.get("/todo/one").Body.String()
	for _, between := range []string{" · ", "</strong> · ", ":</span> <bdi>"} { // in the row, above the page, in the timeline
		equal(t, strings.Contains(page, "Not delivered to Records"+between+html.EscapeString(hostile)), true)
	}
	equal(t, strings.Contains(b.get("/fax/one/file").Body.String(), `value="Berg"`), true)
	equal(t, strings.Contains(b.get("/fax/one/file?page=2").Body.String(), `value="Berg"`), false)
}

func TestDoubtfulValuesAreOfferedLast(t *testing.T) {
	p, input := &filingPage{faxView: &faxView{}, Sheets: []filingSheet{{sheet: sheet{Number: 1}}}}, &filingInput{}
	for _, s := range []fax.FieldSuggestion{{Value: "71", Doubtful: true}, {Value: "11", Doubtful: true}, {Value: "11"}} {
		s.Page = 1
		p.suggest(input, s, 0)
	}
	offers := ""
	for _, s := range input.Suggestions {
		offers += s.Value + ";"
	}
	equal(t, offers, "11;71;")
}

func TestOtherValue(t *testing.T) {
	for _, c := range []struct{ pages, chosen, want string }{ // each letter on a page is a value
		{"a,,a", "a", ""},
		{"a,b", "a", "b"},
		{"ab,ac", "a", ""},
		{"a,a", "x", ""},
		{"a,b", "x", "a"},
		{"a,,,b", "a", ""},
	} {
		var all []fax.FieldSuggestion
		for i, page := range strings.Split(c.pages, ",") {
			for _, value := range page {
				all = append(all, fax.FieldSuggestion{Value: string(value), Page: i + 1})
			}
		}
		got, _ := otherValue(all, []int{1, 2, 3}, &filingInput{Value: c.chosen})
		if got.Value != c.want {
			t.Errorf("filing pages 1 to 3 of %q under %s asks about %q, want %q", c.pages, c.chosen, got.Value, c.want)
		}
	}
}
