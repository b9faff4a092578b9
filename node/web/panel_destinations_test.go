package web

import (
	"crypto/x509"
	"encoding/pem"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestDestinationForms(t *testing.T) {
	c := newCluster(t)
	c.Apply(ledger.PutDepartment{Name: "wards", New: true})
	b := c.browser(fax.Administrator)
	const path = "/admin/destination/R&D%20files"
	stored := func() fax.FilingDestination { return must(c.admin.FilingDestinations(t.Context()))(t)[0] }
	find := func(address, pattern string) string {
		return html.UnescapeString(regexp.MustCompile(pattern).FindStringSubmatch(b.get(address).Body.String())[1])
	}
	loaded := func(address string) string {
		return "&loaded=" + url.QueryEscape(find(address, `name="loaded" value="(.*?)"`))
	}

	added := fields("name=R%26D+files&kind=webhook&address=https://127.0.0.1/a&department=wards")
	page := b.post("/admin/destinations/add", added).Body.String()
	if !strings.Contains(page, "whsec_") || !strings.Contains(page, html.EscapeString(path)+"/field") || unescaped(page) {
		t.Fatalf("the new destination's page, with its secret, is not shown:\n%s", page)
	}
	equal(t, strings.Contains(b.get(path).Body.String(), "whsec_"), false)
	equal(t, strings.Contains(b.post(path+"/secret", nil).Body.String(), "whsec_"), true)

	stale := loaded(path)
	b.submit(path+"/field", "field=Case+%23no")
	b.submit(path+"/field", "field=Kind&choices=Report,+final%0D%0A%0D%0AReferral&optional=on")
	b.submit(path+"/field", "field=Ward")
	b.submit(path+"/remove-field", "field=Ward")
	b.submit(path+"/field", "field=Case+%23no&pattern=[0-9]"+loaded(find(path, `href="([^"]*\?edit=[^#]*)`)))
	equal(t, find(path, `<label for="value-[^>]*>(.*?)<`), "Case #no")
	equal(t, b.post(path+"/field", fields("field=Kind")).Code, http.StatusUnprocessableEntity)
	equal(t, b.post(path+"/test", url.Values{find(path, `name="(value-.*?)"`): {"x"}}).Code, http.StatusUnprocessableEntity)

	b.submit(path+"/settings", "address=https://127.0.0.1/b&everybody=on&header=X-Key:+1"+stale)
	b.submit(path+"/settings", "address=https://127.0.0.1/a&department=wards&file-name={Kind}"+stale)
	equal(t, stored(), fax.FilingDestination{
		Name:       "R&D files",
		Kind:       fax.KindWebhook,
		Address:    "https://127.0.0.1/b",
		Everybody:  true,
		FileName:   "{Kind}",
		HeaderName: "X-Key",
		Fields: []fax.FilingField{
			{Name: "Case #no", Pattern: "[0-9]"},
			{Name: "Kind", Choices: []string{"Report, final", "Referral"}, Optional: true},
		},
	})
	b.submit(path+"/settings", "address=https://127.0.0.1/b&no-header=on")
	equal(t, stored().HeaderName, "")
	b.submit("/admin/destinations/remove", "name=R%26D+files")
	equal(t, b.get(path).Code, http.StatusNotFound)
}

func TestClientCertificateForm(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	b.post("/admin/destinations/add", fields("name=archive&kind=hl7&address=127.0.0.1:2575&everybody=on"))
	server := httptest.NewTLSServer(nil) // for its key pair
	server.Close()
	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	key := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey))(t)})
	const path, settings = "/admin/destination/archive", "address=127.0.0.1:2575&everybody=on&tls=on"
	equal(t, b.post(path+"/settings", fields(settings+"&key-pair="+url.QueryEscape(certificate))).Code, http.StatusUnprocessableEntity)
	for _, step := range [][2]string{{"&key-pair=" + url.QueryEscape(string(key)+certificate), certificate}, {"", certificate}, {"&no-key-pair=on", ""}} {
		b.submit(path+"/settings", settings+step[0])
		equal(t, must(c.admin.FilingDestinations(t.Context()))(t)[0].ClientCertificate, step[1])
		equal(t, strings.Contains(b.get(path).Body.String(), "PRIVATE KEY"), false)
	}
}

func TestDeliveriesOfferOnlyWhatAFilingAllows(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	b.post("/admin/destinations/add", fields("name=archive&kind=hl7&address=127.0.0.1:2575&everybody=on"))
	c.PutReceived(fax.ReceivedFax{ID: "f1", Assigned: []string{"ana"}, Fax: fax.Document{Pages: 1}}, []byte("1"))
	filing := must(c.admin.File(t.Context(), fax.FilingRequest{Fax: "f1", Papers: []fax.Paper{{Destination: "archive"}}}))(t)[0]
	offer := regexp.MustCompile(`/repeat|/cancel|redirect=|/destination/archive|to its team`)
	offers := func() []string { return offer.FindAllString(b.get(deliveriesPath).Body.String(), -1) }
	equal(t, offers(), []string{"/destination/archive", "/repeat", "/cancel"})
	b.submit(deliveriesPath+"/repeat", "id="+filing.ID)
	b.submit(deliveriesPath+"/cancel", "id="+filing.ID)
	equal(t, offers(), []string{"/destination/archive", "to its team"})
}
