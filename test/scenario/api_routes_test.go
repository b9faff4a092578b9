//go:build linux

package scenario

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// apiNode calls the HTTP API of one node with a token.
type apiNode struct {
	t           *testing.T
	base, token string
}

// call sends a request, given as "METHOD PATH", and returns the response body and whether it succeeded.
func (n apiNode) call(request, body string, header ...string) (response string, ok bool) {
	n.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: commandTimeout}
	return roundTrip(n.t, client, method, n.base+path, strings.NewReader(body), append(header, "Authorization", "Bearer "+n.token)...)
}

// expect sends a request whose response must match the regular expression want. A request may
// fail only if want starts with a status, as in `"status":422`.
func (n apiNode) expect(request, body, want string, header ...string) string {
	n.t.Helper()
	got, ok := n.call(request, body, header...)
	if ok == strings.HasPrefix(want, `"status":`) || !regexp.MustCompile(want).MatchString(got) {
		n.t.Fatalf("%s %.200s: want %s in\n%s", request, body, want, got)
	}
	return got
}

// await repeats a GET request until its response matches want, and returns the last submatch.
func (n apiNode) await(path, want string) string {
	n.t.Helper()
	var match []string
	waitUntil(n.t, path+" returns "+want, commandTimeout, func() bool {
		got, _ := n.call("GET "+path, "")
		match = regexp.MustCompile(want).FindStringSubmatch(got)
		return match != nil
	})
	return match[len(match)-1]
}

func (n apiNode) upload(document string) string {
	n.t.Helper()
	var up struct{ ID string }
	if err := json.Unmarshal([]byte(n.expect("POST /uploads", document, `"done":true`)), &up); err != nil {
		n.t.Fatal(err)
	}
	return up.ID
}

// TestAPIRoutes uses the HTTP API of two nodes, as a client behind a load balancer does.
func TestAPIRoutes(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	l.exchange(t, lineSpeed)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	first := l.initCluster(t, "north", ownNumber, "0202")
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7580", "NCFX_FOLDER1_NAME=records", "NCFX_FOLDER1_OUT=" + t.TempDir()}
	l.join(t, first, "south", 1)
	token := must(first.login(t, "admin", adminPassword).NewAPIToken(t.Context(), "crm", fax.KnownScopes, 0))(t)
	nodes := func(t *testing.T) (north, south apiNode) {
		return apiNode{t, "http://" + l.ip + ":7480/api/v1", token}, apiNode{t, "http://" + l.ip + ":7580/api/v1", token}
	}
	north, south := nodes(t)
	for _, n := range []apiNode{north, south} {
		n.await("/nodes", `"alive":true.*"alive":true`)
	}

	t.Run("received fax", func(t *testing.T) {
		north, _ := nodes(t)
		north.expect("PUT /routing/rules/all", `{"accounts":["admin"]}`, `^$`)
		north.expect("POST /faxes", fmt.Sprintf(`{"to":[%q],"uploads":[%q],"labels":["case-4711"]}`, ownNumber, north.upload("one\ftwo\fthree")), `"id"`)
		id := north.await("/faxes/received", `"items":\[\{"id":"(\w+)"`)
		const part = "part567890123456"
		for _, step := range []struct{ request, body, want string }{
			{"PATCH /faxes/ID/rotation", `{"pages":[2],"degrees":90}`, `^$`},
			{"PATCH /faxes/ID/rotation", `{"pages":[2]}`, `"status":422.*degrees`},
			{"PATCH /faxes/ID/rotation", `{"pages":[4],"degrees":90}`, `"status":422.*pages 1 to 3`},
			{"GET /faxes/ID/pages?format=pdf", "", `(?s)MediaBox\[0 0 609.*MediaBox\[0 0 839.*MediaBox\[0 0 609`},
			{"GET /faxes/ID/pages?format=pdf&pages=2,3-", "", `(?s)MediaBox\[0 0 839.*MediaBox\[0 0 609.*/Count 2\b`},
			{"GET /faxes/ID/pages?pages=2", "", `^II\*`},
			{"GET /faxes/ID/pages?pages=3-4", "", `"status":422.*pages 1 to 3`},
			{"GET /faxes/ID/pages?pages=two", "", `"status":422.*pages 1 to 3`},
			{"POST /faxes/ID/split", `{"id":"PART","pages":[2]}`, `^$`},
			{"POST /faxes/ID/split", `{"id":"PART","pages":[2]}`, `^$`},
			{"POST /faxes/ID/split", `{"id":"PART","pages":[3]}`, `"status":409`},
			{"GET /faxes/PART/received", "", `"pages":1\}.*"assigned":\["admin"\]`},
			{"GET /faxes/ID/history", "", `"what":"split".*"what":"rotate".*"what":"receive"`},
			{"PUT /faxes/ID/title", `{"title":"Biopsy"}`, `^$`},
			{"PUT /faxes/ID/title", `{}`, `"status":422`},
			{"PUT /faxes/ID/labels", `{"labels":["urgent"]}`, `^$`},
			{"PUT /faxes/ID/labels", `{}`, `"status":422`},
			{"GET /faxes/ID/received", "", `"title":"Biopsy","labels":\["urgent"\]`},
			{"GET /faxes/nosuch/history", "", `"status":404`},
			{"POST /triage", `{"action":"discard","ids":["PART","nosuch"]}`, `"PART","changed":true.*"nosuch","changed":false,"refused"`},
			{"POST /triage", `{"action":"shred","ids":["PART"]}`, `"status":422`},
			{"GET /search?tray=trash", "", `^\{"items":\[\{"received":\{"id":"PART"`},
			{"GET /search?drawer=received&limit=1", "", `^\{"items":\[\{"received":\{"id":"ID".*"next":"[^"]`},
			{"GET /search?search=case-4711", "", `"labels":\["case-4711"\]`},
			{"GET /search?search=case-4712", "", `"items":\[\]`},
			{"GET /search?drawer=attic", "", `"status":422`},
		} {
			fill := strings.NewReplacer("ID", id, "PART", part).Replace
			north.expect(fill(step.request), fill(step.body), fill(step.want))
		}
	})

	t.Run("cover pages and answers", func(t *testing.T) {
		north, south := nodes(t)
		north.expect("PUT /cover-pages/house", `{"template":"text {nothing}"}`, `"status":422.*unknown field`)
		north.expect("PUT /cover-pages/house", `{"language":"fr"}`, `^$`)
		south.await("/cover-pages", `"name":"house","language":"fr"`)
		south.expect("GET /preview/cover?name=house&format=pdf", "", `^%PDF`)
		south.expect("POST /faxes", fmt.Sprintf(`{"to":[%q],"cover_only":true,"cover":{"subject":"Sign","page":"house"},"expect_answer":true}`, ownNumber), `"answer_code":"\d{22}"`)
		id := south.await("/faxes/awaiting", `"items":\[\{"id":"(\w+)"`)
		south.expect("GET /faxes/"+id+"/answers", "", `"items":\[\]`)
		south.expect("GET /faxes/nosuch/answers", "", `"status":404`)
		north.expect("DELETE /cover-pages/house", "", `^$`)
		north.expect("GET /preview/cover?name=house", "", `"status":404`)
	})

	t.Run("retry with names", func(t *testing.T) {
		north, _ := nodes(t)
		later := time.Now().Add(48 * time.Hour).UnixMilli()
		send := func(key, name, want string) {
			t.Helper()
			body := fmt.Sprintf(`{"names":[%q],"cover":{"subject":"s"},"uploads":[%q],"not_before":%d}`, name, north.upload("A letter."), later)
			north.expect("POST /faxes", body, want, "Idempotency-Key", key)
		}
		const first = `"id":"names-1".*"number":"0305"`
		north.expect("PUT /entries/meier", `{"name":"Dr Meier","numbers":[{"number":"0305","kind":"fax"}]}`, `^$`)
		send("names-1", "Dr Meier", first)
		north.expect("PUT /entries/meier", `{"name":"Dr Meier","company":"Clinic","numbers":[{"number":"0306","kind":"fax"}]}`, `^$`)
		north.expect("PUT /profile/send.priority", `{"value":"low"}`, `^$`)
		send("names-1", "Dr Meier", first)
		north.expect("PUT /profile/send.priority", `{"value":"normal"}`, `^$`)
		send("names-2", "Dr Meier", `"number":"0306"`)
		north.expect("DELETE /entries/meier", "", `^$`)
		send("names-1", "Dr Meier", first)
		send("names-1", "Dr Other", `"status":409`)
		send("names-3", "Dr Meier", `"status":404.*Dr Meier`)
		north.expect("POST /preview", `{"names":["Dr Meier"],"cover":{"subject":"s"},"cover_only":true}`, `"status":404.*Dr Meier`)
	})

	t.Run("marks and signatures", func(t *testing.T) {
		north, south := nodes(t)
		north.expect("PUT /signature", fmt.Sprintf(`{"upload":%q}`, north.upload("A. Clerk")), `^$`)
		south.await("/signature", "PNG")
		const marks = `[{"kind":"signature","page":1,"x":20,"y":30}]`
		form := fmt.Sprintf("--b\r\n%[1]s=to\r\n\r\n0301\r\n--b\r\n%[1]s=marks\r\n\r\n%[2]s\r\n--b\r\n%[1]s=file; filename=a.txt\r\n\r\nA form.\r\n--b--\r\n", "Content-Disposition: form-data; name", marks)
		south.expect("POST /preview/canvas", form, `"kind":"signature".*"height":15`, "Content-Type", "multipart/form-data; boundary=b")
		south.expect("DELETE /signature", "", `^$`)
		south.expect("GET /signature", "", `"status":404`)
	})

	t.Run("two workers upload one form", func(t *testing.T) {
		north, south := nodes(t)
		const form = "A form."
		path := fmt.Sprintf("/uploads/%x", sha256.Sum256([]byte(form)))
		resumable := fmt.Sprintf("%s?size=%d", path, len(form))
		var ids []string
		for _, n := range []apiNode{north, south} {
			ids = append(ids, regexp.MustCompile(`up-\w+`).FindString(n.expect("PUT "+resumable, form, `"done":true`)))
		}
		north.expect("PUT /drafts/form-1", fmt.Sprintf(`{"documents":[{"upload":%q}]}`, ids[0]), `^$`)
		north.expect("DELETE /drafts/form-1", "", `^$`)
		for _, id := range ids {
			north.expect("POST /faxes", fmt.Sprintf(`{"to":["0305"],"uploads":[%q],"not_before":%d}`, id, time.Now().Add(48*time.Hour).UnixMilli()), `"pages":1`)
		}
		south.expect("DELETE "+path, "", `^$`)
		north.expect("GET "+resumable, "", `"offset":0`)
	})

	t.Run("damaged second file", func(t *testing.T) {
		north, _ := nodes(t)
		part := func(disposition, content string) string {
			return "--b\r\nContent-Disposition: form-data; " + disposition + "\r\n\r\n" + content + "\r\n"
		}
		body := part(`name="to"`, "0305") + part(`name="file"; filename="a.txt"`, "A letter.") + part(`name="file"; filename="b.pdf"`, "%PDF-1.4\n1 0 obj") + "--b--\r\n"
		if got := north.expect("POST /faxes", body, `"status":4.*b\.pdf`, "Content-Type", "multipart/form-data; boundary=b"); strings.Contains(got, "a.txt") {
			t.Errorf("the intact file is blamed: %s", got)
		}
	})

	t.Run("drafts", func(t *testing.T) {
		north, south := nodes(t)
		upload := north.upload("A letter.")
		south.expect("PUT /drafts/referral-7", `{"fields":{"subjekt":"x"}}`, `"status":422.*subjekt`)
		south.expect("PUT /drafts/referral-7", fmt.Sprintf(`{"to":[{"number":"0302"}],"documents":[{"upload":%q,"name":"a.txt"}],"fields":{"subject":"Referral"}}`, upload), `^$`)
		north.await("/drafts", `"id":"referral-7"`)
		saved := north.expect("GET /drafts/referral-7", "", `"0302".*"a.txt".*"subject":"Referral"`)
		north.expect("PUT /drafts/referral-7", saved, `^$`)
		north.expect("POST /faxes", fmt.Sprintf(`{"to":[%q],"uploads":[%q]}`, ownNumber, upload), `"pages":1`)
		north.expect("DELETE /drafts/referral-7", "", `^$`)
		north.expect("GET /drafts", "", `"items":\[\]`)
		north.expect("POST /faxes", fmt.Sprintf(`{"to":[%q],"cover_only":true,"cover":{"subject":"Closed today"}}`, ownNumber), `"pages":1`)
	})

	t.Run("dates in a search", func(t *testing.T) {
		north, _ := nodes(t)
		var j fax.Job
		if err := json.Unmarshal([]byte(north.expect("POST /faxes", fmt.Sprintf(`{"to":[%q],"title":"Dateline","cover_only":true,"cover":{"subject":"s"}}`, ownNumber), `"pages":1`)), &j); err != nil {
			t.Fatal(err)
		}
		day := func(offset int) string {
			return j.Submitted.Time().In(time.FixedZone("", offset*3600)).Format(time.DateOnly)
		}
		// These zones are 26 hours apart, so they never have the same date.
		for zone, days := range map[string][2]string{"Etc/GMT-14": {day(14), day(-12)}, "Etc/GMT+12": {day(-12), day(14)}} {
			north.expect("PUT /profile/web.zone", fmt.Sprintf(`{"value":%q}`, zone), `^$`)
			north.expect("GET /search?search=dateline+"+days[0], "", j.ID)
			north.expect("GET /search?search=dateline+"+days[1], "", `"items":\[\]`)
			north.expect("GET /faxes/sent?search=dateline+"+j.Submitted.Time().Local().Format(time.DateOnly), "", j.ID)
		}
	})

	t.Run("address books", func(t *testing.T) {
		north, _ := nodes(t)
		const file = "Name,Fax\nLaboratory,+45 33 12 34 56\n"
		north.expect("PUT /books/Board", `{"readers":["admin"]}`, `^$`)
		north.expect("PUT /books/Board", `{"editors":["admin"]}`, `^$`)
		north.expect("POST /entries/import?book=Board&dry_run=1", file, `"added":1`)
		north.expect("POST /entries/import?book=board", file, `"added":1`)
		north.expect("POST /entries/import?book=Board", file, `"added":0,"unchanged":1`)
		north.expect("POST /entries/import?book=Board", strings.Replace(file, "56", "57", 1), `"name":"Laboratory","fields":.*56.*57`)
		north.expect("POST /entries/import?book=Bored", file, `"status":404`)
		north.expect("POST /entries/import", `{"name":"Laboratory"}`, `"status":422`)
		north.expect("POST /entries/import", "", `"status":422`)
		north.expect("POST /entries/import", strings.Repeat(" ", 2<<20+1), `"status":413`)
		north.expect("GET /entries/export?book=Board&format=csv", "", `Laboratory.*57`)
		north.expect("POST /entries/import", north.expect("GET /entries/export?book=Board", "", `BEGIN:VCARD`), `"added":1`)

		const unusual = "Name,Nr 2\nPharmacy,+45 33 12 34 58\n"
		mapped := func(columns string) string {
			return "POST /entries/import?book=Board&columns=" + url.QueryEscape(columns)
		}
		for columns, want := range map[string]string{`Nr 2=fax`: "JSON object", `{"Nr 2":"fax","Nr 2":"ignore"}`: "distinct", `{"Nr 3":"fax"}`: "Nr 3", `{"Nr 2":"colour"}`: "colour"} {
			north.expect(mapped(columns), unusual, `"status":422.*`+want)
		}
		north.expect(mapped(`{"Nr 2":"fax"}`), "BEGIN:VCARD\nVERSION:3.0\nFN:A\nEND:VCARD\n", `"status":422.*only in CSV and Excel`)
		north.expect(mapped(`{"Nr 2":"fax"}`), unusual, `"added":1`)
		north.expect("GET /entries/export?book=Board", "", `TEL.*(?i:fax).*58`)

		const preview = "POST /entries/import?book=Board&dry_run=1"
		north.expect(preview, unusual, `import with the parameter columns=\{\\"Nr 2\\":\\"fax\\"\}"`)
		const nearby, abroad = "Name,Fax\nPharmacy,+45 33 12 34 59\n", "Name,Fax\nPharmacy,+49 30 5550102\n"
		north.expect(preview, nearby, `"added":0.*import with the parameter same_name=add"`)
		north.expect(preview+"&same_name=add", nearby, `"added":1.*"faults":\[\]`)
		north.expect(preview, abroad, `"added":1.*import with the parameter same_name=replace"`)
		north.expect(preview+"&same_name=replace", abroad, `"added":0.*5550102.*"faults":\[\]`)
		north.expect(preview+"&complete=1", nearby, `Laboratory.* loses the fax number`)
		const legacy = "Name,Fax,Company\nPharmacy,+45 33 12 34 58,\nP\xf8,+45 33 12 34 60,\n"
		north.expect(preview, legacy, `set the encoding with the parameter charset"`)
		north.expect("POST /entries/import?book=Board&charset=windows-1250", legacy, `"added":1.*"faults":\[\]`)
		north.expect("GET /entries/export?book=Board", "", `FN:Př`)
		north.expect(preview+"&format=csv", "dn:,Name,Fax\n1,Ward,+45 33 12 34 61\n", `"added":1`) // detected as LDIF
		for query, want := range map[string]string{"format=xml": "hylafax", "charset=klingon": "windows-1250", "same_name=merge": "replace",
			"format=xlsx&charset=windows-1250": "only for text files", "format=xlsx": ""} {
			north.expect(preview+"&"+query, nearby, `"status":422.*`+want)
		}
	})

	t.Run("rule targets", func(t *testing.T) {
		north, _ := nodes(t)
		north.expect("PUT /routing/rules/file", `{"folders":["Records","south/records"],"printers":["south/hall"]}`, `^$`)
		north.expect("PUT /routing/rules/file", `{"folders":["north/records"]}`, `"status":422.*no folder`)
		north.expect("PUT /routing/rules/file", `{"printers":["suoth/hall"]}`, `"status":422.*no node`)
	})
}
