package directory

import (
	"cmp"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personFilter matches the users of Active Directory, without computers, and the people of
// other servers.
const personFilter = "(|(&(objectCategory=person)(objectClass=user))(&(objectClass=person)(uid=*)))"

var personAttributes = []string{
	"sAMAccountName", "uid", "userPrincipalName", "displayName", "cn", "mail", "facsimileTelephoneNumber", "pwdLastSet", "pwdChangedTime",
	"entryCSN", "replPropertyMetaData", "msDS-PrincipalName", "gidNumber", "primaryGroupID",
}

// Person is a directory entry that can log in. Its ID is the entry's objectGUID in hexadecimal
// or its entryUUID, and is empty if the server reveals neither. Of an attribute with several
// values, Person has the first.
type Person struct {
	fax.External
	DN              string
	PasswordVersion string // changes with the password; empty if the server does not reveal that
	// Stamp is the time of the entry's last change in Unix microseconds, the same at every server
	// that has replicated it. It is 0 if the server does not reveal that.
	Stamp int64
	// StatusHidden is true if Active Directory withholds an attribute that could make Disabled true.
	StatusHidden bool

	version string
	names   *names
	at      endpoint
}

// People returns all people in the LDAP directory that match the source's URL. On error, it also
// returns those found so far.
func (c *Conn) People() ([]Person, error) { return c.people("") }

// PeopleInDomain is like People, but searches the whole domain and ignores the URL's filter.
func (c *Conn) PeopleInDomain() ([]Person, error) { return c.peopleInDomain("") }

func (c *Conn) peopleInDomain(filter string) ([]Person, error) {
	return c.readPeople(query{at: c.source.endpoint, base: c.source.domainBase(), scope: ldap.ScopeWholeSubtree, filter: personFilter + filter})
}

// FindID looks up a person by objectGUID or entryUUID. The result is empty if there is no match.
func (c *Conn) FindID(id string) ([]Person, error) { return c.people(idFilter(id)) }

// FindIDInDomain is like FindID, but searches the whole domain and ignores the URL's filter.
func (c *Conn) FindIDInDomain(id string) ([]Person, error) { return c.peopleInDomain(idFilter(id)) }

func idFilter(id string) string {
	if guid, err := hex.DecodeString(id); err == nil {
		return "(objectGUID=" + ldap.EscapeFilter(string(guid)) + ")"
	}
	return "(entryUUID=" + ldap.EscapeFilter(id) + ")"
}

func (s *Source) loginAttributes() []string {
	if s.LoginAttribute != "" {
		return []string{s.LoginAttribute}
	}
	return []string{"sAMAccountName", "uid"}
}

func (c *Conn) people(filter string) ([]Person, error) {
	return c.readPeople(c.source.query(personFilter+filter, nil))
}

func (c *Conn) readPeople(q query) (people []Person, err error) {
	logins := c.source.loginAttributes()
	q.attributes = slices.Concat(personAttributes, versionAttributes, logins)
	entries, err := c.search(q)
	now := time.Now()
	for _, e := range entries {
		p := Person{DN: e.DN, PasswordVersion: cmp.Or(e.value("pwdLastSet"), e.value("pwdChangedTime")), Stamp: e.stamp(), at: e.at}
		p.version, p.StatusHidden = e.version(now), statusHidden(e, now)
		p.names = &names{principals: e.values("userPrincipalName"), mails: e.values("mail"), uids: e.values("uid"),
			downLevel: e.value("msDS-PrincipalName"), primaryGroups: groupNumbers(e.value("gidNumber"), e.value("primaryGroupID"))}
		p.External = fax.External{
			Source:   fax.SourceDirectory,
			ID:       cmp.Or(hex.EncodeToString(e.GetEqualFoldRawAttributeValue("objectGUID")), strings.ToLower(e.value("entryUUID"))),
			FullName: oneLine(cmp.Or(e.value("displayName"), e.value("cn"))),
			Mail:     oneLine(e.value("mail")),
			Fax:      oneLine(e.value("facsimileTelephoneNumber")),
			Disabled: disabled(e, now),
		}
		for _, attribute := range logins {
			if p.Login == "" {
				p.Login, p.names.logins = oneLine(e.value(attribute)), e.values(attribute)
			}
		}
		if p.Login != "" {
			people = append(people, p)
		}
	}
	return people, err
}

// oneLine removes control characters and invalid UTF-8 from text and truncates it to fit a field of
// fax.External. Otherwise a malformed LDAP value could block an account's updates, including the
// one that disables it.
func oneLine(text string) string {
	text = strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	return strings.ToValidUTF8(text[:min(len(text), fax.MaxExternalText)], "")
}

// disabled reports whether an administrator has disabled an entry, or it has expired. A
// temporary lockout after wrong passwords does not count, because anybody can cause one.
func disabled(e entry, now time.Time) bool {
	const (
		accountDisable = 0x2 // a bit of Active Directory's userAccountControl
		lockedForGood  = "000001010000Z"
	)
	expires, lastDay := e.time("accountExpires"), e.number("shadowExpire")
	return e.number("userAccountControl")&accountDisable != 0 ||
		!expires.IsZero() && !expires.After(now) ||
		lastDay > 0 && lastDay <= now.Unix()/(24*3600) ||
		e.value("pwdAccountLockedTime") == lockedForGood ||
		strings.EqualFold(e.value("nsAccountLock"), "true")
}

// statusHidden implements Person.StatusHidden. Every user of Active Directory has both attributes.
// Other servers store theirs only when they apply, so there a missing one reveals nothing.
func statusHidden(e entry, now time.Time) bool {
	return e.inActiveDirectory() && !disabled(e, now) && (e.value("userAccountControl") == "" || e.value("accountExpires") == "")
}

// InBase reports whether p's entry is below the base DN of the source's URL.
func (c *Conn) InBase(p Person) bool {
	return strings.HasSuffix(normalDN(p.DN), ","+normalDN(c.source.base))
}

// DisabledError reports that a server has refused a login because the account is disabled or has expired.
type DisabledError struct{ error }

// Unwrap returns a fax.Error.
func (e DisabledError) Unwrap() error { return e.error }

// Verify checks p's password by logging in to the LDAP server that stores p's entry. The error is
// of kind fax.BadLogin if the password is refused. If it is correct, the kind is fax.Expired if it
// must be changed, and fax.NotAllowed if p may not log in at this time or place.
func (c *Conn) Verify(p Person, password string) error {
	if password == "" { // would be an anonymous login, which succeeds (RFC 4513, 5.1.2)
		return fax.Errorf(fax.BadLogin, "the password is empty")
	}
	conn, err := c.dial(p.at, false)
	if err != nil {
		return explain(p.at.server, err)
	}
	policy := ldap.NewControlBeheraPasswordPolicy()
	result, err := conn.SimpleBind(&ldap.SimpleBindRequest{Username: p.DN, Password: password, Controls: []ldap.Control{policy}})
	if result != nil {
		policy, _ = ldap.FindControl(result.Controls, ldap.ControlTypeBeheraPasswordPolicy).(*ldap.ControlBeheraPasswordPolicy)
	}
	refusal, _ := errors.AsType[*ldap.Error](err)
	switch code := refusalCode(err); {
	case policy != nil && (policy.Error == ldap.BeheraPasswordExpired || policy.Error == ldap.BeheraChangeAfterReset),
		code == codePasswordExpired, code == codeMustChange:
		return fax.Errorf(fax.Expired, "the directory password of %s must be changed; change it in the directory, then log in again", p.Login)
	case err == nil:
		c.tracef("%s accepted the password", p.at.server)
		return nil
	case refusal == nil, refusal.ResultCode >= ldap.ErrorNetwork, ldap.IsErrorAnyOf(err, ldap.LDAPResultBusy, ldap.LDAPResultUnavailable):
		return explain(p.at.server, err)
	case code == codeLogonHours, code == codeWorkstation:
		return fax.Errorf(fax.NotAllowed, "%s cannot log in: %s", p.DN, refusalReason(err))
	case code == codeDisabled, code == codeAccountExpired:
		return DisabledError{fax.Errorf(fax.BadLogin, "%s cannot log in: %s", p.DN, refusalReason(err))}
	case code != "":
		return fax.Errorf(fax.BadLogin, "%s cannot log in: %s", p.DN, refusalReason(err))
	}
	return fax.Errorf(fax.BadLogin, "%s refused the password of %s: %.200v", p.at.server, p.DN, err)
}
