package web

import (
	"net/http/httptest"
	"regexp"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestBothFormsOfAnEventHaveOneKey(t *testing.T) {
	w := httptest.NewRecorder()
	s := &stream{locale: english(time.Now()), w: w, muted: func(fax.EventKind) bool { return false }}
	s.event(fax.Event{Seq: fax.Tentative + 1, Kind: fax.EventRetry, Fax: "j1", At: 1})
	s.event(fax.Event{Seq: 1, Kind: fax.EventRetry, Fax: "j1", At: 1})
	s.event(fax.Event{Seq: 2, Kind: fax.EventRetry, Fax: "j1", At: 2})
	keys := regexp.MustCompile(`"key":"\w+"`).FindAllString(w.Body.String(), -1)
	if len(keys) != 3 || keys[0] != keys[1] || keys[1] == keys[2] {
		t.Errorf("keys: %q, want two equal ones and another", keys)
	}
}
