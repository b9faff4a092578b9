package sim

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

const filedOnce rule = "a filed paper arrives under one ID, or is the task of its team"

// paperArchive is a simulated receiver of filed papers. It listens on the real loopback interface.
type paperArchive struct {
	url string

	mu      sync.Mutex
	room    int                 // the number of papers that it confirms before it goes down
	arrived map[string][]string // the IDs of all requests, by patient
	stored  map[string]bool     // by patient

	refusing bool                      // it answers every request as if the paper were bad
	lossy    int                       // the number of papers whose acknowledgement it loses; it then refuses their repeats
	copies   map[string]fax.FiledPaper // by document
	lost     map[string]bool           // by document
}

func newPaperArchive(t *testing.T) *paperArchive {
	r := &paperArchive{arrived: map[string][]string{}, stored: map[string]bool{}}
	r.copies, r.lost = map[string]fax.FiledPaper{}, map[string]bool{}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.url = server.URL
	return r
}

func (r *paperArchive) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var message struct{ Data fax.FiledPaper }
	err := json.NewDecoder(request.Body).Decode(&message)
	patient := message.Data.Fields["Patient"]
	r.mu.Lock()
	defer r.mu.Unlock()
	r.arrived[patient] = append(r.arrived[patient], message.Data.ID)
	switch {
	case r.room == 0:
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.refusing:
		http.Error(w, "Database unavailable for "+patient, http.StatusUnprocessableEntity)
	case err != nil || strings.HasPrefix(patient, "unknown") || r.lost[message.Data.Document]:
		w.WriteHeader(http.StatusUnprocessableEntity)
	default:
		r.room--
		r.stored[patient], r.copies[message.Data.Document] = true, message.Data
		if r.lossy > 0 {
			r.lossy--
			r.lost[message.Data.Document] = true
			panic(http.ErrAbortHandler)
		}
	}
}

func (r *paperArchive) set(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

// checkCopies requires that each copy in the archive has the patient for whom its fax was filed last, or that a
// task of the ward names it.
func (c *team) checkCopies(r *paperArchive) {
	var copies []fax.FiledPaper
	r.set(func() { copies = slices.Collect(maps.Values(r.copies)) })
	listed := c.listed(0)
	for _, p := range copies {
		filings, err := c.visit(0, admin.name).Filings(c.within(), p.Fax)
		c.must("list the filings", err)
		values := []fax.FieldValue{{Name: "Patient", Value: p.Fields["Patient"]}}
		last, isOpen := filings[len(filings)-1], strings.Join(listed[p.Fax], " ") == wardHas
		right := slices.Equal(last.Fields, values) && (last.State == fax.DeliveryDone || last.Unsure)
		named := slices.ContainsFunc(filings, func(f fax.Filing) bool { return f.Surplus && slices.Equal(f.SurplusFields, values) })
		if !right && !(named && isOpen) {
			c.fault(filedOnce, "the copy for %v is neither right nor named in an open task: %+v", values, filings)
		}
	}
}

func (r *paperArchive) accept(papers int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.room = papers
}

func (r *paperArchive) has(f fax.Filing) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	patient := f.Fields[0].Value
	return r.stored[patient] && !slices.ContainsFunc(r.arrived[patient], func(id string) bool { return id != f.ID })
}

func (r *paperArchive) missing(filings []fax.Filing) []fax.Filing {
	return slices.DeleteFunc(slices.Clone(filings), r.has)
}

func (c *team) putDestination(kind, address string) {
	_, err := c.visit(0, admin.name).PutFilingDestination(c.within(), fax.FilingDestinationChange{
		FilingDestination: fax.FilingDestination{
			Name:        "records",
			Kind:        kind,
			Address:     address,
			Departments: []string{"ward"},
			Fields:      []fax.FilingField{{Name: "Patient"}},
		},
		Replace: true,
	})
	c.must("define the destination", err)
}

func (c *team) tryFiling(side int, id, patient string, pages ...int) ([]fax.Filing, error) {
	paper := fax.Paper{Pages: pages, Destination: "records", Fields: map[string]string{"Patient": patient}}
	return c.visit(side, "ann").File(c.within(), fax.FilingRequest{Fax: id, Papers: []fax.Paper{paper}})
}

func (c *team) file(side int, id, patient string, pages ...int) fax.Filing {
	filings, err := c.tryFiling(side, id, patient, pages...)
	c.must("file a paper", err)
	return filings[0]
}

// fileInDoubt files a paper that may have been filed in a lost period, which must need a confirmation.
func (c *team) fileInDoubt(id, patient string, pages ...int) fax.Filing {
	if _, err := c.tryFiling(0, id, patient, pages...); fax.KindOf(err) != fax.Duplicate {
		c.fault(filedOnce, "filing a fax in doubt returns %v", err)
	}
	paper := fax.Paper{Pages: pages, Destination: "records", Fields: map[string]string{"Patient": patient}}
	filings, err := c.visit(0, "ann").File(c.within(), fax.FilingRequest{Fax: id, Papers: []fax.Paper{paper}, Confirm: true})
	c.must("confirm a filing", err)
	return filings[0]
}

// awaitListed waits until the faxes of the filings are listed for exactly these people.
func (c *team) awaitListed(side int, want string, filings ...fax.Filing) {
	for end := time.Now().Add(5 * time.Minute); ; time.Sleep(5 * time.Second) {
		listed := c.listed(side)
		i := slices.IndexFunc(filings, func(f fax.Filing) bool { return strings.Join(listed[f.Fax], " ") != want })
		if i < 0 {
			return
		}
		if time.Now().After(end) {
			c.fault(filedOnce, "%v is listed for %v at side %d, want %q", filings[i].Fields, listed[filings[i].Fax], side, want)
			return
		}
	}
}

const wardHas, wardWaits = "ann bea cem", "(ann) (bea) (cem)"

// The receiver of 200 papers goes down for an hour. Later the delivering server loses its power.
func TestModelFilingOutages(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		var filings []fax.Filing
		fileUntilOutage := func() {
			records.accept(50)
			for range 100 {
				filings = append(filings, c.file(1, c.receiveFor(0, "@ward"), fmt.Sprint(len(filings))))
			}
			c.await("deliver half of the papers", 10*time.Minute, func() error {
				if n := len(records.missing(filings)); n != 50 {
					return fmt.Errorf("%d are missing", n)
				}
				return nil
			})
		}
		fileUntilOutage()
		time.Sleep(time.Hour)
		clear(c.visits[0])
		clear(c.visits[1])
		c.awaitListed(0, wardWaits, records.missing(filings)...)
		records.accept(50)
		c.awaitListed(0, "", filings...)

		fileUntilOutage()
		c.await("find papers that wait at the second server", 5*time.Minute, func() error {
			nodes, err := c.hosts[0].node.Cluster().Ledger().DeliveryNodes()
			if !slices.Contains(nodes, c.hosts[1].name) {
				return fmt.Errorf("they are at %v (%v)", nodes, err)
			}
			return nil
		})
		c.crash(c.hosts[1])
		records.accept(50)
		c.awaitListed(0, "", filings...)
		if missing := records.missing(filings); len(missing) > 0 {
			c.fault(filedOnce, "%d papers are missing or have arrived under several IDs, such as %+v", len(missing), missing[0])
		}
		c.checkCopies(records)
	})
}

func TestModelFilingAtCutOffSite(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		file := func(patient string) fax.Filing { return c.file(1, c.receiveFor(0, "@ward"), patient) }
		act := func(side int, id, text string) {
			c.must(text, c.visit(side, "bea").Act(c.within(), c.request(side, id, parseMove("bea "+text))))
		}
		plain, refused, noted, notedApart, cancelled := file("1"), file("unknown"), file("2"), file("3"), file("4")
		unfiled := c.receiveFor(0, "@ward")
		c.heal()
		c.cutSite(step{where: 1, how: 1})
		if _, err := c.tryFiling(1, unfiled, "5"); !strings.Contains(fmt.Sprint(err), "quorum") {
			c.fault(filedOnce, "filing without a quorum returns %v", err)
		}
		act(0, noted.Fax, "note+")
		act(1, notedApart.Fax, "note+")
		act(1, cancelled.Fax, "cancel-filing")
		act(1, unfiled, "done")
		late := c.file(0, unfiled, "unknown")
		records.accept(100)
		c.awaitListed(0, "", plain, notedApart, cancelled)
		c.heal()
		for side := range 2 {
			c.awaitListed(side, "", plain)
			c.awaitListed(side, wardHas, refused, noted, notedApart, cancelled, late)
		}
		if !records.has(plain) || !records.has(noted) {
			c.fault(filedOnce, "a paper is missing, or has arrived under several IDs")
		}
		c.checkCopies(records)
	})
}

// All servers return to snapshots in which one fax is open, and the paper of another waits. That paper was cancelled since.
func TestModelFilingAfterRollback(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	records := newPaperArchive(t)
	playTeam(t, func(c *team) {
		c.putDestination(fax.KindWebhook, records.url)
		open, wrong := c.receiveFor(0, "@ward"), c.file(0, c.receiveFor(0, "@ward"), "wrong")
		c.heal()
		images := map[*host]string{}
		for _, h := range c.hosts {
			images[h] = storeStory{world: c.world}.cloned(h).dir
		}
		c.must("cancel the paper", c.visit(0, "bea").Act(c.within(), c.request(0, wrong.Fax, parseMove("bea cancel-filing"))))
		c.crash(c.hosts...)
		for _, h := range c.hosts {
			h.dir, h.holdQueue = images[h], true
			c.restart(h)
		}
		c.awaitAlarm(fax.AlarmHistory)
		clear(c.visits[0])
		records.accept(10)
		c.awaitListed(0, wardHas, wrong)
		c.awaitListed(0, "", c.fileInDoubt(open, "1"), c.file(0, c.receiveFor(0, "@ward"), "2"))
		if records.has(wrong) {
			c.fault(filedOnce, "the cancelled paper has arrived")
		}
	})
}

// A part outlives its deleted batch. After a restore, its waiting paper returns, and filing needs a confirmation.
// The same values then make no second file.
func TestModelFilingAfterDeletionAndRestore(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	playTeam(t, func(c *team) {
		erase := func(id string) error {
			_, err := c.visit(0, admin.name).Delete(c.within(), id, true)
			return err
		}
		takeFiles := func(want int) {
			files, _ := filepath.Glob(filepath.Join(c.folder, "*_*")) // the pattern is valid
			for _, name := range files {
				c.must("take a file", os.Remove(name))
			}
			if len(files) != want {
				c.fault(filedOnce, "the folder has %q, want %d files", files, want)
			}
		}
		c.putDestination(fax.KindFolder, "archive")
		c.must("unmount the folder", os.Remove(c.folder))
		batch, later := c.receiveFor(0, "@ward"), c.receiveFor(0, "@ward")
		part := c.file(0, batch, "1", 2)
		c.must("delete the batch", erase(batch))
		if err := erase(part.Fax); fax.KindOf(err) != fax.Conflict {
			c.fault(filedOnce, "deleting a paper on its way returns %v", err)
		}
		backups := storeStory{world: c.world}
		backup := backups.backup()
		c.must("mount the folder", os.Mkdir(c.folder, 0o700))
		c.awaitListed(0, "", part, c.file(0, later, "2", 1))
		takeFiles(2)

		c.crash(c.hosts...)
		c.grow(backups.restored(backup))
		clear(c.visits[0])
		c.awaitListed(0, wardHas, part)
		c.awaitListed(0, "", c.fileInDoubt(part.Fax, "1"), c.fileInDoubt(later, "2", 1))
		takeFiles(0)

		c.must("delete a filed paper", erase(part.Fax))
		left, err := c.visit(0, admin.name).FindDeliveries(c.within(), fax.DeliveryFilter{Fax: part.Fax})
		if len(left) > 0 || err != nil {
			c.fault(filedOnce, "a deleted paper leaves %+v, %v", left, err)
		}
	})
}
