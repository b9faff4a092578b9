package sim

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/test/ground"
)

// An originalStory has one waiting fax, which the last host has just accepted. Its pages are at two
// sites, and its original is not.
type originalStory struct{ storeStory }

func TestModelOriginals(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for name, story := range map[string]func(originalStory){
		"crash": originalStory.crashed, "cut-off site": originalStory.cutOff, "lost site": originalStory.lostSite,
		"deletion": originalStory.deletion, "no copies for other sites": originalStory.ownSite,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := play(t, layouts[4], []step{{action: &action{do: func(w *world, _ step) { story(w.submitText("Dear colleague")) }}}})
			if len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

func (w *world) submitText(text string) originalStory {
	w.disturb()
	s := originalStory{storeStory{world: w}}
	var err error
	s.job, err = s.adminAt(2).Submit(w.within(), later(), strings.NewReader(text), int64(len(text)), nil)
	w.must("submit a fax", err)
	s.expect("wait for the pages alone", s.job.Copies == 2 && s.copies() >= 2 && s.originals() == 1 && s.owed() == 1)
	return s
}

func (s originalStory) expect(what string, ok bool) {
	if !ok {
		s.fault(keepsWorking, "failed to %s: %d copies of the pages, %d of the original", what, s.copies(), s.originals())
	}
}

func (s originalStory) storesOriginal(h *host) bool {
	return h.node.Cluster().Blobs().Local().Has(s.job.Source.Hash)
}

func (s originalStory) originals() int {
	return len(s.up()) - len(slices.DeleteFunc(s.up(), s.storesOriginal))
}

func (s originalStory) owed() int { return s.hosts[2].node.Cluster().Health().Owed }

func (s originalStory) awaitCopy() {
	s.heal()
	time.Sleep(10 * time.Second)
	s.expect("copy the original", s.originals() == 2 && s.owed() == 0)
	s.cancel(s.job.ID)
}

func (s originalStory) crashed() {
	s.crash(s.hosts[2])
	s.awaitCopy()
}

func (s originalStory) cutOff() {
	s.cutSite(step{where: 2})
	time.Sleep(2 * time.Minute)
	s.expect("report the owed copy", s.owed() == 1)
	s.awaitCopy()
}

func (s originalStory) deletion() {
	s.cancel(s.job.ID)
	s.erase(s.job.ID)
	time.Sleep(70 * time.Second)
	named, err := s.hosts[2].node.Cluster().Ledger().NamesDocument(s.job.Source.Hash)
	s.expect("drop the owed copy", err == nil && !named && s.owed() == 0)
}

func (s originalStory) ownSite() {
	s.awaitCopy()
	h := s.hosts[1]
	s.stop(h)
	h.ownSite = true
	s.heal()
	for i := range 6 {
		next := s.submitText(strings.Repeat("x", i+1))
		next.awaitCopy()
		next.expect("spare the node", !next.storesOriginal(h))
	}
}

// lostSite checks that nothing depends on an original that was lost with its site.
func (s originalStory) lostSite() {
	lost, h := s.destroy(s.hosts[2].site)[0], s.hosts[0]
	s.heal()
	s.expect("lose the original", s.originals() == 0)
	s.await("remove "+lost.name+" without force", 15*time.Minute, func() error {
		_, err := h.node.Cluster().Remover().Remove(s.t.Context(), leave.RemoveOrder{Node: lost.name})
		return err
	})
	s.hosts = append(s.hosts, s.join(s.newHost(lost.site), h))
	s.awaitVoters()
	saved, err := h.node.Cluster().BackupSeries(s.t.TempDir()).Add(s.t.Context(), time.Now(), "a long passphrase", nil)
	s.expect("make a complete scheduled backup", err == nil && saved.Warning == "")
	source, err := control.ReachOver(s.net.Host(h.addr), h.dir, h.port(7487))
	s.must("reach "+h.name, err)
	result, err := backup.Fetch(s.t.Context(), source, backup.Order{Documents: true}, io.Discard, func(backup.Progress) {})
	source.Close()
	s.expect("make a complete backup", err == nil && result.Lost == 0)
	s.cancel(s.job.ID)
	again, err := s.adminAt(2).Resend(s.within(), s.job.ID, later())
	s.must("resend the fax", err)
	_, err = s.adminAt(2).Fetch(s.within(), again.ID, io.Discard)
	s.must("read the fax", err)
	s.cancel(again.ID)
	time.Sleep(2 * time.Minute)
	given, _ := h.node.Cluster().Ledger().GivenUp(s.job.Source.Hash)
	s.expect("record the loss without an alarm", given && !s.alarmed(fax.AlarmDocuments, ""))
}
