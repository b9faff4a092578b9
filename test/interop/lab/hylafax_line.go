package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// HylaLostRows is how many final rows HylaFAX drops when it converts a page to the
// negotiated coding.
const HylaLostRows = 1

// HylaLine is a Station that runs HylaFAX on one line. faxgetty starts with the first
// Listen; until then the line only sends.
type HylaLine struct {
	fax    *HylaFAX
	device string // such as "ttyA1"
	dir    string
	sends  bool
	getty  *program
}

var _ Station = (*HylaLine)(nil)

// Line attaches HylaFAX to a terminal. Files to send are written to dir.
func (h *HylaFAX) Line(terminal, dir string) (*HylaLine, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	device, err := link(terminal, len(h.links)+1)
	if err != nil {
		return nil, err
	}
	h.links = append(h.links, "/dev/"+device)
	return &HylaLine{fax: h, device: device, dir: dir}, nil
}

var requestID = regexp.MustCompile(`request id is (\d+)`)

// Send implements Station.
func (l *HylaLine) Send(ctx context.Context, number string, d Document, m Mode) (Sent, error) {
	if err := l.configure(m); err != nil {
		return Sent{}, err
	}
	name := filepath.Join(l.dir, l.device+".tif")
	if err := writeTIFF(name, d, tiff.Group4); err != nil {
		return Sent{}, err
	}
	output, err := l.submit(ctx, number, name)
	if err != nil {
		return Sent{}, err
	}
	id := requestID.FindStringSubmatch(output)
	if id == nil {
		return Sent{}, fmt.Errorf("unexpected sendfax output %q", oneLine(output))
	}
	done := l.fax.spool.path("doneq", "q"+id[1])
	err = until(ctx, "HylaFAX's job "+id[1]+" was done", func() (bool, error) { return !gone(done), nil })
	if err != nil {
		run(context.WithoutCancel(ctx), "faxrm", "-h", l.fax.Address, id[1])
		return Sent{}, err
	}
	text, err := os.ReadFile(done)
	if err != nil {
		return Sent{}, err
	}
	sent, call := readJob(string(text))
	sent.Log = l.fax.spool.sessionLog(call)
	sent.Mode = negotiatedMode(sent.Log)
	return sent, nil
}

// submit queues a file for sending and returns sendfax's output. It first registers the line
// with faxq, if needed.
func (l *HylaLine) submit(ctx context.Context, number, file string) (string, error) {
	l.fax.submitting.Lock()
	defer l.fax.submitting.Unlock()
	if !l.sends {
		command := l.fax.spool.command(hylaBin+"/faxmodem", l.device)
		if _, err := run(ctx, command[0], command[1:]...); err != nil {
			return "", err
		}
		// faxmodem does not terminate its message, so a busy faxq would lose the next one.
		if err := os.WriteFile(l.fax.spool.path("FIFO"), []byte{0}, 0o600); err != nil {
			return "", err
		}
		l.sends = true
	}
	args := []string{"-n", "-N", "-t", "1", "-T", "1", "-m", "-s", "a4", "-h", l.device + "@" + l.fax.Address, "-d", number, file}
	output, err := run(ctx, "sendfax", args...)
	if err != nil && LostParameters(err.Error()) {
		return run(ctx, "sendfax", args...)
	}
	return output, err
}

// LostParameters reports whether a client's output shows that hfaxd forgot the parameters of a new
// job, and submitted nothing. hfaxd reloads the blank job if its file is dated later than time(2),
// which can lag behind file times at the turn of a second.
func LostParameters(output string) bool {
	return strings.Contains(output, "null or missing DIALSTRING")
}

// readJob parses the file of a finished job. call is the ID of its last call.
func readJob(text string) (s Sent, call string) {
	job := map[string]string{}
	for _, row := range strings.Split(text, "\n") {
		if key, value, ok := strings.Cut(row, ":"); ok {
			job[key] = value
		}
	}
	const done = "7" // as opposed to failed
	s = Sent{OK: job["state"] == done, Why: oneLine(job["status"])}
	s.Pages, _ = strconv.Atoi(job["npages"])
	return s, job["commid"]
}

// sessionLog returns HylaFAX's log of a call.
func (s spool) sessionLog(id string) string {
	if id == "" {
		return ""
	}
	text, err := os.ReadFile(s.path("log", "c"+id))
	if err != nil {
		return ""
	}
	return string(text)
}

// negotiatedMode returns the last mode named in a session log.
func negotiatedMode(log string) Mode {
	var m Mode
	for _, row := range strings.Split(log, "\n") {
		if !strings.Contains(row, "USE ") {
			continue
		}
		switch {
		case strings.Contains(row, "JBIG"):
			m.Coding = "JBIG"
		case strings.Contains(row, "2-D MMR"):
			m.Coding = "MMR"
		case strings.Contains(row, "2-D MR"):
			m.Coding = "MR"
		case strings.Contains(row, "1-D M"):
			m.Coding = "MH"
		case strings.Contains(row, "error correction"):
			m.ECM = !strings.Contains(row, "no error correction")
		case strings.Contains(row, "bit/s"):
			m.Rate = rateOf(row)
		}
	}
	if m.needsECM() {
		m.ECM = true
	}
	return m
}

// rateOf parses the rate from text such as "USE 14400 bit/s".
func rateOf(words string) line.Rate {
	for _, r := range []line.Rate{line.V17x14400, line.V17x12000, line.V29x9600, line.V29x7200, line.V27ter4800, line.V27ter2400} {
		if strings.Contains(words, fmt.Sprint(r.BitsPerSecond(), " bit/s")) {
			return r
		}
	}
	return line.V21
}

// status returns the path of faxgetty's status file.
func (l *HylaLine) status() string { return l.fax.spool.path("status", l.device) }

// configure writes the line's configuration, with m as the best mode it may negotiate.
func (l *HylaLine) configure(m Mode) error {
	return l.fax.spool.write("config."+l.device, configFor(l.device, m), 0o644)
}

// Listen implements Station.
func (l *HylaLine) Listen(ctx context.Context) (Reception, error) {
	if l.getty == nil {
		mode := Mode{ECM: true, Coding: "JBIG", Rate: line.V17x14400}
		if err := l.configure(mode); err != nil {
			return nil, err
		}
		// A stale status file would report the line as idle at once.
		if err := os.Remove(l.status()); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		var err error
		if l.getty, err = l.fax.spool.start("/usr/sbin/faxgetty", l.device); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, initTime)
	defer cancel()
	err := until(ctx, "faxgetty is idle on "+l.device, func() (bool, error) {
		select {
		case <-l.getty.ended:
			return false, fmt.Errorf("faxgetty has ended: %w %s", errors.Join(l.getty.err), oneLine(l.getty.output.String()))
		default:
		}
		text, err := os.ReadFile(l.status())
		return err == nil && bytes.Contains(text, []byte("Running and idle")), nil
	})
	if err != nil {
		return nil, err
	}
	size, err := l.fax.spool.transferred()
	return &hylaReception{line: l, from: size}, err
}

const transferLog = "log/xferfaxlog"

// transferred returns the size of the transfer log.
func (s spool) transferred() (int64, error) {
	info, err := os.Stat(s.path(transferLog))
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// hylaReception is a call that HylaFAX answers.
type hylaReception struct {
	line *HylaLine
	from int64 // offset of its records in the transfer log
}

// Wait implements Reception. HylaFAX writes a record for each document, then
// one for the call.
func (r *hylaReception) Wait(ctx context.Context) (Received, error) {
	var got Received
	err := until(ctx, "HylaFAX's call on "+r.line.device+" was over", func() (bool, error) {
		text, err := os.ReadFile(r.line.fax.spool.path(transferLog))
		if err != nil || int64(len(text)) < r.from {
			return false, nil
		}
		var over bool
		got, over = r.read(string(text[r.from:]))
		return over, nil
	})
	if err != nil {
		return Received{}, err
	}
	return got, nil
}

// read parses the transfer records written since Listen.
func (r *hylaReception) read(records string) (got Received, over bool) {
	got.OK = true
	unread := ""
	for _, record := range strings.Split(records, "\n") {
		field := strings.Split(record, "\t")
		if len(field) < 14 || field[3] != r.line.device {
			continue
		}
		got.Log = r.line.fax.spool.sessionLog(field[2])
		if reason := strings.Trim(field[13], `"`); reason != "" {
			got.OK, got.Why = false, oneLine(reason)
		}
		switch field[1] {
		case "RECV":
			name := r.line.fax.spool.path("recvq", filepath.Base(strings.Trim(field[4], `"`)))
			pages, err := readReceived(name, got.Log)
			got.Pages = append(got.Pages, pages...)
			if err != nil {
				got.OK, unread = false, oneLine(err.Error())
			}
		case "CALL":
			over = true
		}
	}
	if len(got.Pages) == 0 {
		got.OK = false
	}
	got.Why = strings.TrimSpace(got.Why + " " + unread)
	return got, over
}

// readReceived reads a file that HylaFAX received in the call with the given log. HylaFAX stores
// JBIG data without decoding it, so libtiff does that: faxmesh must not judge its own data.
func readReceived(name, log string) (Document, error) {
	if strings.Contains(log, "REMOTE wants JBIG") {
		if _, err := run(context.Background(), "tiffcp", "-c", "g4", name, name+".g4"); err != nil {
			return nil, err
		}
		name += ".g4"
	}
	return ReadTIFF(name)
}

// Cancel implements Reception. faxgetty keeps running.
func (r *hylaReception) Cancel() {}

// Close detaches HylaFAX from the line.
func (l *HylaLine) Close() error {
	if l.getty != nil {
		l.getty.stop()
		l.getty = nil
	}
	os.Remove(l.status())
	os.Remove("/var/lock/LCK.." + l.device) // a killed faxgetty leaves its lock
	return nil
}
