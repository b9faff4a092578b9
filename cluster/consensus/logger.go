package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// logger adapts a slog.Logger to hclog. Raft's info messages become debug messages.
// Warnings and errors about a peer, which Raft repeats three times a second, are logged
// once per repeatInterval for each peer and cause.
type logger struct {
	log     *slog.Logger
	name    string
	implied []any
	repeats *repeats
	closing *atomic.Bool // makes all messages debug messages: Raft reports the streams that Close ends as errors
}

func newLogger(log *slog.Logger) *logger {
	return &logger{log: log, repeats: &repeats{}, closing: new(atomic.Bool)}
}

const (
	repeatInterval = time.Minute
	maxRepeats     = 256 // distinct messages tracked at a time
)

// repeats suppresses repeated messages. It is safe for concurrent use.
type repeats struct {
	mu   sync.Mutex
	seen map[repeat]logged
}

type repeat struct {
	level hclog.Level
	text  string
	about string
}

type logged struct {
	at    time.Time
	again int // suppressed since then
}

// allow reports whether a message should be logged, and how many repeats were suppressed
// since it was last logged.
func (r *repeats) allow(op repeat, now time.Time) (again int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	was, known := r.seen[op]
	if known && now.Sub(was.at) < repeatInterval {
		was.again++
		r.seen[op] = was
		return 0, false
	}
	if r.seen == nil || len(r.seen) >= maxRepeats && !known {
		r.seen = map[repeat]logged{}
	}
	r.seen[op] = logged{at: now}
	return was.again, true
}

// peerAndError returns the peer and error in Raft's log arguments, with digits removed from
// the error because they vary. It returns "" if there is no peer.
func peerAndError(args []any) string {
	var peer, why string
	for i := 0; i+1 < len(args); i += 2 {
		switch args[i] {
		case "peer", "server-id":
			peer = fmt.Sprint(args[i+1])
		case "error":
			why = strings.Map(func(r rune) rune {
				if '0' <= r && r <= '9' {
					return -1
				}
				return r
			}, fmt.Sprint(args[i+1]))
		}
	}
	if peer == "" {
		return ""
	}
	return peer + " " + why
}

var _ hclog.Logger = (*logger)(nil)

var levels = map[hclog.Level]slog.Level{
	hclog.Trace: slog.LevelDebug - 4,
	hclog.Debug: slog.LevelDebug,
	hclog.Info:  slog.LevelDebug,
	hclog.Warn:  slog.LevelWarn,
	hclog.Error: slog.LevelError,
}

// routine reports whether a warning of Raft occurs at every healthy start or join.
func routine(msg string, args []any) bool {
	var last any
	if len(args) > 0 {
		last = args[len(args)-1]
	}
	switch msg {
	case "no known peers, aborting election", "not part of stable configuration, aborting election",
		"appendEntries rejected, sending older logs":
		return true
	case "failed to get previous log": // unless the log is damaged, the node merely lags
		err, _ := last.(error)
		return errors.Is(err, raft.ErrLogNotFound)
	case "heartbeat timeout reached, starting election":
		return last == raft.ServerID("") // no leader was lost
	}
	return false
}

func (l *logger) Log(level hclog.Level, msg string, args ...any) {
	to, ok := levels[level]
	if !ok || routine(msg, args) || l.closing.Load() {
		to = slog.LevelDebug
	}
	if whom := peerAndError(args); whom != "" && to >= slog.LevelWarn {
		again, ok := l.repeats.allow(repeat{level, msg, whom}, time.Now())
		if !ok {
			return
		}
		if again > 0 {
			args = append(args, "again", again)
		}
	}
	l.log.Log(context.Background(), to, "raft: "+msg, args...)
}

func (l *logger) enabled(level hclog.Level) bool {
	return l.log.Enabled(context.Background(), levels[level])
}

func (l *logger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *logger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *logger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *logger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *logger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *logger) IsTrace() bool { return l.enabled(hclog.Trace) }
func (l *logger) IsDebug() bool { return l.enabled(hclog.Debug) }
func (l *logger) IsInfo() bool  { return l.enabled(hclog.Info) }
func (l *logger) IsWarn() bool  { return l.enabled(hclog.Warn) }
func (l *logger) IsError() bool { return l.enabled(hclog.Error) }

func (l *logger) ImpliedArgs() []any { return l.implied }

func (l *logger) With(args ...any) hclog.Logger {
	implied := append(append([]any(nil), l.implied...), args...)
	return &logger{log: l.log.With(args...), name: l.name, implied: implied, repeats: l.repeats, closing: l.closing}
}

func (l *logger) Name() string { return l.name }

func (l *logger) Named(name string) hclog.Logger { return l.ResetNamed(name) }

func (l *logger) ResetNamed(name string) hclog.Logger {
	return &logger{log: l.log, name: name, implied: l.implied, repeats: l.repeats, closing: l.closing}
}

// SetLevel does nothing; the slog.Logger controls the level.
func (l *logger) SetLevel(hclog.Level) {}

func (l *logger) GetLevel() hclog.Level { return hclog.NoLevel }

func (l *logger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return slog.NewLogLogger(l.log.Handler(), slog.LevelDebug)
}

func (l *logger) StandardWriter(o *hclog.StandardLoggerOptions) io.Writer {
	return l.StandardLogger(o).Writer()
}
