package directory

import (
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// names holds all values of the attributes that identify a person.
type names struct {
	logins, principals, mails, uids []string
	downLevel                       string   // DOMAIN\NAME in Active Directory
	primaryGroups                   []string // keys from groupNumbers
}

// Find returns the people who have the login name, apart from case.
func (c *Conn) Find(login string) ([]Person, error) {
	return c.findExactly(c.source.loginAttributes(), login, func(n *names) []string { return n.logins })
}

// FindPrincipal returns the people who have name as their login name or user principal name.
func (c *Conn) FindPrincipal(name string) ([]Person, error) {
	return c.findExactly(append(c.source.loginAttributes(), "userPrincipalName"), name, func(n *names) []string { return slices.Concat(n.logins, n.principals) })
}

// FindMail returns the people who have the mail address.
func (c *Conn) FindMail(address string) ([]Person, error) {
	return c.findExactly([]string{"mail"}, address, func(n *names) []string { return n.mails })
}

// findExactly returns the people who have value in one of the attributes. values selects those
// attributes from a person's names.
func (c *Conn) findExactly(attributes []string, value string, values func(*names) []string) ([]Person, error) {
	filter := ""
	for _, attribute := range attributes {
		filter += "(" + attribute + "=" + ldap.EscapeFilter(value) + ")"
	}
	found, err := c.people("(|" + filter + ")")
	// Servers also match other spellings, such as those with more spaces.
	return slices.DeleteFunc(found, func(p Person) bool { return !fax.Names(values(p.names), value) }), err
}

// FindInDomain returns the people whose login name is NAME and whose entry is in DOMAIN, given
// NAME@DOMAIN or DOMAIN\NAME.
func (c *Conn) FindInDomain(name string) ([]Person, error) {
	found, err := c.Find(fax.ShortLogin(name))
	return slices.DeleteFunc(found, func(p Person) bool { return !inDomainOf(name, p.DN, p.names.downLevel) }), err
}

// inDomainOf reports whether the domain in a qualified name is that of an entry. If the server does
// not reveal the entry's principalName, DOMAIN\NAME, the first label of the DNS name stands in for the
// NetBIOS name, or else the directory's root, such as o=court.
func inDomainOf(name, entryDN, principalName string) bool {
	var labels []string
	var root string
	if dn, err := ldap.ParseDN(entryDN); err == nil {
		for _, rdn := range dn.RDNs {
			if root = rdn.Attributes[0].Value; strings.EqualFold(rdn.Attributes[0].Type, "dc") {
				labels = append(labels, root)
			}
		}
	}
	domain, _, downLevel := strings.Cut(name, `\`)
	if !downLevel {
		_, domain, _ = strings.Cut(name, "@")
	}
	netBIOS, _, known := strings.Cut(principalName, `\`)
	switch {
	case domain != "" && strings.EqualFold(domain, strings.Join(labels, ".")):
		return true
	case downLevel && known:
		return strings.EqualFold(domain, netBIOS)
	}
	return downLevel && strings.EqualFold(domain, append(labels, root)[0])
}

// FindAddress returns the people whose login name, user principal name or mail address is
// name@DOMAIN, in any domain.
//
// Deprecated: The result may be a namesake in another domain. Use FindPrincipal or FindMail.
func (c *Conn) FindAddress(name string) ([]Person, error) {
	filter := ""
	for _, attribute := range append(c.source.loginAttributes(), "userPrincipalName", "mail") {
		filter += "(" + attribute + "=" + ldap.EscapeFilter(name) + "@*)"
	}
	found, err := c.people("(|" + filter + ")")
	hasName := func(address string) bool { return fax.Fold(fax.ShortLogin(address)) == fax.Fold(name) }
	return slices.DeleteFunc(found, func(p Person) bool {
		return !slices.ContainsFunc(slices.Concat(p.names.logins, p.names.principals, p.names.mails), hasName)
	}), err
}
