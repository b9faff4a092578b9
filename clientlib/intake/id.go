package intake

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// identity returns the fields that identify an entry. It uses the UID if there is one;
// otherwise the name, company and fax number; otherwise the whole entry.
func identity(e fax.Entry) fax.Entry {
	if e.UID != "" {
		return fax.Entry{UID: e.UID}
	}
	number, err := e.FaxTo()
	if len(e.Numbers) == 1 { // of any kind, so that every release derives the same ID
		number, err = e.Numbers[0].Number, nil
	}
	if err == nil {
		return fax.Entry{Name: nameOf(&e), Numbers: []fax.Reachable{{Number: fax.Digits(number)}}}
	}
	return e
}

// idFor derives a new entry's ID from its identifying fields and adds the ID to usedIDs.
// Copies of a contact imported at two disconnected sites thus merge into one entry.
func idFor(e fax.Entry, usedIDs map[string]bool) (string, error) {
	e.ID, e.Changed = "", 0
	who := identity(e)
	for attempt := range 256 {
		id, err := hashID(who, byte(attempt))
		if err != nil {
			return "", err
		}
		if !usedIDs[id] {
			usedIDs[id] = true
			return id, nil
		}
		who = e // on a collision, hash the whole entry
	}
	return "", fax.Errorf(fax.Invalid, "the contact %q occurs more than 256 times", e.Called())
}

// groupID derives a new group's ID from its name. It falls back to newID if a renamed group
// already has that ID.
func groupID(name string, groups []fax.BookGroup, newID func() string) string {
	id, err := hashID(struct{ Group string }{fax.Fold(name)}, 0)
	if err != nil || slices.ContainsFunc(groups, func(g fax.BookGroup) bool { return g.ID == id }) {
		return newID()
	}
	return id
}

func hashID(value any, attempt byte) (string, error) {
	content, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(append(content, attempt))
	return strings.ToLower(base32.HexEncoding.WithPadding(base32.NoPadding).EncodeToString(sum[:16])), nil
}
