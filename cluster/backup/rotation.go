package backup

import (
	"bufio"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Times returns the times of the series' backups, oldest first.
func (x *Series) Times() (times []time.Time, err error) {
	entries, err := os.ReadDir(x.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		stem, ok := strings.CutSuffix(e.Name(), suffixBackup)
		if at, err := time.Parse(timeLayout, stem); ok && err == nil {
			times = append(times, at)
		}
	}
	return times, err
}

// Generations says which backups of a series are kept: the Last newest ones, and the newest one of
// each of the most recent days, weeks and months that have a backup.
type Generations struct {
	Last, Daily, Weekly, Monthly int
}

// kept reports for each backup whether it is kept. times is sorted, oldest first. Days, weeks and
// months are those of zone.
func (g Generations) kept(times []time.Time, zone *time.Location) []bool {
	keep := make([]bool, len(times))
	newestOf := func(count int, period func(time.Time) (int, int)) {
		var newer [2]int
		for i := len(times) - 1; i >= 0 && count > 0; i-- {
			if year, n := period(times[i].In(zone)); newer != [2]int{year, n} {
				keep[i], newer, count = true, [2]int{year, n}, count-1
			}
		}
	}
	newestOf(g.Last, func(t time.Time) (int, int) { return t.Year(), int(t.Unix()) })
	newestOf(g.Daily, func(t time.Time) (int, int) { return t.Year(), t.YearDay() })
	newestOf(g.Weekly, time.Time.ISOWeek)
	newestOf(g.Monthly, func(t time.Time) (int, int) { return t.Year(), int(t.Month()) })
	return keep
}

// Rotate is like RotateGenerations, but keeps only the newest backups.
func (x *Series) Rotate(keep int, latest string) error {
	return x.RotateGenerations(Generations{Last: keep}, latest)
}

// RotateGenerations deletes the backups that g does not keep, and then the documents that no
// remaining backup needs. latest is the path of the backup just made.
//
// Backups dated after latest were made before the clock was set back. They count as the oldest, so
// that they displace no others. The last of them may hold the most recent data, so it also stays
// until g.Last backups have followed it.
func (x *Series) RotateGenerations(g Generations, latest string) error {
	times, err := x.Times()
	if err != nil {
		return err
	}
	pathOf := func(at time.Time) string { return x.stem(at) + suffixBackup }
	var future []time.Time
	if i := slices.IndexFunc(times, func(at time.Time) bool { return pathOf(at) == latest }); i >= 0 {
		future = times[i+1:]
		times, g.Last = slices.Concat(future, times[:i+1]), max(g.Last, 1)
	}
	keeps := g.kept(times, time.Local)
	if last := len(future) - 1; last >= 0 {
		successors, err := x.countSuccessor(future[last])
		if err != nil {
			return err
		}
		keeps[last] = keeps[last] || successors < g.Last
	}
	kept := map[string]bool{}
	for i, keep := range keeps {
		if keep {
			kept[times[i].Format(timeLayout)] = true
		} else {
			err = errors.Join(err, os.Remove(pathOf(times[i])))
		}
	}
	// The backups must be gone for good before their documents are.
	if err := errors.Join(err, durable.SyncDir(x.dir)); err != nil {
		return err
	}
	err = sweep(x.dir, func(name string) bool {
		stem, suffix, _ := strings.Cut(name, ".")
		_, foreign := time.Parse(timeLayout, stem)
		companion := "."+suffix == suffixIndex || "."+suffix == suffixWarning || "."+suffix == suffixSummary
		return foreign == nil && (strings.HasSuffix(name, suffixPartial) || companion && !kept[stem])
	})
	return errors.Join(err, x.prune(kept))
}

// prune deletes the shared document files that none of the given backups needs. stems holds the
// backups' file names without a suffix. If a backup's index cannot be read, nothing is deleted.
func (x *Series) prune(stems map[string]bool) error {
	needed := map[string]bool{}
	for stem := range stems {
		f, err := os.Open(filepath.Join(x.dir, stem+suffixIndex))
		if err != nil {
			return err
		}
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			needed[lines.Text()] = true
		}
		if err := errors.Join(lines.Err(), f.Close()); err != nil {
			return err
		}
	}
	dir := filepath.Join(x.dir, PoolFolder)
	folders, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, folder := range folders {
		if folder.IsDir() {
			err = errors.Join(err, sweep(filepath.Join(dir, folder.Name()), func(name string) bool { return !needed[name] }))
		}
	}
	return err
}

// sweep deletes the files in dir whose names satisfy unwanted.
func sweep(dir string, unwanted func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !e.IsDir() && unwanted(e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}
