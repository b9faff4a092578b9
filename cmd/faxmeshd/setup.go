package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// setup holds the flags that init and join share. They become the new node's settings file.
type setup struct {
	dir             string
	name            string
	site            string
	listen          string
	advertise       string
	clientListen    string
	clientAdvertise string
	webListen       string
	lines           []string

	sites fax.Sites // of the cluster that join enters

	// Flags of init whose values are stored in the cluster:
	url, country, area string

	// scripted is set for a command line that names the node and leaves nothing to ask. Scripts rely
	// on a web server on loopback, and edit a file that lists every key.
	scripted bool
}

func (s *setup) flags(cmd *cobra.Command) {
	dataFlag(cmd, &s.dir)
	f := cmd.Flags()
	f.StringVar(&s.name, "name", "", "name of this server, unique in the cluster (default: the host name)")
	f.StringVar(&s.site, "site", "", "this server's site, such as the town or building; an unknown name adds a site")
	f.StringVar(&s.listen, "listen", ":7487", "listen address for other servers (UDP and TCP)")
	f.StringVar(&s.advertise, "advertise", "", "HOST:PORT at which other servers reach this server (default: discovered at each start)")
	f.StringVar(&s.clientListen, "client-listen", ":7488", "listen address for clients (TCP)")
	f.StringVar(&s.clientAdvertise, "client-advertise", "", "HOST:PORT at which clients reach this server (default: discovered at each start)")
	f.StringVar(&s.webListen, "web-listen", "", "listen address for browsers, such as :7480 or :443")
	f.StringArrayVar(&s.lines, "line", nil, "add a line, as NUMBER@DEVICE; DEVICE is a serial port or exchange:HOST:PORT (repeatable)")
}

// complete fills in the node's name and site, by asking if asking is set.
func (s *setup) complete(a *app, asking bool) error {
	s.scripted = !asking && s.name != "" && s.url+s.country+s.webListen == ""
	if asking {
		return a.askIdentity(s)
	}
	s.name = cmp.Or(s.name, hostName())
	return nil
}

// shared returns the settings that init stores in the cluster.
func (s *setup) shared() settings.Layer {
	all := settings.Layer{}.Flag("WEB", "URL", s.url, "url").Flag("TELEPHONE", "COUNTRY", strings.ToUpper(s.country), "country").Flag("TELEPHONE", "AREA", s.area, "area")
	return slices.DeleteFunc(all, func(s settings.Setting) bool { return s.Value == "" })
}

// file validates the flags and builds the settings file from them.
func (s *setup) file() (*settings.File, *settings.Values, error) {
	if err := requireData(s.dir); err != nil {
		return nil, nil, err
	}
	if err := fax.CheckName("node", s.name); err != nil {
		return nil, nil, terminal.Usagef("%w; set one with --name", err)
	}
	layer := settings.Layer{}.Flag("NODE", "NAME", s.name, "name")
	if s.site != "" {
		if err := naming.CheckSite(s.site); err != nil {
			return nil, nil, &terminal.Error{Status: terminal.Usage, Err: err}
		}
		layer = layer.Flag("NODE", "SITE", s.site, "site")
	}
	for _, e := range []struct{ flag, value, address, port, advertised, advertise string }{
		{"client-listen", s.clientListen, "SERVERTCPADDRESS", "SERVERTCPPORT", "ADVERTISETCP", s.clientAdvertise},
		{"listen", s.listen, "SERVERUDPADDRESS", "SERVERUDPPORT", "ADVERTISEUDP", s.advertise},
	} {
		host, port, err := net.SplitHostPort(e.value)
		if err != nil {
			return nil, nil, terminal.Usagef("--%s %q is not HOST:PORT", e.flag, e.value)
		}
		layer = layer.Flag("NETWORK", e.address, host, e.flag).Flag("NETWORK", e.port, port, e.flag)
		if e.advertise != "" {
			layer = layer.Flag("NETWORK", e.advertised, e.advertise, strings.TrimSuffix(e.flag, "listen")+"advertise")
		}
	}
	for i, line := range s.lines {
		number, device, found := strings.Cut(line, "@")
		if !found || number == "" || device == "" {
			return nil, nil, terminal.Usagef("--line %q is not NUMBER@DEVICE", line)
		}
		section := "LINE" + strconv.Itoa(i+1)
		layer = layer.Flag(section, "DEVICE", device, "line").Flag(section, "NUMBER", number, "line")
		if kind := kinds.ByPrefix(device); kind != "" {
			layer = layer.Flag(section, "TYPE", kind, "line")
		}
	}
	values, err := s.resolve(layer)
	if err != nil {
		return nil, nil, err
	}
	if s.scripted {
		f, err := schema.Template(layer)
		return f, values, err
	}
	host, port, err := net.SplitHostPort(cmp.Or(s.webListen, defaultWebListen(values)))
	if err != nil {
		return nil, nil, terminal.Usagef("--web-listen %q is not HOST:PORT", s.webListen)
	}
	layer = layer.Flag("WEB", "ADDRESS", cmp.Or(host, "0.0.0.0"), "web-listen").Flag("WEB", "PORT", port, "web-listen")
	if port == "443" && !answers(net.JoinHostPort(host, "80")) {
		layer = layer.Flag("WEB", "REDIRECTPORT", "80", "web-listen")
	}
	if values, err = s.resolve(layer); err != nil {
		return nil, nil, err
	}
	f, err := shortFile(layer)
	return f, values, err
}

// resolve validates the settings of the new node's file together with the shared ones.
func (s *setup) resolve(file settings.Layer) (*settings.Values, error) {
	values, _, err := schema.Resolve(s.shared(), file)
	if err == nil {
		err = numbering.Place{Country: strings.ToUpper(s.country), Area: s.area}.Check()
	}
	if err != nil {
		return nil, &terminal.Error{Status: terminal.Usage, Err: err}
	}
	return values, nil
}

// shortFile returns a settings file that holds only the given values.
func shortFile(values settings.Layer) (*settings.File, error) {
	f, err := settings.Parse(settings.ServerFile, []byte(`; Settings of this machine: addresses, devices and folders. The others are stored in the cluster;
; change them in the browser, under Administration. A key in this file overrides the cluster's value.
; "faxmeshd config show" lists all keys, and docs/reference/settings.md describes them.
`))
	for _, s := range values {
		if err == nil && s.Value != "" {
			err = f.Set(s.Section, s.Key, s.Value)
		}
	}
	return f, err
}

// checkUnused returns an error if the directory already belongs to a node.
func (s *setup) checkUnused() error {
	switch _, err := os.Stat(serverPath(s.dir)); {
	case err == nil:
		return fmt.Errorf("%s already contains a node: start it with %s, or choose another directory", s.dir, startCommand(s.dir))
	case !errors.Is(err, fs.ErrNotExist):
		return cmp.Or(checkOwnership(s.dir), fmt.Errorf("cannot read the data directory: %w", err))
	}
	return nil
}

// write stores the settings files. NCFXSERVER.DAT comes last, because its presence marks
// the directory as a node's.
func (s *setup) write(f *settings.File) error {
	shipped := filepath.Join(s.dir, settings.ShippedFile)
	if _, err := os.Stat(shipped); errors.Is(err, fs.ErrNotExist) {
		if err := settings.WriteDurably(shipped, []byte(settings.ShippedText), 0o644); err != nil {
			return err
		}
	}
	return f.WriteFile(serverPath(s.dir), 0o600)
}

// dialAddress returns the advertised address, or else the listen address.
func dialAddress(l settings.Listen) string {
	if l.Advertise != "" {
		return l.Advertise
	}
	return l.Bind
}
