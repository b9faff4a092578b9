package cli

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Each notify and sound setting affects only its own event kinds.
func TestPreferences(t *testing.T) {
	kinds := []fax.EventKind{fax.EventReceived, fax.EventAssigned, fax.EventSent, fax.EventFailed, fax.EventPage, fax.EventMessage}
	for _, c := range []struct {
		key    string
		silent []fax.EventKind
	}{
		{"notify.received", kinds[:2]}, {"notify.sent", kinds[2:3]}, {"notify.failed", kinds[3:4]}, {"notify.page", kinds[4:5]}, {"notify.other", nil},
	} {
		w := Preferences{fax.Profile{{Key: c.key, Value: "off"}, {Key: strings.Replace(c.key, "notify", "sound", 1), Value: "bell"}}}
		for _, k := range kinds {
			if is := slices.Contains(c.silent, k); w.Notifies(k) == is || (w.Sound(k) == "bell") != is {
				t.Errorf("%s=off: %s is notified: %v, with the sound %q", c.key, k, w.Notifies(k), w.Sound(k))
			}
		}
	}
	if w := (Preferences{fax.Profile{{Key: "sound.sent", Value: "off"}}}); w.Sound(fax.EventSent) != "" {
		t.Error("off is a sound")
	}
}

// The profile determines the columns and order of lists.
func TestArrange(t *testing.T) {
	for _, c := range []struct {
		columns, order, head string
		rows                 [][]string
	}{
		{"", "", "FAX PAGES FROM", [][]string{{"b", "2", "x"}, {"a", "1", "y"}}},
		{"from, fax,title,fax", "newest", "FROM FAX", [][]string{{"x", "b"}, {"y", "a"}}},
		{"title", "oldest", "FAX PAGES FROM", [][]string{{"a", "1", "y"}, {"b", "2", "x"}}},
	} {
		w := Preferences{fax.Profile{{Key: "view.columns", Value: c.columns}, {Key: "view.order", Value: c.order}}}
		head, rows := w.arrange("FAX PAGES FROM", [][]string{{"b", "2", "x"}, {"a", "1", "y"}})
		if head != c.head || !reflect.DeepEqual(rows, c.rows) {
			t.Errorf("%q, %q: %s %q", c.columns, c.order, head, rows)
		}
	}
}
