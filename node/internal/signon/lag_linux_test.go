package signon

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// employee is the state of one directory entry.
type employee struct {
	login, ward              string
	disabled, moved, deleted bool // moved: out of the base of SIGNON
}

func (e employee) left() bool { return e.disabled || e.moved || e.deleted }

// hospital is one ledger with two nodes. North's server is current. South's receives each change,
// with the stamps that replication would give it, only when replicate is called.
type hospital struct {
	*site
	south   *Service
	replica *directorytest.Server
	staff   []employee // at north's server
	clock   time.Time  // of the directory; half an hour per change
	backlog []func(*directorytest.Server)
}

var wards = []string{"icu", "lab", "ward"}

func newHospital(t *testing.T) *hospital {
	records := []string{"dn: ou=former,o=court\nobjectClass: organizationalUnit\nou: former\n\n"}
	h := &hospital{clock: time.Now().Add(-30 * 24 * time.Hour)}
	stamp := "\n" + h.tick() + "\n\n"
	for _, ward := range wards {
		records = append(records, strings.TrimSpace(directorytest.Group(ward, directorytest.Reader))+stamp)
	}
	h.site, h.replica = newSite(t, records...), directorytest.Start(t, records...)
	h.south = &Service{Settings: Settings{Source: h.sourceOf(h.replica), MaxMissing: 100}, Cluster: h.site, Alive: h.Alive, Log: h.Log}
	h.MaxMissing = 100
	h.check(h.propose(t.Context(), ledger.FinishUpgrade{At: 1, Level: ledger.Revision10}))
	for _, ward := range wards {
		h.check(h.propose(t.Context(), ledger.PutDepartment{Name: ward, New: true, Edit: fax.DepartmentEdit{DirectoryGroup: &ward}}))
	}
	h.put(0, employee{login: "chief", ward: "icu"})
	h.replicate(len(h.backlog))
	return h
}

func (s *site) sourceOf(server *directorytest.Server) *directory.Source {
	source, err := directory.Parse(server.Secure + "/ou=people,o=court")
	s.check(err)
	source.Account, source.Password = directorytest.Reader, directorytest.Password
	s.check(source.Trust(server.Authority))
	return &source
}

// tick advances the directory's clock and returns the LDIF lines that stamp an entry with it.
func (h *hospital) tick() string {
	h.clock = h.clock.Add(30 * time.Minute)
	return "description: replicated\nmodifyTimestamp: " + h.clock.UTC().Format("20060102150405Z")
}

func idOf(i int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", i) }

func dnOf(i int, e employee) string {
	if e.moved {
		return fmt.Sprintf("cn=e%d,ou=former,o=court", i)
	}
	return dn(fmt.Sprint("e", i))
}

// put changes or adds an employee at north's server.
func (h *hospital) put(i int, e employee) {
	old := employee{deleted: true}
	if i < len(h.staff) {
		old, h.staff[i] = h.staff[i], e
	} else {
		h.staff = append(h.staff, e)
	}
	stamp := h.tick()
	lines := []string{"entryUUID: " + idOf(i), stamp}
	if e.disabled {
		lines = append(lines, "pwdAccountLockedTime: 000001010000Z")
	}
	record := strings.Replace(directorytest.Person(fmt.Sprint("e", i), e.login, lines...), dn(fmt.Sprint("e", i)), dnOf(i, e), 1)
	groups := map[string]string{}
	for _, ward := range wards {
		if old.ward != e.ward && (ward == old.ward || ward == e.ward) {
			members := []string{directorytest.Reader}
			for k, other := range h.staff {
				if other.ward == ward {
					members = append(members, dn(fmt.Sprint("e", k)))
				}
			}
			groups[ward] = strings.TrimSpace(directorytest.Group(ward, members...)) + "\n" + stamp
		}
	}
	regrouped := old
	regrouped.ward = e.ward
	change := func(server *directorytest.Server) {
		if !old.deleted && regrouped != e {
			server.Delete(dnOf(i, old))
		}
		if !e.deleted && regrouped != e {
			server.Add(record)
		}
		for ward, record := range groups {
			server.Delete("cn=" + ward + ",o=court")
			server.Add(record)
		}
	}
	change(h.server)
	h.backlog = append(h.backlog, change)
}

func (h *hospital) replicate(changes int) {
	for _, change := range h.backlog[:changes] {
		change(h.replica)
	}
	h.backlog = h.backlog[changes:]
}

// enter logs in at a node as the desk does, and returns the person's ID, or "" after a refusal.
func (h *hospital) enter(node *Service, login string) string {
	c, err := node.Verify(h.t.Context(), login, directorytest.Password)
	if err != nil {
		return ""
	}
	h.check(node.propose(h.t.Context(), c))
	return c.Person.ID
}

// accounts describes the enabled accounts by ID.
func (h *hospital) accounts() map[string]string {
	people, err := h.ledger.ExternalPeople(fax.SourceDirectory)
	h.check(err)
	departments, err := h.ledger.Departments()
	h.check(err)
	all := map[string]string{}
	for id, p := range people {
		if p.Account != "" && !p.Disabled {
			all[id] = p.Person.Login
			for _, d := range departments {
				if fax.Names(d.Members, p.Account) {
					all[id] += " in " + d.Name
				}
			}
		}
	}
	return all
}

// wantCurrent checks that the enabled accounts are those of north's server.
func (h *hospital) wantCurrent(when string) {
	h.t.Helper()
	want := map[string]string{}
	for i, e := range h.staff {
		if !e.left() {
			want[idOf(i)] = e.login + " in " + e.ward
		}
	}
	if got := h.accounts(); !maps.Equal(got, want) {
		h.t.Fatalf("%s, %d changes behind:\ngot  %v\nwant %v", when, len(h.backlog), got, want)
	}
}

// change makes a random change at north's server and returns the employee's index. Names are few,
// so that they pass from one person to another.
func (h *hospital) change(random *rand.Rand) int {
	free := ""
	for n := random.IntN(6); free == ""; n++ {
		if name := fmt.Sprint("user", n); !slices.ContainsFunc(h.staff, func(e employee) bool { return e.login == name && !e.deleted }) {
			free = name
		}
	}
	i := random.IntN(len(h.staff))
	e, ward := h.staff[i], wards[random.IntN(len(wards))]
	switch kind := random.IntN(8); {
	case i == 0 || e.deleted || kind == 0:
		i, e = len(h.staff), employee{login: free, ward: ward}
	case kind == 1:
		e.deleted = true
	case e.left():
		e.disabled, e.moved = false, false
	case kind == 2:
		e.disabled = true
	case kind == 3:
		e.moved = true
	case kind <= 5:
		e.login = free
	default:
		e.ward = ward
	}
	h.put(i, e)
	return i
}

// groupsElsewhere leaves the groups to another node.
type groupsElsewhere struct{}

func (groupsElsewhere) DoneBy(context.Context) string { return "north" }
func (groupsElsewhere) SetFailing(bool)               {}

// TestLaggingServer lets south's server fall up to eight hours behind. Whatever south then reads,
// the accounts stay as north has seen them, and no leaver logs in.
func TestLaggingServer(t *testing.T) {
	for seed := range uint64(ground.Size(1, 3)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h, random := newHospital(t), rand.New(rand.NewPCG(seed, 0))
			h.south.Groups = groupsElsewhere{}
			h.check(h.Sync(t.Context()))
			for step := range 40 {
				changed := h.change(random)
				h.check(h.Sync(t.Context()))
				h.wantCurrent(fmt.Sprint("step ", step, " at north"))
				if len(h.backlog) > 16 || random.IntN(4) == 0 {
					h.replicate(1 + random.IntN(min(len(h.backlog), 4)))
				}
				if random.IntN(10) == 0 { // a restart
					h.south.histories, h.south.unreachable = nil, nil
				}
				if random.IntN(2) == 0 {
					h.check(h.south.Sync(t.Context()))
				}
				for _, i := range []int{changed, random.IntN(len(h.staff))} {
					login := h.staff[i].login
					holder := slices.IndexFunc(h.staff, func(e employee) bool { return e.login == login && !e.left() })
					if id := h.enter(h.south, login); id != "" && (h.accounts()[id] == "" || holder >= 0 && id != idOf(holder)) {
						t.Fatalf("step %d: %s logs in at south as %s; staff %v", step, login, id, h.staff)
					}
					if holder >= 0 && h.enter(h.Service, login) != idOf(holder) {
						t.Fatalf("step %d: %s cannot log in at north", step, login)
					}
				}
				h.wantCurrent(fmt.Sprint("step ", step, " at south"))
			}
			// North is lost. South alone follows the remaining changes.
			h.south.Groups = nil
			h.replicate(len(h.backlog))
			h.check(h.south.Sync(t.Context()))
			for step := range 10 {
				h.change(random)
				h.replicate(1)
				h.check(h.south.Sync(t.Context()))
				h.wantCurrent(fmt.Sprint("step ", step, " without north"))
			}
		})
	}
}

// TestUnsynchronizedChanges lets both nodes read at random, so that either may see a change first or
// miss it.
func TestUnsynchronizedChanges(t *testing.T) {
	for seed := range uint64(ground.Size(1, 3)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h, random := newHospital(t), rand.New(rand.NewPCG(seed, 1))
			for range 40 {
				h.change(random)
				if random.IntN(3) == 0 {
					h.replicate(random.IntN(len(h.backlog)))
				}
				node := []*Service{h.Service, h.south}[random.IntN(2)]
				if random.IntN(2) == 0 {
					h.check(node.Sync(t.Context()))
				}
				h.enter(node, h.staff[random.IntN(len(h.staff))].login)
			}
			h.replicate(len(h.backlog))
			h.check(h.Sync(t.Context()))
			h.check(h.south.Sync(t.Context()))
			h.wantCurrent("at the end")
		})
	}
}

func TestRefusedLoginDisablesTheLeaver(t *testing.T) {
	h := newHospital(t)
	h.put(1, employee{login: "anna", ward: "lab"})
	h.put(2, employee{login: "rita", ward: "lab"})
	h.replicate(2)
	h.check(h.Sync(t.Context()))
	h.put(1, employee{login: "anna", ward: "lab", disabled: true})
	h.put(2, employee{login: "rita", ward: "lab", deleted: true})
	for _, login := range []string{"anna", "rita"} {
		if h.enter(h.Service, login)+h.enter(h.south, login) != "" {
			t.Errorf("%s logs in", login)
		}
	}
	h.wantCurrent("after the logins")
}

func TestUnrelatedChangeAtLaggingServer(t *testing.T) {
	h := newHospital(t)
	h.put(1, employee{login: "anna", ward: "lab"})
	h.put(2, employee{login: "rita", ward: "lab"})
	h.replicate(2)
	h.check(h.Sync(t.Context()))
	h.check(h.south.Sync(t.Context()))
	h.put(1, employee{login: "anna", ward: "lab", disabled: true})
	h.put(2, employee{login: "falk", ward: "lab"})
	h.check(h.Sync(t.Context()))
	h.replica.Set(dn("e1"), "description", "edited")
	h.replica.Set(dn("e2"), "description", "edited")
	h.check(h.south.Sync(t.Context()))
	h.wantCurrent("after the edits")

	h.check(h.propose(t.Context(), ledger.DropAccount{Name: "anna"}))
	h.check(h.south.Sync(t.Context()))
	h.wantCurrent("after the removal of the leaver's account")
}

func TestSeveralServers(t *testing.T) {
	h := newHospital(t)
	h.Source, h.Replicas = h.south.Source, []*directory.Source{h.Source}
	h.put(1, employee{login: "anna", ward: "lab"})
	h.check(h.Sync(t.Context()))
	h.wantCurrent("with a lagging first server")
	if h.enter(h.Service, "anna") == "" {
		t.Error("a joiner whom only the second server has cannot log in")
	}
	h.replica.Stop()
	h.put(1, employee{login: "berg", ward: "icu"})
	if err := h.Sync(t.Context()); !strings.Contains(fmt.Sprint(err), h.replica.Host) || h.enter(h.Service, "berg") == "" {
		t.Errorf("the login fails without the first server, or its failure is not reported: %v", err)
	}
	h.wantCurrent("without the first server")
}

func TestGroupsAfterFailovers(t *testing.T) {
	h := newHospital(t)
	h.put(1, employee{login: "anna", ward: "lab"})
	h.replicate(1)
	h.Replicas = []*directory.Source{h.south.Source}
	syncFrom := func(source *directory.Source) { // as after a failure of the other server
		h.groupSource.Store(source)
		h.check(h.Sync(t.Context()))
	}
	syncFrom(h.Source)

	h.put(1, employee{login: "anna", ward: "ward"})
	syncFrom(h.Source)
	syncFrom(h.south.Source)
	syncFrom(h.Source)
	h.wantCurrent("after a server that lacked the new membership has supplied the groups")

	h.put(1, employee{login: "anna", ward: "icu"})
	syncFrom(h.Source)
	h.replicate(1)
	syncFrom(h.Source)
	h.wantCurrent("after the lagging server has received an outdated membership")

	h.replicate(1)
	syncFrom(h.Source)
	h.put(1, employee{login: "anna", ward: "lab"})
	syncFrom(h.Source)
	h.put(1, employee{login: "anna", ward: "icu"})
	h.replicate(2)
	syncFrom(h.south.Source)
	h.wantCurrent("after a removal and its reversal, of which the source has shown neither")
}
