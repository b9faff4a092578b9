package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxFormerNames limits the names that one site has had.
const maxFormerNames = 100

// SiteRecord is a stored site.
type SiteRecord struct {
	Site    fax.Site     `msgpack:"s"`
	Servers []SiteServer `msgpack:"m,omitempty"` // as of the last RecordSite
}

// SiteServer is the part of a member's record that its site needs after the member's removal.
type SiteServer struct {
	Name     string       `msgpack:"n"`
	Location fax.Location `msgpack:"l"`
}

// Commands for sites.
type (
	// RecordSite stores a site, so that it outlasts its servers.
	RecordSite struct {
		ID      string       `msgpack:"i"`
		Servers []SiteServer `msgpack:"m"`
	}
	// RenameSite gives a site another name. If Site is "", the nodes without a site become a new one.
	RenameSite struct {
		Site string     `msgpack:"s"`
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// DropSite deletes a site that has no nodes, settings or rules, and frees its names. The faxes that only
	// this site can dial are held, because their numbers would mean something else at a later site of that name.
	DropSite struct {
		Site string     `msgpack:"s"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

func (c RecordSite) apply(d *delta) (*fax.Job, error) {
	if s, found := d.sites().Find(c.ID); found {
		d.store(inSites, fax.Fold(s.ID), SiteRecord{s, c.Servers})
	}
	return nil, nil
}

func (c RenameSite) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("site", c.Name); err != nil {
		return nil, err
	}
	sites := d.sites()
	s, found := sites.Find(c.Site)
	if other, taken := sites.Find(c.Name); taken && other.ID != s.ID {
		return nil, fax.Errorf(fax.Exists, "%q is or was the name of the site %s; choose another name", c.Name, other.Name)
	}
	previous := s.Name
	switch {
	case c.Site == "" && d.adoptNodes(c.Name):
		s.ID = c.Name
	case !found:
		return nil, fax.Errorf(fax.NotFound, "there is no site %.80q", c.Site)
	case s.Name == c.Name:
		return nil, nil
	case slices.Contains(s.Former, s.Name):
	case len(s.Former) == maxFormerNames:
		return nil, fax.Errorf(fax.Conflict, "a site can be renamed at most %d times", maxFormerNames)
	default:
		s.Former = append(s.Former, s.Name)
	}
	s.Name = c.Name
	r := cmp.Or(load[SiteRecord](d, inSites, fax.Fold(s.ID)), &SiteRecord{})
	d.store(inSites, fax.Fold(s.ID), SiteRecord{s, r.Servers})
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "rename-site", Object: previous, Detail: c.Name})
	return nil, nil
}

// adoptNodes moves the nodes without a site to one, and reports whether there were any.
func (d *delta) adoptNodes(site string) (moved bool) {
	for _, n := range all[fax.Node](d, inNodes) {
		if n.Site == "" {
			n.Site, moved = site, true
			d.store(inNodes, n.Name, n)
		}
	}
	return moved
}

func (c DropSite) apply(d *delta) (*fax.Job, error) {
	s, _ := d.sites().Find(c.Site)
	if len(s.Nodes)+s.Settings+s.Rules > 0 {
		return nil, fax.Errorf(fax.Conflict, "the site %s is in use; first remove its servers, and its rules in the dial plan and the locked settings", s.Name)
	}
	for _, old := range d.jobsAtSite(cmp.Or(s.ID, c.Site)) {
		if j := *old; j.State == fax.Queued && d.usesRevision10() {
			j.State, j.Reason, j.Updated = fax.Held, "held, because its number is local to a site that was removed", max(c.At, old.Updated)
			d.storeJob(old, &j)
			d.record(stamp{c.By, c.Node, c.At}.entry("hold", j.ID, j.Reason))
			d.notifyOwner(&j, fax.EventHeld, c.Node, j.Reason)
		}
	}
	if d.has(inSites, fax.Fold(s.ID)) {
		d.delete(inSites, fax.Fold(s.ID))
		d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-site", Object: s.Name})
	}
	return nil, nil
}

// jobsAtSite returns the pending jobs whose numbers only the given site can dial.
func (d *delta) jobsAtSite(id string) []*jobRecord {
	return filter(d.pendingJobsOf(owner{}), func(j *jobRecord) bool { return j.Site != "" && fax.Fold(j.Site) == fax.Fold(id) })
}

func (d *delta) sites() fax.Sites {
	sites, err := readSites(d.state)
	if err != nil {
		d.fail(inSites, "", err)
	}
	return sites
}

// siteName returns the name of a site for the activity record. Beside an older node it is the ID.
func (d *delta) siteName(id string) string {
	if r := load[SiteRecord](d, inSites, fax.Fold(id)); r != nil {
		return r.Site.Name
	}
	return id
}

func readSites(st state) (sites fax.Sites, err error) {
	site := func(id string) *fax.Site {
		i := slices.IndexFunc(sites, func(s fax.Site) bool { return s.HasName(id) })
		if i < 0 {
			i, sites = len(sites), append(sites, fax.Site{ID: id, Name: id})
		}
		return &sites[i]
	}
	records, recordsErr := scan[SiteRecord](st, inSites, "", 0)
	for _, r := range records {
		sites = append(sites, r.Site)
	}
	nodes, nodesErr := scan[fax.Node](st, inNodes, "", 0)
	for _, n := range nodes {
		s := site(n.Site)
		s.Nodes = append(s.Nodes, n.Name)
	}
	plan, planErr := scan[fax.PlanRule](st, inPlan, "", 0)
	for _, r := range plan {
		site(r.Site).Rules++
		site(r.Inside).Rules++
	}
	policy, policyErr := scan[fax.PolicyRule](st, inPolicy, "", 0)
	for _, r := range policy {
		site(r.Site).Rules++
	}
	values, valuesErr := scan[SettingValue](st, inNodeSettings, settingValuePrefix, 0)
	for _, v := range values {
		s := site(v.Site)
		s.Settings++
		s.Branch = s.Branch || v.Name == fax.BranchSetting && v.Value == "1"
	}
	sites = slices.DeleteFunc(sites, func(s fax.Site) bool { return s.ID == "" })
	slices.SortFunc(sites, func(a, b fax.Site) int { return cmp.Compare(fax.Fold(a.Name), fax.Fold(b.Name)) })
	return sites, cmp.Or(recordsErr, nodesErr, planErr, policyErr, valuesErr)
}

// Sites returns the stored sites, and those that a member, a setting or a rule names, sorted by name.
// Callers share the result and must not modify it.
func (l *Ledger) Sites() (fax.Sites, error) {
	sites, err := cached(&l.cache, &l.cache.sites, func() (*fax.Sites, error) {
		var sites fax.Sites
		return &sites, l.view(func(st state) (err error) {
			sites, err = readSites(st)
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	return *sites, nil
}

// SiteName returns the current name of a site, or its ID if the ledger cannot be read.
func (l *Ledger) SiteName(id string) string {
	sites, _ := l.Sites()
	return sites.Name(id)
}

// SiteRecords returns the stored sites.
func (l *Ledger) SiteRecords() ([]SiteRecord, error) { return readAll[SiteRecord](l, inSites) }
