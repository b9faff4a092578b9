package home

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// visitFile holds the profile's state from before a visitor logged in.
const visitFile = "visit.json"

// visit holds the client state to restore when a visitor's session ends.
type visit struct {
	Settings []byte `json:"settings"` // contents of the settings file
	Existed  bool   `json:"existed"`  // the settings file existed
}

// BeginVisit backs up the settings file before a visitor (temporary account) logs in, so that
// EndVisit can restore it.
func (p Profile) BeginVisit() error {
	data, err := os.ReadFile(p.Path(settings.ClientFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot read the settings: %w", err)
	}
	return p.Write(visitFile, visit{Settings: data, Existed: err == nil})
}

// EndVisit deletes the saved session and password of a visitor (temporary account) and
// restores the earlier settings file. Pinned fingerprints are kept.
func (p Profile) EndVisit() error {
	var v visit
	switch err := p.Read(visitFile, &v); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case v.Existed:
		if err := settings.WriteDurably(p.Path(settings.ClientFile), v.Settings, 0o600); err != nil {
			return err
		}
	default:
		if err := p.Remove(settings.ClientFile); err != nil {
			return err
		}
	}
	// Remove visitFile last, so that an interrupted cleanup is repeated.
	return errors.Join(p.DropPassword(), p.DropSession(), p.Remove(visitFile))
}

func (p Profile) HasVisitor() bool {
	if _, err := os.Stat(p.Path(visitFile)); err == nil {
		return true
	}
	var l Login
	return p.Read(sessionFile, &l) == nil && l.Visitor
}

// EndVisitIfLoggedOut removes a temporary account's local data if err means that its session
// ended. It returns err.
func (p Profile) EndVisitIfLoggedOut(err error) error {
	if err != nil && fax.KindOf(err) == fax.BadLogin && p.HasVisitor() {
		return errors.Join(err, p.EndVisit())
	}
	return err
}

// EndExpiredVisit removes a temporary account's local data if its session has expired.
func (p Profile) EndExpiredVisit(now time.Time) error {
	if !p.HasVisitor() {
		return nil
	}
	if _, err := p.Session(now); err == nil || fax.KindOf(err) != fax.BadLogin {
		return nil // the session may still be valid; the nodes decide
	}
	return p.EndVisit()
}
