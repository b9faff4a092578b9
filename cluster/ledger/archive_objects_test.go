package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestObjectStates(t *testing.T) {
	l, hash := fresh(t), hashOf(1)
	current := func() Object {
		o, _ := query(l.view, func(d *delta) Object { return d.object(hash) })
		return o
	}
	move := func(to ObjectState) Command {
		return MoveObjects{Folder: "f", Documents: []string{hash}, Seen: current().Index, To: to}
	}
	file := func(id string) Command {
		return Receive{fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hash, Pages: 1}}}
	}
	expect := func(c Command, want ObjectState) {
		t.Helper()
		must(t, l, c)
		if listed, err := l.ObjectsIn(want, ""); current().State != want || err != nil || (len(listed) == 1) != (want != NoObject) {
			t.Fatalf("after %+v: %+v, listed %v, %v; want state %d", c, current(), listed, err, want)
		}
	}
	refused(t, l, fax.Conflict, move(ObjectUploading))
	must(t, l, ClaimObjects{Folder: "f"})
	expect(move(ObjectUploading), NoObject) // unreferenced
	expect(file("a"), NoObject)
	expect(move(ObjectStored), NoObject)
	expect(move(ObjectUploading), ObjectUploading)
	refused(t, l, fax.Conflict, ClaimObjects{Folder: "other"})

	late := move(ObjectStored)
	expect(DeleteFax{ID: "a", Received: true}, ObjectReleased)
	expect(late, ObjectReleased)
	late = move(ObjectDeleting)
	expect(file("b"), ObjectWanted)
	expect(late, ObjectWanted) // only a recall may delete it now

	expect(move(ObjectDeleting), ObjectDeleting)
	expect(file("c"), ObjectDeleting)
	expect(move(ObjectDeleted), ObjectDeleted)
	expect(move(ObjectUploading), ObjectDeleted)
	expect(move(NoObject), NoObject)
	if s, err := l.ObjectStore(); !s.Empty() || err != nil {
		t.Errorf("%+v, %v", s, err)
	}

	must(t, l, NoteRollback{Node: "north", At: 9})
	refused(t, l, fax.Conflict, move(ObjectUploading))
	must(t, l, ClaimObjects{Folder: "f"})
	expect(move(ObjectUploading), ObjectUploading)
	expect(move(ObjectStored), ObjectStored)
}
