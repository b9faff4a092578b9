package pdf

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"time"
)

// Prepare compiles PDFium into the cache at low priority, so that the first document need not wait for that.
// If it is cached already, Prepare only loads it once. Close cancels Prepare, and so does the first document:
// an unprivileged process cannot regain its priority, and on a busy machine would keep the document waiting.
func (ws *Workers) Prepare() {
	ws.preparing.Lock()
	defer ws.preparing.Unlock()
	if ws.config.Cache == "" || ws.unused.Err() != nil {
		return
	}
	p, err := ws.start(ws.unused, startIdle)
	if err == nil {
		p.kill()
	} else if ws.unused.Err() == nil {
		ws.config.Log.Warn("PDF renderer not prepared; the first PDF will take longer", "error", err)
	}
}

// startNow starts a worker for a waiting document.
func (ws *Workers) startNow(ctx context.Context) (*process, error) {
	const loadTime = 3 * time.Second // a slower start suggests that the cache is from another release
	ws.use()
	switch {
	case ws.config.OnCompile == nil:
	case ws.hasCache():
		defer time.AfterFunc(loadTime, ws.config.OnCompile).Stop()
	default:
		ws.config.OnCompile()
	}
	return ws.start(ctx, (*exec.Cmd).Start)
}

// hasCache reports whether the cache holds any compiled code.
func (ws *Workers) hasCache() bool {
	files, _ := fs.Glob(os.DirFS(ws.config.Cache), "*/*") // the pattern is valid
	return len(files) > 0
}
