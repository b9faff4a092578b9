package replica

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"golang.org/x/time/rate"
)

// Parameters of repair.
const (
	repairEvery        = time.Minute            // ±25% jitter
	repairSoon         = 500 * time.Millisecond // maximum delay after a node comes up or goes down
	repairNext         = 500 * time.Millisecond // between rounds while copies may have been lost with a node
	repairRetry        = 2 * time.Second        // first retry of an incomplete round; doubles up to repairEvery
	repairOwed         = 5 * time.Second        // after Put left a document under-replicated, so that its record exists
	maxScan            = 4096                   // documents per round; the next round continues from there
	thinScan           = 256                    // replaces maxScan in routine rounds if there is a thin link or a branch: each hash costs 32 bytes per node asked
	maxUnderReplicated = 100_000                // under-replicated documents tracked
	rateBurst          = 1 << 20                // bytes

	// AwayTime is how long a member may be down before its documents are re-replicated, so
	// that a restart does not trigger mass copying.
	AwayTime = 10 * time.Minute
)

// rounds is the state that repair and collection carry between rounds.
type rounds struct {
	cursor     string               // repair continues after this hash
	backoff    time.Duration        // delay before the last retry, or 0
	keepers    []string             // members that may have copies
	fastPasses int                  // passes over the list to finish quickly because keepers changed
	trimCursor string               // trimming continues after this hash
	downSince  map[string]time.Time // when each unreachable member went down
	scrub      *rate.Limiter
}

func newRounds() rounds {
	return rounds{downSince: map[string]time.Time{}, scrub: rate.NewLimiter(scrubRate, rateBurst)}
}

// Repair schedules a check for missing document copies. Call it when a node comes up, goes
// down, joins or is removed.
func (r *Replica) Repair() { signal(r.wake) }

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (r *Replica) repairLoop() {
	for {
		from := r.rounds.cursor
		left, err := r.repair(pace.With(r.ctx, pace.Background), time.Now())
		if err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Warn("cannot check whether documents have enough copies; will retry", "err", err)
		}
		if r.awaitRound(r.rounds.next(from, left || err != nil)) != nil {
			return
		}
	}
}

// awaitRound waits until the next repair round is due, at most for delay.
func (r *Replica) awaitRound(delay time.Duration) error {
	due, owed := time.After(delay), r.owed
	var soon <-chan time.Time
	for {
		select {
		case <-owed:
			owed, soon = nil, time.After(repairOwed)
		case <-soon:
			return nil
		case <-due:
			return nil
		case <-r.wake:
			r.rounds.backoff = 0
			return pause.For(r.ctx, rand.N(repairSoon))
		case <-r.ctx.Done():
			return r.ctx.Err()
		}
	}
}

// next returns the delay until the next repair round. An unfinished round is retried from the
// document with hash startHash, with exponential backoff, until the backoff reaches
// repairEvery.
func (r *rounds) next(startHash string, unfinished bool) time.Duration {
	if again := max(2*r.backoff, repairRetry); unfinished && again < repairEvery {
		r.cursor, r.backoff = startHash, again
		return again
	}
	r.backoff = 0
	if r.fastPasses > 0 && r.cursor == "" {
		r.fastPasses--
	}
	if r.fastPasses > 0 {
		return repairNext
	}
	return repairEvery*3/4 + rand.N(repairEvery/2)
}

// repair checks that the next maxScan referenced documents on this node have enough copies
// and sites, and reports whether work remains. A cached document whose copies are all lost
// becomes a copy.
func (r *Replica) repair(ctx context.Context, now time.Time) (more bool, err error) {
	others, members := r.cfg.Others(), r.cfg.Members()
	away := r.absent(others, now)
	p := r.placement()
	severalSites := p.copies > 1 && !p.oneSite(append(slices.Clone(members), r.cfg.Name))
	// With nothing to copy, a round is needed only for counting or for cached documents.
	if (len(others) == 0 && !severalSites || p.copies < 2) && (r.cfg.Cache == nil || r.cfg.Cache.Used() == 0) {
		r.count("", "", 0)
		r.setBacklog(p, nil, nil)
		return false, nil
	}
	after, limit := r.rounds.cursor, maxScan
	for _, t := range p.traits {
		if (t.Grade > 0 || t.isBranch()) && r.rounds.fastPasses == 0 {
			limit = thinScan
		}
	}
	hashes, err := r.scan(limit)
	if err != nil {
		return true, err
	}
	holders, silent := r.findCopies(ctx, others, hashes, func(holders []string) bool {
		return len(holders) >= p.copies && !(severalSites && p.oneSite(holders))
	})
	peers := repairPeers{members: members, reachable: except(others, silent...), brieflyDown: slices.Concat(away, silent)}
	var duties []duty
	for _, hash := range hashes {
		if d, ok := r.dutyFor(p, hash, holders[hash], peers); ok {
			duties = append(duties, d)
		}
	}
	r.setBacklog(p, duties, members)
	var mu sync.Mutex
	last, atOneSite, more := r.rounds.cursor, 0, len(silent) > 0
	inParallel(duties, func(d duty) {
		added, done := r.repairOne(ctx, p, d, peers)
		mu.Lock()
		defer mu.Unlock()
		more = more || !done
		if severalSites && d.first && d.hash > after && (last == "" || d.hash <= last) && p.oneSite(slices.Concat(d.found, added)) && !r.sending(d.hash) {
			atOneSite++
		}
	})
	r.count(after, last, atOneSite)
	return more, ctx.Err()
}

// findCopies returns holders of the documents, including this node, and the nodes that did not
// respond. It asks the best connected nodes first, and stops asking about a document once its
// holders are enough.
func (r *Replica) findCopies(ctx context.Context, nodes, hashes []string, enough func(holders []string) bool) (holders map[string][]string, silent []string) {
	holders, hashes = map[string][]string{}, slices.Clone(hashes)
	for _, hash := range hashes {
		if r.cfg.Store.Has(hash) {
			holders[hash] = []string{r.cfg.Name}
		}
	}
	for _, node := range r.nearestFirst("", nodes) {
		hashes = slices.DeleteFunc(hashes, func(hash string) bool { return enough(holders[hash]) })
		for part := range slices.Chunk(hashes, maxAsk) {
			held, _, err := r.locate(ctx, opHas, []string{node}, part)
			if err != nil {
				r.cfg.Logger.Debug("cannot ask every node which documents it stores", "err", err)
				silent = append(silent, node)
				break
			}
			for hash := range held {
				holders[hash] = append(holders[hash], node)
			}
		}
	}
	return holders, silent
}

func (r *Replica) count(after, last string, atOneSite int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.census.set(after, last, atOneSite)
}

// absent returns the members that have been down for less than AwayTime. If the set of
// available nodes has changed, it also speeds up repair until every document is rechecked.
func (r *Replica) absent(others []string, now time.Time) (away []string) {
	members := r.cfg.Members()
	keepers := make([]string, 0, len(members))
	for node := range r.rounds.downSince {
		if slices.Contains(others, node) || !slices.Contains(members, node) {
			delete(r.rounds.downSince, node)
		}
	}
	for _, node := range members {
		if slices.Contains(others, node) {
			keepers = append(keepers, node)
			continue
		}
		since, known := r.rounds.downSince[node]
		if !known {
			since = now
			r.rounds.downSince[node] = now
		}
		if now.Sub(since) < AwayTime {
			away = append(away, node)
			keepers = append(keepers, node)
		}
	}
	if slices.Sort(keepers); !slices.Equal(keepers, r.rounds.keepers) {
		r.rounds.keepers, r.rounds.fastPasses = keepers, 2
	}
	return away
}

// repairPeers lists the other members as a repair round found them.
type repairPeers struct{ members, reachable, brieflyDown []string }

// A duty is a document whose missing copies this node must send.
type duty struct {
	hash    string
	found   []string // the nodes that have a copy
	holders []string // found, and the nodes that are assumed to have one
	first   bool     // this node ranks first in found
}

// dutyFor reports whether this node answers for a document that was found on the given nodes.
//
// The first of the holders in rank order does, and it assumes that missing copies are on the
// nodes that are briefly down. The node whose Put left the document under-replicated knows that
// they are not, so it sends too.
func (r *Replica) dutyFor(p placement, hash string, found []string, peers repairPeers) (duty, bool) {
	if !slices.Contains(found, r.cfg.Name) {
		lost := len(found)+len(peers.brieflyDown) == 0 && !r.cfg.Alone()
		if !lost || !r.isCached(hash) || !r.rescue(hash) {
			return duty{}, false
		}
		found = []string{r.cfg.Name}
	}
	r.mu.Lock()
	_, owed := r.underReplicated[hash]
	r.mu.Unlock()
	d := duty{hash: hash, found: found, holders: found, first: rank(hash, found)[0] == r.cfg.Name}
	if !owed {
		d.holders = p.fill(hash, found, peers.brieflyDown)
	}
	return d, owed || d.first
}

// setBacklog records, for Owed, the duties that lack a copy.
func (r *Replica) setBacklog(p placement, duties []duty, members []string) {
	backlog := map[string]bool{}
	for _, d := range duties {
		if !p.complete(d.hash, d.holders, members) {
			backlog[d.hash] = true
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.backlog = backlog
}

// repairOne sends the copies that a document lacks, unless one is on its way. It returns the nodes
// that received one, and false if a reachable node still should.
func (r *Replica) repairOne(ctx context.Context, p placement, d duty, peers repairPeers) (added []string, done bool) {
	if !p.complete(d.hash, d.holders, peers.reachable) && (r.sending(d.hash) || r.anySending(ctx, except(d.found, r.cfg.Name), d.hash)) {
		r.markUnderReplicated(d.hash, true) // the next round checks whether it has arrived
		return nil, true
	}
	added = r.spread(ctx, p, d.hash, d.holders, peers.reachable)
	holders := slices.Concat(d.holders, added)
	if len(added) > 0 {
		r.cfg.Logger.Info("restored missing document copies", "hash", d.hash, "copies", len(holders))
	}
	if len(d.found)+len(added) >= p.copies && p.complete(d.hash, slices.Concat(d.found, added), peers.members) {
		r.markUnderReplicated(d.hash, false)
	}
	return added, p.complete(d.hash, holders, peers.reachable)
}

// scan returns the next documents to check, wrapping around at the end. Documents known to
// be under-replicated come first.
func (r *Replica) scan(limit int) ([]string, error) {
	hashes, err := r.overdue()
	if err != nil {
		return nil, err
	}
	last, overdue := "", len(hashes)
	slices.Sort(hashes)
	for hash, err := range r.cfg.Records.Needed(r.rounds.cursor) {
		if err != nil {
			return nil, fmt.Errorf("cannot list the documents that are still in use: %w", err)
		}
		if _, listed := slices.BinarySearch(hashes[:overdue], hash); listed || !r.cfg.Store.Has(hash) && !r.isCached(hash) || r.isArchived(hash) {
			continue
		}
		if hashes = append(hashes, hash); len(hashes) >= min(overdue+limit, maxScan) {
			last = hash
			break
		}
	}
	r.rounds.cursor = last
	return hashes, nil
}

// overdue returns the documents that are known to lack copies and that the ledger
// references.
func (r *Replica) overdue() (hashes []string, err error) {
	r.mu.Lock()
	var owed []string
	for hash := range r.underReplicated {
		if owed = append(owed, hash); len(owed) == maxScan/2 {
			break
		}
	}
	r.mu.Unlock()
	for _, hash := range owed {
		named, err := r.cfg.Records.Named(hash)
		switch {
		case err != nil:
			return nil, fmt.Errorf("cannot check which documents are still in use: %w", err)
		case !r.cfg.Store.Has(hash):
			r.markUnderReplicated(hash, false)
		case named:
			hashes = append(hashes, hash)
		}
	}
	return hashes, nil
}
