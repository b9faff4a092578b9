package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// RotatePages sets the angle at which pages of a received fax are shown. The document is not
// changed.
type RotatePages struct {
	Fax     string     `msgpack:"f"`
	Pages   []int      `msgpack:"p"` // counted from 1; empty for all pages
	Degrees int        `msgpack:"g"` // clockwise from the page as received: 0, 90, 180 or 270
	By      string     `msgpack:"b"`
	Node    string     `msgpack:"d"`
	At      fax.Millis `msgpack:"t"`
	Reread  bool       `msgpack:"r,omitempty"` // queue the fax for reading in its new orientation
}

func (c RotatePages) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.Fax)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.Fax)
	}
	if !fax.IsRotation(c.Degrees) {
		return nil, fax.Errorf(fax.Invalid, "a page can be turned by 0, 90, 180 or 270 degrees")
	}
	if slices.ContainsFunc(c.Pages, func(n int) bool { return n < 1 || n > f.Fax.Pages }) {
		return nil, fax.Errorf(fax.Invalid, "the fax has only the pages 1 to %d", f.Fax.Pages)
	}
	d.chooseRotation(f, c.Pages)
	rotation := make(fax.Rotation, f.Fax.Pages)
	for i := range rotation {
		rotation[i] = f.Rotation.Of(i + 1)
		if len(c.Pages) == 0 || slices.Contains(c.Pages, i+1) {
			rotation[i] = c.Degrees
		}
	}
	if rotation = rotation.Trimmed(); slices.Equal(rotation, f.Rotation) {
		return nil, nil
	}
	f.Rotation = rotation
	d.store(inReceived, f.ID, *f)
	if c.Reread {
		d.rereadTurned(f, c.At)
	}
	pages := "all pages"
	if len(c.Pages) > 0 {
		pages = fmt.Sprint("pages ", c.Pages)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "rotate", Object: f.ID, Detail: clip(fmt.Sprintf("to %d degrees: %s", c.Degrees, pages), maxDetail)})
	return nil, nil
}

// SplitFax copies some pages of a received fax to a new fax, for the same accounts and departments, except former
// outsiders. The original is not changed. Only further recipients are notified, and nothing is delivered.
type SplitFax struct {
	Fax      string       `msgpack:"f"`
	Pages    []int        `msgpack:"p"`   // counted from 1
	Part     string       `msgpack:"id"`  // ID of the new fax
	Document fax.Document `msgpack:"doc"` // the pages, with their header lines
	By       string       `msgpack:"b"`
	Node     string       `msgpack:"d"`
	At       fax.Millis   `msgpack:"t"`
	// Accounts and Departments also get the new fax, as by PassFax. If that fails, no fax is made.
	Accounts    []string `msgpack:"a,omitempty"`
	Departments []string `msgpack:"dp,omitempty"`
	// Track, Claim and Hand are as in AssignFax. With Track, a fax that is made for further recipients
	// starts as done for those of the original.
	Track bool `msgpack:"tr,omitempty"`
	Claim bool `msgpack:"cl,omitempty"`
	Hand  bool `msgpack:"hd,omitempty"`
}

func (c SplitFax) apply(d *delta) (*fax.Job, error) {
	if err := cmp.Or(checkID("received fax", c.Part), checkDocument(c.Document)); err != nil {
		return nil, err
	}
	if known := load[receivedRecord](d, inReceived, c.Part); known != nil && known.PartOf == c.Fax && known.Fax == c.Document {
		return nil, nil
	}
	if d.has(inReceived, c.Part) || d.has(inDeleted, refReceived+c.Part) || d.has(inJobs, c.Part) || len(d.jobsOf(c.Part)) > 0 {
		return nil, fax.Errorf(fax.Exists, "the id %s belongs to another fax", c.Part)
	}
	whole := load[receivedRecord](d, inReceived, c.Fax)
	if whole == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.Fax)
	}
	var accounts []owner
	var departments []*departmentRecord
	author, _, _ := strings.Cut(c.By, "/")
	former := d.formerOutsiders(whole, author)
	left := func(o owner) bool {
		return slices.ContainsFunc(former, func(outsider owner) bool { return whole.actsFor(o, outsider) })
	}
	for _, name := range whole.Assigned { // skip deleted accounts, and new ones of the same name
		if found, _ := d.lookupAccounts([]string{name}); len(found) == 1 && whole.isFor(found[0]) && !left(found[0]) {
			accounts = append(accounts, found[0])
		}
	}
	for _, name := range whole.Departments {
		if found, _ := d.lookupDepartments([]string{name}); len(found) == 1 && whole.isIn(found[0]) {
			departments = append(departments, found[0])
		}
	}
	part := &receivedRecord{ReceivedFax: c.partOf(whole.ReceivedFax), Since: whole.Since, Claimant: whole.Claimant, CoClaimants: whole.CoClaimants}
	part.KeptFor, part.MayBeFiled = d.keptFor(whole), whole.MayBeFiled
	if d.usesRevision6() {
		part.Deputies = slices.DeleteFunc(slices.Clone(whole.Deputies), func(x deputation) bool { return left(x.For) })
		part.AsMembers = namesOf(slices.DeleteFunc(slices.Clone(accounts), func(o owner) bool { return !whole.hasAsMember(o) }))
	}
	if d.usesRevision8() {
		part.Batch, part.BatchPages, part.Labels = cmp.Or(whole.Batch, whole.ID), whole.inBatch(c.Pages), whole.labelsWithoutFields()
	}
	if d.usesRevision9() { // it may name another patient
		part.Title = ""
	}
	d.refDocuments([]fax.Document{part.Fax}, 1)
	for i, page := range c.Pages {
		if page >= 1 && whole.rotationChosen(page) {
			part.Chosen = append(append(part.Chosen, make([]byte, i-len(part.Chosen))...), 1)
		}
	}
	d.queueReading(Unread{Fax: part.ID, Received: true, Lane: LaneNew, Since: c.At, Pages: c.Pages}, part.Fax)
	d.assignDepartments(part, departments, accounts)
	d.restartAge(part, whole.DepBorn, c.At)
	if d.has(inHolds, whole.ID) { // the original may have expired, and its hold does not cover the part
		part.Since = max(part.Since, c.At, d.retentionClock())
	}
	d.assign(part, accounts)
	if c.Track && len(c.Accounts)+len(c.Departments) > 0 {
		for _, o := range part.recipients() {
			d.setTray(part, o, trayState{Done: true})
		}
		d.store(inReceived, part.ID, *part)
	}
	d.mark(inDrawers, drawerKey(part.list(), part.At, part.ID))
	d.moved(nil, part.location())
	entry := fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "split", Object: c.Fax, Detail: clip(fmt.Sprintf("into %s: pages %v", c.Part, c.Pages), maxDetail)}
	entry.Values = &fax.ActivityValues{Copy: c.Part}
	d.record(entry)
	d.log(refReceived+c.Fax, timelineEntry{Action: fax.ActionCopyPages, By: c.By, At: c.At, Parts: []string{c.Part}})
	entry.Values = nil
	entry.What, entry.Object, entry.Detail = "split-from", c.Part, clip(fmt.Sprintf("from %s: pages %v", c.Fax, c.Pages), maxDetail)
	d.record(entry)
	if len(c.Accounts)+len(c.Departments) == 0 {
		return nil, nil
	}
	pass := AssignFax{ID: c.Part, Accounts: c.Accounts, Departments: c.Departments, By: c.By, Node: c.Node, At: c.At}
	pass.Track, pass.Claim, pass.Hand = c.Track, c.Claim, c.Hand
	return PassFax{pass}.apply(d)
}

// partOf returns the fax that c splits off from the original, without recipients. It keeps the
// original's warning, because a missing page may belong to any part.
func (c SplitFax) partOf(whole fax.ReceivedFax) fax.ReceivedFax {
	part := whole
	part.ID, part.PartOf, part.Fax, part.Header = c.Part, whole.ID, c.Document, nil
	part.Reading, part.RouteBy, part.RouteAs = nil, 0, nil
	part.Assigned, part.Departments, part.Rotation, part.Damaged, part.Flaws = nil, nil, nil, nil, nil
	for i, page := range c.Pages {
		part.Rotation = append(part.Rotation, whole.Rotation.Of(page))
		for _, x := range whole.Damaged {
			if x.Page == page {
				x.Page = i + 1
				part.Damaged = append(part.Damaged, x)
			}
		}
		for _, x := range whole.Flaws {
			if x.Page == page {
				x.Page = i + 1
				part.Flaws = append(part.Flaws, x)
			}
		}
	}
	part.Rotation = part.Rotation.Trimmed()
	if part.Reason != "" {
		part.Reason = clip("In the whole fax: "+part.Reason, fax.MaxReason)
	}
	return part
}
