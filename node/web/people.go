package web

import (
	"cmp"
	"math"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

const (
	peoplePageSize = 100 // accounts per page
	maxLoginPages  = 5   // pages of the activity record searched for sign-ins
)

// peoplePage is the data of the page "People": accounts and sessions.
type peoplePage struct {
	Search   string
	People   []personRow
	More     string // URL of the next page
	Sessions []sessionRow
}

type personRow struct {
	Name, Address string
	Departments   []string
	Numbers       []string
	Mail          string
	May           string
	State         badge
	Last          string // sign-in
}

type sessionRow struct {
	ID, Account, Address  string
	FullName              string
	Where                 string // client and IP address
	Node, Since, Activity string
	Here                  bool // the session of the current request
	Back                  string
}

type rightChoice struct {
	Bit     fax.Rights
	Word    string
	Granted bool
}

// rightLabels lists the rights with their labels.
var rightLabels = []rightChoice{
	{Bit: fax.MaySend, Word: msg("send faxes")},
	{Bit: fax.MaySendUrgent, Word: msg("send urgent faxes, which go first")},
	{Bit: fax.MaySeeReceived, Word: msg("read all received faxes")},
	{Bit: fax.MayAssign, Word: msg("forward received faxes to anyone")},
	{Bit: fax.MaySeeDepartment, Word: msg("see faxes sent by own department")},
	{Bit: fax.MayAssignDepartment, Word: msg("forward faxes within own department")},
	{Bit: fax.MaySeeAll, Word: msg("see everyone's faxes")},
	{Bit: fax.MayDelete, Word: msg("delete faxes for everyone")},
	{Bit: fax.MayEditShared, Word: msg("edit shared address books")},
	{Bit: fax.MaySendForOthers, Word: msg("send for others, as a HylaFAX bridge")},
	{Bit: fax.MayAudit, Word: msg("read the activity record and reports")},
	{Bit: fax.MayHelpdesk, Word: msg("manage the people of chosen departments")},
	{Bit: fax.MayAdminister, Word: msg("manage accounts, rules and servers")},
}

func rightsIn(has fax.Rights) []rightChoice {
	all := slices.Clone(rightLabels)
	for i := range all {
		all[i].Granted = has.Has(all[i].Bit)
	}
	return all
}

// rightValues returns the form values of the check boxes for the rights in has.
func rightValues(has fax.Rights) (all []string) {
	for _, c := range rightsIn(has) {
		if c.Granted {
			all = append(all, strconv.FormatUint(uint64(c.Bit), 10))
		}
	}
	return all
}

func describeRights(has fax.Rights, l *locale.Locale) string {
	switch {
	case has == 0:
		return l.T("Read assigned faxes only")
	case has.Has(fax.Administrator):
		return l.T("Everything")
	}
	var words []string
	for _, c := range rightsIn(has) {
		if c.Granted {
			words = append(words, l.T(c.Word))
		}
	}
	return l.Stop(locale.Capitalize(strings.Join(words, "; ")))
}

// peopleFacts holds what only administrators learn about people. The maps have account names as keys.
type peopleFacts struct {
	online      []fax.Online
	numbers     map[string][]string
	departments map[string][]string
	mail        map[string]string
	last        logins
}

func (r *request) administers() bool { return r.session().Rights.Has(fax.MayAdminister) }

// aboutPeople returns nothing to a helpdesk. See lastLogins for account.
func (r *request) aboutPeople(account string) (f peopleFacts, err error) {
	if !r.administers() {
		return f, nil
	}
	if f.online, err = r.visit.Sessions(r.Context()); err != nil {
		return f, err
	}
	mailAccounts, mailErr := r.visit.MailAccounts(r.Context())
	f.numbers, err = r.numbersByAccount()
	if err = cmp.Or(err, mailErr); err != nil && fax.KindOf(err) != fax.Unsupported {
		return f, err
	}
	departments, err := r.visit.Departments(r.Context())
	if err != nil {
		return f, err
	}
	f.departments = map[string][]string{}
	for _, d := range departments {
		for _, member := range d.Members {
			f.departments[member] = append(f.departments[member], d.Name)
		}
	}
	f.mail = map[string]string{}
	for _, m := range mailAccounts {
		f.mail[m.Account] = m.Address
	}
	f.last, err = r.lastLogins(account)
	return f, err
}

func (r *request) people() error {
	accounts, err := r.visit.Accounts(r.Context())
	if err != nil {
		return err
	}
	about, err := r.aboutPeople("")
	if err != nil {
		return err
	}
	online, numbers, mail, last := about.online, about.numbers, about.mail, about.last
	p := peoplePage{Search: strings.TrimSpace(r.URL.Query().Get("search")), Sessions: r.sessionRows(online, "/admin/people")}
	accounts = slices.DeleteFunc(accounts, func(a fax.Account) bool {
		return !strings.Contains(fax.Fold(a.Name+"\n"+a.PersonName()+"\n"+mail[a.Name]), fax.Fold(p.Search)) && !hasDigits(strings.Join(numbers[a.Name], " "), p.Search)
	})
	from, _ := strconv.Atoi(r.URL.Query().Get("from")) // an invalid offset counts as 0
	accounts = accounts[min(max(0, from), len(accounts)):]
	if len(accounts) > peoplePageSize {
		accounts = accounts[:peoplePageSize]
		p.More = "/admin/people?" + url.Values{"search": {p.Search}, "from": {strconv.Itoa(max(0, from) + peoplePageSize)}}.Encode()
	}
	for _, a := range accounts {
		p.People = append(p.People, personRow{
			Name:        r.fullName(a.Name),
			Address:     personAddress(a.Name),
			Departments: about.departments[a.Name],
			Numbers:     numbers[a.Name],
			Mail:        mail[a.Name],
			May:         describeRights(a.Rights, r.Locale),
			State:       accountBadge(a, online, r.Locale),
			Last:        last.of(a.Name, r.Locale),
		})
	}
	return r.render(http.StatusOK, "people", r.T("People"), "/admin/people", p)
}

// fullName returns an account's name for administrators: with the full name of its person, if that is known.
func (r *request) fullName(account string) string {
	var name string
	switch {
	case account == "":
	case r.administers(): // a refusal would be recorded
		name, _ = r.visit.FullName(r.Context(), account) // after an error, the account's name will do
	case r.session().Rights&(fax.MayHelpdesk|fax.MayAudit) != 0:
		name = r.visit.PersonName(r.Context(), account)
	}
	if name != "" && name != account {
		return name + " (" + account + ")"
	}
	return account
}

// fullNames applies fullName to a list of accounts.
func (r *request) fullNames(accounts []string) (all []string) {
	for _, account := range accounts {
		all = append(all, r.fullName(account))
	}
	return all
}

// accountOptions returns the suggestions for an input that takes an account's name. There are none
// after an error, or if there are too many for a browser's list.
func (r *request) accountOptions() (all []option) {
	const most = 2000
	if accounts, _ := r.visit.Accounts(r.Context()); len(accounts) <= most {
		for _, a := range accounts {
			all = append(all, option{a.Name, r.fullName(a.Name)})
		}
	}
	return all
}

func personAddress(name string) string {
	return "/admin/person?" + url.Values{"name": {name}}.Encode()
}

// accountBadge shows whether an account is signed in, must change its password, or is
// temporary.
func accountBadge(a fax.Account, online []fax.Online, l *locale.Locale) badge {
	switch {
	case slices.ContainsFunc(online, func(o fax.Online) bool { return fax.Fold(o.Account) == fax.Fold(a.Name) }):
		return badge{Colour: "good", Sign: "tick", Text: l.T("Signed in")}
	case a.Blocked:
		return badge{Colour: "warn", Sign: "stop", Text: l.T("Blocked#account")}
	case a.Disabled():
		return badge{Colour: "warn", Sign: "stop", Text: l.T("Disabled by the identity provider")}
	case a.MustChange:
		return badge{Colour: "warn", Sign: "stop", Text: l.T("Password change required")}
	case a.Program:
		return badge{Text: l.T("Application"), Sign: "forward"}
	case a.Visitor:
		return badge{Text: l.T("Visitor"), Sign: "clock"}
	case online == nil: // a helpdesk sees no sessions
		return badge{Text: l.T("Active#account"), Sign: "me"}
	}
	return badge{Text: l.T("Not signed in"), Sign: "me"}
}

// sessionRows prepares sessions for display. Ending a session redirects to returnURL.
func (r *request) sessionRows(online []fax.Online, returnURL string) (all []sessionRow) {
	for _, o := range online {
		where := o.Remote
		if host, _, err := net.SplitHostPort(o.Remote); err == nil {
			where = host
		}
		x := sessionRow{
			ID:       o.ID,
			Account:  o.Account,
			FullName: r.fullName(o.Account),
			Address:  personAddress(o.Account),
			Where:    r.clientLabel(o.Client) + ", " + where,
			Node:     o.Node,
			Since:    r.ShortTime(o.Since.Time()),
			Here:     o.ID == r.session().ID,
			Back:     returnURL,
		}
		if o.Active != 0 {
			x.Activity = r.ShortTime(o.Active.Time())
		}
		all = append(all, x)
	}
	return all
}

// logins holds the last sign-in time of accounts, by case-folded name.
type logins struct {
	at    map[string]fax.Millis
	since fax.Millis // time of the oldest entry searched; 0 if the search was complete
}

func (seen logins) of(name string, l *locale.Locale) string {
	switch at := seen.at[fax.Fold(name)]; {
	case at != 0:
		return l.ShortTime(at.Time())
	case seen.since != 0:
		return l.T("before %s", l.Date(seen.since.Time()))
	}
	return l.T("never")
}

// lastLogins searches the recent audit log for the last sign-in of account, or of all accounts
// if it is "".
func (r *request) lastLogins(account string) (logins, error) {
	l := logins{at: map[string]fax.Millis{}}
	f := fax.ActivityFilter{Newest: true, What: "login", Account: account}
	for range maxLoginPages {
		entries, more, err := r.visit.Activity(r.Context(), f)
		if err != nil && fax.KindOf(err) == fax.Unavailable { // older entries are archived at another site
			l.since = cmp.Or(l.since, fax.At(time.Now()))
			break
		} else if err != nil {
			return l, err
		}
		for _, e := range entries {
			who, _, _ := strings.Cut(e.Who, "/") // API tokens are recorded as account/token
			if who = fax.Fold(who); l.at[who] == 0 {
				l.at[who] = e.At
			}
			l.since = e.At
		}
		if l.at[fax.Fold(account)] != 0 {
			break
		}
		if more == 0 {
			l.since = r.expiredUntil()
			break
		}
		f.Before, l.since = more, cmp.Or(l.since, fax.At(time.Now()))
	}
	return l, nil
}

// expiredUntil returns the time of the oldest activity entry if earlier ones have expired, or 0.
func (r *request) expiredUntil() fax.Millis {
	oldest, _, err := r.visit.Activity(r.Context(), fax.ActivityFilter{Before: math.MaxInt64, Limit: 1})
	if err != nil || len(oldest) == 0 || oldest[0].Seq <= 1 { // the search has just covered that entry
		return 0
	}
	return oldest[0].At
}

func (r *request) rights() (all fax.Rights) {
	for _, text := range r.PostForm["right"] {
		if bit, err := strconv.ParseUint(text, 10, 32); err == nil {
			all |= fax.Rights(bit) & fax.Known
		}
	}
	return all
}

func (r *request) endSession() error {
	if _, err := r.visit.EndSessions(r.Context(), r.PostFormValue("session"), ""); err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, r.back(), http.StatusSeeOther)
	return nil
}
