//go:build linux

package scenario

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestDemoRecords files a paper of the demo under an unknown number, and then for the patient whom its page names.
func TestDemoRecords(t *testing.T) {
	ground.Peer(t, "tesseract")
	base := startDemo(t)
	find := func(pattern string) func(string, bool) string {
		return func(page string, _ bool) string {
			t.Helper()
			found := regexp.MustCompile(pattern).FindStringSubmatch(page)
			if found == nil {
				t.Fatalf("no %s in:\n%.9000s", pattern, page)
			}
			return found[len(found)-1]
		}
	}
	admin, clerk := demoUser(t, base, "admin"), demoUser(t, base, "records")
	records := webUser{t, admin.client, find(`href="([^"]*)"[^>]*>simulated records system`)(admin.get("/admin/nodes"))}
	const test = "/admin/destination/Patient%20records/test"
	find("The test paper was delivered")(admin.post(test, ""))
	find("not delivered.*No patient has the number 1111111")(admin.post(test, "value-Patient%2Bnumber=1111111"))

	token := find(`<pre[^>]*><code>(.*?)<`)(clerk.post("/me/tokens/create", "name=t&scope=inbox&scope=view&scope=assign"))
	call := func(method, path, body string) (string, bool) {
		return roundTrip(t, clerk.client, method, base+"/api/v1"+path, strings.NewReader(body), "Authorization", "Bearer "+token)
	}
	type item struct{ ID, Number, State string }
	await := func(path string, index int) item {
		var list struct{ Items []item }
		waitUntil(t, path+" has a result", 5*time.Minute, func() bool {
			text, _ := call("GET", path, "")
			return json.Unmarshal([]byte(text), &list) == nil && len(list.Items) > index && list.Items[index].State != "pending"
		})
		return list.Items[index]
	}
	paper := "/faxes/" + await("/faxes/received?department=Medical+records&search=Ashcombe", 0).ID
	file := func(number string) (string, bool) {
		fields := `{"Patient number":"` + number + `","Kind of paper":"Letter"}`
		return call("POST", paper+"/filings", `{"papers":[{"destination":"Patient records","fields":`+fields+`}]}`)
	}
	find(`(?s)1949-08-09.*1982-05-14`)(call("POST", paper+"/people/Patient%20records", `{"search":"Kowalczyk"}`))
	find("nobody with this number")(file("2222222"))
	find(`"state"`)(file(await(paper+"/people/Patient%20records", 0).Number))
	if accepted := await(paper+"/filings", 0); accepted.State != "delivered" {
		t.Fatalf("the filing is %+v", accepted)
	}
	pdf := find(`(?s)This is a simulation.*Daniel Whitfield, born 1978-11-02\s+<td><a href="(.*?)">Letter`)(records.get("/"))
	find(`>filing \(`)(admin.get("/admin/deliveries"))
	waitUntil(t, "the report counts a later paper, which nobody has taken", 5*time.Minute, func() bool {
		page, _ := admin.get("/admin/reports")
		return strings.Contains(page, "Not assigned to a person")
	})
	find("^%PDF")(records.get(pdf))
}
