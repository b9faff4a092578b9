package api

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMailAccounts(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("Eva", "right", fax.Individual)
	c.administer("PUT /mail/accounts/eva", `{"address":"eva@example.com","notify":["sent"],"link":true}`, 204)
	c.call(c.admin, "PUT /mail/accounts/eva", `{"link":true}`, 422) // must not remove the address
	c.shows("/mail/accounts", `{"items":[{"account":"Eva","address":"eva@example.com","notify":["sent"],"link":true}]}`)
	c.administer("PATCH /mail/accounts/eva", `{"address":"new@example.com"}`, 204)
	c.shows("/mail/accounts", `{"items":[{"address":"new@example.com","notify":["sent"],"link":true}]}`)
	c.administer("PATCH /mail/accounts/eva", `{"notify":[],"link":false}`, 204)
	c.call(c.admin, "PATCH /mail/accounts/eva", `{"address":""}`, 422)
	c.shows("/mail/accounts", `{"items":[{"address":"new@example.com","notify":[],"link":null}]}`)
	c.administer("DELETE /mail/accounts/eva", "", 204)
	c.shows("/mail/accounts", `{"items":[]}`)
}

func TestPasswordRules(t *testing.T) {
	c := newCluster(t)
	c.administer("PUT /password-rules", `{"min_length":14,"max_days":90,"previous":5}`, 204)
	c.administer("PATCH /password-rules", `{}`, 204)
	c.shows("/password-rules", `{"min_length":14,"max_days":90,"previous":5}`)
	c.administer("PATCH /password-rules", `{"max_days":0}`, 204)
	c.shows("/password-rules", `{"min_length":14,"max_days":0,"previous":5}`)
	c.administer("PUT /password-rules", `{"previous":1}`, 204)
	c.shows("/password-rules", `{"min_length":0,"max_days":0,"previous":1}`)
}
