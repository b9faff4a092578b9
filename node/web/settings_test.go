package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) Profile(context.Context) ([]fax.Setting, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.profile, nil
}

func (o *fakeDesk) SetProfile(_ context.Context, settings []fax.Setting) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.profile = settings
	return nil
}

// Notification settings are saved in the profile and shown again.
func TestNotices(t *testing.T) {
	b, o := open(t)
	b.signIn()
	ticked := func(w *httptest.ResponseRecorder) (all string) {
		for _, n := range notices {
			if strings.Contains(w.Body.String(), `name="`+n.key+`" checked`) {
				all += n.key + " "
			}
		}
		return all
	}
	if got := ticked(b.get("/me")); got != "notify.received notify.sent notify.failed " {
		t.Errorf("without a profile: %s", got)
	}
	saved := b.post("/me/notices", url.Values{"notify.failed": {"on"}, "notify.each": {"on"}, "send.at": {"18:00"}})
	if got := ticked(b.get(saved.Header().Get("Location"))); saved.Code != http.StatusSeeOther || got != "notify.failed notify.each " {
		t.Errorf("%d: %s", saved.Code, got)
	}
	for key, want := range map[string]string{"notify.received": "off", "notify.sent": "off", "notify.failed": "", "notify.page": "", "notify.each": "on", "send.at": ""} {
		if got := o.profile.Get(key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	r := &request{Locale: english(time.Now()), Server: &Server{cfg: Config{Desk: fakeLogin{o}}}, Request: httptest.NewRequest(http.MethodGet, "/news", nil), visit: &visit{fullVisit: complete(o)}}
	for kind, quiet := range map[fax.EventKind]bool{fax.EventReceived: true, fax.EventAssigned: true, fax.EventSent: true, fax.EventFailed: false, fax.EventComment: false} {
		if r.muted(kind) != quiet {
			t.Errorf("%s: quiet is %v", kind, !quiet)
		}
	}
}

// A muted event still refreshes the page.
func TestMutedEvents(t *testing.T) {
	w := httptest.NewRecorder()
	s := &stream{locale: english(time.Now()), w: w, muted: func(k fax.EventKind) bool { return k == fax.EventSent }}
	s.event(fax.Event{Seq: 1, Kind: fax.EventSent, Fax: "j1"})
	s.event(fax.Event{Seq: 2, Kind: fax.EventFailed, Fax: "j2"})
	if got := w.Body.String(); strings.Contains(got, "was sent") || !strings.Contains(got, `"fax":"j1"`) || !strings.Contains(got, "was not sent") {
		t.Errorf("said %s", got)
	}
}

func TestSetCover(t *testing.T) {
	b, o := open(t)
	b.signIn()
	if w := b.post("/me/cover", url.Values{"cover.company": {" Harbour Clinic "}, "send.cover": {"on"}, "send.at": {"18:00"}}); w.Code != http.StatusSeeOther {
		t.Fatalf("%d\n%s", w.Code, w.Body)
	}
	if p := o.profile; p.Get("cover.company") != "Harbour Clinic" || !p.On("send.cover") || p.Get("send.at") != "" {
		t.Errorf("the profile is %+v", p)
	}
}

// Clearing a box that the profile has ticked overrides the profile.
func TestDraftOverridesProfile(t *testing.T) {
	d := newDraft(fax.Profile{{Key: "send.cover", Value: "on"}, {Key: "send.resolution", Value: "best"}, {Key: "send.priority", Value: "urgent"}, {Key: "send.image", Value: "plain"}})
	d.Uploads, d.Zone = []string{"u1"}, time.UTC
	order := func() fax.Order {
		o, err := d.order()
		if err == nil {
			err = d.schedule(&o)
		}
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	if o := order(); o.Cover == nil || o.Layout.Resolution != "" || o.Layout.Image != "plain" || o.Effort.Priority != fax.Urgent || o.Defaults.Except != nil {
		t.Errorf("as shown: %+v, %+v", o, o.Defaults)
	}
	d.Cover, d.Sharp, d.Plain, d.Urgent, d.When = false, false, false, false, "now"
	if o := order(); o.Cover != nil || o.Layout.Resolution != "auto" || o.Layout.Image != "auto" || !slices.Equal(o.Defaults.Except, []string{"send.cover", "send.priority", "send.at"}) {
		t.Errorf("cleared: %+v, %+v", o, o.Defaults)
	}
}
