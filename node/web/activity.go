package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

const activityPath = "/admin/activity"

// activityPage is one page of the activity record, newest first.
type activityPage struct {
	Query   url.Values
	Actions []option // choices for the filter
	Entries []activityRow
	Older   string
}

type activityRow struct {
	fax.Activity // What and Detail are translated

	Time string
	Name string // of the object; "" if its ID would tell the reader nothing
	Link string // URL of the object, if it is a fax
}

// term returns a parameter of the URL without surrounding space.
func (r *request) term(name string) string { return strings.TrimSpace(r.URL.Query().Get(name)) }

// dayStart returns the start of the day that lies days after the date in a parameter, or 0 without a date.
func (r *request) dayStart(name string, days int) fax.Millis {
	day, err := time.ParseInLocation(time.DateOnly, r.term(name), r.Zone)
	if err != nil {
		return 0
	}
	return fax.At(day.AddDate(0, 0, days))
}

func (r *request) activity() error {
	q := r.URL.Query()
	f := fax.ActivityFilter{Newest: true, Limit: pageSize, Account: r.term("who"), What: r.term("what"), Object: r.term("fax"),
		From: r.dayStart("day", 0), Until: cmp.Or(r.dayStart("last", 1), r.dayStart("day", 1))}
	if before := r.term("before"); before != "" {
		n, err := strconv.ParseUint(before, 10, 64)
		if err != nil {
			return fax.Errorf(fax.Invalid, "This link is incomplete. Go back to the list.")
		}
		f.Before = n
	}
	entries, more, err := r.visit.Activity(r.Context(), f)
	if err != nil {
		return err
	}
	p := activityPage{Query: q, Actions: r.actionOptions(f.What)}
	for _, e := range entries {
		p.Entries = append(p.Entries, r.activityRow(e))
	}
	if more != 0 {
		q.Set("before", strconv.FormatUint(more, 10))
		p.Older = activityPath + "?" + q.Encode()
	}
	return r.render(http.StatusOK, "activity", r.T("Activity"), activityPath, p)
}

// describedByDetail lists the actions whose object is a session, an alarm or a checkpoint. The user
// or the detail of such an entry already names it.
var describedByDetail = map[string]bool{
	"logout": true, "leave": true, "take-over": true, "end-session": true,
	string(fax.EventAlarm): true, string(fax.EventAlarmEnded): true, "acknowledge-alarm": true, "expire-activity": true,
}

// activityRow prepares an audit log entry for display, replacing the fax ID with the fax's name. A
// fax that is deleted or hidden from the user is shown by its ID, so that its entries can still be
// matched up.
func (r *request) activityRow(e fax.Activity) activityRow {
	row := activityRow{Activity: e, Time: r.when(e.At), Name: e.Object}
	row.What, row.Detail = r.actionLabel(e.What), r.activityDetail(e)
	if e.Who != e.Node {
		row.Who = r.actorName(e, r.fullName)
	}
	if describedByDetail[e.What] {
		row.Name = ""
	} else if name := r.faxName(e.Object); name != "" {
		row.Name, row.Link = name, "/fax/"+e.Object
	}
	return row
}

// activityDetail returns the detail of e in the user's language.
func (r *request) activityDetail(e fax.Activity) string {
	switch other, pages := e.Split(); {
	case pages == nil:
		return cmp.Or(r.Coded(e.DetailCode, e.Detail), r.storedDetail(e.What, e.Detail))
	case e.What == "split":
		return r.T("%s copied to fax %s", r.namePages(pages), other)
	default:
		return r.T("%s copied from fax %s", r.namePages(pages), other)
	}
}

// storedDetail translates the English detail that the ledger stores for an action. Wordings that
// are too short to tell from a user's text, such as "default 5", are recognized by their action.
func (r *request) storedDetail(action, detail string) string {
	before, after, changed := strings.Cut(detail, " -> ")
	switch {
	case action == "set-retention" && changed:
		return r.storedPeriod(before) + " -> " + r.storedPeriod(after)
	case action == "set-password-rules" && changed:
		return r.Phrase(before) + " -> " + r.Phrase(after)
	case activity.IsListing(action) && detail != "":
		return r.T("%d fax|%d faxes", len(strings.Fields(detail)))
	case action == "hand-out":
		return r.storedTargets(detail)
	case action == "view" && detail == "downloaded":
		return r.T("Downloaded#history")
	case (action == "download" || action == "browser-print") && detail == "all pages":
		return r.T("All pages#history")
	case action == "download" || action == "browser-print":
		return r.T("Pages %s", strings.TrimPrefix(detail, "pages "))
	case action == "setting" && (detail == "(secret)" || strings.HasSuffix(detail, ": (secret)")):
		return strings.TrimSuffix(detail, "(secret)") + "••••••"
	case action == "policy":
		return r.storedPolicyRule(detail)
	case action == "add-account" || action == "set-rights" || action == "add-group" || action == "set-group":
		if changed {
			return r.storedRights(before) + " -> " + r.storedRights(after)
		}
		return r.storedRights(detail)
	case action == "add-api-token":
		if m := tokenDetail.FindStringSubmatch(detail); m != nil {
			detail = m[1] + r.scopeLabels(m[2]) + m[3]
		}
	case action == "login" || action == "login-again":
		if m := loginDetail.FindStringSubmatch(detail); m != nil {
			return r.T("from %s with %s by %s#login", m[1], `"`+r.clientLabel(m[2])+`"`, r.storedLoginMethod(m[3]))
		}
	case action == "set-mail":
		if m := mailDetail.FindStringSubmatch(detail); m != nil {
			return r.storedMail(m[1], m[2], strings.Fields(m[3]), m[4] == "true")
		}
	case action == "repeat-delivery" || action == "redirect-delivery":
		if id, targets, ok := strings.Cut(detail, ", to "); ok {
			return r.T("%s, to %s#delivery", id, r.storedTargets(targets))
		}
	case action == "add-webhook":
		if address, events, ok := strings.Cut(detail, ": "); ok {
			return address + ": " + r.eventLabels(parseKinds(splitList(events)))
		}
	}
	text := r.Fragment(strings.TrimSuffix(detail, ": ")) // a sent fax has no reason
	return strings.Replace(text, `"`+clientName+`"`, `"`+r.clientLabel(clientName)+`"`, 1)
}

// These expressions split stored details into their values.
var (
	tokenDetail = regexp.MustCompile(`^(token .*: )([a-z,]+)(, .*)$`)
	loginDetail = regexp.MustCompile(`^from (\S+) with "((?:[^"\\]|\\.)*)" by (.+)$`)
	mailDetail  = regexp.MustCompile(`^(.*); senders (.*); notify \[(.*)\]; link (true|false)$`)
)

// storedRights translates a result of fax.Rights.String and the remarks that follow it for a new account.
func (r *request) storedRights(detail string) string {
	names, remarks, _ := strings.Cut(detail, ", ")
	rights, err := fax.ParseRights(names)
	if err != nil {
		return r.Fragment(detail)
	}
	text := strings.TrimRight(describeRights(rights, r.Locale), ".。")
	if groups, ok := strings.CutPrefix(remarks, "in "); ok {
		remarks = r.T("groups: %s#account", groups)
	} else if address, ok := strings.CutPrefix(remarks, "visitor from "); ok {
		remarks = r.T("visitor from %s#account", address)
	} else if remarks == "visitor" {
		remarks = r.T("visitor#account")
	}
	return strings.TrimSuffix(text+"; "+remarks, "; ")
}

// storedLoginMethod translates the method by which a session was authenticated.
func (r *request) storedLoginMethod(method string) string {
	if before, after, ok := strings.Cut(method, ", checked locally without quorum"); ok {
		return r.T("%s, checked locally without quorum#login", r.storedLoginMethod(before+after))
	}
	if name, ok := strings.CutPrefix(method, "API token "); ok {
		return r.T("API token %s#login", name)
	}
	if node, ok := strings.CutPrefix(method, "token of "); ok {
		return r.T("token of %s#login", node)
	}
	switch method {
	case "password":
		return r.T("password#login")
	case "one-time code and password":
		return r.T("one-time code and password#login")
	}
	return method
}

// storedMail describes the mail settings of an account.
func (r *request) storedMail(address, senders string, notify []string, link bool) string {
	text := r.T("%s; senders %s; notifications: %s#mail", address, senders, cmp.Or(r.mailTopicLabels(notify), "–"))
	if link {
		return r.T("%s; link instead of attachment#mail", text)
	}
	return text
}

// storedTargets translates a result of fax.Target.String, or the new and old target of a redirection.
func (r *request) storedTargets(targets string) string {
	if to, from, ok := strings.Cut(targets, " instead of "); ok {
		return r.T("%s instead of %s#delivery", r.storedTargets(to), r.storedTargets(from))
	}
	kind, place, _ := strings.Cut(targets, " ")
	return r.deliveryOption(kind).Text + " " + place
}

// storedPeriod translates a result of fax.RetentionRule.Period, or "no rule".
func (r *request) storedPeriod(period string) string {
	var days int
	if _, err := fmt.Sscanf(period, "%d day", &days); err == nil {
		return r.T("%d day|%d days", days)
	}
	return r.Phrase(period)
}

// storedPolicyRule translates the description of a changed policy rule. The value stays as it is.
func (r *request) storedPolicyRule(detail string) string {
	if rest, ok := strings.CutPrefix(detail, "site "); ok {
		site, rule, _ := strings.Cut(rest, ": ")
		return r.T("site %s#policy", site) + ": " + r.storedPolicyRule(rule)
	}
	if value, ok := strings.CutPrefix(detail, "locked to "); ok {
		return r.T("locked to %s#policy", value)
	}
	if value, ok := strings.CutPrefix(detail, "default "); ok {
		return r.T("default %s#policy", value)
	}
	return r.Phrase(detail)
}

// clientLabel returns the display name of the program that opened a session.
func (r *request) clientLabel(client string) string {
	if client == clientName {
		return r.T("web client")
	}
	return client
}

// faxName names a fax by its sender or recipient. It returns "" if the user cannot see the fax.
func (r *request) faxName(id string) string {
	if id == "" {
		return ""
	}
	switch received, job, _ := r.visit.LookUpFax(r.Context(), id); { // after an error, the page shows the ID
	case received != nil:
		return r.T("Fax from %s", locale.KeepNumbers(senderOf(*received, r.Locale)))
	case job != nil:
		return r.T("Fax to %s", locale.KeepNumbers(jobView(*job, r.Locale).Name))
	}
	return ""
}

func (r *request) exportActivity() error { return api.Export(r.Context(), r.visit, r.w, r.cfg.Log) }
