package trunks

import (
	"context"
	"errors"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
)

// Settled returns a line of this node once it is open with the latest committed settings.
func (s *Set) Settled(ctx context.Context, name string) (dialling.Line, error) {
	if err := s.CatchUp(ctx); err != nil {
		return dialling.Line{}, err
	}
	_, err := s.awaitSettings(ctx, name)
	line, open := s.Dialling.Table().Line(name)
	if err == nil && !open {
		err = fax.Errorf(fax.NotFound, "this node has no line %q", name)
	}
	return line, err
}

// Scoped gives edits of this node's trunks the scope in which they take effect here: that of the
// account, or a narrower one that has a value. It omits those of a trunk that is only in the node's file.
func (s *Set) Scoped(edits []fax.SettingEdit) (scoped []fax.SettingEdit) {
	stored, _ := s.Stored.Snapshot() // an unreadable ledger has its own alarm, and takes no edits
	nodes, _ := s.Cluster.Ledger().Nodes()
	inv := Inventory{Settings: stored.Values, Nodes: nodes}
	for _, e := range edits {
		section, _, _ := strings.Cut(e.Name, ".")
		v := inv.narrowest(fax.SettingScope{Node: s.Cluster.Name()}, e.Name, section+".SERVER", section+".USER")
		if v.Name != "" {
			e.Site, e.Node = v.Site, v.Node
			if v.Site != "" {
				e.Site = s.Cluster.Ledger().SiteName(v.Site)
			}
			scoped = append(scoped, e)
		}
	}
	return scoped
}

// awaitSettings waits until the trunk of a line has been opened with the settings in force.
func (s *Set) awaitSettings(ctx context.Context, line string) (state openState, err error) {
	current := chore.Await(ctx, settleTime, func() bool {
		digest, _ := s.Settings().digest(line)
		state = s.state(line)
		return state.digest == digest && !state.retiring
	})
	if !current {
		return state, errors.New("the changed settings take effect when the calls in progress have ended; test again then")
	}
	return state, state.err
}
