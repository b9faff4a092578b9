package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ObjectState is the state of a document's copy in the object store. The values are stored.
type ObjectState uint8

// States of an object. The nodes must keep their copies of a referenced document unless it is Archived.
const (
	NoObject        ObjectState = iota
	ObjectUploading             // recorded before the upload, so that a crash leaves no unknown object
	ObjectStored                // read back; the nodes may drop their copies
	ObjectWanted                // to be copied back to the nodes
	ObjectSpare                 // the nodes have the document again
	ObjectLost                  // missing or altered
	ObjectReleased              // no committed record references the document
	ObjectDeleting              // to be deleted; a new reference no longer saves the object
	ObjectDeleted               // blocks an upload while a delayed deletion could still remove it
)

// Archived reports whether the object stands in for the nodes' copies.
func (s ObjectState) Archived() bool { return s == ObjectStored || s == ObjectWanted }

// objectMoves lists, for each state, the states from which MoveObjects leads to it.
var objectMoves = map[ObjectState][]ObjectState{
	ObjectUploading: {NoObject, ObjectUploading, ObjectSpare, ObjectLost},
	ObjectStored:    {ObjectUploading, ObjectLost},
	ObjectWanted:    {ObjectUploading, ObjectStored, ObjectSpare, ObjectLost},
	ObjectSpare:     {ObjectWanted},
	ObjectLost:      {ObjectStored, ObjectWanted},
	ObjectReleased:  {ObjectReleased}, // sets Object.Delayed
	ObjectDeleting:  {ObjectWanted, ObjectReleased},
	ObjectDeleted:   {ObjectDeleting},
	NoObject:        {ObjectDeleted},
}

// Precedes reports whether MoveObjects can change s to next.
func (s ObjectState) Precedes(next ObjectState) bool { return slices.Contains(objectMoves[next], s) }

// Object is the record of a document's copy in the object store.
type Object struct {
	Hash  string      `msgpack:"-"`
	State ObjectState `msgpack:"s"`
	Index uint64      `msgpack:"i"` // log index of the last change
	// At is the time of the last upload or deletion that may still take effect, or 0.
	At fax.Millis `msgpack:"t,omitempty"`
	// Delayed is when the deletion of a released object first had to wait for a member, or 0.
	Delayed fax.Millis `msgpack:"d,omitempty"`
}

// Keys of inObjects.
const (
	keyObjectFolder = "f" // -> objectFolder
	objectByHash    = "o" // hash -> Object
	objectByState   = "s" // state, hash -> nothing; omits ObjectStored, the state of nearly all
)

func (s ObjectState) prefix() string   { return objectByState + string(rune(s)) }
func (s ObjectState) countKey() string { return "\x02\x00#" + string(rune(s)) }

type objectFolder struct {
	Name string `msgpack:"n"`
	Era  uint64 `msgpack:"e"` // keyEra at the time of the claim
}

// ClaimObjects makes the cluster the owner of a folder in the object store, until its next
// restore, recovery or rollback. Another folder can be claimed only while there are no objects.
type ClaimObjects struct {
	Folder string     `msgpack:"f"`
	By     string     `msgpack:"b"` // a node
	At     fax.Millis `msgpack:"t"`
}

func (c ClaimObjects) apply(d *delta) (*fax.Job, error) {
	if s := d.objectStore(); c.Folder == "" || c.Folder != s.Folder && !s.Empty() {
		return nil, fax.Errorf(fax.Conflict, "the cluster's objects are in the folder %q", s.Folder)
	}
	d.store(inObjects, keyObjectFolder, objectFolder{c.Folder, d.number(inMeta, keyEra)})
	d.record(fax.Activity{At: c.At, Who: c.By, Node: c.By, What: "store-claimed", Object: c.Folder})
	return nil, nil
}

// MaxObjects is the size of a batch of objects.
const MaxObjects = 200

// MoveObjects changes the state of objects. It skips those that have changed since the log index
// Seen, so a decision that rests on an outdated ledger has no effect.
type MoveObjects struct {
	Folder    string      `msgpack:"f"`
	Documents []string    `msgpack:"h"` // hashes
	Seen      uint64      `msgpack:"i"`
	To        ObjectState `msgpack:"s"`
	At        fax.Millis  `msgpack:"t"`
	// Again also leads from ObjectDeleted to ObjectDeleting, for objects that have reappeared.
	Again bool `msgpack:"a,omitempty"`
}

func (c MoveObjects) apply(d *delta) (*fax.Job, error) {
	if s := d.objectStore(); c.Folder == "" || c.Folder != s.Folder || s.Inherited && c.To == ObjectUploading {
		return nil, fax.Errorf(fax.Conflict, "the cluster does not own the folder %q of the object store", c.Folder)
	}
	for _, hash := range c.Documents {
		o := d.object(hash)
		again := c.Again && o.State == ObjectDeleted && c.To == ObjectDeleting
		if o.Index > c.Seen || !again && !o.State.Precedes(c.To) || o.State == NoObject && !d.has(inDocs, hash) {
			continue
		}
		if again {
			o.At = 0
		}
		switch c.To {
		case ObjectReleased:
			o.Delayed = c.At
		case ObjectUploading, ObjectDeleted:
			o.At = c.At
		case ObjectStored:
			o.At = 0
		}
		d.moveObject(o, c.To)
	}
	return nil, nil
}

// followReferences updates a document's object after a new reference, or the loss of the last one.
func (d *delta) followReferences(hash string, to ObjectState) {
	if o := d.object(hash); o.State != NoObject && o.State != ObjectDeleting && o.State != ObjectDeleted {
		o.Delayed = 0
		d.moveObject(o, to)
	}
}

func (d *delta) object(hash string) (o Object) {
	if found := load[Object](d, inObjects, objectByHash+hash); found != nil {
		o = *found
	}
	o.Hash = hash
	return o
}

func (d *delta) moveObject(o Object, to ObjectState) {
	if o.State != NoObject {
		d.count(o.State.countKey(), -1)
		d.delete(inObjects, o.State.prefix()+o.Hash)
	}
	o.State, o.Index = to, d.index
	if to == NoObject {
		d.delete(inObjects, objectByHash+o.Hash)
		return
	}
	d.count(to.countKey(), 1)
	d.store(inObjects, objectByHash+o.Hash, o)
	if to != ObjectStored {
		d.mark(inObjects, to.prefix()+o.Hash)
	}
}
