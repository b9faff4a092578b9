package support

import (
	"context"
	"encoding/json"
	"runtime"
	"runtime/pprof"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// supportEntries is the number of recent jobs, and of activity entries, in a support bundle.
const supportEntries = 1000

// Files returns the part of a support bundle that only a running node has, by file name.
func Files(ctx context.Context, c *cluster.Cluster) (map[string]string, error) {
	summary, err := collect(ctx, c)
	if err != nil {
		return nil, err
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	var stacks strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&stacks, 1); err != nil { // this form omits function arguments
		return nil, err
	}
	files := map[string]string{"goroutines.txt": stacks.String()}
	for name, content := range map[string]any{"cluster.json": summary, "memory.json": memory} {
		data, err := json.MarshalIndent(content, "", " ")
		if err != nil {
			return nil, err
		}
		files[name] = string(data)
	}
	return files, nil
}

func collect(ctx context.Context, c *cluster.Cluster) (s Summary, err error) {
	l := c.Ledger()
	status, err := c.Report(ctx)
	if err != nil {
		return s, err
	}
	usage, err := l.Usage()
	if err != nil {
		return s, err
	}
	jobs, err := l.Jobs(ledger.JobFilter{Limit: supportEntries})
	if err != nil {
		return s, err
	}
	activity, _, err := l.FindActivity(fax.ActivityFilter{Newest: true, Limit: supportEntries})
	return Summarize(status, usage, jobs, activity), err
}
