package settings

import (
	"errors"
	"net"
	"net/netip"
	"net/url"
	"strings"
)

func (v *Values) web() Web {
	text := func(key string) string { return v.Text("WEB", key) }
	w := Web{Advertise: text("ADVERTISE"), Certificate: text("CERTIFICATE"), Key: text("KEY"), ACME: strings.ToLower(text("ACME")), Authority: text("ACMEDIRECTORY")}
	if v.Int("WEB", "PORT") != 0 {
		w.Listen = net.JoinHostPort(text("ADDRESS"), text("PORT"))
	}
	public, _ := parsePublicURL(text("URL")) // validated by checkWeb
	w.URL = public.String()
	switch w.ACME {
	case "0":
		w.ACME = ""
	case "1":
		w.ACME = public.Hostname()
	}
	return w
}

// parsePublicURL returns the origin that text names, spelled as browsers send it. The scheme may
// be omitted. Empty text gives the zero URL.
func parsePublicURL(text string) (url.URL, error) {
	if text == "" {
		return url.URL{}, nil
	}
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(strings.ToLower(text))
	switch {
	case err != nil || u.Scheme != "https" || u.User != nil || u.Hostname() == "" || checkAddress(u.Hostname()) != nil,
		u.Port() != "" && checkHostPort(u.Host) != nil, net.ParseIP(u.Hostname()).IsUnspecified():
		return url.URL{}, errors.New("must be an https:// address such as https://fax.example.com")
	case strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "":
		return url.URL{}, errors.New("cannot have a path; give the web client a host name or port of its own")
	}
	return url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(strings.TrimSuffix(u.Host, ":"), ":443")}, nil
}

func (v *Values) checkWeb() (faults []error) {
	w := v.web()
	if _, err := parsePublicURL(v.Text("WEB", "URL")); err != nil {
		faults = append(faults, v.fault("WEB", "URL", "%v", err))
	}
	if (w.Certificate == "") != (w.Key == "") {
		faults = append(faults, v.fault("WEB", "CERTIFICATE", "and KEY must be set together"))
	}
	switch _, notIP := netip.ParseAddr(w.ACME); {
	case v.Text("WEB", "ACME") == "1" && (notIP == nil || !strings.Contains(w.ACME, ".")):
		faults = append(faults, v.fault("WEB", "ACME", "needs a URL with a full host name, such as https://fax.example.com"))
	case w.ACME != "" && (w.Certificate != "" || strings.ContainsAny(w.ACME, ":/*") || !strings.Contains(w.ACME, ".")):
		faults = append(faults, v.fault("WEB", "ACME", "must be a host name such as fax1.example, and cannot be combined with CERTIFICATE"))
	}
	if _, err := parseNetworks(v.Text("WEB", "TRUSTEDPROXIES")); err != nil {
		faults = append(faults, v.fault("WEB", "TRUSTEDPROXIES", "is invalid: %v", err))
	}
	return faults
}
