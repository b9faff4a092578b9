package replica

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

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
	maxUnderReplicated = 100_000                // under-replicated documents tracked
	repairRate         = 16 << 20               // bytes sent per second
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
	pace       *rate.Limiter        // limits repair traffic
	scrub      *rate.Limiter
}

func newRounds() rounds {
	return rounds{downSince: map[string]time.Time{}, pace: rate.NewLimiter(repairRate, rateBurst), scrub: rate.NewLimiter(scrubRate, rateBurst)}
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
		left, err := r.repair(r.ctx, time.Now())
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
	r.isolated(others, now)
	p := r.placement()
	severalSites := p.copies > 1 && !p.oneSite(append(slices.Clone(members), r.cfg.Name))
	// With nothing to copy, a round is needed only for counting or for cached documents.
	if (len(others) == 0 && !severalSites || p.copies < 2) && (r.cfg.Cache == nil || r.cfg.Cache.Used() == 0) {
		r.count("", "", 0)
		return false, nil
	}
	after := r.rounds.cursor
	hashes, err := r.scan()
	if err != nil {
		return true, err
	}
	last, atOneSite := r.rounds.cursor, map[string]bool{}
	for part := range slices.Chunk(hashes, maxAsk) {
		holders, silent, err := r.locate(ctx, opHas, others, part)
		if err != nil {
			more = true
			r.cfg.Logger.Debug("cannot ask every node which documents it stores", "err", err)
		}
		peers := repairPeers{members: members, reachable: except(others, silent...), brieflyDown: slices.Concat(away, silent)}
		for _, hash := range part {
			if !r.cfg.Store.Has(hash) {
				lost := len(holders[hash])+len(peers.brieflyDown) == 0 && !r.cfg.Alone()
				if !lost || !r.isCached(hash) || !r.rescue(hash) {
					continue
				}
			}
			found := append(slices.Clone(holders[hash]), r.cfg.Name)
			first := rank(hash, found)[0] == r.cfg.Name
			added, done := r.repairOne(ctx, p, hash, found, first, peers)
			more = more || !done
			if severalSites && first && hash > after && (last == "" || hash <= last) && p.oneSite(append(found, added...)) {
				atOneSite[hash] = true
			}
		}
	}
	r.count(after, last, len(atOneSite))
	return more, ctx.Err()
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

// repairOne sends the copies that a document lacks. It returns the nodes that received one,
// and false if a reachable node still should.
//
// Only the first of the holders in rank order sends, and it assumes that missing copies are
// on the nodes that are briefly down. The node whose Put left the document under-replicated
// knows that they are not, so it sends too. Both choose the same targets.
func (r *Replica) repairOne(ctx context.Context, p placement, hash string, holders []string, first bool, peers repairPeers) (added []string, done bool) {
	r.mu.Lock()
	_, owed := r.underReplicated[hash]
	r.mu.Unlock()
	if !owed && !first {
		return nil, true
	}
	if !owed {
		holders = p.fill(hash, holders, peers.brieflyDown)
	}
	added = r.spread(ctx, p, hash, holders, peers.reachable, r.rounds.pace)
	holders = slices.Concat(holders, added)
	if len(added) > 0 {
		r.cfg.Logger.Info("restored missing document copies", "hash", hash, "copies", len(holders))
	}
	if owed && len(holders) >= p.copies && p.complete(hash, holders, peers.members) {
		r.markUnderReplicated(hash, false)
	}
	return added, p.complete(hash, holders, peers.reachable)
}

// scan returns the next documents to check, wrapping around at the end. Documents known to
// be under-replicated come first.
func (r *Replica) scan() ([]string, error) {
	hashes, err := r.overdue()
	if err != nil {
		return nil, err
	}
	last := ""
	for hash, err := range r.cfg.Records.Needed(r.rounds.cursor) {
		if err != nil {
			return nil, fmt.Errorf("cannot list the documents that are still in use: %w", err)
		}
		if !r.cfg.Store.Has(hash) && !r.isCached(hash) || r.isArchived(hash) {
			continue
		}
		if hashes = append(hashes, hash); len(hashes) >= maxScan {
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
