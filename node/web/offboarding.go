package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// referenceTexts holds the heading for each kind of reference, and the label of the choice that
// ends it.
var referenceTexts = map[fax.ReferenceKind]struct{ heading, end string }{
	fax.RefReceived:    {msg("Open received faxes"), msg("Make them unassigned")},
	fax.RefScheduled:   {msg("Pending outgoing faxes"), msg("Stop them")},
	fax.RefRoutes:      {msg("Fax numbers#offboarding"), msg("Take the account out")},
	fax.RefRules:       {msg("Routing rules#offboarding"), msg("Remove the actions that depend on the account")},
	fax.RefWebhooks:    {msg("Webhooks#offboarding"), msg("Remove them")},
	fax.RefDepartments: {msg("Departments#offboarding"), msg("Take the account out")},
	fax.RefBooks:       {msg("Shared address books#offboarding"), msg("Take the account out")},
	fax.RefTokens:      {msg("API tokens and printer address"), msg("Remove them")},
	fax.RefDeputies:    {heading: msg("People who need another deputy")},
	fax.RefMail:        {msg("Mail addresses#offboarding"), msg("Remove them")},

	fax.RefUnstaffed:    {heading: msg("Departments in which nobody else works")},
	fax.RefMembers:      {heading: msg("Members")},
	fax.RefManagers:     {heading: msg("Helpdesks and applications")},
	fax.RefDestinations: {heading: msg("Destinations")},
	fax.RefDeliveries:   {heading: msg("Pending deliveries")},
	fax.RefCovers:       {heading: msg("Cover pages")},
	fax.RefSettings:     {heading: msg("Settings")},
	fax.RefBlockers:     {heading: msg("Servers, dial plan rules and locked settings to remove first")},
}

// offboardingPage is the data of the page that lists what refers to an account.
type offboardingPage struct {
	Name, Successor, Wrong string
	FullName               string
	Accounts               []option // possible successors
	Sections               []referenceSection
	Done                   bool
	MayJoin, Join          bool // see fax.Offboarding.Join
}

type referenceSection struct {
	fax.ReferenceList
	Heading string
	More    int // references that are not listed
	Rows    []tableRow
	Choices []option
	Chosen  string
}

// setBlocked returns the handler of the form that blocks or unblocks an account.
func setBlocked(blocked bool) func(*request, string) error {
	return func(r *request, name string) error {
		return r.visit.BlockAccount(r.Context(), name, blocked)
	}
}

func (r *request) offboarding() error {
	p := offboardingPage{Name: r.FormValue("name")}
	if r.FormValue("done") != "" { // the address may be old or edited, so the account's state decides
		accounts, err := r.visit.Accounts(r.Context())
		if err != nil {
			return err
		}
		p.Done = !slices.ContainsFunc(accounts, func(a fax.Account) bool { return fax.Fold(a.Name) == fax.Fold(p.Name) && !a.Blocked })
	}
	return r.renderOffboarding(http.StatusOK, p)
}

// renderOffboarding completes p and shows it, with the choices of the posted form, if any.
func (r *request) renderOffboarding(code int, p offboardingPage) error {
	lists, err := r.visit.References(r.Context(), p.Name)
	if err != nil && (!p.Done || fax.KindOf(err) != fax.NotFound) { // nothing is left of a removed account
		return err
	}
	p.FullName, p.Accounts = r.fullName(p.Name), r.accountOptions()
	p.MayJoin, p.Join = r.session().Rights.Has(fax.MayAdminister), r.PostFormValue("join") != ""
	for _, list := range lists {
		texts, s := referenceTexts[list.Kind], r.referenceSection(list)
		personal := func(item fax.Reference) bool { return item.Departments == "" }
		if texts.end == "" || list.Kind == fax.RefReceived && s.More == 0 && !slices.ContainsFunc(list.Items, personal) {
			p.Sections = append(p.Sections, s) // there is nothing to choose
			continue
		}
		if list.Kind.Transferable() {
			s.Choices = append(s.Choices, option{string(fax.DisposalHandOver), r.T("Hand over to the successor")})
		}
		s.Choices = append(s.Choices, option{string(fax.DisposalEnd), r.T(texts.end)})
		if list.Kind != fax.RefTokens {
			s.Choices = append(s.Choices, option{string(fax.DisposalKeep), r.T("Leave as is")})
		}
		s.Chosen = cmp.Or(r.PostFormValue(string(list.Kind)), s.Choices[0].Value)
		p.Sections = append(p.Sections, s)
	}
	return r.render(code, "offboarding", r.T("Offboard %s", p.Name), "/admin/people", p)
}

func (r *request) referenceSection(list fax.ReferenceList) referenceSection {
	s := referenceSection{ReferenceList: list, Heading: r.T(referenceTexts[list.Kind].heading), More: list.Count - len(list.Items)}
	for _, item := range list.Items {
		s.Rows = append(s.Rows, r.referenceRow(list.Kind, item))
	}
	return s
}

func (r *request) referenceRow(kind fax.ReferenceKind, item fax.Reference) tableRow {
	row := tableRow{Cells: []string{item.Name}, Note: item.Detail}
	switch kind {
	case fax.RefDeputies, fax.RefMembers:
		row.Cells[0], row.Link = r.fullName(item.Name), personAddress(item.Name)
	case fax.RefReceived, fax.RefScheduled, fax.RefDeliveries:
		row.Cells[0], row.Link = fmt.Sprintf("%s (%.8s)", r.faxName(item.Name), item.Name), "/fax/"+item.Name
	}
	switch {
	case item.Departments == "":
	case kind == fax.RefReceived:
		row.Note = r.T("Returns to %s.", item.Departments)
	default:
		row.Note = r.T("Only a member of %s can take it over. Otherwise it is put on hold.", item.Departments)
	}
	return row
}

func (r *request) offboard() (err error) {
	name, plan := r.PostFormValue("name"), fax.Offboarding{Successor: strings.TrimSpace(r.PostFormValue("successor"))}
	plan.Join = r.PostFormValue("join") != ""
	for _, kind := range fax.ReferenceKinds() {
		switch choice := fax.Disposal(r.PostFormValue(string(kind))); {
		case choice == fax.DisposalEnd, kind == fax.RefTokens:
			plan.End = append(plan.End, kind)
		case choice != fax.DisposalHandOver: // includes the kinds that the page did not show
			plan.Keep = append(plan.Keep, kind)
		case plan.Successor == "":
			err = fax.Errorf(fax.Invalid, "Name a successor, or choose not to hand anything over.")
		}
	}
	if err == nil {
		_, err = r.visit.Offboard(r.Context(), name, plan)
	}
	switch kind := fax.KindOf(err); {
	case err == nil:
		http.Redirect(r.w, r.Request, "/admin/person/offboard?"+url.Values{"name": {name}, "done": {"1"}}.Encode(), http.StatusSeeOther)
	case kind == fax.Invalid || kind == fax.Conflict || kind == fax.NotFound:
		return r.renderOffboarding(httpStatus(err), offboardingPage{Name: name, Successor: plan.Successor, Wrong: r.ErrorText(err)})
	}
	return err
}
