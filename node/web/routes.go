package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const routesPath = "/admin/routes"

// routesPage is the data of the page "Routing": rules, routes and departments.
type routesPage struct {
	Rules       *rulesSection
	Routes      []routeRow // without the default
	Default     string     // accounts of the route without number and caller
	Departments []departmentRow
	Unproven    string // see fax.UnprovenNumbers
	Accounts    []option
	Form        form
}

type routeRow struct {
	fax.Route
	From, To, Who string
	Change        string // URL of the edit form
}

type departmentRow struct {
	fax.Department
	People, Receives string
	Change           string
}

func (r *request) routes() error {
	return r.renderRoutes(http.StatusOK, form{Done: routeActions[r.URL.Query().Get("done")].done})
}

func (r *request) renderRoutes(code int, f form) error {
	routes, err := r.visit.Routes(r.Context())
	if err != nil {
		return err
	}
	departments, err := r.visit.Departments(r.Context())
	if err != nil {
		return err
	}
	rules, err := r.rulesSection(&f)
	if err != nil {
		return err
	}
	p := routesPage{Rules: rules, Accounts: r.accountOptions(), Form: f}
	if numbers, err := r.visit.OwnNumbers(r.Context()); err == nil {
		p.Unproven = fax.UnprovenNumbers(numbers)
	}
	q := r.URL.Query()
	for _, x := range slices.DeleteFunc(routes, func(x fax.Route) bool { return x.Owned }) { // see numbersPanel
		if x.Number+x.Caller == "" {
			p.Default = strings.Join(x.Accounts, ", ")
			continue
		}
		p.Routes = append(p.Routes, routeRow{
			Route: x, From: cmp.Or(x.Caller, r.T("anybody")), To: cmp.Or(x.Number, r.T("any other number")), Who: strings.Join(r.fullNames(x.Accounts), ", "),
			Change: routesPath + "?" + url.Values{"number": {x.Number}, "caller": {x.Caller}}.Encode() + "#route",
		})
		if f.Name == "" && q.Has("number") && q.Get("number") == x.Number && q.Get("caller") == x.Caller {
			p.Form = filled("route", routeValues(x))
		}
	}
	if f.Name == "" && q.Has("department") {
		p.Form.Name = "department" // opens the empty form, unless a department has the name
	}
	for _, d := range departments {
		p.Departments = append(p.Departments, departmentRow{
			Department: d, People: r.describeMembers(d), Receives: strings.Join(slices.Concat(d.Numbers, d.Lines), ", "),
			Change: routesPath + "?" + url.Values{"department": {d.Name}}.Encode() + "#department",
		})
		if f.Name == "" && q.Get("department") == d.Name {
			p.Form = filled("department", departmentFields(d))
		}
	}
	return r.render(code, "routes", r.T("Routing"), routesPath, p)
}

// routeValues returns the form values for editing x.
func routeValues(x fax.Route) url.Values {
	return url.Values{"is": {"1"}, "number": {x.Number}, "caller": {x.Caller}, "accounts": {strings.Join(x.Accounts, ", ")}}
}

// LoadedDefault returns the field "loaded" of the form for the default accounts.
func (p routesPage) LoadedDefault() string { return url.Values{"accounts": {p.Default}}.Encode() }

func (r *request) describeMembers(d fax.Department) string {
	var all []string
	for _, name := range d.Supervisors {
		all = append(all, r.T("%s (supervisor)", r.fullName(name)))
	}
	return strings.Join(append(all, r.fullNames(plainMembers(d))...), ", ")
}

func plainMembers(d fax.Department) []string {
	return slices.DeleteFunc(slices.Clone(d.Members), func(name string) bool { return fax.Names(d.Supervisors, name) })
}

// departmentFields returns the form values for editing d. The field named "is" holds d's
// current name.
func departmentFields(d fax.Department) url.Values {
	return valuesOf(map[string]string{
		"is": d.Name, "name": d.Name, "supervisors": strings.Join(d.Supervisors, ", "), "members": strings.Join(plainMembers(d), ", "),
		"numbers": strings.Join(d.Numbers, ", "), "lines": strings.Join(d.Lines, ", "), "printer": d.Printer,
		"directory-group": d.DirectoryGroup, "supervisor-group": d.SupervisorGroup,
		"caller-id": d.CallerID, "station-id": d.StationID,
	})
}

// routeActions handles the forms of the page "Routing".
var routeActions = map[string]formAction{
	"rule":        {(*request).saveRoutingRule, msg("Rule saved. It applies to faxes received from now on.")},
	"move-rule":   {(*request).moveRoutingRule, msg("Rule moved.")},
	"remove-rule": {(*request).dropRoutingRule, msg("Rule removed.")},
	"read":        {func(r *request) error { return r.visit.ReadExisting(r.Context()) }, msg("The existing faxes are being read in the background.")},
	"route":       {(*request).saveRoute, msg("Route saved. It applies to faxes received from now on.")},
	"default":     {(*request).saveDefaultRoute, msg("Default accounts saved.")},
	"remove": {func(r *request) error {
		return r.visit.PutRoute(r.Context(), fax.Route{Number: r.field("number"), Caller: r.field("caller")})
	}, msg("Route removed.")},
	"department": {(*request).saveDepartment, msg("Department saved.")},
	"close": {func(r *request) error {
		return r.visit.DropDepartment(r.Context(), r.field("name"), r.field("successor"))
	}, msg("Department removed. Its faxes are kept.")},
}

func (r *request) routeAction() error { return r.runAction(routeActions, routesPath, r.renderRoutes) }

func (r *request) saveDefaultRoute() error {
	routes, err := r.visit.Routes(r.Context())
	if err != nil {
		return err
	}
	var accounts []string
	if i := slices.IndexFunc(routes, func(x fax.Route) bool { return x.Number+x.Caller == "" }); i >= 0 {
		accounts = routes[i].Accounts
	}
	if err := r.mergeEdit(url.Values{"accounts": {strings.Join(accounts, ", ")}}); err != nil {
		return err
	}
	return r.visit.PutRoute(r.Context(), fax.Route{Accounts: splitList(r.field("accounts"))})
}

// saveRoute changes the accounts of a route, which its called number and caller ID identify. The
// page offers no new routes, but the released request still creates one.
func (r *request) saveRoute() error {
	edited := func(x fax.Route) bool { return x.Number == r.field("number") && x.Caller == r.field("caller") }
	if err := mergeRecord(r, r.visit.Routes, edited, routeValues); err != nil {
		return err
	}
	x := fax.Route{Number: r.field("number"), Caller: r.field("caller"), Accounts: splitList(r.field("accounts"))}
	if len(x.Accounts) == 0 {
		return fax.Errorf(fax.Invalid, "enter at least one account to receive these faxes")
	}
	if r.field("is") == "" {
		all, err := r.visit.Routes(r.Context())
		if err != nil {
			return err
		}
		if slices.ContainsFunc(all, func(has fax.Route) bool { return has.Number == x.Number && has.Caller == x.Caller }) {
			return fax.Errorf(fax.Exists, "a route for this number and caller already exists: edit that route instead")
		}
	}
	return r.visit.PutRoute(r.Context(), x)
}

func (r *request) saveDepartment() error {
	name, is := r.field("name"), r.field("is")
	var has fax.Department
	if is != "" {
		all, err := r.visit.Departments(r.Context())
		if err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(d fax.Department) bool { return d.Name == is })
		if i < 0 {
			return fax.Errorf(fax.NotFound, "department %q no longer exists", is)
		}
		has, name = all[i], is
		if err := r.mergeEdit(departmentFields(has)); err != nil {
			return err
		}
	}
	return r.visit.PutDepartment(r.Context(), name, is == "", has.EditTo(fax.Department{
		Supervisors: splitList(r.field("supervisors")), Members: splitList(r.field("members")), Numbers: splitList(r.field("numbers")), Lines: splitList(r.field("lines")), Printer: r.field("printer"),
		DirectoryGroup: r.field("directory-group"), SupervisorGroup: r.field("supervisor-group"),
		CallerID: r.field("caller-id"), StationID: r.field("station-id"),
	}))
}
