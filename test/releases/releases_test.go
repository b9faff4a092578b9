//go:build linux

package releases

import (
	"cmp"
	"flag"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
)

var (
	fromCommit = flag.String("from", "", "the older commit (default: previous in .ci/stages)")
	toCommit   = flag.String("to", "", "the newer commit (default: the work tree)")
	stories    = flag.String("stories", "", "a regular expression that selects the stories to run after the setup")
	showSteps  = flag.Bool("show", false, "log the results of the older commit")
)

func TestSameResults(t *testing.T) {
	previous := regexp.MustCompile(`(?m)^previous=(\w+)`).FindStringSubmatch(readFile(t, "../../.ci/stages"))[1]
	older, newer := build(t, cmp.Or(*fromCommit, previous)), build(t, *toCommit)

	var baseline, oldClients, newClients *day
	var days sync.WaitGroup
	days.Go(func() { t.Run("baseline", func(t *testing.T) { baseline = runDay(t, older, older) }) })
	days.Go(func() { t.Run("old clients", func(t *testing.T) { oldClients = runDay(t, newer, older) }) })
	days.Go(func() { t.Run("new clients", func(t *testing.T) { newClients = runDay(t, newer, newer) }) })
	days.Wait()
	if t.Failed() {
		return
	}
	for _, surprise := range baseline.surprises {
		t.Errorf("the script does not fit the older release: %s", surprise)
	}

	var corrections corrections
	if *fromCommit == "" && *stories == "" {
		corrections = readCorrections(t)
	}
	reported := map[string]bool{}
	for i, want := range baseline.steps {
		if *showSteps {
			t.Logf("%s\n%s", want.name, encode(want.result))
		}
		check := func(clients string, got step) {
			for _, difference := range baseline.schemas.compare(want.name+": ", want.result, got.result) {
				if !corrections.cover(difference) && !reported[difference] {
					t.Errorf("with %s clients: %s", clients, difference)
				}
				reported[difference] = true
			}
		}
		check("old", oldClients.steps[i])
		// A newer command line may reword its text for people.
		delete(want.result, "text")
		delete(newClients.steps[i].result, "text")
		check("new", newClients.steps[i])
	}
	for pattern, used := range corrections {
		if !used {
			t.Errorf("the correction %s matches no difference; delete it", pattern)
		}
	}
	t.Logf("compared %d steps", len(baseline.steps))
}

// corrections holds the patterns of intended differences, and whether each has matched one.
type corrections map[*regexp.Regexp]bool

func readCorrections(t *testing.T) corrections {
	all := corrections{}
	for _, line := range readLines(t, "testdata/corrections.txt") {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(line), `\*`, ".*")
		all[regexp.MustCompile("^"+pattern+"$")] = false
	}
	return all
}

func (c corrections) cover(difference string) bool {
	for pattern := range c {
		if pattern.MatchString(difference) {
			c[pattern] = true
			return true
		}
	}
	return false
}

// readLines omits empty lines and comments.
func readLines(t *testing.T, path string) []string {
	return regexp.MustCompile(`(?m)^[^#\n].*`).FindAllString(readFile(t, path), -1)
}

func readFile(t *testing.T, path string) string {
	data, err := os.ReadFile(path)
	must(t, err)
	return string(data)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
