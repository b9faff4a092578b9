package backup

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestGenerations(t *testing.T) {
	var times []time.Time // twice a day, with a gap in February
	for at := time.Date(2026, 11, 1, 2, 0, 0, 0, time.UTC); at.Before(time.Date(2027, 3, 9, 12, 0, 0, 0, time.UTC)); at = at.Add(12 * time.Hour) {
		if at.Month() != time.February {
			times = append(times, at)
		}
	}
	for g, want := range map[Generations]string{
		{Last: 3}:                        "03-08T02 03-08T14 03-09T02",
		{Last: 1, Daily: 3}:              "03-07T14 03-08T14 03-09T02",
		{Last: 1, Weekly: 4}:             "01-24T14 01-31T14 03-07T14 03-09T02",
		{Last: 2, Daily: 1, Monthly: 12}: "11-30T14 12-31T14 01-31T14 03-08T14 03-09T02",
	} {
		var got []string
		for i, keep := range g.kept(times, time.UTC) {
			if keep {
				got = append(got, times[i].Format("01-02T15"))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%+v keeps %s, want %s", g, got, want)
		}
	}
}

func TestFutureBackupsDisplaceNoOthers(t *testing.T) {
	dir, own := t.TempDir(), t.TempDir()
	for _, step := range []struct{ made, want string }{
		{"2026-03-01 2026-03-02 2031-01-01 2031-01-02 2026-03-03", "2026-03-01 2026-03-02 2026-03-03 2031-01-02"},
		{"2026-03-04", "2026-03-02 2026-03-03 2026-03-04 2031-01-02"},
		{"2026-03-05", "2026-03-03 2026-03-04 2026-03-05"},
		{"2001-01-01", "2001-01-01 2026-03-04 2026-03-05"}, // now the clock is wrong, not the backups
	} {
		state, err := readSeriesState(own) // as after a restart
		if err != nil {
			t.Fatal(err)
		}
		x := &Series{dir: dir, own: own, state: state}
		var latest time.Time
		for day := range strings.FieldsSeq(step.made) {
			latest, _ = time.Parse(time.DateOnly, day)
			for _, suffix := range []string{suffixBackup, suffixIndex, suffixWarning} {
				if err := os.WriteFile(x.stem(latest)+suffix, nil, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := x.Rotate(3, x.stem(latest)+suffixBackup); err != nil {
			t.Fatal(err)
		}
		times, _ := x.Times()
		var got []string
		for _, at := range times {
			got = append(got, at.Format(time.DateOnly))
		}
		if files, _ := os.ReadDir(dir); strings.Join(got, " ") != step.want || len(files) != 3*len(got) {
			t.Errorf("after %s: %s in %d files, want %s", step.made, got, len(files), step.want)
		}
	}
}
