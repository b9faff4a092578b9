package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filingRecord is the stored form of a fax.Filing. It is part of the record of its fax, so that no value
// outlives that.
type filingRecord struct {
	fax.Filing `msgpack:",inline"`
	Person     string  `msgpack:"pn,omitempty"` // the name in the destination's lookup
	Worker     Worker  `msgpack:"w"`
	Filer      owner   `msgpack:"a"`
	From       []owner `msgpack:"o"`           // the cabinets to which a failure returns
	EndsTask   bool    `msgpack:"e,omitempty"` // the filer had a task, which may have to return to an asker

	Doubt      bool       `msgpack:"db,omitempty"` // an unconfirmed attempt may have arrived
	Refused    fax.Millis `msgpack:"rf,omitempty"` // when the receiver first refused the paper
	Repeatable bool       `msgpack:"rp,omitempty"` // it has failed while a task waited for nothing else
}

func (r filingRecord) pending() bool { return r.State == fax.DeliveryPending }

// counts reports whether the destination has the pages, or is about to get them.
func (r filingRecord) counts() bool { return r.pending() || r.State == fax.DeliveryDone }

// filedPages notes that a filing of a batch, or of one of its parts, has or may have delivered some pages of the batch.
type filedPages struct {
	Filing      string `msgpack:"i"`
	Destination string `msgpack:"d"`
	By          string `msgpack:"b"`
	Pages       []int  `msgpack:"p"`
	Unsure      string `msgpack:"u,omitempty"` // the fax.Filing.Document, if it is unknown whether that has arrived
	Fax         string `msgpack:"f,omitempty"` // the fax or part that has the filing; since Revision9
}

func (x filedPages) sure() bool { return x.Unsure == "" }

// filing returns the filing of f with the given ID, or nil.
func (f *receivedRecord) filing(id string) *filingRecord {
	for i := range f.Filings {
		if f.Filings[i].ID == id {
			return &f.Filings[i]
		}
	}
	return nil
}

func (f *receivedRecord) pendingFilings() []filingRecord {
	return filter(f.Filings, filingRecord.pending)
}

func (d *delta) isCancelledFiling(e fax.Delivery) bool {
	if !e.Cancelled {
		return false
	}
	f := orZero(load[receivedRecord](d, inReceived, e.Event.Fax))
	return orZero(f.filing(e.ID)).State == fax.DeliveryCancelled
}

func errBeingFiled(destination string) error {
	return fax.Errorf(fax.Conflict, "this fax is being delivered to %s; wait for that, or cancel the delivery", destination)
}

func (f *receivedRecord) pageNumbers() (pages []int) {
	for i := range f.Fax.Pages {
		pages = append(pages, i+1)
	}
	return pages
}

// batchOf returns the fax in which the pages of f arrived, or f if that is deleted.
func (d *delta) batchOf(f *receivedRecord) *receivedRecord {
	if f.Batch == "" {
		return f
	}
	return cmp.Or(load[receivedRecord](d, inReceived, f.Batch), f)
}

// inBatch returns the numbers that pages of f have in its batch.
func (f *receivedRecord) inBatch(pages []int) (numbers []int) {
	for _, page := range pages {
		if page >= 1 && page <= len(f.BatchPages) {
			page = f.BatchPages[page-1]
		}
		numbers = append(numbers, page)
	}
	return numbers
}

// filedAmong returns the filings that have any of the pages, which must be sorted.
func (f *receivedRecord) filedAmong(pages []int) []filedPages {
	return filter(f.Filed, func(x filedPages) bool {
		return slices.ContainsFunc(x.Pages, func(page int) bool {
			_, found := slices.BinarySearch(pages, page)
			return found
		})
	})
}

// pagesFiled returns the pages of f that are in a filing which match selects.
func (d *delta) pagesFiled(f *receivedRecord, match func(filedPages) bool) []int {
	batch := d.batchOf(f)
	return filter(f.pageNumbers(), func(page int) bool { return slices.ContainsFunc(batch.filedAmong(f.inBatch([]int{page})), match) })
}

// updateFiled stores f after a change of its filing r. The batch learns whether r counts.
func (d *delta) updateFiled(f *receivedRecord, r filingRecord, s stamp) {
	filed := filedPages{Filing: r.ID, Destination: r.Destination, By: r.By, Pages: f.inBatch(f.pageNumbers())}
	if r.Unsure {
		filed.Unsure = r.Document
	}
	if d.usesRevision9() {
		filed.Fax = f.ID
	}
	for _, x := range []*receivedRecord{f, d.batchOf(f)} {
		x.Filed = filter(x.Filed, func(old filedPages) bool { return old.Filing != r.ID })
		if r.counts() || r.Unsure {
			x.Filed = append(x.Filed, filed)
		}
		d.store(inReceived, x.ID, *x)
	}
	d.labelWithValues(f, s)
}

var (
	awaitsText  = fax.DeclareMessage("filing-awaits-text", "the text of the fax is being read")
	mayHaveCopy = fax.DeclareMessage("filing-may-have-copy", "the destination may have a copy")
)

// describeFiling returns r, with the reason for a delay.
func (d *delta) describeFiling(r filingRecord) fax.Filing {
	if r.pending() {
		e := orZero(d.indexedDelivery(r.ID))
		if e.Result() != reasonWithFax {
			r.Reason = e.Result()
		}
		r.Unsure = r.Doubt || e.TakenFrom != "" && r.Reason != ""
	}
	if r.Unsure && r.Reason != "" && r.State != fax.DeliveryCancelled {
		r.Reason += "; " + mayHaveCopy.With().String()
	}
	if r.pending() && r.Reason == "" && d.textPending(r.Fax) {
		r.Reason = awaitsText.With().String()
	}
	return r.Filing
}

// filingsOf returns the filings that an entry in the timeline of the fax id concerns.
func (d *delta) filingsOf(id string, e timelineEntry) (filings []fax.Filing) {
	add := func(faxID, filingID string) {
		f := orZero(load[receivedRecord](d, inReceived, faxID))
		if r := f.filing(filingID); r != nil {
			filings = append(filings, d.describeFiling(*r))
		}
	}
	if e.Filing != "" {
		add(id, e.Filing)
	}
	for _, part := range e.Parts {
		add(part, hashedID(e.ID+part))
	}
	return filings
}

// shownFilings returns fax.TimelineEntry.Filings. The viewer may be unable to see the parts.
func (d *delta) shownFilings(id string, e timelineEntry) (filings []fax.Filing) {
	if len(e.Parts) == 0 {
		return d.filingsOf(id, e)
	}
	for _, part := range e.Parts {
		all := orZero(load[receivedRecord](d, inReceived, part)).Filings
		if len(all) > 0 {
			newest := all[len(all)-1].Filing
			newest.Fields, newest.SurplusFields, newest.Reason, newest.Warning = nil, nil, "", ""
			filings = append(filings, newest)
		}
	}
	return filings
}

// Filings returns the filings of a received fax, oldest first.
func (l *Ledger) Filings(id string) ([]fax.Filing, error) {
	return query(l.view, func(d *delta) (filings []fax.Filing) {
		for _, r := range orZero(load[receivedRecord](d, inReceived, id)).Filings {
			filings = append(filings, d.describeFiling(r))
		}
		return filings
	})
}

// FiledFor returns the name of the person for whom a received fax was last filed, or "". Failed filings do not count.
func (l *Ledger) FiledFor(id string) (string, error) {
	return query(l.view, func(d *delta) (name string) {
		for _, r := range filter(orZero(load[receivedRecord](d, inReceived, id)).Filings, filingRecord.counts) {
			name = cmp.Or(r.Person, name)
		}
		return name
	})
}
