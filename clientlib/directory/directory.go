// Package directory reads address book entries, people and groups from an LDAP server, such as
// Active Directory, and verifies passwords there.
//
// A search returns either all matching entries or an error. It uses paging, works around a
// server's size limit, and follows referrals to the hosts in Source.Referrals, always over TLS.
package directory

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/ldif"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// faxFilter matches entries that have a fax number.
const faxFilter = "(|(facsimileTelephoneNumber=*)(otherFacsimileTelephoneNumber=*)(fax=*))"

// Source describes an LDAP search and its credentials.
type Source struct {
	endpoint
	base   string
	scope  int
	filter string // from the URL; may be empty

	Account  string // distinguished name or name@domain; empty means anonymous
	Password string
	Roots    *x509.CertPool // trusted CAs; nil means the system's
	Guard    *Guard         // shared by the Sources of one Account; may be nil

	// Referrals is a comma-separated list of the servers, as HOST or HOST:PORT, to which referrals
	// are followed. They receive the passwords of Account and of the people they hold.
	Referrals string
	// GroupBase is the distinguished name under which groups are searched. Empty means the root
	// of the URL's base.
	GroupBase string
	// Group limits Read to the direct and indirect members of the group with this name.
	Group string
	// LoginAttribute holds login names. Empty means sAMAccountName, or else uid.
	LoginAttribute string
}

// endpoint is the address of an LDAP server.
type endpoint struct {
	server string // scheme://host, for messages
	host   string
	addr   string // host:port
	secure bool   // ldaps
}

// parseURL returns the parts of an LDAP URL, or false if address is not one.
func parseURL(address string) (e endpoint, base string, options []string, ok bool) {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil || u.Host == "" || u.Scheme != "ldap" && u.Scheme != "ldaps" {
		return e, "", nil, false
	}
	port := cmp.Or(u.Port(), map[string]string{"ldap": "389", "ldaps": "636"}[u.Scheme])
	e = endpoint{server: u.Scheme + "://" + u.Host, host: u.Hostname(), addr: net.JoinHostPort(u.Hostname(), port), secure: u.Scheme == "ldaps"}
	return e, strings.TrimPrefix(u.Path, "/"), strings.Split(u.RawQuery, "?"), true
}

// Parse parses an LDAP URL (RFC 4516): ldaps://HOST:PORT/BASE?ATTRIBUTES?SCOPE?FILTER.
// ATTRIBUTES is ignored, and FILTER narrows every search for address book entries or people.
func Parse(address string) (s Source, err error) {
	e, base, parts, ok := parseURL(address)
	if len(SplitURLs(address)) > 1 || strings.ContainsAny(e.host, ",;") {
		return s, fax.Errorf(fax.Invalid, "the LDAP URL %.200q names several servers; only [DIRECTORY] SIGNON takes several, as complete URLs separated by spaces", address)
	}
	if !ok {
		return s, fax.Errorf(fax.Invalid, "%.200q is not an LDAP URL; use a form such as ldaps://dc1.example/ou=People,dc=example,dc=org", address)
	}
	s = Source{endpoint: e, base: base, scope: ldap.ScopeWholeSubtree}
	if s.base == "" {
		return s, fax.Errorf(fax.Invalid, "the LDAP URL %.200q has no base DN; use a form such as ldaps://dc1.example/ou=People,dc=example,dc=org", address)
	}
	if len(parts) > 1 {
		switch strings.ToLower(parts[1]) {
		case "", "sub":
		case "one":
			s.scope = ldap.ScopeSingleLevel
		case "base":
			s.scope = ldap.ScopeBaseObject
		default:
			return s, fax.Errorf(fax.Invalid, "the LDAP scope must be sub, one or base, not %.20q", parts[1])
		}
	}
	if len(parts) > 2 && parts[2] != "" {
		filter, err := url.PathUnescape(parts[2])
		if err == nil {
			_, err = ldap.CompileFilter(filter)
		}
		if err != nil {
			return s, fax.Errorf(fax.Invalid, "invalid LDAP filter %.200q: %v", parts[2], err)
		}
		s.filter = filter
	}
	return s, nil
}

var nextURL = regexp.MustCompile(`(?i)[\s,;]+(ldaps?://)`)

// SplitURLs splits a list of LDAP URLs that are separated by spaces, commas or semicolons. A URL may
// itself contain these characters.
func SplitURLs(list string) []string {
	return strings.Split(nextURL.ReplaceAllString(strings.TrimSpace(list), "\n$1"), "\n")
}

// URL returns the scheme, host and port of the source's LDAP URL.
func (s *Source) URL() string { return s.server }

// SameSearch reports whether s and other differ at most in their servers.
func (s *Source) SameSearch(other *Source) bool {
	return normalDN(s.base) == normalDN(other.base) && s.scope == other.scope && s.filter == other.filter
}

// CheckURL returns an error if an LDAP URL has parts that Parse ignores, such as a filter in the
// place of the attributes. The error does not quote the URL, which may contain a password.
func CheckURL(address string) error {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil {
		return fax.Errorf(fax.Invalid, "the LDAP URL is malformed; use a form such as ldaps://dc1.example/ou=People,dc=example,dc=org")
	}
	if u.User != nil {
		return fax.Errorf(fax.Invalid, "the LDAP URL must not contain a user name or password; use the settings ACCOUNT and PASSWORD")
	}
	if parts := strings.Split(u.RawQuery, "?"); strings.ContainsAny(parts[0], "(=") || len(parts) > 3 {
		return fax.Errorf(fax.Invalid, "the filter of an LDAP URL must follow exactly three question marks, as in dc=example,dc=org???(l=Berlin)")
	}
	return nil
}

// Trust sets s.Roots to the system's CAs plus the certificates in a PEM or DER file.
func (s *Source) Trust(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if s.Roots, err = x509.SystemCertPool(); err != nil {
		s.Roots = x509.NewCertPool()
	}
	if s.Roots.AppendCertsFromPEM(settings.DERToPEM(data)) {
		return nil
	}
	if block, _ := pem.Decode(data); block != nil && block.Type == "CERTIFICATE" {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return fax.Errorf(fax.Invalid, "the certificate in %s cannot be used (%v); issue a new one", file, err)
		}
	}
	return fax.Errorf(fax.Invalid, "%s contains no PEM certificate", file)
}

// query returns an LDAP query for the entries that match both s.filter and the given filter.
func (s *Source) query(filter string, attributes []string) query {
	return query{at: s.endpoint, base: s.base, scope: s.scope, filter: "(&" + s.filter + filter + ")", attributes: attributes}
}

// Read returns the LDAP entries that match s and have a fax number. Passwords and personal data
// never cross the network unencrypted: ldap:// uses StartTLS, except on loopback.
func (s *Source) Read(ctx context.Context) (f intake.File, err error) {
	c, err := s.connect(ctx, nil, true)
	if err != nil {
		return f, err
	}
	defer c.Close()
	entries, err := c.search(s.query(faxFilter, append(ldif.Attributes(), "uid")))
	if err != nil {
		return f, err
	}
	if s.Group != "" {
		m, err := c.Membership([]string{s.Group})
		if err != nil {
			return f, err
		}
		entries = slices.DeleteFunc(entries, func(e entry) bool { return len(m.Of(Person{DN: e.DN, names: &names{uids: e.values("uid")}})) == 0 })
	}
	var all []ldif.Record
	for _, e := range entries {
		all = append(all, recordOf(e.Entry))
	}
	if f = ldif.Entries(all); len(f.Items) == 0 {
		return f, fax.Errorf(fax.NotFound, "LDAP server %s returned no entries with a fax number under %q: check the base DN, the filter, the group and the account's permissions", s.server, s.base)
	}
	return f, nil
}

func recordOf(e *ldap.Entry) ldif.Record {
	r := ldif.Record{DN: e.DN}
	for _, a := range e.Attributes {
		for _, value := range a.Values {
			r.Attributes = append(r.Attributes, ldif.Attribute{Name: a.Name, Value: value})
		}
	}
	return r
}
