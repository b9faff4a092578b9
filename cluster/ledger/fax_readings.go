package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Received and sent faxes are queued for reading from the first OfferReading on, which keeps the
// logs of older releases replaying as before. The text itself never enters the ledger.

// A Lane is a priority in the reading queue. The values are stored.
type Lane string

// The lanes, in descending priority.
const (
	LaneRouting  Lane = "0" // faxes whose routing waits for their reading
	LaneNew      Lane = "1"
	LaneExisting Lane = "2" // see ReadExisting and ImportFax
)

// LaneNewReceived selects the received faxes of LaneNew in Ledger.Unread. No entry stores it.
const LaneNewReceived = LaneNew + refReceived

var lanes = [...]Lane{LaneRouting, LaneNew, LaneExisting}

// Unread is an entry of the reading queue.
type Unread struct {
	Fax      string     `msgpack:"f"`
	Received bool       `msgpack:"r,omitempty"` // Fax is a received fax rather than a job
	Lane     Lane       `msgpack:"l"`
	Since    fax.Millis `msgpack:"t"`
	Pages    []int      `msgpack:"p,omitempty"` // for a split-off fax, its pages in the original
	HasCodes bool       `msgpack:"c,omitempty"` // only the text is missing
	Turns    int        `msgpack:"n,omitempty"` // how often a user has turned pages since the fax was queued
	Tries    int        `msgpack:"y,omitempty"` // readings that have left failed pages

	Node  string     `msgpack:"d,omitempty"` // holder of the lease
	Until fax.Millis `msgpack:"u,omitempty"` // end of the lease or, without a holder, of the backoff
}

func refOf(id string, received bool) string {
	if received {
		return refReceived + id
	}
	return refJob + id
}

func (u *Unread) key() string { return string(u.Lane) + refOf(u.Fax, u.Received) }

// Leased reports whether a node other than node holds the lease at the given time.
func (u *Unread) Leased(node string, at fax.Millis) bool { return u.Node != node && at < u.Until }

// Retrying reports whether the fax has its text, and stays queued only because of failed pages.
func (u *Unread) Retrying() bool { return u.Tries > 0 }

// rereadTurned queues a received fax whose pages a user has turned.
func (d *delta) rereadTurned(f *receivedRecord, at fax.Millis) {
	u := d.unread(f.ID, true)
	if u == nil {
		if f.Reading == nil || len(d.readingProgress().OCRNodes) == 0 {
			return
		}
		u = &Unread{Fax: f.ID, Received: true, Lane: LaneNew, Since: at, HasCodes: true}
	}
	u.Turns, u.Tries = u.Turns+1, 0
	if u.Node == "" {
		u.Until = 0
	}
	d.store(inUnread, u.key(), *u)
}

// hastenReading moves a received fax for which a filing waits out of LaneExisting.
func (d *delta) hastenReading(id string) {
	if u := d.unread(id, true); u != nil && u.Lane == LaneExisting && d.usesRevision8() {
		d.delete(inUnread, u.key())
		u.Lane = LaneNew
		d.store(inUnread, u.key(), *u)
	}
}

// announceText sends fax.EventText, unless the fax itself has not been announced.
func (d *delta) announceText(f *receivedRecord, node string, at fax.Millis) {
	if f.Reading != nil && !f.CodesOnly && f.announced() && f.Imported == "" {
		e := f.event(fax.EventText, node, at)
		e.Text = ""
		d.notifyWebhooks(e, f.DepBorn)
	}
}

// queueReading adds a fax with the given pages to the reading queue, if reading is in use.
func (d *delta) queueReading(u Unread, pages fax.Document) {
	if pages.Pages > 0 && d.has(inMeta, keyReaders) && d.unread(u.Fax, u.Received) == nil {
		d.store(inUnread, u.key(), u)
	}
}

// unread returns a fax's entry in the reading queue, or nil.
func (d *delta) unread(id string, received bool) *Unread {
	for _, lane := range lanes {
		if u := load[Unread](d, inUnread, string(lane)+refOf(id, received)); u != nil {
			return u
		}
	}
	return nil
}

// textPending reports whether a received fax waits for a reading that some node offers.
func (d *delta) textPending(id string) bool {
	if u := d.unread(id, true); u == nil || u.Retrying() {
		return false
	}
	p := d.readingProgress()
	return len(p.OCRNodes)+len(p.CodeNodes) > 0
}

// dropReading removes a fax from the reading queue and releases its reading, which may be nil.
func (d *delta) dropReading(id string, received bool, reading *fax.Document) {
	if u := d.unread(id, received); u != nil {
		d.delete(inUnread, u.key())
	}
	d.refDocuments(withReading(nil, reading), -1)
	d.refText(reading, -1)
}

func withReading(documents []fax.Document, reading *fax.Document) []fax.Document {
	if reading == nil {
		return documents
	}
	return append(documents, *reading)
}

// ClaimReading takes or renews the lease on a queued fax. It fails with NotFound if the fax is not
// queued, and with Conflict if another node holds the lease.
type ClaimReading struct {
	Fax      string     `msgpack:"f"`
	Received bool       `msgpack:"r,omitempty"`
	Node     string     `msgpack:"d"`
	At       fax.Millis `msgpack:"t"`
	Until    fax.Millis `msgpack:"u"`
}

func (c ClaimReading) apply(d *delta) (*fax.Job, error) {
	u := d.unread(c.Fax, c.Received)
	switch {
	case u == nil:
		return nil, errNotQueued(c.Fax)
	case u.Leased(c.Node, c.At):
		return nil, fax.Errorf(fax.Conflict, "node %s is reading fax %s", u.Node, u.Fax)
	}
	u.Node, u.Until = c.Node, c.Until
	d.store(inUnread, u.key(), *u)
	return nil, nil
}

func errNotQueued(id string) error {
	return fax.Errorf(fax.NotFound, "fax %.80q is not queued for reading", id)
}

// RecordReading attaches a stored fax.Reading to a queued fax, and turns its inverted and sideways pages unless
// a user has chosen their rotation. It fails with NotFound if the fax is not queued, as after its
// deletion.
type RecordReading struct {
	Fax      string       `msgpack:"f"`
	Received bool         `msgpack:"r,omitempty"`
	Document fax.Document `msgpack:"doc"`
	OCR      bool         `msgpack:"o,omitempty"` // as in fax.Reading
	Inverted []int        `msgpack:"i,omitempty"` // pages, counted from 1
	Node     string       `msgpack:"d"`
	At       fax.Millis   `msgpack:"t"`

	Sideways fax.Rotation `msgpack:"s,omitempty"`
	// Turns is Unread.Turns at the start of the reading. If that has grown, the fax stays queued.
	Turns int `msgpack:"n,omitempty"`
	// RetryAt, if set, keeps the fax queued, for its failed pages to be read from that time on.
	RetryAt fax.Millis `msgpack:"y,omitempty"`
}

func (c RecordReading) apply(d *delta) (*fax.Job, error) {
	u := d.unread(c.Fax, c.Received)
	if u == nil {
		return nil, errNotQueued(c.Fax)
	}
	if err := checkDocument(c.Document); err != nil {
		return nil, err
	}
	var former *fax.Document
	if c.Received {
		f := load[receivedRecord](d, inReceived, c.Fax)
		if f == nil {
			return nil, errNotQueued(c.Fax)
		}
		former, f.Reading, f.CodesOnly = f.Reading, &c.Document, !c.OCR
		d.noteCause(c.Node, c.At)
		c.turnInverted(d, f)
		d.store(inReceived, f.ID, *f)
		if former == nil || former.Hash != c.Document.Hash {
			d.announceText(f, c.Node, c.At)
		}
	} else {
		j, err := d.job(c.Fax)
		if err != nil {
			return nil, err
		}
		former, j.Reading, j.CodesOnly = j.Reading, &c.Document, !c.OCR
		d.store(inJobs, j.ID, j)
	}
	d.refDocuments([]fax.Document{c.Document}, 1)
	d.refText(&c.Document, 1)
	d.dropReading(c.Fax, c.Received, former)
	d.reindex(refOf(c.Fax, c.Received))
	u.Lane, u.HasCodes, u.Node, u.Until = max(u.Lane, LaneNew), true, "", 0
	switch {
	case !c.OCR && len(d.readingProgress().OCRNodes) > 0, u.Turns != c.Turns:
	case c.RetryAt != 0:
		u.Tries, u.Until = u.Tries+1, c.RetryAt
	default:
		return nil, nil
	}
	d.store(inUnread, u.key(), *u)
	return nil, nil
}

func (c RecordReading) turnInverted(d *delta, f *receivedRecord) {
	rotation := make(fax.Rotation, f.Fax.Pages)
	copy(rotation, f.Rotation)
	turn := func(page, degrees int) {
		if page >= 1 && page <= len(rotation) && rotation[page-1] == 0 && !f.rotationChosen(page) && fax.IsRotation(degrees) {
			rotation[page-1] = degrees
		}
	}
	for _, page := range c.Inverted {
		turn(page, 180)
	}
	detail := "to 180 degrees: pages that arrived upside down"
	for i, degrees := range c.Sideways {
		turn(i+1, degrees)
		detail = "upright: pages that arrived sideways or upside down"
	}
	if rotation = rotation.Trimmed(); !slices.Equal(rotation, f.Rotation) {
		f.Rotation = rotation
		d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "rotate", Object: f.ID, Detail: detail})
	}
}

func (f *receivedRecord) rotationChosen(page int) bool {
	return page <= len(f.Chosen) && f.Chosen[page-1] != 0
}

// chooseRotation records that a user has set the rotation of pages, or of all if there are none.
func (d *delta) chooseRotation(f *receivedRecord, pages []int) {
	if !d.has(inMeta, keyReaders) {
		return
	}
	chosen := make([]byte, f.Fax.Pages)
	for i := range chosen {
		if len(pages) == 0 || slices.Contains(pages, i+1) || f.rotationChosen(i+1) {
			chosen[i] = 1
		}
	}
	f.Chosen = chosen
	d.store(inReceived, f.ID, *f)
}

// Unread returns up to limit entries of a lane that pass accept.
func (l *Ledger) Unread(lane Lane, limit int, accept func(*Unread) bool) (found []Unread, err error) {
	err = l.view(func(st state) error {
		return each(st, inUnread, string(lane), func(u Unread) bool {
			if accept(&u) {
				found = append(found, u)
			}
			return len(found) < limit
		})
	})
	return found, err
}

// awaitingOwner is the identity under which a fax is indexed while its routing waits for its
// reading. Nobody sees that list.
var awaitingOwner = owner{Name: "\x03awaiting"}

// AwaitingRouting returns the received faxes whose routing waits for their reading.
func (l *Ledger) AwaitingRouting() (faxes []fax.ReceivedFax, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, key := range d.keys(inDrawers, drawerPrefix(awaitingOwner)) {
			_, at := splitKey(key)
			if f := load[receivedRecord](d, inReceived, at.ID); f != nil {
				faxes = append(faxes, f.ReceivedFax)
			}
		}
	})
	return faxes, err
}

// admitReading queues a new fax for reading. If its routing is to wait, admitReading discards
// the recipients, which were chosen without the reading. Nothing waits on an island or in a
// cluster without readers.
func (d *delta) admitReading(f *receivedRecord) {
	f.Reading = nil
	if f.RouteBy != 0 {
		if p := d.readingProgress(); d.island != "" || f.Fax.Pages == 0 || len(p.OCRNodes)+len(p.CodeNodes) == 0 {
			f.RouteBy, f.RouteAs = 0, nil
		}
	}
	u := Unread{Fax: f.ID, Received: true, Lane: LaneNew, Since: f.At}
	if f.RouteBy != 0 {
		u.Lane = LaneRouting
		f.Junk, f.Rules, f.Assigned, f.Departments = false, nil, nil, nil
	}
	d.queueReading(u, f.Fax)
}

// routeAwaited distributes a fax whose routing has waited for its reading. At a merge, the
// cluster's routing takes precedence over an island's.
func (c RestoreFax) routeAwaited(d *delta, f *receivedRecord) error {
	if f.RouteBy == 0 && d.island != "" {
		return nil
	} else if f.RouteBy == 0 {
		return fax.Errorf(fax.Conflict, "fax %s is already routed", f.ID)
	}
	before := f.location()
	d.delete(inDrawers, drawerKey(f.list(), f.At, f.ID))
	f.RouteBy, f.RouteAs, f.Junk = 0, nil, c.Fax.Junk
	f.Rules, f.Assigned, f.Departments, f.Targets, f.Forwards = c.Fax.Rules, c.Fax.Assigned, c.Fax.Departments, c.Fax.Targets, c.Fax.Forwards
	detail := "after reading"
	if f.Reading == nil {
		detail = "unread, because the rules' waiting time has passed"
	}
	if f.Junk {
		detail += ", as junk"
	}
	d.distribute(f, &before, fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "route", Detail: detail})
	d.announceText(f, c.Node, c.At)
	return nil
}
