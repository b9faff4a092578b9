package main

import (
	"fmt"
	"net"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// checkPorts fails early, naming the setting to change, if the node cannot listen on its
// ports.
func checkPorts(v *settings.Values) error {
	server := v.Server()
	explain := func(err error, prefix string) error {
		name := func(key string) string { return fmt.Sprintf("[NETWORK] %s (%s)", key, v.Origin("NETWORK", key)) }
		return fault.PortError(err, name(prefix+"ADDRESS"), name(prefix+"PORT"))
	}
	if err := checkTCP(server.Client.Bind); err != nil {
		return explain(err, "SERVERTCP")
	}
	err := checkTCP(server.Cluster.Bind)
	if err == nil {
		err = checkUDP(server.Cluster.Bind)
	}
	return explain(err, "SERVERUDP")
}

// closedPorts returns a warning for each optional port that a start could not open. It ignores
// missing permissions, since the service may have more than this process.
func closedPorts(v *settings.Values) (warnings []string) {
	for _, l := range []struct{ section, addr string }{{"WEB", v.Server().Web.Listen}, {"MAIL", v.Mail().Listen}, {"IPP", v.IPP().Listen}} {
		if l.addr == "" {
			continue
		}
		if err := checkTCP(l.addr); err != nil && !fault.PortForbidden(err) {
			warnings = append(warnings, fault.ListenError(err, l.section).Error())
		}
	}
	return warnings
}

func checkTCP(addr string) error {
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return ln.Close()
}

func checkUDP(addr string) error {
	conn, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	return conn.Close()
}
