package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on data about remote stations.
const (
	MaxStations = 250_000 // beyond this, the least recently updated is evicted
	MaxLessons  = 100     // stations per Learn
	maxNames    = 32      // per station; the newest are kept
	maxTraits   = 16      // per station; the newest are kept
	maxTrait    = 256     // bytes of a trait's value
)

type (
	// Station holds the knowledge about the fax machines that answer at a number. Updates
	// are combined with Merge, whose result does not depend on their order.
	Station struct {
		Number string        `msgpack:"n"`           // see StationOf
		Names  []StationName `msgpack:"i,omitempty"` // sorted by Text; each has accepted a fax
		Traits []Trait       `msgpack:"t,omitempty"` // sorted by Name
	}
	// StationName is a station identifier that has answered, or "" for none. The newest
	// entry for a Text wins.
	StationName struct {
		Text string     `msgpack:"x"`
		At   fax.Millis `msgpack:"t"`
		Gone bool       `msgpack:"g,omitempty"` // the identifier is no longer accepted
	}
	// Trait is a learned setting for calls to a station, as defined by package
	// modem/station. The newest value wins; "" means no adjustment.
	Trait struct {
		Name  string     `msgpack:"n"`
		Value string     `msgpack:"v"`
		At    fax.Millis `msgpack:"t"`
	}
	// Learn merges new information about stations.
	Learn struct {
		Stations []Station `msgpack:"s"`
		Past     *Past     `msgpack:"p,omitempty"` // new progress of the scan of old faxes
	}
	// Past is the progress of the scan that collects station IDs from faxes sent before the
	// cluster recorded them.
	Past struct {
		Until fax.Place `msgpack:"u"`
		Done  bool      `msgpack:"d"`
	}
)

// StationOf returns the key of a job's Station record: the called number, followed by "@"
// and the site if the number is valid only at that site.
func StationOf(j *fax.Job) string {
	if j.Site != "" {
		return j.Called() + "@" + j.Site
	}
	return j.Called()
}

// Merge combines two records about the fax machines at a number. For each station ID and each
// learned call setting, the newer entry wins.
func (s Station) Merge(o Station) Station {
	s.Names = mergeNewest(s.Names, o.Names, maxNames, func(a, b StationName) int { return cmp.Compare(a.Text, b.Text) }, StationName.compare)
	s.Traits = mergeNewest(s.Traits, o.Traits, maxTraits, func(a, b Trait) int { return cmp.Compare(a.Name, b.Name) }, Trait.compare)
	return s
}

// compare orders station ID entries by time. On a tie, an entry that marks the ID as no
// longer accepted counts as newer, which is the safer choice.
func (n StationName) compare(o StationName) int {
	gone := func(n StationName) int {
		if n.Gone {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(n.At, o.At), gone(n)-gone(o), cmp.Compare(n.Text, o.Text))
}

func (t Trait) compare(o Trait) int {
	return cmp.Or(cmp.Compare(t.At, o.At), cmp.Compare(t.Value, o.Value), cmp.Compare(t.Name, o.Name))
}

// mergeNewest merges a and b. Of items that compareID finds equal, it keeps the newest. It
// returns at most limit items, dropping the oldest.
func mergeNewest[T any](a, b []T, limit int, compareID, compareAge func(a, b T) int) []T {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(a, b T) int { return cmp.Or(compareID(a, b), compareAge(b, a)) })
	all = slices.CompactFunc(all, func(a, b T) bool { return compareID(a, b) == 0 })
	if len(all) > limit {
		slices.SortFunc(all, func(a, b T) int { return compareAge(b, a) })
		all = all[:limit]
		slices.SortFunc(all, compareID)
	}
	return all
}

// Known returns the station IDs that have accepted a fax at this number, newest first.
func (s Station) Known() (names []string) {
	newest := slices.SortedFunc(slices.Values(s.Names), func(a, b StationName) int { return b.compare(a) })
	for _, n := range newest {
		if !n.Gone {
			names = append(names, n.Text)
		}
	}
	return names
}

func (s Station) updated() (at fax.Millis) {
	for _, n := range s.Names {
		at = max(at, n.At)
	}
	for _, t := range s.Traits {
		at = max(at, t.At)
	}
	return at
}

func (s Station) check() error {
	text := func(t string, most int) bool { return len(t) <= most && utf8.ValidString(t) }
	switch {
	case s.Number == "" || !text(s.Number, fax.MaxNumber+1+fax.MaxName):
		return fax.RewordedErrorf(fax.Invalid, "%.80q is not a valid fax number, so no fax machine details can be stored for it", s.Number)
	case len(s.Names) > maxNames || slices.ContainsFunc(s.Names, func(n StationName) bool { return n.At < 0 || !text(n.Text, fax.MaxName) }),
		len(s.Traits) > maxTraits || slices.ContainsFunc(s.Traits, func(t Trait) bool {
			return t.At < 0 || t.Name == "" || !text(t.Name, fax.MaxName) || !text(t.Value, maxTrait)
		}):
		return fax.RewordedErrorf(fax.Invalid, "the details to store about the fax machine at %.80q have too many entries, or an invalid entry", s.Number)
	}
	return nil
}

func (c Learn) apply(d *delta) (*fax.Job, error) {
	if len(c.Stations) > MaxLessons {
		return nil, fax.RewordedErrorf(fax.TooLarge, "cannot update the stored details of %d fax machines at once; at most %d are allowed", len(c.Stations), MaxLessons)
	}
	for _, s := range c.Stations {
		if err := s.check(); err != nil {
			return nil, err
		}
		d.learn(s)
	}
	if c.Past != nil {
		d.store(inMeta, keyPast, c.Past)
	}
	return nil, nil
}

func (d *delta) learn(s Station) {
	var old Station
	if o := load[Station](d, inStations, s.Number); o != nil {
		old = *o
	}
	next := Station{Number: s.Number}.Merge(old).Merge(s)
	if slices.Equal(old.Names, next.Names) && slices.Equal(old.Traits, next.Traits) {
		return
	}
	if old.Number != "" {
		d.delete(inStationAges, stationAgeKey(old))
	} else if n := d.number(inMeta, keyStations); n < MaxStations {
		d.put(inMeta, keyStations, []byte(number64(n+1)))
	} else {
		d.evictStation()
	}
	d.store(inStations, next.Number, next)
	d.mark(inStationAges, stationAgeKey(next))
}

func (d *delta) evictStation() {
	c := d.state.cursor(inStationAges)
	for k, _ := c.Seek(nil); k != nil; k, _ = c.Next() {
		if key := string(k); d.has(inStationAges, key) && len(key) > 8 {
			d.delete(inStationAges, key)
			d.delete(inStations, key[8:])
			return
		}
	}
}

func stationAgeKey(s Station) string { return number64(uint64(s.updated())) + s.Number }

// strangerIf returns the unexpected fax machine that answered, or nil unless the job's new
// state s is Held.
func (c Finish) strangerIf(s fax.State) *fax.Stranger {
	if s != fax.Held {
		return nil
	}
	return c.Stranger
}

// acceptStation records the unexpected station that answered j's call as a valid recipient
// for that number.
func (d *delta) acceptStation(j *jobRecord, c Direct) {
	if j.Stranger == nil {
		return
	}
	name := clip(j.Stranger.Name, fax.MaxName)
	d.learn(Station{Number: StationOf(&j.Job), Names: []StationName{{Text: name, At: c.At}}})
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "accept-station", Object: j.ID,
		Detail: clip(fmt.Sprintf("%q may have the faxes to %s", name, j.Number), maxDetail)})
	if j.Stranger.Repeat > 0 {
		d.restart(j, c)
	}
	if j.Confirmed == 0 { // the new machine has rejected nothing
		j.Rejected = nil
	}
	j.Stranger, j.Reason = nil, ""
}

// restart resets a job to its first page, because a different machine confirmed the earlier
// pages. The earlier calls stay on the receipt, but no longer count as proof for any page.
func (d *delta) restart(j *jobRecord, c Direct) {
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "restart", Object: j.ID,
		Detail: fmt.Sprintf("another machine had confirmed %d of %d pages; all pages are sent again", j.Confirmed, j.Fax.Pages)})
	j.Confirmed, j.Lost = 0, nil
	for _, key := range d.keys(inProofs, proofKey(j.ID)) {
		if p := load[fax.Proof](d, inProofs, key); p != nil && len(p.Pages) > 0 {
			p.Pages = nil
			d.store(inProofs, key, *p)
		}
	}
}

// Station returns the record of the fax machines at a number, or the zero Station if there
// is none.
func (l *Ledger) Station(number string) (s Station, err error) {
	err = inspect(l.view, func(d *delta) {
		if found := load[Station](d, inStations, number); found != nil {
			s = *found
		}
	})
	return s, err
}

// Past returns the progress of the scan that collects station IDs from old faxes; see
// Learn.
func (l *Ledger) Past() (p Past, err error) {
	err = inspect(l.view, func(d *delta) {
		if found := load[Past](d, inMeta, keyPast); found != nil {
			p = *found
		}
	})
	return p, err
}

// Reached returns the subset of numbers that have ever accepted a fax. Numbers are in the
// form of StationOf.
func (l *Ledger) Reached(numbers []string) (reached []string, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, n := range numbers {
			if s := load[Station](d, inStations, n); s != nil && len(s.Known()) > 0 {
				reached = append(reached, n)
			}
		}
	})
	return reached, err
}
