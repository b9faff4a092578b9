package fax

import "fmt"

// Limits on retention.
const (
	MaxRetentionDays  = 36_500
	MaxRetentionHolds = 10_000
	MaxRetentionShown = 100 // faxes listed in a RetentionPreview
)

// RetentionRule sets how long faxes are kept. The rule without a department applies to the
// faxes that no department's rule covers.
type RetentionRule struct {
	Department string `msgpack:"d,omitempty" json:"department,omitempty"` // "" for the default rule
	Days       int    `msgpack:"n" json:"days"`                           // 0 keeps faxes forever
	// Former is true if the department has been deleted. The rule still covers its faxes.
	Former bool   `msgpack:"f,omitempty" json:"former,omitempty"`
	By     string `msgpack:"b,omitempty" json:"by,omitempty"` // the account that set the rule
	At     Millis `msgpack:"t,omitempty" json:"at,omitempty"` // when the rule was set
}

// Period returns the retention period as text, such as "90 days" or "forever".
func (r RetentionRule) Period() string {
	switch r.Days {
	case 0:
		return "forever"
	case 1:
		return "1 day"
	}
	return fmt.Sprintf("%d days", r.Days)
}

// RetentionChange sets or removes a retention rule.
type RetentionChange struct {
	Department string `msgpack:"d,omitempty" json:"department,omitempty"` // "" for the cluster's rule
	Days       int    `msgpack:"n,omitempty" json:"days,omitempty"`       // 0 keeps faxes forever
	Remove     bool   `msgpack:"r,omitempty" json:"remove,omitempty"`     // remove the rule; Days must be 0
}

// Check returns an error if the period is out of range.
func (c RetentionChange) Check() error {
	switch {
	case c.Days < 0 || c.Days > MaxRetentionDays:
		return Errorf(Invalid, "a retention period must be 1 to %d days, or 0 for forever, not %d", MaxRetentionDays, c.Days)
	case c.Remove && c.Days != 0:
		return Errorf(Invalid, "a retention rule cannot be both removed and set to %d days", c.Days)
	}
	return nil
}

// RetentionHold protects a fax, or all faxes of an order, from retention and from deletion by
// users.
type RetentionHold struct {
	Fax string `msgpack:"id" json:"fax"`                    // ID of the fax or order
	Why string `msgpack:"w,omitempty" json:"why,omitempty"` // the administrator's reason, such as a case number
	By  string `msgpack:"b" json:"by"`                      // the account that placed the hold
	At  Millis `msgpack:"t" json:"at"`                      // when the hold was placed
}

// ExpiredFax is a fax that has outlived its retention period.
type ExpiredFax struct {
	ID       string `msgpack:"id" json:"id"`                // of the job or received fax
	Received bool   `msgpack:"r,omitempty" json:"received"` // false for an outgoing fax
	At       Millis `msgpack:"t" json:"at"`                 // the time from which its age counts
	Bytes    int64  `msgpack:"s" json:"bytes"`              // size of its documents, which other faxes may share
	Held     bool   `msgpack:"h,omitempty" json:"held"`     // a RetentionHold prevents its deletion

	Owners string `msgpack:"o,omitempty" json:"owners,omitempty"` // the fax's @departments, or else its accounts, with commas
	Days   int    `msgpack:"n,omitempty" json:"days,omitempty"`   // the period that it has outlived
	Rule   string `msgpack:"d,omitempty" json:"rule,omitempty"`   // the department that has this period; "" for the cluster
}

// RetentionPreview is the result of a dry run.
type RetentionPreview struct {
	Received int          `msgpack:"r" json:"received"` // received faxes that would be deleted
	Outgoing int          `msgpack:"o" json:"outgoing"` // ended jobs that would be deleted
	Bytes    int64        `msgpack:"s" json:"bytes"`    // total size of their documents
	Held     int          `msgpack:"h" json:"held"`     // expired faxes that a hold protects
	Faxes    []ExpiredFax `msgpack:"i" json:"faxes"`    // the first MaxRetentionShown faxes that would be deleted
}

// Add counts an expired fax.
func (p *RetentionPreview) Add(f ExpiredFax) {
	switch {
	case f.Held:
		p.Held++
		return
	case f.Received:
		p.Received++
	default:
		p.Outgoing++
	}
	if p.Bytes += f.Bytes; len(p.Faxes) < MaxRetentionShown {
		p.Faxes = append(p.Faxes, f)
	}
}
