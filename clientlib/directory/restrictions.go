package directory

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The Windows error codes, in hexadecimal, with which Active Directory refuses a login for another
// reason than a wrong name or password.
const (
	codeRestricted      = "52f"
	codeLogonHours      = "530"
	codeWorkstation     = "531"
	codePasswordExpired = "532"
	codeDisabled        = "533"
	codeAccountExpired  = "701"
	codeMustChange      = "773"
	codeLocked          = "775"
)

var restrictions = map[string]string{
	codeRestricted:      "the account is restricted, for example by the group Protected Users",
	codeLogonHours:      "the account's logon hours do not allow it now",
	codeWorkstation:     "the account's list Log On To lacks the domain controller",
	codePasswordExpired: "the password has expired",
	codeDisabled:        "the account is disabled",
	codeAccountExpired:  "the account has expired",
	codeMustChange:      "the password must be changed",
	codeLocked:          "the account is locked after wrong passwords",
}

var windowsCode = regexp.MustCompile(`\bdata ([0-9a-f]+)\b`)

// refusalCode returns the Windows error code in the error of a login, or "".
func refusalCode(err error) string {
	if match := windowsCode.FindStringSubmatch(fmt.Sprint(err)); match != nil {
		return match[1]
	}
	return ""
}

// refusalReason describes why a server has refused credentials.
func refusalReason(err error) string {
	return cmp.Or(restrictions[refusalCode(err)], "the name or the password is wrong")
}

// CheckUsable returns an error if Active Directory reveals that it would refuse p's correct password,
// because of a lockout or the password's age.
func (c *Conn) CheckUsable(p Person) error {
	const attribute, lockout, passwordExpired = "msDS-User-Account-Control-Computed", 0x10, 0x800000
	found, err := c.search(query{at: p.at, base: p.DN, scope: ldap.ScopeBaseObject, filter: personFilter, attributes: []string{attribute}})
	if len(found) == 0 {
		return err
	}
	switch flags := found[0].number(attribute); {
	case flags&lockout != 0:
		return fax.Errorf(fax.BadLogin, "%s cannot log in: %s", p.DN, restrictions[codeLocked])
	case flags&passwordExpired != 0:
		return fax.Errorf(fax.Expired, "%s cannot log in: %s", p.DN, restrictions[codeMustChange])
	}
	return nil
}

// PasswordLifetime returns when the search account's password was set, and when it expires. Both are
// zero if it never expires, or the server does not reveal that. Only Active Directory does.
func (c *Conn) PasswordLifetime() (set, expires time.Time, err error) {
	const attribute = "msDS-UserPasswordExpiryTimeComputed"
	account := c.source.Account
	q := query{
		at:         c.source.endpoint,
		base:       c.source.domainBase(),
		scope:      ldap.ScopeWholeSubtree,
		filter:     fmt.Sprintf("(|(userPrincipalName=%s)(sAMAccountName=%s))", ldap.EscapeFilter(account), ldap.EscapeFilter(fax.ShortLogin(account))),
		attributes: []string{attribute, "pwdLastSet", "userPrincipalName", "msDS-PrincipalName"},
	}
	isDN := strings.Contains(account, "=")
	if isDN {
		q.base, q.scope, q.filter = account, ldap.ScopeBaseObject, "(objectClass=*)"
	}
	found, err := c.search(q)
	for _, e := range found {
		own := isDN || fax.Names(e.values("userPrincipalName"), account) || inDomainOf(account, e.DN, e.value("msDS-PrincipalName"))
		if own && !e.time(attribute).IsZero() {
			return e.time("pwdLastSet"), e.time(attribute), nil
		}
	}
	return set, expires, err
}

// number returns the value of an integer attribute, or 0 if it is absent.
func (e entry) number(attribute string) int64 {
	n, _ := strconv.ParseInt(e.value(attribute), 10, 64)
	return n
}

// time returns the value of one of Active Directory's times. It is zero for "never".
func (e entry) time(attribute string) time.Time {
	if n := e.number(attribute); n > 0 && n < 1<<63-1 {
		return time.Unix(n/1e7-fileTimeToUnix, 0)
	}
	return time.Time{}
}
