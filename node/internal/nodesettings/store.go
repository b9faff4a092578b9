package nodesettings

import (
	"bytes"
	"cmp"
	"context"
	"crypto/cipher"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Config holds the dependencies of a Store.
type Config struct {
	Dir    string           // the node's data directory
	Scope  fax.SettingScope // the node and its site
	Site   func() string    // if set, replaces Scope.Site
	Ledger *ledger.Ledger
	Key    []byte // see peer.Identity.SettingsKey
	// Machines returns the result of Store.Local on each node that responds, by name.
	Machines func(context.Context) map[string]settings.Layer
	Log      *slog.Logger
}

// Store is a running node's access to the stored settings. It is safe for concurrent use.
type Store struct {
	cfg    Config
	cipher cipher.AEAD

	mu    sync.Mutex
	local settings.Layer
	saved []byte // content of the copy for Load
}

// New returns a store.
func New(cfg Config) (*Store, error) {
	aead, err := newCipher(cfg.Key)
	return &Store{cfg: cfg, cipher: aead}, err
}

// SetLocal records the settings from this node's file, environment and flags, without their secrets.
func (s *Store) SetLocal(local settings.Layer) {
	local = slices.Clone(local)
	for i, given := range local {
		if _, k, _ := Lookup(given.Name()); k.Secret && given.Value != "" {
			local[i].Value = settings.Withheld
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.local = local
}

// Local returns the settings that SetLocal has recorded.
func (s *Store) Local() settings.Layer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.local
}

func (s *Store) read(l *ledger.Ledger) (Snapshot, error) {
	values, version, err := l.NodeSettings()
	sites, sitesErr := l.Sites()
	scope := s.cfg.Scope
	if s.cfg.Site != nil {
		scope.Site = s.cfg.Site()
	}
	return Snapshot{Version: version, Scope: scope, Values: values, Sites: sites, cipher: s.cipher}, cmp.Or(err, sitesErr)
}

// Snapshot returns the current settings, each within its key's scope, and updates the copy that Load
// reads. It needs no quorum.
func (s *Store) Snapshot() (Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := s.newPlan(s.cfg.Ledger)
	if err != nil {
		return Snapshot{}, err
	}
	p.confine()
	snap := p.after()
	content, err := json.Marshal(savedCopy{copyFormat, snap})
	if err != nil || bytes.Equal(content, s.saved) {
		return snap, err
	}
	if err := durable.WriteFile(copyPath(s.cfg.Dir), content, 0o600); err != nil {
		s.cfg.Log.Warn("cannot save the copy of the cluster's settings; commands on this machine may use outdated ones", "err", err)
	} else {
		s.saved = content
	}
	return snap, nil
}

// savedCopy is the content of datadir.Settings. Its secrets are encrypted, as in the ledger.
type savedCopy struct {
	Format int `json:"format"`
	Snapshot
}

const copyFormat = 1

func copyPath(dir string) string { return filepath.Join(dir, datadir.Own, datadir.Settings) }

// Load returns the last Snapshot of the node in dir, for a process that cannot open the ledger. A
// node that has never run has none. After an error, too, the result is empty and can be used.
func Load(dir string) (Snapshot, error) {
	var saved savedCopy
	content, err := os.ReadFile(copyPath(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return Snapshot{}, nil
	} else if err != nil {
		return Snapshot{}, err
	}
	if json.Unmarshal(content, &saved) != nil || saved.Format != copyFormat {
		return Snapshot{}, fmt.Errorf("%s is damaged or of a newer release; the node replaces it when it starts", copyPath(dir))
	}
	if !slices.ContainsFunc(saved.Values, func(v ledger.SettingValue) bool { return v.Secret }) {
		return saved.Snapshot, nil
	}
	id, err := peer.Load(filepath.Join(dir, datadir.Own, datadir.Identity))
	if err == nil {
		saved.cipher, err = newCipher(id.SettingsKey())
	}
	if err != nil {
		return Snapshot{}, err
	}
	return saved.Snapshot, nil
}
