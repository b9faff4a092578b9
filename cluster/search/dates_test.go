package search

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDatesInOtherLanguages(t *testing.T) {
	tokyo := time.FixedZone("JST", 9*3600)
	now := time.Date(2026, time.December, 27, 1, 0, 0, 0, tokyo)
	for _, c := range []struct{ language, typed, want string }{
		{"de", "26. Dezember", "2026-12-26 2026-12-27"},
		{"", "3. März 2025", "2025-03-03 2025-03-04"},
		{"de", "gestern", "2026-12-26 2026-12-27"},
		{"de", "Mai", "2026-05-01 2026-06-01"},
		{"fr", "1er août", "2026-08-01 2026-08-02"},
		{"fr", "aujourd’hui", "2026-12-27 2026-12-28"},
		{"es", "1º de julio de 2025", "2025-07-01 2025-07-02"},
		{"es", "julio de 2025", "2025-07-01 2025-08-01"},
		{"ja", "１２月２６日", "2026-12-26 2026-12-27"},
		{"ja", "2025年3月4日", "2025-03-04 2025-03-05"},
		{"ja", "2025年3月", "2025-03-01 2025-04-01"},
		{"ja", "昨日", "2026-12-26 2026-12-27"},
		{"en", "December 26th", "2026-12-26 2026-12-27"},
		{"en", "Tuesday", "2026-12-22 2026-12-23"},
		{"de", "Sonntag", "2026-12-27 2026-12-28"},
		{"es", "miércoles", "2026-12-23 2026-12-24"},
		{"ja", "火曜日", "2026-12-22 2026-12-23"},
		{"en", "last week", "2026-12-14 2026-12-21"},
		{"fr", "semaine dernière", "2026-12-14 2026-12-21"},
		{"de", "diese Woche", "2026-12-21 2026-12-28"},
		{"en", "Domingo", ""},
		{"en", "Julio", ""},
		{"de", "31. Februar", ""},
		{"es", "de julio", ""},
	} {
		tokens, got := strings.Fields(normalize(c.typed)), ""
		if days, used := parseDate(tokens, now, c.language); used == len(tokens) {
			day := func(m fax.Millis) string {
				return strings.TrimSuffix(m.Time().In(tokyo).Format(time.DateTime), " 00:00:00")
			}
			got = day(days[0].from) + " " + day(days[0].until)
		}
		if got != c.want {
			t.Errorf("%q in %q means %q, want %q", c.typed, c.language, got, c.want)
		}
	}
}
