package web

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/modem/trouble"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// Texts that other packages format in English keep their translation when their wording changes.
func TestServerTextsAreTranslated(t *testing.T) {
	now := time.Date(2026, 12, 15, 16, 0, 0, 0, time.UTC)
	lines := []fax.LineState{{Node: "N1", Name: "L1", State: "down", Fault: trouble.Again, Heard: 5}}
	faults := alarm.NodeState{Name: "N1", Lines: lines, Disk: presence.Load{Room: presence.NoRoom}, Clock: fax.Clock{Off: 5000}, Certificate: now, NoQuorum: true}.Faults(now)
	faults = append(faults, alarm.NodeDown(fax.Node{Name: "N1", PeerAddr: "192.0.2.1:7487"}), alarm.QueueFaults(time.Hour, time.Hour)[0])
	voters := []members.Status{{Node: fax.Node{Name: "N2"}, Voter: true}, {Node: fax.Node{Name: "N3"}, Voter: true, Alive: true, Resting: true}}
	faults = append(faults, alarm.NodeState{Name: "N1", NoQuorum: true, Members: voters}.Faults(now)...)
	quiet := alarm.Survey{At: now, Covers: func(fax.AlarmSource) bool { return true }}
	for _, f := range faults {
		gone := new(alarm.Tracker).Changes(quiet, []fax.Alarm{{Text: f.Text, Count: 2}}, 0)
		faults = append(faults, alarm.Condition{Text: gone[0].Text})
	}
	texts := []string{fax.ChannelCounts{Total: 2}.String()}
	for _, f := range faults {
		texts = append(texts, f.Text)
	}
	jobs := []fax.Job{{ID: "1", Number: "0301", State: fax.Undone, Submitted: 1, Reason: "The number is busy."}, {ID: "2", Number: "0302", State: fax.Queued, Submitted: 1}}
	jobs = append(jobs, fax.Job{ID: "3", Number: "0305", State: fax.Sending, Last: &fax.Attempt{Node: "N1"}})
	faxes := []fax.ReceivedFax{{Remote: "0303", Fax: fax.Document{Pages: 1}}, {Remote: "0304", Fax: fax.Document{Pages: 2}}}
	for _, m := range attention.List(fax.At(now), []fax.NodeStatus{{Node: fax.Node{Name: "N1"}, Lines: lines}}, jobs, faxes, 0) {
		texts = append(texts, m.Text)
	}
	file, err := table.ReadAs(strings.NewReader("Name,Fax,Company\nA,030 5550102,B\nC,030 5550103,D,E,F\nG,030 5550104 / 030 5550105 Z,H\n"), "", nil)
	if err != nil || len(file.Faults) == 0 {
		t.Fatalf("the import has the problems %v, %v", file.Faults, err)
	}
	for _, f := range file.Faults {
		texts = append(texts, f.Text)
	}
	for _, c := range file.Columns {
		texts = append(texts, c.Field)
	}

	japanese := catalog().Locale(locale.Match("ja"), now)
	commands, englishWord := regexp.MustCompile(`faxmeshd? status( --all)?`), regexp.MustCompile(`[a-z]{2}`)
	for _, text := range texts {
		if got := japanese.Fragment(text); englishWord.MatchString(commands.ReplaceAllString(got, "")) {
			t.Errorf("%q is shown as %q", text, got)
		}
	}
}

func TestLockableSettingsAreTranslated(t *testing.T) {
	var texts []string
	for _, k := range fax.ProfileKeys() {
		texts = append(texts, k.Help)
	}
	for _, k := range policy.FileKeys() {
		texts = append(texts, k.Help)
	}
	japanese, englishWords := catalog().Locale(locale.Match("ja"), time.Time{}), regexp.MustCompile(`[a-z]+ [a-z]+`)
	for _, text := range texts {
		if got := japanese.Sentence(text); englishWords.MatchString(strings.ReplaceAll(got, "faxmesh send", "")) {
			t.Errorf("%q is shown as %q", text, got)
		}
	}
}

func TestLimitErrorsAreTranslated(t *testing.T) {
	japanese, found := catalog().Locale(locale.Match("ja"), time.Time{}), 0
	for format := range stringLiterals(t, "cluster/ledger/") {
		if strings.HasPrefix(format, "the limit of %d") && !strings.Contains(format, "snapshots") { // only nodes request snapshots
			found++
			if got := japanese.Phrase(strings.Replace(format, "%d", "9", 1)); regexp.MustCompile(`[a-z] [a-z]`).MatchString(got) {
				t.Errorf("%q is shown as %q", format, got)
			}
		}
	}
	if found == 0 {
		t.Error("the ledger has no such errors; update this test")
	}
}

func TestActivityDetailsAreTranslated(t *testing.T) {
	german := catalog().Locale(locale.Match("de"), time.Time{})
	for english, want := range map[string]string{
		"to anna, ben":                "an anna, ben",
		"to nobody; department wards": "an Abteilung wards",
		"to 0301, 2 pages":            "an 0301, Seiten: 2",
		`members anna; supervisors nobody; numbers nobody; lines l1; printer "p"`: `Mitglieder anna; Abteilungsleitung –; Nummern –; Leitungen l1; Drucker "p"`,
		`Staff: row 3: "x" is not a mail address; use the form name@example.com`:  `Staff: Zeile 3: "x" ist keine E-Mail-Adresse; verwenden Sie die Form name@example.com`,

		"row 4: the row has no account name": "Zeile 4: die Zeile hat keinen Kontonamen",
		"see-all -> send":                    "see-all -> send",
	} {
		if got := german.Fragment(english); got != want {
			t.Errorf("%q: got %q, want %q", english, got, want)
		}
	}
	for stored, want := range map[string]string{"to nobody; department wards": "to department wards", "to 0301, 1 pages": "to 0301, 1 page"} {
		if got := english(time.Time{}).Fragment(stored); got != want {
			t.Errorf("%q: got %q, want %q", stored, got, want)
		}
	}
	if text := "to be decided"; german.Phrase(text) != text {
		t.Errorf("an unknown error is shown as %q", german.Phrase(text))
	}
}

func TestCodesAreTranslated(t *testing.T) {
	r := &request{Locale: catalog().Locale(locale.Match("de"), time.Time{})}
	for _, c := range []struct {
		code       *fax.Message
		text, want string
	}{
		{fax.CancelledBy.With("Dr. Lee; sent"), "cancelled by Dr. Lee; sent", "abgebrochen von Dr. Lee; sent"},
		{nil, "cancelled by anna", "abgebrochen von anna"},
		{&fax.Message{Code: "of-a-newer-node"}, "cancelled by anna", "abgebrochen von anna"},
		{fax.CancelledBy.With("ben"), "cancelled by anna", "abgebrochen von anna"},
	} {
		if got := r.activityDetail(fax.Activity{Detail: c.text, DetailCode: c.code}); got != c.want {
			t.Errorf("the detail %q with the code %#v is shown as %q", c.text, c.code, got)
		}
		if got := r.Message(c.code, c.text); got != locale.Capitalize(c.want)+"." {
			t.Errorf("the reason %q with the code %#v is shown as %q", c.text, c.code, got)
		}
	}
}

func TestErrorValuesAreNotGuessed(t *testing.T) {
	german := catalog().Locale(locale.Match("de"), time.Time{})
	for want, err := range map[string]error{
		"Das Konto Dr. Lee wurde geändert; melden Sie sich erneut an.":          fax.Errorf(fax.Conflict, "account %s has changed; log in again", "Dr. Lee"),
		`Es gibt kein Konto "abc".`:                                             fax.Errorf(fax.NotFound, "there is no account %.3q", "abcdef"),
		"Das Fax 7 ist bereits gesendet.":                                       fax.Errorf(fax.Conflict, "job %s is %s already", "7", fax.Done),
		"Das Dokument ist beschädigt: Seite 2: das PNG-Bild ist abgeschnitten.": fax.Errorf(fax.Invalid, "%v", "document is damaged: page 2: the PNG image is truncated"),
		"X kann die Datei (HEIC-Bild) nicht lesen: A: B.":                       &fax.Error{Text: "X cannot read the HEIC picture: A: B"},
		"Das Fax 8 ist bereits gesendet.":                                       &fax.Error{Text: "job 8 is sent already"}, // from another node
	} {
		if got := german.ErrorText(err); got != want {
			t.Errorf("%q is shown as %q, want %q", err, got, want)
		}
	}
}

func TestEnglishSaysServer(t *testing.T) {
	for text, want := range map[string]string{
		"line l1 of node node-1 is down":                         "line l1 of server node-1 is down",
		"node north is stopping; use another node":               "server north is stopping; use another server",
		`no node is at the site "Ulm"; see: faxmesh admin nodes`: `no server is at the site "Ulm"; see: faxmesh admin nodes`,
		`there is no node "node"`:                                `there is no server "node"`,
		"to lymph node clinic":                                   "to lymph node clinic",
		"Biopsy: lymph node, approx. two cm.":                    "Biopsy: lymph node, approx. two cm.",
	} {
		if got := english(time.Time{}).Fragment(text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestSignInGivesTheDirectorysReason(t *testing.T) {
	german := catalog().Locale(locale.Match("de"), time.Time{})
	for want, err := range map[string]error{
		"Ihr Verzeichnispasswort muss geändert werden": fax.ErrDirectoryPassword,
		"hier oder zu dieser Zeit nicht; wenden":       fax.ErrDirectoryForbids,
		"Name oder Passwort ist falsch":                fax.Errorf(fax.BadLogin, "the account is blocked"),
	} {
		var form signInForm
		new(Server).explainSignIn(german, &form, pendingSignIn{}, fax.Login{}, err)
		if !strings.Contains(form.Wrong, want) {
			t.Errorf("%q is shown as %q, want %q", err, form.Wrong, want)
		}
	}
}
