package sip

import (
	"fmt"
	"net"
	"strings"
	"testing"
)

// The registrar is a real socket, because the probe must find a free port beside the trunk's.
func TestProbeChangesNoBinding(t *testing.T) {
	for status, want := range map[string]string{"200 OK": "registration true", "403 Forbidden": "registration false"} {
		registrar, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer registrar.Close()
		taken, done := addrPort(registrar.LocalAddr().String()), make(chan string, 1)
		go func() {
			defer registrar.Close()
			done <- fmt.Sprint(Probe(t.Context(), Config{Server: taken.String(), Listen: taken, User: "fax", Register: true, NoPing: true}))
		}()
		for packet := make([]byte, 4096); ; {
			n, from, err := registrar.ReadFrom(packet)
			if err != nil {
				break
			}
			_, headers, _ := strings.Cut(string(packet[:n]), "\r\n")
			if strings.Contains(headers, "Contact:") || strings.Contains(headers, "Expires:") {
				t.Errorf("the request changes a binding:\n%s", packet[:n])
			}
			registrar.WriteTo([]byte("SIP/2.0 "+status+"\r\n"+headers), from)
		}
		if got := <-done; !strings.Contains(got, want) {
			t.Errorf("%s: %s", status, got)
		}
	}
}
