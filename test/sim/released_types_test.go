package sim

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// Release 0.5 exposed two internal types through package node. Programs cannot name them, but can
// use their fields and methods, so these functions must keep compiling. apidiff does not check that.

func _(cfg *node.Config, age time.Duration, recall bool) {
	cfg.ObjectStore.Bucket, cfg.ObjectStore.Age, cfg.ObjectStore.Recall = &storetest.Bucket{}, age, recall
}

func _(n *node.Node) (uint64, fax.SettingScope, []ledger.SettingValue, error) {
	s, err := n.StoredSettings()
	return s.Version, s.Scope, s.Values, err
}

func _(n *node.Node, local settings.Layer) (_ *settings.Values, warnings, ignored []*settings.Fault, _ error) {
	s, _ := n.StoredSettings()
	r, err := s.Resolve(local)
	return r.Values, r.Warnings, r.Ignored, err
}
