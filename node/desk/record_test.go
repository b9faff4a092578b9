package desk

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"flag"
	"os"
	"sync"
)

var recordFile = flag.String("record", "", "write the commands of the team stories to this file, for TestRecordedLogs in cluster/ledger")

// recordedLog has the encoded commands of one story.
type recordedLog struct {
	Name     string
	Commands [][]byte
}

var recorded struct {
	sync.Mutex
	logs []recordedLog
}

// recordLog adds the commands of a finished story to those that -record writes.
func (w *testCluster) recordLog() {
	if *recordFile == "" {
		return
	}
	recorded.Lock()
	defer recorded.Unlock()
	recorded.logs = append(recorded.logs, recordedLog{w.t.Name(), w.log})
}

func writeRecordedLogs() error {
	if *recordFile == "" {
		return nil
	}
	var file bytes.Buffer
	z := gzip.NewWriter(&file)
	if err := errors.Join(gob.NewEncoder(z).Encode(recorded.logs), z.Close()); err != nil {
		return err
	}
	return os.WriteFile(*recordFile, file.Bytes(), 0o644)
}
