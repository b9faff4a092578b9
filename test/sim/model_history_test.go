package sim

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const lossIsReported rule = "an alarm reports destroyed data, and an ordinary crash raises none"

// work makes people do each of the actions.
func (w *world) work(s step, actions ...func(step)) {
	for i, do := range actions {
		do(step{who: s.who + i, where: s.where + i, which: s.which, how: s.how + i})
		time.Sleep(2 * time.Second)
	}
}

// supervise restarts the nodes that have exited to replace their files, as a service manager does.
func (w *world) supervise() {
	for _, h := range w.up() {
		if err := h.node.Err(); errors.Is(err, cluster.ErrReopen) || errors.Is(err, durable.ErrDamaged) {
			w.tell("%s exits: %v", h.name, err)
			w.stop(h)
			w.restart(h)
		}
	}
}

func (w *world) at(site string) []*host {
	return slices.DeleteFunc(slices.Clone(w.hosts), func(h *host) bool { return h.site != site })
}

func namesOf(hosts []*host) (names []string) {
	for _, h := range hosts {
		names = append(names, h.name)
	}
	return names
}

// revert takes snapshots of a machine, a site or all machines, lets people work, and goes back to
// the snapshots. If the machines can then reach no intact node, nothing shows them the rollback, so the
// administrator starts them with the queue held.
func (w *world) revert(s step) {
	w.settle()
	w.work(s, w.send, w.send)
	one := pick(w.hosts, s.where)
	hosts := pick([][]*host{{one}, w.at(one.site), w.at(w.layout[0]), w.hosts}, s.how)
	all := len(hosts) == len(w.hosts)
	apart := !all && s.how%4 != 0 && s.who%3 == 0
	point, images := w.noteBackup(), map[*host]string{}
	synctest.Wait()
	for _, h := range hosts {
		images[h] = w.t.TempDir()
		w.must("take a snapshot", copyDir(h.dir, images[h]))
	}
	w.tell("snapshots are taken of %v", namesOf(hosts))
	if w.work(s, w.send, w.receive, w.send); !apart { // of a superseded history, only the faxes are kept
		w.work(s, w.direct, w.forward, w.deleteReceived, w.replaceAccount, w.changeRights, w.editToken)
	}
	time.Sleep(20 * time.Second)
	w.settle()
	w.tell("%v go back to their snapshots", namesOf(hosts))
	w.crash(hosts...)
	if w.noteCopiesLost(); all {
		w.noteRestored(point)
	} else if apart {
		w.cutSite(step{where: slices.Index(w.layout, hosts[0].site)})
	}
	for _, h := range hosts {
		w.must("remove a disk", os.RemoveAll(h.dir))
		h.dir, h.holdQueue, h.current = images[h], all || apart, 0
		w.restart(h)
	}
	if apart {
		time.Sleep(20 * time.Second)
		w.work(s, w.send, w.receive, w.send, w.receive)
		time.Sleep(20 * time.Second)
		clear(w.gateways.mailed)
	}
	w.review(true)
}

// noteCopiesLost records that any document may have only one copy left.
func (w *world) noteCopiesLost() {
	for _, d := range w.documents {
		d.replicated = false
	}
}

// recoverFrom loses the site that has the quorum, some time after the others lost contact with it.
// The administrator recovers the cluster on a survivor.
func (w *world) recoverFrom(site string, s step) (lost []*host) {
	w.settle()
	w.work(s, w.send, w.send)
	w.heal()
	point := w.noteBackup()
	w.cutSite(step{where: slices.Index(w.layout, site), how: 1})
	w.work(s, w.send, w.receive, w.direct, w.send, w.receive)
	time.Sleep(time.Duration(s.who%3) * 40 * time.Second)
	lost = w.destroy(site)
	for _, c := range w.writes {
		c.undone = c.undone || c.tick > point.tick && slices.Contains(lost, c.host)
	}
	h := w.hosts[0]
	w.stop(h)
	w.tell("the cluster is recovered on %s", h.name)
	_, err := create.Recover(w.t.Context(), w.options(h).Node(), true)
	w.must("recover", err)
	w.heal()
	return lost
}

// harms are the things that happen to a file.
var harms = []struct {
	name string
	do   func(content []byte) []byte // returns nil to delete the file
}{
	{"deleted", func([]byte) []byte { return nil }},
	{"truncated", func(b []byte) []byte { return b[:min(len(b), 100)] }},
	{"overwritten", func(b []byte) []byte { copy(b[min(len(b), 16):], bytes.Repeat([]byte("?"), 8192)); return b }},
}

func (w *world) harm(h *host, file string, how int) {
	path, harm := filepath.Join(h.dir, datadir.Own, file), pick(harms, how)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	w.tell("%s of %s is %s", file, h.name, harm.name)
	if content = harm.do(content); content == nil {
		w.must("delete a file", os.Remove(path))
	} else {
		w.must("damage a file", cmp.Or(err, os.WriteFile(path, content, 0o600)))
	}
}

// damageFiles cuts the power of a node, and damages its logs or its ledger. A failing disk does that twice.
func (w *world) damageFiles(s step) {
	const log, wal = "raft/raft.db", "ledger.db.wal"
	h, single := pick(w.hosts, s.where), len(w.hosts) == 1
	files := pick([][]string{{log}, {log, wal}, {wal}, {log}, {datadir.Journal}, {datadir.Ledger}}, s.how)
	if single && files[0] == datadir.Ledger { // needs a restore
		files = []string{log, wal}
	}
	w.settle()
	for range 1 + s.which%2 {
		w.work(s, w.send, w.send)
		w.disturb()
		w.stop(h) // the ledger's file now has all changes
		point := w.noteBackup()
		w.heal()
		w.work(s, w.send, w.receive, w.direct, w.comment)
		time.Sleep(10*time.Second + time.Duration(s.who%2)*time.Minute)
		w.heal()
		w.crash(h)
		for _, file := range files {
			w.harm(h, file, s.who)
		}
		destroyed := single && len(files) == 2
		if destroyed {
			w.noteRestored(point)
		}
		w.review(destroyed)
	}
}

// loseDocument deletes every copy of a received fax's pages while the nodes are off.
func (w *world) loseDocument(s step) {
	w.drain()
	f := w.findFax(s)
	if f == nil || f.fax.Fax.Pages == 0 || f.lost {
		return
	}
	w.disturb()
	for _, h := range w.hosts {
		w.stop(h)
	}
	for _, h := range w.hosts {
		w.must("delete a document", filepath.WalkDir(h.dir, func(path string, _ fs.DirEntry, err error) error {
			if strings.Contains(path, f.fax.Fax.Hash[4:]) {
				return os.Remove(path)
			}
			return err
		}))
	}
	w.tell("the pages of %s are deleted from every disk", f.name)
	w.pageless = map[string]bool{}
	for _, other := range f.view.received {
		w.pageless[other.ID] = other.Fax.Hash == f.fax.Fax.Hash
	}
	for _, d := range w.documents {
		d.lost = d.lost || slices.Equal(d.pages, f.arrival.pages)
	}
	w.heal()
	w.awaitAlarm(fax.AlarmDocuments)
}

// activeAlarm returns the cluster's active alarm of a kind, or nil.
func (w *world) activeAlarm(kind fax.AlarmKind) *fax.Alarm {
	w.heal()
	alarms, err := w.office(step{}).Alarms(w.within())
	w.must("list the alarms", err)
	if i := slices.IndexFunc(alarms, func(a fax.Alarm) bool { return a.Active() && a.Kind == kind && a.Node == "" && !isAboutTokens(a) }); i >= 0 {
		return &alarms[i]
	}
	return nil
}

func (w *world) awaitAlarm(kind fax.AlarmKind) {
	if err := w.retry(5*time.Minute, func() error {
		if w.activeAlarm(kind) == nil {
			return fmt.Errorf("there is no %s alarm", kind)
		}
		return nil
	}); err != nil {
		w.fault(lossIsReported, "%v", err)
	}
}

// review lets the administrator deal with the alarm about a lost period, as the manual says: ask
// each receiver, cancel what has arrived or is unwanted, release the rest, and delete the files
// that were set aside.
func (w *world) review(alarmDue bool) {
	if w.settle(); alarmDue {
		w.awaitAlarm(fax.AlarmHistory)
	}
	for _, h := range w.hosts {
		dirs, _ := filepath.Glob(filepath.Join(h.dir, datadir.Former, "*")) // the pattern is valid
		for _, dir := range dirs {
			w.await("hand over the former data of "+h.name, 30*time.Minute, func() error {
				_, err := os.Stat(filepath.Join(dir, "handed-over.json"))
				return err
			})
		}
		w.must("delete old files", cmp.Or(os.RemoveAll(filepath.Join(h.dir, datadir.Former)), os.RemoveAll(filepath.Join(h.dir, datadir.Own, datadir.Damaged))))
	}
	w.awaitVoters()
	alarm := w.activeAlarm(fax.AlarmHistory)
	if alarm == nil {
		return
	}
	w.reviewTokens()
	w.tell("alarm: %s", alarm.Text)
	w.must("acknowledge the alarm", w.office(step{}).AcknowledgeAlarm(w.within(), alarm.ID))
	h := w.hosts[0]
	c, err := control.ReachOver(w.net.Host(h.addr), h.dir, h.port(7487))
	w.must("reach "+h.name, err)
	defer c.Close()
	var listed cluster.Review
	w.must("list the faxes in doubt", c.Call(w.within(), cluster.MethodReview, cluster.ReviewOrder{}, &listed))
	decided := map[fax.State][]string{}
	for _, j := range listed.Held {
		state, r := fax.Cancelled, w.requestTo(j.Number)
		w.mu.Lock()
		if r != nil && !r.stopped && len(r.arrived) == 0 {
			state = fax.Queued
		}
		w.mu.Unlock()
		decided[state] = append(decided[state], j.ID)
		w.tell("after review, the fax for %s is %s", j.Number, state)
	}
	for _, state := range []fax.State{fax.Cancelled, fax.Queued} {
		w.must("decide on the faxes in doubt", c.Call(w.within(), cluster.MethodReview, cluster.ReviewOrder{State: state, Jobs: decided[state]}, nil))
	}
}

func isAboutTokens(a fax.Alarm) bool { return a.AlarmSource == ledger.KeptTokensAlarm }

// reviewTokens acknowledges the alarm about the tokens that a restore has kept.
func (w *world) reviewTokens() {
	alarms, err := w.office(step{}).Alarms(w.within())
	w.must("list the alarms", err)
	if i := slices.IndexFunc(alarms, isAboutTokens); i >= 0 {
		w.must("acknowledge the tokens", w.office(step{}).AcknowledgeAlarm(w.within(), alarms[i].ID))
	}
}

// checkNoDoubt checks that no lost period is reported other than those that were reviewed.
func (w *world) checkNoDoubt() {
	if a := w.activeAlarm(fax.AlarmHistory); a != nil {
		w.fault(lossIsReported, "a needless alarm: %s", a.Text)
	}
}
