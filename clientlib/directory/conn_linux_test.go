package directory

import (
	"fmt"
	"net"
	"strings"
	"testing"
)

// A domain controller without a certificate resets the connection during the handshake.
func TestServerWithoutCertificate(t *testing.T) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		if c, err := l.AcceptTCP(); err == nil {
			_, _ = c.Read(make([]byte, 1))
			_ = c.SetLinger(0)
			c.Close()
		}
	}()
	s, err := Parse("ldaps://" + l.Addr().String() + "/o=court")
	if err == nil {
		_, err = s.Connect(t.Context(), nil)
	}
	if !strings.Contains(fmt.Sprint(err), needsCertificate) {
		t.Errorf("got %v", err)
	}
}
