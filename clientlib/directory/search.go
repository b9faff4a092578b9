package directory

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits of a search.
const (
	pageSize     = 500     // entries per page; Active Directory returns at most 1000
	maxEntries   = 250_000 // the capacity of a shared book
	maxReferrals = 100     // followed in one search
)

// servicePartition matches Active Directory's referrals to its own data, which holds no people.
var servicePartition = regexp.MustCompile(`(?i)/(CN=Configuration|DC=(Domain|Forest)DnsZones),`)

// query is a search at one server.
type query struct {
	at         endpoint
	base       string
	scope      int
	filter     string
	attributes []string

	parts    []string  // optional filters by which to split a result that exceeds the server's size limit
	deadline time.Time // for the parts
}

func (q query) sameBase(other query) bool {
	return q.at == other.at && normalDN(q.base) == normalDN(other.base)
}

// entry is a search result and the server that returned it.
type entry struct {
	*ldap.Entry
	at endpoint
}

func (e entry) values(attribute string) []string { return e.GetEqualFoldAttributeValues(attribute) }

// value returns the first value of an attribute, which by convention is the primary one.
func (e entry) value(attribute string) string {
	if all := e.values(attribute); len(all) > 0 {
		return all[0]
	}
	return ""
}

// inActiveDirectory reports whether e has an objectGUID, which the query must have requested.
func (e entry) inActiveDirectory() bool { return e.value("objectGUID") != "" }

// search runs an LDAP query, follows referrals to allowed servers and returns the matching entries.
// On error, it also returns the entries found so far.
func (c *Conn) search(first query) (found []entry, err error) {
	queue, seen := []query{first}, map[string]bool{}
	for i := 0; i < len(queue); i++ {
		q := queue[i]
		conn, err := c.server(q.at, false)
		if err != nil {
			return found, err
		}
		r, err := searchRange(conn, q, "", "")
		for _, e := range r.Entries {
			if key := strings.ToLower(e.DN); !seen[key] {
				seen[key], found = true, append(found, entry{e, q.at})
			}
		}
		elsewhere := baseReferrals(err)
		if err != nil && elsewhere == nil {
			return found, errors.Join(c.ctx.Err(), explain(q.at.server, err))
		}
		if elsewhere != nil {
			allowed := slices.IndexFunc(elsewhere, func(url string) bool { _, ok := c.follow(q, url); return ok })
			if allowed < 0 {
				return found, fax.Errorf(fax.NotAllowed, "LDAP server %s refers to %.200s for %q; use that server, or add it to [DIRECTORY] REFERRALS", q.at.server, elsewhere[0], q.base)
			}
			r.Referrals = elsewhere[allowed : allowed+1]
		} else if q.scope == ldap.ScopeSingleLevel {
			q.scope = ldap.ScopeBaseObject // the referral names the child itself (RFC 4511, 4.5.3)
		}
		slices.Sort(r.Referrals)
		for _, url := range slices.Compact(r.Referrals) {
			next, ok := c.follow(q, url)
			if !ok && servicePartition.MatchString(url) {
				continue
			}
			if !ok {
				c.tracef("skipped the referral to %.200s: the host is not in [DIRECTORY] REFERRALS", url)
			} else if !slices.ContainsFunc(queue, next.sameBase) {
				queue = append(queue, next)
			} else if elsewhere != nil {
				return found, fax.Errorf(fax.Unavailable, "the LDAP servers refer to each other for %q; correct the referral at %s", q.base, q.at.server)
			}
		}
		if len(found) > maxEntries || len(queue) > maxReferrals {
			return found, fax.Errorf(fax.TooLarge, "LDAP server %s has more than %d matching entries or %d referrals; add a filter to the URL", first.at.server, maxEntries, maxReferrals)
		}
	}
	return found, nil
}

// follow returns q redirected to the server and search base in an LDAP referral URL. It returns
// false if the URL is invalid or Source.Referrals does not list that server.
func (c *Conn) follow(q query, url string) (query, bool) {
	at, base, _, ok := parseURL(url)
	if q.at = at; base != "" {
		q.base = base
	}
	servers := strings.Fields(strings.ReplaceAll(c.source.Referrals, ",", " "))
	return q, ok && slices.ContainsFunc(servers, func(allowed string) bool {
		return strings.EqualFold(allowed, at.host) || strings.EqualFold(allowed, at.addr)
	})
}

// baseReferrals returns the URLs in an LDAP referral error, or nil for other errors. A server sends
// that error if the search base is on another server (RFC 4511, 4.1.10).
func baseReferrals(err error) (urls []string) {
	const referralField = 3 // index in an LDAPResult
	e, ok := errors.AsType[*ldap.Error](err)
	if !ok || e.ResultCode != ldap.LDAPResultReferral || e.Packet == nil || len(e.Packet.Children) < 2 {
		return nil
	}
	if fields := e.Packet.Children[1].Children; len(fields) > referralField {
		for _, url := range fields[referralField].Children {
			urls = append(urls, url.Data.String())
		}
	}
	return urls
}

// searchRange searches the entries whose entryUUID is at least low and less than high; an empty
// bound is open. OpenLDAP applies its size limit, 500 by default, to all pages together, so a
// truncated result is split at its median and searched again.
func searchRange(conn *ldap.Conn, q query, low, high string) (ldap.SearchResult, error) {
	filter := "" // the bounds come first, because they exclude most entries
	if low != "" {
		filter += "(entryUUID>=" + ldap.EscapeFilter(low) + ")"
	}
	if high != "" {
		filter += "(!(entryUUID>=" + ldap.EscapeFilter(high) + "))"
	}
	truncated, err := searchPages(conn, q, "(&"+filter+q.filter+")")
	if !ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded) {
		return truncated, err
	}
	if q.parts != nil {
		return searchParts(conn, q)
	}
	var ids []string
	for _, e := range truncated.Entries {
		ids = append(ids, strings.ToLower(e.GetEqualFoldAttributeValue("entryUUID")))
	}
	slices.Sort(ids)
	if len(ids) < 2 {
		return truncated, err
	}
	median := ids[len(ids)/2]
	if median <= low || high != "" && median >= high { // the server has no entryUUID or ignores the range
		return truncated, err
	}
	var all ldap.SearchResult
	for _, bounds := range [][2]string{{low, median}, {median, high}} {
		part, err := searchRange(conn, q, bounds[0], bounds[1])
		all.Entries, all.Referrals = append(all.Entries, part.Entries...), append(all.Referrals, part.Referrals...)
		if err != nil || len(all.Entries) > maxEntries {
			return all, err
		}
	}
	if len(all.Entries) <= len(truncated.Entries) { // the server cannot compare entryUUIDs
		return truncated, err
	}
	return all, nil
}

// searchPages runs one paged search (RFC 2696). With an error, it also returns the partial result.
func searchPages(conn *ldap.Conn, q query, filter string) (all ldap.SearchResult, err error) {
	paging := ldap.NewControlPaging(pageSize)
	if q.parts == nil {
		q.attributes = append(slices.Clip(q.attributes), "entryUUID")
	}
	request := ldap.NewSearchRequest(q.base, q.scope, ldap.NeverDerefAliases, 0, 0, false, filter, q.attributes, []ldap.Control{paging})
	for len(all.Entries) <= maxEntries {
		page, err := conn.Search(request)
		if page != nil {
			all.Entries, all.Referrals = append(all.Entries, page.Entries...), append(all.Referrals, page.Referrals...)
		}
		if err != nil {
			return all, err
		}
		more, ok := ldap.FindControl(page.Controls, ldap.ControlTypePaging).(*ldap.ControlPaging)
		if !ok || len(more.Cookie) == 0 {
			return all, nil
		}
		paging.SetCookie(more.Cookie)
	}
	return all, fmt.Errorf("more than %d entries match; add a filter to the URL", maxEntries)
}

// normalDN returns a form of a distinguished name in which case and spacing do not matter.
func normalDN(dn string) string {
	if parsed, err := ldap.ParseDN(dn); err == nil {
		dn = parsed.String()
	}
	return strings.ToLower(dn)
}
