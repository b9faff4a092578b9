package configfile

import (
	"context"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filingCluster is a Cluster that has destinations for filing.
type filingCluster interface {
	FilingDestinations(context.Context) ([]fax.FilingDestination, error)
	PutFilingDestination(context.Context, fax.FilingDestinationChange) (secret string, err error)
	DropFilingDestination(ctx context.Context, name string) error
}

func withFiling(c Cluster, fn func(filingCluster) error) error {
	store, ok := c.(filingCluster)
	if !ok {
		return fax.Errorf(fax.Unsupported, "this cluster stores no destinations")
	}
	return fn(store)
}

// destinationsSection holds no secrets: a destination keeps its header, its signing secret and its client certificate.
var destinationsSection = define(section{
	name:     "destinations",
	required: []string{"name", "kind", "address"},
	omit:     []string{"header_name", "client_certificate"},
}, kind[fax.FilingDestination]{
	id: func(d fax.FilingDestination, _ Names) string { return d.Name },
	list: func(c Cluster, ctx context.Context) (all []fax.FilingDestination, err error) {
		err = withFiling(c, func(c filingCluster) error {
			all, err = c.FilingDestinations(ctx)
			return err
		})
		return all, err
	},
	put: func(ctx context.Context, c Cluster, old *fax.FilingDestination, d fax.FilingDestination, _ int) error {
		return withFiling(c, func(c filingCluster) error {
			_, err := c.PutFilingDestination(ctx, fax.FilingDestinationChange{FilingDestination: d, Replace: old != nil})
			return err
		})
	},
	drop: func(ctx context.Context, c Cluster, d fax.FilingDestination) error {
		return withFiling(c, func(c filingCluster) error { return c.DropFilingDestination(ctx, d.Name) })
	},
})

// filingFields describes the entries under a destination's key "fields".
var filingFields = &section{
	required: []string{"name"},
	omit:     []string{"filled_with"},
	fresh:    func() any { return new(fax.FilingField) },
}

func decodeFilingFields(list *yaml.Node, to *[]fax.FilingField) error {
	if list.Kind != yaml.SequenceNode {
		return errorAt(list.Line, notList, "fields")
	}
	for _, n := range list.Content {
		field, err := filingFields.decode(n)
		if err != nil {
			return err
		}
		*to = append(*to, *field.(*fax.FilingField))
	}
	return nil
}

// encodeFilingFields gives each field one line, so that a changed line names its field.
func encodeFilingFields(fields []fax.FilingField) (text string) {
	for _, f := range fields {
		text += "\n  - {" + strings.ReplaceAll(strings.TrimSpace(filingFields.encode(&f)), "\n", ", ") + "}"
	}
	return text
}
