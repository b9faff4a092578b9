package config

import (
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/lines"
)

// Live keeps a running node in step with its effective settings. A change in the cluster and a
// reload take the same path, but only a reload brings new local settings.
type Live struct {
	machine Machine
	log     *slog.Logger
	hours   sync.Map // *settings.Line by name; read by the lines without waiting for a reload

	mu      sync.Mutex
	local   settings.Layer // file and environment, as of the start or the last reload
	config  node.Config
	inForce []settings.Setting
}

// Follow makes the node that is about to be opened with cfg follow the cluster's settings. cfg comes
// from Load and has its modems or OpenModems, and local holds the settings of the machine.
func (m Machine) Follow(cfg *node.Config, local settings.Layer) *Live {
	s := &Live{machine: m, log: cfg.Cluster.Logger, local: local, inForce: cfg.Values.All()}
	s.followHours(cfg.Lines, cfg.Values.Server().Lines)
	if open := cfg.OpenModems; open != nil {
		cfg.OpenModems = func(c *node.Config) { open(c); s.followHours(c.Lines, nil) }
	}
	cfg.Follow, cfg.Preview = s.follow, s.preview
	s.config = *cfg
	return s
}

// follow implements node.Config.Follow.
func (s *Live) follow(n *node.Node) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	changes, err := s.applyLocked(n, s.local, false)
	for _, c := range changes {
		if !c.Restart {
			s.log.Info("applied a changed setting", "setting", c.String())
		}
	}
	return err
}

// preview implements node.Config.Preview.
func (s *Live) preview(stored Stored) (node.Config, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cfg := s.config
	resolved, err := stored.Resolve(s.local)
	if err == nil {
		_ = s.machine.loadLive(&cfg, resolved.Values) // cfg.Off has the errors, by section
	}
	return cfg, err
}

// Reloaded names the changed settings.
type Reloaded struct {
	Applied []string `json:"applied"`
	Restart []string `json:"needs_restart"`
	// Overridden names the settings that have no effect, because the cluster's policy sets them.
	Overridden []string `json:"overridden,omitempty"`
	// Unusable gives the reason for each section that the node cannot apply yet.
	Unusable []string `json:"unusable,omitempty"`
}

// Reload applies new settings of the machine to n, and logs the changes. After an error nothing has changed.
func (s *Live) Reload(n *node.Node, local settings.Layer) (result Reloaded, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changes, err := s.applyLocked(n, local, true)
	if err != nil {
		return result, err
	}
	result, rules := Reloaded{Applied: []string{}, Restart: []string{}}, s.policyLocked(n)
	for _, c := range changes {
		switch {
		case c.Restart:
			result.Restart = append(result.Restart, c.String())
		case rules.Lock(policy.KeyOf(c.Section, c.Key)) != "":
			result.Overridden = append(result.Overridden, c.String())
		default:
			result.Applied = append(result.Applied, c.String())
		}
	}
	for _, section := range slices.Sorted(maps.Keys(s.config.Off)) {
		result.Unusable = append(result.Unusable, s.config.Off[section].Error())
	}
	s.log.Info("settings reloaded", "applied", strings.Join(result.Applied, ", "))
	if len(result.Overridden) > 0 {
		s.log.Warn("some changed settings have no effect, because the policy sets them", "settings", strings.Join(result.Overridden, ", "))
	}
	if len(result.Restart) > 0 {
		s.log.Warn("some changed settings need a restart", "settings", strings.Join(result.Restart, ", "))
	}
	return result, nil
}

// applyLocked puts local and the cluster's settings into force, and returns the differences. If
// local is new, a mistake in it changes nothing. Otherwise it holds back only its own section.
func (s *Live) applyLocked(n *node.Node, local settings.Layer, isNew bool) ([]Change, error) {
	stored, err := n.StoredSettings()
	if err != nil {
		return nil, err
	}
	resolved, err := stored.Resolve(local)
	if err != nil {
		return nil, err
	}
	values, server, cfg := resolved.Values, resolved.Values.Server(), s.config
	if err := s.machine.loadLive(&cfg, values); err != nil && isNew {
		return nil, err
	}
	for i := range cfg.Trunks {
		cfg.Trunks[i].Duty = s.duty(cfg.Trunks[i].Name)
	}
	r := node.Reloadable{DrainLimit: cfg.DrainLimit, Web: cfg.Web, Config: &cfg}
	if isNew {
		r.Seating = &cfg.Seating
		for _, w := range resolved.Warnings {
			s.log.Warn(w.Error())
		}
	}
	for _, l := range server.Lines { // a new trunk needs its hours as soon as it opens
		s.hours.LoadOrStore(l.Name, &l)
	}
	if err := n.Reload(r); err != nil {
		return nil, err
	}
	s.setHours(server.Lines)
	wanted := values.All()
	changes := slices.DeleteFunc(changesBetween(s.inForce, wanted), func(c Change) bool { return cfg.Off[c.Section] != nil })
	for _, section := range slices.Sorted(maps.Keys(cfg.Digests)) { // a secret, or the content of a file
		if cfg.Digests[section] != s.config.Digests[section] && !slices.ContainsFunc(changes, func(c Change) bool { return c.Section == section }) {
			changes = append(changes, Change{Section: section})
		}
	}
	s.local, s.config, s.inForce = local, cfg, afterReload(s.inForce, wanted, cfg.Off)
	return changes, nil
}

func (s *Live) setHours(configured []settings.Line) {
	for _, l := range configured {
		s.hours.Store(l.Name, &l)
	}
}

// followHours restricts each open line to its configured sending and answering hours. A later
// reload of the settings updates those hours.
func (s *Live) followHours(opened []node.Line, configured []settings.Line) {
	s.setHours(configured)
	for i := range opened {
		name, _, _ := strings.Cut(opened[i].Name, ".")
		if _, known := s.hours.Load(name); known {
			opened[i].Duty = s.duty(name)
		}
	}
}

func (s *Live) duty(name string) lines.Duty {
	current := func() *settings.Line { l, _ := s.hours.Load(name); return l.(*settings.Line) }
	return lines.Duty{
		Sends:   func(now time.Time) bool { return current().Sends(now) },
		Answers: func(now time.Time) bool { return current().Answers(now) },
	}
}

// policyLocked returns the cluster's policy for the node's site.
func (s *Live) policyLocked(n *node.Node) policy.Rules {
	stored, err := n.Cluster().Ledger().Policy()
	if err != nil {
		s.log.Warn("cannot read the policy, which may override the settings file", "err", err)
	}
	return policy.AtSite(stored, n.Cluster().Site())
}

// InForce returns the settings that n uses.
func (s *Live) InForce(n *node.Node) []settings.Setting {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.policyLocked(n).OverrideLogin(s.inForce)
}

// Pending returns the differences between the settings in force and wanted.
func (s *Live) Pending(wanted *settings.Values) []Change {
	s.mu.Lock()
	defer s.mu.Unlock()
	return changesBetween(s.inForce, wanted.All())
}
