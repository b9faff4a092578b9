package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSettings(t *testing.T) {
	l := fresh(t)
	put := func(name, value string) PutSetting {
		return PutSetting{Setting: fax.ClusterSetting{Name: name, Value: value, By: "admin", At: 5, Meaning: "not kept"}, Node: "north"}
	}
	must(t, l, put("waits", "1m"))
	must(t, l, put("calls", "3"))
	must(t, l, put("waits", "2m"))
	refused(t, l, fax.Invalid, put("", "1"))
	refused(t, l, fax.Invalid, put("a", strings.Repeat("x", fax.MaxAgreed+1)))
	reset := put("calls", "")
	reset.Default = true
	must(t, l, reset)
	must(t, l, reset)
	got, err := l.Settings()
	if err != nil || len(got) != 1 || got[0] != (fax.ClusterSetting{Name: "waits", Value: "2m", By: "admin", At: 5}) {
		t.Errorf("%+v, %v", got, err)
	}
}
