//go:build unix

package hylafax

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/archive"
)

const (
	restartSeconds = 2               // until faxq runs a killed SendFaxCmd again
	minSleep       = 2 * time.Second // a job keeps its modem during a shorter wait
	heldSleep      = 5 * time.Minute // between checks of a fax that is on hold
)

// handOver passes a job to the service, and waits until the job has a result or a time for the
// next attempt. faxq takes both from the job file, whatever the exit status.
func handOver(ctx context.Context, path string, parameters []string) error {
	faxq, name := os.Getppid(), filepath.Base(path)
	if err := enterUnprivileged("."); err != nil {
		return err
	}
	j, err := editJob(name, func(j *job) {
		j.finish(returnedRetry, "waiting for the service faxmesh-hylafax")
		j.set("retrytime", restartSeconds)
		j.set("tsi", stationID(parameters)) // faxsend also ignores the job's own, by default
	})
	for start := j.number("tts"); err == nil && j.awaited() && j.number("tts") == start && os.Getppid() == faxq; j, err = editJob(name, nil) {
		marker, err := os.OpenFile(jobsDir.Path(name), os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		marker.Close()
		if expired := j.text("commid") == "" && time.Now().Unix() > j.number("killtime"); expired || !pause(ctx, pollInterval) {
			break
		}
	}
	return err
}

// transfer links a job to its fax. It is stored before the fax is submitted.
type transfer struct {
	Identity  string   // of the job
	Fax       string   // ID
	Plan      plan     // as last passed to the cluster
	Asked     []string // see fax.Order
	Accepted  bool     // the fax has existed, and must never be submitted again
	Holding   bool     // the bridge may have put the fax on hold; stored before the request
	Suspended bool     // the cluster has confirmed that hold, and no release has been requested
	Refusal   string   // of a changed number, for which the bridge cancels the fax

	name string // of the job file
}

func (t *transfer) save() error { return jobsDir.Write(t.name, t) }

// edit changes the job file if faxq waits for a result or has finished with the job.
func (t *transfer) edit(change func(*job)) error {
	_, err := editJob(t.name, func(j *job) {
		if j.identity() == t.Identity && (j.awaited() || j.ended()) {
			change(j)
		}
	})
	return err
}

// step brings a job and its fax up to date with each other, and removes the transfer once both have ended.
func (s *session) step(ctx context.Context, name string) (err error) {
	t := &transfer{name: name}
	if info, err := os.Stat(jobsDir.Path(name)); err != nil {
		return nil // an earlier step has just removed it
	} else if info.Size() > 0 {
		if err := jobsDir.Read(name, t); err != nil {
			return err
		}
	}
	j, err := editJob(name, nil)
	if err != nil {
		return err
	}
	p, isNew := j.plan(s.Prefix, s.client.Session().Rights), t.Fax == ""
	if isNew && !j.awaited() {
		return jobsDir.Remove(name)
	} else if isNew {
		t.Identity, t.Fax, t.Plan = j.identity(), j.faxID(), p
	}
	ended, suspended := j.ended() || j.identity() != t.Identity, j.number("state") == stateSuspended
	altered := p != t.Plan || suspended != t.Holding || suspended != t.Suspended
	if !ended && !j.awaited() && !altered {
		return nil
	}
	defer func() {
		if err != nil && !ended && ctx.Err() == nil {
			err = errors.Join(err, t.edit(func(j *job) { j.set("status", err) }))
		}
	}()
	request, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	f, err := s.client.Job(request, t.Fax)
	switch missing := fax.KindOf(err) == fax.NotFound; {
	case missing && !t.Accepted && !ended && j.awaited():
		t.Plan = p
		return s.submit(ctx, t, j, !isNew)
	case missing && time.Now().After(t.Plan.Effort.Before.Time()): // until then, it may turn up at another node
		return t.abandon("the result is unknown, because the cluster has no fax " + t.Fax)
	case err != nil:
		return err
	case !t.Accepted:
		t.Accepted = true
		return t.save()
	case f.State.Ended():
		if f.State == fax.Cancelled && t.Refusal != "" {
			f.Reason = t.Refusal + "; " + f.Reason
		} else if p.Number != t.Plan.Number {
			f.Notes = append(f.Notes, "sent to "+f.Number+" before the number was changed")
		}
		if err := t.edit(func(j *job) { j.report(f) }); err != nil || !ended {
			return err
		}
		return jobsDir.Remove(name)
	case ended:
		_, err := s.client.Direct(request, f.ID, fax.Cancelled)
		return err
	case !f.State.Running() && altered:
		return s.alter(request, t, f, p, suspended)
	}
	return t.progress(f)
}

// abandon fails a job that has no fax.
func (t *transfer) abandon(reason string) error {
	if err := t.edit(func(j *job) { j.finish(returnedFailed, reason) }); err != nil {
		return err
	}
	return jobsDir.Remove(t.name)
}

// progress reports a pending fax. While the fax waits for a redial, the job sleeps, which frees its
// modem and lets faxalter change it.
func (t *transfer) progress(f fax.Job) error {
	wake, before := f.NotBefore.Time(), t.Plan
	if f.State == fax.Held {
		wake = time.Now().Add(heldSleep)
	}
	err := t.edit(func(j *job) {
		if j.ended() {
			return
		}
		if j.report(f); !f.State.Running() && time.Until(wake) > minSleep {
			j.set("tts", wake.Unix())
			t.Plan.At = fax.At(wake.Truncate(time.Second))
		}
	})
	if err != nil || t.Plan == before {
		return err
	}
	return t.save()
}

// alter applies one change of a job to its waiting fax.
func (s *session) alter(ctx context.Context, t *transfer, f fax.Job, p plan, suspended bool) (err error) {
	switch {
	case p != t.Plan:
		change := fax.JobChange{Effort: &p.Effort}
		if p.At != t.Plan.At {
			change.NotBefore = new(max(p.At, fax.At(time.Now())))
		}
		if p.Number != t.Plan.Number {
			change.Number = p.Number
		}
		if err = p.check(); err == nil {
			_, err = s.client.ChangeJob(ctx, f.ID, change)
		}
		if refused(err) && change.Number != "" {
			t.Refusal = err.Error()
			_, cancelErr := s.client.Direct(ctx, f.ID, fax.Cancelled) // the old number is no longer meant
			return errors.Join(err, cancelErr, t.save())
		}
		t.Plan = p
	case suspended && f.State == fax.Held && !t.Holding: // not the bridge's hold, so not its to release
		return nil
	default:
		t.Holding, t.Suspended = true, false // after a crash, the fax may or may not be on hold
		if err := t.save(); err != nil {
			return err
		}
		if suspended {
			_, err = s.client.Direct(ctx, f.ID, fax.Held)
		} else if f.Stranger == nil { // resuming would accept the unexpected station
			_, err = s.client.Direct(ctx, f.ID, fax.Queued)
		}
		t.Holding, t.Suspended = suspended, suspended
	}
	if err != nil {
		return err
	}
	return t.save()
}

// submit sends the job's original documents, or HylaFAX's rendering if the cluster has no converter
// for their PostScript or PCL. HylaFAX would render a PDF form that the cluster refuses as "Please wait".
// again is set if an earlier submission may have arrived.
func (s *session) submit(ctx context.Context, t *transfer, j job, again bool) error {
	s.uploads <- struct{}{}
	defer func() { <-s.uploads }()
	if now, err := editJob(t.name, nil); err != nil || !now.awaited() { // removed during the wait
		return err
	}
	o, err := j.order(t.Plan)
	o.ID, o.Again, o.Asked = t.Fax, again, t.Asked
	if err = cmp.Or(err, s.setSender(ctx, &o, j.text("owner")), t.save()); err == nil {
		if err = s.upload(ctx, t, o, j.originals()); fax.KindOf(err) == fax.Unsupported && s.onlyPrintFilesFail(ctx, j) {
			err = s.upload(ctx, t, o, j.paths("fax"))
		}
	}
	if refused(err) || errors.Is(err, fs.ErrNotExist) {
		if _, lookup := s.client.Job(ctx, t.Fax); fax.KindOf(lookup) == fax.NotFound { // no earlier submission has arrived
			return t.abandon(err.Error())
		}
	}
	if unanswered, ok := errors.AsType[*clientlib.Unanswered](err); ok {
		t.Asked = unanswered.Order.Asked
	}
	t.Accepted = err == nil
	return errors.Join(err, t.save())
}

// onlyPrintFilesFail reports whether j has PostScript or PCL files, such as sendfax's cover page, and
// the cluster accepts its other documents.
func (s *session) onlyPrintFilesFail(ctx context.Context, j job) bool {
	for _, path := range j.paths("!pdf") {
		f, err := os.OpenInRoot(".", path)
		if err == nil {
			_, err = s.client.PreviewMarks(ctx, fax.Order{Number: j.text("number"), Whole: true}, []clientlib.Document{{Content: f, Size: -1}}, io.Discard)
			f.Close()
		}
		if err != nil {
			return false
		}
	}
	return j.paths("!postscript", "!pcl") != nil
}

// setSender gives o to the account and department to which a HylaFAX user is mapped.
func (s *session) setSender(ctx context.Context, o *fax.Order, user string) error {
	var mapping archive.Options
	me, err := s.client.OwnAccount(ctx)
	if err := cmp.Or(err, mapping.MapAll(s.Owners)); err != nil {
		return err
	}
	if o.For, o.Department = mapping.Sender(user); !me.Rights.Has(fax.MaySendForOthers) {
		o.For = ""
	}
	return nil
}

func (s *session) upload(ctx context.Context, t *transfer, o fax.Order, paths []string) error {
	var documents []clientlib.Document
	for _, path := range paths {
		f, err := os.OpenInRoot(".", path)
		if err != nil {
			return err
		}
		defer f.Close()
		documents = append(documents, clientlib.Document{Content: f, Size: -1})
	}
	_, err := s.client.SubmitAll(ctx, o, documents, clientlib.Progress{Asking: func(node string) error {
		t.Asked = []string{node} // only a first submission is sent without quorum
		return t.save()
	}})
	return err
}

// refused reports whether repeating a request would end in the same error.
func refused(err error) bool {
	return fax.NeedsConsent(err) || slices.Contains([]fax.Kind{fax.Invalid, fax.NotAllowed, fax.Exists, fax.TooLarge, fax.Unsupported, fax.Conflict, fax.Locked}, fax.KindOf(err))
}
