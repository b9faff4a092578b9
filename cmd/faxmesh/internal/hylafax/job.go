//go:build unix

package hylafax

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Values in a job file; see sendq(5).
const (
	stateSuspended = 1
	stateActive    = 6
	stateDone      = 7

	returnedRetry  = 0
	returnedFailed = 1
	returnedDone   = 2

	defaultDials = 12
	highPriority = 63
	bulkPriority = 190

	pauses = ",wW " // in a dial string
)

// job is a HylaFAX job file. Each line has the form "key:value\n".
type job struct{ lines []string }

func parseJob(text []byte) (j job) {
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSuffix(line, "\n") + "\n"
		if i := len(j.lines) - 1; i >= 0 && strings.HasPrefix(j.lines[i], "status:") && strings.HasSuffix(j.lines[i], "\\\n") {
			j.lines[i] += line
		} else {
			j.lines = append(j.lines, line)
		}
	}
	return j
}

// encode returns the file, padded to at least size bytes so that a single write replaces the old
// content. HylaFAX skips spaces before a value.
func (j *job) encode(size int) []byte {
	j.set("retrytime", j.text("retrytime"))
	padding := strings.Repeat(" ", max(0, size-len(strings.Join(j.lines, ""))))
	j.set("retrytime", padding+j.text("retrytime"))
	return []byte(strings.Join(j.lines, ""))
}

func (j *job) index(key string) int {
	return slices.IndexFunc(j.lines, func(line string) bool { return strings.HasPrefix(line, key+":") })
}

func (j *job) text(key string) string {
	if i := j.index(key); i >= 0 {
		return strings.TrimSpace(j.lines[i][len(key)+1:])
	}
	return ""
}

func (j *job) number(key string) int64 {
	n, _ := strconv.ParseInt(j.text(key), 10, 64) // HylaFAX also reads anything else as 0
	return n
}

func (j *job) set(key string, value any) {
	line := key + ":" + plain(fmt.Sprint(value)) + "\n"
	if i := j.index(key); i >= 0 {
		j.lines[i] = line
	} else {
		j.lines = slices.Insert(j.lines, 0, line)
	}
}

// plain makes text safe for a line of a job file, and for HylaFAX's scripts, which pass such text
// to the shell's eval.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || strings.ContainsRune("\\\"'`$", r) {
			return ' '
		}
		return r
	}, text)
}

// paths returns the files of the items of the given kinds, in page order.
func (j *job) paths(kinds ...string) (paths []string) {
	for _, line := range j.lines {
		if item := strings.SplitN(line, ":", 4); len(item) == 4 && slices.Contains(kinds, item[0]) {
			paths = append(paths, strings.TrimSpace(item[3]))
		}
	}
	return paths
}

func (j *job) originals() []string { return j.paths("!pdf", "!postscript", "!tiff", "!pcl") }

// identity distinguishes jobs that have the same job number. It is the name of the last document
// without its suffixes, which change when the job ends.
func (j *job) identity() (name string) {
	for _, path := range j.originals() {
		name, _, _ = strings.Cut(path, ".")
	}
	return name
}

// faxID derives the ID of the job's fax, so that a spool restored from a backup sends nothing again.
func (j *job) faxID() string {
	return fmt.Sprintf("%.13x", sha256.Sum256(fmt.Appendln(nil, j.text("jobid"), j.text("killtime"), j.text("number"), j.originals())))
}

func (j *job) ended() bool { return j.lines == nil || j.number("state") >= stateDone }

// awaited reports whether faxq waits for the service's result.
func (j *job) awaited() bool {
	return j.number("state") == stateActive && j.number("returned") == returnedRetry
}

// plan holds the parameters of a job that faxalter can change.
type plan struct {
	Number    string
	At        fax.Millis
	Effort    fax.Effort
	Ambiguous bool // Number starts with the digits of the outside-line prefix, but lacks its pause
}

func (p plan) check() error {
	if p.Ambiguous {
		return fax.Errorf(fax.Invalid, "%s may or may not start with the outside-line prefix; write the prefix with its pause, or start with + and the country code", fax.RedactNumber(p.Number))
	}
	return nil
}

func (j *job) plan(prefix string, rights fax.Rights) plan {
	p := plan{Number: j.text("number"), At: fax.Millis(j.number("tts") * 1000)}
	if rest, ok := strings.CutPrefix(p.Number, prefix); ok {
		p.Number = strings.TrimLeft(rest, pauses)
	} else if digits := strings.TrimRight(prefix, pauses); digits != "" {
		p.Ambiguous = strings.HasPrefix(p.Number, digits)
	}
	p.Effort.Before = fax.Millis(j.number("killtime") * 1000)
	if dials := j.number("maxdials"); dials < defaultDials { // otherwise the cluster's limits apply
		p.Effort.Tries = int(dials)
	}
	if priority := j.number("priority"); priority >= bulkPriority {
		p.Effort.Priority = fax.Low
	} else if priority <= highPriority && rights.Has(fax.MaySendUrgent) {
		p.Effort.Priority = fax.Urgent
	}
	return p
}

// stationID returns the LocalIdentifier among the parameters of JobControlCmd, if T.30 allows it.
func stationID(parameters []string) (id string) {
	for _, p := range parameters {
		name, value, _ := strings.Cut(p, ":")
		if value = strings.Trim(value, "\" \t"); strings.EqualFold(name, "LocalIdentifier") && fax.CheckSenderID(value) == nil {
			id = value
		}
	}
	return id
}

// order returns the submission for j, or an error if the fax would not be the one requested.
func (j *job) order(p plan) (fax.Order, error) {
	if j.index("poll") >= 0 || j.text("passwd")+j.text("pagerange") != "" {
		return fax.Order{}, fax.Errorf(fax.Invalid, "polling, fax passwords and page ranges are not supported")
	}
	if j.number("npages") > 0 {
		return fax.Order{}, fax.Errorf(fax.Invalid, "some pages were already sent; submit the others as a new job")
	}
	clip := func(text string, size int) string {
		text = plain(text)
		return strings.ToValidUTF8(text[:min(len(text), size)], "")
	}
	name := "HylaFAX job " + j.text("jobid")
	o := fax.Order{
		Number: p.Number, Effort: &p.Effort, Subaddress: j.text("subaddr"), SenderID: j.text("tsi"),
		Whole:    true, // nobody can be asked about missing content
		Title:    clip(cmp.Or(j.text("jobtag"), j.text("regarding"), name), fax.MaxTitle),
		Labels:   []string{clip(name, fax.MaxLabel), clip("owner "+j.text("owner"), fax.MaxLabel)},
		Defaults: &fax.Defaults{Except: []string{"send.cover", "send.at"}},
	}
	if j.number("usexvres") != 0 {
		o.Layout = &fax.Layout{Resolution: "best"}
	}
	return o, p.check()
}

// report copies the progress or result of f to j.
func (j *job) report(f fax.Job) {
	calls := cmp.Or(f.Calls, &fax.Calls{})
	j.set("commid", f.ID)
	j.set("npages", f.Confirmed)
	j.set("totpages", f.Fax.Pages)
	if f.Last != nil {
		j.set("csi", f.Last.Remote)
	}
	if !f.State.Ended() {
		j.set("totdials", min(int64(calls.Dialled), j.number("maxdials")-1)) // at the limit, faxq would fail the job
		j.set("status", cmp.Or(f.Waits, f.Reason, string(f.State)))
		return
	}
	j.set("totdials", calls.Dialled)
	j.set("tottries", calls.Answered)
	switch {
	case f.State == fax.Done:
		j.finish(returnedDone, strings.Join(append(slices.Clone(f.Notes), f.Reason), " "))
		if j.ended() { // faxrm or the kill time came too late
			j.set("state", stateDone)
		}
	case !j.ended():
		j.finish(returnedFailed, cmp.Or(f.Reason, string(f.State)))
	case !strings.Contains(j.text("status"), strings.TrimSpace(plain(f.Reason))): // it may warn that the fax has arrived
		j.set("status", j.text("status")+"; "+f.Reason)
	}
}

func (j *job) finish(returned int, status string) {
	j.set("returned", returned)
	j.set("status", status)
	j.set("statuscode", 0)
}
