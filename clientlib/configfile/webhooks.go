package configfile

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// webhooks names the section that changes existing webhooks. A file cannot add one, whose secret is shown once. The section
// is not exported, because a URL may be a credential and the file could not be applied to another cluster.
const webhooks = "webhooks"

// webhookCluster is an optional part of Cluster.
type webhookCluster interface {
	Destinations(context.Context) ([]fax.Destination, error)
	EditDestination(ctx context.Context, name string, e fax.DestinationEdit) error
	DropDestination(ctx context.Context, name string) error
}

func withWebhooks(c Cluster, use func(webhookCluster) error) error {
	if w, ok := c.(webhookCluster); ok {
		return use(w)
	}
	return fax.Errorf(fax.Unsupported, "this client cannot change webhooks")
}

type webhook struct {
	Name    string   `json:"name"`
	Address string   `json:"address"`
	Events  []string `json:"events"`
	Owner   string   `json:"owner"`
	CA      string   `json:"ca"`
}

var webhookSection = define(section{name: webhooks, required: []string{"name", "address", "events", "owner"}}, kind[webhook]{
	id: func(w webhook, _ Names) string { return w.Name },
	list: func(c Cluster, ctx context.Context) (list []webhook, err error) {
		err = withWebhooks(c, func(c webhookCluster) error {
			all, err := c.Destinations(ctx)
			for _, d := range all {
				list = append(list, webhook{d.Name, d.Address, convertStrings[string](d.Events), d.Owner(), d.CA})
			}
			return err
		})
		return list, err
	},
	put: func(ctx context.Context, c Cluster, old *webhook, w webhook, _ int) error {
		if old == nil {
			return fax.Errorf(fax.Invalid, "a file cannot add a webhook; get its secret first with: faxmesh admin webhook add")
		}
		e := fax.DestinationEdit{Address: &w.Address, Events: convertStrings[fax.EventKind](w.Events), Owner: &w.Owner, CA: &w.CA}
		return withWebhooks(c, func(c webhookCluster) error { return c.EditDestination(ctx, w.Name, e) })
	},
	drop: func(ctx context.Context, c Cluster, w webhook) error {
		return withWebhooks(c, func(c webhookCluster) error { return c.DropDestination(ctx, w.Name) })
	},
})

func convertStrings[To, From ~string](from []From) []To {
	to := make([]To, len(from))
	for i, s := range from {
		to[i] = To(s)
	}
	return to
}
