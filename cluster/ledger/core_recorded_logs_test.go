package ledger

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// recordedLog has the encoded commands of a story that the tests of node/desk have played with -record.
type recordedLog struct {
	Name     string
	Commands [][]byte
	Effects  []uint32 // for each command, the result of effectOf in the release that recorded it
}

// Nodes of two releases apply the same log, so each command must store the same records in both. Lists
// share code with the commands on tasks, which makes it easy to change their effects unawares.
//
// -freeze adds the effects to a new recording. Those of a release never change; a new rule needs a new revision.
func TestRecordedLogs(t *testing.T) {
	paths, _ := filepath.Glob("testdata/logs/*.gob.gz")
	if len(paths) == 0 {
		t.Fatal("testdata/logs has no recordings")
	}
	for _, path := range paths {
		logs := readLogs(t, path)
		if *freeze && logs[0].Effects == nil {
			for i := range logs {
				t.Run(logs[i].Name, func(t *testing.T) { logs[i].Effects = replayLog(t, logs[i]) })
			}
			writeLogs(t, path, logs)
		}
		for i := 0; i < len(logs); i += ground.Size(32, 1) {
			t.Run(filepath.Base(path)+"/"+logs[i].Name, func(t *testing.T) { checkEffects(t, logs[i]) })
		}
	}
}

func checkEffects(t *testing.T, log recordedLog) {
	if len(log.Effects) != len(log.Commands) {
		t.Fatalf("the recording has %d commands, but %d effects; use -freeze", len(log.Commands), len(log.Effects))
	}
	for i, effect := range replayLog(t, log) {
		if effect != log.Effects[i] {
			c, _ := Decode(log.Commands[i])
			t.Fatalf("command %d has another result, or stores other records, than in its release: %T%+v", i+1, c, c)
		}
	}
}

// replayLog applies the commands to an empty ledger, and returns their effects.
func replayLog(t *testing.T, log recordedLog) (effects []uint32) {
	l := fresh(t)
	for i, data := range log.Commands {
		results, err := l.ApplyBatch([]Entry{{uint64(i + 1), data}})
		if err != nil {
			t.Fatal(err)
		}
		effects = append(effects, effectOf(t, l, results[0]))
	}
	return effects
}

// effectOf returns a checksum of a command's result and of all records after it. It omits the wording of an
// error, and inMeta, where a release may keep positions and digests of its own.
func effectOf(t *testing.T, l *Ledger, r Result) uint32 {
	sum := crc32.NewIEEE()
	if r.Err != nil {
		fmt.Fprintln(sum, fax.KindOf(r.Err))
	}
	var records uint32 // a sum, because the order of the buckets is not stored
	err := l.viewCommitted(func(st state) error {
		for _, b := range buckets {
			name, c := crc32.ChecksumIEEE([]byte(b)), st.cursor(b)
			for k, v := c.Seek(nil); k != nil && b != inMeta; k, v = c.Next() {
				records += crc32.Update(crc32.Update(name, crc32.IEEETable, k), crc32.IEEETable, v)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(sum, records)
	return sum.Sum32()
}

func readLogs(t *testing.T, path string) (logs []recordedLog) {
	z, err := gzip.NewReader(bytes.NewReader(readFile(t, path)))
	if err == nil {
		err = gob.NewDecoder(z).Decode(&logs)
	}
	if err != nil || len(logs) == 0 {
		t.Fatalf("%s has %d logs: %v", path, len(logs), err)
	}
	return logs
}

func writeLogs(t *testing.T, path string, logs []recordedLog) {
	var file bytes.Buffer
	z, _ := gzip.NewWriterLevel(&file, gzip.BestCompression) // it fails only for an invalid level
	err := errors.Join(gob.NewEncoder(z).Encode(logs), z.Close(), os.WriteFile(path, file.Bytes(), 0o644))
	if err != nil {
		t.Fatal(err)
	}
}
