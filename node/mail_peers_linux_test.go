package node

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/test/ground"
)

// peerFiles configure Postfix and Dovecot. They listen on a loopback address and deliver only to local
// mailboxes and to the node.
var peerFiles = map[string]string{
	"main.cf": `compatibility_level = 3.6
queue_directory = $DIR/queue
data_directory = $DIR/data
maillog_file = $DIR/postfix.log
maillog_file_prefixes = $DIR
myhostname = mail.example.com
mydestination =
alias_maps =
inet_protocols = ipv4
inet_interfaces = loopback-only
mynetworks = 127.0.0.0/8
smtpd_peername_lookup = no
smtp_dns_support_level = disabled
smtp_bind_address = $IP
default_transport = error
transport_maps = inline:{fax.example.com=smtp:[$NODE]:2525}
virtual_mailbox_domains = example.com
virtual_mailbox_base = $DIR/mail
virtual_mailbox_maps = inline:{eva@example.com=eva/, fax@example.com=fax/}
virtual_uid_maps = static:65534
virtual_gid_maps = static:65534
smtp_tls_security_level = encrypt
smtpd_tls_security_level = may
smtpd_tls_chain_files = $DIR/tls.pem
smtpd_sasl_auth_enable = yes
smtpd_sasl_type = dovecot
smtpd_sasl_path = $DIR/auth
`,
	"master.cf": `$IP:2587 inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
tlsmgr unix - - n 1000? 1 tlsmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
proxymap unix - - n - - proxymap
smtp unix - - n - - smtp
error unix - - n - - error
retry unix - - n - - error
virtual unix - n n - - virtual
anvil unix - - n - 1 anvil
scache unix - - n - 1 scache
postlog unix-dgram n - n - 1 postlogd
`,
	"dovecot.conf": `base_dir = $DIR/run
state_dir = $DIR/state
log_path = $DIR/dovecot.log
protocols = imap
listen = $IP
ssl_cert = <$DIR/tls.pem
ssl_key = <$DIR/tls.pem
mail_location = maildir:$DIR/mail/%n
passdb {
  driver = static
  args = password=secret
}
userdb {
  driver = static
  args = uid=65534 gid=65534
}
service auth {
  unix_listener $DIR/auth {
    mode = 0666
  }
}
service imap-login {
  inet_listener imap {
    port = 0
  }
  inet_listener imaps {
    port = 2993
  }
}
`,
}

// startMailPeers starts Postfix and Dovecot at ip. It returns their directory and their certificate.
func startMailPeers(t *testing.T, ip, nodeIP string) (dir string, roots *x509.CertPool) {
	ground.Peer(t, "postfix", "dovecot", "swaks")
	if os.Geteuid() != 0 {
		t.Fatal("this test needs root")
	}
	dir = must(os.MkdirTemp("/tmp", "mailpeers"))(t) // other users cannot enter t.TempDir
	t.Cleanup(func() {
		for _, name := range []string{"postfix.log", "dovecot.log"} {
			if log, _ := os.ReadFile(filepath.Join(dir, name)); t.Failed() {
				t.Logf("%s:\n%s", name, log)
			}
		}
		os.RemoveAll(dir)
	})
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)
	template := &x509.Certificate{DNSNames: []string{"mail.example.com"}, IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: time.Now().Add(time.Hour)}
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))(t)})
	roots = x509.NewCertPool()
	roots.AppendCertsFromPEM(certificate)
	write := func(name, content string) {
		path, old := filepath.Join(dir, name), time.Now().Add(-time.Minute) // Postfix waits for a new file to settle
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil || os.Chtimes(path, old, old) != nil {
			t.Fatal("cannot write", path, err)
		}
	}
	write("tls.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))(t)}))+string(certificate))
	for name, content := range peerFiles {
		write(name, strings.NewReplacer("$DIR", dir, "$IP", ip, "$NODE", nodeIP).Replace(content))
	}
	runPeer(t, "chmod", "755", dir)
	runPeer(t, "install", "-d", "-o", "65534", dir+"/mail")
	runPeer(t, "install", "-d", dir+"/queue")
	dovecot := exec.Command("dovecot", "-F", "-c", dir+"/dovecot.conf")
	if err := dovecot.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = dovecot.Process.Signal(os.Interrupt); _ = dovecot.Wait() })
	runPeer(t, "postfix", "-c", dir, "start")
	t.Cleanup(func() { runPeer(t, "postfix", "-c", dir, "stop") })
	waitFor(t, "Dovecot is up", func() bool { _, err := os.Stat(dir + "/auth"); return err == nil })
	return dir, roots
}

func runPeer(t *testing.T, program string, args ...string) {
	t.Helper()
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
}

// Mails from swaks reach a node directly, through Postfix, and through Dovecot. Replies, bounces and
// received faxes return through Postfix.
func TestMailPeers(t *testing.T) {
	ground.Long(t, "needs Postfix and Dovecot")
	ip, nodeIP := ground.Address(t, "mail"), ground.Address(t, "nodes")
	dir, roots := startMailPeers(t, ip, nodeIP)
	cfg := Mail{Roots: roots, Mail: settings.Mail{From: "no-reply@example.com", Domain: "fax.example.com", Mailbox: "fax@example.com",
		SMTP:   settings.MailServer{Addr: ip + ":2587", Security: "starttls", User: "node", Password: "secret"},
		IMAP:   settings.MailServer{Addr: ip + ":2993", Security: "tls", User: "fax", Password: "secret"},
		Listen: nodeIP + ":2525", Trusted: []netip.Prefix{netip.MustParsePrefix(ip + "/32")}, Verify: "mailbox", PollEvery: time.Second, MaxSize: 1 << 20, PerHour: 10}}
	if reply, err := cfg.SendTest(testContext(t), evaMail); err != nil || !strings.Contains(reply, "queued as") {
		t.Fatalf("test mail: %q, %v", reply, err)
	}
	untrusting := Mail{Mail: cfg.Mail}
	if _, err := untrusting.SendTest(testContext(t), evaMail); err == nil || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("an unknown certificate gives %v", err)
	}
	w := startCluster(t, testCluster{speed: speed / 6, alter: func(name string, c *Config) {
		if c.Inside = true; name == "south" {
			c.Mail = cfg
		}
	}})
	w.addEva(fax.MailAccount{Notify: []string{fax.MailAllReceived}})
	swaks := func(server, to, subject string, more ...string) {
		runPeer(t, "swaks", append([]string{"--server", server, "--helo", "client.example.com", "--from", evaMail, "--to", to, "--header", "Subject: " + subject}, more...)...)
	}
	swaks(cfg.SMTP.Addr, "0301@fax.example.com", "relayed")
	swaks(cfg.Listen, "0301@fax.example.com", "direct", "--tls", "--auth", "PLAIN", "--auth-user", evaMail, "--auth-password", password)
	swaks(cfg.SMTP.Addr, "fax@example.com", "polled", "--header", "To: fax+0301@example.com")
	swaks(cfg.SMTP.Addr, "nobody@fax.example.com", "refused")
	mailWithDSN(t, must(net.Dial("tcp", cfg.SMTP.Addr))(t), evaMail, "PO+1", letter("m1", "x@example.com", "notified", "text"), "FAX=0301@fax.example.com")
	for _, want := range []string{"Original-Envelope-Id: PO+1", "rfc822;FAX=0301@fax.example.com\nAction: delivered",
		"was sent: relayed", "was sent: direct", "was sent: polled", "Not faxed:", "Content-Type: application/pdf"} {
		waitFor(t, "eva has a mail with "+want, func() bool {
			for _, path := range must(filepath.Glob(dir + "/mail/eva/new/*"))(t) {
				if strings.Contains(string(must(os.ReadFile(path))(t)), want) {
					return true
				}
			}
			return false
		})
	}
	waitFor(t, "the inbox is empty", func() bool { return must(cfg.CountMailbox(testContext(t)))(t) == 0 })
}
