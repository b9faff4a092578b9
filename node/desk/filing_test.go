package desk

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

var patientField = fax.FilingField{Name: "Patient", Pattern: "[0-9]{7}", Example: "1234567"}

// newFilingTeam adds the destinations "records" for everybody and "billing" for the ward, and copies of the
// batch: "private" for the clerk, "unsorted" for nobody and "shared" for both departments. The batch is open.
func newFilingTeam(t *testing.T) *team { return newFilingTeamAfter(t, "upgrade") }

// newFilingTeamAfter is newFilingTeam with the first step "upgrade", or "old-peer" for a rolling upgrade.
func newFilingTeamAfter(t *testing.T, first string) *team {
	w := newTeam(t)
	w.tell(first + ", open batch")
	for _, d := range []fax.FilingDestination{{Name: "records", Everybody: true}, {Name: "billing", Departments: []string{"ward"}}} {
		d.Kind, d.Address, d.Fields = fax.KindMail, "archive@example.org", []fax.FilingField{patientField}
		_, err := w.visits["admin"].PutFilingDestination(t.Context(), fax.FilingDestinationChange{FilingDestination: d})
		w.succeed(err)
	}
	batch, err := w.ledger.Received("batch")
	w.succeed(err)
	for _, f := range []fax.ReceivedFax{
		{ID: "private", Assigned: []string{"clerk"}},
		{ID: "unsorted"},
		{ID: "shared", Departments: []string{"ward", "lab"}},
	} {
		f.Node, f.At, f.Fax = "north", now(), batch.Fax
		w.must(ledger.Receive{Fax: f})
	}
	return w
}

func paperFor(patient string, pages ...int) fax.Paper {
	return fax.Paper{Pages: pages, Destination: "records", Fields: map[string]string{"Patient": patient}}
}

// file plays "WHO file DESTINATION". A number after that is a page to file, or to leave out if it is negative.
func (w *team) file(v *Visit, r fax.TaskRequest, words []string) error {
	paper := paperFor("1234567")
	paper.Destination = words[0]
	request := fax.FilingRequest{Fax: r.Fax, Version: r.Version, Confirm: r.Confirm, List: r.List}
	for _, word := range words[1:] {
		switch page, _ := strconv.Atoi(word); {
		case word == "corrected":
			paper.Fields["Patient"] = "7654321"
		case page > 0:
			paper.Pages = append(paper.Pages, page)
		case page < 0:
			request.LeftOut = append(request.LeftOut, -page)
		}
	}
	request.Papers = []fax.Paper{paper}
	filings, err := v.File(w.t.Context(), request)
	w.filings = append(w.filings, filings...)
	return err
}

// answer plays what becomes of the last filing to a destination.
func (w *team) answer(destination, verb string) error {
	var last fax.Filing
	for _, f := range w.filings {
		if f.Destination == destination && (verb != "part" || f.Fax != w.open) {
			last = f
		}
	}
	admin, outcome := w.visits["admin"], ledger.Outcome{Node: "north", At: now(), Tries: 1, Text: "No patient Müller"}
	switch verb {
	case "part":
		w.open = last.Fax
		return nil
	case "removed":
		return admin.DropFilingDestination(w.t.Context(), destination)
	case "cancelled":
		return admin.CancelDelivery(w.t.Context(), last.ID)
	case "repeated":
		return admin.RepeatDelivery(w.t.Context(), last.ID, fax.Target{})
	case "refuses":
		outcome.Failed = true
	case "holds":
		outcome.Next, outcome.Refused = now()+60_000, true
	case "silent":
		outcome.Next, outcome.Unsure = now()+1000, true
	case "taken-over":
		w.must(ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("f", 64), Knows: ledger.Newest}})
		w.must(ledger.MoveDeliveries{IDs: []string{last.ID}, From: "north", To: "south"})
		return nil
	case "confirms-first":
		last = w.filings[0]
	case "expires":
		outcome.Failed, outcome.At = true, now()+3*oneDay
	case "down":
		outcome.Next = now() + 1000
	}
	listed, err := w.ledger.FindDeliveries(fax.DeliveryFilter{Fax: last.Fax}, 10)
	w.succeed(err)
	settle := ledger.SettleDelivery{ID: last.ID, Outcome: outcome}
	for _, d := range listed {
		if d.ID == last.ID {
			settle.Repeats, settle.Node = d.Repeats, d.Node
		}
	}
	w.must(settle)
	return nil
}

func TestFilingStories(t *testing.T) {
	ground.Long(t)
	const (
		unclaimed = "clerk other"
		waiting   = "(clerk) (other)"
		asked     = "doctor (clerk) (other)"
		sent      = "clerk file records"
		filed     = sent + ", records confirms"
		abandoned = "open private, clerk done, clerk send tech, tech blocked, cli clerk done"
	)
	for _, c := range []struct{ story, want string }{
		// Outcomes
		{sent + ", records down, other done !conflict, other take !conflict, other junk !conflict, clerk undo !conflict", waiting},
		{filed, ""},
		{filed + ", other reopen", unclaimed},
		{sent + ", records refuses", unclaimed},
		{sent + ", records refuses, other file records, records confirms", ""},
		{sent + ", records refuses, other done, records cancelled", ""},
		{sent + ", records cancelled", unclaimed},
		{sent + ", records removed, clerk file records !not-found", unclaimed},
		{sent + ", other cancel-filing, other cancel-filing !conflict", unclaimed},
		{sent + ", clerk cancel-filing, clerk done, records confirms, clerk file records !duplicate", unclaimed},
		{"clerk take, " + sent, waiting},
		{"clerk take, " + filed, ""},
		{"clerk take, " + sent + ", records refuses", unclaimed},
		{"clerk put-aside, " + sent + ", records refuses", unclaimed},
		{"clerk done, " + sent, waiting},
		{"clerk done, " + filed, ""},

		// Work in the meantime
		{sent + ", other note+, records confirms", unclaimed},
		{sent + ", cli other comment, records confirms", unclaimed},
		{sent + ", other note+, clerk done", waiting},
		{sent + ", other note+, clerk take, clerk done, records confirms", ""},
		{sent + ", other note+, clerk take, clerk done, records refuses", unclaimed},
		{"other looks, " + filed + ", other note+", unclaimed},
		{"other looks, " + sent + ", other file records !outdated", waiting},
		{sent + ", cli clerk done, records refuses", unclaimed},
		{"open private, " + sent + ", clerk trash, records refuses", "clerk"},
		{sent + ", clerk pass-on lab, tech done, records refuses", "tech"},
		{sent + ", clerk blocked, records confirms", ""},
		{sent + ", clerk leaves, records refuses", "other"},

		// Colleagues
		{"clerk send doctor, " + filed, asked},
		{"clerk send doctor, " + sent + ", doctor done", waiting},
		{"clerk send doctor, " + sent + ", doctor reply+, records confirms", unclaimed},
		{"clerk send doctor, doctor file billing !not-found, doctor file records", waiting + " (doctor)"},
		{"clerk send doctor, doctor file records, records confirms", ""},
		{"clerk send doctor, doctor file records, records refuses", asked},
		{"clerk send doctor, doctor file records, doctor blocked, clerk done, records refuses", unclaimed},
		{"clerk send doctor, doctor note+, doctor file records, records confirms", unclaimed},
		{"clerk send doctor, doctor reply+, clerk done, doctor file records, records confirms", ""},
		{"clerk send doctor, doctor away locum, locum file records, records confirms", ""},
		{"clerk send other, other reply+, other file records, records confirms", "clerk (other)"},
		{"other send tech, cli tech comment, other file records, other reopen", "tech " + waiting},
		{"other take, " + filed, "other (clerk)"},
		{"open shared, " + filed + ", tech file records !duplicate", "tech"},
		{"open private, " + sent, "(clerk)"},
		{"open private, " + filed, ""},
		{"open private, " + sent + ", records refuses", "clerk"},
		{"open private, " + sent + ", clerk blocked, records refuses", "reader"},
		{"open unsorted, reader file records, reader done !conflict", "(reader)"},
		{"open unsorted, reader file records, records confirms", ""},
		{"open unsorted, reader done, reader file records, records refuses", "reader"},
		{"open unsorted, reader file records -1, records confirms, records part", ""},
		{"clerk done, reader file records, records refuses", "reader"},
		{abandoned, "reader"},
		{abandoned + ", reader put-aside", "(reader)"},
		{abandoned + ", reader put-aside, later", "reader"},
		{abandoned + ", reader put-aside, reader done", ""},
		{abandoned + ", reader file records", "(reader)"},
		{abandoned + ", reader file records, records refuses", "reader"},
		{abandoned + ", reader file records, records confirms", ""},

		// An administrator repeats
		{sent + ", records refuses, records repeated, other done !conflict", waiting},
		{sent + ", records refuses, records repeated, records confirms, records repeated !conflict", ""},
		{sent + ", records refuses, records repeated, records refuses, records repeated, records refuses", unclaimed},
		{sent + " -1, records refuses, records repeated, records confirms, records part", ""},
		{"open unsorted, reader file records, records refuses, records repeated, records confirms", ""},
		{"clerk send doctor, doctor file records, records refuses, records repeated, records confirms", ""},
		{sent + ", records cancelled, records repeated !conflict", unclaimed},
		{sent + ", records refuses, other done, records repeated !conflict", ""},
		{sent + ", records refuses, cli other done, records repeated !conflict", ""},
		{sent + ", records refuses, cli other comment, records repeated !conflict", unclaimed},
		{sent + ", other note+, records refuses, records repeated !conflict", unclaimed},
		{sent + " 2, records refuses, other file billing 1, records repeated, records part", waiting},
		{sent + " 2, records refuses, other file billing corrected, records repeated !conflict", waiting},

		// Doubt
		{sent + ", records expires, " + sent + " corrected anyway, records confirms, clerk file billing !duplicate", unclaimed},
		{filed + ", " + sent + " corrected anyway, records confirms, clerk file billing corrected, billing confirms", unclaimed},
		{filed + ", " + sent + " corrected anyway, records confirms, clerk done, clerk file billing corrected, billing confirms", ""},
		{filed + ", " + sent + " corrected anyway, records confirms, clerk file billing corrected 1 2 -3, billing confirms", unclaimed},
		{filed + ", " + sent + " corrected anyway, records confirms, clerk split", unclaimed},
		{sent + ", records expires, " + sent + " corrected anyway, records confirms, clerk done, clerk file billing corrected, billing confirms", ""},
		{filed + ", clerk file billing corrected, billing confirms", ""}, // it may number people differently
		{sent + ", records expires, clerk file billing corrected anyway, billing confirms, " + sent + " !duplicate", unclaimed},
		{sent + ", records holds, clerk cancel-filing, " + sent + " corrected, records confirms", ""},
		{sent + ", records silent, records holds, clerk cancel-filing, " + sent + " corrected !duplicate", unclaimed},
		{sent + ", records silent, records refuses, clerk file billing, billing confirms", ""},
		{sent + ", records silent, records refuses, clerk file billing corrected !duplicate", unclaimed},
		{sent + ", records silent, records refuses, clerk file billing corrected anyway, billing confirms", unclaimed},
		{sent + ", records silent, records refuses, " + filed + ", clerk file billing corrected, billing confirms", ""},
		{sent + ", records silent, records refuses, " + sent + " corrected !duplicate, " + filed, ""},
		{sent + ", records taken-over, records refuses, " + sent + " corrected !duplicate", unclaimed},
		{sent + ", records silent, records refuses, records repeated, records refuses, " + sent + " corrected !duplicate", unclaimed},
		{sent + ", records silent, records refuses, " + sent + " corrected anyway, records confirms", unclaimed},

		// Filing again
		{sent + ", clerk cancel-filing, " + sent + ", records confirms-first, records confirms", ""},
		{sent + ", records refuses, " + sent + " corrected, records confirms", ""},
		{sent + ", clerk cancel-filing, " + filed, ""},
		{sent + ", clerk cancel-filing, " + sent + " corrected !duplicate, " + sent + " corrected anyway, records confirms", unclaimed},
		{sent + ", records expires, " + sent + " corrected !duplicate, " + filed, ""},
		{filed + ", other file records !duplicate, other file records anyway, records confirms", unclaimed},
		{filed + ", other file records anyway, other done, records confirms", ""},
		{sent + ", clerk file records anyway, records confirms", unclaimed},
		{sent + ", clerk file billing, billing confirms", waiting},
		{sent + ", clerk file billing, billing confirms, records confirms", ""},
		{sent + ", clerk file billing, records refuses, billing confirms", unclaimed},

		// Parts
		{sent + " 2", unclaimed},
		{sent + " 2, records part", waiting},
		{sent + " -1", ""},
		{sent + " -1, records refuses, records part", unclaimed},
		{"clerk take, " + sent + " -1, records confirms, records part", ""},
		{sent + " 1 2, other file records 2 3 !duplicate, other file records !duplicate, other file records 3", ""},
		{sent + " 2, records refuses, other file records, records part, other file records !duplicate", unclaimed},
		{"clerk split, open part1ofthebatchx, " + filed + ", open batch, other file records 2 !duplicate", ""},
		{sent + " 4 !invalid, " + sent + " 1 -1 !invalid, " + sent + " -1 -2 -3 !invalid", unclaimed},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newFilingTeam(t)
				w.tell(c.story)
				if got := w.lists(); got != c.want {
					t.Errorf("%s is listed for %q, want %q; its tasks are %+v", w.open, got, c.want, w.work("admin").Tasks)
				}
			})
		})
	}
}

func TestPapersHaveOnlyTheirOwnFields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		clerk := w.visits["clerk"]
		w.succeed(clerk.SetTitle(t.Context(), "batch", "Müller and others"))
		w.tell("clerk urgent, clerk file billing")
		r := fax.FilingRequest{Fax: "batch", Key: "morning", Papers: []fax.Paper{paperFor("11", 1), paperFor("", 2)}}
		_, err := clerk.File(t.Context(), r)
		refused, _ := errors.AsType[fax.FieldErrors](err)
		if fax.KindOf(err) != fax.Invalid || len(refused) != 2 || refused[1].Paper != 1 || refused[1].Field != "Patient" {
			t.Fatalf("a malformed and a missing value give %v, want a refusal of each", err)
		}
		r.Papers = []fax.Paper{paperFor("1111111", 1, 2), paperFor("2222222", 2)}
		if _, err := clerk.File(t.Context(), r); fax.KindOf(err) != fax.Duplicate {
			t.Errorf("a page for two patients returns %v, want a question", err)
		}
		r.Papers = []fax.Paper{paperFor("1111111", 1), paperFor(" 2222222 ", 2)}
		filings, err := clerk.File(t.Context(), r)
		w.succeed(err)
		var parts []string
		for _, filing := range filings {
			part, err := w.ledger.Received(filing.Fax)
			w.succeed(err)
			parts = append(parts, fmt.Sprint(part.Title, part.Labels, filing.Fields))
		}
		want := []string{"[urgent Patient=1111111] [{Patient 1111111}]", "[urgent Patient=2222222] [{Patient 2222222}]"}
		if !slices.Equal(parts, want) {
			t.Errorf("the parts have %q, want %q", parts, want)
		}
		again, err := clerk.File(t.Context(), r)
		if err != nil || !reflect.DeepEqual(again, filings) {
			t.Errorf("a repeat returns %v, %v; want %v", again, err, filings)
		}
		r.Papers[1] = paperFor("3333333", 2)
		if _, err := clerk.File(t.Context(), r); fax.KindOf(err) != fax.Conflict {
			t.Errorf("the same key with another patient returns %v, want a conflict", err)
		}
		if timeline := fmt.Sprint(w.work("clerk").Timeline); strings.Contains(timeline, "1111111") {
			t.Errorf("the timeline of the batch shows the values of a part: %s", timeline)
		}
	})
}

func TestRefusalReachesTheTeamButNotTheRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		w.tell("clerk file records, records down")
		due, err := w.ledger.DueReminders(t.Context(), now()+oneDay, now()+2*oneDay)
		w.succeed(err)
		w.tell("records refuses")
		work := w.work("other")
		last := work.Timeline[len(work.Timeline)-1]
		if last.Action != fax.ActionFilingFailed || last.Filings[0].Reason != "No patient Müller" || work.Tasks[0].For != "Clerk" {
			t.Errorf("after a refusal the work is %+v, want the reason and the clerk's name", work)
		}
		listed, err := w.ledger.FindDeliveries(fax.DeliveryFilter{}, 10)
		if err != nil || len(listed) != 1 || strings.Contains(listed[0].Text, "Müller") {
			t.Errorf("administrators see the deliveries %+v, %v; want one without the patient", listed, err)
		}
		w.tell("other file records, records confirms")
		if first, second := w.filings[0], w.filings[1]; first.ID == second.ID || first.Document != second.Document {
			t.Errorf("the filings are %+v, want two deliveries of one document", w.filings)
		}
		after, err := w.ledger.DueReminders(t.Context(), now()+oneDay, now()+2*oneDay)
		w.succeed(err)
		isOther := func(o ledger.Overdue) bool { return o.Account == "other" }
		pending, done := due[slices.IndexFunc(due, isOther)].Counts, after[slices.IndexFunc(after, isOther)].Counts
		if pending.Older != done.Older+1 {
			t.Errorf("the summary has %+v while the destination is down and %+v after its confirmation, want one less", pending, done)
		}
		for a, err := range w.ledger.WholeActivity() {
			if err != nil || strings.Contains(a.Detail, "Müller") || strings.Contains(a.Detail, "1234567") {
				t.Errorf("the activity record has %q, %v", a.Detail, err)
			}
		}
	})
}

func TestNewDepartmentInheritsNoDestination(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		w.must(ledger.DropDepartment{Name: "ward", Node: "north", At: now()})
		w.succeed(w.visits["admin"].PutDepartment(t.Context(), "ward", true, fax.DepartmentEdit{Members: []string{"clerk"}}))
		w.tell("open private, clerk file billing !not-found, clerk file records")
	})
}

// The fax has not been read yet, so a strict request needs the override.
func TestOverrideIsOnRecordBesideAnOlderNode(t *testing.T) {
	register := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `[{"number":"1234567","name":"Quinn"}]`)
	}))
	defer register.Close()
	for peer, wantName := range map[int]string{ledger.Newest: "Quinn", ledger.Floor: ""} {
		synctest.Test(t, func(t *testing.T) {
			w := newFilingTeamAfter(t, "old-peer")
			w.setPeer(peer)
			l := fax.FilingLookup{Destination: "records", URL: register.URL + "?n={number}", Fill: []string{"Patient=number"}}
			w.succeed(w.visits["admin"].PutFilingLookup(t.Context(), fax.FilingLookupChange{FilingLookup: l}))
			w.must(ledger.OfferReading{Node: "south", OCR: true})
			w.must(ledger.ReadExisting{})
			clerk, r := w.visits["clerk"], fax.FilingRequest{Fax: "private", Papers: []fax.Paper{paperFor("1234567")}, Strict: true}
			if _, err := clerk.File(t.Context(), r); fax.KindOf(err) != fax.Unconfirmed {
				t.Fatalf("beside level %d, filing returns %v", peer, err)
			}
			r.AllowUnconfirmed = true
			filings, err := clerk.File(t.Context(), r)
			w.succeed(err)
			synctest.Wait()
			overrides := 0
			for a, err := range w.ledger.WholeActivity() {
				w.succeed(err)
				if a.What == string(fax.ActionOverrideDoubt) && a.Object == "private" {
					overrides++
				}
			}
			name := clerk.Caption(t.Context(), "private").Person
			if overrides != 1 || filings[0].Evidence != fax.EvidenceUnchecked || name != wantName {
				t.Errorf("beside level %d, the filing %+v for %q has %d overrides", peer, filings[0], name, overrides)
			}
		})
	}
}

func TestOlderClientKeepsNewerSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		admin := w.visits["admin"]
		put := func(older bool, fields ...fax.FilingField) {
			d := fax.FilingDestination{Name: "records", Kind: fax.KindMail, Address: "archive@example.org", Fields: fields}
			change := fax.FilingDestinationChange{FilingDestination: d, Replace: true, FromOlderClient: older}
			_, err := admin.PutFilingDestination(t.Context(), change)
			w.succeed(err)
		}
		kind := fax.FilingField{Name: "Kind", Choices: []string{"1", "2"}, Labels: []string{"1=Report", "2=Letter"}}
		put(false, patientField, kind, fax.FilingField{Name: "Day", Date: "YYYYMMDD"}, fax.FilingField{Name: "Surname"})
		l := fax.FilingLookup{Destination: "records", URL: "https://127.0.0.1/?n={number}", Fill: []string{"Patient=number", "Surname=name"}}
		w.succeed(admin.PutFilingLookup(t.Context(), fax.FilingLookupChange{FilingLookup: l}))
		put(true, patientField, fax.FilingField{Name: "Kind", Choices: []string{"2", "3"}}, fax.FilingField{Name: "Day"})
		stored, err := w.ledger.FilingDestination("records")
		w.succeed(err)
		lookups, err := admin.FilingLookups(t.Context())
		w.succeed(err)
		got := fmt.Sprint(stored.Fields[1].Labels, stored.Fields[2].Date, lookups[0].Fill)
		if want := "[2=Letter]YYYYMMDD[Patient=number]"; got != want {
			t.Errorf("the destination has %s, want %s", got, want)
		}
	})
}

func TestEarlierValuesStaySearchableUntilTheirCopyIsRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		for _, step := range []struct{ story, labels, reason string }{
			{"clerk file records, records silent, records down", "[Patient=1234567]", "No patient Müller; the destination may have a copy"},
			{"records refuses", "[Patient=1234567]", "No patient Müller; the destination may have a copy"},
			{"clerk file records, records refuses", "[Patient=1234567]", "No patient Müller; the destination may have a copy"},
			{"clerk file records corrected anyway, records confirms", "[Patient=7654321 Patient=1234567]", ""},
			{"other done", "[Patient=7654321]", ""},
			{"other undo", "[Patient=7654321 Patient=1234567]", ""},
			{"cli other done", "[Patient=7654321]", ""},
		} {
			w.tell(step.story)
			f, err := w.ledger.Received("batch")
			w.succeed(err)
			filings, err := w.ledger.Filings("batch")
			w.succeed(err)
			if reason := filings[len(filings)-1].Reason; fmt.Sprint(f.Labels) != step.labels || reason != step.reason {
				t.Errorf("after %q the labels are %q, and the reason is %q", step.story, f.Labels, reason)
			}
		}
	})
}

func TestTaskNamesTheCopyOfOtherPages(t *testing.T) {
	for story, want := range map[string]string{
		"clerk file records, records expires, clerk file records corrected anyway -1":                  "[] [{Patient 1234567}]",
		"clerk file records 2, records expires, clerk file billing corrected anyway":                   "[records] [{Patient 1234567}]",
		"clerk file billing, clerk file records, records expires, clerk file records corrected anyway": "[records billing] [{Patient 1234567}]",
		"clerk file records 2, records confirms, clerk send tech, clerk file records corrected anyway": "[] []", // tech lacks the part
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newFilingTeam(t)
			w.tell(story)
			last := w.filings[len(w.filings)-1]
			if got := fmt.Sprint(last.SurplusIn, last.SurplusFields); got != want || !last.Surplus {
				t.Errorf("%s: the task names %s, want %s", story, got, want)
			}
		})
	}
}
