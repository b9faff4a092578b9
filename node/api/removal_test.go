package api

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestDeleteDepartmentWithSuccessor(t *testing.T) {
	c := newCluster(t)
	c.Apply(ledger.PutDepartment{Name: "ward", New: true}, ledger.PutDepartment{Name: "lab", New: true})
	c.PutReceived(fax.ReceivedFax{ID: "fax1", Departments: []string{"ward"}}, []byte("1"))
	const hasFax = `{"items":[{"kind":"received","count":1,"items":[{"name":"fax1"}]}]}`
	c.call(c.clerk, "GET /departments/ward/dependents", "", 403)
	c.administer("DELETE /departments/ward?successor=nobody", "", 404)
	c.administer("DELETE /departments/ward?successor=Ward", "", 422)
	c.shows("/departments/ward/dependents", hasFax)
	c.administer("DELETE /departments/ward?successor=lab", "", 204)
	c.shows("/departments/lab/dependents", hasFax)
	c.administer("GET /departments/ward/dependents", "", 404)
}
