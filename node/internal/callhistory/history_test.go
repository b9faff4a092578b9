package callhistory

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem/status"
)

func open(t *testing.T, dir string, size int) *History {
	t.Helper()
	h, err := Open(dir, size, Hooks{OrderOf: func(string) string { return "" }, Changed: func() {}})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// add records the incoming call with the given serial number.
func add(t *testing.T, h *History, n int, code status.Code) {
	t.Helper()
	c := calls.Call{ID: fmt.Sprintf("%03d", n), Node: "north", Line: "line1", Direction: calls.In, Status: int(code)}
	if code == status.OK {
		c.Fax = c.ID
	}
	if err := h.Add(c, "log\nof "+c.ID); err != nil {
		t.Fatal(err)
	}
}

func TestFloodDisplacesNoFax(t *testing.T) {
	dir := t.TempDir()
	h := open(t, dir, 3)
	add(t, h, 0, status.OK)
	for n := 1; n <= 20; n++ {
		add(t, h, n, status.NoCommand)
	}
	if files, _ := filepath.Glob(filepath.Join(dir, "*", "*")); len(files) != 4 {
		t.Errorf("stored: %q", files)
	}
	if err := os.WriteFile(filepath.Join(dir, "faxes", "021"), []byte(`{"id":"02`), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, h := range []*History{h, open(t, dir, 3)} {
		for size := 1; size <= 5; size++ {
			var ids []string
			for f := (calls.Filter{Limit: size}); ; {
				l := h.List(f)
				for _, c := range l.Calls {
					ids = append(ids, c.ID)
				}
				if f.Before = l.Next; l.Next == "" {
					break
				}
			}
			if want := []string{"020", "019", "018", "000"}; !slices.Equal(ids, want) {
				t.Errorf("in parts of %d: %q, want %q", size, ids, want)
			}
		}
		for id, want := range map[string]string{"000": "log\nof 000", "020": "log\nof 020", "001": "", "../faxes/000": ""} {
			if got := h.Log(id); got != want {
				t.Errorf("the log of %s is %q, want %q", id, got, want)
			}
		}
		for f, want := range map[calls.Filter]int{{Failed: true}: 3, {Direction: calls.Out}: 0, {Line: "north"}: 4, {Line: "north/line2"}: 0, {ID: "019"}: 1} {
			if got := len(h.List(f).Calls); got != want {
				t.Errorf("%+v selects %d calls, want %d", f, got, want)
			}
		}
	}
}

func TestCallerCannotGrowARecord(t *testing.T) {
	h := open(t, t.TempDir(), 1)
	long := "x" + strings.Repeat("é", maxPagelessLog)
	if err := h.Add(calls.Call{ID: "1", Number: long}, long+"end"); err != nil {
		t.Fatal(err)
	}
	if c, log := h.List(calls.Filter{}).Calls[0], h.Log("1"); len(c.Number) != calls.MaxField-1 || len(log) > maxPagelessLog || !strings.HasSuffix(log, "éend") {
		t.Errorf("the number has %d bytes and the log %d", len(c.Number), len(log))
	}
}

func TestSeries(t *testing.T) {
	// each returns a call with the given result for each character of numbers.
	each := func(direction string, code status.Code, numbers string) (all []calls.Call) {
		for _, n := range numbers {
			all = append(all, calls.Call{Direction: direction, Status: int(code), Number: strings.TrimSpace(string(n))})
		}
		return all
	}
	for _, direction := range []string{calls.In, calls.Out} {
		four := each(direction, status.TrainingFailed, "1234")
		fifth := each(direction, status.ECMFailed, "5")
		for name, c := range map[string]struct {
			calls []calls.Call
			want  bool
		}{
			"four numbers":          {slices.Concat(four, four), false},
			"five numbers":          {slices.Concat(four, fifth), true},
			"withheld numbers":      {each(direction, status.TrainingFailed, "     "), direction == calls.In},
			"no media":              {each(direction, status.NoMedia, "11111"), true},
			"a busy call between":   {slices.Concat(four, each(direction, status.Busy, "9"), fifth), true},
			"a good call between":   {slices.Concat(four, each(direction, status.OK, "9"), fifth), false},
			"a page got through":    {slices.Concat(four, fifth, []calls.Call{{Status: int(status.LineDropped), Pages: 1}}), false},
			"nobody answers":        {each(direction, status.NoAnswer, "123456"), direction == calls.Out},
			"one barred number":     {each(calls.Out, status.TrunkRefused, "11111111"), false},
			"two refused numbers":   {each(calls.Out, status.TrunkRefused, "12121"), true},
			"two barred numbers":    {slices.Concat(each(calls.Out, status.TrunkRefused, "12"), each(calls.Out, status.OK, "9"), each(calls.Out, status.TrunkRefused, "121212")), false},
			"two typing errors":     {each(calls.Out, status.UnknownNo, "121212"), false},
			"a missing prefix":      {each(calls.Out, status.UnknownNo, "12233"), true},
			"the line is down":      {each(direction, status.ModemFailure, "123456"), false},
			"hung up without a fax": {each(direction, status.LineDropped, "123456"), direction == calls.Out},
		} {
			s := newSeries()
			for _, call := range c.calls {
				s.add(call, "")
			}
			if _, got := s.failure(); got != c.want {
				t.Errorf("%s, %s: failing is %v", direction, name, got)
			}
		}
	}
}

func TestSeriesAfterRestart(t *testing.T) {
	dir := t.TempDir()
	h := open(t, dir, 6)
	for n := range minFailures {
		add(t, h, n, status.T38Silent)
	}
	h = open(t, dir, 6)
	if f, failing := h.Failure("line1", calls.In); !failing || f.Calls != minFailures {
		t.Errorf("the restart ended the series: %+v", f)
	}
	add(t, h, 10, status.OK)
	for n := range 6 { // displace the good call
		if err := h.Add(calls.Call{ID: fmt.Sprint("1", n), Line: "line2", Fax: "f"}, ""); err != nil {
			t.Fatal(err)
		}
	}
	if f, failing := open(t, dir, 6).Failure("line1", calls.In); failing {
		t.Errorf("the restart revived the series: %+v", f)
	}
}

func TestStaleBroadcastList(t *testing.T) {
	for name, c := range map[string]struct {
		reached, failed int // the first numbers of the list
		code            status.Code
		want            bool
	}{
		"outdated numbers":         {1, 40, status.UnknownNo, false},
		"no end of them":           {1, 100, status.UnknownNo, true},
		"numbers that have worked": {5, 5, status.UnknownNo, true},
		"a line that never worked": {0, 5, status.UnknownNo, true},
		"no carrier":               {1, 5, status.TrunkUnavailable, true},
	} {
		s := newSeries()
		for n := range c.reached {
			s.add(calls.Call{Direction: calls.Out, Number: fmt.Sprint(n)}, "")
		}
		for n := range c.failed {
			s.add(calls.Call{Direction: calls.Out, Number: fmt.Sprint(n), Status: int(c.code)}, "order")
		}
		if _, got := s.failure(); got != c.want {
			t.Errorf("%s: suspect is %v", name, got)
		}
	}
}

func TestFullTrunkIsNotSuspect(t *testing.T) {
	h := open(t, t.TempDir(), 10)
	for n := range minFailures {
		c := calls.Call{ID: fmt.Sprint(n), Line: "line1", Direction: calls.Out, Number: fmt.Sprint(n), Status: int(status.TrunkRefused), Outcome: "trunk-refused"}
		if err := h.Add(c, "SIP < 401\nresult: trunk-refused (SIP 403 No channel; check the account)\n"); err != nil {
			t.Fatal(err)
		}
	}
	if f, suspect := h.Failure("line1", calls.Out); !suspect || f.Outcome != "trunk-refused (SIP 403 No channel)" {
		t.Errorf("without a good call: %+v, %v", f, suspect)
	}
	h.SetCarrying("line1", "line1.1", true)
	if _, suspect := h.Failure("line1", calls.Out); suspect {
		t.Error("a line is suspect while it sends pages")
	}
}
