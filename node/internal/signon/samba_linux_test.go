package signon

import (
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	domainBase    = "DC=hospital,DC=example"
	staffUnit     = "OU=Staff," + domainBase
	readerDN      = "CN=reader,CN=Users," + domainBase
	compatibleDN  = "CN=Pre-Windows 2000 Compatible Access,CN=Builtin," + domainBase
	smbConf       = "etc/smb.conf"
	adminPassword = "Quiet-otter-4711"
)

// controller is a Samba domain controller that serves only LDAP, on a loopback address. Its fixed
// ports need root.
type controller struct {
	t         *testing.T
	dir, host string
	server    *exec.Cmd
}

func staffDN(login string) string { return "CN=" + login + "," + staffUnit }
func groupDN(name string) string  { return "CN=" + name + ",CN=Users," + domainBase }

// unicodePwd returns the LDIF line that sets an ASCII password.
func unicodePwd(password string) string {
	wide := strings.Join(strings.Split(`"`+password+`"`, ""), "\x00") + "\x00"
	return "unicodePwd:: " + base64.StdEncoding.EncodeToString([]byte(wide))
}

func userRecord(dn, login string) string {
	return fmt.Sprintf("dn: %s\nobjectClass: user\nsAMAccountName: %s\nuserPrincipalName: %[2]s@hospital.example\nuserAccountControl: 512\n%s\n\n",
		dn, login, unicodePwd(directorytest.Password))
}

// newDomain creates a domain with the search account, the given people, and a lockout after three
// wrong passwords. Its controller is not running yet.
func newDomain(t *testing.T, logins ...string) *controller {
	ground.Peer(t, "/usr/sbin/samba", "samba-tool", "ldbmodify", "ldapmodify", "openssl", "unshare")
	c := &controller{t: t, dir: t.TempDir()}
	c.run("", "install", "-D", "-m", "644", "/dev/null", smbConf)
	// Without a network, provisioning looks up no names.
	c.run("", "unshare", "--net", "samba-tool", "domain", "provision", "--configfile="+smbConf, "--targetdir="+c.dir,
		"--realm=HOSPITAL.EXAMPLE", "--domain=HOSPITAL", "--dns-backend=NONE", "--adminpass="+adminPassword, "--host-name=dc1", "--host-ip=192.0.2.1",
		"--option=vfs objects=dfs_samba4 acl_xattr xattr_tdb", "--option=xattr_tdb:file="+filepath.Join(c.dir, "xattr.tdb"))
	records := changeRecord(domainBase, "replace", "pwdProperties: 0") + changeRecord(domainBase, "replace", "lockoutThreshold: 3") +
		"dn: " + staffUnit + "\nobjectClass: organizationalUnit\n\n" + userRecord(readerDN, "reader")
	for _, login := range logins {
		records += userRecord(staffDN(login), login)
	}
	c.editFiles(records)
	return c
}

// clone returns a second controller with a copy of the stopped c's data. The two do not replicate.
func (c *controller) clone(t *testing.T) *controller {
	other := &controller{t: t, dir: t.TempDir()}
	other.run("", "cp", "-a", c.dir+"/.", ".")
	other.run("", "sed", "-i", "s|"+c.dir+"|"+other.dir+"|", smbConf)
	return other
}

func (c *controller) run(input string, command ...string) string {
	c.t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Stdin, cmd.Env = c.dir, strings.NewReader(input), append(os.Environ(), "LDAPTLS_CACERT=cert.pem")
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v: %s", command, err, out)
	}
	return string(out)
}

// start runs the controller with a new certificate.
func (c *controller) start() {
	c.t.Helper()
	c.host = ground.Address(c.t, c.dir)
	c.run("", "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem", "-out", "cert.pem",
		"-days", "365", "-subj", "/CN=dc", "-addext", "subjectAltName=IP:"+c.host)
	c.server = exec.Command("/usr/sbin/samba", "--interactive", "--model=single", "--configfile="+filepath.Join(c.dir, smbConf))
	for _, option := range []string{"server services=ldap", "interfaces=" + c.host + "/8", "bind interfaces only=yes", "tls cafile=",
		"tls keyfile=DIR/key.pem", "tls certfile=DIR/cert.pem", "pid directory=DIR", "ncalrpc dir=DIR/ncalrpc", "log file=DIR/log"} {
		c.server.Args = append(c.server.Args, "--option="+strings.Replace(option, "DIR", c.dir, 1))
	}
	c.server.Stdout, c.server.Stderr = c.t.Output(), c.t.Output()
	c.server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := c.server.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(c.stop)
	for end := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		conn, err := net.Dial("tcp", c.host+":389")
		if err == nil {
			conn.Close()
			return
		}
		if time.Now().After(end) {
			c.t.Fatal(err)
		}
	}
}

func (c *controller) stop() {
	if c.server != nil {
		_ = c.server.Process.Kill() // it may have exited
		_ = c.server.Wait()
		c.server = nil
	}
}

// source returns the search for the staff. scheme is ldap or ldaps.
func (c *controller) source(scheme string) *directory.Source {
	c.t.Helper()
	source, err := directory.Parse(scheme + "://" + c.host + "/" + staffUnit)
	if err == nil {
		c.run("", "openssl", "x509", "-in", "cert.pem", "-outform", "DER", "-out", "ca.cer")
		err = source.Trust(filepath.Join(c.dir, "ca.cer"))
	}
	if err != nil {
		c.t.Fatal(err)
	}
	source.Account, source.Password = "reader@hospital.example", directorytest.Password
	return &source
}

// changeRecord returns the LDIF that applies an operation to one line "ATTRIBUTE: VALUE", or to a whole attribute.
func changeRecord(dn, operation, line string) string {
	attribute, _, hasValue := strings.Cut(line, ":")
	record := fmt.Sprintf("dn: %s\nchangetype: modify\n%s: %s\n", dn, operation, attribute)
	if hasValue {
		record += line + "\n"
	}
	return record + "\n"
}

// edit applies LDIF as the domain's administrator.
func (c *controller) edit(records string) {
	c.t.Helper()
	c.run(records, "ldapmodify", "-a", "-x", "-H", "ldaps://"+c.host, "-D", "Administrator@hospital.example", "-w", adminPassword)
}

func (c *controller) change(dn, operation, line string) {
	c.t.Helper()
	c.edit(changeRecord(dn, operation, line))
}

// editFiles applies LDIF to the controller's database.
func (c *controller) editFiles(records string, options ...string) {
	c.t.Helper()
	c.run(records, append([]string{"ldbmodify", "-H", "private/sam.ldb", "--configfile=" + smbConf}, options...)...)
}

// agePassword backdates a password, which no administrator can do.
func (c *controller) agePassword(dn string, days int64) {
	const bypassPasswordHash, secondsFrom1601 = "1.3.6.1.4.1.7165.4.3.12", 11_644_473_600
	set := fmt.Sprint("pwdLastSet: ", (time.Now().Unix()+secondsFrom1601-days*24*3600)*1e7)
	c.editFiles(changeRecord(dn, "replace", set), "--controls=local_oid:"+bypassPasswordHash+":0")
}

// permit adds an access control entry for the search account. ace is in SDDL, without the trustee.
func (c *controller) permit(dn, ace string) {
	c.t.Helper()
	_, sid, _ := strings.Cut(c.run("", "ldbsearch", "-H", "private/sam.ldb", "--configfile="+smbConf, "-s", "base", "-b", readerDN, "objectSid"), "objectSid: ")
	c.run("", "samba-tool", "dsacl", "set", "-H", "private/sam.ldb", "--configfile="+smbConf, "--objectdn="+dn, "--sddl=("+ace+";"+strings.Fields(sid)[0]+")")
}
