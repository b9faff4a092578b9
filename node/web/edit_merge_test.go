package web

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMergeEdit(t *testing.T) {
	for _, c := range []struct {
		name, loaded, typed, current, want string
		conflict                           bool
	}{
		{"other field", "a=1&b=1", "a=2&b=1", "a=1&b=3", "a=2&b=3", false},
		{"same change", "a=1", "a=2", "a=2", "a=2", false},
		{"same field", "a=1&b=1", "a=2&b=1", "a=3&b=3", "a=2&b=3", true},
		{"cleared here", "a=1", "a=", "a=1", "a=", false},
		{"boxes changed elsewhere", "a=1&x=on", "a=1&x=on", "a=1&y=on", "a=1&y=on", false},
		{"boxes changed here", "a=1&x=on", "a=1&y=on", "a=1&x=on", "a=1&y=on", false},
		{"revoked right", "right=1&right=2", "right=1&right=2&right=4", "right=1", "right=1&right=4", false},
		{"granted right", "right=1&right=2", "right=1", "right=1&right=2&right=8", "right=1&right=8", false},
		{"line ends", "a=1%0A2", "a=1%0D%0A2", "a=3", "a=3", false},
		{"form of an earlier release", "", "a=1", "a=3&b=3", "a=1", false},
	} {
		typed, _ := url.ParseQuery(c.typed)
		current, _ := url.ParseQuery(c.current)
		typed.Set(loadedField, c.loaded)
		r := &request{Request: &http.Request{PostForm: typed}}
		if err := r.mergeEdit(current); (fax.KindOf(err) == fax.Conflict) != c.conflict {
			t.Errorf("%s: error %v", c.name, err)
		}
		if err := r.mergeEdit(current); err != nil {
			t.Errorf("%s: saving again: %v", c.name, err)
		}
		if typed.Del(loadedField); typed.Encode() != c.want {
			t.Errorf("%s: got %s, want %s", c.name, typed.Encode(), c.want)
		}
	}
}

// Each edit form carries its loaded values, and its handler compares them with the record.
func TestEditFormsDetectChanges(t *testing.T) {
	cluster := withRules(t)
	b := cluster.browser(fax.MayAdminister)
	for _, c := range []struct{ page, action, field string }{
		{"/admin/routes?department=Wards", "/admin/routes/department", "members"},
		{"/admin/routes?number=0301&caller=", "/admin/routes/route", "accounts"},
		{"/admin/routes", "/admin/routes/default", "accounts"},
		{"/admin/routes?rule=" + url.QueryEscape(everyField.Name), "/admin/routes/rule", "accounts"},
		{"/admin/dialling?change=last", "/admin/dialling/rule", "numbers"},
	} {
		m := regexp.MustCompile(`action="` + c.action + `".*name="loaded" value="([^"]+)"`).FindStringSubmatch(b.get(c.page).Body.String())
		if m == nil {
			t.Fatalf("%s has no loaded values", c.page)
		}
		typed := fields(html.UnescapeString(m[1]))
		typed.Set(c.field, "older")
		typed = withLoaded(typed)
		typed.Set(c.field, "mine")
		if w, saved := b.post(c.action, typed), cluster.changes(); w.Code != http.StatusConflict || saved != "" {
			t.Errorf("%s: status %d, saved %v", c.action, w.Code, saved)
		}
	}
}

func TestSendTimeAroundClockChange(t *testing.T) {
	for _, c := range []struct{ zone, day, hour, want string }{
		{"Europe/Berlin", "2027-03-28", "01:59", "00:59"},
		{"Europe/Berlin", "2027-03-28", "02:30", ""},
		{"Europe/Berlin", "2027-03-28", "03:00", "01:00"},
		{"America/New_York", "2027-03-14", "02:30", ""},
	} {
		at, err := parseDayAndHour(c.day, c.hour, loadZone(c.zone))
		got := ""
		if err == nil {
			got = at.Time().In(time.UTC).Format("15:04")
		}
		if got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}
