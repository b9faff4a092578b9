package web

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	setupPath   = "/admin/setup"
	testFaxPath = setupPath + "/fax"

	// guidedParam marks the URL of a page that was opened from the checklist, and so links to the next step.
	guidedParam = "guided"
)

// setupStep is an item of the checklist. Done is derived from the cluster's state and never stored,
// so a step also counts if it was taken in a file or on the command line.
type setupStep struct {
	link
	ID, About      string
	Optional, Done bool
	Failed         bool // its last test failed, so it is not done
	Proof          *proofView
}

type checklist []setupStep

var setupSteps = checklist{
	{ID: "location", link: locationTopic.link(), About: msg("The country and area code, so that numbers are dialled correctly.")},
	{ID: "line", link: link{msg("Line"), trunkTopic.Path}, About: msg("A SIP trunk from your carrier or PBX, or a modem.")},
	{ID: "fax", link: link{msg("Test fax"), testFaxPath}, About: msg("Real calls that prove the line. They may cost money.")},
	{ID: "people", link: link{msg("People"), newPersonPath}, About: msg("Accounts for those who send and receive faxes.")},
	{ID: "mail", link: mailTopic.link(), About: msg("Received faxes, receipts and alarms by mail."), Optional: true},
	{ID: "backup", link: backupTopic.link(), About: msg("An encrypted copy of everything, every night.")},
	{ID: "site", link: link{msg("A second site"), joinPath}, About: msg("Another server keeps a copy of every fax."), Optional: true},
}

// Done returns the number of steps that are done.
func (c checklist) Done() int {
	return len(slices.DeleteFunc(slices.Clone(c), func(s setupStep) bool { return !s.Done }))
}

// Next returns the index of the first open step, or -1.
func (c checklist) Next() int { return slices.IndexFunc(c, func(s setupStep) bool { return !s.Done }) }

func (c checklist) lacksEssentials() bool {
	return slices.ContainsFunc(c, func(s setupStep) bool { return !s.Done && !s.Optional })
}

func (r *request) checklist() (checklist, error) {
	settings, err := r.visit.NodeSettings(r.Context(), fax.SettingScope{})
	if err != nil {
		return nil, err
	}
	nodes, nodesErr := r.visit.Cluster(r.Context())
	accounts, accountsErr := r.visit.AccountsAfter(r.Context(), "", 2)
	filter := fax.JobFilter{Drawer: fax.Sent, All: r.session().Rights.Has(fax.MaySeeAll), Limit: 100}
	sent, sentErr := r.visit.FindJobs(r.Context(), filter, "")
	// Faxes may be older than the claims. An internal or imported one used no line.
	inUse := slices.ContainsFunc(sent, func(j fax.Job) bool { return j.ReceivedAs+j.Imported == "" })
	stored, storedErr := r.visit.StoredSettings(r.Context()) // includes the trunks of single sites
	proofs, proofsErr := r.visit.LineProofs(r.Context())
	sends := func(p calls.Proof) bool { return p.Claims != nil && p.Claims[calls.ToWorld].State == calls.Proven }
	isSet := func(name string) bool {
		return slices.ContainsFunc(settings, func(s fax.NodeSetting) bool {
			return s.Name == name && (s.Value != "" || s.Secret && s.IsSet || len(s.Overrides) > 0)
		})
	}
	lines, down := countLines(nodes)
	backup := r.visit.overview.backup.get(r, (*request).lastBackup)
	alarms, alarmsErr := r.visit.Alarms(r.Context())
	oneDisk := len(nodes) == 1 && slices.ContainsFunc(alarms, func(a fax.Alarm) bool {
		return a.Kind == fax.AlarmBackup && a.Subject == fax.SoleCopySubject && a.Active() && a.Acknowledged == 0
	})
	done := map[string]bool{
		"location": isSet("TELEPHONE.COUNTRY"),
		"line":     lines > down,
		"fax":      inUse || slices.ContainsFunc(proofs, sends),
		"people":   len(accounts) > 1,
		"mail":     isSet("MAIL.SERVER"),
		"backup":   !oneDisk && (isSet(passphraseKey) || backup != nil && backup.At != 0),
		"site":     len(nodes) > 1,
	}
	// A location is not listed: its test also fails for a blocked or mistyped number.
	failed := map[string]bool{
		"line": slices.ContainsFunc(stored, func(s fax.StoredSetting) bool {
			section, isServer := strings.CutSuffix(s.Name, ".SERVER")
			return isServer && strings.HasPrefix(section, "LINE") && r.testFailed(section)
		}),
		"fax":    slices.ContainsFunc(proofs, proofFailed),
		"mail":   done["mail"] && r.testFailed("MAIL"),
		"backup": isSet(passphraseKey) && r.testFailed("BACKUP"),
	}
	steps := slices.Clone(setupSteps)
	for i, s := range steps {
		steps[i].Done, steps[i].Failed = done[s.ID] && !failed[s.ID], failed[s.ID]
		if s.ID == "fax" {
			steps[i].Proof = r.defaultProof(proofs)
		}
	}
	return steps, cmp.Or(nodesErr, accountsErr, sentErr, storedErr, proofsErr, alarmsErr)
}

func (s *Server) testFailed(section string) bool {
	_, failed := s.failedTests.Load(section)
	return failed
}

// needsSetup reports whether the user administers a cluster that is not in use yet: it has no fax,
// and lacks a line or people. counts are those of the user's lists.
func (r *request) needsSetup(counts []fax.Count) bool {
	if !r.session().Rights.Has(fax.MayAdminister|fax.MaySeeAll) || slices.ContainsFunc(counts, func(c fax.Count) bool { return c.Total+c.Trash > 0 }) {
		return false
	}
	nodes, nodesErr := r.visit.Cluster(r.Context())
	accounts, err := r.visit.AccountsAfter(r.Context(), "", 2)
	lines, _ := countLines(nodes)
	return cmp.Or(nodesErr, err) == nil && (lines == 0 || len(accounts) < 2)
}

func (r *panelRequest) setup() error {
	if r.cfg.Demo != nil { // it has no carrier or mail server to set up
		http.Redirect(r.w, r.Request, "/admin/nodes", http.StatusSeeOther)
		return nil
	}
	steps, err := r.checklist()
	if err != nil {
		return err
	}
	return r.render(http.StatusOK, "setup", r.T("Setup"), setupPath, steps)
}

// nextStep returns the step after the one at address, or nil unless the user follows the checklist.
func (r *request) nextStep(address string) *link {
	i := slices.IndexFunc(setupSteps, func(s setupStep) bool { return s.Address == address })
	if i < 0 || i+1 == len(setupSteps) || !r.URL.Query().Has(guidedParam) {
		return nil
	}
	return &link{setupSteps[i+1].Name, setupSteps[i+1].Address + "?" + guidedParam}
}
