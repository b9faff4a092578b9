package manual

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func get(path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	Serve(w, httptest.NewRequest(http.MethodGet, Root+path, nil))
	return w
}

const samplePage = `# Guide

Cut the page, and switch off the deputy. Raise QUOTA to 38.

## Deputies

A colleague gets your faxes.

## Outages

A site that is **cut
off** still uses [T.38](hidden.md).

    restore <file> & wait

## Keys

| key | meaning |
|---|---|
| QUOTA | disk space |
`

func TestRanking(t *testing.T) {
	all := split("p", []byte(samplePage))
	for typed, want := range map[string]string{
		"deputy":                       "p#deputies p",
		"DEPUTIES":                     "p#deputies p",
		"cut off":                      "p#outages p",
		"T.38":                         "p#outages",
		"t38":                          "p#outages",
		"how do I restore":             "p#outages",
		"quota":                        "p#keys p",
		"substitute":                   "p#deputies p",
		"more disk space":              "p#keys",
		"a disk of red or green glass": "",
		"hidden":                       "",
		"(*":                           "",
	} {
		results, _ := search(all, typed)
		var got []string
		for _, r := range results {
			got = append(got, strings.TrimPrefix(r.URL, Root))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q finds %q, want %q", typed, got, want)
		}
	}
	results, _ := search(all, "files")
	if len(results) != 1 || results[0].Excerpt != "restore &lt;<mark>file</mark>&gt; &amp; wait" {
		t.Errorf("the excerpt is wrong: %+v", results)
	}
}

func TestSettingNameFindsDefinition(t *testing.T) {
	results, _ := search(sections(), "MAIL.SERVER")
	if len(results) == 0 || results[0].URL != Root+"reference/settings.md#mail" || !strings.HasPrefix(results[0].best, "SERVER") {
		t.Errorf("the definition is not the first of %d results", len(results))
	}
}

func TestSearchPage(t *testing.T) {
	for typed, want := range map[string]string{
		"DRAINLIMIT":                 `href="/docs/reference/settings.md#node"`,
		"send a fax by email":        `href="/docs/use/send.md#send-a-fax-by-email-or-from-another-program"`,
		"fax":                        "Results not shown",
		"":                           "Nothing was found",
		`"><script>`:                 `value="&#34;&gt;&lt;script&gt;"`,
		strings.Repeat("語", 100_000): `value="` + strings.Repeat("語", maxQuery/3) + `"`,
	} {
		if page := get("search?q=" + url.QueryEscape(typed)).Body.String(); !strings.Contains(page, want) {
			t.Errorf("the page for %.20q lacks %s:\n%s", typed, want, page)
		}
	}
}

func TestResultsLeadToAnchors(t *testing.T) {
	for _, s := range sections() {
		name, anchor, ok := strings.Cut(strings.TrimPrefix(s.URL, Root), "#")
		if ok && !strings.Contains(get(name).Body.String(), ` id="`+anchor+`"`) {
			t.Errorf("%s does not exist", s.URL)
		}
	}
}

func TestReleasedAddresses(t *testing.T) {
	for _, former := range []string{"operate/leavers.md", "setup/helpdesk.md"} {
		name, anchor, _ := strings.Cut(strings.TrimPrefix(get(former).Header().Get("Location"), Root), "#")
		if !strings.Contains(get(name).Body.String(), ` id="`+anchor+`"`) {
			t.Errorf("%s leads to %s#%s, which does not exist", former, name, anchor)
		}
	}
	if code := get("develop/protocol.md").Code; code != http.StatusOK {
		t.Errorf("a developers' page has status %d", code)
	}
}

func TestDevelopersPagesAreUnlisted(t *testing.T) {
	for _, s := range sections() {
		if strings.Contains(s.URL, "develop/") {
			t.Errorf("the search covers %s", s.URL)
		}
	}
	if page := get("").Body.String(); strings.Contains(page, "develop/") || !strings.Contains(page, "reference/limits.md") {
		t.Errorf("the contents are wrong:\n%s", page)
	}
	page, err := render("use/p.md", []byte("# P\n\n[steps](../../CONTRIBUTING.md#x)"))
	if err != nil || !strings.Contains(string(page), "<p>steps (CONTRIBUTING.md in the source)</p>") {
		t.Errorf("the link remains: %s, %v", page, err)
	}
}
