package storage

import (
	"bytes"
	"context"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestWipeAmongOverlappingReaders(t *testing.T) {
	d := fresh(t)
	const secret = "diagnosis"
	write(t, d, records{"a": strings.Repeat(secret, 10_000)})
	write(t, d, records{"a": ""})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	var reader sync.WaitGroup
	d.file.RLock()
	reader.Go(func() { // yields only to a waiting writer
		for ctx.Err() == nil && d.file.TryRLock() {
			d.file.RUnlock()
			runtime.Gosched()
		}
		d.file.RUnlock()
	})
	err := d.Wipe(ctx)
	cancel()
	if reader.Wait(); err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(readFile(t, d.path), []byte(secret)) {
		t.Error("the deleted value is still in the file")
	}
}
