package web

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

func TestTrunkAndMailKeysAreNamed(t *testing.T) {
	c := newCluster(t)
	b, rawLabel := c.browser(fax.Administrator), regexp.MustCompile(`<label for="[^"]*">[A-Z0-9]+</label>`)
	for _, path := range []string{trunkTopic.Path, mailTopic.Path} {
		page := b.get(path).Body.String()
		if raw := rawLabel.FindAllString(page, -1); raw != nil || !strings.Contains(page, "Trusted certificates") {
			t.Errorf("%s: name these keys in setting_groups.go: %s", path, raw)
		}
	}
	c.setUp(c.admin.SetClusterSetting(t.Context(), "MAIL.WEBURL", "https://old.example.com"))
	if !strings.Contains(b.get(mailTopic.Path).Body.String(), "https://old.example.com") {
		t.Error("a value that is in force is hidden")
	}
}

func TestTrunkCardShowsOnlyItsOwn(t *testing.T) {
	r := &request{Locale: english(time.Time{})}
	card := r.trunkCard(trunkstate.Trunk{Name: "620@pbx", State: trunkstate.Suspect, Servers: []trunkstate.Server{{Node: "north", Line: "line1"}}},
		[]calls.Call{{ID: "other", Node: "north", Line: "line2"}, {ID: "own", Node: "north", Line: "line1"}},
		[]fax.TrunkLesson{{Trunk: "621@pbx", Topic: fax.LessonAddress, Value: "192.0.2.1"}, {Trunk: "620@pbx", Site: "Ulm", Topic: fax.LessonAddress, Value: "192.0.2.2"}})
	if card.Badge.Text != "Calls keep failing" || len(card.Failures) != 1 || !strings.HasSuffix(card.Failures[0].Address, "=own") ||
		len(card.Lessons) != 1 || !strings.Contains(card.Lessons[0], "192.0.2.2. (Site Ulm") {
		t.Errorf("%+v", card)
	}
	saved := &topicPage{Section: "LINE1", Trunks: []trunkCard{card, {Trunk: trunkstate.Trunk{Section: "LINE1", State: trunkstate.Unused}}}}
	if r.markStarting(saved); saved.Trunks[0].Badge != card.Badge || saved.Trunks[1].Badge.Text != r.T("Starting") {
		t.Errorf("after saving LINE1: %+v", saved.Trunks)
	}
}

func TestAllowAddress(t *testing.T) {
	c := newCluster(t)
	edits := []fax.SettingEdit{{Name: "LINE1.SERVER", Value: "192.0.2.1"}, {Name: "LINE1.ALLOW", Value: "192.0.2.2"}}
	must(c.admin.ChangeSettings(t.Context(), edits))(t)
	b := c.browser(fax.Administrator)
	for _, address := range []string{"192.0.2.3", "192.0.2.3", "0.0.0.0/0"} {
		b.post(trunkTopic.Path+"?line=LINE1", url.Values{"do": {"allow"}, "address": {address}})
	}
	if !strings.Contains(b.get(trunkTopic.Path+"?line=LINE1").Body.String(), `value="192.0.2.2,192.0.2.3"`) {
		t.Errorf("stored: %+v", must(c.admin.StoredSettings(t.Context()))(t))
	}
}

func TestLockedSettingsAreChosen(t *testing.T) {
	b := newCluster(t).browser(fax.Administrator)
	for query, want := range map[string]string{"": `name="key"><option`, "?key=send.cover": `name="value"><option value="on"`, "?key=send.margin": `name="value" type="number"`} {
		if !strings.Contains(b.get(policyPanel.Path+query).Body.String(), want) {
			t.Errorf("the page for %q lacks %s", query, want)
		}
	}
}

func TestUndoTakesBackEveryKindOfSetting(t *testing.T) {
	c, ctx := newCluster(t), t.Context()
	state := func() (all []string) {
		for _, r := range must(c.admin.PolicyRules(ctx))(t) {
			all = append(all, r.Key+r.Value+map[bool]string{true: " locked"}[r.Locked])
		}
		for _, s := range must(c.admin.StoredSettings(ctx))(t) {
			all = append(all, s.Name+s.Value)
		}
		for _, s := range must(c.admin.ClusterSettings(ctx))(t) {
			all = append(all, s.Name+s.Value)
		}
		return all
	}
	var before [][]string
	for _, r := range []fax.PolicyRule{{Key: "HEADER.NAME", Value: "Clinic"}, {Key: "send.cover", Value: "on"}, {Key: "alarm-delay", Value: "5m"},
		{Key: "send.cover", Value: "on", Locked: true}, {Key: "send.cover"}, {Key: "send.margin", Value: "5"}} {
		if before = append(before, state()); strings.HasPrefix(r.Key, "send.") {
			c.setUp(c.admin.PutPolicy(ctx, []fax.PolicyRule{r}))
		} else {
			c.setUp(c.admin.SetClusterSetting(ctx, r.Key, r.Value))
		}
	}
	c.setUp(c.admin.PutPolicy(ctx, []fax.PolicyRule{{Key: "send.margin", Value: "5"}})) // no change
	for i, want := range slices.Backward(before) {
		if must(c.admin.UndoSettings(ctx, 0))(t); !slices.Equal(state(), want) {
			t.Fatalf("after undoing change %d: %q, want %q", i+1, state(), want)
		}
	}
}

func TestMailFormOffersAlarms(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	offered := func() bool { return strings.Contains(b.get(mailTopic.Path).Body.String(), "Nobody gets alarms") }
	if b.submit(mailTopic.Path, "do=save&MAIL.SERVER=192.0.2.1&MAIL.FROM=fax@example.com"); !offered() {
		t.Fatal("no offer")
	}
	b.post(mailTopic.Path, url.Values{"do": {"alarms"}, "address": {"it@example.com"}})
	if got := must(c.admin.MailAccounts(t.Context()))(t); offered() || len(got) != 1 || got[0].Account != "clerk" || got[0].Address != "it@example.com" {
		t.Errorf("the mail settings are %+v", got)
	}
}

func TestSupersededSettingsAppearWhileSet(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	for name, path := range map[string]string{"TELEPHONE.CALLOWNNUMBERS": locationTopic.Path, "separate-calls": "/admin/settings"} {
		shown := func() bool {
			return strings.Contains(b.get(path).Body.String(), strings.TrimPrefix(name, "TELEPHONE."))
		}
		if shown() {
			t.Errorf("%s offers %s", path, name)
		}
		c.setUp(c.admin.SetClusterSetting(t.Context(), name, "1"))
		if !shown() {
			t.Errorf("%s hides the value of %s", path, name)
		}
	}
}
