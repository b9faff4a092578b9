package ledger

// walk goes through the keys of several prefixes in the order of what follows
// the prefix, a time in eight octets and an id: from the newest to the oldest,
// or the other way.
type walk []run

// idSource gives the ids of faxes one by one, as walk.next does.
type idSource func() (id string, ok bool)

// run is the part of a walk under one prefix.
type run struct {
	step   func() (key, value []byte)
	prefix string
	rest   string // of the key it stands at; "" at the end
	oldest bool   // first
}

// up joins the keys of a prefix to the walk, the oldest first, from one on. All
// of a walk go the same way.
func (w *walk) up(st state, in bucket, prefix, from string) {
	c := st.cursor(in)
	r := run{step: c.Next, prefix: prefix, oldest: true}
	k, _ := c.Seek([]byte(prefix + from))
	r.stand(k)
	*w = append(*w, r)
}

// down joins the keys of a prefix, which ends in a zero octet, to the walk, the
// newest first, from before one on; "" for all.
func (w *walk) down(st state, in bucket, prefix, before string) {
	c := st.cursor(in)
	r := run{step: c.Prev, prefix: prefix}
	var k []byte
	end := prefix + before
	if before == "" {
		end = prefix[:len(prefix)-1] + "\x01"
	}
	if past, _ := c.Seek([]byte(end)); past != nil {
		k, _ = c.Prev()
	} else {
		k, _ = c.Last()
	}
	r.stand(k)
	*w = append(*w, r)
}

func (r *run) stand(key []byte) {
	r.rest = ""
	if hasPrefix(key, r.prefix) {
		r.rest = string(key[len(r.prefix):])
	}
}

// next is the id in the next key of all, and goes on from there.
func (w walk) next() (id string, ok bool) {
	var best *run
	for i := range w {
		r := &w[i]
		if r.rest != "" && (best == nil || r.oldest == (r.rest < best.rest)) {
			best = r
		}
	}
	if best == nil {
		return "", false
	}
	id = best.rest[8:]
	k, _ := best.step()
	best.stand(k)
	return id, true
}
