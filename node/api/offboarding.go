package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// dependentsOperation returns the operation that lists what the deletion of an object affects.
func dependentsOperation(kind fax.ObjectKind, id string) operation {
	return operation{
		Method: http.MethodGet,
		Path:   "/" + string(kind) + "s/{name}/dependents",
		ID:     id,
		Says:   "List what the deletion of the " + string(kind) + " would affect.",
		Answer: Page[fax.ReferenceList]{},
		handle: fullList(func(c *call) ([]fax.ReferenceList, error) {
			return c.visit.Dependents(c.Context(), kind, c.PathValue("name"))
		}),
	}
}

var offboardingOperations = []operation{
	dependentsOperation(fax.ObjectAccount, "listAccountDependents"),
	dependentsOperation(fax.ObjectDepartment, "listDepartmentDependents"),
	dependentsOperation(fax.ObjectDestination, "listDestinationDependents"),
	{
		Method: http.MethodPost,
		Path:   "/accounts/{name}/block",
		ID:     "blockAccount",
		Says: "Block an account of any source: end its sessions and API tokens, and hold its pending faxes. " +
			"An API token cannot lift the block.",
		handle: noContent(func(c *call) error { return c.visit.BlockAccount(c.Context(), c.PathValue("name"), true) }),
	},
	{
		Method: http.MethodGet,
		Path:   "/accounts/{name}/references",
		ID:     "listReferences",
		Says:   "List the faxes, routes, rules, webhooks, memberships, tokens and mail addresses that refer to an account.",
		Answer: Page[fax.ReferenceList]{},
		handle: fullList(func(c *call) ([]fax.ReferenceList, error) {
			return c.visit.References(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/accounts/{name}/offboard",
		ID:     "offboardAccount",
		Says: "Block an account, and hand what refers to it to a successor or end it. " +
			"The response lists the references as they were before. Handing over faxes also needs the scope \"assign\".",
		Body:   fax.Offboarding{},
		Answer: Page[fax.ReferenceList]{},
		handle: fullList(func(c *call) ([]fax.ReferenceList, error) {
			var plan *fax.Offboarding
			if err := c.read(&plan); err != nil {
				return nil, err
			}
			if plan == nil { // an empty plan ends everything
				return nil, fax.Errorf(fax.Invalid, "missing JSON request body; see %s/openapi.json", Base)
			}
			return c.visit.Offboard(c.Context(), c.PathValue("name"), *plan)
		}),
	},
}
