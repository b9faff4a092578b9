package sip

import (
	"maps"
	"sync"
	"time"
)

// Memory holds the lessons of a Trunk about its server. Trunks that take turns with one account
// should share it. Its methods are called concurrently, and must not block.
type Memory interface {
	// Recall returns a new map with the values of a topic, by subject.
	Recall(topic string) map[string]string
	// Learn stores a value for the given time. The empty value deletes it.
	Learn(topic, subject, value string, lifetime time.Duration)
}

// The topics of a Memory, and their values. They are stored, so they must not change.
const (
	topicContact, contactRegistered, contactReleased = "contact", "registered", "released" // by URI
	topicFrom, fromNumber, fromAccount               = "from", "number", "account"         // by caller ID; "" for all
	fromInitial                                      = "initial"                           // see PreferAccountInFrom
	topicAddress                                     = "address"                           // the public IP address
)

const (
	registrationMemory = 48 * time.Hour // half of it outlasts any registration
	callerIDMemory     = 7 * 24 * time.Hour
	fromMemory         = 365 * 24 * time.Hour
)

// privateMemory is the default Memory. Its lessons last as long as the Trunk.
type privateMemory struct {
	mu     sync.Mutex
	topics map[string]map[string]string
}

func newPrivateMemory() Memory {
	return &privateMemory{topics: map[string]map[string]string{topicContact: {}, topicFrom: {}, topicAddress: {}}}
}

func (m *privateMemory) Recall(topic string) map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.topics[topic])
}

func (m *privateMemory) Learn(topic, subject, value string, _ time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.topics[topic][subject] = value; value == "" {
		delete(m.topics[topic], subject)
	}
}
