package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// topicPage is the data of a topic's page.
type topicPage struct {
	topic
	Section   string // for trunks, such as LINE1
	Scope     string // "", site:NAME or node:NAME
	Scopes    []option
	Common    []settingField
	Groups    []fieldGroup
	Trunks    []trunkCard
	Removable bool   // Section is a trunk with values in this scope
	Action    string // URL of the page, with its scope and trunk
	Form      form
	Undo      string // ID of the change that has just been saved; "0" if nothing had changed
	Result    *fax.SettingsTestResult
	Unsaved   bool             // the form has values that failed the test
	AlarmMail *fax.MailAccount // see alarmMailOffer
	Backups   []fax.NodeBackups
	When      func(fax.Millis) string
	Next      *link

	scope fax.SettingScope
	nodes []fax.NodeStatus
}

// fieldGroup is a folded part of a form.
type fieldGroup struct {
	Title  string
	Fields []settingField
}

func (p *topicPage) fields() []settingField {
	all := slices.Clone(p.Common)
	for _, g := range p.Groups {
		all = append(all, g.Fields...)
	}
	return all
}

// stored returns the current values of the fields that the browser submits, without secrets.
func (p *topicPage) stored() url.Values {
	values := url.Values{}
	for _, f := range p.fields() {
		if !f.Fixed && !f.Secret {
			values.Set(f.Name, f.Value)
		}
	}
	return values
}

// Suspect reports whether a step of the test that has not passed names key.
func (p *topicPage) Suspect(key string) bool {
	return p.Result != nil && slices.ContainsFunc(p.Result.Steps, func(s fax.TestStep) bool { return s.Result != fax.StepOK && slices.Contains(s.Keys, key) })
}

// Certificate returns the certificate that the test offers to trust, or "".
func (p *topicPage) Certificate() (pem string) {
	for _, s := range p.Result.Steps {
		pem = cmp.Or(pem, s.Certificate)
	}
	return pem
}

// NeedsAttention reports whether one of the fields is at fault, or must be entered again.
func (p *topicPage) NeedsAttention(fields []settingField) bool {
	return slices.ContainsFunc(fields, func(f settingField) bool {
		return f.Name == p.Form.Field || f.Secret && p.Form.Typed.Get(f.Name) != "" || f.Kind == "pem" && p.Suspect(f.Key)
	})
}

func scopeParam(site, node string) string {
	switch {
	case node != "":
		return "node:" + node
	case site != "":
		return "site:" + site
	}
	return ""
}

// loadTopic returns the page that the request's URL names, with the current values.
func (r *request) loadTopic() (p *topicPage, err error) {
	i := slices.IndexFunc(topics, func(t topic) bool { return t.Path == r.URL.Path })
	if i < 0 {
		return nil, fax.Errorf(fax.NotFound, "There are no such settings.")
	}
	query := r.URL.Query()
	p = &topicPage{topic: topics[i], Section: topics[i].section, Scope: query.Get("scope"), Next: r.nextStep(r.URL.Path)}
	if p.nodes, err = r.visit.Cluster(r.Context()); err != nil {
		return nil, err
	}
	if p.section == newTrunk {
		if err := r.chooseTrunk(p); err != nil {
			return nil, err
		}
		query.Set("line", p.Section)
	}
	if p.Path == locationTopic.Path && !query.Has("scope") {
		p.Scope = r.locationScope(p.nodes)
	}
	if err := r.chooseScope(p); err != nil {
		return nil, err
	}
	query.Set("scope", p.Scope)
	query.Del("saved")
	p.Action = p.Path + "?" + query.Encode()
	if err = r.loadFields(p); err == nil && p.Test == fax.TestMail && p.stored().Get("MAIL.SERVER") != "" {
		p.AlarmMail, err = r.alarmMailOffer()
	}
	return p, err
}

// locationScope returns the scope in which the page Location opens: this server's site, because other
// sites must not inherit its area code. While the server has no country, it is the cluster.
func (r *request) locationScope(nodes []fax.NodeStatus) string {
	for _, n := range nodes {
		if n.Node.Name == r.cfg.Node && n.Node.Location.Country != "" {
			return scopeParam(n.Node.Site, "")
		}
	}
	return ""
}

// chooseTrunk lists the trunks. It selects the one in the URL, or else the first stored one; "new"
// selects a section that no trunk or modem has.
func (r *request) chooseTrunk(p *topicPage) error {
	trunks, err := r.visit.Trunks(r.Context())
	if err == nil {
		p.Trunks, err = r.trunkCards(trunks)
	}
	if err != nil {
		return err
	}
	stored, err := r.visit.StoredSettings(r.Context())
	used := map[string]bool{}
	for _, s := range stored {
		section, _, _ := strings.Cut(s.Name, ".")
		used[section] = true
	}
	for _, n := range p.nodes {
		for _, l := range n.Lines {
			used[strings.ToUpper(l.Name)] = true
		}
	}
	first := slices.IndexFunc(p.Trunks, func(t trunkCard) bool { return t.Section != "" })
	if p.Section = r.URL.Query().Get("line"); p.Section == "" && first >= 0 {
		t := p.Trunks[first]
		p.Section, p.Scope = t.Section, cmp.Or(p.Scope, scopeParam(t.Scope.Site, t.Scope.Node))
	}
	for n := 1; !strings.HasPrefix(p.Section, "LINE"); n++ {
		if section := "LINE" + strconv.Itoa(n); !used[section] {
			p.Section = section
		}
	}
	p.Trunks = arrangeTrunks(p.Trunks, p.nodes, func(t trunkCard) bool {
		query := r.URL.Query()
		return t.Name == query.Get("trunk") || query.Has("line") && t.Section == p.Section && scopeParam(t.Scope.Site, t.Scope.Node) == p.Scope
	})
	p.Removable = slices.ContainsFunc(stored, func(s fax.StoredSetting) bool {
		return (s.Name == p.Section+".SERVER" || s.Name == p.Section+".USER") && s.Value != "" && scopeParam(s.Site, s.Node) == p.Scope
	})
	return err
}

// chooseScope lists the cluster, its sites and its servers, and selects the one that p.Scope names.
func (r *request) chooseScope(p *topicPage) error {
	scopes := []fax.SettingScope{{}}
	for _, site := range r.siteNames() {
		scopes = append(scopes, fax.SettingScope{Site: site})
	}
	for _, n := range p.nodes {
		scopes = append(scopes, fax.SettingScope{Node: n.Node.Name})
	}
	switch kind, name, _ := strings.Cut(p.Scope, ":"); {
	case kind == "site" && name != "":
		p.scope.Site = name
	case kind == "node" && name != "":
		p.scope.Node = name
	case p.Scope != "":
		return fax.Errorf(fax.NotFound, "There are no such settings.")
	}
	if !slices.Contains(scopes, p.scope) { // a site may have values but no server
		scopes = append(scopes, p.scope)
	}
	for _, s := range slices.Compact(scopes) {
		p.Scopes = append(p.Scopes, option{scopeParam(s.Site, s.Node), r.scopeName(s.Site, s.Node)})
	}
	return nil
}

func (r *request) loadFields(p *topicPage) error {
	all, err := r.visit.NodeSettings(r.Context(), p.scope)
	described := p.Section
	if !slices.ContainsFunc(all, func(s fax.NodeSetting) bool { return strings.HasPrefix(s.Name, described+".") }) {
		described = p.section
	}
	var fields []settingField
	for _, s := range all {
		if key, ok := strings.CutPrefix(s.Name, described+"."); ok && !isHidden(key, s) {
			s.Name = p.Section + "." + key
			fields = append(fields, r.settingField(s, p.scope))
		}
	}
	take := func(key, label string) (f settingField, found bool) {
		i := slices.IndexFunc(fields, func(f settingField) bool { return f.Key == key })
		if i >= 0 {
			f = fields[i]
			f.Label, fields = r.T(label), slices.Delete(fields, i, i+1)
		}
		return f, i >= 0
	}
	for _, c := range p.common {
		if f, found := take(c.key, c.label); found {
			f.Hint = r.T(c.hint)
			p.Common = append(p.Common, f)
		}
	}
	for _, g := range p.groups {
		group := fieldGroup{Title: g.title}
		for _, k := range g.keys {
			if f, found := take(k.key, k.label); found {
				group.Fields = append(group.Fields, f)
			}
		}
		p.Groups = append(p.Groups, group)
	}
	p.Groups = append(p.Groups, fieldGroup{msg("More settings"), fields})
	p.Form.Typed = withLoaded(p.stored())
	return err
}

func (r *panelRequest) showTopic() error {
	p, err := r.loadTopic()
	if err != nil {
		return err
	}
	p.Undo = r.URL.Query().Get("saved")
	return r.renderTopic(http.StatusOK, p)
}

func (r *request) renderTopic(code int, p *topicPage) (err error) {
	if p.Test == fax.TestBackup {
		p.When = r.when
		if p.Backups, err = r.visit.Backups(r.Context()); err != nil {
			return err
		}
	}
	return r.render(code, "topic", r.T(p.Title), p.Path, p)
}
