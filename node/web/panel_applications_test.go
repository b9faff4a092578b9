package web

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestApplicationsPage(t *testing.T) {
	c, ctx := newCluster(t), t.Context()
	c.setUp(c.admin.PutDepartment(ctx, "ward", true, fax.DepartmentEdit{}))
	b := c.browser(fax.Administrator)
	const save, form = applicationsPath + "/save", "name=R%26D&sends-for=ward&department=ward&days=30&webhook=https://a.example/"
	equal(t, b.post(save, fields(form+"&right=send-for-others")).Code, http.StatusUnprocessableEntity)
	page := b.post(save, fields(form)).Body.String()
	token := regexp.MustCompile(`faxmesh-[\w-]{43}`)
	first := token.FindString(page)
	if first == "" || !strings.Contains(page, "whsec_") || unescaped(page) {
		t.Fatal(page)
	}
	ward := []string{"ward"}
	equal(t, must(c.admin.Applications(ctx))(t), []fax.Application{{Name: markupName, Rights: fax.MaySend, SendsFor: ward, Departments: ward}})
	equal(t, must(c.admin.APITokens(ctx, markupName))(t)[0].Expires != 0, true)
	equal(t, b.post(save, fields(form)).Code, http.StatusConflict)

	page = b.get(applicationsPath + regexp.MustCompile(`\?edit=[\w-]+`).FindString(page)).Body.String()
	if !strings.Contains(page, `name="sends-for" value="ward" checked`) || token.MatchString(page) || !strings.Contains(page, "a.example") {
		t.Fatal(page)
	}
	equal(t, b.post(save, fields("editing=R%26D&name=R%26D&right=audit&webhook=https://b.example/")).Code, http.StatusOK)
	equal(t, must(c.admin.Destinations(ctx))(t)[0].Address, "https://b.example/")
	equal(t, must(c.admin.Applications(ctx))(t), []fax.Application{{Name: markupName, Rights: fax.MayAudit}})
	second := token.FindString(b.post(applicationsPath+"/token", fields("account=R%26D&token=second")).Body.String())
	page = b.get(personAddress(markupName)).Body.String()
	if strings.Contains(page, "New password") || !strings.Contains(page, "Change its access") {
		t.Fatal(page)
	}

	c.setUp(c.admin.DropAccount(ctx, "clerk"))
	for _, secret := range []string{first, second} {
		equal(t, must(c.login(fax.Login{Token: secret}))(t).Session().Account, markupName)
	}
	equal(t, must(c.admin.Destinations(ctx))(t)[0].Suspended, false)
	c.setUp(c.admin.BlockAccount(ctx, markupName, true))
	equal(t, must(c.admin.Destinations(ctx))(t)[0].Suspended, true)
	c.setUp(c.admin.DropAccount(ctx, markupName))
	equal(t, len(must(c.admin.Destinations(ctx))(t)), 0)
}
