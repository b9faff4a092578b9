package selfcheck

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/signon"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/linekind"
)

func (t *trial) location(ctx context.Context) {
	home := t.cfg.Place.Home()
	if len(home) == 0 {
		t.lacks("country", "COUNTRY")
		return
	}
	t.add(fax.StepOK, "numbers without a country code begin with "+home[0])
	if len(home) > 1 {
		t.add(fax.StepOK, "numbers without an area code begin with "+home[1])
	}
	if t.Subject == "" || t.Passive || t.unsaved() { // the dial plan reads the settings in force
		return
	}
	n, err := t.Planner.TestNumber(ctx, t.Subject)
	if err == nil && n.Refused+n.Now.Refused != "" {
		err = errors.New(n.Refused + n.Now.Refused)
	}
	t.check(err, fmt.Sprintf("the number %s means %s", n.Typed, n.Number))
	switch {
	case err != nil:
	case n.Inside != "":
		t.add(fax.StepOK, "a fax to it is delivered without a call, to "+n.Inside)
	case n.Now.Dials != "":
		t.add(fax.StepOK, fmt.Sprintf("line %s/%s would dial %s", n.Now.Node, n.Now.Line, n.Now.Dials))
	}
}

func (t *trial) trunks(ctx context.Context) {
	chosen := slices.DeleteFunc(slices.Clone(t.cfg.Trunks), func(c trunks.Spec) bool {
		return t.Subject != "" && !strings.EqualFold(t.Subject, c.Name)
	})
	if len(chosen) == 0 {
		t.lacks(strings.TrimSpace("SIP trunk "+t.Subject), "SERVER")
	}
	results := make([][]linekind.Check, len(chosen))
	var testing sync.WaitGroup
	for i, c := range chosen {
		if !t.Passive && !t.unsaved() {
			testing.Go(func() { results[i] = t.Trunks.Diagnose(ctx, c.Name) })
		} else if c.Probe != nil {
			testing.Go(func() { results[i] = c.Probe(ctx) })
		}
	}
	testing.Wait()
	for i, checks := range results {
		for _, c := range checks {
			result := fax.StepFailed
			if c.Warning {
				result = fax.StepWarning
			} else if c.OK {
				result = fax.StepOK
			}
			t.add(result, fmt.Sprintf("%s: %s: %s", chosen[i].Name, c.Topic, c.Text), c.Settings...)
		}
	}
}

func (t *trial) directory(ctx context.Context) {
	book, signOn := t.cfg.Directory, t.SignOn()
	if t.unsaved() {
		signOn = &signon.Service{Settings: t.cfg.SignOn, Cluster: signOn.Cluster, Alive: signOn.Alive, Log: signOn.Log}
	}
	if !t.automatic {
		t.cfg.SignOn.Guard.Resume()
	}
	if t.Passive { // reading a whole directory at every site would load the links
		d := signOn.Probe(ctx)
		t.addDiagnosis(d, suspectDirectoryKeys(d.Err, "SIGNON")...)
		return
	}
	if book == nil || t.cfg.SignOn.Source != nil || t.Subject != "" {
		var password *string
		if t.Password != "" {
			password = &t.Password
		}
		d := signOn.Diagnose(ctx, naming.Composed(t.Subject), password)
		t.addDiagnosis(d, suspectDirectoryKeys(d.Err, "SIGNON")...)
	}
	if book != nil && t.Subject == "" {
		_, err := book.Source.Read(ctx)
		t.check(err, "read the entries for the address book", suspectDirectoryKeys(err, "ADDRESS")...)
		_, err = t.Mirror.Book(book)
		t.check(err, fmt.Sprintf("the shared address book %q exists", book.Book), "BOOK")
	}
}

// suspectDirectoryKeys returns the settings that can have caused err. url is the key of the LDAP URL.
func suspectDirectoryKeys(err error, url string) []string {
	switch kind := fax.KindOf(err); {
	case errors.As(err, new(directory.AuthorityError)):
		return []string{"AUTHORITYPEM"}
	case errors.As(err, new(directory.AccountError)):
		return []string{"ACCOUNT", "PASSWORD"}
	case kind == fax.Invalid: // a malformed distinguished name
		return []string{url, "ACCOUNT"}
	case kind == fax.Unavailable, kind == fax.NotFound, kind == fax.TooLarge:
		return []string{url}
	}
	return nil
}

func (t *trial) oidc(ctx context.Context) {
	var d signon.Diagnosis
	if !t.Passive && !t.unsaved() {
		d = signon.DiagnosisOf(t.DiagnoseOIDC(ctx))
	} else if t.cfg.OIDC != nil {
		d = signon.DiagnosisOf(t.cfg.OIDC.Diagnose(ctx))
	} else {
		t.lacks("identity provider", "ISSUER")
	}
	t.addDiagnosis(d, "ISSUER", "CLIENTID", "SECRET")
}

func (t *trial) backup(ctx context.Context) {
	if t.Backups.Exempt(t.cfg.Backups) {
		if t.only { // otherwise a main server makes the test
			t.add(fax.StepWarning, fmt.Sprintf("node %s is at a branch, and makes no backups unless faxmeshd backup-folder gives it a folder", t.Cluster.Name()))
		}
		return
	}
	if t.cfg.Backups == nil {
		t.lacks("passphrase for backups", "PASSPHRASE")
		return
	}
	if t.Passive || t.unsaved() {
		t.check(t.cfg.Backups.Probe(), fmt.Sprintf("the folder %s is writable", t.cfg.Backups.Folder), "FOLDER", "PASSPHRASE")
		return
	}
	var s *autobackup.Scheduler
	started := func() bool {
		s = t.Backups.Scheduler(t.cfg.Digests["BACKUP"])
		return s != nil
	}
	if !chore.Await(ctx, trialTimeout, started) {
		t.add(fax.StepFailed, "a backup with the earlier settings has not stopped; check the disk of its folder")
		return
	}
	folder, err := t.cfg.Backups.Folder, s.Now(ctx)
	if err != nil && ctx.Err() != nil {
		t.add(fax.StepWarning, "a backup to "+folder+" is still being written; the activity record lists it once it is verified")
		return
	}
	t.check(err, "wrote a backup to "+folder+" and verified it", "FOLDER", "PASSPHRASE")
	if err != nil {
		return
	}
	if problem := s.Problem(); problem != "" {
		t.add(fax.StepWarning, problem)
	}
	if store, _ := t.Cluster.Ledger().ObjectStore(); store.Archived() > 0 && !t.cfg.Backups.Archived { // the backup has just read the ledger
		t.add(fax.StepWarning, "the backup does not include the documents in the object store", "NOARCHIVED", "ARCHIVED")
	}
	if within, err := filepath.Rel(t.Dir, folder); err == nil && filepath.IsLocal(within) {
		t.add(fax.StepWarning,
			"the folder is in the node's data directory; copy it to another machine regularly, or choose another disk with faxmeshd backup-folder")
	}
}

func (t *trial) storage(ctx context.Context) {
	if s := offload.New(t.Cluster, t.cfg.ObjectStore, t.Log); s.Bucket == nil {
		t.lacks("object store", "URL")
	} else {
		s.Test(ctx, t.add)
	}
}
