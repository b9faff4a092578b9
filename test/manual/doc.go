// Package manual tests the README and docs/: links must resolve, the package map must be
// complete, and the walk-through must send a fax through three real nodes.
package manual
