package lessons

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestCache(t *testing.T) {
	var first Cache
	first.Learn(fax.LessonAddress, "", "192.0.2.1", time.Hour)
	first.Learn(fax.LessonFrom, "", "account", time.Hour)
	stored := first.Sync("pbx", "north", nil)
	for name, test := range map[string]struct {
		site       string
		overridden []string
		address    string
	}{
		"same site":    {"north", nil, "192.0.2.1"},
		"another site": {"south", nil, ""},
		"a setting":    {"north", []string{fax.LessonAddress}, ""},
	} {
		c := Cache{Overridden: test.overridden}
		c.Sync("pbx", test.site, stored)
		revoked := c.Sync("pbx", test.site, stored)
		if got := c.Recall(fax.LessonAddress)[""]; got != test.address || c.Recall(fax.LessonFrom)[""] != "account" || len(revoked) != len(test.overridden) {
			t.Errorf("%s: knows %v, and revokes %v", name, c.known, revoked)
		}
	}

	first.Learn(fax.LessonFrom, "", "account", time.Hour)
	first.Learn(fax.LessonAddress, "", "192.0.2.2", time.Hour) // while its predecessor is being stored
	for _, l := range stored {
		first.Saved(l)
	}
	if unsaved := first.Sync("pbx", "north", stored); len(unsaved) != 1 || unsaved[0].Value != "192.0.2.2" {
		t.Errorf("unsaved: %v", unsaved)
	}
}
