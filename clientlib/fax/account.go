package fax

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Rights is a bit set of an account's access rights.
type Rights uint32

// Access rights. The bit values are stored: append, never renumber.
const (
	MaySend             Rights = 1 << iota // submit faxes and see one's own
	MaySeeReceived                         // see all received faxes, not only assigned ones
	MayAssign                              // assign received faxes to accounts
	MaySeeAll                              // see the faxes of all accounts
	MayAdminister                          // manage accounts, rules and nodes
	MaySeeDepartment                       // see faxes sent by members of one's departments
	MayAssignDepartment                    // assign a department's received faxes to its members
	MayEditShared                          // create and edit all shared address books
	MaySendUrgent                          // submit faxes with urgent priority
	MayDelete                              // delete visible faxes for all users
	MayAudit                               // read the activity record and reports
	MayHelpdesk                            // manage the people of named departments
	MaySendForOthers                       // name another account as the sender; see Order.For
)

// Rights of the built-in access groups.
const (
	Individual         = MaySend
	IndividualReceived = MaySend | MaySeeReceived
	DepartmentMember   = MaySend | MaySeeDepartment
	Supervisor         = MaySend | MaySeeDepartment | MayAssignDepartment | MaySendUrgent
	Administrator      = MaySend | MaySeeReceived | MayAssign | MaySeeAll | MayAdminister | MayEditShared | MaySendUrgent | MayDelete
)

// Has reports whether r includes all rights in want.
func (r Rights) Has(want Rights) bool { return r&want == want }

var rightNames = [...]string{"send", "see-received", "assign", "see-all", "administer",
	"see-department", "assign-department", "edit-shared-book", "send-urgent", "delete", "audit", "helpdesk", "send-for-others"}

// Known is the set of all defined rights.
const Known = Rights(1<<len(rightNames) - 1)

// String returns the names of the rights, such as "send,assign", or "none".
func (r Rights) String() string {
	if r == 0 {
		return "none"
	}
	var names []string
	for i, name := range rightNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}

// ParseRights parses a comma-separated list of rights and built-in group names.
func ParseRights(s string) (Rights, error) {
	var r Rights
	for _, word := range strings.Split(s, ",") {
		switch word = strings.TrimSpace(word); word {
		case "none", "":
		default:
			if group, ok := StandingGroup(word); ok {
				r |= group.Rights
				continue
			}
			bit, err := rightByName(word)
			if err != nil {
				return 0, err
			}
			r |= bit
		}
	}
	return r, nil
}

func rightByName(word string) (Rights, error) {
	for i, name := range rightNames {
		if word == name {
			return 1 << i, nil
		}
	}
	return 0, Errorf(Invalid, "unknown right %q: the rights are %s; the groups %s stand for sets of rights", word, strings.Join(rightNames[:], ", "), builtinGroupNames())
}

// Account is a user account. It omits the password hash, which never leaves the ledger.
type Account struct {
	Name    string `msgpack:"n" json:"name"`
	Rights  Rights `msgpack:"r" json:"rights"` // effective rights, including those from groups
	Visitor bool   `msgpack:"v,omitempty" json:"visitor,omitempty"`
	Created Millis `msgpack:"c" json:"created"`
	// FullName is the name of the account's person as an administrator entered it. See PersonName.
	FullName string `msgpack:"fn,omitempty" json:"full_name,omitempty"`
	// Epoch is incremented when the password changes or the account is locked out. Session
	// tokens from an earlier epoch are invalid.
	Epoch uint64 `msgpack:"e" json:"-"`
	// Born distinguishes successive accounts with the same name. It is 0 outside nodes.
	Born uint64 `msgpack:"-" json:"-"`
	// Distinct is set if the profile and personal address book are stored under Born. Accounts
	// that were created while a node ran an earlier release store them under the name.
	Distinct bool `msgpack:"ds,omitempty" json:"-"`
	// Own holds the rights granted directly to the account, not through a group.
	Own    Rights   `msgpack:"o,omitempty" json:"own_rights,omitempty"`
	Groups []string `msgpack:"g,omitempty" json:"groups,omitempty"`
	// Helpdesk lists the departments whose people the account manages. It is empty without MayHelpdesk.
	Helpdesk []string `msgpack:"hd,omitempty" json:"helpdesk,omitempty"`
	// SignOnLogin is the login name whose next single sign-on will link the account.
	SignOnLogin string `msgpack:"sl,omitempty" json:"sign_on_login,omitempty"`
	// PasswordSet is when the password was last set. If MustChange is true, the password
	// must be changed before it can open a session.
	PasswordSet Millis `msgpack:"ps,omitempty" json:"password_set,omitempty"`
	MustChange  bool   `msgpack:"mc,omitempty" json:"must_change,omitempty"`
	// External is set if an identity provider, such as an LDAP directory, manages the account.
	External *External `msgpack:"x,omitempty" json:"external,omitempty"`
	// Program is set for the account of an Application, which can log in only with an API token.
	Program bool `msgpack:"pg,omitempty" json:"program,omitempty"`
	// Blocked is set while an administrator has blocked the account. No identity provider changes it.
	Blocked bool `msgpack:"bl,omitempty" json:"blocked,omitempty"`
	// TOTP is set if the account has a second factor, and TOTPRequired if it must have one.
	TOTP          bool `msgpack:"tf,omitempty" json:"totp,omitempty"`
	TOTPRequired  bool `msgpack:"tr,omitempty" json:"totp_required,omitempty"`
	RecoveryCodes int  `msgpack:"tc,omitempty" json:"recovery_codes,omitempty"` // number of unused recovery codes
	// Token and Key are the name and hash of the API token that authenticated the session,
	// if any. Only the node that opened the session has them.
	Token  string `msgpack:"-" json:"-"`
	Key    string `msgpack:"-" json:"-"`
	Scopes Scopes `msgpack:"-" json:"-"` // scopes of the API token
	Until  Millis `msgpack:"-" json:"-"` // expiry of the API token; 0 means never
}

// WebClient is the Login.Client of a browser's session.
const WebClient = "web client"

// NewAccount describes an account to be created.
type NewAccount struct {
	Name        string   `msgpack:"n"`
	FullName    string   `msgpack:"f,omitempty"`
	Password    string   `msgpack:"p"`
	MustChange  bool     `msgpack:"m,omitempty"` // the password must be changed at the first login
	Rights      Rights   `msgpack:"r"`
	Departments []string `msgpack:"d,omitempty"`
	// Mail is an address that gets a link to each received or failed fax.
	Mail string `msgpack:"ml,omitempty" needs:"mail addresses of new accounts"`
}

// Roams returns the storage key of the account's profile and personal address book. A temporary
// or distinct account shares its key with no other account of the same name, so it never gets
// what a partitioned node wrote for a removed namesake.
func (a Account) Roams() string {
	switch {
	case a.Visitor:
		return VisitorRoams(a.Born)
	case a.Distinct:
		return fmt.Sprintf("account/%d/%d", a.Born, a.Created) // a restored cluster reuses log indexes
	}
	return Fold(a.Name)
}

// VisitorRoams returns the storage key of a temporary account's profile and address book. Pass
// Account.Born, which distinguishes successive accounts with the same name. The key is never a
// valid account name.
func VisitorRoams(born uint64) string { return fmt.Sprintf("visitor/%d", born) }

// By returns the actor's name for the activity record: the account name, or ACCOUNT/TOKEN
// if an API token is used. Account names cannot contain a slash.
func (a Account) By() string {
	if a.Token == "" {
		return a.Name
	}
	return a.Name + "/" + a.Token
}

// CheckName validates the name of an account, node or similar object. Errors refer to the
// object by the word in noun, such as "account". A name is 1 to MaxName bytes of printable
// UTF-8, without leading or trailing spaces or characters that are special in file names,
// addresses or command lines.
func CheckName(noun, name string) error {
	switch {
	case name == "":
		return Errorf(Invalid, "the %s has no name", noun)
	case len(name) > MaxName:
		return Errorf(Invalid, "the %s name is %d bytes long; at most %d are allowed", noun, len(name), MaxName)
	case !utf8.ValidString(name):
		return Errorf(Invalid, "the %s name %q is not UTF-8", noun, name)
	case strings.TrimSpace(name) != name:
		return Errorf(Invalid, "the %s name %q begins or ends with a space", noun, name)
	}
	for _, r := range name {
		if !unicode.IsPrint(r) || strings.ContainsRune(`/\:;@=[]<>|"'*?%`+"`", r) {
			return Errorf(Invalid, "the %s name %q has the character %q, which names may not have", noun, name, r)
		}
	}
	return nil
}

// Fold returns the case-folded form in which names are compared. Lowercasing is not enough:
// Σ has two lowercase forms, σ and ς.
func Fold(name string) string { return strings.Map(foldRune, name) }

func foldRune(r rune) rune {
	if r <= unicode.MaxASCII {
		return unicode.ToLower(r)
	}
	first := r // smallest rune in r's case-folding orbit
	for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
		if unicode.IsMark(first) || other < first && !unicode.IsMark(other) { // skip the combining iota subscript
			first = other
		}
	}
	return unicode.ToLower(first)
}

var _ fmt.Stringer = Rights(0)

// Limits on access groups.
const (
	MaxGroups   = 256 // excluding the built-in groups
	MaxGroupsOf = 16  // groups per account
)

// Group is an access group: a named set of rights. Changes to a group take effect
// immediately for all its members.
type Group struct {
	Name     string `msgpack:"n" json:"name"`
	Rights   Rights `msgpack:"r" json:"rights"`
	Standing bool   `msgpack:"s,omitempty" json:"standing,omitempty"` // built in and read-only
	// DirectoryGroup is the group of the directory or identity provider whose people become members.
	// In a change, nil keeps it and "" removes it.
	DirectoryGroup *string `msgpack:"dg,omitempty" json:"directory_group,omitempty" needs:"directory groups"`
}

// MappedFrom returns g.DirectoryGroup, or "" if it is nil.
func (g Group) MappedFrom() string {
	if g.DirectoryGroup == nil {
		return ""
	}
	return *g.DirectoryGroup
}

// builtinGroups exist in every cluster. Accounts store their names: append, never rename.
var builtinGroups = [...]Group{
	{"individual", Individual, true, nil},
	{"individual-received", IndividualReceived, true, nil},
	{"department-member", DepartmentMember, true, nil},
	{"supervisor", Supervisor, true, nil},
	{"administrator", Administrator, true, nil},
}

// StandingGroups returns the built-in access groups.
func StandingGroups() []Group { return append([]Group(nil), builtinGroups[:]...) }

// StandingGroup returns the built-in group with the given name, ignoring case.
func StandingGroup(name string) (Group, bool) {
	for _, g := range builtinGroups {
		if Fold(name) == g.Name {
			return g, true
		}
	}
	return Group{}, false
}

func builtinGroupNames() string {
	var names []string
	for _, g := range builtinGroups {
		names = append(names, g.Name)
	}
	return strings.Join(names, ", ")
}
