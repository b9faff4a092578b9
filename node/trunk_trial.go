package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/linekind"
)

func (t *trial) trunks(ctx context.Context) {
	chosen := slices.DeleteFunc(slices.Clone(t.cfg.Trunks), func(c TrunkConfig) bool { return t.Subject != "" && !strings.EqualFold(t.Subject, c.Name) })
	if len(chosen) == 0 {
		t.lacks(strings.TrimSpace("SIP trunk "+t.Subject), "SERVER")
	}
	results := make([][]linekind.Check, len(chosen))
	var testing sync.WaitGroup
	for i, c := range chosen {
		if !t.Passive && !t.unsaved() {
			testing.Go(func() { results[i] = t.node.trunks.Diagnose(ctx, c.Name) })
		} else if c.Probe != nil {
			testing.Go(func() { results[i] = c.Probe(ctx) })
		}
	}
	testing.Wait()
	for i, checks := range results {
		for _, c := range checks {
			result := fax.StepFailed
			if c.OK {
				result = fax.StepOK
			}
			t.add(result, fmt.Sprintf("%s: %s: %s", chosen[i].Name, c.Topic, c.Text), c.Settings...)
		}
	}
}
