package node

import (
	"context"
	"sync"

	"github.com/faxmesh/faxmesh/node/internal/task"
)

// repeat runs housekeeping until Close.
func (n *Node) repeat(tasks ...task.Task) {
	for _, t := range tasks {
		n.background(func(ctx context.Context) { n.tasks.Run(ctx, t) })
	}
}

// hasQuorum reports whether this node can commit any command.
func (n *Node) hasQuorum() bool {
	_, alone := n.cluster.Alone()
	return !alone && n.cluster.Leader() != "" && n.cluster.ReleaseFault() == ""
}

// tasksExcused reports a fault that makes any task fail, and has its own alarm.
func (n *Node) tasksExcused() bool {
	return n.cluster.Resting(n.Name()) || n.cluster.ReleaseFault() != ""
}

// leads reports whether this node does the tasks of the whole cluster.
func (n *Node) leads() bool { return n.cluster.IsLeader() && n.hasQuorum() }

// background calls run in a goroutine. Close cancels its context and waits for it to return.
func (n *Node) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { run(ctx) })
	n.closers = append(n.closers, closeFunc(func() { cancel(); done.Wait() }))
}
