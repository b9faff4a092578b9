package cli

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

// A table that is too wide first abbreviates times, then truncates other cells. IDs and
// times are never truncated.
func TestFitColumns(t *testing.T) {
	now := time.Date(2026, 12, 18, 16, 0, 0, 0, time.Local)
	table := func() [][]string {
		return [][]string{
			{"06fnm2jv1p3c", "2026-12-18 15:04:05", "a letter to the court of appeal"},
			{"06fnm2jv1p3b", "2026-12-17 08:00:00", "-"},
			{"06fnm2jv1p3a", "2025-12-18 15:04:05", "x"},
		}
	}
	for _, c := range []struct {
		width int
		times []string
		title string
	}{
		{66, []string{"2026-12-18 15:04:05", "2026-12-17 08:00:00", "2025-12-18 15:04:05"}, "a letter to the court of appeal"},
		{58, []string{"15:04", "12-17 08:00", "2025-12-18"}, "a letter to the court of appeal"},
		{40, []string{"15:04", "12-17 08:00", "2025-12-18"}, "a letter to …"},
		{35, []string{"15:04", "12-17 08:00", "2025-12-18"}, "a lette…"},
	} {
		rows := table()
		fitColumns(strings.Fields("FAX SUBMITTED TITLE"), rows, c.width, now)
		times := []string{rows[0][1], rows[1][1], rows[2][1]}
		if !reflect.DeepEqual(times, c.times) || rows[0][2] != c.title || rows[0][0] != table()[0][0] {
			t.Errorf("%d columns: %q", c.width, rows)
		}
	}
}

// The start time of a delayed fax is never truncated; optional columns are dropped instead.
func TestFitKeepsStartTime(t *testing.T) {
	now := time.Date(2026, 12, 18, 16, 0, 0, 0, time.Local)
	const id = "06fnm2jv1p3c06fnm2jv1p3c06"
	for _, c := range []struct {
		width int
		head  string
		row   string // first row, cells separated by |
	}{
		{120, "FAX STATE PAGES NUMBER SUBMITTED TITLE", id + "|queued until 2026-12-18 18:00:00|0/2|0301|2026-12-18 15:04:05|the letter"},
		{85, "FAX STATE PAGES NUMBER SUBMITTED TITLE", id + "|until 18:00|0/2|0301|15:04|the letter"},
		{70, "FAX STATE PAGES NUMBER TITLE", id + "|until 18:00|0/2|0301|the let…"},
		{60, "FAX STATE PAGES NUMBER", id + "|until 18:00|0/2|0301"},
	} {
		rows := [][]string{
			{id, "queued until 2026-12-18 18:00:00", "0/2", "0301", "2026-12-18 15:04:05", "the letter"},
			{id, "queued until 2026-12-19 08:00:00", "0/2", "0302", "2026-12-18 15:04:05", "x"},
		}
		head := fitColumns(strings.Fields("FAX STATE PAGES NUMBER SUBMITTED TITLE"), rows, c.width, now)
		if _, total := widths(head, rows); strings.Join(head, " ") != c.head || strings.Join(rows[0], "|") != c.row || total > c.width {
			t.Errorf("%d columns: %q %q, of %d", c.width, head, rows, total)
		}
	}
}

// Chinese characters are two cells wide, combining accents zero.
func TestCells(t *testing.T) {
	for _, c := range []struct {
		text  string
		cells int
		cut   string // truncated to eight cells
	}{{"Schmidt", 7, "Schmidt"}, {"Schmidt & Co", 12, "Schmidt…"}, {"北京协和", 8, "北京协和"}, {"北京协和医院", 12, "北京协…"}, {"Zoe\u0308 Berg", 8, "Zoe\u0308 Berg"}, {"مستشفى", 6, "مستشفى"}} {
		if n, cut := Cells(c.text), Truncate(c.text, 8); n != c.cells || cut != c.cut {
			t.Errorf("%s takes %d cells, want %d; cut to eight it is %q, want %q", c.text, n, c.cells, cut, c.cut)
		}
	}
}

// Completion follows the usage line.
func TestArgumentOf(t *testing.T) {
	for _, c := range []struct {
		use  string
		n    int
		want string
	}{
		{"rm ACCOUNT...", 3, "ACCOUNT..."}, {"add NUMBER ACCOUNT...", 0, "NUMBER"}, {"add PREFIX NODE", 1, "NODE"}, {"add PREFIX NODE", 2, ""},
		{"message [--to ACCOUNT|--all] TEXT", 0, "TEXT"}, {"list", 0, ""}, {"verify FILE [NEWER-FILE]", 1, "[NEWER-FILE]"},
	} {
		if got := argumentOf(c.use, c.n); got != c.want {
			t.Errorf("argument %d of %q is %q, want %q", c.n, c.use, got, c.want)
		}
	}
}
