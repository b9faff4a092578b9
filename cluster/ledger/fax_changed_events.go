package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Many commands change a received fax, some of them in several steps. So none raises fax.EventChanged itself:
// the event follows from comparing the fax before and after the whole command. Only Revision8 can subscribe to it,
// which keeps older logs replaying as before.

// applyWhole applies a command that is not a step of another one, and announces its changes.
func (d *delta) applyWhole(c Command) (*fax.Job, error) {
	j, err := c.apply(d)
	if err != nil || len(d.storedFaxes) == 0 || d.cause.at == 0 {
		return j, err
	}
	d.relabelStrays()
	subscribes := func(r webhookRecord) bool { return !r.Callbacks && slices.Contains(r.Events, fax.EventChanged) }
	if slices.ContainsFunc(all[webhookRecord](d, inWebhooks), subscribes) {
		before := d.before()
		slices.Sort(d.storedFaxes)
		for _, id := range slices.Compact(d.storedFaxes) {
			d.announceChanges(before, id)
		}
	}
	return j, nil
}

// before returns the state before d's command, which includes the earlier commands of an import.
func (d *delta) before() *delta {
	before := newDelta(d.state, d.index)
	before.parent = d.parent
	return before
}

// noteCause supplies the node and time for the command's changes. Every activity entry does so, also on an island, so
// that the merge derives the same delivery IDs.
func (d *delta) noteCause(node string, at fax.Millis) {
	if at > d.cause.at {
		d.cause = stamp{node: node, at: at}
	}
}

// trayReasons has the order of trays.
var trayReasons = [len(trays)]fax.ChangeReason{fax.ChangedReopened, fax.ChangedDone, fax.ChangedTrash, fax.ChangedJunk}

func (d *delta) announceChanges(before *delta, id string) {
	old, f := load[receivedRecord](before, inReceived, id), load[receivedRecord](d, inReceived, id)
	if f == nil || !f.announced() || old != nil && !old.announced() {
		return
	}
	announce := func(reason fax.ChangeReason, departments []uint64, changed bool) {
		if changed {
			d.notifyWebhooks(changedEvent(id, reason, d.cause), departments)
		}
	}
	if old == nil {
		announce(fax.ChangedSplit, f.DepBorn, f.PartOf != "")
		return
	}
	announce(fax.ChangedTitle, f.DepBorn, f.Title != old.Title)
	announce(fax.ChangedLabels, f.DepBorn, !slices.Equal(f.Labels, old.Labels))
	announce(fax.ChangedRotation, f.DepBorn, !slices.Equal(f.Rotation, old.Rotation))
	announce(fax.ChangedText, f.DepBorn, f.Imported == "" && before.textPending(id) && !d.textPending(id))
	for i, tray := range trays {
		var moved []uint64
		for _, o := range filter(f.recipients(), owner.isDepartment) {
			if f.stateIn(o).tray() == tray && old.stateIn(o).tray() != tray {
				moved = append(moved, o.Born)
			}
		}
		announce(trayReasons[i], moved, len(moved) > 0 || len(f.DepBorn) == 0 && f.commonTray() == tray && old.commonTray() != tray)
	}
}

func changedEvent(id string, reason fax.ChangeReason, cause stamp) fax.Event {
	return fax.Event{Kind: fax.EventChanged, Fax: id, Node: cause.node, At: cause.at, Text: string(reason)}
}

// announced reports whether routing has let f through.
func (f *receivedRecord) announced() bool { return !f.Junk && f.RouteBy == 0 }

// commonTray returns the first of the trays in which a recipient has f, so the fax is open until all have finished.
func (f *receivedRecord) commonTray() fax.Tray {
	for _, tray := range trays {
		if slices.ContainsFunc(f.recipients(), func(o owner) bool { return f.stateIn(o).tray() == tray }) {
			return tray
		}
	}
	return f.stateIn(owner{}).tray()
}

// announceJob reports a change of j that the latest update of cause has made. cause is j or its resend, which has no
// callback URL if it is another account's.
func (d *delta) announceJob(j *jobRecord, reason fax.ChangeReason, cause *jobRecord) {
	e := changedEvent(j.ID, reason, cause.lastUpdate())
	e.Account = j.Owner
	d.notifyWebhooks(e, j.DepBorn)
	d.notifyCallback(j.Callback, e)
}

func (j *jobRecord) lastUpdate() stamp { return stamp{node: j.Home, at: max(j.Updated, j.Submitted)} }

// announceHold reports that j was held or resumed. fax.EventHeld omits the holds that people make.
func (d *delta) announceHold(old, j *jobRecord) {
	if old != nil && !j.State.Ended() && (old.State == fax.Held) != (j.State == fax.Held) {
		d.announceJob(j, fax.ChangedHold, j)
	}
}
