package api

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Suggestions holds the texts of a fax that fit a destination's fields.
type Suggestions struct {
	Items []fax.FieldSuggestion `json:"items"` // they may be misread, so a person must confirm them
	State fax.ReadingState      `json:"state"` // while it is pending, there may be more later
}

// TestPaper is a request to test a destination.
type TestPaper struct {
	Fields map[string]string `json:"fields,omitempty"` // by name; an omitted field is TEST, or its first choice
}

// PersonSearch is a search in a records system.
type PersonSearch struct {
	Search string `json:"search"` // a number, or three letters of a surname with an optional given name and date of birth
}

var filingOperations = []operation{
	{
		Method: http.MethodGet, Path: "/usable-destinations", ID: "listUsableDestinations",
		Says:   "List the names and fields of the destinations into which the account may file.",
		Answer: Page[fax.FilingDestination]{},
		handle: fullList(func(c *call) ([]fax.FilingDestination, error) { return c.visit.UsableDestinations(c.Context()) }),
	},
	{
		Method: http.MethodGet, Path: "/faxes/{id}/suggestions/{name}", ID: "suggestFields",
		Says:   "Find values for the fields of the named destination on the pages of a received fax.",
		Answer: Suggestions{},
		handle: jsonResult(func(c *call) (Suggestions, error) {
			found, state, err := c.visit.SuggestFields(c.Context(), c.PathValue("id"), c.PathValue("name"))
			return Suggestions{append([]fax.FieldSuggestion{}, found...), state}, err
		}),
	},
	{
		Method: http.MethodGet, Path: "/faxes/{id}/people/{name}", ID: "listCandidates",
		Says:   "List the people in the records system of the named destination whom the pages of a received fax name.",
		Answer: fax.FoundPeople{},
		handle: jsonResult(func(c *call) (fax.FoundPeople, error) {
			return c.visit.Candidates(c.Context(), c.PathValue("id"), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodPost, Path: "/faxes/{id}/people/{name}", ID: "searchPeople",
		Says:   "Search the records system of the named destination for the person of a received fax.",
		Body:   PersonSearch{},
		Answer: fax.FoundPeople{},
		handle: jsonResult(func(c *call) (fax.FoundPeople, error) {
			var q PersonSearch
			if err := c.read(&q); err != nil {
				return fax.FoundPeople{}, err
			}
			found, err := c.visit.SearchPeople(c.Context(), c.PathValue("id"), c.PathValue("name"), q.Search)
			found.People = append([]fax.FoundPerson{}, found.People...)
			return found, err
		}),
	},
	{
		Method: http.MethodPost, Path: "/faxes/{id}/filings", ID: "fileFax",
		Says:    "Send the papers in a received fax to destinations, all or none. For each outcome, call listFilings with the filing's fax.",
		Body:    fax.FilingRequest{},
		Answer:  Page[fax.Filing]{},
		Creates: true,
		handle:  fullList((*call).fileFax),
	},
	{
		Method: http.MethodGet, Path: "/faxes/{id}/filings", ID: "listFilings",
		Says:   "List the filings of a fax with their state. Selected pages are filed as a fax of their own.",
		Answer: Page[fax.Filing]{},
		handle: fullList(func(c *call) ([]fax.Filing, error) { return c.visit.Filings(c.Context(), c.PathValue("id")) }),
	},
	{
		Method: http.MethodGet, Path: "/destinations", ID: "listDestinations",
		Says:   "List all destinations for filing, with their settings.",
		Answer: Page[fax.FilingDestination]{},
		handle: fullList(func(c *call) ([]fax.FilingDestination, error) { return c.visit.FilingDestinations(c.Context()) }),
	},
	{
		Method: http.MethodPut, Path: "/destinations/{name}", ID: "putDestination",
		Says:   "Add or replace a destination. The token is a webhook's signing secret if that is new, and otherwise empty.",
		Body:   fax.FilingDestinationChange{},
		Answer: Secret{},
		handle: jsonResult((*call).putDestination),
	},
	{
		Method: http.MethodDelete, Path: "/destinations/{name}", ID: "deleteDestination",
		Says:   "Delete a destination. Its pending papers return to their teams. The operation listDestinationDependents shows them.",
		handle: noContent(func(c *call) error { return c.visit.DropFilingDestination(c.Context(), c.PathValue("name")) }),
	},
	{
		Method: http.MethodPost, Path: "/destinations/{name}/test", ID: "testDestination",
		Says:   "Send a made-up paper, and wait up to 45 seconds for its delivery. The test has passed unless failed is set.",
		Body:   TestPaper{},
		Answer: fax.Delivery{},
		handle: jsonResult(func(c *call) (fax.Delivery, error) {
			var q TestPaper
			if err := c.read(&q); err != nil {
				return fax.Delivery{}, err
			}
			return c.visit.TestFilingDestination(c.Context(), c.PathValue("name"), q.Fields)
		}),
	},
	{
		Method: http.MethodGet, Path: "/lookups", ID: "listLookups",
		Says:   "List the lookups of all destinations, without their secrets.",
		Answer: Page[fax.FilingLookup]{},
		handle: fullList(func(c *call) ([]fax.FilingLookup, error) { return c.visit.FilingLookups(c.Context()) }),
	},
	{
		Method: http.MethodPut, Path: "/lookups/{name}", ID: "putLookup",
		Says:   "Set the lookup of the named destination. Papers can then be filed only under numbers that it confirms.",
		Body:   fax.FilingLookupChange{},
		handle: noContent((*call).putLookup),
	},
	{
		Method: http.MethodDelete, Path: "/lookups/{name}", ID: "deleteLookup",
		Says: "Remove the lookup of the named destination.",
		handle: noContent(func(c *call) error {
			return c.visit.PutFilingLookup(c.Context(), fax.FilingLookupChange{FilingLookup: fax.FilingLookup{Destination: c.PathValue("name")}})
		}),
	},
	{
		Method: http.MethodPost, Path: "/lookups/{name}/test", ID: "testLookup",
		Says:   "Search with the lookup of the named destination, and report each request. The test has passed unless failure is set.",
		Body:   PersonSearch{},
		Answer: fax.LookupTest{},
		handle: jsonResult(func(c *call) (fax.LookupTest, error) {
			var q PersonSearch
			if err := c.read(&q); err != nil {
				return fax.LookupTest{}, err
			}
			test, err := c.visit.TestFilingLookup(c.Context(), c.PathValue("name"), q.Search)
			test.People = append([]fax.FoundPerson{}, test.People...)
			return test, err
		}),
	},
}

func (c *call) putLookup() error {
	var q fax.FilingLookupChange
	q.Destination = c.PathValue("name")
	if err := c.read(&q); err != nil {
		return err
	}
	if fax.Fold(q.Destination) != fax.Fold(c.PathValue("name")) || strings.TrimSpace(q.URL) == "" {
		return fax.Errorf(fax.Invalid, "the body needs a url, and cannot name another destination than the path")
	}
	return c.visit.PutFilingLookup(c.Context(), q)
}

func (c *call) fileFax() ([]fax.Filing, error) {
	key, err := c.key()
	q := fax.FilingRequest{Fax: c.PathValue("id"), Key: key}
	if err := cmp.Or(err, c.read(&q)); err != nil {
		return nil, err
	}
	return c.visit.File(c.Context(), q)
}

func (c *call) putDestination() (Secret, error) {
	q := fax.FilingDestinationChange{Replace: true}
	q.Name = c.PathValue("name")
	if err := c.read(&q); err != nil {
		return Secret{}, err
	}
	if fax.Fold(q.Name) != fax.Fold(c.PathValue("name")) {
		return Secret{}, fax.Errorf(fax.Invalid, "the name in the body differs from the one in the path; a destination cannot be renamed")
	}
	secret, err := c.visit.PutFilingDestination(c.Context(), q)
	return Secret{secret}, err
}
