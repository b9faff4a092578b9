package sipline

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestPasswordFile(t *testing.T) {
	dir := t.TempDir()
	for _, saved := range []string{"secret", "secret\n", "\ufeffsecret\r\n"} {
		var cfg sip.Config
		err := errors.Join(os.WriteFile(filepath.Join(dir, "sip.pw"), []byte(saved), 0o600), loadFiles(values{"PASSWORDFILE": "sip.pw"}, dir, &cfg))
		if err != nil || cfg.Password != "secret" {
			t.Errorf("%q is read as %q, %v", saved, cfg.Password, err)
		}
	}
}

// writeCertificate writes a self-signed certificate for ip, and its key, to path.
func writeCertificate(t *testing.T, path, ip string) {
	public, private, errKey := ed25519.GenerateKey(nil)
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: time.Now().Add(time.Hour)}
	cert, errCert := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, errMarshal := x509.MarshalPKCS8PrivateKey(private)
	data := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	if err := errors.Join(errKey, errCert, errMarshal, os.WriteFile(path, data, 0o600)); err != nil {
		t.Fatal(err)
	}
}

// The called trunk requires TLS and SRTP. A call that it answers is in its journal until it ends.
func TestEncryptedCallIsJournalled(t *testing.T) {
	ip := ground.Address(t, "trunk")
	for i, c := range []struct {
		name   string
		caller []string
		want   status.Code // status.OK: answered
	}{
		{"untrusted certificate", []string{"SRTP=require"}, status.TrunkUnavailable},
		{"SRTP after plain audio is refused", []string{"AUTHORITY=own.pem"}, status.OK},
		{"encrypted", []string{"AUTHORITY=own.pem", "SRTP=require"}, status.OK},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			writeCertificate(t, filepath.Join(dir, "own.pem"), ip)
			open := func(end int, state string, given ...string) linekind.Trunk {
				trunk, err := Open(linekind.TrunkOpening{Settings: dir, State: state, Log: quiet}, append(given, "TRANSPORT=tls", "CERTIFICATE=own.pem",
					"SIPADDRESS="+ip, "PING=0", fmt.Sprint("SIPPORT=", 5090+2*i+end), fmt.Sprint("SERVER=", ip, ":", 5090+2*i+1-end))...)
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { trunk.Close() })
				return trunk
			}
			journal := func() int { files, _ := os.ReadDir(filepath.Join(dir, "line1")); return len(files) }
			far := open(1, dir, "AUTHORITY=own.pem", "SRTP=require")
			caller := open(0, "", c.caller...).Channel()
			ctx, hangUp := context.WithTimeout(t.Context(), time.Minute)
			defer hangUp()
			for range 2 { // a refused offer occupies a channel too
				called := far.Channel()
				go func() {
					for _, err := called.WaitRing(ctx); err == nil; _, err = called.WaitRing(ctx) {
						called.Receive(ctx, modem.Incoming{})
					}
				}()
			}
			ended := make(chan status.Code, 1)
			go func() {
				var code status.Code
				for again := true; again && ctx.Err() == nil; again = code == status.TrunkUnavailable && c.want != code { // until the called channel waits
					code = caller.Send(ctx, modem.Outgoing{Number: "0301", Pages: blankPage{}}).Status
				}
				ended <- code
			}()
			if c.want != status.OK {
				if got := <-ended; got != c.want {
					t.Errorf("the call ends with %v, want %v", got, c.want)
				}
				return
			}
			for journal() == 0 {
				select {
				case got := <-ended:
					t.Fatalf("the call ended with %v and was never in the journal", got)
				case <-time.After(10 * time.Millisecond):
				}
			}
			hangUp()
			<-ended
			if far.Close(); journal() != 0 {
				t.Error("the call is still in the journal")
			}
		})
	}
}
