package clientconfig

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

func TestOtherFamilyAddrs(t *testing.T) {
	var own []netip.Addr
	for _, addr := range []string{"127.0.0.1", "192.0.2.7", "::1", "fe80::7", "2001:db8::7"} {
		own = append(own, netip.MustParseAddr(addr))
	}
	for _, tt := range []struct {
		advertised, bound string
		want              []string
	}{
		{"192.0.2.7:7488", "[::]:7488", []string{"[2001:db8::7]:7488"}},
		{"[2001:db8::7]:7488", "[::]:7488", []string{"192.0.2.7:7488"}},
		{"192.0.2.7:7488", "192.0.2.7:7488", nil}, // bound to that address only
		{"198.51.100.1:7488", "[::]:7488", nil},   // NAT
		{"192.0.2.7:9000", "[::]:7488", nil},      // port forwarding
		{"fax.example:7488", "[::]:7488", nil},    // DNS provides all addresses
		{"", "[::]:7488", nil},
	} {
		if got := otherFamilyAddrs(tt.advertised, netip.MustParseAddrPort(tt.bound), own); !slices.Equal(got, tt.want) {
			t.Errorf("advertised %q, bound %q: %q, want %q", tt.advertised, tt.bound, got, tt.want)
		}
	}
}

func TestClientsGetExtraAddrs(t *testing.T) {
	ways := func(node string) []string {
		return map[string][]string{"north": {"192.0.2.7:7488", "[2001:db8::7]:7488"}}[node]
	}
	alive := []string{"north", "older"}
	nodes := []fax.Node{{Name: "north", ClientAddr: "192.0.2.7:7488"}, {Name: "older", ClientAddr: "192.0.2.8:7488"}}
	all := withExtraAddrs(nodes, alive, ways)
	if len(all) != 3 || all[2].Name != "north" || all[2].ClientAddr != "[2001:db8::7]:7488" {
		t.Errorf("clients are told %+v", all)
	}
	for i := range wire.MaxServers {
		nodes = append(nodes, fax.Node{Name: fmt.Sprint("dead", i)})
	}
	if all := withExtraAddrs(nodes, alive, ways); len(all) != wire.MaxServers || all[2].Name != "north" {
		t.Errorf("%d servers, the third is %s: want %d, and those that are alive first", len(all), all[2].Name, wire.MaxServers)
	}
}
