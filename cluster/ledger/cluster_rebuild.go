package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxRebuilt is the maximum number of jobs handled by one Rebuild.
const maxRebuilt = 250

// maxCallDuration is how long after the backup a call that was running then may still be
// running.
const maxCallDuration = fax.Millis(4 * 60 * 60 * 1000)

// apply makes a restored backup usable. The first Rebuild makes c.Node the only member, and
// each Rebuild frees a batch of jobs from the former nodes.
func (c Rebuild) apply(d *delta) (*fax.Job, error) {
	if old := load[fax.Node](d, inNodes, c.Node.Name); old == nil || old.Fingerprint != c.Node.Fingerprint {
		if err := c.startEra(d); err != nil {
			return nil, err
		}
	}
	for _, j := range c.jobs(d) {
		c.settle(d, j)
	}
	return nil, nil
}

// startEra makes c.Node the only member and increments the cluster's recovery counter
// (era).
func (c Rebuild) startEra(d *delta) error {
	era := d.number(inMeta, keyEra) + 1
	d.put(inMeta, keyEra, []byte(number64(era)))
	var gone []string
	rules := 0
	for _, n := range all[fax.Node](d, inNodes) {
		if n.Name == c.Node.Name {
			rules += d.revoke(n, c.Node.Name, c.At, era, false)
		} else {
			rules += d.revoke(n, c.Node.Name, c.At, era, true)
		}
		gone = append(gone, n.Name)
	}
	for _, t := range all[tokenRecord](d, inTokens) {
		d.delete(inTokens, t.Hash)
	}
	if d.retentionClock() != 0 { // the backup may have been restored for the sake of an expired fax
		d.setRetentionClock(0)
	}
	d.storeTrust(Trust{}) // the backup's CA becomes the initial generation; the session key is new
	d.record(fax.Activity{At: c.At, Who: c.Node.Name, Node: c.Node.Name, What: "restore", Object: c.Node.Name,
		Detail: fmt.Sprintf("from the backup made %s; recovery %d goes on without the nodes of before, %s; %d dial rules went with them",
			c.Made.Time().Format("2006-01-02 15:04:05 MST"), era, list(gone), rules)})
	_, err := PutNode{Node: c.Node}.apply(d)
	return err
}

// jobs returns the next batch of running or reserved jobs.
func (c Rebuild) jobs(d *delta) (jobs []*jobRecord) {
	seen := map[string]bool{}
	take := func(id string, wanted func(*jobRecord) bool) bool {
		if !seen[id] {
			seen[id] = true
			if j := load[jobRecord](d, inJobs, id); j != nil && wanted(j) { // a stale index entry must not make Rebuild repeat forever
				jobs = append(jobs, j)
			}
		}
		return len(jobs) < maxRebuilt
	}
	for _, s := range []fax.State{fax.Assigned, fax.Dialing, fax.Sending} {
		prefix := queuePrefix(owner{}, s)
		cur := d.state.cursor(inQueue)
		for k, _ := cur.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = cur.Next() {
			if !take(string(k[len(prefix)+8:]), func(j *jobRecord) bool { return j.State == s }) {
				return jobs
			}
		}
	}
	cur := d.state.cursor(inAlone)
	for k, _ := cur.Seek(nil); k != nil; k, _ = cur.Next() {
		_, id, _ := strings.Cut(string(k), "\x00")
		if !take(id, func(j *jobRecord) bool { return j.Alone != "" }) {
			break
		}
	}
	return jobs
}

// settle ends a job's reservation and its attempt.
func (c Rebuild) settle(d *delta, old *jobRecord) {
	j := *old
	j.Alone = ""
	if !old.State.Running() {
		d.storeJob(old, &j)
		return
	}
	last := *old.Last
	last.Ended = c.At
	last.Reason = fmt.Sprintf("attempt %d at node %s was under way when the backup of %s was made; nobody knows how it ended", last.Number, last.Node, c.Made.Time().Format("2006-01-02 15:04 MST"))
	j.State, j.Last, j.Reason, j.Updated = fax.Queued, &last, clip(last.Reason, fax.MaxReason), c.At
	if c.Resume {
		j.NotBefore = max(j.NotBefore, c.Made+maxCallDuration)
	}
	d.storeJob(old, &j)
	if c.Resume {
		d.record(fax.Activity{At: c.At, Who: c.Node.Name, Node: c.Node.Name, What: "retry", Object: j.ID, Detail: j.Reason})
		d.notifyOwner(&j, fax.EventRetry, c.Node.Name, j.Reason)
	}
}

// Unsettled reports whether c must be applied again, because restored jobs are still running
// or reserved.
func (l *Ledger) Unsettled(c Rebuild) (left bool, err error) {
	return query(l.view, func(d *delta) bool { return len(c.jobs(d)) > 0 })
}
