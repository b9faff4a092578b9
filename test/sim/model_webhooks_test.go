package sim

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// webhookHeader is required by the receiver, so every node must be able to decrypt it, also at a
// cut-off site and after a restore.
const webhookHeader = "X-Key: billing"

// A webhook is the receiver of a story's events. It listens on the real loopback interface.
type webhook struct {
	url string

	mu      sync.Mutex
	refuses bool     // the next request
	numbers []string // of the faxes reported as sent
	changes []string // fax ID and reason
}

func (k *webhook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var event struct {
		Type fax.EventKind
		Data struct{ Number, Fax, Reason string }
	}
	err := json.NewDecoder(r.Body).Decode(&event)
	k.mu.Lock()
	defer k.mu.Unlock()
	if err != nil || k.refuses {
		k.refuses = false
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if "X-Key: "+r.Header.Get("X-Key") != webhookHeader {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	if event.Type == fax.EventChanged {
		k.changes = append(k.changes, event.Data.Fax+" "+event.Data.Reason)
		return
	}
	k.numbers = append(k.numbers, event.Data.Number)
}

// checkChanged checks that the receiver knows of a change to a fax.
func (a audit) checkChanged(id string, reason fax.ChangeReason) {
	a.webhook.mu.Lock()
	defer a.webhook.mu.Unlock()
	if !slices.Contains(a.webhook.changes, id+" "+string(reason)) {
		a.fault(takesEffect, "the %s of fax %s was not reported to the webhook", reason, id)
	}
}

func (k *webhook) has(number string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Contains(k.numbers, number)
}

func (s *session) addWebhook(ctx context.Context, name string) error {
	_, err := s.AddDestination(ctx, fax.Destination{Name: name, Kind: fax.KindWebhook, Address: s.w.webhook.url, Events: []fax.EventKind{fax.EventSent, fax.EventChanged}, Header: webhookHeader})
	return err
}

// editWebhook makes the receiver fail once, while the administrator replaces its secret and URL or tries another.
func (w *world) editWebhook(s step) {
	w.webhook.mu.Lock()
	w.webhook.refuses = true
	w.webhook.mu.Unlock()
	if u := w.office(s); u != nil {
		u.administer("maintain the webhooks", func(ctx context.Context) error {
			_, errRotate := u.RotateSecret(ctx, "billing")
			errHeader := u.SetDestinationHeader(ctx, "billing", webhookHeader)
			errEdit := u.EditDestination(ctx, "billing", fax.DestinationEdit{Address: new(fmt.Sprint(w.webhook.url, "/", s.which))})
			errAdd := u.addWebhook(ctx, "trial")
			_, errTest := u.TestDestination(ctx, "trial")
			return cmp.Or(errRotate, errHeader, errEdit, errAdd, errTest, u.DropDestination(ctx, "trial"))
		})
	}
}

// checkWebhook checks that the receiver knows of every sent fax, and of none that never got a page through.
func (a audit) checkWebhook() {
	for _, j := range a.shown[admin].Jobs {
		if j.Tally == nil && j.Resent != nil {
			a.checkChanged(j.ID, fax.ChangedResend)
		}
		r := a.requestTo(j.Number)
		if told := a.webhook.has(j.Number); j.Tally == nil && r != nil && (j.State == fax.Done && !told || told && len(r.arrived) == 0) {
			a.fault(takesEffect, "the fax to %s is %v; reported to the webhook as sent: %v", j.Number, j.State, told)
		}
	}
}
