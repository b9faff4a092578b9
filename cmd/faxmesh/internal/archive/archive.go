// Package archive imports the faxes of another fax server, from a HylaFAX spool or a manifest.
//
// The package keeps no state. Each fax has a key, made from its name and content, by which the
// cluster recognizes it, so an import can be interrupted and repeated from any machine.
package archive

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Options control an import.
type Options struct {
	Zone      *time.Location // of times without an offset
	DateOrder string         // DayFirst, MonthFirst, or "" to infer it
	// Owners maps a name in the archive to accounts and @departments; see Map.
	Owners       map[string][]string
	AllowUnknown bool   // see fax.Import
	Edition      string // part of every key; a new value imports the faxes anew
	DryRun       bool
}

// An Entry is one fax of an archive.
type Entry struct {
	fax.Import          // Key does not yet cover the content
	Place      string   // the row or file, for messages
	Line       string   // the modem that received the fax
	Files      []string // in page order
	Mapped     []string // the keys of Options.Owners that were applied
	Bridged    bool     // the fax has passed through the cluster
	Salvaged   string   // the loss, if only some pages of a damaged file are imported
	Err        error    // why the fax cannot be imported
}

// A Source is an archive.
type Source struct {
	Total    int // number of entries
	Warnings []string
	// Each calls use for each entry until that returns false.
	Each func(use func(Entry) bool) error
}

// Open examines the spool directory or the manifest at path.
func Open(path string, o Options) (*Source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return openSpool(path, o.Zone)
	}
	return openManifest(path, o)
}

// Map gives the faxes of old to owner. Both are an account or an @department. For received faxes
// without an owner, old may also be the called number, the modem, or * for all others.
func (o *Options) Map(old, owner string) {
	if o.Owners == nil {
		o.Owners = map[string][]string{}
	}
	o.Owners[ownerKey(old)] = append(o.Owners[ownerKey(old)], norm.NFC.String(owner))
}

// MapAll calls Map for each pair OLD=NEW.
func (o *Options) MapAll(pairs []string) error {
	for _, pair := range pairs {
		old, owner, _ := strings.Cut(pair, "=")
		if old == "" || owner == "" {
			return fmt.Errorf("--owner needs OLD=ACCOUNT or OLD=@DEPARTMENT, not %q", pair)
		}
		o.Map(old, owner)
	}
	return nil
}

// Sender returns the account and the department of a fax that user has sent. One may be "".
func (o *Options) Sender(user string) (account, department string) {
	e := Entry{Import: fax.Import{Drawer: fax.Sent, Accounts: []string{user}}}
	o.mapOwners(&e)
	return cmp.Or(e.Accounts...), cmp.Or(e.Departments...)
}

func ownerKey(name string) string {
	if fax.CheckNumber(name) == nil {
		return fax.Digits(name)
	}
	return fax.Fold(norm.NFC.String(name))
}

// mapOwners replaces the accounts and departments of e as Map has specified.
func (o *Options) mapOwners(e *Entry) {
	var owners []string
	for _, name := range e.Departments {
		e.Accounts = append(e.Accounts, "@"+strings.TrimPrefix(name, "@"))
	}
	for _, name := range e.Accounts {
		if mapped, ok := o.Owners[ownerKey(name)]; ok {
			owners, e.Mapped = append(owners, mapped...), append(e.Mapped, ownerKey(name))
		} else {
			owners = append(owners, name)
		}
	}
	if owners == nil && e.Drawer == fax.Received {
		e.Err = cmp.Or(e.Err, o.checkCalled(e.To))
	}
	for _, name := range []string{e.To, e.Line, "*"} {
		if owners == nil && e.Drawer == fax.Received {
			if owners = o.Owners[ownerKey(name)]; owners != nil {
				e.Mapped = append(e.Mapped, ownerKey(name))
			}
		}
	}
	e.Accounts, e.Departments = nil, nil
	for _, name := range owners {
		if department, ok := strings.CutPrefix(name, "@"); ok {
			e.Departments = append(e.Departments, department)
		} else {
			e.Accounts = append(e.Accounts, name)
		}
	}
}

// checkCalled refuses a called number that seems to be mapped in another form, such as without its
// area code. Its fax would otherwise go to the owner of all other faxes.
func (o *Options) checkCalled(number string) error {
	called := strings.TrimLeft(ownerKey(number), "+0")
	if called == "" || o.Owners[ownerKey(number)] != nil {
		return nil
	}
	for old := range o.Owners {
		mapped := strings.TrimLeft(old, "+0")
		if mapped != "" && fax.CheckNumber(old) == nil && (strings.HasSuffix(called, mapped) || strings.HasSuffix(mapped, called)) {
			return fmt.Errorf("the called number %s resembles %s; add --owner %s=OWNER", number, old, ownerKey(number))
		}
	}
	return nil
}
