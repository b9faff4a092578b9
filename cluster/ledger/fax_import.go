package ledger

import (
	"cmp"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ImportFax stores a received fax or an ended job from the archive of another fax server, unless its
// ID exists or was deleted. The fax is open if its Tray is, and otherwise done. It causes no event
// or delivery, and retention counts from its own time. Missing recipients and departments are skipped.
//
// An island refuses the command, but an Import may carry it from a former node.
type ImportFax struct {
	Received *fax.ReceivedFax `msgpack:"f,omitempty"`
	Job      *fax.Job         `msgpack:"j,omitempty"`
	Born     uint64           `msgpack:"o,omitempty"` // creation index of the job's owner; 0 if there is no such account
	Note     string           `msgpack:"n,omitempty"`
	By       string           `msgpack:"b"`
	Node     string           `msgpack:"d"`
	At       fax.Millis       `msgpack:"t"`
}

func (c ImportFax) apply(d *delta) (*fax.Job, error) {
	u, pages := Unread{Lane: LaneExisting, Since: c.At}, fax.Document{}
	switch f, j := c.Received, c.Job; {
	case f != nil && f.Imported != "" && f.At > 0:
		u.Fax, u.Received, pages = f.ID, true, f.Fax
	case j != nil && j.Imported != "" && j.Submitted > 0 && j.State.Ended() && j.Owner != "":
		u.Fax, pages = j.ID, j.Fax
	default:
		return nil, fax.Errorf(fax.Invalid, "an import needs a received fax or an ended job, with its origin and time")
	}
	if err := cmp.Or(checkID("fax", u.Fax), checkDocument(pages)); err != nil || d.earlierImport(u.Fax) != fax.ImportNew {
		return nil, err
	}
	d.queueReading(u, pages) // before storeJob chooses a more urgent lane
	var detail, number string
	var people []owner
	if u.Received {
		detail, number, people = c.storeReceived(d), sender(*c.Received), d.accountsNamed(c.Received.Assigned...)
	} else {
		detail, number, people = c.storeJob(d), c.Job.Number, []owner{{c.Job.Owner, c.Born}}
	}
	for n, rest := uint64(1), clip(c.Note, fax.MaxImportNote); rest != ""; n++ {
		part := fax.Comment{ID: fmt.Sprint("import-", n), By: "(import)", At: c.At, Text: clip(rest, fax.MaxComment)}
		d.store(inComments, commentKey(refOf(u.Fax, u.Received), n), commentRecord{part, owner{Name: part.By}})
		rest = rest[len(part.Text):]
	}
	// The record omits the origin and the note, which must not outlive the fax.
	d.record(fax.Activity{
		At:     c.At,
		Who:    who(c.By, c.Node),
		Node:   c.Node,
		What:   "import-fax",
		Object: u.Fax,
		Detail: describeDocument(pages) + ", " + detail,
		Values: &fax.ActivityValues{Number: number},
	}, people...)
	return nil, nil
}

// storeReceived stores c.Received and returns its description for the activity record.
func (c ImportFax) storeReceived(d *delta) string {
	f := &receivedRecord{ReceivedFax: *c.Received}
	accounts, _ := d.lookupAccounts(f.Assigned)
	departments, _ := d.lookupDepartments(f.Departments)
	f.Assigned, f.Departments, f.Tray, f.Reading, f.Reason = nil, nil, fax.TrayOpen, nil, clip(f.Reason, fax.MaxReason)
	d.assignDepartments(f, departments, accounts)
	d.assign(f, accounts)
	d.mark(inDrawers, drawerKey(f.list(), f.At, f.ID))
	for _, o := range f.owners() {
		d.setTray(f, o, trayState{Done: c.Received.Tray != fax.TrayOpen})
	}
	d.store(inReceived, f.ID, *f)
	d.moved(nil, f.location())
	d.refDocuments([]fax.Document{f.Fax}, 1)
	return fmt.Sprintf("received %s from %s for %s", formatTime(f.At), sender(f.ReceivedFax), list(f.Assigned)+ofDepartments(f.Departments))
}

// storeJob stores c.Job and returns its description for the activity record.
func (c ImportFax) storeJob(d *delta) string {
	open := jobRecord{Job: *c.Job, Born: c.Born}
	departments, _ := d.lookupDepartments(open.Departments)
	open.Departments, open.DepBorn = namesOfDepartments(departments), creationIndexes(departments)
	open.Reading, open.Resent, open.Reason = nil, nil, clip(open.Reason, fax.MaxReason)
	open.setTo(open.To)
	d.storeJob(nil, &open) // a new job is always open, and its age starts now
	j := open
	j.Since = 0
	if c.Job.Tray != fax.TrayOpen {
		j.Tray, j.Done = fax.TrayDone, true
	}
	d.storeJob(&open, &j)
	d.refDocuments(documentsOf(j.Job), 1)
	return fmt.Sprintf("%s %s by %s to %s", j.State, formatTime(j.Submitted), j.Owner, j.Number)
}

func creationIndexes(departments []*departmentRecord) (born []uint64) {
	for _, r := range departments {
		born = append(born, r.Born)
	}
	return born
}

func (d *delta) earlierImport(id string) fax.ImportOutcome {
	switch {
	case d.has(inReceived, id), d.has(inJobs, id):
		return fax.ImportPresent
	case d.has(inDeleted, refReceived+id), d.has(inDeleted, refJob+id):
		return fax.ImportDeleted
	}
	return fax.ImportNew
}

// ImportOutcome is ImportOutcomeFor a fax that belongs to no account.
func (l *Ledger) ImportOutcome(id string, age fax.Millis, departments []string) (fax.ImportOutcome, error) {
	return l.ImportOutcomeFor(id, 0, age, departments, nil)
}

// ImportOutcomeFor returns what becomes of an imported fax with the given ID, time and owners.
func (l *Ledger) ImportOutcomeFor(id string, at, now fax.Millis, departments, accounts []string) (fax.ImportOutcome, error) {
	return query(l.view, func(d *delta) fax.ImportOutcome {
		found, _ := d.lookupDepartments(departments)
		outcome, days := d.earlierImport(id), d.ruleFor(d.periods(), creationIndexes(found), at, d.accountsNamed(accounts...)).Days
		if outcome == fax.ImportNew && days > 0 && now-at >= fax.Millis(days)*retentionDay {
			return fax.ImportExpired
		}
		return outcome
	})
}
