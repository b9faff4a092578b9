package main

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// processorUse is the time that threads spent running and waiting for a CPU.
type processorUse struct{ worked, waited time.Duration }

// spent is the CPU use of the nodes, the clients and the benchmark process.
type spent [3]processorUse

var spenders = [...]string{"the nodes", "the clients", "the bench"}

func (c *nodes) spent(crowds []*crowd) (s spent) {
	for _, n := range c.all {
		s[0].add(n.proc.cmd.Process.Pid)
	}
	for _, p := range crowds {
		s[1].add(p.cmd.Process.Pid)
	}
	s[2].add(os.Getpid())
	return s
}

// add adds the CPU use of a process's threads (Linux
// Documentation/scheduler/sched-stats.rst). It adds nothing if the statistics are
// unavailable.
func (u *processorUse) add(pid int) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
	for _, t := range threads {
		var worked, waited time.Duration // in nanoseconds
		if stat, err := os.ReadFile(t); err == nil {
			if _, err := fmt.Sscan(string(stat), &worked, &waited); err == nil {
				u.worked += worked
				u.waited += waited
			}
		}
	}
}

// perEvent returns the CPU use since before, divided by the number of events.
func (s spent) perEvent(before spent, events int) spent {
	for i := range s {
		s[i] = processorUse{(s[i].worked - before[i].worked) / time.Duration(events), (s[i].waited - before[i].waited) / time.Duration(events)}
	}
	return s
}

// bars reports the CPU use per event. It gives context to the latencies, since all processes share
// this machine's CPUs.
func (s spent) bars() (bars []bar) {
	for i, who := range spenders {
		bars = append(bars, info("ms of a processor for an event, "+who, milliseconds(s[i].worked)),
			info("ms of waiting for a processor, "+who, milliseconds(s[i].waited)))
	}
	return bars
}
