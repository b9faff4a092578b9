package web

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const groupsPath = "/admin/groups"

// groupsPage is the data of the page "Groups". A group grants rights to its members.
type groupsPage struct {
	Groups []accessRow
	Rights []rightChoice // check boxes of the form
	Form   form
}

type accessRow struct {
	fax.Group
	May    string
	People int
	Change string // URL of the edit form; "" for a built-in group
}

func (r *request) groups() error {
	return r.renderGroups(http.StatusOK, form{Done: groupActions[r.URL.Query().Get("done")].done})
}

func (r *request) renderGroups(code int, f form) error {
	groups, err := r.visit.Groups(r.Context())
	if err != nil {
		return err
	}
	accounts, err := r.visit.Accounts(r.Context())
	if err != nil {
		return err
	}
	p := groupsPage{Form: f, Rights: rightsIn(r.rights())}
	for _, g := range groups {
		row := accessRow{Group: g, May: describeRights(g.Rights, r.Locale)}
		for _, a := range accounts {
			if fax.Names(a.Groups, g.Name) {
				row.People++
			}
		}
		if !g.Standing {
			row.Change = groupsPath + "?" + url.Values{"group": {g.Name}}.Encode() + "#group"
		}
		if f.Name == "" && !g.Standing && r.URL.Query().Get("group") == g.Name {
			p.Form, p.Rights = filled("group", groupValues(g)), rightsIn(g.Rights)
		}
		p.Groups = append(p.Groups, row)
	}
	return r.render(code, "groups", r.T("Groups"), groupsPath, p)
}

// groupValues returns the form values for editing g.
func groupValues(g fax.Group) url.Values {
	return url.Values{"is": {g.Name}, "directory-group": {g.MappedFrom()}, "was-directory-group": {g.MappedFrom()}, "right": rightValues(g.Rights)}
}

// groupActions handles the forms of the page "Groups".
var groupActions = map[string]formAction{
	"group": {func(r *request) error {
		name, is := r.field("name"), r.field("is")
		if is != "" {
			name = is
		}
		if err := mergeRecord(r, r.visit.Groups, func(g fax.Group) bool { return g.Name == is }, groupValues); err != nil {
			return err
		}
		g := fax.Group{Name: name, Rights: r.rights()}
		if from := r.field("directory-group"); from != r.field("was-directory-group") {
			g.DirectoryGroup = &from
		}
		return r.visit.PutGroup(r.Context(), g, is == "")
	}, msg("Group saved. Its rights apply immediately.")},
	"remove": {func(r *request) error {
		return r.visit.DropGroup(r.Context(), r.field("is"))
	}, msg("Group removed. Its members keep their own rights.")},
}

func (r *request) groupAction() error { return r.runAction(groupActions, groupsPath, r.renderGroups) }

func (r *request) setGroups(name string) error {
	if err := r.mergeAccess(name); err != nil {
		return err
	}
	return r.visit.SetGroups(r.Context(), name, slices.Clone(r.PostForm["group"]))
}
