package home

import (
	"errors"
	"io/fs"
)

// SubscriptionFile exists while notifications are enabled.
const SubscriptionFile = "notifications.json"

// Subscription holds the credentials of the background notifier. They are an API token,
// because a session expires overnight.
type Subscription struct {
	Login            // Token is the API token's secret
	TokenName string `json:"token_name"`
}

// Subscription returns the saved subscription, or nil if notifications are disabled.
func (p Profile) Subscription() (*Subscription, error) {
	var s Subscription
	switch err := p.Read(SubscriptionFile, &s); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return &s, nil
}
