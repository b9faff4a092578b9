package sim

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

var storeFlag = flag.Bool("model.store", false, "archive all documents at once, in a simulated object store")

// initialStore returns the object store with which a story begins.
func initialStore() (s node.ObjectStore) {
	if *storeFlag {
		s.Bucket = &storetest.Bucket{}
	}
	return s
}

// A storeStory has one cancelled fax, whose documents are only in a simulated bucket.
type storeStory struct {
	*world
	bucket *storetest.Bucket
	job    fax.Job
	pages  marks
}

func TestModelObjectStore(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for name, story := range map[string]func(storeStory){
		"outage": storeStory.outage, "cut-off site": storeStory.cutOff, "dead node": storeStory.deadNode,
		"damage": storeStory.damage, "restore": storeStory.restore, "recall": storeStory.recall, "age": storeStory.age,
		"listing": storeStory.listing, "expiry rule": storeStory.expiry,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := play(t, layouts[4], []step{{action: &action{do: func(w *world, _ step) { story(w.archiveOne()) }}}})
			if len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

// useStore restarts all nodes with new settings, after a downtime that costs nothing to simulate.
func (w *world) useStore(settings node.ObjectStore, downtime time.Duration) {
	w.disturb()
	for _, h := range w.up() {
		w.stop(h)
	}
	time.Sleep(downtime)
	w.store = settings
	w.heal()
}

func (w *world) archiveOne() storeStory {
	s := storeStory{world: w, bucket: &storetest.Bucket{}, pages: w.newPages(1)}
	w.useStore(node.ObjectStore{Bucket: s.bucket}, 0)
	file := s.pages.tiff()
	var err error
	s.job, err = s.adminAt(0).Submit(w.within(), later(), bytes.NewReader(file), int64(len(file)), nil)
	w.must("submit a fax", err)
	s.always("keep a waiting fax on the nodes", func() bool { return s.objects() == 0 })
	s.cancel(s.job.ID)
	s.awaitArchived()
	return s
}

func later() fax.Order {
	return fax.Order{Number: "0221123456", NotBefore: fax.At(time.Now().AddDate(0, 3, 0))}
}

func (s storeStory) adminAt(i int) *session {
	u, err := s.login(admin, s.hosts[i])
	s.must("log in", err)
	return u
}

func (s storeStory) cancel(id string) {
	_, err := s.adminAt(0).Direct(s.within(), id, fax.Cancelled)
	s.must("cancel a fax", err)
}

func (s storeStory) erase(id string) {
	_, err := s.adminAt(0).Delete(s.within(), id, true)
	s.must("delete a fax", err)
}

func (s storeStory) objects() int { return len(s.bucket.Documents()) }

func (s storeStory) copies() int {
	return len(slices.DeleteFunc(s.up(), func(h *host) bool { return !h.node.Cluster().Blobs().Local().Has(s.job.Fax.Hash) }))
}

func (s storeStory) check(ok bool) error {
	if ok {
		return nil
	}
	status, _ := s.up()[0].node.Cluster().Ledger().ObjectStore()
	return fmt.Errorf("%d objects, %d copies, %+v", s.objects(), s.copies(), status)
}

func (s storeStory) eventually(what string, ok func() bool) {
	s.await(what, 15*time.Minute, func() error { return s.check(ok()) })
}

func (s storeStory) always(what string, ok func() bool) {
	for range 20 {
		time.Sleep(time.Second)
		s.must(what, s.check(ok()))
	}
}

func (s storeStory) awaitArchived() {
	s.eventually("archive the fax", func() bool { return s.objects() > 0 && s.copies() == 0 })
}

func (s storeStory) read(at int) error {
	got, err := s.adminAt(at).pages(s.job.ID)
	return cmp.Or(err, s.check(slices.Equal(got, s.pages)))
}

func (s storeStory) alarmed(kind fax.AlarmKind, text string) bool {
	alarms, err := s.adminAt(0).Alarms(s.within())
	s.must("list the alarms", err)
	return slices.ContainsFunc(alarms, func(a fax.Alarm) bool { return a.Active() && a.Kind == kind && strings.Contains(a.Text, text) })
}

func (s storeStory) awaitProblem(text string) {
	s.eventually("raise the alarm "+text, func() bool { return s.alarmed(fax.AlarmStorage, text) })
}

// console calls a control RPC of the first node.
func (s storeStory) console(method string, request any) error {
	h := s.hosts[0]
	running, err := control.ReachOver(s.net.Host(h.addr), h.dir, h.port(7487))
	s.must("reach "+h.name, err)
	defer running.Close()
	return running.Call(s.within(), method, request, nil)
}

// outage checks that neither a dead store nor wrong settings stop faxes or count as a loss.
func (s storeStory) outage() {
	s.bucket.Down.Store(true)
	s.work(step{}, s.send, s.receive, s.send)
	s.drain()
	for problem, settings := range map[string]node.ObjectStore{"not available": s.store, "lacks the folder": {Bucket: &storetest.Bucket{}}, "no longer set up": {}} {
		s.useStore(settings, 0)
		s.awaitProblem(problem)
		alarms, err := s.adminAt(0).Alarms(s.within())
		s.must("list the alarms", err)
		alarms = slices.DeleteFunc(alarms, func(a fax.Alarm) bool { return !a.Active() || !strings.Contains(a.Text, problem) })
		s.must("raise one alarm for all nodes", s.check(len(alarms) == 1 && alarms[0].Node == ""))
		if err := s.read(1); fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "object store") || s.alarmed(fax.AlarmDocuments, "") {
			s.fault(keepsWorking, "%s: a reader gets %v, or a loss is reported", problem, err)
		}
	}
	s.bucket.Down.Store(false)
	s.useStore(node.ObjectStore{Bucket: s.bucket}, 0)
	s.eventually("end the alarm", func() bool { return !s.alarmed(fax.AlarmStorage, "") })
	s.must("read the fax", s.read(1))
}

// cutOff deletes the fax while an island still shows it.
func (s storeStory) cutOff() {
	s.cutSite(step{where: 2, how: 1})
	s.erase(s.job.ID)
	s.always("keep the objects for the island", func() bool { return s.objects() > 0 })
	s.must("read the fax at the island", s.read(2))
	s.heal()
	s.eventually("delete the objects", func() bool { return s.objects() == 0 })
}

// deadNode checks that a dead member delays deletion for no more than 30 days.
func (s storeStory) deadNode() {
	s.crash(s.hosts[2])
	s.eventually("elect a leader", func() bool { return s.probe(s.hosts[0]) })
	s.must("read the fax", s.read(1))
	lost, err := s.hosts[0].node.Cluster().Blobs().Lost(s.within(), s.hosts[2].name)
	s.must("find that a removal loses nothing", cmp.Or(err, s.check(len(lost) == 0)))
	s.erase(s.job.ID)
	for range 4 {
		s.always("keep the objects for the node", func() bool { return s.objects() > 0 })
	}
	all := s.hosts
	s.hosts = all[:2]
	s.useStore(s.store, 30*24*time.Hour)
	s.eventually("delete the objects", func() bool { return s.objects() == 0 })
	s.hosts = all
}

// damage alters the objects, and lets the leader's sample find that.
func (s storeStory) damage() {
	documents := s.hosts[0].node.Cluster().Blobs()
	saved, _ := documents.ReadArchived(s.within(), s.job.Fax.Hash)
	intact := s.bucket.Documents()
	alter := func() {
		for name, data := range intact {
			s.bucket.Objects.Store(name, data[1:])
		}
	}
	alter()
	s.useStore(s.store, 0)
	s.awaitAlarm(fax.AlarmDocuments)
	s.must("tell a reader of the loss", s.check(fax.KindOf(s.read(1)) == fax.Gone))
	for name, data := range intact {
		s.bucket.Objects.Store(name, data)
	}
	err := s.console(node.MethodVerifyStore, "")
	s.must("verify the objects", err)
	s.eventually("end the alarm", func() bool { return !s.alarmed(fax.AlarmDocuments, "") })

	alter() // a copy from a backup repairs the object, and is not dropped before
	_, _, err = s.hosts[0].node.Cluster().Blobs().Put(s.within(), bytes.NewReader(saved))
	s.must("put the pages back", err)
	s.awaitArchived()
	s.must("read the fax", s.read(2))
	s.erase(s.job.ID)
}

// restore checks that a restored cluster changes nothing in the bucket until it is adopted.
func (s storeStory) restore() {
	own := slices.Collect(maps.Keys(s.bucket.Documents()))
	series := s.hosts[0].node.Cluster().BackupSeries(s.t.TempDir())
	for _, series.Archived = range []bool{false, true} {
		saved, err := series.Add(s.t.Context(), time.Now(), "a long passphrase", nil)
		if err != nil || saved.Warning != "" || saved.Archived != len(own) || series.Archived && saved.Copied != len(own) || s.copies() > 0 {
			s.fault(keepsWorking, "a scheduled backup of %d objects: %+v, %v", len(own), saved, err)
		}
	}
	s.backUpAndRestore(step{})
	changes := s.bucket.Changes.Load()
	s.must("read the fax", s.read(1))
	s.erase(s.job.ID)
	s.work(step{}, s.send, s.receive)
	s.drain()
	s.awaitProblem("read-only")
	s.always("leave the bucket alone", func() bool { return s.bucket.Changes.Load() == changes })
	s.must("adopt the store", s.console(node.MethodAdoptStore, nil))
	s.eventually("delete the objects", func() bool {
		return !slices.ContainsFunc(own, func(name string) bool { return s.bucket.Documents()[name] != nil })
	})
}

// recall brings the documents back, first for a resend and then for good.
func (s storeStory) recall() {
	again, err := s.adminAt(0).Resend(s.within(), s.job.ID, later())
	s.must("resend the fax", err)
	replicated := func() bool { return s.copies() >= 2 }
	s.eventually("recall a waiting fax", replicated)
	s.always("keep a waiting fax on the nodes", replicated)
	s.cancel(again.ID)
	s.awaitArchived()
	s.useStore(node.ObjectStore{Bucket: s.bucket, Recall: true}, 0)
	s.eventually("empty the bucket", func() bool { return s.objects() == 0 })
	s.useStore(node.ObjectStore{}, 0)
	s.always("do without the store", func() bool { return replicated() && !s.alarmed(fax.AlarmStorage, "") })
	s.must("read the fax", s.read(1))
}

// age checks that documents stay on the nodes for the configured time.
func (s storeStory) age() {
	const day = 24 * time.Hour
	s.useStore(node.ObjectStore{Bucket: s.bucket, Recall: true}, 0)
	s.eventually("empty the bucket", func() bool { return s.objects() == 0 })
	for _, h := range s.hosts { // the file system does not use virtual time
		files, _ := filepath.Glob(filepath.Join(h.dir, "cluster/documents/??/??/*")) // the pattern is valid
		for _, file := range files {
			s.must("date a file", os.Chtimes(file, time.Now(), time.Now()))
		}
	}
	s.useStore(node.ObjectStore{Bucket: s.bucket, Age: 7 * day}, 6*day)
	s.always("await the deletion's end", func() bool { return s.objects() == 0 })
	s.useStore(s.store, 0)
	s.always("keep young documents", func() bool { return s.objects() == 0 })
	s.useStore(s.store, day)
	s.awaitArchived()
}

// listing brings a deleted fax's objects back days later, beside an object that belongs to no fax.
func (s storeStory) listing() {
	copied := s.bucket.Documents()
	s.erase(s.job.ID)
	s.eventually("delete the objects", func() bool { return s.objects() == 0 })
	s.always("record the deletion", func() bool { return s.objects() == 0 })
	s.useStore(s.store, 48*time.Hour)
	s.always("raise no alarm", func() bool { return !s.alarmed(fax.AlarmStorage, "") })
	var stray string
	for name, data := range copied {
		s.bucket.Objects.Store(name, data)
		stray = path.Dir(path.Dir(name)) + "/00/" + strings.Repeat("0", 64)
	}
	s.bucket.Objects.Store(stray, []byte("x"))
	s.useStore(s.store, 0)
	s.awaitProblem("has 1 objects")
	s.eventually("delete all but the unknown object", func() bool { return s.objects() == 1 && s.bucket.Documents()[stray] != nil })
	s.must("delete unknown objects", s.console(node.MethodCompareStore, node.CompareRequest{Start: true, DeleteFor: "root"}))
	s.eventually("end the alarm", func() bool { return s.objects() == 0 && !s.alarmed(fax.AlarmStorage, "") })
}

// expiry checks that copies stay from the moment at which the bucket becomes unsafe.
func (s storeStory) expiry() {
	s.bucket.Expires.Store(true)
	s.must("read the fax", s.read(1))
	again, err := s.adminAt(0).Resend(s.within(), s.job.ID, later())
	s.must("resend the fax", err)
	replicated := func() bool { return s.copies() >= 2 }
	s.eventually("recall the fax", replicated)
	s.cancel(again.ID)
	s.awaitProblem("keep their copies")
	s.always("keep the copies", replicated)
	s.bucket.Expires.Store(false)
	s.awaitArchived()
}
