package node

import "fmt"

// releaseAlarm returns the text of fax.AlarmRelease, or "". Without a leader, the releases on record
// may be out of date.
func (n *Node) releaseAlarm() string {
	fault := n.cluster.ReleaseFault()
	if fault == "" || n.cluster.Leader() == "" {
		return ""
	}
	if waiting := n.lines.Undelivered(); waiting > 0 {
		fault += fmt.Sprintf("; received faxes that wait on its disk: %d", waiting)
	}
	return fmt.Sprintf("node %s %s", n.Name(), fault)
}
