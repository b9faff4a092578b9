package wal

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

func open(t *testing.T, path, base string, want ...string) *Log {
	t.Helper()
	l, records, err := Open(path, []byte(base))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.EqualFunc(records, want, func(r []byte, w string) bool { return string(r) == w }) {
		t.Fatalf("records %.20q, want %.20q", records, want)
	}
	return l
}

func appendAndClose(t *testing.T, l *Log, records ...string) {
	t.Helper()
	for _, r := range records {
		if err := l.Append([]byte(r)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestRecordsBelongToTheirBase(t *testing.T) {
	path, long := filepath.Join(t.TempDir(), "wal"), string(bytes.Repeat([]byte{1}, growth))
	appendAndClose(t, open(t, path, "one"), "a", long)
	appendAndClose(t, open(t, path, "one", "a", long), "b")
	l := open(t, path, "one", "a", long, "b")
	if err := l.Reset([]byte("two")); err != nil {
		t.Fatal(err)
	}
	appendAndClose(t, l, "secret")
	appendAndClose(t, open(t, path, "two", "secret"))
	l = open(t, path, "three")
	if data, err := os.ReadFile(path); err != nil || len(data) > 0 {
		t.Errorf("%d bytes remain of another base: %v", len(data), err)
	}
	appendAndClose(t, l)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an empty log remains: %v", err)
	}
}

// After a mark, the log serves a database at either base.
func TestMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "wal")
	l := open(t, path, "one")
	if err := l.Append([]byte("a")); err != nil {
		t.Fatal(err)
	}
	l.Mark([]byte("two"))
	appendAndClose(t, l, "b", "c")
	appendAndClose(t, open(t, path, "one", "a", "b", "c"))
	appendAndClose(t, open(t, path, "two", "b", "c"), "d")
	appendAndClose(t, open(t, path, "two", "b", "c", "d"))
}

// The log ends before a damaged record, and the records after it never return.
func TestDamagedRecord(t *testing.T) {
	const entry = headSize + 1
	for at := 2 * entry; at < 3*entry; at++ {
		path := filepath.Join(t.TempDir(), "wal")
		appendAndClose(t, open(t, path, "1"), "a", "b", "c")
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		data[at] ^= 0x80
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		appendAndClose(t, open(t, path, "1", "a"), "x")
		if kept, err := os.ReadFile(path + durable.DamagedSuffix); !bytes.Equal(kept, data) {
			t.Errorf("damage at byte %d: the file is not kept: %v", at, err)
		}
		appendAndClose(t, open(t, path, "1", "a", "x"))
	}
}

func TestDamageIsNoTornEnd(t *testing.T) {
	const sector = 512
	record := strings.Repeat("text", sector)
	last := headSize + 1 + 3*(headSize+len(record))
	for name, c := range map[string]struct {
		edit    func(file []byte)
		records int
		damaged bool
		err     error
	}{
		"end of the last append unwritten":   {edit: func(f []byte) { clear(f[last+sector:]) }, records: 3},
		"start of the last append unwritten": {edit: func(f []byte) { clear(f[last : last+sector]) }, records: 3},
		"nothing written":                    {edit: func(f []byte) { clear(f) }},
		"zeros across two records":           {edit: func(f []byte) { clear(f[3*sector : 5*sector]) }, damaged: true},
		"zeros at the start":                 {edit: func(f []byte) { clear(f[:sector]) }, damaged: true},
		"another file":                       {edit: func(f []byte) { copy(f, strings.Repeat("?", len(f))) }, damaged: true},
		"later version":                      {edit: func(f []byte) { copy(f, laterFormat+"2") }, err: ErrVersion},
	} {
		path := filepath.Join(t.TempDir(), "wal")
		appendAndClose(t, open(t, path, "1"), record, record, record, record)
		file, _ := os.ReadFile(path)
		c.edit(file)
		if err := os.WriteFile(path, file, 0o600); err != nil {
			t.Fatal(err)
		}
		l, records, err := Open(path, []byte("1"))
		kept, _ := os.ReadFile(path + durable.DamagedSuffix)
		if !errors.Is(err, c.err) || len(records) != c.records || bytes.Equal(kept, file) != c.damaged {
			t.Errorf("%s: %d records, %d bytes kept, %v", name, len(records), len(kept), err)
		}
		if err == nil {
			l.Close()
		} else if left, _ := os.ReadFile(path); !bytes.Equal(left, file) {
			t.Errorf("%s: the file was changed", name)
		}
	}
}
