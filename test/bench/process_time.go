package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// clockTick is the unit of the times in /proc/PID/stat.
const clockTick = 10 * time.Millisecond

// processTime is the processor time of a process, and that of its running and ended descendants.
type processTime struct{ own, children time.Duration }

func (t processTime) total() time.Duration { return t.own + t.children }

func (t processTime) since(before processTime) processTime {
	return processTime{t.own - before.own, t.children - before.children}
}

// processTimes returns the processor time of each of the processes so far. It needs Linux.
func processTimes(pids []int) (times []processTime, err error) {
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	all, children := map[int]processTime{}, map[int][]int{}
	for _, file := range files {
		stat, _ := os.ReadFile(file) // the process may have ended
		if pid, parent, t := parseStat(string(stat)); pid != 0 {
			all[pid], children[parent] = t, append(children[parent], pid)
		}
	}
	var sum func(pid int) processTime
	sum = func(pid int) processTime {
		t := all[pid]
		for _, child := range children[pid] {
			t.children += sum(child).total()
		}
		return t
	}
	for _, pid := range pids {
		if _, ok := all[pid]; !ok {
			return nil, fmt.Errorf("/proc has no processor time for process %d", pid)
		}
		times = append(times, sum(pid))
	}
	return times, nil
}

// parseStat parses the content of /proc/PID/stat; see proc_pid_stat(5). pid is 0 if it is malformed.
func parseStat(stat string) (pid, parent int, t processTime) {
	const state, ppid, utime, cutime, last = 3, 4, 14, 16, 17 // field numbers
	fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
	if _, err := fmt.Sscan(stat, &pid); err != nil || len(fields) <= last-state {
		return 0, 0, t
	}
	number := func(field int) int {
		n, _ := strconv.Atoi(fields[field-state])
		return n
	}
	withSystem := func(field int) time.Duration { return time.Duration(number(field)+number(field+1)) * clockTick }
	return pid, number(ppid), processTime{withSystem(utime), withSystem(cutime)}
}

// timeOf returns the processor time that each of the processes uses while work runs.
func timeOf(pids []int, work func() error) ([]processTime, error) {
	before, err := processTimes(pids)
	if err != nil {
		return nil, err
	}
	if err := work(); err != nil {
		return nil, err
	}
	times, err := processTimes(pids)
	for i := range times {
		times[i] = times[i].since(before[i])
	}
	return times, err
}

// busiestTime returns the highest total of times.
func busiestTime(times []processTime) (most time.Duration) {
	for _, t := range times {
		most = max(most, t.total())
	}
	return most
}

func (c *nodes) pids() (pids []int) {
	for _, n := range c.all {
		pids = append(pids, n.proc.cmd.Process.Pid)
	}
	return pids
}
