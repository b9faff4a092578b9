package node

import (
	"crypto/tls"
	"testing"

	"github.com/emersion/go-smtp"
)

func TestMailListenerServesRSAClients(t *testing.T) {
	as := withMail(nil)
	as.lone = true
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		network, _ := w.host("")
		_, ip := w.host("north")
		conn := must(network.Dial(testContext(t), ip+":2525"))(t)
		defer conn.Close()
		c := must(smtp.NewClientStartTLS(conn, &tls.Config{InsecureSkipVerify: true, ServerName: "fax.example.com", // self-signed
			MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256}}))(t)
		if err := c.Noop(); err != nil {
			t.Error(err)
		}
	})
}
