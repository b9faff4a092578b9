package demo

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"sync"
	"time"
)

// Timeline prints the demo's progress: one line per step, with the node involved.
type Timeline struct {
	began time.Time
	json  bool

	mu     sync.Mutex
	out    io.Writer
	failed []string
}

// NewTimeline returns a Timeline that prints text or JSON lines to out.
func NewTimeline(out io.Writer, asJSON bool) *Timeline {
	return &Timeline{began: time.Now(), out: out, json: asJSON}
}

// fields holds the additional JSON fields of a step.
type fields map[string]any

func (t *Timeline) print(node, event, text string, more fields) {
	t.mu.Lock()
	defer t.mu.Unlock()
	elapsed := time.Since(t.began)
	if !t.json {
		fmt.Fprintf(t.out, "%7.3f s  %-6s %s\n", elapsed.Seconds(), node, text)
		return
	}
	line := map[string]any{"t_ms": elapsed.Milliseconds(), "node": node, "event": event, "text": text}
	maps.Copy(line, more)
	t.writeLocked(line)
}

// Check returns ok. If ok is false, it records and prints a failure, formatting message with
// args.
func (t *Timeline) Check(ok bool, message string, args ...any) bool {
	if ok {
		return true
	}
	message = fmt.Sprintf(message, args...)
	t.mu.Lock()
	t.failed = append(t.failed, message)
	t.mu.Unlock()
	t.print("demo", "failed", "FAILED: "+message, nil)
	return false
}

// Done prints the summary and returns the failed checks.
func (t *Timeline) Done() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.json:
		line := map[string]any{"t_ms": time.Since(t.began).Milliseconds(), "event": "done", "ok": len(t.failed) == 0}
		if len(t.failed) > 0 {
			line["failed"] = t.failed
		}
		t.writeLocked(line)
	case len(t.failed) == 0:
		fmt.Fprintf(t.out, "\nAll checks passed.\n")
	default:
		fmt.Fprintf(t.out, "\nThese checks failed:\n")
		for _, claim := range t.failed {
			fmt.Fprintf(t.out, "  - %s\n", claim)
		}
	}
	return t.failed
}

func (t *Timeline) writeLocked(line map[string]any) {
	b, err := json.Marshal(line)
	if err != nil { // only if a field cannot be encoded
		panic(err)
	}
	t.out.Write(append(b, '\n'))
}
