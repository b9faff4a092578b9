package history

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// movedTime is how long an original may be off or out of reach before its copy counts as a moved
// machine. It covers a long weekend.
const movedTime = 4 * 24 * time.Hour

// place identifies where a node runs: by the host of addr and, on Linux, by the network cards. A
// hypervisor gives a clone new cards, even if the disk is identical.
func place(addr string) string {
	host, _, _ := net.SplitHostPort(addr) // what is unknown is no evidence
	marks := []string{host}
	cards, _ := filepath.Glob("/sys/class/net/*/device") // bridges and tunnels have no device
	for _, card := range cards {
		if mac, err := os.ReadFile(filepath.Join(filepath.Dir(card), "address")); err == nil {
			marks = append(marks, strings.TrimSpace(string(mac)))
		}
	}
	slices.Sort(marks)
	return strings.Join(marks, " ")
}

// Moved reports whether the node has recently started in another place, and so may be a clone.
func (g *Guard) Moved() bool { return time.Since(g.current().Moved.Time()) < movedTime }

// AcceptMove records that the node belongs to the live cluster.
func (g *Guard) AcceptMove() {
	if !g.Moved() {
		return
	}
	if err := g.update(func(s *state) { s.Moved = 0 }); err != nil {
		g.Node.Logger.Warn("cannot record that this node has moved", "err", err)
	}
}
