package clientconn

import (
	"context"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// redactedRecord is an activity record with one redacted entry.
type redactedRecord struct {
	Visit
	holder []byte
}

func (r redactedRecord) Session() fax.Session { return fax.Session{Holder: r.holder} }

func (redactedRecord) Activity(_ context.Context, f fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	if f.Vouched {
		return []fax.Activity{{Vouched: "signature"}}, 0, nil
	}
	return []fax.Activity{{}}, 0, nil
}

func TestExportByFirstRelease(t *testing.T) {
	for name, tt := range map[string]struct {
		holder  []byte
		filter  fax.ActivityFilter
		refused bool
	}{
		"old export":  {nil, fax.ActivityFilter{Before: 9, Limit: 5}, true},
		"old listing": {nil, fax.ActivityFilter{Before: 9, Newest: true}, false},
		"new export":  {[]byte{1}, fax.ActivityFilter{Before: 9, Vouched: true}, false},
		"new range":   {[]byte{1}, fax.ActivityFilter{Before: 9}, false},
	} {
		entries, _, err := findActivity(t.Context(), redactedRecord{holder: tt.holder}, tt.filter)
		if tt.refused != (fax.KindOf(err) == fax.Unsupported) || tt.refused == (len(entries) == 1) {
			t.Errorf("%s: %v, %v", name, entries, err)
		}
	}
}
