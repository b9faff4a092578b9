package ledger

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// maxDetail is the length in bytes at which an activity detail is truncated.
const maxDetail = fax.MaxReason

// activityHead identifies the last activity entry. It is stored under keyActivity as 8
// bytes of Seq followed by 32 bytes of chain hash.
type activityHead struct {
	seq   uint64
	chain [32]byte
}

func (d *delta) activityHead() (h activityHead) {
	value := d.get(inMeta, keyActivity)
	if value == nil {
		return h
	}
	if len(value) != 40 {
		d.fail(inMeta, keyActivity, errors.New("not 40 bytes long"))
		return h
	}
	h.seq = binary.BigEndian.Uint64(value)
	copy(h.chain[:], value[8:])
	return h
}

// record appends an entry to the activity record. Overlong texts are truncated rather than
// rejected, so that every action is recorded. people are those whom the entry concerns, besides its
// actor and its object.
func (d *delta) record(a fax.Activity, people ...owner) { d.recordUpTo(a, maxDetail, people...) }

// NoteListing is Note for an activity.List or activity.Search, whose detail may be longer.
type NoteListing struct {
	Activity fax.Activity `msgpack:"a"`
}

func (c NoteListing) apply(d *delta) (*fax.Job, error) {
	d.recordUpTo(c.Activity, activity.MaxListing)
	return nil, nil
}

func (d *delta) recordUpTo(a fax.Activity, detailLimit int, people ...owner) {
	d.noteCause(a.Node, a.At)
	if d.tentative != 0 { // island commands are recorded when they are imported
		return
	}
	a.Values, a.Former = d.identify(a, people), false
	a.Who = clip(a.Who, fax.MaxName)
	a.Node = clip(a.Node, fax.MaxName)
	a.What = clip(a.What, fax.MaxName)
	a.Object = clip(a.Object, fax.MaxTitle)
	if detail := clip(a.Detail, detailLimit); detail != a.Detail {
		a.Detail, a.DetailCode = detail, nil
	}
	head := d.activityHead()
	a.Seq = head.seq + 1
	chain := activity.Chain(head.chain, a)
	a.Chain = hex.EncodeToString(chain[:])
	d.store(inActivity, number64(a.Seq), a)
	d.put(inMeta, keyActivity, append([]byte(number64(a.Seq)), chain[:]...))
}

// VerifyActivity checks the hash chain of an activity record from its first entry and
// returns the last entry. To detect truncation, compare that entry's chain hash with a copy
// kept elsewhere. The error names the first entry that was modified, removed or inserted.
func VerifyActivity(entries iter.Seq2[fax.Activity, error]) (last fax.Activity, err error) {
	var chain [32]byte
	for a, err := range entries {
		if err != nil {
			return last, fmt.Errorf("cannot read the activity record after entry %d: %w", last.Seq, err)
		}
		if a.Seq != last.Seq+1 {
			return last, fmt.Errorf("activity record has a gap: entry %d is followed by entry %d", last.Seq, a.Seq)
		}
		chain = activity.Chain(chain, a)
		if a.Chain != hex.EncodeToString(chain[:]) {
			return last, fmt.Errorf("entry %d of the activity record, or one before it, has been changed", a.Seq)
		}
		last = a
	}
	return last, nil
}

func clip(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if len(s) <= limit {
		return s
	}
	for limit > 0 && !utf8.RuneStart(s[limit]) {
		limit--
	}
	return s[:limit]
}

func who(user, node string) string {
	if user != "" {
		return user
	}
	return node
}

// MaxSearch is the maximum number of activity entries that one search examines.
const MaxSearch = 20_000

// Activity returns up to limit activity entries numbered above afterSeq, oldest first.
func (l *Ledger) Activity(afterSeq uint64, limit int) ([]fax.Activity, error) {
	return readAfter[fax.Activity](l, inActivity, "", afterSeq, limit)
}

// WholeActivity iterates over the activity entries in the ledger; see ActivityParts. It holds no
// transaction while yielding.
func (l *Ledger) WholeActivity() iter.Seq2[fax.Activity, error] {
	return func(yield func(fax.Activity, error) bool) {
		after := uint64(0)
		for {
			page, err := l.Activity(after, MaxList)
			if err != nil {
				yield(fax.Activity{}, err)
				return
			}
			for _, a := range page {
				if !yield(a, nil) {
					return
				}
				after = a.Seq
			}
			if len(page) < MaxList {
				return
			}
		}
	}
}

// ActivityEnd returns the number and chain hash (64 hex digits) of the last activity entry,
// or 0 and activity.Start if there is none.
func (l *Ledger) ActivityEnd() (seq uint64, chain string, err error) {
	err = inspect(l.view, func(d *delta) {
		head := d.activityHead()
		seq, chain = head.seq, hex.EncodeToString(head.chain[:])
	})
	return seq, chain, err
}

// ActivityUpTo returns the chain hash of activity entry seq, or the initial hash,
// activity.Start, if seq is 0. The error is NotFound if the entry does not exist.
func (l *Ledger) ActivityUpTo(seq uint64) (chain string, err error) {
	if seq == 0 {
		return activity.Start, nil
	}
	a, err := read[fax.Activity](l, inActivity, number64(seq), "entry", number64(seq))
	if err != nil && fax.KindOf(err) == fax.NotFound {
		err = fax.Errorf(fax.NotFound, "the activity record has no entry %d", seq)
	}
	return a.Chain, err
}

// FindActivity returns the activity entries that match f. It stops after examining MaxSearch
// entries or finding f.Limit matches. To continue, pass resumeSeq as f.After (or f.Before,
// with f.Newest); it is 0 if the search is complete.
func (l *Ledger) FindActivity(f fax.ActivityFilter) (entries []fax.Activity, resumeSeq uint64, err error) {
	err = l.view(func(st state) error {
		c := st.cursor(inActivity)
		step := c.Next
		k, v := c.Seek([]byte(number64(f.After + 1)))
		if f.Newest {
			step = c.Prev
			k, v = below(c, f.Before)
		}
		account := fax.Fold(f.Account)
		for looked := 0; within(f, k); k, v = step() {
			if mayMatch(f, account, v) {
				var a fax.Activity
				if err := unmarshal(v, &a); err != nil {
					return damaged(inActivity, string(k), err)
				}
				if MatchesActivity(f, a) {
					entries = append(entries, a)
				}
			}
			if looked++; looked == MaxSearch || len(entries) == listLimit(f.Limit) {
				resumeSeq = binary.BigEndian.Uint64(k)
				return nil
			}
		}
		return nil
	})
	return entries, resumeSeq, err
}

// ScanActivity passes visit those of the next MaxSearch entries after afterSeq that wanted does not
// rule out. It returns the last entry examined, which is afterSeq at the end of the record or if the
// next entry is archived. The functions run inside a transaction, and must not use the ledger.
func (l *Ledger) ScanActivity(afterSeq uint64, wanted func(activity.Preview) bool, visit func(fax.Activity)) (last uint64, err error) {
	last = afterSeq
	err = l.view(func(st state) error {
		c := st.cursor(inActivity)
		for k, v := c.Seek([]byte(number64(last + 1))); numberOr0(k) == last+1 && last-afterSeq < MaxSearch; k, v = c.Next() {
			if g, ok := peek(v); !ok || wanted(g.Preview) {
				var a fax.Activity
				if err := unmarshal(v, &a); err != nil {
					return damaged(inActivity, string(k), err)
				}
				visit(a)
			}
			last++
		}
		return nil
	})
	return last, err
}

// below moves the cursor to the last entry numbered below seq, or to the last entry if seq is
// 0.
func below(c *storage.Cursor, seq uint64) (k, v []byte) {
	if seq == 0 {
		return c.Last()
	}
	if k, _ := c.Seek([]byte(number64(seq))); k == nil {
		return c.Last()
	}
	return c.Prev()
}

// within reports whether key lies strictly between f.After and f.Before.
func within(f fax.ActivityFilter, key []byte) bool {
	if len(key) != 8 {
		return false
	}
	seq := binary.BigEndian.Uint64(key)
	return seq > f.After && (f.Before == 0 || seq < f.Before)
}

// MatchesActivity reports whether a passes f, apart from the range of entry numbers.
func MatchesActivity(f fax.ActivityFilter, a fax.Activity) bool {
	selected := func(p fax.Participant) bool { return fax.Fold(p.Account) == fax.Fold(f.Account) }
	switch {
	case f.Account != "" && !actedAs(a.Who, f.Account) && fax.Fold(a.Object) != fax.Fold(f.Account) &&
		!slices.ContainsFunc(a.People(), selected):
		return false
	case f.What != "" && a.What != f.What, !strings.HasPrefix(a.Object, f.Object) && !activity.Concerns(a, f.Object):
		return false
	}
	return a.At >= f.From && (f.Until == 0 || a.At < f.Until)
}

// actedAs reports whether an activity entry's actor is the account or one of its API tokens.
func actedAs(actor, account string) bool {
	name, _, _ := strings.Cut(actor, "/")
	return fax.Fold(actor) == fax.Fold(account) || fax.Fold(name) == fax.Fold(account)
}

// entryPreview holds the fields of an activity entry that filters test.
type entryPreview struct {
	at     fax.Millis
	values []byte // encoded
	activity.Preview
}

// peek reads the filterable fields of an encoded activity entry. It does not allocate,
// because a search may skip very many entries. If ok is false, the entry must be fully
// decoded.
func peek(entry []byte) (g entryPreview, ok bool) {
	if len(entry) == 0 || entry[0]>>4 != 8 { // msgpack fixmap
		return g, false
	}
	left := entry[1:]
	for range entry[0] & 0x0f {
		var key []byte
		if key, left, ok = peekText(left); !ok || len(key) != 1 {
			return g, false
		}
		switch key[0] {
		case 'w':
			g.Who, left, ok = peekText(left)
		case 'd':
			g.Node, left, ok = peekText(left)
		case 'i':
			g.Detail, left, ok = peekText(left)
		case 'x':
			g.What, left, ok = peekText(left)
		case 'o':
			g.Object, left, ok = peekText(left)
		case 'v': // the last field
			g.values = left
			return g, true
		case 't':
			g.at, left, ok = peekTime(left)
		default:
			skip, children, known := header(left)
			if ok = known && children == 0 && skip <= len(left); ok {
				left = left[skip:]
			}
		}
		if !ok {
			return g, false
		}
	}
	return g, true
}

func peekText(data []byte) (text, left []byte, ok bool) {
	skip, _, ok := header(data)
	if !ok || skip > len(data) {
		return nil, nil, false
	}
	switch c := data[0]; {
	case c >= 0xa0 && c <= 0xbf:
		return data[1:skip], data[skip:], true
	case c >= 0xd9 && c <= 0xdb:
		return data[1+1<<(c-0xd9) : skip], data[skip:], true
	}
	return nil, nil, false
}

func peekTime(data []byte) (at fax.Millis, left []byte, ok bool) {
	skip, _, ok := header(data)
	if !ok || skip > len(data) {
		return 0, nil, false
	}
	switch c := data[0]; {
	case c <= 0x7f:
		return fax.Millis(c), data[skip:], true
	case c >= 0xcc && c <= 0xcf, c >= 0xd0 && c <= 0xd3 && data[1] < 0x80:
		var word [8]byte
		copy(word[8-(skip-1):], data[1:skip])
		return fax.Millis(binary.BigEndian.Uint64(word[:])), data[skip:], true
	}
	return 0, nil, false
}

// mayMatch reports whether an encoded activity entry may match f, without decoding it. Only
// a false result is certain. account is f.Account, case-folded.
func mayMatch(f fax.ActivityFilter, account string, entry []byte) bool {
	g, ok := peek(entry)
	switch {
	case !ok:
		return true
	case g.at < f.From || f.Until != 0 && g.at >= f.Until:
		return false
	case f.What != "" && string(g.What) != f.What:
		return false
	case f.Object != "" && !hasPrefix(g.Object, f.Object) && !g.IsForward() && !(activity.IsListing(string(g.What)) && bytes.Contains(g.Detail, []byte(f.Object))):
		return false
	}
	return account == "" || hasFoldedPrefix(g.Who, account) || hasFoldedPrefix(g.Object, account) || mayName(g.values, account)
}

// mayName reports whether any string in the msgpack data starts with a folded name.
func mayName(data []byte, folded string) bool {
	for len(data) > 0 {
		text, _, _ := peekText(data)
		skip, _, ok := header(data)
		if !ok || skip > len(data) || hasFoldedPrefix(text, folded) {
			return true
		}
		data = data[skip:]
	}
	return false
}

func hasFoldedPrefix(text []byte, folded string) bool {
	for i, c := range text {
		switch {
		case i == len(folded):
			return true
		case c >= utf8.RuneSelf:
			return strings.HasPrefix(fax.Fold(string(text)), folded)
		case 'A' <= c && c <= 'Z':
			c += 'a' - 'A'
		}
		if c != folded[i] {
			return false
		}
	}
	return len(text) == len(folded)
}
