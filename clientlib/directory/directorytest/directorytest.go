// Package directorytest runs a real OpenLDAP server for tests.
package directorytest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/test/ground"
)

// Every server has the search account Reader, to which OpenLDAP's default limits apply. Reader
// and all people have the same password.
const (
	Reader   = "cn=reader,o=court"
	Password = "correct horse battery"
)

const (
	slapd = "/usr/sbin/slapd"
	root  = "cn=root,o=court"

	relaxRules = "1.3.6.1.4.1.4203.666.5.12" // OpenLDAP's control for writing operational attributes
)

// config hides from Reader the entries described as "hidden", and the members of the groups
// described as "secret". It also hides the entryCSN of entries described as "replicated", which,
// unlike modifyTimestamp, a test cannot set. It accepts a name without a password as an anonymous login, as Active
// Directory does.
const config = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
allow bind_anon_dn
TLSCertificateFile %[1]s/cert.pem
TLSCertificateKeyFile %[1]s/key.pem
database mdb
maxsize 1073741824
dbnosync
suffix o=court
rootdn %[2]s
rootpw "%[3]s"
directory %[1]s
index objectClass,uid eq
overlay ppolicy
access to filter=(description=hidden) by * none
access to filter=(description=secret) attrs=member by * none
access to filter=(description=replicated) attrs=entryCSN by * none
access to * by users read by * auth
`

// Server is an OpenLDAP server with the suffix o=court and the unit ou=people,o=court.
type Server struct {
	Host          string // a loopback address
	Plain, Secure string // URLs without a base: ldap:// and ldaps://
	Authority     string // PEM file with the server's certificate

	t   testing.TB
	dir string
	cmd *exec.Cmd
}

// DN returns the distinguished name of the person with the given common name.
func DN(name string) string { return "cn=" + name + ",ou=people,o=court" }

// Person returns the LDIF record of a person.
func Person(name, login string, moreLines ...string) string {
	lines := append([]string{"dn: " + DN(name), "objectClass: inetOrgPerson", "cn: " + name, "sn: Müller", "uid: " + login, "userPassword: " + Password}, moreLines...)
	return strings.Join(lines, "\n") + "\n\n"
}

// People returns the LDIF records of count people, named "person 0" and so on. The login name of
// the first is p0, the mail address p0@example.org and the fax number +49 30 5550000.
func People(count int) string {
	var b strings.Builder
	for i := range count {
		b.WriteString(Person(fmt.Sprint("person ", i), fmt.Sprint("p", i), fmt.Sprintf("mail: p%d@example.org", i),
			fmt.Sprintf("facsimileTelephoneNumber: +49 30 555%04d", i), fmt.Sprint("departmentNumber: ", i%2)))
	}
	return b.String()
}

// Group returns the LDIF record of the group cn=NAME,o=court. members are distinguished names.
func Group(name string, members ...string) string {
	return fmt.Sprintf("dn: cn=%s,o=court\nobjectClass: groupOfNames\ncn: %[1]s\nmember: %s\n\n", name, strings.Join(members, "\nmember: "))
}

// Start runs a server with the given LDIF records until the test ends. It needs OpenLDAP; see
// ground.Peer.
func Start(t testing.TB, records ...string) *Server {
	t.Helper()
	ground.Peer(t, slapd)
	s := &Server{t: t, dir: t.TempDir()}
	s.Host = ground.Address(t, s.dir)
	s.Plain, s.Secure, s.Authority = "ldap://"+s.Host+":3890", "ldaps://"+s.Host+":6360", filepath.Join(s.dir, "cert.pem")
	certify(t, s.Host, s.Authority, filepath.Join(s.dir, "key.pem"))
	s.check(os.WriteFile(filepath.Join(s.dir, "slapd.conf"), fmt.Appendf(nil, config, s.dir, root, Password), 0o600))
	add := exec.Command("/usr/sbin/slapadd", "-q", "-f", filepath.Join(s.dir, "slapd.conf"))
	add.Stdin = strings.NewReader("dn: o=court\nobjectClass: organization\no: court\n\ndn: ou=people,o=court\nobjectClass: organizationalUnit\nou: people\n\n" +
		"dn: " + Reader + "\nobjectClass: person\ncn: reader\nsn: reader\nuserPassword: " + Password + "\n\n" + strings.Join(records, ""))
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("slapadd: %v: %s", err, out)
	}
	t.Cleanup(s.Stop)
	s.Resume()
	return s
}

func (s *Server) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// PID returns the process ID of the running server.
func (s *Server) PID() int { return s.cmd.Process.Pid }

// Stop kills the server, if it is running.
func (s *Server) Stop() {
	if s.cmd != nil {
		s.check(s.cmd.Process.Kill())
		_ = s.cmd.Wait() // it was killed
		s.cmd = nil
	}
}

// Resume starts the server after Stop, and waits until it listens.
func (s *Server) Resume() {
	s.t.Helper()
	cmd := exec.Command(slapd, "-d", "0", "-f", filepath.Join(s.dir, "slapd.conf"), "-h", s.Plain+" "+s.Secure)
	s.check(cmd.Start())
	s.cmd = cmd
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		c, err := net.Dial("tcp", strings.TrimPrefix(s.Secure, "ldaps://"))
		if err == nil {
			c.Close()
			return
		}
		if time.Now().After(end) {
			s.t.Fatal(err)
		}
	}
}

func (s *Server) asRoot(change func(*ldap.Conn) error) {
	s.t.Helper()
	conn, err := ldap.DialURL(s.Plain)
	s.check(err)
	defer conn.Close()
	s.check(conn.Bind(root, Password))
	s.check(change(conn))
}

// Add adds an entry from an LDIF record without continuation lines. As in replication, the record
// may set entryUUID and modifyTimestamp.
func (s *Server) Add(record string) {
	s.t.Helper()
	values := map[string][]string{}
	for line := range strings.SplitSeq(strings.TrimSpace(record), "\n") {
		name, value, _ := strings.Cut(line, ": ")
		values[name] = append(values[name], value)
	}
	request := ldap.NewAddRequest(values["dn"][0], []ldap.Control{ldap.NewControlString(relaxRules, false, "")})
	delete(values, "dn")
	for name, all := range values {
		request.Attribute(name, all)
	}
	s.asRoot(func(c *ldap.Conn) error { return c.Add(request) })
}

// Set replaces an attribute of an entry. Without values, it removes the attribute.
func (s *Server) Set(dn, attribute string, values ...string) {
	s.t.Helper()
	request := ldap.NewModifyRequest(dn, nil)
	request.Replace(attribute, values)
	s.asRoot(func(c *ldap.Conn) error { return c.Modify(request) })
}

// Disable locks a person's entry permanently.
func (s *Server) Disable(dn string) {
	s.t.Helper()
	s.Set(dn, "pwdAccountLockedTime", "000001010000Z")
}

// Delete removes an entry.
func (s *Server) Delete(dn string) {
	s.t.Helper()
	s.asRoot(func(c *ldap.Conn) error { return c.Del(ldap.NewDelRequest(dn, nil)) })
}

// certify writes a self-signed certificate for the address ip.
func certify(t testing.TB, ip, certificate, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	like := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: ip},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(24 * time.Hour),
		IPAddresses:           []net.IP{net.ParseIP(ip)},
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	signed, err := x509.CreateCertificate(rand.Reader, like, like, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	for path, block := range map[string]*pem.Block{certificate: {Type: "CERTIFICATE", Bytes: signed}, key: {Type: "PRIVATE KEY", Bytes: secret}} {
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
