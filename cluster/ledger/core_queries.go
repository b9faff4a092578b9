package ledger

import (
	"encoding/binary"
	"iter"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxList is the maximum length of a returned list. A limit of 0 or above MaxList means
// MaxList.
const MaxList = 1000

// Account returns an account and its password hash (a PHC string), or a NotFound error.
func (l *Ledger) Account(name string) (fax.Account, string, error) {
	var a fax.Account
	var hash string
	err := l.view(func(st state) error {
		r, err := readOne[accountRecord](st, inAccounts, fax.Fold(name), "account", name)
		if err != nil {
			return err
		}
		d := newDelta(st, 0)
		a, hash = d.publicAccount(&r), r.Hash
		return d.fault
	})
	return a, hash, err
}

// Accounts returns all accounts, sorted by name, ignoring case. It reads them in short
// transactions.
func (l *Ledger) Accounts() (accounts []fax.Account, err error) {
	for last := ""; ; last = accounts[len(accounts)-1].Name {
		page, err := l.AccountsAfter(last, MaxList)
		accounts = append(accounts, page...)
		if err != nil || len(page) < MaxList {
			return accounts, err
		}
	}
}

// AccountsAfter returns up to limit accounts that sort after name, ignoring case. name need
// not exist.
func (l *Ledger) AccountsAfter(name string, limit int) ([]fax.Account, error) {
	var accounts []fax.Account
	err := l.view(func(st state) error {
		d := newDelta(st, 0)
		from := []byte(nil)
		if name != "" {
			from = []byte(fax.Fold(name) + "\x00")
		}
		c := st.cursor(inAccounts)
		for k, v := c.Seek(from); k != nil && len(accounts) < limit; k, v = c.Next() {
			var r accountRecord
			if err := unmarshal(v, &r); err != nil {
				return damaged(inAccounts, string(k), err)
			}
			accounts = append(accounts, d.publicAccount(&r))
		}
		return d.fault
	})
	return accounts, err
}

// AccountNames returns the case-folded names of all accounts, sorted. It reads them in
// short transactions.
func (l *Ledger) AccountNames() (names []string, err error) {
	for from, more := "", true; more && err == nil; {
		more = false
		err = l.view(func(st state) error {
			c := st.cursor(inAccounts)
			for k, _ := c.Seek([]byte(from)); k != nil && !more; k, _ = c.Next() {
				names = append(names, string(k))
				more = len(names)%MaxList == 0
			}
			return nil
		})
		if more {
			from = names[len(names)-1] + "\x00"
		}
	}
	return names, err
}

// Node returns a member, or a NotFound error.
func (l *Ledger) Node(name string) (fax.Node, error) {
	nodes, err := l.cachedNodes()
	if err != nil {
		return fax.Node{}, err
	}
	i, found := slices.BinarySearchFunc(nodes, name, func(n fax.Node, name string) int { return strings.Compare(n.Name, name) })
	if !found {
		return fax.Node{}, errNotFound("node", name)
	}
	return nodes[i], nil
}

// Nodes returns all members, sorted by name.
func (l *Ledger) Nodes() ([]fax.Node, error) {
	nodes, err := l.cachedNodes()
	return slices.Clone(nodes), err
}

// cachedNodes returns all members in a shared, cached slice, because membership is checked for
// every connection and message between nodes.
func (l *Ledger) cachedNodes() ([]fax.Node, error) {
	if err := l.Damage(); err != nil {
		return nil, err
	}
	nodes, err := cached(&l.cache, &l.cache.nodes, func() (*[]fax.Node, error) {
		nodes, err := readAll[fax.Node](l, inNodes)
		return &nodes, err
	})
	if err != nil {
		return nil, err
	}
	return *nodes, nil
}

// Routes returns all routes, sorted by number.
func (l *Ledger) Routes() ([]fax.Route, error) { return readAll[fax.Route](l, inRoutes) }

// Job returns a job, or a NotFound error.
func (l *Ledger) Job(id string) (fax.Job, error) {
	j, err := read[jobRecord](l, inJobs, id, "job", id)
	return j.Job, err
}

// JobOf returns a job if the account owns it. Otherwise the error is NotFound, even if an
// earlier account with the same name owns the job.
func (l *Ledger) JobOf(account, id string) (job fax.Job, err error) {
	err = l.view(func(st state) error {
		o, err := ownerIn(st, account)
		if err != nil {
			return err
		}
		r, err := readOne[jobRecord](st, inJobs, id, "job", id)
		switch {
		case err != nil:
			return err
		case !r.owner().is(o):
			return errNotFound("job", id)
		}
		job = r.Job
		return nil
	})
	return job, err
}

// Received returns a received fax, or a NotFound error.
func (l *Ledger) Received(id string) (f fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		r, err := readOne[receivedRecord](st, inReceived, id, "received fax", id)
		if err != nil {
			return err
		}
		d := newDelta(st, 0)
		f = d.attendance().public(&r)
		return d.fault
	})
	return f, err
}

// ReceivedFor returns the faxes assigned to an account, or all received faxes if account is
// "", newest first.
func (l *Ledger) ReceivedFor(account string, limit int) ([]fax.ReceivedFax, error) {
	var faxes []fax.ReceivedFax
	err := l.view(func(st state) error {
		o, err := ownerIn(st, account)
		if err != nil {
			return err
		}
		faxes, err = receivedOf(st, []owner{o}, Page{Limit: limit})
		return err
	})
	return faxes, err
}

// LastEvent returns the number of an account's last event, or 0 if there is none.
func (l *Ledger) LastEvent(account string) (seq uint64, err error) {
	err = l.view(func(st state) error {
		if value := st.get(inEventSeq, []byte(fax.Fold(account))); len(value) == 8 {
			seq = binary.BigEndian.Uint64(value)
		}
		return nil
	})
	return seq, err
}

// DocumentHashes iterates in order over the hashes of referenced documents, starting past
// afterHash. It holds no transaction while yielding.
func (l *Ledger) DocumentHashes(afterHash string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		from := afterHash + "\x00"
		for {
			var page []string
			err := l.view(func(st state) error {
				c := st.cursor(inDocs)
				for k, _ := c.Seek([]byte(from)); k != nil && len(page) < MaxList; k, _ = c.Next() {
					page = append(page, string(k))
				}
				return nil
			})
			if err != nil {
				yield("", err)
				return
			}
			for _, hash := range page {
				if !yield(hash, nil) {
					return
				}
				from = hash + "\x00"
			}
			if len(page) < MaxList {
				return
			}
		}
	}
}

// NamesDocument reports whether any record references the document.
func (l *Ledger) NamesDocument(hash string) (named bool, err error) {
	err = l.view(func(st state) error {
		named = st.has(inDocs, hash)
		return nil
	})
	return named, err
}

func listLimit(limit int) int {
	if limit <= 0 || limit > MaxList {
		return MaxList
	}
	return limit
}

// read returns one record. kind and name describe it in the NotFound error.
func read[T any](l *Ledger, in bucket, key, kind, name string) (record T, err error) {
	err = l.view(func(st state) error {
		record, err = readOne[T](st, in, key, kind, name)
		return err
	})
	return record, err
}

func readOne[T any](st state, in bucket, key, what, name string) (record T, err error) {
	if key == "" || !st.has(in, key) {
		return record, errNotFound(what, name)
	}
	return readIn[T](st, in, key)
}

func errNotFound(what, name string) error {
	return fax.Errorf(fax.NotFound, "there is no %s %.80q", what, name)
}

// ownerIn returns the key under which the named account's faxes are indexed. For "" it returns
// the zero owner, which stands for everybody.
func ownerIn(st state, name string) (owner, error) {
	if name == "" {
		return owner{}, nil
	}
	r, err := readOne[accountRecord](st, inAccounts, fax.Fold(name), "account", name)
	if fax.KindOf(err) == fax.NotFound && err != nil {
		return owner{Name: name}, nil
	}
	return r.owner(), err
}

// readIn decodes a record. A missing record is reported as corruption.
func readIn[T any](st state, in bucket, key string) (record T, err error) {
	if err := unmarshal(st.get(in, []byte(key)), &record); err != nil {
		return record, damaged(in, key, err)
	}
	return record, nil
}

func readAll[T any](l *Ledger, in bucket) (records []T, err error) {
	err = l.view(func(st state) error {
		records, err = scan[T](st, in, "", 0)
		return err
	})
	return records, err
}

// readAfter returns up to limit records under prefix that are numbered above afterSeq.
func readAfter[T any](l *Ledger, in bucket, prefix string, afterSeq uint64, limit int) (records []T, err error) {
	if afterSeq == ^uint64(0) {
		return nil, nil
	}
	err = l.view(func(st state) error {
		c := st.cursor(in)
		for k, v := c.Seek([]byte(prefix + number64(afterSeq+1))); k != nil && hasPrefix(k, prefix); k, v = c.Next() {
			var record T
			if err := unmarshal(v, &record); err != nil {
				return damaged(in, string(k), err)
			}
			if records = append(records, record); len(records) == listLimit(limit) {
				break
			}
		}
		return nil
	})
	return records, err
}

// OwnedJob is a job plus the log index at which its owner's account was created (Born).
// That index tells apart accounts that reuse a name.
type OwnedJob struct {
	fax.Job
	Born uint64
}

// AssignedFax is a received fax plus, for each assigned account, the log index at which the
// account was created (Born).
type AssignedFax struct {
	fax.ReceivedFax
	Born  []uint64
	Filed bool // a destination has or may have some of its pages
}

// WholeJobs iterates over all jobs in id order.
func (l *Ledger) WholeJobs() iter.Seq2[OwnedJob, error] {
	return iterate(l, inJobs, func(r jobRecord) (OwnedJob, string) { return OwnedJob{r.Job, r.Born}, r.ID })
}

// WholeReceived iterates over all received faxes in id order.
func (l *Ledger) WholeReceived() iter.Seq2[AssignedFax, error] {
	return iterate(l, inReceived, func(r receivedRecord) (AssignedFax, string) {
		r.indexOf("") // pads r.Born to the length of r.Assigned
		if r.Imported != "" && len(r.Marks) == len(r.owners()) {
			r.Tray = fax.TrayDone // open for nobody; see ImportFax
		}
		for _, x := range r.Deputies { // another cluster would make the assignment permanent
			if i := r.indexOf(x.Deputy.Name); i >= 0 {
				r.Assigned, r.Born = slices.Delete(r.Assigned, i, i+1), slices.Delete(r.Born, i, i+1)
			}
		}
		return AssignedFax{r.ReceivedFax, r.Born, len(r.Filed) > 0 || r.MayBeFiled}, r.ID
	})
}

// iterateBatch is the number of records read per transaction. A long transaction would
// block page reuse.
const iterateBatch = 200

func iterate[R, T any](l *Ledger, in bucket, shown func(R) (T, string)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for from := ""; ; {
			var page []T
			err := l.view(func(st state) error {
				c := st.cursor(in)
				for k, v := c.Seek([]byte(from)); k != nil && len(page) < iterateBatch; k, v = c.Next() {
					var r R
					if err := unmarshal(v, &r); err != nil {
						return damaged(in, string(k), err)
					}
					one, id := shown(r)
					page, from = append(page, one), id+"\x00"
				}
				return nil
			})
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, one := range page {
				if !yield(one, nil) {
					return
				}
			}
			if len(page) < iterateBatch {
				return
			}
		}
	}
}

// Deleted reports whether a fax was deleted. id names a received fax if isReceived is set, and
// a job otherwise.
func (l *Ledger) Deleted(id string, isReceived bool) (deleted bool, err error) {
	ref := refJob + id
	if isReceived {
		ref = refReceived + id
	}
	err = l.view(func(st state) error {
		deleted = st.has(inDeleted, ref)
		return nil
	})
	return deleted, err
}
