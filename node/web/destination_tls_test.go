package web

import (
	"net/url"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDestinationFormAndTLS(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	for _, step := range []struct {
		what, action, name, address string
		want                        bool
	}{
		{"a new destination", "add", "remote", "192.0.2.1:2575", true},
		{"a cleared box", "settings", "remote", "192.0.2.1:2575", false},
		{"a later edit", "settings", "remote", "192.0.2.2:2575", false},
		{"loopback", "add", "local", "[::1]:2575", false},
		{"leaving loopback", "settings", "local", "192.0.2.3:2575", true},
	} {
		path := destinationsPath
		if step.action != "add" {
			path = destinationPath + step.name
		}
		b.post(path+"/"+step.action, url.Values{"name": {step.name}, "kind": {"hl7"}, "address": {step.address}, "everybody": {"on"}})
		d := must(c.admin.FilingDestinations(t.Context()))(t)[0]
		if d.Address != step.address || d.UsesTLS() != step.want {
			t.Errorf("%s: got %s with TLS %v", step.what, d.Address, d.UsesTLS())
		}
	}
}
