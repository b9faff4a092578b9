//go:build linux

package main

import (
	"os/exec"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// host is a machine on the simulated network.
type host struct {
	*netlab.Host
	clock *clock // nil for the machine's own clock
}

func newHost(n int, w *netlab.Wire) (*host, error) {
	h, err := netlab.NewHost(n, w)
	return &host{Host: h}, err
}

// start starts a process on the host.
func (h *host) start(cmd *exec.Cmd) error {
	if h.clock != nil {
		cmd.Env = append(cmd.Environ(), h.clock.environment())
	}
	return h.Within(cmd.Start)
}
