package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// TestModelCopies runs copies of a cluster that has a trunk and an object store.
func TestModelCopies(t *testing.T) {
	ground.Long(t)
	for name, c := range map[string]struct {
		layout layout
		story  func(storeStory)
	}{
		"restore beside the original":     {layouts[1], storeStory.restoreBeside},
		"clone of a member":               {layouts[4], storeStory.cloneMember},
		"copies that share only a bucket": {layouts[2], storeStory.shareOnlyBucket},
		"clone during an outage":          {layouts[2], storeStory.cloneInOutage},
		"clone of a stopped machine":      {layouts[2], storeStory.cloneOfStopped},
		"clone without peers":             {layouts[4], storeStory.cloneWithoutPeers},
		"unreadable counter":              {layouts[2], storeStory.unreadableCounter},
		"late write of a dead original":   {layouts[2], storeStory.lateWrite},
		"former machine returns":          {layouts[2], storeStory.formerMachine},
		"stale copy returns":              {layouts[2], storeStory.staleCopy},
		"young snapshot":                  {layouts[2], storeStory.youngSnapshot},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := playWith(t, c.layout, &pbx{}, []step{{action: &action{do: func(w *world, _ step) { c.story(w.archiveOne()) }}}})
			if len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

func (s storeStory) backup() []byte {
	h := s.hosts[0]
	source, err := control.ReachOver(s.net.Host(h.addr), h.dir, h.port(7487))
	s.must("reach "+h.name, err)
	defer source.Close()
	var file bytes.Buffer
	_, err = backup.Fetch(s.t.Context(), source, backup.Order{Documents: true}, &file, func(backup.Progress) {})
	s.must("make a backup", err)
	return file.Bytes()
}

func (s storeStory) restored(file []byte) *host {
	h := s.newHost(s.layout[0])
	_, err := create.Restore(s.t.Context(), bytes.NewReader(file), s.options(h).Node(), false)
	s.must("restore the backup", err)
	return h
}

func (s storeStory) cloned(original *host) *host {
	h := s.newHost(original.site)
	h.name = original.name
	synctest.Wait()
	s.must("clone a machine", copyDir(original.dir, h.dir))
	return h
}

// awaitReopen restarts a node as faxmeshd does after a change of its activation.
func (s storeStory) awaitReopen(h *host) {
	s.await("reopen "+h.name, 30*time.Second, func() error { return s.check(errors.Is(h.node.Err(), cluster.ErrReopen)) })
	s.stop(h)
	s.open(h)
}

func (s storeStory) eraseAt(h *host) {
	u, err := s.login(admin, h)
	s.must("log in at the copy", err)
	pages, err := u.pages(s.job.ID)
	s.must("read an archived fax at the copy", errors.Join(err, s.check(slices.Equal(pages, s.pages))))
	_, err = u.Delete(s.within(), s.job.ID, true)
	s.must("delete it there", err)
}

// expectHarmless checks that a copy is inactive and stays so, and that the original is not affected.
func (s storeStory) expectHarmless(h *host) {
	s.must("refuse the activation", s.check(fax.KindOf(h.node.Activate(s.t.Context(), admin.name)) == fax.Conflict))
	for range 3 {
		s.always("keep the copy inactive", func() bool {
			return h.node.Cluster().Inactive() != "" && !slices.Contains(s.pbx.registered(), h) && s.objects() > 0 && s.hosts[0].node.Cluster().Inactive() == ""
		})
	}
	s.must("read the fax at the original", s.read(0))
}

func (s storeStory) restoreBeside() {
	s.settle()
	h, registrations := s.restored(s.backup()), s.pbx.registrations()
	s.open(h)
	defer s.stop(h)
	s.eraseAt(h)
	joined := s.join(s.newHost(h.site), h)
	defer s.stop(joined)
	s.awaitReopen(joined)
	s.expectHarmless(joined)
	s.must("leave the trunk alone", s.check(s.pbx.registrations() == registrations))
	alarms, err := h.node.Cluster().Ledger().ActiveAlarms()
	s.must("raise no alarm for it", errors.Join(err, s.check(!slices.ContainsFunc(alarms, func(a fax.Alarm) bool { return a.Kind == fax.AlarmLine }))))
}

func (s storeStory) cloneMember() {
	h := s.cloned(s.hosts[1])
	s.open(h)
	defer s.stop(h)
	s.expectHarmless(h)
	member, err := s.hosts[0].node.Cluster().Ledger().Node(h.name)
	s.must("keep the clone out of the cluster", errors.Join(err, s.check(h.island() && member.PeerAddr == s.hosts[1].port(7487))))
}

func (s storeStory) cloneWithoutPeers() {
	original := s.hosts[1]
	s.disturb()
	s.stop(original)
	clone := s.cloned(original)
	s.net.Cut([]netip.Addr{clone.addr})
	s.open(clone)
	defer s.stop(clone)
	time.Sleep(2 * time.Minute)
	faxing := clone.node.Cluster().Inactive() == ""
	s.open(original)
	s.must("keep a moved machine faxing while it is cut off", s.check(faxing))
	s.await("recognize the clone", 2*time.Minute, func() error { return s.check(clone.node.Cluster().Inactive() != "") })
	s.awaitReopen(clone)
	s.must("keep the original active", s.check(original.node.Cluster().Inactive() == ""))
	s.useStore(s.store, 0) // the clone may have taken the trunk's registration
}

func (s storeStory) shareOnlyBucket() {
	restored, clone := s.restored(s.backup()), s.cloned(s.hosts[0])
	s.partition(s.hosts[0])
	s.open(clone)
	defer s.stop(clone)
	s.eraseAt(clone)
	s.awaitReopen(clone)
	s.open(restored)
	defer s.stop(restored)
	s.must("start inactive", s.check(restored.node.Cluster().Inactive() != ""))
	s.expectHarmless(clone)
	s.expectHarmless(restored)
}

// slowCounter is a route to a bucket on which reads of the counter can time out.
type slowCounter struct {
	*storetest.Bucket
	slow atomic.Bool
}

func (b *slowCounter) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	if b.slow.Load() && strings.HasSuffix(name, "/COUNTER") {
		return nil, 0, context.DeadlineExceeded
	}
	return b.Bucket.Get(ctx, name)
}

// loseCounter cuts the running nodes off from the counter, after they have kept it for a while.
func (s storeStory) loseCounter() *slowCounter {
	route := &slowCounter{Bucket: s.bucket}
	s.useStore(node.ObjectStore{Bucket: route}, 0)
	time.Sleep(time.Minute)
	route.slow.Store(true)
	s.store.Bucket = s.bucket
	return route
}

func (s storeStory) unreadableCounter() {
	route := s.loseCounter()
	s.awaitProblem("keep-counter")
	route.slow.Store(false)
	s.erase(s.job.ID)
	s.eventually("resume", func() bool { return s.objects() == 0 && !s.alarmed(fax.AlarmStorage, "") })
}

// lateCounter is a route to a bucket that records the counter's last two values, and can replay values, one
// for each read. The writes then seem to arrive after the first read.
type lateCounter struct {
	*storetest.Bucket
	mu      sync.Mutex
	values  [][]byte
	replays bool
}

func (b *lateCounter) Get(ctx context.Context, name string) (io.ReadCloser, int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.replays || !strings.HasSuffix(name, "/COUNTER") {
		return b.Bucket.Get(ctx, name)
	}
	value := b.values[0]
	if len(b.values) > 1 {
		b.values = b.values[1:]
	}
	return io.NopCloser(bytes.NewReader(value)), int64(len(value)), nil
}

func (b *lateCounter) Put(ctx context.Context, name string, content io.Reader, size int64, replace bool) error {
	var value bytes.Buffer
	err := b.Bucket.Put(ctx, name, io.TeeReader(content, &value), size, replace)
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.replays && strings.HasSuffix(name, "/COUNTER") {
		b.values = append(b.values[max(0, len(b.values)-1):], value.Bytes())
	}
	return err
}

func (s storeStory) lateWrite() {
	route, live := &lateCounter{Bucket: s.bucket}, s.hosts[0]
	s.useStore(node.ObjectStore{Bucket: route}, 0)
	time.Sleep(time.Minute)
	restored := s.restored(s.backup())
	route.mu.Lock()
	beforeResigning := slices.Clone(route.values) // a machine that dies does not release the counter
	route.mu.Unlock()
	s.disturb()
	s.stop(live)
	// A write that has timed out is repeated with the same count, and the store may apply both.
	var repeated map[string]json.RawMessage
	s.must("decode the counter", json.Unmarshal(beforeResigning[1], &repeated))
	repeated["heard"] = json.RawMessage(`"later"`)
	value, err := json.Marshal(repeated)
	s.must("encode the counter", err)
	route.values, route.replays = append(beforeResigning, value), true
	s.open(restored)
	active := restored.node.Cluster().Inactive() == ""
	s.stop(restored)
	s.store.Bucket = s.bucket
	s.open(live)
	s.must("keep the restored cluster active", s.check(active))
}

func (s storeStory) cloneInOutage() {
	route, live := s.loseCounter(), s.hosts[0]
	func() {
		clone := s.cloned(live)
		s.partition(live)
		s.open(clone)
		defer s.stop(clone)
		_, err := s.login(admin, clone) // the histories now differ
		s.must("log in at the clone", err)
		s.must("activate it by mistake", clone.node.Activate(s.t.Context(), admin.name))
		time.Sleep(time.Minute)
		route.slow.Store(false)
		s.awaitProblem("stop the copy")
		changes := s.bucket.Changes.Load()
		s.eraseAt(clone)
		s.always("keep both out of the bucket", func() bool { return s.bucket.Changes.Load() == changes })
		s.must("keep the original faxing", s.check(live.node.Cluster().Inactive() == "" && !s.alarmed(fax.AlarmHistory, "")))
	}()
	s.must("take the store back", s.console(node.MethodActivate, nil))
	s.erase(s.job.ID)
	s.eventually("resume", func() bool { return s.objects() == 0 && !s.alarmed(fax.AlarmStorage, "") })
	s.useStore(s.store, 0) // the clone has taken the trunk's registration
}

func (s storeStory) cloneOfStopped() {
	live := s.hosts[0]
	s.disturb()
	s.stop(live)
	clone, changes := s.cloned(live), s.bucket.Changes.Load()
	s.open(clone)
	defer s.stop(clone)
	s.eraseAt(clone)
	time.Sleep(3 * time.Minute)
	untouched, faxing := s.bucket.Changes.Load() == changes, clone.node.Cluster().Inactive() == ""
	s.open(live)
	s.must("let the clone fax, but only read the bucket", s.check(untouched && faxing))
	s.awaitReopen(clone)
	s.expectHarmless(clone)
	s.useStore(s.store, 0) // the clone has taken the trunk's registration
}

func (s storeStory) formerMachine() {
	old, file, store := s.hosts[0], s.backup(), s.store
	s.disturb()
	s.stop(old)
	s.store = node.ObjectStore{} // the restored cluster's notice is the only evidence
	time.Sleep(time.Hour)
	func() {
		h := s.restored(file)
		s.open(h)
		defer s.stop(h)
		time.Sleep(5 * time.Minute)
		s.open(old)
		s.awaitReopen(old)
		s.must("let the restored cluster adopt its store", h.node.Activate(s.t.Context(), admin.name))
		s.always("leave the trunk to the restored cluster", func() bool { return slices.Equal(s.pbx.registered(), []*host{h}) })
		time.Sleep(2 * time.Minute)
		s.must("refuse to activate the machine", s.check(fax.KindOf(old.node.Activate(s.t.Context(), admin.name)) == fax.Conflict))
	}()
	s.useStore(store, 2*time.Minute)
	s.must("stay inactive after a restart", s.check(old.node.Cluster().Inactive() != ""))
	s.must("activate the machine", s.console(node.MethodActivate, nil))
	s.awaitReopen(old)
	s.review(true)
}

func (s storeStory) staleCopy() {
	live, file, store := s.hosts[0], s.backup(), s.store
	s.disturb()
	s.stop(live)
	s.store = node.ObjectStore{}
	time.Sleep(time.Hour)
	h := s.restored(file)
	s.open(h)
	s.stop(h)
	time.Sleep(time.Hour)
	s.open(live)
	time.Sleep(2 * time.Minute)
	func() {
		s.open(h)
		defer s.stop(h)
		s.eventually("report the copy", func() bool { return s.alarmed(fax.AlarmHistory, "a restored copy") })
		s.must("keep faxing", s.check(live.node.Cluster().Inactive() == ""))
	}()
	s.useStore(store, 0)
	s.eventually("end the alarm", func() bool { return !s.alarmed(fax.AlarmHistory, "") })
}

func (s storeStory) youngSnapshot() {
	h := s.hosts[0]
	waiting, err := s.adminAt(0).Resend(s.within(), s.job.ID, later())
	s.must("submit a fax", err)
	image := s.cloned(h)
	s.cancel(waiting.ID)
	time.Sleep(5 * time.Second)
	s.crash(h)
	h.dir = image.dir
	s.awaitAlarm(fax.AlarmHistory)
	s.must("mark the fax as arrived", s.console(cluster.MethodReview, cluster.ReviewOrder{State: fax.Done, Jobs: []string{waiting.ID}}))
	j, err := s.adminAt(0).Job(s.within(), waiting.ID)
	s.must("count it as sent, without a confirmed page", errors.Join(err, s.check(j.State == fax.Done && j.Confirmed == 0)))
	s.must("adopt the store", s.console(node.MethodActivate, nil))
	s.erase(waiting.ID)
	s.erase(s.job.ID)
	s.eventually("delete the objects", func() bool { return s.objects() == 0 })
}
