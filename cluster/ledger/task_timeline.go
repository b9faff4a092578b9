package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// timelines is a key prefix in inAnswers: location.ref -> timeline.
const timelines = "l"

const (
	maxTimeline    = 256 // entries; the activity record has the older ones
	versionEntries = 32  // the newest entries, from which a version is computed
)

// timeline lists what has been done with a fax since Revision8. It is deleted with the fax.
type timeline struct {
	Entries []timelineEntry `msgpack:"e"`
	Dropped int             `msgpack:"n,omitempty"` // entries beyond maxTimeline
	Undo    *undoRecord     `msgpack:"u,omitempty"` // for the last entry
	Job     *jobClaim       `msgpack:"j,omitempty"`
	// Answered is set for a part of a fax that had an answer, which may concern these pages.
	Answered bool `msgpack:"a,omitempty"`

	ref string
}

// timelineEntry is the stored form of a fax.TimelineEntry.
type timelineEntry struct {
	ID     string     `msgpack:"i,omitempty"` // of the request, and of its comment if it has one
	Action fax.Action `msgpack:"x"`
	By     string     `msgpack:"b,omitempty"`
	At     fax.Millis `msgpack:"t"`
	To     []string   `msgpack:"o,omitempty"`
	Intent fax.Action `msgpack:"n,omitempty"` // see ActOnTask
	From   []string   `msgpack:"h,omitempty"` // the holders who lost their tasks by a send
	Until  fax.Millis `msgpack:"u,omitempty"`
	Parts  []string   `msgpack:"p,omitempty"`
	Job    string     `msgpack:"j,omitempty"`
	Draft  string     `msgpack:"d,omitempty"` // the ID of a claimed reply
	Filing string     `msgpack:"f,omitempty"` // the ID of a filing of this fax
	Digest string     `msgpack:"g,omitempty"` // see FileFax
	Asked  bool       `msgpack:"q,omitempty"` // the author had been asked
	Undone bool       `msgpack:"z,omitempty"`
}

func (e timelineEntry) isBy(account string) bool { return fax.Fold(e.By) == fax.Fold(account) }

func (d *delta) timelineOf(ref string) *timeline {
	t := orZero(load[timeline](d, inAnswers, timelines+ref))
	t.ref = ref
	return &t
}

// entryOf returns the entry of a request or comment, which is zero if there is none.
func (t *timeline) entryOf(id string) timelineEntry {
	for _, e := range t.Entries {
		if e.ID == id {
			return e
		}
	}
	return timelineEntry{}
}

// extend appends e to t, and stores t. That replaces any entries which were logged since t was read.
func (d *delta) extend(t *timeline, e timelineEntry, undo *undoRecord) {
	t.Entries, t.Undo = append(t.Entries, e), undo
	if len(t.Entries) > maxTimeline {
		t.Entries, t.Dropped = t.Entries[1:], t.Dropped+1
	}
	d.store(inAnswers, timelines+t.ref, t)
	p, _ := d.locate(t.ref[1:])
	for _, o := range p.in { // lists and open pages show the timeline
		d.state.seen.note(inCounts, []byte(countKey(o, p.drawer)), nil)
	}
}

// log adds an entry to the timeline of the fax ref.
func (d *delta) log(ref string, e timelineEntry) {
	if d.usesRevision8() {
		d.extend(d.timelineOf(ref), e, nil)
	}
}

func labelsOf(cabinets []owner) (labels []string) {
	for _, o := range cabinets {
		labels = append(labels, o.label())
	}
	return labels
}

// recipientLabels returns the accounts, and then the departments after @.
func recipientLabels(accounts, departments []string) []string {
	labels := slices.Clone(accounts)
	for _, name := range departments {
		labels = append(labels, "@"+name)
	}
	return labels
}

// version returns the number of entries, and a digest of those that are not the viewer's. The number alone
// would not do, because an island numbers its entries differently.
func (t *timeline) version(viewer string) string {
	others := filter(t.Entries, func(e timelineEntry) bool { return !e.isBy(viewer) })
	return fmt.Sprintf("%d-%s", t.Dropped+len(t.Entries), digestEntries(others))
}

func digestEntries(entries []timelineEntry) string {
	var parts []string
	for _, e := range entries[max(len(entries)-versionEntries, 0):] {
		parts = append(parts, string(e.Action), e.By, number64(uint64(e.At)))
	}
	return derivedID(parts...)[:12]
}

// unseenFrom returns the index from which on the entries may be new to a viewer who saw version, and
// whether any of somebody else is.
func (t *timeline) unseenFrom(viewer, version string) (index int, outdated bool) {
	count, saw, _ := strings.Cut(version, "-")
	if version == "" || strings.HasSuffix(t.version(viewer), "-"+saw) {
		return len(t.Entries), false
	}
	n, _ := strconv.Atoi(count) // all entries are new to a malformed version
	seen := timeline{Entries: t.Entries[:min(max(n-t.Dropped, 0), len(t.Entries))], Dropped: t.Dropped}
	if seen.version(viewer) != version {
		return 0, true
	}
	return len(seen.Entries), true
}

// FaxVersion is the fax.Work.Version that a user saw.
type FaxVersion struct {
	Fax     string `msgpack:"f"`
	Version string `msgpack:"v,omitempty"`
}

// check fails with Outdated if somebody other than account has acted since v. A command that an island has
// accepted is not checked again.
func (v *FaxVersion) check(d *delta, account string) error {
	if v == nil || d.merging() || d.island != "" && d.basis == nil {
		return nil
	}
	p, exists := d.locate(v.Fax)
	if _, outdated := d.timelineOf(p.ref).unseenFrom(account, v.Version); exists && outdated {
		return fax.Errorf(fax.Outdated, "somebody else has worked on this fax in the meantime, so nothing was changed")
	}
	return nil
}

// CheckVersion fails with Outdated if somebody other than account has acted on a fax since v.
func (l *Ledger) CheckVersion(v FaxVersion, account string) error {
	return l.view(func(st state) error { return v.check(newDelta(st, 0), account) })
}

// describeTimeline returns the entries of t with their comments. The comments without an entry are older.
func (d *delta) describeTimeline(t *timeline, viewer, since string) (entries []fax.TimelineEntry) {
	comments := map[string]*fax.Comment{}
	for _, c := range d.commentsOf(t.ref) {
		comments[c.ID] = &c.Comment
		if t.entryOf(c.ID).Action == "" {
			entries = append(entries, fax.TimelineEntry{Action: fax.ActionNote, By: c.By, At: c.At, Comment: &c.Comment})
		}
	}
	unseen, _ := t.unseenFrom(viewer, since)
	for i, e := range t.Entries {
		entry := fax.TimelineEntry{
			Action:  cmp.Or(e.Intent, e.Action),
			By:      e.By,
			At:      e.At,
			To:      e.To,
			From:    e.From,
			Comment: comments[e.ID],
			Until:   e.Until,
			Parts:   e.Parts,
			Job:     e.Job,
			Undone:  e.Undone,
			New:     i >= unseen && !e.isBy(viewer),
			Filings: d.shownFilings(t.ref[1:], e),
		}
		if j := d.sentOn(e); j != nil {
			entry.Number = j.Number
		}
		entries = append(entries, entry)
	}
	return entries
}

// sentOn returns the job with which e sent a fax on, or nil.
func (d *delta) sentOn(e timelineEntry) *jobRecord {
	if e.Action != fax.ActionFaxOn {
		return nil
	}
	return load[jobRecord](d, inJobs, e.Job)
}

// checkNotSentOn fails with Duplicate if the received fax id was sent on to the receiver of next, and has not failed.
func (d *delta) checkNotSentOn(id string, next *fax.Job) error {
	for _, e := range d.timelineOf(refReceived + id).Entries {
		j := d.sentOn(e)
		if j == nil {
			continue
		}
		if slices.ContainsFunc(d.chainOf(j), func(l chainLink) bool { return l.State.Drawer() != fax.Failed && l.reaches(next) }) {
			return fax.Errorf(fax.Duplicate, "%s has already sent this fax on to %s", d.personNames(e.By), next.Number)
		}
	}
	return nil
}
