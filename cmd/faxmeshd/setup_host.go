package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/web"
)

// lookupTimeout limits the lookup of the public name.
const lookupTimeout = 3 * time.Second

// defaultWebListen returns the listen address of a new node's web server: the host of the client
// port, with the port of the public URL.
func defaultWebListen(v *settings.Values) string {
	port := v.Text("WEB", "PORT")
	if public, err := url.Parse(v.Server().Web.URL); err == nil && public.Host != "" {
		port = cmp.Or(public.Port(), "443")
	}
	return net.JoinHostPort(v.Text("NETWORK", "SERVERTCPADDRESS"), port)
}

// answers reports whether a program on this machine listens at addr. Opening the port would not
// tell, because that may need the service's privilege.
func answers(addr string) bool {
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// checkHost returns an error if the new node could not open its ports.
func (s *setup) checkHost(values *settings.Values) error {
	listen := values.Server().Web.Listen
	if err := checkPorts(values); err != nil || s.scripted || listen == "" {
		return err
	}
	err := checkTCP(listen)
	if fault.PortForbidden(err) && isService(s.dir) { // the unit may open port 443
		return nil
	}
	return fault.PortError(err, "--web-listen", "--web-listen")
}

// printNextSteps prints how to start the new node and to reach its web client. clientAddr is the
// address that the node advertises to clients.
func (a *app) printNextSteps(ctx context.Context, s *setup, w settings.Web, clientAddr string) {
	if hints := missingPrograms(); len(hints) > 0 {
		a.printLine("\noptional programs that this machine lacks:")
		for _, hint := range hints {
			a.printLine("  %s", hint)
		}
	}
	a.printLine("\nstart the node:\n  %s", startCommand(s.dir))
	host, port, err := net.SplitHostPort(w.Listen)
	if err != nil {
		return // the web server is off
	}
	if net.ParseIP(host).IsUnspecified() {
		host, _, _ = net.SplitHostPort(clientAddr)
	}
	own := net.JoinHostPort(host, port)
	address, note := "https://"+strings.TrimSuffix(own, ":443"), "it warns of a self-signed certificate at first"
	switch {
	case w.URL != "" && resolvesBeyondLoopback(ctx, w.URL):
		address = w.URL
	case web.Loopback(w.Listen):
		address, note = "http://"+own, "on this machine only; for others, set [WEB] ADDRESS=0.0.0.0"
	case web.Loopback(own):
		note = "this machine has no network address yet"
	case w.URL != "":
		note += fmt.Sprintf("; %s works once DNS points it to %s", w.URL, host)
	}
	a.printLine("\nthen open in a browser (%s):\n  %s", note, address)
	a.Result("url", address)
}

// resolvesBeyondLoopback reports whether the host of a valid URL has an address that other machines
// can use. Debian's /etc/hosts gives the machine's own name the address 127.0.1.1.
func resolvesBeyondLoopback(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	u, _ := url.Parse(address)
	addrs, err := net.DefaultResolver.LookupNetIP(ctx, "ip", u.Hostname())
	return err == nil && !slices.ContainsFunc(addrs, netip.Addr.IsLoopback)
}

// optionalPrograms lists the programs that most installations want, with their Debian packages.
var optionalPrograms = []struct {
	names        []string
	purpose, pkg string
}{
	{[]string{"tesseract"}, "search the text of faxes", "tesseract-ocr"},
	{[]string{"soffice", "libreoffice"}, "fax office documents", "libreoffice-nogui fonts-crosextra-carlito fonts-crosextra-caladea fonts-liberation"},
	{[]string{"gs"}, "fax PostScript", "ghostscript"},
}

// missingPrograms returns a hint for each optional program that is not installed.
func missingPrograms() (hints []string) {
	for _, p := range optionalPrograms {
		if !slices.ContainsFunc(p.names, func(name string) bool { _, err := exec.LookPath(name); return err == nil }) {
			hints = append(hints, fmt.Sprintf("to %s, install %s", p.purpose, p.pkg))
		}
	}
	return hints
}
