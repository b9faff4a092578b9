package directory

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const groupFilter = "(|(objectClass=group)(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup))"

// Membership holds the direct and indirect members of some groups.
type Membership struct {
	Unknown []string // requested groups that the directory does not have
	Unclear []string // requested groups with an ambiguous name or hidden members

	groups   map[string][]string // normalDN or uidKey of a member -> requested groups
	stamps   map[string]int64    // by requested group
	numbered map[string][]string // key from groupNumbers -> normalDN of groups
	newest   int64
}

// Stamp returns the time of the last change to a requested group or to a group in it, like
// Person.Stamp. It is 0 in Active Directory.
func (m Membership) Stamp(group string) int64 { return m.stamps[group] }

// Newest is like Stamp, for all groups of the directory.
func (m Membership) Newest() int64 { return m.newest }

// uidKey returns the map key for a group member that is listed by user ID, as in a posixGroup. The
// key cannot collide with a distinguished name.
func uidKey(uid string) string { return "\x00" + uid }

// Of returns the sorted names of the groups that p is in, spelled as they were passed to
// Conn.Membership.
func (m Membership) Of(p Person) []string {
	groups := slices.Clone(m.groups[normalDN(p.DN)])
	for _, uid := range cmp.Or(p.names, &names{}).uids {
		groups = append(groups, m.groups[uidKey(uid)]...)
	}
	slices.Sort(groups)
	return slices.DeleteFunc(slices.Compact(groups), func(group string) bool { return slices.Contains(m.Unclear, group) })
}

// Excludes reports whether p is not in a group, and that group is neither Unknown nor Unclear.
func (m Membership) Excludes(p Person, group string) bool {
	return !slices.Contains(slices.Concat(m.Of(p), m.Unknown, m.Unclear), group)
}

// PrimaryOnly returns the sorted names of the groups that p is in only through a primary group
// (gidNumber or primaryGroupID). Of omits them, because a primary group is usually a default
// that nobody chose.
func (m Membership) PrimaryOnly(p Person) (groups []string) {
	for _, key := range cmp.Or(p.names, &names{}).primaryGroups {
		for _, dn := range m.numbered[key] {
			groups = append(groups, m.groups[dn]...)
		}
	}
	slices.Sort(groups)
	return slices.DeleteFunc(slices.Compact(groups), func(group string) bool { return slices.Contains(m.Of(p), group) })
}

// groupNumbers returns map keys for a POSIX group ID and a relative ID of Active Directory. Either may be empty.
func groupNumbers(gid, rid string) []string {
	return slices.DeleteFunc([]string{"g" + gid, "r" + rid}, func(key string) bool { return len(key) == 1 })
}

// relativeID returns the last component of a binary security identifier, or "".
func relativeID(sid []byte) string {
	if len(sid) < 12 {
		return ""
	}
	return fmt.Sprint(binary.LittleEndian.Uint32(sid[len(sid)-4:]))
}

// Membership reads the members of the named groups, including the members of nested groups. Each
// name is a common name (cn), a distinguished name, or else a sAMAccountName with or without DOMAIN\.
//
// An ambiguous name and hidden members are errors. The result then lists those groups as Unclear, and
// is complete for the others. After any other error, Unclear is empty.
func (c *Conn) Membership(names []string) (m Membership, unclear error) {
	m = Membership{groups: map[string][]string{}, stamps: map[string]int64{}, numbered: map[string][]string{}}
	if len(names) == 0 {
		return m, nil
	}
	s := c.source
	all, err := c.search(query{
		at:         s.endpoint,
		base:       s.groupBase(),
		scope:      ldap.ScopeWholeSubtree,
		filter:     groupFilter,
		attributes: []string{"cn", "sAMAccountName", "msDS-PrincipalName", "gidNumber", "objectSid", "objectGUID", "entryCSN", "modifyTimestamp"},
	})
	if err != nil {
		return m, err
	}
	if len(all) == 0 {
		return m, fax.Errorf(fax.NotFound, "LDAP server %s returned no groups under %q: check [DIRECTORY] GROUPBASE and the account's permissions", s.server, s.groupBase())
	}
	byDN, byName, members := map[string]entry{}, map[string][]string{}, map[string][]string{}
	for _, g := range all {
		dn := normalDN(g.DN)
		byDN[dn], byName[dn] = g, []string{dn}
		m.newest = max(m.newest, g.stamp())
		for _, key := range groupNumbers(g.value("gidNumber"), relativeID(g.GetEqualFoldRawAttributeValue("objectSid"))) {
			m.numbered[key] = append(m.numbered[key], dn)
		}
		for _, name := range g.values("cn") {
			byName[strings.ToLower(name)] = append(byName[strings.ToLower(name)], dn)
		}
	}
	for _, name := range names {
		queue := slices.Clone(byName[normalDN(name)])
		if len(queue) == 0 {
			queue = withAccountName(all, name)
		}
		if len(queue) > 1 {
			m.Unclear, unclear = append(m.Unclear, name), cmp.Or(unclear, errAmbiguous(name, queue, byDN))
			continue
		}
		if len(queue) == 0 {
			m.Unknown = append(m.Unknown, name)
		}
		for ; len(queue) > 0; queue = queue[1:] {
			dn := queue[0]
			if slices.Contains(m.groups[dn], name) { // groups may contain each other
				continue
			}
			m.groups[dn] = append(m.groups[dn], name)
			group, ok := byDN[dn]
			if ok {
				m.stamps[name] = max(m.stamps[name], group.stamp())
			}
			if ok && members[dn] == nil {
				members[dn], err = c.members(group)
				if fax.KindOf(err) == fax.NotAllowed {
					m.Unclear, unclear = append(m.Unclear, name), cmp.Or(unclear, err)
				} else if err != nil {
					return Membership{}, err
				}
			}
			queue = append(queue, members[dn]...)
		}
	}
	return m, unclear
}

// withAccountName returns the normalDN of the groups that have name as their sAMAccountName.
func withAccountName(groups []entry, name string) (dns []string) {
	short := name[strings.Index(name, `\`)+1:]
	for _, g := range groups {
		if fax.Names(g.values("sAMAccountName"), short) && (short == name || inDomainOf(name, g.DN, g.value("msDS-PrincipalName"))) {
			dns = append(dns, normalDN(g.DN))
		}
	}
	return dns
}

func errAmbiguous(name string, dns []string, groups map[string]entry) error {
	var candidates []string
	for _, dn := range slices.Sorted(slices.Values(dns)) {
		candidates = append(candidates, groups[dn].DN)
	}
	return fax.Errorf(fax.Conflict, "%d groups are named %q; map one of them by its distinguished name: %s", len(dns), name, strings.Join(candidates, " | "))
}

func (s *Source) groupBase() string { return cmp.Or(s.GroupBase, s.domainBase()) }

// domainBase returns the domain part of the LDAP search base, such as dc=example,dc=org. If the
// base has no dc component, it returns the last component.
func (s *Source) domainBase() string {
	dn, err := ldap.ParseDN(s.base)
	if err != nil {
		return s.base
	}
	for len(dn.RDNs) > 1 && !strings.EqualFold(dn.RDNs[0].Attributes[0].Type, "dc") {
		dn.RDNs = dn.RDNs[1:]
	}
	return dn.String()
}

// members returns a group's direct members, each as a normalized distinguished name or a uidKey.
func (c *Conn) members(group entry) (keys []string, err error) {
	for attributes := []string{"member", "uniqueMember", "memberUid"}; attributes != nil; {
		found, err := c.search(query{at: group.at, base: group.DN, scope: ldap.ScopeBaseObject, filter: groupFilter, attributes: attributes})
		if err != nil {
			return nil, err
		}
		if len(found) != 1 || len(keys) > maxEntries {
			return nil, fax.Errorf(fax.Unavailable, "LDAP server %s did not return all members of the group %s", group.at.server, group.DN)
		}
		var more []string
		more, attributes = memberKeys(found[0].Attributes)
		keys = append(keys, more...)
	}
	if len(keys) == 0 && c.hidesMembers(group) {
		return nil, fax.Errorf(fax.NotAllowed, "LDAP server %s hides the members of the group %s; let the search account read them", group.at.server, group.DN)
	}
	return keys, nil
}

// memberKeys extracts the members from a group's LDAP attributes, in the form that Conn.members
// returns. Active Directory splits a long attribute into ranges, such as "member;range=0-1499";
// next is then the attribute name with which to request the rest.
func memberKeys(attributes []*ldap.EntryAttribute) (keys, next []string) {
	for _, a := range attributes {
		name, span, _ := strings.Cut(strings.ToLower(a.Name), ";range=")
		for _, value := range a.Values {
			switch name {
			case "member", "uniquemember":
				keys = append(keys, normalDN(value))
			case "memberuid":
				keys = append(keys, uidKey(value))
			}
		}
		_, end, _ := strings.Cut(span, "-")
		if last, err := strconv.Atoi(end); err == nil && len(a.Values) > 0 { // the final range ends with *
			next = []string{fmt.Sprintf("%s;range=%d-*", name, last+1)}
		}
	}
	return keys, next
}

// hidesMembers reports whether a group that appears empty may have members that the search account
// cannot read. It searches for the group with a "has no members" filter, which matches nothing if
// the member attributes are hidden. Active Directory treats a hidden attribute as absent, so there it
// searches for an entry that names the group in memberOf.
func (c *Conn) hidesMembers(group entry) bool {
	if group.inActiveDirectory() {
		filter := "(memberOf=" + ldap.EscapeFilter(group.DN) + ")"
		found, err := c.search(query{at: group.at, base: c.source.domainBase(), scope: ldap.ScopeWholeSubtree, filter: filter})
		return err != nil || len(found) > 0
	}
	found, err := c.search(query{at: group.at, base: group.DN, scope: ldap.ScopeBaseObject, filter: "(&(!(member=*))(!(uniqueMember=*)))"})
	return err != nil || len(found) == 0
}
