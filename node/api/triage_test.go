package api

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestExactFilters(t *testing.T) {
	c := newCluster(t)
	c.PutJob(fax.Job{ID: "job1", Submitted: 1, Owner: "clerk", Labels: []string{"mrn=771", "Müller, J."}}, []byte("1"))
	c.PutJob(fax.Job{ID: "job2", Submitted: 2, Owner: "admin", Labels: []string{"mrn=771"}}, []byte("2"))
	c.PutJob(fax.Job{ID: "job3", Submitted: 3, Owner: "clerk", Labels: []string{"mrn=77123"}, Title: "mrn=771"}, []byte("3"))
	for query, want := range map[string]string{
		"label=mrn=771":             "job2job1",
		"label=mrn=771&limit=1":     "job2",
		"label=mrn=771&owner=CLERK": "job1",
		"label=M%C3%BCller,+J.":     "job1",
		"owner=clerk":               "job3job1",
		"label=mrn=77":              "",
	} {
		got := ""
		for _, item := range c.call(c.admin, "GET /search?"+query, "", 200)["items"].([]any) {
			got += item.(map[string]any)["outgoing"].(map[string]any)["id"].(string)
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
	if items := c.call(c.clerk, "GET /search?owner=admin", "", 200)["items"].([]any); len(items) > 0 {
		t.Errorf("a clerk finds %v", items)
	}
	c.call(c.admin, "GET /search?label=", "", 422) // an unset variable must not list every patient
	c.administer("GET /report?by=label:mrn", "", 200)
}
