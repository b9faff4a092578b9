package ledger

import (
	"iter"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ObjectStore summarizes the cluster's use of an object store.
type ObjectStore struct {
	Folder string // "" before the first ClaimObjects
	// Inherited is set if the folder was claimed before a restore, recovery or rollback. The
	// original cluster may then still be using it.
	Inherited bool
	Counts    [ObjectDeleted]int // by state
}

// Empty reports whether the folder has no objects.
func (s ObjectStore) Empty() bool { return s.Counts == ObjectStore{}.Counts }

// Archived returns the number of documents that need not be on any node.
func (s ObjectStore) Archived() int { return s.Counts[ObjectStored] + s.Counts[ObjectWanted] }

// Undeleted returns the number of objects that await deletion.
func (s ObjectStore) Undeleted() int { return s.Counts[ObjectReleased] + s.Counts[ObjectDeleting] }

func (d *delta) objectStore() (s ObjectStore) {
	if f := load[objectFolder](d, inObjects, keyObjectFolder); f != nil {
		s.Folder, s.Inherited = f.Name, f.Era != d.number(inMeta, keyEra)
		for state := range ObjectDeleted {
			s.Counts[state] = int(d.number(inCounts, state.countKey()))
		}
	}
	return s
}

// ObjectStore returns the committed summary.
func (l *Ledger) ObjectStore() (ObjectStore, error) {
	return query(l.viewCommitted, (*delta).objectStore)
}

// Archived is ObjectState.Archived for a document. It returns false if the ledger cannot be read.
func (l *Ledger) Archived(hash string) bool {
	is, err := query(l.viewCommitted, func(d *delta) bool { return d.object(hash).State.Archived() })
	return is && err == nil
}

// ObjectUnchanged reports whether o is still the committed record of its document.
func (l *Ledger) ObjectUnchanged(o Object) bool {
	same, err := query(l.viewCommitted, func(d *delta) bool { return d.object(o.Hash) == o })
	return same && err == nil
}

// ObjectsOf returns the objects of documents, as of one moment. It omits unreferenced documents
// and recognized texts, which stay on the nodes for searches.
func (l *Ledger) ObjectsOf(hashes []string) ([]Object, error) {
	return query(l.viewCommitted, func(d *delta) (objects []Object) {
		for _, hash := range hashes {
			if d.has(inDocs, hash) && !d.has(inTexts, hash) {
				objects = append(objects, d.object(hash))
			}
		}
		return objects
	})
}

// AnyObject makes ObjectsIn return objects in all states.
const AnyObject ObjectState = 255

// ObjectsIn returns up to MaxObjects objects in a state whose hashes sort after the given one.
func (l *Ledger) ObjectsIn(s ObjectState, after string) ([]Object, error) {
	prefix := s.prefix()
	if s == ObjectStored || s == AnyObject {
		prefix = objectByHash
	}
	return query(l.viewCommitted, func(d *delta) (objects []Object) {
		c, limit := d.state.cursor(inObjects), int(min(MaxObjects, d.number(inCounts, s.countKey())))
		if s == AnyObject {
			limit = MaxObjects
		}
		for k, _ := c.Seek([]byte(prefix + after + "\x00")); hasPrefix(k, prefix) && len(objects) < limit; k, _ = c.Next() {
			if o := d.object(string(k[len(prefix):])); o.State == s || s == AnyObject {
				objects = append(objects, o)
			}
		}
		return objects
	})
}

// WorkingDocuments returns the hashes of the documents that must be readable without the object
// store: those of unfinished jobs, pending deliveries, drafts, signatures and the activity record.
func (l *Ledger) WorkingDocuments() (map[string]bool, error) {
	hashes := map[string]bool{}
	add := func(documents ...fax.Document) {
		for _, doc := range documents {
			hashes[doc.Hash] = true
		}
	}
	return hashes, inspect(l.view, func(d *delta) {
		addFax := func(id string) {
			if j := load[jobRecord](d, inJobs, id); j != nil {
				add(documentsOf(j.Job)...)
			}
			if f := load[receivedRecord](d, inReceived, id); f != nil {
				add(f.Fax)
			}
		}
		for _, s := range states {
			if s.Ended() {
				continue
			}
			prefix := queuePrefix(owner{}, s)
			for _, key := range d.keys(inQueue, prefix) {
				addFax(key[len(prefix)+8:])
			}
		}
		for _, pending := range all[fax.Delivery](d, inDeliveries) {
			addFax(pending.Event.Fax)
		}
		for _, r := range all[draftRecord](d, inDrafts) {
			add(r.documents()...)
		}
		add(all[fax.Document](d, inSignatures)...)
		for _, key := range d.keys(inSegments, segmentByLast) {
			if s := load[Segment](d, inSegments, key); s != nil {
				add(s.Document)
			}
		}
	})
}

// StoredObjects returns the number of documents that UnarchivedHashes omits.
func (s *Snapshot) StoredObjects() (int, error) {
	return query(s.view, func(d *delta) int { return d.objectStore().Counts[ObjectStored] })
}

// UnarchivedHashes is DocumentHashes without the documents whose state is ObjectStored.
func (s *Snapshot) UnarchivedHashes() (iter.Seq[string], error) {
	return s.documentHashes(func(d *delta, hash string) bool { return d.object(hash).State != ObjectStored })
}
