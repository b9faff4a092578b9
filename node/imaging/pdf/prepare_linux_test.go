package pdf

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestPrepareYields checks that a compilation has the lowest priority, and holds up neither a document nor Close.
func TestPrepareYields(t *testing.T) {
	// The first worker reports its priority and never becomes ready. Later ones fail at once.
	const script = `mkdir "$0.first" || exit
		for i in $(seq 300); do [ "$(nice)" = 19 ] || sleep 0.1; done
		nice > "$0"; read never`
	for name, interrupt := range map[string]func(*Workers){
		"document": func(ws *Workers) { _, _ = ws.Open(t.Context(), strings.NewReader("%PDF"), 4, "") },
		"Close":    func(ws *Workers) { ws.Close() },
	} {
		pipe := filepath.Join(t.TempDir(), "priority")
		if err := syscall.Mkfifo(pipe, 0o600); err != nil {
			t.Fatal(err)
		}
		ws := NewWorkers(Config{Command: []string{"/bin/sh", "-c", script, pipe}, Cache: pipe + ".cache"})
		done := make(chan struct{})
		go func() {
			defer close(done)
			ws.Prepare()
		}()
		priority, err := os.ReadFile(pipe)
		if string(priority) != "19\n" {
			t.Errorf("%s: the priority is %q, %v", name, priority, err)
		}
		interrupt(ws)
		if ws.unused.Err() == nil {
			t.Fatalf("%s does not cancel the compilation", name)
		}
		<-done
	}
}

func TestOnCompile(t *testing.T) {
	called := false
	ws := NewWorkers(Config{
		Command:   []string{"/bin/sh", "-c", "exit"},
		Cache:     filepath.Join(t.TempDir(), "cache"),
		OnCompile: func() { called = true },
	})
	defer ws.Close()
	_, _ = ws.Open(t.Context(), strings.NewReader("%PDF"), 4, "")
	if !called {
		t.Error("an empty cache is not reported")
	}
}
