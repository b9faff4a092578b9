package submission

import (
	"cmp"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func parseChecked(text string, now time.Time) (time.Time, error) {
	at, err := ParseTime(text, now)
	return at, cmp.Or(err, CheckTimes(fax.At(at), 0, now, 0), CheckHorizon(fax.At(at), 0, now))
}

func TestParseTime(t *testing.T) {
	zone := time.FixedZone("CET", 3600)
	now := time.Date(2026, 3, 31, 17, 30, 15, 0, zone)
	for text, want := range map[string]time.Time{
		"now":                  now,
		"18:00":                time.Date(2026, 3, 31, 18, 0, 0, 0, zone),
		"17:30":                time.Date(2026, 4, 1, 17, 30, 0, 0, zone),
		"18.00":                time.Date(2026, 3, 31, 18, 0, 0, 0, zone),
		"8pm":                  time.Date(2026, 3, 31, 20, 0, 0, 0, zone),
		"8:05 AM":              time.Date(2026, 4, 1, 8, 5, 0, 0, zone),
		"12 am":                time.Date(2026, 4, 1, 0, 0, 0, 0, zone),
		"tomorrow 8pm":         time.Date(2026, 4, 1, 20, 0, 0, 0, zone),
		"24.12.2026 08:30":     time.Date(2026, 12, 24, 8, 30, 0, 0, zone),
		"1.4.2026 8.30":        time.Date(2026, 4, 1, 8, 30, 0, 0, zone),
		"2026-04-02 08:15:30":  time.Date(2026, 4, 2, 8, 15, 30, 0, zone),
		"+90m":                 now.Add(90 * time.Minute),
		"now + 30 minutes":     now.Add(30 * time.Minute),
		"NOW  +  1 hour":       now.Add(time.Hour),
		"+1d":                  time.Date(2026, 4, 1, 17, 30, 15, 0, zone),
		"now + 2 days":         time.Date(2026, 4, 2, 17, 30, 15, 0, zone),
		"Tomorrow 8:05":        time.Date(2026, 4, 1, 8, 5, 0, 0, zone),
		"2026-03-31 17:30":     time.Date(2026, 3, 31, 17, 30, 0, 0, zone), // this minute
		"2026-04-02 08:15":     time.Date(2026, 4, 2, 8, 15, 0, 0, zone),
		"2026-04-02T08:15":     time.Date(2026, 4, 2, 8, 15, 0, 0, zone),
		"2026-04-02t08:15:00z": time.Date(2026, 4, 2, 8, 15, 0, 0, time.UTC),
	} {
		if got, err := parseChecked(text, now); err != nil || !got.Equal(want) {
			t.Errorf("%q is %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{
		"", "soon", "25:00", "13pm", "8", "31.2.2027 08:00", "12.24.2026 08:30", "24.12.2026", "+", "+-1h",
		"+-1d", "+400d", "+99999999d", "tomorrow", "now + 3 fortnights", "+9000h", "2030-01-01 00:00",
		"2020-01-01 08:00", "2026-03-31 17:29", "2026-03-31T16:29:00Z", "+9999999999999h",
	} {
		if got, err := parseChecked(text, now); fax.KindOf(err) != fax.Invalid {
			t.Errorf("%q is %v, %v; want it refused", text, got, err)
		}
	}
}

func TestCheckTimes(t *testing.T) {
	now := time.Date(2026, 3, 31, 17, 30, 0, 0, time.UTC)
	in := func(d time.Duration) fax.Millis { return fax.At(now.Add(d)) }
	for _, c := range []struct {
		notBefore, deadline fax.Millis
		delay               time.Duration
		want                string
	}{
		{0, 0, 0, ""},
		{in(-30 * time.Second), in(time.Hour), 0, ""},
		{in(-5 * time.Minute), 0, 0, "has passed"},
		{in(-5 * time.Minute), 0, 5 * time.Minute, ""},
		{-1, 0, 0, "has passed"},
		{0, in(-time.Second), time.Hour, "deadline"},
		{in(time.Hour) / 1000, 0, 0, "looks like seconds"},
		{0, in(time.Hour) / 1000, 0, "looks like seconds"},
		{in(time.Hour) * 1000, 0, 0, "too large"},
		{in(time.Hour), in(time.Hour), 0, "is not before the deadline"},
	} {
		err := CheckTimes(c.notBefore, c.deadline, now, c.delay)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestApplyDefaults(t *testing.T) {
	now := time.Date(2026, 3, 31, 15, 0, 0, 0, time.UTC)
	profile := fax.Profile{{Key: "send.resolution", Value: "standard"}, {Key: "send.margin", Value: "7"}, {Key: "send.priority", Value: "low"},
		{Key: "send.retries", Value: "2"}, {Key: "send.cover", Value: "on"}, {Key: "send.at", Value: "18:00"}}
	for name, c := range map[string]struct{ order, want fax.Order }{
		"an older client": {},
		"all defaults": {
			fax.Order{Defaults: &fax.Defaults{Zone: new(120), ToName: "Ada"}},
			fax.Order{NotBefore: fax.At(now.Add(time.Hour)), Layout: &fax.Layout{Resolution: "standard", Margin: 7},
				Effort: &fax.Effort{Priority: fax.Low, Tries: 3}, Cover: &fax.Cover{ToName: "Ada", Zone: 120}},
		},
		"explicit choices": {
			fax.Order{Layout: &fax.Layout{Resolution: "auto"}, Effort: &fax.Effort{Tries: 1},
				Defaults: &fax.Defaults{Except: []string{"send.cover", "send.at", "send.margin", "send.priority"}}},
			fax.Order{Layout: &fax.Layout{Resolution: "auto"}, Effort: &fax.Effort{Tries: 1}},
		},
	} {
		if got, err := ApplyDefaults(c.order, profile, now); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}
	for _, s := range []fax.Setting{{Key: "send.margin", Value: "wide"}, {Key: "send.fit", Value: "stretch"}, {Key: "send.at", Value: "2020-01-01 08:00"}} {
		if _, err := ApplyDefaults(fax.Order{Defaults: &fax.Defaults{}}, fax.Profile{s}, now); err == nil || !strings.Contains(err.Error(), s.Key) {
			t.Errorf("%s=%s: %v", s.Key, s.Value, err)
		}
	}
}
