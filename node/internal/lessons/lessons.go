// Package lessons caches the facts that the cluster has learned about a SIP trunk, so that no call
// waits for the ledger.
package lessons

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Cache holds the lessons about one trunk that apply at this node's site. The zero value is ready to
// use, and safe for concurrent use.
type Cache struct {
	// Overridden lists the topics that the trunk's settings decide. The first Sync revokes their lessons.
	Overridden []string

	mu      sync.Mutex
	synced  bool
	known   map[key]fax.TrunkLesson
	unsaved map[key]fax.TrunkLesson
}

type key struct{ topic, subject string }

func (c *Cache) lock() {
	if c.mu.Lock(); c.known == nil {
		c.known, c.unsaved = map[key]fax.TrunkLesson{}, map[key]fax.TrunkLesson{}
	}
}

// Recall returns the values of a topic that are in force, by subject.
func (c *Cache) Recall(topic string) map[string]string {
	c.lock()
	defer c.mu.Unlock()
	values, now := map[string]string{}, fax.At(time.Now())
	for _, l := range c.known {
		if l.Topic == topic && l.InForce(now) {
			values[l.Subject] = l.Value
		}
	}
	return values
}

// Learn records a lesson, or revokes it if value is empty. To spare the ledger, an unchanged lesson is
// renewed only when less than half of lifetime remains.
func (c *Cache) Learn(topic, subject, value string, lifetime time.Duration) {
	c.lock()
	defer c.mu.Unlock()
	c.learn(key{topic, subject}, value, lifetime)
}

func (c *Cache) learn(k key, value string, lifetime time.Duration) {
	old, now := c.known[k], time.Now()
	if value == old.Value && (value == "" || old.InForce(fax.At(now.Add(lifetime/2)))) {
		return
	}
	// The new version must win even if another node's clock is ahead.
	l := fax.TrunkLesson{Topic: k.topic, Subject: k.subject, Value: value, At: max(fax.At(now), old.At+1), Until: fax.At(now.Add(lifetime))}
	if value == "" {
		l.Until = old.Until
	}
	c.known[k], c.unsaved[k] = l, l
}

// Sync adopts the trunk's stored lessons that apply at site, and returns the lessons that remain to be stored.
func (c *Cache) Sync(trunk, site string, stored []fax.TrunkLesson) (unsaved []fax.TrunkLesson) {
	c.lock()
	defer c.mu.Unlock()
	for _, l := range stored {
		k := key{l.Topic, l.Subject}
		if l.OfSite() && l.Site != site || l.At < c.known[k].At {
			continue
		}
		c.known[k] = l
		delete(c.unsaved, k)
		if !c.synced && slices.Contains(c.Overridden, l.Topic) {
			c.learn(k, "", 0)
		}
	}
	c.synced = true // nodes with other settings may learn those lessons again
	now := fax.At(time.Now())
	maps.DeleteFunc(c.known, func(_ key, l fax.TrunkLesson) bool { return l.Until <= now })
	maps.DeleteFunc(c.unsaved, func(_ key, l fax.TrunkLesson) bool { return l.Until <= now })
	for _, l := range c.unsaved {
		if l.Trunk = trunk; l.OfSite() {
			l.Site = site
		}
		unsaved = append(unsaved, l)
	}
	return unsaved
}

// Saved records that the ledger has processed a lesson that Sync returned.
func (c *Cache) Saved(l fax.TrunkLesson) {
	c.lock()
	defer c.mu.Unlock()
	if k := (key{l.Topic, l.Subject}); c.unsaved[k].At == l.At {
		delete(c.unsaved, k)
	}
}
