package node

import (
	"context"
	"sync"

	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// repeat runs housekeeping until Close.
func (n *Node) repeat(chores ...chore.Chore) {
	for _, t := range chores {
		n.background(func(ctx context.Context) { n.chores.Run(ctx, t) })
	}
}

// choresExcused reports a fault that makes any chore fail, and has its own alarm.
func (n *Node) choresExcused() bool {
	return n.cluster.Resting(n.Name()) || n.cluster.ReleaseFault() != ""
}

// background calls run in a goroutine. Close cancels its context and waits for it to return.
func (n *Node) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { run(ctx) })
	n.stopOnClose(func() { cancel(); done.Wait() })
}
