package web

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestNewSecretKeepsTheDateInTheForm(t *testing.T) {
	b := newCluster(t).browser(fax.Administrator)
	for _, secret := range []string{"first", "second"} {
		b.post(signOnTopic.Path, url.Values{"OIDC.SECRET": {secret}, "OIDC.SECRETEXPIRES": {"2028-12-01"}})
		if !strings.Contains(b.get(signOnTopic.Path).Body.String(), `value="2028-12-01"`) {
			t.Errorf("the %s secret has no date", secret)
		}
	}
}

func TestAlarmLinksToItsForm(t *testing.T) {
	for source, want := range map[fax.AlarmSource]string{
		{Kind: fax.AlarmCertificate, Subject: "OIDC.SECRET"}: signOnTopic.Path,
		{Kind: fax.AlarmGateway, Subject: "test-mail"}:       mailTopic.Path,
		{Kind: fax.AlarmClock}:                               "",
	} {
		var row alarmRow
		row.AlarmSource = source
		if got := row.Form(); got != want {
			t.Errorf("%v links to %q", source, got)
		}
	}
}

func TestOwnerSeesExpiringToken(t *testing.T) {
	c, now := newCluster(t), time.Now()
	b := c.browser(fax.MaySend)
	for digit, days := range map[string]int{"1": 10, "2": 100} {
		token := fax.APIToken{Account: "clerk", Name: "script" + digit, Scopes: fax.ScopeSend}
		token.Created, token.Expires = fax.At(now.AddDate(0, 0, -200)), fax.At(now.AddDate(0, 0, days))
		hash := strings.Repeat(digit, 64)
		c.Apply(ledger.PutAPIToken{Hash: hash, Token: token}, ledger.UseAPIToken{Hash: hash, At: fax.At(now)})
	}
	if page := b.get("/me").Body.String(); !strings.Contains(page, "script1") || strings.Contains(page, "script2") {
		t.Error("the page must name only the token that expires soon")
	}
}

func TestFormWarnsOfNewClientID(t *testing.T) {
	const issuer = "http://127.0.0.1:9/tenant/v2.0"
	c := newCluster(t)
	must(c.admin.ChangeSettings(t.Context(),
		[]fax.SettingEdit{
			{Name: "OIDC.ISSUER", Value: issuer},
			{Name: "OIDC.CLIENTID", Value: "fax"},
			{Name: "OIDC.REQUIRE", Value: "everybody"},
		}))(t)
	c.Apply(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: issuer + " 1", Login: "kim"}})
	if !strings.Contains(c.browser(fax.Administrator).get(signOnTopic.Path).Body.String(), "linked again: kim") {
		t.Error("the form does not name the account")
	}
}
