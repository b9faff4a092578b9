package sending

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// ImportFax stores a fax from the archive of another server, with the given uploads as its pages.
// Without uploads it only reports what would happen.
func (s Sending) ImportFax(ctx context.Context, m fax.Import, uploadIDs []string) (id string, outcome fax.ImportOutcome, err error) {
	a, err := s.Administrator(ctx)
	if err != nil {
		return "", "", err
	}
	for _, upload := range uploadIDs {
		defer s.cfg.Uploads.Release(context.WithoutCancel(ctx), uploads.Of(s.Session(), a), upload)
	}
	if err := s.checkImport(m); err != nil {
		return "", "", err
	}
	id = idempotency.Digest("imported fax", m.Key, m.Drawer == fax.Received)
	sender, unknown := s.resolveOwners(&m)
	outcome, err = s.Ledger.ImportOutcomeFor(id, m.At, access.Now(), m.Departments, m.Accounts)
	switch {
	case err != nil, outcome == fax.ImportPresent, outcome == fax.ImportDeleted:
		return id, outcome, err
	case unknown != nil: // before expiry, which depends on the departments
		return "", "", unknown
	case outcome == fax.ImportExpired, len(uploadIDs) == 0:
		return id, outcome, nil
	}
	docs, err := s.openUploads(ctx, a, fax.Order{Upload: uploadIDs[0], More: uploadIDs[1:]})
	defer closeUploads(docs)
	if err != nil {
		return "", "", err
	}
	pages, loss, err := s.cfg.Pages.StoreImported(ctx, docs, m.Origin)
	if err != nil {
		return "", "", err
	}
	m.Fault = strings.Trim(m.Fault+"; "+loss, "; ")
	c := ledger.ImportFax{Born: sender.Born, Note: m.Note, By: a.By(), Node: s.Node, At: access.Now()}
	if m.Drawer == fax.Received {
		c.Received = s.importedFax(id, m, pages)
	} else {
		c.Job = s.importedJob(id, m, pages, sender.Name)
	}
	_, err = s.Propose(ctx, c)
	return id, outcome, err
}

func (s Sending) checkImport(m fax.Import) error {
	switch {
	case s.Alone():
		return fax.Errorf(fax.Unavailable, "importing faxes needs a quorum; node %s is cut off from the majority of the nodes; retry after the node reconnects", s.Node)
	case time.Until(m.At.Time()) > 24*time.Hour:
		return fax.Errorf(fax.Invalid, "the date %s is in the future", m.At.Time().Format(time.DateOnly))
	}
	return m.Check()
}

// resolveOwners checks that the accounts and departments of m exist. For an outgoing fax it returns
// the sender, and fills in the sender's departments.
func (s Sending) resolveOwners(m *fax.Import) (sender fax.Account, err error) {
	check := func(lookup error) {
		if fax.KindOf(lookup) != fax.NotFound {
			err = cmp.Or(err, lookup)
		} else if !m.AllowUnknown {
			err = cmp.Or(err, fax.Errorf(fax.Invalid, "%v; create it, map it to another, or allow unknown owners", lookup))
		}
	}
	for _, name := range m.Accounts {
		account, _, err := s.Ledger.Account(name)
		check(err)
		sender = account
		if err != nil && fax.CheckName("account", name) == nil {
			sender = fax.Account{Name: name}
		}
	}
	for _, name := range m.Departments {
		_, err := s.Ledger.Department(name)
		check(err)
	}
	if m.Drawer != fax.Received && sender.Born != 0 && len(m.Departments) == 0 {
		memberships, err := s.Ledger.Memberships(sender.Name)
		check(err)
		if len(memberships) == 1 {
			m.Departments = []string{memberships[0].Department}
		}
	}
	return sender, err
}

func importedTray(m fax.Import) fax.Tray {
	if m.Open {
		return fax.TrayOpen
	}
	return fax.TrayDone
}

func (s Sending) importedFax(id string, m fax.Import, pages fax.Document) *fax.ReceivedFax {
	f := &fax.ReceivedFax{ID: id, Imported: m.Origin, Node: s.Node, At: m.At, Fax: pages, Tray: importedTray(m), Title: m.Title, Labels: m.Labels,
		Caller: m.From, Called: m.To, Name: m.Name, Remote: m.Remote, Subaddress: m.Subaddress,
		Assigned: m.Accounts, Departments: m.Departments, Reason: m.Fault, BadRows: max(m.BadRows, 0)}
	if m.Fault != "" {
		f.Status = int(status.PageFaults)
	}
	return f
}

func (s Sending) importedJob(id string, m fax.Import, pages fax.Document, sender string) *fax.Job {
	j := &fax.Job{ID: id, Imported: m.Origin, Home: s.Node, Submitted: m.At, Updated: m.At, Source: pages, Fax: pages, Tray: importedTray(m),
		Title: m.Title, Labels: m.Labels, Subaddress: m.Subaddress, Owner: cmp.Or(sender, "(unknown)"), Departments: m.Departments,
		State: fax.Undone, Reason: m.Fault, Notes: slices.DeleteFunc([]string{m.Name, m.Remote}, func(s string) bool { return s == "" })}
	if m.Drawer == fax.Sent {
		j.State, j.Confirmed = fax.Done, pages.Pages
	}
	if s.Number(j, m.To) != nil { // the number need not be valid or allowed today
		j.Number = phone.Redact(m.To)
	}
	return j
}
