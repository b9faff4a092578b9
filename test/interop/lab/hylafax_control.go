package lab

// Spool returns the spool directory as seen by this process.
func (h *HylaFAX) Spool() string { return string(h.spool) }

// Senders returns the process IDs of faxq's children.
func (h *HylaFAX) Senders() []int { return children(h.daemons[0].cmd.Process.Pid) }

// CrashScheduler kills faxq, but not its children, and starts it again.
func (h *HylaFAX) CrashScheduler() error {
	h.daemons[0].cmd.Process.Kill()
	<-h.daemons[0].ended
	p, err := h.spool.start("/usr/sbin/faxq", "-D")
	if err == nil {
		h.daemons[0] = p
	}
	return err
}
