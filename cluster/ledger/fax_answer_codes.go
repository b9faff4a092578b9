package ledger

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A job and a received fax are linked if they have the same answer code. Each side registers its
// codes by itself, so the order does not matter: the job of an island may be merged after its
// answer has arrived. Codes are stored as hashes, because a received one may be a patient's number.

// Key prefixes in inAnswers.
const (
	codesOf     = "k" // location.ref, 0, hash -> nothing
	faxesWith   = "c" // hash, location.ref -> nothing
	announcedOf = "n" // location.ref of a received fax, 0, job id -> nothing
	expecting   = "w" // owner prefix, 0, time, job id -> nothing: sent jobs with a code that are not put away
)

// HashAnswerCode returns the form in which LinkAnswer takes a code.
func HashAnswerCode(code string) []byte {
	sum := sha256.Sum256([]byte(code))
	return sum[:16]
}

// LinkAnswer registers the answer codes that were read on a received fax. It is idempotent, and
// ignores a fax that has been deleted.
type LinkAnswer struct {
	Fax    string   `msgpack:"f"`
	Hashes [][]byte `msgpack:"h"`
}

func (c LinkAnswer) apply(d *delta) (*fax.Job, error) {
	if len(c.Hashes) > fax.MaxAnswerCodes || slices.ContainsFunc(c.Hashes, func(h []byte) bool { return len(h) != len(HashAnswerCode("")) }) {
		return nil, fax.Errorf(fax.Invalid, "the answer codes of fax %.80q are malformed or too many", c.Fax)
	}
	if f := load[receivedRecord](d, inReceived, c.Fax); f != nil {
		for _, hash := range c.Hashes {
			if !d.forwardsCode(f, string(hash)) {
				d.registerCode(refReceived+f.ID, string(hash))
			}
		}
		d.announceAnswer(f)
	}
	return nil, nil
}

func (c Submit) revised() bool {
	cover := c.Job.Cover
	return c.marked() || c.Job.AnswerCode != "" || cover != nil && cover.Page+cover.Language != ""
}

// forwardsCode reports whether f was forwarded within the cluster, with or without marks, from a
// received fax with the same code. It is then no new answer, and must reach the colleague for whom
// it is meant.
func (d *delta) forwardsCode(f *receivedRecord, hash string) bool {
	j := load[jobRecord](d, inJobs, f.SentAs)
	if j == nil || j.Request != nil && len(j.Request.Uploads) > 0 {
		return false
	}
	return slices.ContainsFunc(d.suffixes(faxesWith+hash+refReceived), func(id string) bool {
		other := load[receivedRecord](d, inReceived, id)
		return other != nil && other.At < f.At && (other.Fax.Hash == j.Source.Hash || id == j.Original)
	})
}

func (d *delta) registerCode(ref, hash string) {
	d.mark(inAnswers, codesOf+ref+"\x00"+hash)
	d.mark(inAnswers, faxesWith+hash+ref)
}

// registerJobCode registers a job's answer code, which may be "". A job that was submitted on both
// sides of a partition has two.
func (d *delta) registerJobCode(id, code string) {
	if code != "" {
		d.registerCode(refJob+id, string(HashAnswerCode(code)))
	}
}

// suffixes returns the rest of each key in inAnswers that begins with prefix.
func (d *delta) suffixes(prefix string) []string {
	keys := d.keys(inAnswers, prefix)
	for i := range keys {
		keys[i] = keys[i][len(prefix):]
	}
	return keys
}

// sharingCode returns the ids of the jobs (refJob) or received faxes (refReceived) that have one of
// the codes of the fax ref.
func (d *delta) sharingCode(ref, kind string) (ids []string) {
	for _, hash := range d.suffixes(codesOf + ref + "\x00") {
		ids = append(ids, d.suffixes(faxesWith+hash+kind)...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// dropAnswerCodes removes the links of a fax that is being deleted, and its key under awake.
func (d *delta) dropAnswerCodes(ref string) {
	if d.has(inAnswers, awake+ref) {
		d.delete(inAnswers, awake+ref)
	}
	if id, isJob := strings.CutPrefix(ref, refJob); isJob {
		for _, answer := range d.sharingCode(ref, refReceived) {
			d.delete(inAnswers, announcedOf+refReceived+answer+"\x00"+id)
		}
	}
	for _, hash := range d.suffixes(codesOf + ref + "\x00") {
		d.delete(inAnswers, codesOf+ref+"\x00"+hash)
		d.delete(inAnswers, faxesWith+hash+ref)
	}
	for _, key := range d.keys(inAnswers, announcedOf+ref+"\x00") {
		d.delete(inAnswers, key)
	}
}

func expectingPrefix(o owner) string { return expecting + drawerPrefix(o) }

// expectingKeys returns the keys that list j, which may be nil, as waiting for an answer.
func (j *jobRecord) expectingKeys() (keys []string) {
	if j != nil && j.AnswerCode != "" && j.State == fax.Done && j.Tray == fax.TrayOpen {
		for _, o := range j.owners() {
			keys = append(keys, expectingPrefix(o)+number64(uint64(j.Submitted))+j.ID)
		}
	}
	return keys
}

// indexAnswerCode updates inAnswers after a job has been stored. old is nil for a new job, and j
// for a deleted one.
func (d *delta) indexAnswerCode(old, j *jobRecord) {
	for _, key := range old.expectingKeys() {
		d.delete(inAnswers, key)
	}
	for _, key := range j.expectingKeys() {
		d.mark(inAnswers, key)
	}
	switch {
	case j == nil || j.AnswerCode == "":
	case old == nil:
		d.registerJobCode(j.ID, j.AnswerCode)
	case j.State.Ended() && !old.State.Ended():
		for _, f := range d.answersTo(j) {
			d.announceAnswer(f)
		}
	}
}

// answeredBy reports whether f, which carries j's code, is an answer. It may instead be j itself,
// sent to one of the cluster's own numbers. The two ends of such a call record slightly different times.
func (j *jobRecord) answeredBy(f *receivedRecord) bool {
	if !j.State.Ended() || j.Last == nil || f.SentAs == j.ID {
		return false
	}
	if j.ReceivedAs != "" {
		return true
	}
	margin := fax.Millis(1000)
	if called := strings.TrimLeft(fax.Digits(f.Called), "+0"); called != "" && strings.HasSuffix(j.Called(), called) {
		margin = 60_000
	}
	return f.At > j.Last.Ended+margin
}

func (d *delta) answersTo(j *jobRecord) (answers []*receivedRecord) {
	for _, id := range d.sharingCode(refJob+j.ID, refReceived) {
		if f := load[receivedRecord](d, inReceived, id); f != nil && j.answeredBy(f) {
			answers = append(answers, f)
		}
	}
	return answers
}

func (d *delta) jobsAnswered(f *receivedRecord) (jobs []*jobRecord) {
	for _, id := range d.sharingCode(refReceived+f.ID, refJob) {
		if j := load[jobRecord](d, inJobs, id); j != nil && j.answeredBy(f) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// activeOwner returns the account that owns j, or nil if it is disabled or removed.
func (d *delta) activeOwner(j *jobRecord) *accountRecord {
	if r := load[accountRecord](d, inAccounts, fax.Fold(j.Owner)); r != nil && r.Born == j.Born && !r.Account.Disabled() {
		return r
	}
	return nil
}

// announceAnswer notifies the senders whom the stored fax f answers and who may see it, each once.
func (d *delta) announceAnswer(f *receivedRecord) {
	if f.Junk || f.RouteBy != 0 || f.Imported != "" {
		return
	}
	for _, j := range d.jobsAnswered(f) {
		key, r := announcedOf+refReceived+f.ID+"\x00"+j.ID, d.activeOwner(j)
		if r == nil || d.has(inAnswers, key) ||
			d.rights(r)&(fax.MaySeeReceived|fax.MaySeeAll) == 0 && !slices.ContainsFunc(d.concerned(f.ID, nil), j.owner().is) {
			continue
		}
		d.mark(inAnswers, key)
		e := f.event(fax.EventAnswered, f.Node, f.At)
		e.Account, e.Text, e.AnswerTo = j.Owner, "", j.ID
		d.notifyWebhooks(e, f.DepBorn)
		d.notifyCallback(j.Callback, e)
		d.notify(j.owner(), e)
	}
}

func (j *jobRecord) link(f *receivedRecord) fax.Answer {
	return fax.Answer{Job: j.ID, To: j.Number, Title: j.Title, Submitted: j.Submitted, Fax: f.ID, From: sender(f.ReceivedFax), Received: f.At}
}

// maxResends is the number of earlier jobs whose answers count for a resend.
const maxResends = 16

// AnswersTo returns the answers to a job, except junk. They include the answers to the jobs that it
// resends to the same number, because the recipient has pages with either code.
func (l *Ledger) AnswersTo(id string) (answers []fax.Answer, err error) {
	err = inspect(l.view, func(d *delta) {
		job := load[jobRecord](d, inJobs, id)
		for j, n := job, 0; j != nil && n <= maxResends && j.Called() == job.Called() && j.owner().is(job.owner()); n++ {
			for _, f := range d.answersTo(j) {
				if !f.Junk && f.RouteBy == 0 && !slices.ContainsFunc(answers, func(a fax.Answer) bool { return a.Fax == f.ID }) {
					answers = append(answers, job.link(f))
				}
			}
			j = load[jobRecord](d, inJobs, j.ResendOf)
		}
	})
	return answers, err
}

// Answered returns the jobs that a received fax answers. If one active account owns them all,
// sender is its name.
func (l *Ledger) Answered(id string) (answers []fax.Answer, sender string, err error) {
	err = inspect(l.view, func(d *delta) {
		if len(d.sharingCode(refReceived+id, refJob)) == 0 { // the common case needs no record
			return
		}
		f := load[receivedRecord](d, inReceived, id)
		if f == nil {
			return
		}
		jobs := d.jobsAnswered(f)
		for _, j := range jobs {
			answers = append(answers, j.link(f))
		}
		if len(jobs) > 0 && d.activeOwner(jobs[0]) != nil && !slices.ContainsFunc(jobs, func(j *jobRecord) bool { return !j.owner().is(jobs[0].owner()) }) {
			sender = jobs[0].Owner
		}
	})
	return answers, sender, err
}

// JobsExpectingAnswer is Jobs, newest first, for the sent jobs that have an answer code and are not
// put away. It includes those that have been answered.
func (l *Ledger) JobsExpectingAnswer(f JobFilter) (jobs []fax.Job, err error) {
	err = l.view(func(st state) error {
		owners, err := f.owners(st)
		if err != nil {
			return err
		}
		var w walk
		for _, o := range owners {
			w.down(st, inAnswers, expectingPrefix(o), f.After.at())
		}
		jobs, err = f.among(st, w.next)
		return err
	})
	return jobs, err
}
