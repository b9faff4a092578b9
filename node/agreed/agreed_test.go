package agreed

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// isolate discards the settings that a test declares when the test ends.
func isolate(t *testing.T) {
	before := all
	all = nil
	t.Cleanup(func() { all = before })
}

func TestValues(t *testing.T) {
	isolate(t)
	choice("word", "", "warn", "off", "warn", "hold")
	onOff("switch", "", true)
	number("count", "", 3, 1, 10)
	span("time", "", "10m", time.Second, 48*time.Hour)
	spans("times", "", "1m 5m", time.Second, 24*time.Hour)
	for _, c := range []struct{ name, typed, kept, wrong string }{
		{"word", "Hold", "hold", ""},
		{"word", "never", "", "is not one of off, warn, hold"},
		{"SWITCH", " No ", "off", ""},
		{"switch", "perhaps", "", "neither on nor off"},
		{"count", "10", "10", ""},
		{"count", "11", "", "not between 1 and 10"},
		{"count", "ten", "", "not a whole number"},
		{"time", "90 Minutes", "90m", ""},
		{"time", "1.5 h", "90m", ""},
		{"time", "48h", "2d", ""},
		{"time", "0s", "", "not between 1s and 2d"},
		{"time", "5", "", "has no unit"},
		{"time", "5y", "", "is not a duration"},
		{"time", "soon", "", "is not a duration"},
		{"time", "NaN", "", "is not a duration"},
		{"times", "1m, 2 min;  1 hour 90s", "1m 2m 1h 90s", ""},
		{"times", "", "", "no duration given"},
		{"times", strings.Repeat("1m ", maxSpans+1), "", "at most 50"},
		{"colour", "red", "", "there is no setting"},
	} {
		name, value, err := Check(c.name, c.typed)
		if c.wrong == "" && (err != nil || value != c.kept || name != strings.ToLower(c.name)) || c.wrong != "" && (err == nil || !strings.Contains(err.Error(), c.wrong)) {
			t.Errorf("%s = %q: got %q, %v; want %q, %q", c.name, c.typed, value, err, c.kept, c.wrong)
		}
	}
}

func TestEffectiveValue(t *testing.T) {
	isolate(t)
	calls := number("most-calls", "how often", 3, 1, 10)
	waits := spans("waits", "how long", "1m 5m", time.Second, time.Hour)
	stored := Stored{{Name: "most-calls", Value: "7", By: "admin"}, {Name: "of-a-newer-release", Value: "x"}, {Name: "waits", Value: "next full moon"}}
	if got := calls.In(nil); got != 3 {
		t.Errorf("by default %d", got)
	}
	if got := calls.In(stored); got != 7 {
		t.Errorf("once set %d", got)
	}
	if got := waits.In(stored); !slices.Equal(got, []time.Duration{time.Minute, 5 * time.Minute}) {
		t.Errorf("where the value cannot be read: %v", got)
	}
	want := []fax.ClusterSetting{{Name: "most-calls", Value: "7", Default: "3", Meaning: "how often", By: "admin"},
		{Name: "waits", Value: "next full moon", Default: "1m 5m", Meaning: "how long"}}
	if got := List(stored); !slices.Equal(got, want) {
		t.Errorf("listed: %+v", got)
	}
}

// Every declaration has a name and description fit for the manual and the settings list.
func TestDeclared(t *testing.T) {
	for i, d := range all {
		if strings.ToLower(d.name) != d.name || fax.CheckName("setting", d.name) != nil || strings.ContainsAny(d.name, " _") {
			t.Errorf("%q is no name of lower case letters with minus signs", d.name)
		}
		if d.meaning == "" || slices.ContainsFunc(all[:i], func(o declaration) bool { return o.name == d.name }) {
			t.Errorf("%s has no meaning, or is there twice", d.name)
		}
	}
}
