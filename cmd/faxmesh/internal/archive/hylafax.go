package archive

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unique"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// TIFF tags that HylaFAX writes; see recvq(5).
const (
	tagDescription = 270 // the station ID and each CallIDPattern's value, on separate lines
	tagSoftware    = 305
	tagDateTime    = 306 // local time
	tagBadFaxLines = 326
	tagSubaddress  = 34909
)

// bridgedJob matches the commid of a job that the bridge has sent, which is its fax ID. HylaFAX's own
// have at most nine digits.
var bridgedJob = regexp.MustCompile(`^[0-9a-f]{26}$`)

const maxJobFile = 1 << 20 // bytes

// queues lists the directories of a spool that hold finished faxes, and the names of their entries.
var queues = []struct {
	dir   string
	names *regexp.Regexp
}{{"recvq", regexp.MustCompile(`(?i)^[^.].*\.tiff?$`)}, {"doneq", regexp.MustCompile(`^q\d+$`)}, {"archive", regexp.MustCompile(`^\d+$`)}}

// spool is HylaFAX's spool directory, or a copy of it.
type spool struct {
	dir  string
	zone *time.Location
	log  map[string]unique.Handle[reception] // by file name
}

// reception holds the facts about a received fax that only xferfaxlog(5) has.
type reception struct{ modem, fault string }

func openSpool(dir string, zone *time.Location) (*Source, error) {
	s := &spool{dir, zone, map[string]unique.Handle[reception]{}}
	source := &Source{Each: func(use func(Entry) bool) error {
		return s.walk(func(queue, name string) bool { return use(s.entry(queue, name)) })
	}}
	upstream, _ := fs.Glob(os.DirFS(dir), "etc/xferfaxlog*") // the patterns are valid
	debian, _ := fs.Glob(os.DirFS(dir), "log/xferfaxlog*")
	for _, name := range append(upstream, debian...) {
		if err := s.readLog(filepath.Join(dir, name)); err != nil {
			source.Warnings = append(source.Warnings, fmt.Sprintf("cannot read %s: %v", name, err))
		}
	}
	unlogged := 0
	err := s.walk(func(queue, name string) bool {
		if _, logged := s.log[name]; queue == "recvq" && !logged && !s.entry(queue, name).Bridged {
			unlogged++
		}
		source.Total++
		return true
	})
	if unlogged > 0 {
		source.Warnings = append(source.Warnings, fmt.Sprintf("received faxes that are not in xferfaxlog: %d; their modem is unknown, and whether their call broke off", unlogged))
	}
	if err == nil && source.Total == 0 {
		err = fmt.Errorf("%s has no faxes in recvq, doneq or archive; name HylaFAX's spool directory, or a manifest file", dir)
	}
	return source, err
}

// walk calls use for each finished fax until that returns false.
func (s *spool) walk(use func(queue, name string) bool) error {
	for _, q := range queues {
		dir, err := os.Open(filepath.Join(s.dir, q.dir))
		if err == nil {
			defer dir.Close()
		}
		for err == nil {
			var names []string
			names, err = dir.Readdirnames(256)
			for _, name := range names {
				if q.names.MatchString(name) && !use(q.dir, name) {
					return nil
				}
			}
		}
		if err != io.EOF && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (s *spool) readLog(name string) error {
	f, err := openFile(name)
	if err != nil {
		return err
	}
	defer f.Close()
	r := io.Reader(f)
	if strings.HasSuffix(name, ".gz") {
		if r, err = gzip.NewReader(f); err != nil {
			return err
		}
	}
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		if field := strings.Split(lines.Text(), "\t"); len(field) >= 14 && field[1] == "RECV" {
			s.log[strings.Clone(path.Base(field[4]))] = unique.Make(reception{field[3], strings.Trim(field[13], `"`)})
		}
	}
	return lines.Err()
}

func (s *spool) entry(queue, name string) Entry {
	e := Entry{Place: path.Join(queue, name)}
	if queue == "archive" {
		e.Place += "/q" + name
	}
	f, err := openFile(filepath.Join(s.dir, e.Place))
	if e.Err = err; err != nil {
		return e
	}
	defer f.Close()
	if queue == "recvq" {
		e.Err = s.readReceived(&e, name, f)
		return e
	}
	text, err := io.ReadAll(io.LimitReader(f, maxJobFile))
	e.Err = cmp.Or(err, parseJob(&e, intake.Text(text)))
	for i, document := range e.Files {
		if queue == "archive" { // the documents were copied beside the job
			document = path.Join(queue, name, path.Base(document))
		}
		e.Files[i] = filepath.Join(s.dir, document)
	}
	return e
}

func (s *spool) readReceived(e *Entry, name string, f file) error {
	if locked(f.File) {
		return errors.New("HylaFAX is still receiving this fax; repeat the import later")
	}
	pages, err := tiff.OpenPartial(f.content, f.content.Size())
	if pages == nil {
		return err
	}
	_, logged := s.log[name] // the bridge writes the details of a call to the file, but not to the log
	e.Bridged = !logged && pages.Text(0, tagSoftware) == "faxmesh" && pages.Text(0, tagDescription) != ""
	at, err := time.ParseInLocation("2006:01:02 15:04:05", pages.Text(pages.Len()-1, tagDateTime), s.zone)
	if err != nil { // faxinfo has the same fallback
		info, err := f.Stat()
		if err != nil {
			return err
		}
		at = info.ModTime()
	}
	e.Import = fax.Import{Key: name, Origin: "HylaFAX " + name, Drawer: fax.Received, At: fax.At(at), Subaddress: strings.TrimSpace(pages.Text(0, tagSubaddress))}
	ids := strings.Split(intake.Text([]byte(pages.Text(0, tagDescription)))+"\n\n", "\n")
	e.Remote, e.From, e.Name = strings.TrimSpace(strings.TrimPrefix(ids[0], "<UNSPECIFIED>")), ids[1], ids[2]
	for _, id := range ids[3:] { // by convention the called number comes last
		if fax.CheckNumber(id) == nil {
			e.To = id
		}
	}
	if r, ok := s.log[name]; ok {
		e.Line, e.Fault = r.Value().modem, intake.Text([]byte(r.Value().fault))
	}
	e.Files = []string{f.Name()}
	return nil
}

// parseJob fills e from the file of a finished job; see sendq(5) and doneq(5). HylaFAX has deleted
// the transmitted images by then, so e.Files names the submitted documents, relative to the spool.
func parseJob(e *Entry, text string) error {
	job := map[string]string{}
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		switch job[key] = value; strings.TrimPrefix(key, "!") {
		case "tiff", "pdf", "postscript", "pcl":
			name := value[strings.LastIndex(value, ":")+1:]
			if !filepath.IsLocal(name) {
				return fmt.Errorf("the document %.80q is outside the spool", name)
			}
			e.Files = append(e.Files, name)
		}
	}
	ended, err := strconv.ParseUint(job["tts"], 10, 32)
	drawer := map[string]fax.Drawer{"7": fax.Sent, "8": fax.Failed}[job["state"]]
	if err != nil || drawer == "" {
		return errors.New("the file does not describe a finished job")
	}
	e.Import = fax.Import{Key: job["jobid"] + " " + job["tts"], Origin: "HylaFAX job " + job["jobid"], Drawer: drawer, At: fax.Millis(ended) * 1000,
		To: cmp.Or(job["external"], job["number"]), Subaddress: job["subaddr"], Remote: job["csi"], Accounts: split(job["owner"], ""),
		Name: strings.Trim(job["receiver"]+", "+job["company"], ", "), Title: strings.Trim(job["regarding"]+", "+job["jobtag"], ", "), Note: job["comments"]}
	e.Bridged = bridgedJob.MatchString(job["commid"])
	if drawer == fax.Failed {
		e.Fault = fmt.Sprintf("%.200s (%s of %s pages sent)", cmp.Or(job["status"], "failed or cancelled"), job["npages"], job["totpages"])
	} else if job["pagerange"] != "" {
		e.Fault = "only these pages were sent: " + job["pagerange"]
	}
	return nil
}
