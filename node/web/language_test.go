package web

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
	"github.com/faxmesh/faxmesh/test/ground"
)

func english(now time.Time) *locale.Locale { return catalog().Locale(0, now) }

func TestLocaleOfRequest(t *testing.T) {
	profile := fax.Profile{{Key: languageKey, Value: "ja"}, {Key: zoneKey, Value: "Asia/Tokyo"}}
	for _, c := range []struct {
		accept, cookie string
		profile        fax.Profile
		want           string
	}{
		{"", "", nil, "en Local"},
		{"de-CH, en;q=0.8", "Europe/Zurich", nil, "de Europe/Zurich"},
		{"nl, en;q=0.2, fr;q=0.5", "Mars/Olympus", nil, "fr Local"},
		{"*;;=", "Europe//Zurich", nil, "en Local"},
		{"de", "Europe/Zurich", profile, "ja Asia/Tokyo"},
	} {
		q := httptest.NewRequest(http.MethodGet, "/", nil)
		q.Header.Set("Accept-Language", c.accept)
		q.AddCookie(&http.Cookie{Name: zoneCookie, Value: c.cookie})
		if l := localeOf(q, c.profile); l.Language.Code+" "+l.Zone.String() != c.want {
			t.Errorf("%+v: got %s and %s", c, l.Language.Code, l.Zone)
		}
	}
}

// The day is the user's day, not the server's.
func TestStatusInLanguageAndZone(t *testing.T) {
	now := time.Date(2026, 12, 15, 16, 0, 0, 0, time.UTC).In(loadZone("Asia/Tokyo"))
	later := fax.Job{State: fax.Queued, NotBefore: fax.At(now.Add(55 * time.Hour))}
	failed := fax.Job{State: fax.Undone, Fax: fax.Document{Hash: "x", Pages: 1}, Last: &fax.Attempt{Status: int(status.Busy)}, Reason: "The number is busy. Nobody answered."}
	for code, want := range map[string]string{
		"en": "Will be sent on Friday 18 December at 08:00. Not sent: the line was busy. Nobody answered.",
		"de": "Wird am Freitag, 18. Dezember um 08:00 gesendet. Nicht gesendet: Die Leitung war besetzt. Niemand hat abgenommen.",
		"es": "Se enviará el viernes 18 de diciembre a las 08:00. No enviado: la línea estaba ocupada. Nadie respondió.",
		"ja": "12月18日（金） 08:00に送信予定。未送信：話し中でした。応答がありませんでした。",
	} {
		l := catalog().Locale(locale.Match(code), now)
		if got := l.Join(jobBadge(later, l).Head, jobBadge(failed, l).Head, jobBadge(failed, l).More); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestTemplatesInEveryLanguage(t *testing.T) {
	ground.Long(t)
	for i, want := range []string{"Page 2 of 2", "Seite 2 von 2", "Page 2 sur 2", "Página 2 de 2", "2 / 2ページ"} {
		var page strings.Builder
		err := pageTemplates(catalog().Locale(i, time.Now()))["drawer"].ExecuteTemplate(&page, "sheets", sheets("/fax/a", 2))
		if err != nil || !strings.Contains(page.String(), want) {
			t.Errorf("want %q, got %v:\n%s", want, err, &page)
		}
	}
}

func TestScriptTexts(t *testing.T) {
	b, _ := open(t)
	if got := b.get("/static/texts.js?language=de").Body.String(); !strings.Contains(got, `"Reconnected to the server.":"Die Verbindung`) {
		t.Error(got)
	}
}
