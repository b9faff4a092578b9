package web

import (
	"net/http"
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const removalPath = "/admin/remove"

// removals describes the form that removes each kind of object.
var removals = map[fax.ObjectKind]removalForm{
	fax.ObjectAccount: {
		List:   "/admin/people",
		Action: "/admin/person/delete",
		Field:  "name",
		Effects: msg("Its numbers become free, and rules lose the actions that depend on it. Its open faxes become unassigned, " +
			"and its pending faxes are put on hold. To hand these to a successor, offboard the person first."),
	},
	fax.ObjectDepartment: {
		List:   routesPath,
		Action: routesPath + "/close",
		Field:  "name",
		Effects: msg("Its members lose its faxes, its numbers become free, and its webhooks and pending prints are removed. " +
			"Rules, destinations and settings no longer name it. Its faxes and its retention period are kept."),
	},
	fax.ObjectSite: {
		List:   sitesPath,
		Action: sitesPath + "/remove-site",
		Field:  "site",
		Effects: msg("The site's settings and trunks are removed with it. " +
			"Its departments and their numbers stay, and still get colleagues' faxes: remove them under Routing."),
	},
	fax.ObjectDestination: {
		List:    destinationsPath,
		Action:  destinationsPath + "/remove",
		Field:   "name",
		Effects: msg("Papers that are not yet delivered return to their teams."),
	},
}

type removalForm struct {
	List    string // the page that lists such objects
	Action  string
	Field   string // holds the object's name
	Effects string
}

// removalPage is the data of the page that lists an object's dependents, and asks whether to remove it.
type removalPage struct {
	removalForm
	Name       string
	Sections   []referenceSection
	Successors []option // for the open faxes of a department
}

func removalAddress(kind fax.ObjectKind, name string) string {
	return removalPath + "?" + url.Values{"kind": {string(kind)}, "name": {name}}.Encode()
}

func (r *request) confirmRemoval() error {
	kind := fax.ObjectKind(r.FormValue("kind"))
	p := removalPage{removalForm: removals[kind], Name: r.FormValue("name")}
	lists, err := r.visit.Dependents(r.Context(), kind, p.Name)
	if err != nil {
		return err
	}
	for _, list := range lists {
		p.Sections = append(p.Sections, r.referenceSection(list))
		if kind != fax.ObjectDepartment || list.Kind != fax.RefReceived {
			continue
		}
		departments, err := r.visit.Departments(r.Context())
		if err != nil {
			return err
		}
		for _, d := range departments {
			if fax.Fold(d.Name) != fax.Fold(p.Name) {
				p.Successors = append(p.Successors, option{d.Name, d.Name})
			}
		}
		p.Successors = append(p.Successors, option{"", r.T("Make them unassigned")})
	}
	return r.render(http.StatusOK, "removal", r.T("Remove %s?", p.Name), p.List, p)
}
