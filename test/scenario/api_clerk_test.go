//go:build linux

package scenario

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestAPIForwardsAndSendsDrafts covers the operations of a clerk that need real pages.
func TestAPIForwardsAndSendsDrafts(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	l.exchange(t, lineSpeed)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	north := l.initCluster(t, "north", ownNumber, "0202")
	must(0, north.login(t, "admin", adminPassword).AddAccount(t.Context(), "clerk", adminPassword, fax.Individual))(t)
	as := func(name string) apiNode {
		token := must(north.login(t, name, adminPassword).NewAPIToken(t.Context(), "test", fax.KnownScopes, 0))(t)
		return apiNode{t, "http://" + l.ip + ":7480/api/v1", token}
	}
	admin, clerk := as("admin"), as("clerk")
	admin.expect("PUT /departments/ward", `{"members":["admin","clerk"]}`, `^$`)

	const draft = `{"to":[{"number":%q}],"documents":[{"upload":%q}],"fields":{"subject":"Referral","only":"1-2"}}`
	clerk.expect("PUT /drafts/letter-1", fmt.Sprintf(draft, ownNumber, clerk.upload("one\ftwo\fthree")), `^$`)
	clerk.expect("POST /drafts/letter-1/hand-over", `{"colleague":"admin"}`, `^$`)
	admin.expect("POST /drafts/letter-1/send", `{"updated":1}`, `"status":409`)
	for range 2 {
		admin.expect("POST /drafts/letter-1/send", "", `"id":"letter-1".*"Referral".*"pages":2`)
	}
	clerk.expect("GET /handed-drafts", "", `"items":\[\]`)
	admin.await("/faxes/letter-1", `"state":"sent"`)
	const newest = `"items":\[\{"id":"([\w-]+)"`
	first := admin.await("/faxes/received?all=1", newest)

	admin.expect("POST /faxes/letter-1/resend", `{"colleague":"clerk","to":"0999"}`, `"status":422`)
	admin.expect("POST /faxes/letter-1/resend", `{"colleague":"clerk"}`, `"id"`)
	internal := clerk.await("/faxes/received", newest)
	clerk.expect("POST /faxes", fmt.Sprintf(`{"to_sender":true,"in_reply_to":%q,"uploads":[%q]}`, internal, clerk.upload("Thanks")), `"id"`)
	admin.await("/faxes/received", `"reply_to":"clerk"`)

	resend, joined := "POST /faxes/"+first+"/resend", fmt.Sprintf(`{"to":"0999","joined":[{"id":%q}]}`, internal)
	for range 2 {
		admin.expect(resend, joined, `"id":"both-1".*"pages":4`, "Idempotency-Key", "both-1")
	}
	admin.expect(resend, `{"to":"0777","pages":[2]}`, `"pages":1`)
	admin.expect(resend, `{"to":"0555","cover":{"comments":"For your files"}}`, `"pages":3`)
}
