package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// refText changes the number of faxes that have the given reading, which may be nil. Each node
// indexes the readings that are in use.
func (d *delta) refText(reading *fax.Document, change int) {
	if reading == nil {
		return
	}
	if n := int(d.number(inTexts, reading.Hash)) + change; n > 0 {
		d.put(inTexts, reading.Hash, []byte(number64(uint64(n))))
	} else {
		d.delete(inTexts, reading.Hash)
	}
}

// Texts returns the hashes of up to MaxList readings that sort after the given hash, in order.
func (l *Ledger) Texts(after string) (hashes []string, err error) {
	err = l.view(func(st state) error {
		c := st.cursor(inTexts)
		for k, _ := c.Seek([]byte(after + "\x00")); k != nil && len(hashes) < MaxList; k, _ = c.Next() {
			hashes = append(hashes, string(k))
		}
		return nil
	})
	return hashes, err
}

// ChangedTexts returns the hashes of the readings that were added or removed since cursor, each
// with whether a fax has it now. Pass 0 first, then next. If ok is false, any reading may have changed.
func (l *Ledger) ChangedTexts(cursor uint64) (used map[string]bool, next uint64, ok bool, err error) {
	hashes, next, ok := l.textChanges.since(cursor)
	if len(hashes) == 0 {
		return nil, next, ok, nil
	}
	used = map[string]bool{}
	err = l.view(func(st state) error {
		for _, hash := range hashes {
			used[hash] = st.has(inTexts, hash)
		}
		return nil
	})
	return used, next, ok, err
}

// CountTextless returns the number of received and sent faxes that a search of their pages cannot find,
// because their text has not been read. It examines every fax.
func (l *Ledger) CountTextless() (n int, err error) {
	textless := func(d *delta, in bucket, id string) bool {
		if in == inReceived {
			f := load[receivedRecord](d, in, id)
			return f != nil && f.Fax.Pages > 0 && (f.Reading == nil || f.CodesOnly)
		}
		j := load[jobRecord](d, in, id)
		return j != nil && j.Confirmed > 0 && (j.Reading == nil || j.CodesOnly)
	}
	for _, in := range []bucket{inReceived, inJobs} {
		for next := "\x00"; next != "" && err == nil; {
			err = inspect(l.view, func(d *delta) {
				c := d.state.cursor(in)
				id, _ := c.Seek([]byte(next))
				for i := 0; id != nil && i < MaxList; i++ {
					if textless(d, in, string(id)) {
						n++
					}
					id, _ = c.Next()
				}
				next = string(id)
			})
		}
	}
	return n, err
}
