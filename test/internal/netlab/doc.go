// Package netlab connects Linux network namespaces by a simulated network that can drop, delay and
// throttle packets.
package netlab
