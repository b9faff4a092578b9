package lookup

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// The elements of FHIR R4 that a lookup reads. encoding/json matches their names regardless of case.
type (
	bundle struct {
		ResourceType string
		Total        int
		Link         []struct{ Relation string }
		Entry        []struct{ Resource json.RawMessage }
	}
	resource struct {
		ResourceType string
		Issue        []struct{ Severity string } // of an OperationOutcome
	}
	patient struct {
		Identifier []struct{ Use, System, Value string }
		Active     *bool
		Name       []humanName
		BirthDate  string
		Link       []struct{ Type string }
	}
	humanName struct {
		Use, Text, Family string
		Given             []string
	}
)

var errOutcome = fax.Errorf(fax.Unavailable, "the FHIR server has reported an error")

func parseBundle(body []byte, system string) (r response, err error) {
	var b bundle
	err = json.Unmarshal(body, &b)
	switch {
	case b.ResourceType == "OperationOutcome":
		return r, errOutcome
	case err != nil || b.ResourceType != "Bundle":
		return r, errNoList
	case system == "":
		return r, errNoSystem
	}
	patients := 0
	for _, entry := range b.Entry {
		var head resource
		var p patient
		if json.Unmarshal(entry.Resource, &head) != nil || head.ResourceType == "Patient" && json.Unmarshal(entry.Resource, &p) != nil {
			return r, errNoList
		}
		for _, issue := range head.Issue {
			if issue.Severity == "error" || issue.Severity == "fatal" {
				return r, errOutcome
			}
		}
		if head.ResourceType != "Patient" {
			continue
		}
		patients++
		x, err := p.record(system)
		if err != nil {
			return r, err
		}
		r.unnumbered = r.unnumbered || x.Number == ""
		if x.Number != "" && x.Name != "" {
			r.records = append(r.records, x)
		}
	}
	r.incomplete = b.Total > patients
	for _, link := range b.Link {
		r.incomplete = r.incomplete || link.Relation == "next"
	}
	return r, nil
}

// nameRanks orders the uses of a name. The others, such as "old" and "nickname", come last.
var nameRanks = map[string]int{"official": -3, "usual": -2, "": -1}

// record returns p with its current numbers of one system.
func (p patient) record(system string) (x record, err error) {
	for _, id := range p.Identifier {
		if id.System == system && id.Use != "old" && len(id.Value) <= fax.MaxFieldValue {
			x.Numbers = append(x.Numbers, plainText(id.Value))
		}
	}
	x.Number = cmp.Or(x.Numbers...)
	slices.SortStableFunc(p.Name, func(a, b humanName) int { return nameRanks[a.Use] - nameRanks[b.Use] })
	for _, n := range p.Name {
		family, given := n.Family, strings.Join(n.Given, " ")
		if family == "" {
			family, given = cmp.Or(n.Text, given), ""
		}
		family, given = naming.Clip(plainText(family), fax.MaxFieldValue), naming.Clip(plainText(given), fax.MaxFieldValue)
		if family != "" {
			x.Names = append(x.Names, evidence.Name{Family: family, Given: given})
		}
	}
	if len(x.Names) > 0 {
		x.Name, x.Given = x.Names[0].Family, x.Names[0].Given
	}
	for _, link := range p.Link {
		x.merged = x.merged || link.Type == "replaced-by"
	}
	x.Inactive = p.Active != nil && !*p.Active
	x.Born, err = birthDate(p.BirthDate)
	return x, err
}
