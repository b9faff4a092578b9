package web

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/shell"
)

const (
	joinPath  = "/admin/join"
	joinHours = 24 // default validity of a join token
)

// joinPage is the data of the page "Add a site".
type joinPage struct {
	Command string // with a new token, which is shown only once
	Hours   int
	Sites   []option
	Kinds   []siteKind
	Tokens  []joinRow
	Form    form
}

type joinRow struct {
	fax.JoinToken
	Left  int // remaining uses
	Until string
}

func (r *request) join() error {
	return r.renderJoin(http.StatusOK, form{Done: joinActions[r.URL.Query().Get("done")].done}, "")
}

func (r *request) renderJoin(code int, f form, token string) error {
	tokens, err := r.visit.JoinTokens(r.Context())
	if err != nil {
		return err
	}
	nodes, err := r.visit.Cluster(r.Context())
	if err != nil {
		return err
	}
	p := joinPage{Hours: joinHours, Sites: optionsOf(r.siteNames()...), Kinds: []siteKind{mainSite, branchSite}, Form: f}
	if i := slices.IndexFunc(nodes, func(n fax.NodeStatus) bool { return n.Node.Name == r.cfg.Node }); i >= 0 && token != "" {
		p.Command = joinCommand(token, r.field("site"), nodes[i].Node.PeerAddr, fmt.Sprint(r.Context().Value(http.LocalAddrContextKey)))
	}
	for _, t := range tokens {
		if left := t.Uses - len(t.Joins); left > 0 && t.Revoked == 0 && t.Expires.Time().After(r.Now) {
			p.Tokens = append(p.Tokens, joinRow{t, left, r.ShortTime(t.Expires.Time())})
		}
	}
	return r.render(code, "join", r.T("Add a site"), joinPath, p)
}

// siteNames returns the names of all sites, as suggestions. It returns none after an error.
func (r *request) siteNames() (names []string) {
	sites, _ := r.visit.Sites(r.Context())
	for _, s := range sites {
		names = append(names, s.Name)
	}
	return names
}

// joinCommand returns the shell command that joins a machine to the cluster and starts its node.
// If this node's web address, local, has port 443, so does the new node's: the public URL then works
// at either.
func joinCommand(token, site, peer, local string) string {
	command := "sudo faxmeshd join"
	if strings.HasSuffix(local, ":443") {
		command += " --web-listen :443"
	}
	if site != "" {
		command += " --site " + shell.Word(site)
	}
	return command + " --token " + token + " " + shell.Word(peer) + " && sudo systemctl enable --now faxmeshd"
}

// joinActions handles the forms of the page "Add a site". joinAction adds token creation.
var joinActions = map[string]formAction{
	"revoke": {func(r *request) error {
		return r.visit.RevokeToken(r.Context(), r.field("token"))
	}, msg("Token revoked. Servers that have already joined with it are not affected.")},
}

func (r *request) joinAction() error {
	token := ""
	actions := maps.Clone(joinActions)
	actions["token"] = formAction{run: func(r *request) (err error) {
		uses, usesErr := r.number("uses")
		hours, hoursErr := r.number("hours")
		if err := cmp.Or(usesErr, hoursErr); err != nil {
			return err
		}
		if err := r.prepareSite(r.field("site"), r.field("kind")); err != nil {
			return err
		}
		token, err = r.visit.NewToken(r.Context(), cmp.Or(uses, 1), cmp.Or(hours, joinHours))
		return err
	}}
	return r.runAction(actions, joinPath, func(code int, f form) error { return r.renderJoin(code, f, token) })
}

// prepareSite stores the kind of the site that a server is about to join. kind is "main", "branch", or
// "" to keep that of an existing site. Without a name, the join asks for the site.
func (r *request) prepareSite(name, kind string) error {
	sites, err := r.visit.Sites(r.Context())
	if err == nil && name != "" {
		err = naming.CheckSite(name)
	}
	if err != nil {
		return err
	}
	_, known := sites.Find(name)
	switch {
	case kind == "" && (known || name == ""):
		return nil
	case kind == "":
		return fax.Errorf(fax.Invalid, "Choose whether the site is a main site or a branch.")
	}
	edits, err := sites.PrepareJoin(name, kind == branchSite.Value)
	if len(edits) > 0 {
		_, err = r.visit.ChangeSettings(r.Context(), edits)
	}
	return err
}
