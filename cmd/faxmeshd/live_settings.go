package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/lines"
)

// liveSettings keeps a running node in step with its effective settings. A change in the cluster
// and a reload take the same path, but only a reload reads the settings file.
type liveSettings struct {
	app *app
	dir string
	log *slog.Logger

	hours sync.Map // *settings.Line by name; read by the lines without waiting for a reload

	mu      sync.Mutex
	node    *node.Node     // nil until it has started
	local   settings.Layer // file and environment, as of the start or the last reload
	config  node.Config
	inForce []settings.Setting
}

// prepare makes the node that is about to be opened with cfg follow its settings.
func (s *liveSettings) prepare(cfg *node.Config, started *settings.Values) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.followHours(cfg.Lines, started.Server().Lines)
	s.local, err = s.app.localSettings(s.dir, nil)
	cfg.Follow = s.follow
	s.config, s.inForce = *cfg, started.All()
	return err
}

// follow implements node.Config.Follow.
func (s *liveSettings) follow(n *node.Node) error {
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

// reload reads the settings file and applies it. After an error nothing has changed. It logs the
// outcome.
func (s *liveSettings) reload() (result reloadResult, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var changes []settingChange
	local, err := s.app.localSettings(s.dir, nil)
	if s.node == nil {
		err = errors.New("the node is still starting; reload again when it is ready")
	} else if err == nil {
		changes, err = s.applyLocked(s.node, local, true)
	}
	if err != nil {
		s.log.Error("settings not reloaded; the previous ones stay in force", "err", err)
		return result, err
	}
	result, rules := reloadResult{Applied: []string{}, Restart: []string{}}, s.policyLocked()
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
func (s *liveSettings) applyLocked(n *node.Node, local settings.Layer, isNew bool) ([]settingChange, error) {
	stored, err := n.StoredSettings()
	if err != nil {
		return nil, err
	}
	resolved, err := stored.Resolve(local)
	if err != nil {
		return nil, err
	}
	values, server, cfg := resolved.Values, resolved.Values.Server(), s.config
	if err := loadServices(&cfg, s.dir, values); err != nil && isNew {
		return nil, err
	}
	for i := range cfg.Trunks {
		cfg.Trunks[i].Duty = s.duty(cfg.Trunks[i].Name)
	}
	r := node.Reloadable{DrainLimit: server.DrainLimit, Web: webConfig(s.dir, values), Config: &cfg}
	if isNew {
		r.Seating = new(sessionPolicy(server.Sessions))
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
	changes := slices.DeleteFunc(changesBetween(s.inForce, wanted), func(c settingChange) bool { return cfg.Off[c.Section] != nil })
	for _, section := range slices.Sorted(maps.Keys(cfg.Digests)) { // a secret, or the content of a file
		if cfg.Digests[section] != s.config.Digests[section] && !slices.ContainsFunc(changes, func(c settingChange) bool { return c.Section == section }) {
			changes = append(changes, settingChange{Section: section})
		}
	}
	s.local, s.config, s.inForce = local, cfg, afterReload(s.inForce, wanted, cfg.Off)
	return changes, nil
}

func (s *liveSettings) setHours(configured []settings.Line) {
	for _, l := range configured {
		s.hours.Store(l.Name, &l)
	}
}

// followHours restricts each open line to its configured sending and answering hours. A later
// reload of the settings updates those hours.
func (s *liveSettings) followHours(opened []node.Line, configured []settings.Line) {
	s.setHours(configured)
	for i := range opened {
		name, _, _ := strings.Cut(opened[i].Name, ".")
		opened[i].Duty = s.duty(name)
	}
}

func (s *liveSettings) duty(name string) lines.Duty {
	current := func() *settings.Line { l, _ := s.hours.Load(name); return l.(*settings.Line) }
	return lines.Duty{
		Sends:   func(now time.Time) bool { return current().Sends(now) },
		Answers: func(now time.Time) bool { return current().Answers(now) },
	}
}

// attach registers the running node n, so that reloads apply to it.
func (s *liveSettings) attach(n *node.Node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.node = n
	n.Cluster().HandleOwn(methodReload, func(context.Context, []byte) ([]byte, error) {
		result, err := s.reload()
		if err != nil {
			return nil, fax.Errorf(fax.Invalid, "the node keeps its settings: %v", err)
		}
		return json.Marshal(result)
	})
	n.Cluster().HandleOwn(methodSettings, func(context.Context, []byte) ([]byte, error) { return json.Marshal(s.report()) })
}

// policyLocked returns the cluster's policy for the node's site. The node must have started.
func (s *liveSettings) policyLocked() policy.Rules {
	stored, err := s.node.Cluster().Ledger().Policy()
	if err != nil {
		s.log.Warn("cannot read the policy, which may override the settings file", "err", err)
	}
	site := slices.IndexFunc(s.inForce, sameKey(settings.Setting{Section: "NODE", Key: "SITE"}))
	return policy.AtSite(stored, s.inForce[site].Value)
}

func (s *liveSettings) report() settingsReport {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := settingsReport{InForce: s.policyLocked().OverrideLogin(s.inForce)}
	if values, err := s.app.readSettings(s.dir, nil); err != nil {
		r.Invalid = err.Error()
	} else {
		r.Pending = changesBetween(s.inForce, values.All())
	}
	return r
}
