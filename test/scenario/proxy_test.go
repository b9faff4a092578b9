//go:build linux

package scenario

import (
	"bytes"
	"image"
	"image/png"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestReverseProxies runs the manual's configurations, with a proxy that reaches the node over the
// network. A browser signs in, uploads a large scan and sees a new fax appear.
func TestReverseProxies(t *testing.T) {
	t.Parallel()
	ground.Peer(t, "nginx", "caddy", "openssl", "unshare", "ip")
	if !inPrivateNetwork(t) {
		return
	}
	const page, proxyIP, nodeIP = "setup/https.md", "192.0.2.10", "192.0.2.11"
	sh(t, `ip address add `+proxyIP+` dev lo; ip address add `+nodeIP+` dev lo
		ip route replace table local local `+nodeIP+` dev lo src `+proxyIP+`
		ip route replace table local local `+proxyIP+` dev lo src `+lanIP+`
		printf '127.0.0.1 localhost\n`+proxyIP+` fax.example.com\n' >/run/hosts; mount --bind /run/hosts /etc/hosts
		mount -t tmpfs none /var/lib/nginx; mount -t tmpfs none /etc/ssl/private; cd /etc/ssl/private
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=fax -addext subjectAltName=DNS:fax.example.com -keyout fax.key -out fax.pem`)
	l := &lab{dir: t.TempDir(), ip: nodeIP, env: []string{"NCFX_WEB_ADDRESS=" + nodeIP, "NCFX_WEB_PORT=7480"}}
	north := l.initCluster(t, "north")
	l.mustRun(t, "faxmesh", "login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	for command := range strings.Lines(codeBlocks(t, page, "sh")[0]) {
		l.mustRun(t, "faxmeshd", append(strings.Fields(strings.TrimPrefix(command, "sudo faxmeshd")), "--data", "north")...)
	}
	waitUntil(t, "the node has the public URL", readyTimeout, func() bool {
		return strings.Contains(l.mustRun(t, "faxmeshd", "status", "--data", "north"), "web client: https://fax.example.com\n")
	})
	l.file(t, "nginx.conf", []byte("daemon off; master_process off; events {}\nhttp { access_log off;\n"+codeBlocks(t, page, "nginx")[0]+"}"))
	l.file(t, "Caddyfile", []byte(codeBlocks(t, page, "caddyfile")[0]))
	var scan bytes.Buffer // above nginx's default limit of 1 MiB
	if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&scan, image.NewGray(image.Rect(0, 0, 1200, 1700))); err != nil {
		t.Fatal(err)
	}
	l.file(t, "letter.txt", []byte("Dear colleagues"))

	for number, proxy := range map[string][]string{"5550101": {"nginx", "-e", "stderr", "-c", l.path("nginx.conf")}, "5550102": {"caddy", "run"}} {
		t.Run(proxy[0], func(t *testing.T) {
			startCommand(t, l.dir, []string{"XDG_DATA_HOME=" + l.dir, "XDG_CONFIG_HOME=" + l.dir}, exec.Command(proxy[0], proxy[1:]...))
			waitUntil(t, "the proxy listens", readyTimeout, func() bool {
				c, err := net.Dial("tcp", proxyIP+":443")
				return err == nil && c.Close() == nil
			})
			b := startChromium(t, chromedp.IgnoreCertErrors)("https://fax.example.com", 1280, 800)
			b.signIn("admin", adminPassword)
			b.open("/admin/activity")
			b.awaitText(lanIP) // the browser's address, not the proxy's
			b.open("/new")
			b.do("upload a scan", chromedp.SetUploadFiles(chromedp.ID("file"), []string{l.file(t, "scan.png", scan.Bytes())}), chromedp.WaitVisible(chromedp.CSS("#preview img")))
			b.open("/pending")
			l.mustRun(t, "faxmesh", "send", number, "letter.txt")
			b.awaitText(number) // by an event, which a buffering proxy would hold back
		})
	}
}
