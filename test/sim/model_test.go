package sim

import (
	"flag"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/test/ground"
)

var (
	seedsFlag  = flag.String("model.seeds", "", "run the stories with the seeds `FIRST..LAST` in every layout instead of the fixed set")
	layoutFlag = flag.String("model.layout", "", "run only the stories of this layout, such as 2+1")
	stepsFlag  = flag.Int("model.steps", 200, "length of each story")
	shrinkFlag = flag.Duration("model.shrink", 3*time.Minute, "time for shortening a story that fails")
	knownFlag  = flag.Bool("model.known", true, "tolerate the known faults")
	storyFlag  = flag.Bool("model.story", false, "print every story")
)

// A rule is one of the promises that the model checks.
type rule string

const (
	sentOnce     rule = "an accepted fax reaches its number once, or its sender sees why not"
	staysOpen    rule = "a received fax stays open for a reader, or under attention, until a person closes it"
	notDisclosed rule = "nobody reads a fax that was not given to them"
	takesEffect  rule = "an acknowledged action takes effect, or its author is told"
	erased       rule = "no file holds the text of a deleted fax after the documented period"
	sameAnswers  rule = "after healing, all nodes give the same answers"

	keepsWorking rule = "the cluster does what the manual says"
)

// knownFaults lists the rules that the product does not keep yet. A story that breaks one still
// passes, but TestModel fails once no story does, so that the entry is removed.
var knownFaults = map[rule]string{}

// A step is one action of a story. The action picks people, nodes and faxes by the numbers,
// among those that exist when it runs, so a story remains valid when steps are removed.
type step struct {
	action            *action
	who, where, which int
	how               int           // selects a variant of the action
	pause             time.Duration // afterwards
}

// An action is something that a person does, or that happens to the cluster.
type action struct {
	weight int // relative frequency; an action with the weight -n happens once in every nth story
	do     func(*world, step)
}

var actions = []*action{
	{6, (*world).send}, {3, (*world).saveDraft}, {3, (*world).sendDraft}, {1, (*world).discardDraft},
	{2, (*world).sendByMail}, {1, (*world).sendByPrinter}, {1, (*world).sendByFolder},
	{2, (*world).change}, {2, (*world).resend}, {3, (*world).direct}, {1, (*world).deleteSent},
	{8, (*world).receive}, {1, (*world).sendInside}, {6, (*world).forward}, {1, (*world).faxOn}, {1, (*world).sendMarked}, {2, (*world).take}, {1, (*world).withdraw},
	{6, (*world).actOnTask}, {5, (*world).putAway}, {3, (*world).putAwayForAll}, {1, (*world).split}, {1, (*world).rotate},
	{3, (*world).comment}, {2, (*world).read}, {1, (*world).deleteReceived}, {2, (*world).pry}, {2, (*world).searchText}, {1, (*world).pryText},
	{3, (*world).editBook}, {1, (*world).editRule}, {1, (*world).editMembers},
	{3, (*world).replaceAccount}, {1, (*world).replaceDepartment}, {3, (*world).leave},
	{4, (*world).cutSite}, {2, (*world).mend}, {1, (*world).crashNode}, {2, (*world).restartNode},
	{2, (*world).changeRights}, {2, (*world).sendUrgently}, {2, (*world).editToken}, {2, (*world).useToken}, {1, (*world).editWebhook},
	{-2, (*world).revert}, {-3, (*world).damageFiles}, {-7, (*world).loseDocument},
	{-2, (*world).readCutOff}, {-3, (*world).loseSite}, {-5, (*world).backUpAndRestore}, {-11, (*world).runRetention}, {-3, (*world).planErasure},
	{-4, (*world).impairLinks}, {-6, (*world).impairDisk},
	{-2, (*world).maintain}, {-2, (*world).reboot},
}

// newStory returns the story with the given seed. Each favours different actions, because rapid
// prefers the first elements of a list and the list is shuffled for each story.
func newStory(seed, length int) []step {
	return rapid.Custom(func(t *rapid.T) []step {
		var pool, once []*action
		turns := map[int]int{} // equally rare actions take turns
		for _, a := range actions {
			if a.weight > 0 {
				pool = append(pool, slices.Repeat([]*action{a}, a.weight)...)
			} else if turns[a.weight]++; (seed-turns[a.weight])%a.weight == 0 {
				once = append(once, a)
			}
		}
		pool = rapid.Permutation(pool).Draw(t, "pool")
		pauses := rapid.SampledFrom([]time.Duration{0, time.Second, 0, 200 * time.Millisecond, 4 * time.Second, 10 * time.Second, 0})
		number, offset := rapid.IntRange(0, 119), 0
		story := make([]step, length)
		for i := range story {
			offset += number.Draw(t, "offset") // spreads the choices that rapid would keep small
			story[i] = step{pool[(number.Draw(t, "action")+i%4*len(pool)/4)%len(pool)], number.Draw(t, "who"), offset,
				rapid.IntRange(0, 7).Draw(t, "which"), offset/7 + number.Draw(t, "how"), pauses.Draw(t, "pause")}
			if i > 0 && offset%5 == 0 { // somebody does much the same at another node
				story[i].action, story[i].which, story[i].where = story[i-1].action, story[i-1].which, story[i-1].where+1+offset/5%3
			}
		}
		for _, a := range once {
			story[length-1-rapid.IntRange(0, length-1).Draw(t, "once")].action = a
		}
		return story
	}).Example(seed)
}

// storySeed returns FAXMESH_SEED, which each full gate draws anew, or else 1.
func storySeed() uint64 {
	seed, _ := strconv.ParseUint(os.Getenv("FAXMESH_SEED"), 10, 31) // 0 if it is not set
	return max(seed, 1)
}

// TestModel lets a dozen people work at random on one to four real nodes, while sites are cut off
// and lost, nodes crash and are reverted, files are damaged and backups are restored.
// The people use the client protocol
// and the web client. Time, the network, the telephone calls and the LDAP directory are simulated.
func TestModel(t *testing.T) {
	ground.Bulk(t)
	first, last := 1, ground.Size(1, 12)
	fixed := *seedsFlag == ""
	seed := int(storySeed())
	if seed > 1 {
		first, last, fixed = seed, seed+last-1, false
	}
	if *seedsFlag != "" {
		if _, err := fmt.Sscanf(*seedsFlag, "%d..%d", &first, &last); err != nil {
			t.Fatalf("-model.seeds must be FIRST..LAST: %v", err)
		}
	}
	var (
		mu       sync.Mutex
		ran      int
		commands = map[string]int{}
		entered  = map[string]bool{}
		broken   = map[rule]int{}
	)
	t.Cleanup(func() {
		for r, n := range broken {
			t.Logf("%d of %d stories break the rule %q", n, ran, r)
		}
		if t.Failed() || !ground.Full || !fixed || ran != last {
			return
		}
		checkCoverage(t, commands)
		for _, name := range entrances {
			if !entered[name] {
				t.Errorf("the %s accepts no fax in any story", name)
			}
		}
		for r := range knownFaults {
			if broken[r] == 0 {
				t.Errorf("no story breaks the rule %q any more; remove it from knownFaults", r)
			}
		}
	})
	for i := range (last - first + 1) * len(layouts) {
		seed, l := first+i/len(layouts), pick(layouts, i)
		if *seedsFlag == "" && !slices.Equal(l, pick(layouts, seed+seed/len(layouts))) || *layoutFlag != "" && *layoutFlag != l.String() {
			continue
		}
		t.Run(fmt.Sprint(l, "/", seed), func(t *testing.T) {
			t.Parallel()
			story := newStory(seed, *stepsFlag)
			if !ground.Full && fixed {
				story = story[:len(story)/3]
			}
			r := playRandom(t, l, story)
			mu.Lock()
			ran++
			for name := range r.commands {
				commands[name]++
			}
			maps.Copy(entered, r.entered)
			for rule := range r.faults {
				broken[rule]++
			}
			mu.Unlock()
			if *storyFlag {
				t.Logf("\n%s", r)
			}
			var failed rule
			for _, rule := range slices.Sorted(maps.Keys(r.faults)) {
				if !tolerated(rule) {
					t.Errorf("broken: %s\n\t%s", rule, strings.Join(r.faults[rule], "\n\t"))
					failed = rule
				}
			}
			if failed != "" {
				t.Logf("the shortest story found:\n%s", shrink(t, l, story, r, failed))
			}
		})
	}
}

func tolerated(r rule) bool { return *knownFlag && knownFaults[r] != "" }

// A result is the outcome of a story.
type result struct {
	told     []string          // the story in words
	faults   map[rule][]string // violations
	commands map[string]bool   // types of the ledger commands that were committed
	entered  map[string]bool   // the entrances that accepted a fax
}

func (r result) String() string { return "\t" + strings.Join(r.told, "\n\t") }

// play runs a story on a new cluster, heals the cluster and checks the rules.
func play(t *testing.T, l layout, story []step) result { return playWith(t, l, nil, story) }

// playRandom is like play, but an even number of nodes share a trunk.
func playRandom(t *testing.T, l layout, story []step) result {
	if len(l)%2 == 0 {
		return playWith(t, l, &pbx{}, story)
	}
	return play(t, l, story)
}

func playWith(t *testing.T, l layout, p *pbx, story []step) (r result) {
	k := &webhook{}
	server := httptest.NewServer(k)
	defer server.Close()
	k.url = server.URL
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, l, k)
		w.pbx = p
		defer func() {
			w.close()
			r = w.result
			if p := recover(); p != nil && p != (abandoned{}) {
				panic(p)
			}
		}()
		w.start()
		for _, s := range story {
			w.step++
			s.action.do(w, s)
			if w.step%settingsEvery == 1 {
				w.editSettings(s)
			}
			if w.step%describeEvery == 0 {
				w.describe(s)
			}
			time.Sleep(s.pause)
		}
		if w.finish(); w.erases {
			w.checkErased()
			w.checkRecord(1)
			w.checkExpiry()
		}
	})
	return r
}

// shrink removes ever smaller runs of steps for as long as the story still breaks the rule.
// A replay takes seconds, so rapid's own shrinker, which tries one small change at a time, would
// not get far. Goroutine scheduling is not reproducible, so the result need not be minimal.
func shrink(t *testing.T, l layout, story []step, r result, broken rule) result {
	end := time.Now().Add(*shrinkFlag)
	for size := len(story) / 2; size > 0; size = min(size/2, len(story)/2) {
		for from := len(story) - size; from > -size && time.Now().Before(end); from -= size {
			shorter := slices.Concat(story[:max(from, 0)], story[from+size:])
			if next := playRandom(t, l, shorter); len(next.faults[broken]) > 0 {
				story, r = shorter, next
			}
		}
	}
	return r
}
