// Package activation describes to the front ends what activating a copy of a cluster would start.
package activation

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Plan is the effect of an activation, as seen from one node.
type Plan struct {
	Inactive string    `json:"inactive"` // why the node is inactive; "" if it is active
	Starts   []string  `json:"starts"`   // the lines, gateways and queues that would start
	InDoubt  []fax.Job `json:"in_doubt"` // the oldest faxes that stay held for review
}
