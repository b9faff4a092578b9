package wal

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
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
		appendAndClose(t, open(t, path, "1", "a", "x"))
	}
}
