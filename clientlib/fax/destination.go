package fax

import (
	"slices"
	"strings"
)

// Destination is a webhook: an address that receives fax events. A records system is a FilingDestination.
type Destination struct {
	Name    string      `msgpack:"n" json:"name"`                   // unique among the destinations
	Kind    string      `msgpack:"k" json:"kind"`                   // always "webhook"
	Address string      `msgpack:"a" json:"address"`                // the URL that receives the events
	Events  []EventKind `msgpack:"e" json:"events"`                 // the kinds of event subscribed to
	By      string      `msgpack:"b,omitempty" json:"by,omitempty"` // the account that added the destination or took it over
	At      Millis      `msgpack:"t,omitempty" json:"at,omitempty"` // when the destination was added
	Waiting int         `msgpack:"w,omitempty" json:"waiting"`      // number of pending deliveries
	// Suspended is set while the account in By is not an enabled administrator or application. Events then wait.
	Suspended bool `msgpack:"su,omitempty" json:"suspended,omitempty"`
	// Program is set inside a node for a suspended destination of an application.
	Program bool `msgpack:"-" json:"-"`
	// Callbacks allows faxes to name a callback URL at or below Address. The destination then
	// receives only the events of those faxes, each at its own URL.
	Callbacks bool `msgpack:"cb,omitempty" json:"callbacks,omitempty"`
	// Department limits the destination to the faxes of one department. It then gets no alarms.
	Department string `msgpack:"dp,omitempty" json:"department,omitempty"`
	// HeaderName names the HTTP header that authorizes the requests, if there is one; read-only.
	HeaderName string `msgpack:"hn,omitempty" json:"header_name,omitempty"`
	// Header is that header as "Name: value". It is set only to add a destination, and is never encoded.
	Header string `msgpack:"-" json:"-"`
	// CA holds the certificates, as PEM, that are trusted for Address instead of the system's.
	CA string `msgpack:"ca,omitempty" json:"ca,omitempty"`
}

// DestinationEdit is a change to a destination. Omitted fields keep their values.
type DestinationEdit struct {
	Address *string     `msgpack:"a,omitempty" json:"address,omitempty"` // the URL that receives the events, including the pending ones
	Events  []EventKind `msgpack:"e" json:"events,omitempty"`            // the kinds of event subscribed to from now on
	Owner   *string     `msgpack:"o,omitempty" json:"owner,omitempty"`   // the administrator or application whose access applies
	CA      *string     `msgpack:"c,omitempty" json:"ca,omitempty"`      // certificates as PEM; "" trusts the system's again
	// Header replaces the authorization header, and "" removes it. A destination with a header needs this field to move to another host.
	Header *string `msgpack:"h,omitempty" json:"header,omitempty"`
}

// Owner returns the name of the account that is responsible for the destination, or "".
func (d Destination) Owner() string {
	name, _, _ := strings.Cut(d.By, "/") // without the name of an API token
	return name
}

// KindWebhook is the Kind of a destination that receives each event as an HTTP request.
const KindWebhook = "webhook"

// Limits on destinations.
const (
	MaxDestinations = 50
	MaxAddress      = 1000 // bytes
	MaxHeader       = 4096 // bytes
	MaxCA           = 8192 // bytes
)

// ToldOutside lists the event kinds that a destination can subscribe to.
var ToldOutside = []EventKind{EventQueued, EventDialing, EventPage, EventSent, EventRetry, EventHeld, EventFailed, EventCancelled,
	EventReceived, EventAssigned, EventAnswered, EventText, EventWithdrawn, EventComment, EventDeleted, EventAlarm, EventAlarmEnded,
	EventChanged, EventFiling}

// DefaultEvents returns the events of a new webhook for which none were chosen. One for callback URLs gets every outcome.
func DefaultEvents(callbacks bool) []EventKind {
	events := []EventKind{EventReceived, EventSent, EventFailed}
	if callbacks {
		events = append(events, EventHeld, EventCancelled, EventChanged)
	}
	return events
}

// AboutAlarm reports whether k is the start or the end of an alarm.
func (k EventKind) AboutAlarm() bool { return k == EventAlarm || k == EventAlarmEnded }

// CheckEvents validates the event kinds that a webhook or other destination subscribes to: at
// least one, no duplicates, and all listed in ToldOutside.
func CheckEvents(events []EventKind) error {
	if len(events) == 0 {
		return Errorf(Invalid, "at least one event is required: %s", eventNames())
	}
	for i, e := range events {
		if !slices.Contains(ToldOutside, e) {
			return Errorf(Invalid, "unknown fax event %.40q: the events are %s", e, eventNames())
		}
		if slices.Contains(events[:i], e) {
			return Errorf(Invalid, "the event %s is listed twice", e)
		}
	}
	return nil
}

func eventNames() string {
	names := make([]string, len(ToldOutside))
	for i, e := range ToldOutside {
		names[i] = string(e)
	}
	return strings.Join(names, ", ")
}
