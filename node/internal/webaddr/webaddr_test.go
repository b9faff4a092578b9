package webaddr

import (
	"net"
	"net/netip"
	"reflect"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/web"
)

// Browsers fail over only to members, never to an unrelated program on their own machine.
func TestWebPlaces(t *testing.T) {
	says := map[string]string{
		"north": "fax1.example:7480", "south": "fax2.example:443", "west": "127.0.0.1:7680", "near": "127.0.0.1:7780",
		"evil": "a.example:1; script-src *", "dead": "[2001:db8::1]:7480", "gone": "fax9.example:7480",
	}
	var seen []members.Status
	for _, name := range []string{"west", "south", "north", "near", "off", "evil", "dead", "old"} {
		m := members.Status{Node: fax.Node{Name: name, PeerAddr: "192.0.2.1:7487"}, Alive: name != "dead"}
		if name == "near" {
			m.PeerAddr = "127.0.0.1:7487"
		}
		seen = append(seen, m)
	}
	want := []web.Place{{Node: "dead", Origin: "https://[2001:db8::1]:7480"}, {Node: "near", Origin: "http://127.0.0.1:7780", Alive: true}, {Node: "south", Origin: "https://fax2.example", Alive: true}}
	if got := webPlaces(seen, "north", func(node string) string { return says[node] }); !reflect.DeepEqual(got, want) {
		t.Errorf("a page of north can go on at %+v\nwant %+v", got, want)
	}
}

func TestWebAddrFor(t *testing.T) {
	for _, c := range []struct{ listen, advertise, bound, want string }{
		{"127.0.0.1:0", "", "127.0.0.1:7481", "127.0.0.1:7481"},
		{"localhost:7480", "", "127.0.0.1:7480", "127.0.0.1:7480"},
		{"fax.example:7480", "", "192.0.2.7:7480", "fax.example:7480"},
		{"0.0.0.0:7480", "", "0.0.0.0:7480", ""},
		{":7480", "", "[::]:7480", ""},
		{"127.0.0.1:7480", "fax.example:443", "127.0.0.1:7480", "fax.example:443"},
	} {
		bound, err := net.ResolveTCPAddr("tcp", c.bound)
		if err != nil {
			t.Fatal(err)
		}
		if got := webAddrFor(Settings{Listen: c.listen, Advertise: c.advertise}, bound); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestWebURLFor(t *testing.T) {
	for _, tc := range []struct {
		web                          *Settings
		mail, clientAddr, peer, want string
	}{
		{nil, "", "north:7488", "10.0.0.9", ""},
		{nil, "https://fax.example/a", "north:7488", "10.0.0.9", "https://fax.example/a"},
		{&Settings{Listen: "127.0.0.1:7480"}, "", "north:7488", "10.0.0.9", ""},
		{&Settings{Listen: "127.0.0.1:7480"}, "", "north:7488", "127.0.0.1", "http://127.0.0.1:7480"},
		{&Settings{Listen: "10.0.0.1:7480"}, "", "north:7488", "10.0.0.9", "https://10.0.0.1:7480"},
		{&Settings{Listen: "0.0.0.0:7480"}, "", "north:7488", "10.0.0.9", "https://north:7480"},
		{&Settings{Listen: ":7480"}, "", "127.0.0.1:7488", "127.0.0.1", "https://127.0.0.1:7480"},
		{&Settings{Listen: ":7480"}, "", "", "10.0.0.9", ""},
		{&Settings{Listen: "127.0.0.1:7480", Advertise: "fax.example:443"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
		{&Settings{Listen: ":7480", ACME: "fax.example"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
		{&Settings{Listen: ":7480", Advertise: "north.example:443", URL: "https://fax.example"}, "", "north:7488", "10.0.0.9", "https://fax.example"},
	} {
		if got := webURLFor(tc.web, tc.mail, tc.clientAddr, netip.MustParseAddr(tc.peer)); got != tc.want {
			t.Errorf("%+v for %s: got %q, want %q", tc.web, tc.peer, got, tc.want)
		}
	}
}
