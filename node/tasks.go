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

// tasksExcused reports a fault that makes any task fail, and has its own alarm.
func (n *Node) tasksExcused() bool {
	return n.cluster.Resting(n.Name()) || n.cluster.ReleaseFault() != ""
}

// background calls run in a goroutine. Close cancels its context and waits for it to return.
func (n *Node) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { run(ctx) })
	n.stopOnClose(func() { cancel(); done.Wait() })
}
