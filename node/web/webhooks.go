package web

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const webhooksPath = "/admin/webhooks"

// webhooksPage is the data of the page "Webhooks".
type webhooksPage struct {
	Hooks       []hookRow
	Secret      string // of a new webhook, shown only once
	Of          string // name of the webhook whose deliveries are listed, if any
	Deliveries  []deliveryRow
	Events      []eventChoice
	Departments []fax.Department
	Form        form
	Edit        form // the settings of Of
}

type hookRow struct {
	fax.Destination
	Told  string
	Shown string // URL of the page that lists its deliveries
}

type deliveryRow struct {
	Time, What string
	State      badge
}

type eventChoice struct {
	Kind   fax.EventKind
	Label  string
	Chosen bool
}

func (r *request) webhooks() error {
	return r.renderWebhooks(http.StatusOK, form{Done: webhookActions[r.URL.Query().Get("done")].done}, "")
}

func (r *request) renderWebhooks(code int, f form, secret string) error {
	all, err := r.visit.Destinations(r.Context())
	if err != nil {
		return err
	}
	p := webhooksPage{Form: f, Secret: secret, Of: r.URL.Query().Get("of")}
	if p.Departments, err = r.visit.Departments(r.Context()); err != nil {
		return err
	}
	for _, d := range all {
		p.Hooks = append(p.Hooks, hookRow{d, r.eventLabels(d.Events), webhooksPath + "?" + url.Values{"of": {d.Name}}.Encode()})
		if fax.Fold(d.Name) == fax.Fold(p.Of) {
			p.Edit = webhookForm(d)
		}
	}
	if f.Name == "set" {
		p.Edit = f
	}
	chosen := fax.DefaultEvents(false)
	if f.Name == "add" {
		chosen = parseKinds(f.Typed["event"])
	}
	for _, kind := range fax.ToldOutside {
		p.Events = append(p.Events, eventChoice{kind, r.eventLabel(kind), slices.Contains(chosen, kind)})
	}
	if p.Of != "" {
		list, err := r.visit.Deliveries(r.Context(), p.Of)
		if err != nil {
			return err
		}
		for _, d := range list {
			p.Deliveries = append(p.Deliveries, r.deliveryRow(d))
		}
	}
	return r.render(code, "webhooks", r.T("Webhooks"), webhooksPath, p)
}

func webhookForm(d fax.Destination) form {
	values := url.Values{"address": {d.Address}, "owner": {d.Owner()}, "ca": {d.CA}}
	for _, kind := range d.Events {
		values.Add("event", string(kind))
	}
	return form{Name: "set", Typed: values}
}

func (r *request) editWebhook() error {
	e := fax.DestinationEdit{
		Address: new(r.field("address")),
		Events:  append([]fax.EventKind{}, parseKinds(r.PostForm["event"])...), // nil would keep the events
		Owner:   new(r.field("owner")),
		CA:      new(r.field("ca")),
	}
	if header := r.field("header"); header != "" {
		e.Header = &header
	}
	return r.visit.EditDestination(r.Context(), r.field("name"), e)
}

// deliveryRow describes a delivery. A fax that is deleted or hidden from the user is shown by its ID.
func (r *request) deliveryRow(d fax.Delivery) deliveryRow {
	l, subject := r.Locale, d.Event.Fax
	if name := r.faxName(subject); name != "" {
		subject = "(" + name + ")"
	}
	event := r.eventLabel(d.Event.Kind)
	if d.Target.Kind == fax.KindFiling && d.Event.Kind != fax.EventTest {
		event = r.T("filing#event")
	}
	row := deliveryRow{
		Time:  l.ShortTime(d.Event.At.Time()),
		What:  strings.TrimSpace(event + " " + subject),
		State: goodBadge(l.T("Delivered")),
	}
	switch {
	case d.Cancelled:
		row.State = badge{Sign: "cut", Text: l.T("Cancelled")}
	case d.Failed:
		row.State = badge{Colour: "bad", Sign: "alarm", Text: l.Join(l.T("Failed."), l.Sentence(d.Text))}
	case d.Ended == 0 && d.Next != 0:
		row.State = badge{Colour: "warn", Sign: "clock", Text: l.Join(l.Sentence(d.Text), l.T("Next attempt %s", l.ShortTime(d.Next.Time())))}
	case d.Ended == 0 && d.Result() != "":
		row.State = badge{Colour: "warn", Sign: "clock", Text: l.Sentence(d.Result())}
	case d.Ended == 0:
		row.State = badge{Sign: "clock", Text: l.T("Pending")}
	}
	return row
}

// eventNames holds the display names of the events that are delivered.
var eventNames = map[fax.EventKind]string{
	fax.EventQueued:      msg("queued#event"),
	fax.EventDialing:     msg("dialing#event"),
	fax.EventPage:        msg("page#event"),
	fax.EventSent:        msg("sent#event"),
	fax.EventRetry:       msg("retry#event"),
	fax.EventHeld:        msg("held#event"),
	fax.EventFailed:      msg("failed#event"),
	fax.EventCancelled:   msg("cancelled#event"),
	fax.EventReceived:    msg("received#event"),
	fax.EventAssigned:    msg("assigned#event"),
	fax.EventAnswered:    msg("answered#event"),
	fax.EventText:        msg("text#event"),
	fax.EventChanged:     msg("changed#event"),
	fax.EventFiling:      msg("filing#event"),
	fax.EventWithdrawn:   msg("withdrawn#event"),
	fax.EventComment:     msg("comment#event"),
	fax.EventDeleted:     msg("deleted#event"),
	fax.EventAlarm:       msg("alarm#event"),
	fax.EventAlarmEnded:  msg("alarm-ended#event"),
	fax.EventTest:        msg("test#event"),
	fax.EventPrintFailed: msg("print-failed#event"),
	fax.EventUndelivered: msg("undelivered#event"),
	fax.EventNeglected:   msg("neglected#event"),
	fax.EventMailRefused: msg("mail-refused#event"),
	fax.EventUnassigned:  msg("unassigned#event"),

	fax.EventDSNDelivered: msg("sent#event"),
	fax.EventDSNFailed:    msg("failed#event"),
}

func (r *request) eventLabel(kind fax.EventKind) string {
	return r.T(cmp.Or(eventNames[kind], string(kind)))
}

func (r *request) eventLabels(events []fax.EventKind) string {
	all := make([]string, len(events))
	for i, e := range events {
		all[i] = r.eventLabel(e)
	}
	return strings.Join(all, ", ")
}

func parseKinds(names []string) (all []fax.EventKind) {
	for _, name := range names {
		all = append(all, fax.EventKind(name))
	}
	return all
}

// webhookActions handles the forms of the page "Webhooks". webhookAction adds those that
// show a secret.
var webhookActions = map[string]formAction{
	"test": {func(r *request) error {
		_, err := r.visit.TestDestination(r.Context(), r.field("name"))
		return err
	}, msg("Test event queued. Select the webhook to see the result under its deliveries.")},
	"set": {(*request).editWebhook, msg("Webhook changed. A successful test sends its pending events at once.")},
	"header": {func(r *request) error {
		return r.visit.SetDestinationHeader(r.Context(), r.field("name"), r.field("header"))
	}, msg("Authorization header changed.")},
	"remove": {func(r *request) error {
		return r.visit.DropDestination(r.Context(), r.field("name"))
	}, msg("Webhook removed.")},
}

func (r *request) webhookAction() error {
	secret := ""
	actions := maps.Clone(webhookActions)
	actions["add"] = formAction{run: func(r *request) (err error) {
		events := parseKinds(r.PostForm["event"])
		preselected := slices.Equal(slices.Sorted(slices.Values(events)), slices.Sorted(slices.Values(fax.DefaultEvents(false))))
		if preselected && r.field("callbacks") != "" {
			events = nil // the default for callbacks
		}
		secret, err = r.visit.AddDestination(r.Context(), fax.Destination{
			Name:       r.field("name"),
			Kind:       fax.KindWebhook,
			Address:    r.field("address"),
			Events:     events,
			Department: r.field("department"),
			Callbacks:  r.field("callbacks") != "",
			Header:     r.field("header"),
			CA:         r.field("ca"),
		})
		return err
	}}
	actions["rotate"] = formAction{run: func(r *request) (err error) {
		secret, err = r.visit.RotateSecret(r.Context(), r.field("name"))
		return err
	}}
	return r.runAction(actions, webhooksPath, func(code int, f form) error { return r.renderWebhooks(code, f, secret) })
}
