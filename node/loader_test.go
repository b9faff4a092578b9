package node_test

import (
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
)

// Package config imports package node, so only an external test file can import it.
func init() {
	node.FollowSettings = func(cfg *node.Config) error { return node.FollowSettingsOn(cfg, nil) }
	node.FollowSettingsOn = func(cfg *node.Config, network sip.Network, env ...string) (err error) {
		given, machine := *cfg, config.Machine{Dir: cfg.Cluster.Dir, SIPNetwork: network}
		local := settings.EnvLayer(append(env, "NCFX_WEB_PORT=0", "NCFX_READING_ON=0"))
		r, err := config.Stored{}.Resolve(local)
		if err != nil {
			return err
		}
		*cfg, err = machine.Load(r.Values, given.Cluster)
		cfg.ClientListen, cfg.ClientNetwork, cfg.Lines, cfg.Retry = given.ClientListen, given.ClientNetwork, given.Lines, given.Retry
		machine.Follow(cfg, local)
		return err
	}
}
