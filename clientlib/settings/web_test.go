package settings

import (
	"strings"
	"testing"
)

func TestPublicURL(t *testing.T) {
	for _, tc := range []struct{ url, acme, wantURL, wantACME, fault string }{
		{},
		{url: "Fax.Example", acme: "1", wantURL: "https://fax.example", wantACME: "fax.example"},
		{url: "https://fax.example:443/", acme: "0", wantURL: "https://fax.example"},
		{url: "[2001:db8::1]:7480", wantURL: "https://[2001:db8::1]:7480"},
		{url: "https://intranet.example/fax", fault: "URL cannot have a path"},
		{url: "http://fax.example", fault: "URL must be"},
		{url: "https://ida@fax.example", fault: "URL must be"},
		{url: "fax.example:70000", fault: "URL must be"},
		{url: "0.0.0.0:7480", fault: "URL must be"},
		{url: "192.0.2.1", acme: "1", fault: "ACME needs a URL"},
		{acme: "1", fault: "ACME needs a URL"},
	} {
		v, _, err := ServerSchema.Resolve(Layer{}.Flag("WEB", "URL", tc.url, "url").Flag("WEB", "ACME", tc.acme, "acme"))
		if err != nil || tc.fault != "" {
			if err == nil || tc.fault == "" || !strings.Contains(err.Error(), tc.fault) {
				t.Errorf("%+v: %v", tc, err)
			}
		} else if w := v.Server().Web; w.URL != tc.wantURL || w.ACME != tc.wantACME || v.Mail().WebURL != tc.wantURL {
			t.Errorf("%+v: got %+v, links to %q", tc, w, v.Mail().WebURL)
		}
	}
}
