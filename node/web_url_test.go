package node

import (
	"net/netip"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

func TestWebURLFor(t *testing.T) {
	for _, tc := range []struct {
		web                          *Web
		mail, clientAddr, peer, want string
	}{
		{nil, "", "north:7488", "10.0.0.9", ""},
		{nil, "https://fax.example/a", "north:7488", "10.0.0.9", "https://fax.example/a"},
		{&Web{Listen: "127.0.0.1:7480"}, "", "north:7488", "10.0.0.9", ""},
		{&Web{Listen: "127.0.0.1:7480"}, "", "north:7488", "127.0.0.1", "http://127.0.0.1:7480"},
		{&Web{Listen: "10.0.0.1:7480"}, "", "north:7488", "10.0.0.9", "https://10.0.0.1:7480"},
		{&Web{Listen: "0.0.0.0:7480"}, "", "north:7488", "10.0.0.9", "https://north:7480"},
		{&Web{Listen: ":7480"}, "", "127.0.0.1:7488", "127.0.0.1", "https://127.0.0.1:7480"},
		{&Web{Listen: ":7480"}, "", "", "10.0.0.9", ""},
		{&Web{Listen: "127.0.0.1:7480", Advertise: "fax.example:443"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
		{&Web{Listen: ":7480", ACME: "fax.example"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
		{&Web{Listen: ":7480", Advertise: "north.example:443", URL: "https://fax.example"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
	} {
		cfg := Config{Web: tc.web, Mail: Mail{Mail: settings.Mail{WebURL: tc.mail}}}
		if got := webURLFor(cfg, tc.clientAddr, netip.MustParseAddr(tc.peer)); got != tc.want {
			t.Errorf("%+v for %s: got %q, want %q", tc.web, tc.peer, got, tc.want)
		}
	}
}
