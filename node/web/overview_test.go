package web

import (
	"context"
	"errors"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

func (*fakeDesk) Report(context.Context, fax.ReportFilter) (fax.Report, error) {
	return fax.Report{}, errors.ErrUnsupported
}

func TestEveryAdminPageIsInTheMenu(t *testing.T) {
	var paths []string
	for _, p := range slices.DeleteFunc(slices.Clone(panels), func(p panel) bool { return p.personal }) {
		paths = append(paths, p.Path)
	}
	for _, p := range topics {
		paths = append(paths, p.Path)
	}
	for _, path := range paths {
		if (pageData{Here: path, Me: fax.Session{Rights: fax.MayAdminister}}).AdminTabs() == nil {
			t.Errorf("%s is not in the menu", path)
		}
	}
	if (pageData{Here: reportsPath, Me: fax.Session{Rights: fax.MaySeeAll}}).AdminTabs() != nil {
		t.Error("a reader of reports gets the administration menu")
	}
}

func TestTiles(t *testing.T) {
	now := time.Date(2027, 3, 10, 12, 0, 0, 0, time.UTC)
	r := &request{Locale: catalog().Locale(locale.Match("en"), now)}
	up := fax.NodeStatus{Node: fax.Node{Site: "north"}, Alive: true, Lines: []fax.LineState{{State: "free"}}}
	lost := fax.NodeStatus{Lines: up.Lines}
	standby := fax.NodeStatus{Alive: true, Lines: []fax.LineState{{State: "answer-only", Fault: fax.FaultStandby}}}
	backup := func(days int) *fax.Activity { return &fax.Activity{At: fax.At(now.AddDate(0, 0, -days))} }
	for i, c := range []struct {
		got  tile
		want string
	}{
		{r.sitesTile([]fax.NodeStatus{up, up}), "1 good 2 servers online"},
		{r.sitesTile([]fax.NodeStatus{up, lost}), "2 bad 1 server is not"},
		{r.linesTile(nil), "0 warn"},
		{r.linesTile(slices.Repeat([]fax.NodeStatus{{Alive: true, Lines: []fax.LineState{{Channels: &fax.ChannelCounts{}}}}}, 2)), "1 good"},
		{r.linesTile([]fax.NodeStatus{up, lost}), "2 bad 1 out of service"},
		{r.linesTile([]fax.NodeStatus{standby, up, standby}), "1 good"},
		{r.linesTile([]fax.NodeStatus{standby, standby}), "1 bad"},
		{r.backupTile(nil, nil), "–  Not available"},
		{r.backupTile(&fax.Activity{}, nil), "– warn No backup"},
		{r.backupTile(backup(1), nil), "12:00 good"},
		{r.backupTile(backup(3), nil), "12:00 warn"},
		{r.alarmsTile(0, 2), "0 warn 2 warnings"},
	} {
		if got := c.got.Value + " " + c.got.State.Colour + " " + c.got.State.Text; !strings.HasPrefix(got, c.want) {
			t.Errorf("tile %d is %q, want %q", i, got, c.want)
		}
	}
}

func TestSlowPartsOfTheOverviewRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &request{Server: &Server{ctx: t.Context()}, Request: httptest.NewRequest("GET", "/admin", nil)}
		var cache throttled[bool]
		scans := 0
		for began := time.Now(); time.Since(began) < 5*time.Minute; time.Sleep(time.Second) {
			cache.get(r, func(r *request) bool { scans++; <-r.Context().Done(); return false })
		}
		if scans != 5 {
			t.Errorf("%d scans in five minutes, want 5", scans)
		}
	})
}

func TestSettingsInPlainWords(t *testing.T) {
	r := &request{Locale: catalog().Locale(locale.Match("en"), time.Time{})}
	for _, s := range agreed.List(nil) {
		if got := r.settingValue(s); got == "0 seconds" || s.Name == "activity-retention" && got != "forever" {
			t.Errorf("%s is shown as %q", s.Name, got)
		}
		for word := range strings.FieldsSeq(settingChoices[s.Name]) {
			if _, _, err := agreed.Check(s.Name, word); err != nil || valueWords[word] == "" {
				t.Errorf("the choice %s of %s has the label %q: %v", word, s.Name, valueWords[word], err)
			}
		}
	}
}
