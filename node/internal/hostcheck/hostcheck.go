// Package hostcheck compares a node's settings with its machine. The command config check
// and the running node share these checks, and the node turns the findings into alarms.
//
// The results depend on the user and sandbox of the calling process. A check may block on DNS or
// on a network share.
package hostcheck

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// A Finding is a setting that has no effect or cannot work.
type Finding struct {
	Setting string // such as "[WEB] ADDRESS"
	Text    string // names the setting, the cause and the remedy
}

func finding(setting, format string, args ...any) []Finding {
	return []Finding{{setting, setting + " " + fmt.Sprintf(format, args...)}}
}

// Lookup resolves a host name or IP address, as net.Resolver.LookupNetIP does.
type Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)

// Web checks that the web server's settings take effect. w must hold the paths of the certificate
// files. proxied reports whether a reverse proxy is configured.
func Web(ctx context.Context, w settings.Web, proxied bool, lookup Lookup) []Finding {
	host, port, err := net.SplitHostPort(w.Listen)
	if err != nil {
		return nil // the web server is off
	}
	addrs, _ := lookup(ctx, "ip", host)                                                       // the listener reports an unknown name
	loopback := len(addrs) > 0 && addrs[max(slices.IndexFunc(addrs, isIPv4), 0)].IsLoopback() // net.Listen prefers IPv4
	const remedy = "set [WEB] ADDRESS=0.0.0.0 and restart the node"
	switch {
	case loopback && !proxied && net.ParseIP(host) == nil && !strings.EqualFold(host, "localhost"):
		return finding("[WEB] ADDRESS", "%s is the loopback address %s here (see /etc/hosts), so no other machine reaches the web client; put the name in [WEB] URL, %s", host, addrs[0].Unmap(), remedy)
	case loopback && w.ACME != "":
		return finding("[WEB] ACME", "has no effect, because a loopback address is served without HTTPS; %s", remedy)
	case loopback && w.Certificate != "":
		return finding("[WEB] CERTIFICATE", "has no effect, because a loopback address is served without HTTPS; %s", remedy)
	case w.URL == "" || proxied || w.Advertise != "":
		return nil
	case loopback:
		return finding("[WEB] URL", "cannot lead to this node, which listens on loopback; name your proxy in [WEB] TRUSTEDPROXIES, or %s", remedy)
	}
	public, _ := url.Parse(w.URL) // validated with the settings
	if pair, err := tls.LoadX509KeyPair(w.Certificate, w.Key); err == nil && pair.Leaf.VerifyHostname(public.Hostname()) != nil && pair.Leaf.VerifyHostname(host) != nil {
		return finding("[WEB] CERTIFICATE", "is not valid for %s, so browsers warn; replace it, or put this node's own name in [WEB] ADVERTISE", w.URL)
	}
	if wanted := cmp.Or(public.Port(), "443"); wanted != port {
		if addrs, _ := lookup(ctx, "ip", public.Hostname()); slices.ContainsFunc(addrs, isLocal) {
			return finding("[WEB] URL", "names port %s of this machine, but the node listens on %s; add :%[2]s to it, change [WEB] PORT, or name your proxy in [WEB] TRUSTEDPROXIES", wanted, port)
		}
	}
	return nil
}

func isLocal(a netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // without them, nothing is reported
	return a.IsLoopback() || slices.ContainsFunc(own, func(o net.Addr) bool { return strings.HasPrefix(o.String(), a.Unmap().String()+"/") })
}

func isIPv4(a netip.Addr) bool { return a.Unmap().Is4() }

// Folder checks that a setting names a writable folder. It creates no file, which a program that
// watches the folder might take for a fax.
func Folder(setting, path string) []Finding {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return finding(setting, "%s does not exist; create or mount it", path)
	case errors.Is(err, fs.ErrPermission):
		const remedy = "give the node's user access, for example through that folder's group, and restart the node"
		return finding(setting, "%s is not writable for the node: it cannot enter %s; %s", path, closedParent(path), remedy)
	case err == nil && !info.IsDir():
		return finding(setting, "%s is not a folder", path)
	case err == nil:
		err = writable(path)
	}
	if err != nil {
		return finding(setting, "%s is not writable for the node: %v; check its owner, and ReadWritePaths of the systemd unit", path, err)
	}
	return nil
}

// closedParent returns the folder that denies access to path: the deepest one that is still visible.
// That may be a symbolic link whose target is out of reach.
func closedParent(path string) string {
	_, err := os.Lstat(path)
	if err == nil || filepath.Dir(path) == path {
		return path
	}
	return closedParent(filepath.Dir(path))
}

// File checks that a setting names a readable file.
func File(setting, path string) []Finding {
	f, err := os.Open(path)
	if err != nil {
		return finding(setting, "cannot be read: %v", err)
	}
	f.Close() // read-only
	return nil
}

// Program checks that a program that a setting names can be run.
func Program(setting, name string) []Finding {
	if _, err := exec.LookPath(name); err != nil && name != "" && name != "off" {
		return finding(setting, "%s cannot be run: %v", name, errors.Unwrap(err))
	}
	return nil
}

var officePrograms = []string{"soffice", "libreoffice"}
