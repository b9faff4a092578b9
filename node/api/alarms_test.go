package api

import (
	"testing"
)

func TestAlarms(t *testing.T) {
	c := newCluster(t)
	if err := c.SetAlarm("a1", "west", "node west does not respond"); err != nil {
		t.Fatal(err)
	}
	c.call(c.clerk, "GET /alarms", "", 403)
	c.shows("/alarms", `{"items":[{"id":"a1","kind":"node","node":"west","ended":null}]}`)
	c.administer("POST /alarms/a1/acknowledge", "", 204)
	c.shows("/alarms", `{"items":[{"acknowledged_by":"admin/test"}]}`)
}
