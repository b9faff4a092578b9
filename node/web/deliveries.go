package web

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	deliveriesPath = "/admin/deliveries"
	// maxDeliveryRows is the number of deliveries that the page lists.
	maxDeliveryRows = 100
)

// deliveriesPage is the data of the page "Deliveries".
type deliveriesPage struct {
	Rows   []queueRow
	More   bool
	Filter fax.DeliveryFilter
	States []option
	Chosen *queueRow // the delivery that the redirection form is shown for
	Kinds  []option  // to which Chosen can be redirected
	Form   form
}

type queueRow struct {
	deliveryRow
	ID, Fax, To string
	Pending     bool
	Open        bool   // pending or failed
	Destination string // for a filing, the address of its destination's panel
	Returned    bool   // a filing has ended without success
	Repeatable  bool   // it was not cancelled, so it can be repeated unless its team has worked on it
}

// deliveryLabels holds the display names of delivery states and of the kinds of targets.
var deliveryLabels = map[string]string{
	string(fax.DeliveryPending):   msg("pending#delivery"),
	string(fax.DeliveryFailed):    msg("failed#delivery"),
	string(fax.DeliveryDone):      msg("delivered#delivery"),
	string(fax.DeliveryCancelled): msg("cancelled#delivery"),

	fax.KindPrinter: msg("printer#delivery"),
	fax.KindFolder:  msg("folder#delivery"),
	fax.KindMail:    msg("mail#delivery"),
	fax.KindWebhook: msg("webhook#delivery"),
	fax.KindFiling:  msg("destination"),
	fax.KindHL7:     "HL7",
}

// deliveryOption returns a delivery state or a kind of target with its translated name.
func (r *request) deliveryOption(value string) option {
	return option{value, r.T(cmp.Or(deliveryLabels[value], value))}
}

func (r *request) deliveries() error {
	return r.renderDeliveries(http.StatusOK, form{Done: deliveryActions[r.URL.Query().Get("done")].done})
}

func (r *request) renderDeliveries(code int, f form) error {
	p := deliveriesPage{Form: f, Filter: fax.DeliveryFilter{State: fax.DeliveryState(r.FormValue("state")), Fax: r.FormValue("fax")}}
	for _, state := range fax.DeliveryStates {
		p.States = append(p.States, r.deliveryOption(string(state)))
	}
	found, err := r.visit.FindDeliveries(r.Context(), p.Filter)
	if err != nil {
		return err
	}
	for i, d := range found {
		if p.More = i >= maxDeliveryRows; p.More && d.ID != r.FormValue("redirect") {
			continue
		}
		row := queueRow{deliveryRow: r.deliveryRow(d), ID: d.ID, Fax: d.Event.Fax, To: r.deliveryOption(d.Target.Kind).Text + " " + d.Target.Place(),
			Pending: d.State() == fax.DeliveryPending, Open: d.State() == fax.DeliveryPending || d.State() == fax.DeliveryFailed}
		if d.Target.Kind == fax.KindFiling {
			row.Destination = destinationPath + url.PathEscape(d.Target.Address)
			row.Open, row.Returned = row.Pending, d.Failed && d.Event.Kind != fax.EventTest
			row.Repeatable = row.Returned && !d.Cancelled
		}
		if !p.More {
			p.Rows = append(p.Rows, row)
		}
		if d.ID == r.FormValue("redirect") {
			if p.Chosen, p.Kinds = &row, []option{r.deliveryOption(fax.KindPrinter), r.deliveryOption(fax.KindFolder), r.deliveryOption(fax.KindMail)}; d.Target.Kind == fax.KindWebhook {
				p.Kinds = []option{r.deliveryOption(fax.KindWebhook)}
			}
		}
	}
	return r.render(code, "deliveries", r.T("Deliveries"), deliveriesPath, p)
}

// deliveryActions handles the forms of the page "Deliveries".
var deliveryActions = map[string]formAction{
	"repeat": {func(r *request) error {
		return r.visit.RepeatDelivery(r.Context(), r.field("id"), fax.Target{})
	}, msg("Delivery queued.")},
	"redirect": {func(r *request) error {
		target, err := fax.ParseTarget(r.field("kind"), r.field("address"))
		if err != nil {
			return err
		}
		return r.visit.RepeatDelivery(r.Context(), r.field("redirect"), target)
	}, msg("Delivery redirected.")},
	"cancel": {func(r *request) error {
		return r.visit.CancelDelivery(r.Context(), r.field("id"))
	}, msg("Delivery cancelled.")},
}

func (r *request) changeDelivery() error {
	return r.runAction(deliveryActions, deliveriesPath, r.renderDeliveries)
}
