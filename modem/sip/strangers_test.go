package sip

import (
	"net/netip"
	"testing"
	"time"
)

func TestStrangers(t *testing.T) {
	own := func(number string) bool { return number == "030222" || number == "030111" }
	simulate(t, "scanners do not hide the carrier", func(t *testing.T, n *network) {
		ch, _ := setUp(t, n, Config{OwnNumber: own})
		edge := n.carrier(t, backupAddr)
		edge.send("INVITE", 1, audioSDP)
		for i := range byte(2 * maxStrangers) {
			scanner := n.carrier(t, netip.AddrPortFrom(netip.AddrFrom4([4]byte{203, 0, 113, i}), 5060))
			scanner.to = "<sip:900123@x>"
			scanner.send("INVITE", 1)
			scanner.write("INVITE \x00")
			scanner.write("INVITE sip:x SIP/2.0\r\n")
		}
		time.Sleep(time.Minute)
		got := ch.trunk.Strangers()
		if len(got) != 1 || got[0].Addr != backupAddr.Addr() || got[0].Called != "030222" || len(edge.socket.in) > 0 {
			t.Errorf("listed %v, and sent %d responses", got, len(edge.socket.in))
		}
	})
	for _, transport := range []Transport{TCP, TLS} {
		cfg := Config{Server: "127.0.0.2:9", Listen: anyLoopbackPort, Transport: transport, NoPing: true, OwnNumber: own}
		cfg.TLS, cfg.RingTimeout = selfSigned(t, "127.0.0.1"), time.Second
		called := openReal(t, cfg)
		cfg.Server = called.Addr().String()
		caller := openReal(t, cfg).Channel()
		eventually(t, "the stranger", func() bool {
			dial(t.Context(), caller)()
			return len(called.Strangers()) == 1
		})
	}
}
