package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

const (
	// foundingFile, in the data directory, exists from before a cluster is created until it
	// accepts the shared secret, so that a start after a crash completes the setup.
	foundingFile       = "founding"
	setupRetryInterval = time.Second
)

// firstStart creates or joins a cluster as [SETUP] specifies. Both take effect in one rename, so
// a crash leaves either a member or a node that starts over.
type firstStart struct {
	options  cluster.Options
	peers    []string
	secret   join.Secret
	password string // of the administrator; empty unless this node may create the cluster
}

// planFirstStart reads the files that [SETUP] names. It returns nil if the section is unset or
// the node in dir belongs to a cluster.
func planFirstStart(dir string, values *settings.Values, log *slog.Logger) (f *firstStart, err error) {
	s := values.Setup()
	if !s.On() || exists(filepath.Join(dir, datadir.Own)) {
		return nil, nil
	}
	f = &firstStart{options: clusterOptions(dir, values, log), peers: s.Peers}
	founder := s.Founder == f.options.Name
	switch {
	case f.options.Name == "":
		return nil, errors.New("[SETUP] needs [NODE] NAME")
	case len(s.Peers) == 0 && !founder:
		return nil, fmt.Errorf("node %s is not the FOUNDER, so it needs [SETUP] PEERS", f.options.Name)
	case len(s.Peers) > 0 || s.SecretFile != "":
		if f.secret, err = sharedSecret(dir, s); err != nil {
			return nil, err
		}
	}
	if f.secret.IsToken() && len(s.Peers) == 0 {
		return nil, errors.New("[SETUP] SECRETFILE holds a join token, which needs PEERS")
	}
	if founder && !f.secret.IsToken() {
		if f.password, err = setupFile(dir, s.PasswordFile); err == nil {
			err = passwords.CheckOf(defaultAdmin, f.password)
		}
		if err != nil {
			return nil, fmt.Errorf("[SETUP] PASSWORDFILE: %w", err)
		}
	}
	return f, datadir.CheckEmpty(dir)
}

func sharedSecret(dir string, s settings.Setup) (join.Secret, error) {
	text, err := setupFile(dir, s.SecretFile)
	if err == nil {
		err = join.Secret(text).Check()
	}
	if err != nil {
		return "", fmt.Errorf("[SETUP] SECRETFILE: %w", err)
	}
	return join.Secret(text), nil
}

func setupFile(dir, name string) (string, error) {
	if name == "" {
		return "", errors.New("required at the first start")
	}
	return terminal.PasswordFile(settingsRelative(dir, name))
}

// setUp makes the node in dir a member of a cluster, if [SETUP] asks for it. It waits for the
// other nodes until ctx is done.
func setUp(ctx context.Context, dir string, values *settings.Values, log *slog.Logger) error {
	f, err := planFirstStart(dir, values, log)
	if f == nil || err != nil {
		return err
	}
	if !exists(serverPath(dir)) {
		empty, err := shortFile(nil)
		if err == nil {
			err = (&setup{dir: dir}).write(empty)
		}
		if err != nil {
			return err
		}
	}
	for logged := ""; ; {
		err := f.attempt(ctx)
		if kind := fax.KindOf(err); err == nil || kind != fax.Unavailable && kind != fax.Busy {
			return err
		}
		if err.Error() != logged {
			logged = err.Error()
			log.Info("waiting to create or join a cluster", "reason", err)
		}
	}
}

// attempt joins through the first peer that admits this node. Otherwise the founder creates the
// cluster, but only if every peer is vacant: a silent peer may be a member of the cluster that
// this node belonged to before it lost its data.
func (f *firstStart) attempt(ctx context.Context) error {
	stop, err := join.AnnounceVacant(peer.Machine{}, f.options.PeerListen)
	if err != nil {
		return err
	}
	defer stop()
	if err := pause.For(ctx, setupRetryInterval); err != nil { // the founder may be asking
		return err
	}
	var obstacle error
	for _, addr := range f.peers {
		addr = withClusterPort(addr)
		authority, err := join.Find(ctx, peer.Machine{}, addr)
		if errors.Is(err, join.ErrVacant) {
			continue
		}
		if err != nil {
			obstacle = errors.Join(obstacle, fax.Errorf(fax.Unavailable, "no response from %s: %v", addr, err))
			continue
		}
		stop() // Join needs the port
		token, err := f.secret.Token(ctx, peer.Machine{}, addr, authority)
		if err == nil {
			err = f.join(ctx, token, addr)
		}
		if fax.KindOf(err) != fax.Unavailable {
			return err
		}
		obstacle = errors.Join(err, obstacle)
	}
	if obstacle == nil && f.password == "" {
		return fax.Errorf(fax.Unavailable, "none of [SETUP] PEERS belongs to a cluster yet")
	}
	if obstacle != nil {
		return obstacle
	}
	return f.create(ctx)
}

func (f *firstStart) join(ctx context.Context, token, addr string) error {
	if err := clearFounding(f.options.Dir); err != nil {
		return err
	}
	options := f.options.Discovered(ctx, addr)
	options.ProbeJoin = true
	err := cluster.Join(ctx, options.Dir, token, addr, options)
	if fax.KindOf(err) == fax.Conflict {
		return fmt.Errorf("%w; if this node has lost its data, run faxmeshd remove %s on another node", err, options.Name)
	}
	if err == nil {
		options.Logger.Info("joined the cluster", "via", addr)
	}
	return err
}

func (f *firstStart) create(ctx context.Context) error {
	hash, err := passwords.Hash(f.password)
	if err != nil {
		return err
	}
	options := f.options.Discovered(ctx, "")
	options.Admin = create.Administrator{Name: defaultAdmin, Hash: hash}
	if err := durable.WriteFile(filepath.Join(options.Dir, foundingFile), nil, 0o600); err != nil {
		return err
	}
	if err := cluster.Init(options.Dir, options); err != nil {
		return err
	}
	options.Logger.Warn("created a new cluster", "administrator", defaultAdmin)
	return nil
}

// finishFounding lets nodes join a newly created cluster with the shared secret.
func finishFounding(ctx context.Context, dir string, s settings.Setup, c *cluster.Cluster) error {
	if !exists(filepath.Join(dir, foundingFile)) {
		return nil
	}
	if s.SecretFile != "" {
		secret, err := sharedSecret(dir, s)
		if err == nil && !secret.IsToken() {
			err = c.AcceptSecret(ctx, secret, fax.MaxJoins, 24*time.Hour)
		}
		if err != nil {
			return err
		}
	}
	return clearFounding(dir)
}

func clearFounding(dir string) error {
	if err := os.RemoveAll(filepath.Join(dir, foundingFile)); err != nil {
		return err
	}
	return durable.SyncDir(dir)
}

// exists reports whether path is not known to be missing.
func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
