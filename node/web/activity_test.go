package web

import (
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

func TestStoredDetails(t *testing.T) {
	german := &request{Locale: catalog().Locale(locale.Match("de"), time.Time{})}
	for _, c := range []struct{ action, stored, want string }{
		{"set-retention", "no rule -> 30 days", "keine Regel -> 30 Tage"},
		{"set-retention", "1 day -> forever", "1 Tag -> unbegrenzt"},
		{"purge", "older than 30 days", "älter als 30 Tage"},
		{"line-drain", "all lines", "alle Leitungen"},
		{"add-node", "peers 192.0.2.1:7487, clients 192.0.2.1:7488", "Cluster-Adresse 192.0.2.1:7487, Client-Adresse 192.0.2.1:7488"},
		{"policy", "site Ulm: locked to all lines", "Standort Ulm: gesperrt auf all lines"},
		{"policy", "default 5", "Vorgabe 5"},
		{"retention-hold", "default judgment", "default judgment"},
		{"message", "tea or coffee", "tea or coffee"},
		{"login", `from 192.0.2.1:9 with "web client" by password`, `von 192.0.2.1:9 mit "Web-Client" per Passwort`},
		{"login", `from 192.0.2.1:9 with "a" by one-time code and password`, `von 192.0.2.1:9 mit "a" per Einmalcode und Passwort`},
		{"login", `from 192.0.2.1:9 with "a" by OpenID Connect`, `von 192.0.2.1:9 mit "a" per OpenID Connect`},
		{"login", `from 192.0.2.1:9 with "a" by API token crm`, `von 192.0.2.1:9 mit "a" per API-Token crm`},
		{"login-again", `from 192.0.2.1:9 with "a" by token of north, checked locally without quorum`, `von 192.0.2.1:9 mit "a" per Sitzungstoken von north, ohne Quorum lokal geprüft`},
		{"redirect-delivery", "7, to folder north/in instead of printer hall", "7, an Ordner north/in statt Drucker hall"},
		{"add-api-token", "token crm: view, for ever", "Token crm: Ansehen, unbefristet"},
		{"delete", string(fax.Undone) + ", submitted 2026-12-01 09:00:00 by ana to 030 5550102, ended 2026-12-01 09:05:00, 0 pages confirmed, 2 pages, document af61",
			"nicht gesendet, beauftragt 2026-12-01 09:00:00 von ana an 030 5550102, beendet 2026-12-01 09:05:00, bestätigte Seiten: 0, Seiten: 2, Dokument af61"},
		{"drop-keys", "key 2", "Schlüssel 2"},
	} {
		if got := german.storedDetail(c.action, c.stored); got != c.want {
			t.Errorf("%s, %q: got %q, want %q", c.action, c.stored, got, c.want)
		}
		if got := (&request{Locale: english(time.Time{})}).storedDetail(c.action, c.stored); got != c.stored {
			t.Errorf("%s, %q: got %q in English", c.action, c.stored, got)
		}
	}
}

// Identifiers in a stored detail are replaced by labels, in English too.
func TestStoredIdentifiers(t *testing.T) {
	german := &request{Locale: catalog().Locale(locale.Match("de"), time.Time{})}
	for _, c := range []struct{ action, stored, want string }{
		{"set-rights", "send -> administer", "Faxe senden -> Konten, Regeln und Server verwalten"},
		{"add-account", "send, in wards,night", "Faxe senden; Gruppen: wards,night"},
		{"add-account", "send, visitor from 192.0.2.1:9", "Faxe senden; Gast von 192.0.2.1:9"},
		{"set-mail", "a@example.com; senders a@example.com; notify [received sent]; link true", "a@example.com; Absender a@example.com; Benachrichtigungen: Empfangen, Gesendet; Link statt Anhang"},
		{"setting", "(secret)", "••••••"},
		{"setting", "site Ulm: (secret)", "site Ulm: ••••••"},
		{"set-mail", "removed", "entfernt"},
	} {
		if got := german.storedDetail(c.action, c.stored); got != c.want {
			t.Errorf("%s, %q: got %q, want %q", c.action, c.stored, got, c.want)
		}
	}
	for _, action := range []string{"drop-keys", "drop-trust", "end-learned"} {
		if german.actionLabel(action) == action {
			t.Errorf("%s has no label", action)
		}
	}
}

func TestActionOptions(t *testing.T) {
	all := (&request{Locale: catalog().Locale(locale.Match("de"), time.Time{})}).actionOptions("unlabelled")
	for _, want := range []option{{"sent", "Gesendet"}, {"unlabelled", "unlabelled"}} {
		if !slices.Contains(all, want) {
			t.Errorf("the filter lacks %v", want)
		}
	}
	if n := len(all); len(slices.CompactFunc(all, func(a, b option) bool { return a.Text == b.Text })) != n {
		t.Error("two actions look the same")
	}
}
